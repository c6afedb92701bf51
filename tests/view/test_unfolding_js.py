"""The order of events within a step, and how to skip them."""

from __future__ import annotations

from collections import Counter
from typing import Any

import pytest

from raft_lab import Cluster
from raft_lab.view.lab.encoding.marks import marks
from raft_lab.view.lab.requests import run_until
from view import sample_tapes
from view.lab_page import LabPage, Recorded

pytestmark = pytest.mark.browser

WATCHED = """([message, server]) => new Promise((done) => {
  const root = document.querySelector(".raft-lab"), seen = {}, began = performance.now();
  const centre = (one) => { const { x, y, width, height } = one.getBoundingClientRect();
    return [x + width / 2, y + height / 2]; };
  const apart = (one, other) => { const [[x, y], [z, w]] = [centre(one), centre(other)];
    return Math.hypot(x - z, y - w); };
  const node = root.querySelector(`[data-server=${server}]`), shape = node.querySelector(".rl-card");
  const known = new Set([...root.querySelectorAll("[data-message]")].map((one) => one.dataset.message));
  const [look, words] = [node.querySelector("title").textContent, root.querySelector(".rl-sentence").textContent];
  const note = (what) => { seen[what] ??= performance.now() - began; };
  const watch = () => {
    const dot = root.querySelector(`[data-message=${message}]`);
    if (!dot || apart(dot.querySelector(".rl-halo"), shape) < 12) note("arrives");
    if (node.querySelector("title").textContent !== look) note("changes");
    if (root.querySelector(".rl-sentence").textContent !== words) note("is explained");
    for (const one of root.querySelectorAll("[data-message]"))
      if (!known.has(one.dataset.message) && apart(one.querySelector(".rl-halo"), shape) > 12) note("answers");
    if ("answers" in seen || performance.now() - began > 5000) done(seen); else requestAnimationFrame(watch);
  };
  [...root.querySelectorAll("button")].find((one) => one.textContent === "Step").click();
  watch(); })"""


def asking() -> tuple[Cluster, str, str]:
    """Return a run at the step before a request for a vote arrives, with the request and its receiver."""
    cluster = Cluster(5, seed=7)
    cluster.step()
    before = cluster.now
    soonest = min(cluster.schedule.flights, key=lambda flight: flight.due_us)
    cluster.step()
    cluster.goto(before)
    return cluster, f"m{soonest.serial}", soonest.message.dst


def test_the_message_arrives_the_server_changes_it_is_explained_and_the_answer_leaves(lab_in_motion: LabPage) -> None:
    cluster, message, receiver = asking()
    lab_in_motion.show(Recorded(cluster), cursor=cluster.now.id)
    lab_in_motion.wait(300)
    seen: dict[str, Any] = lab_in_motion.page.evaluate(WATCHED, [message, receiver])
    assert sorted(seen, key=seen.__getitem__) == ["arrives", "changes", "is explained", "answers"]


def test_a_second_click_shows_the_end_of_the_step_and_does_not_take_another(lab_in_motion: LabPage) -> None:
    cluster, _, _ = asking()
    lab_in_motion.show(Recorded(cluster), cursor=cluster.now.id)
    shown = lab_in_motion.page.evaluate("""() => {
      const root = document.querySelector(".raft-lab"), seen = [];
      const step = [...root.querySelectorAll("button")].find((one) => one.textContent === "Step");
      for (let n = 0; n < 2; n += 1) { step.click(); seen.push([root.dataset.cursor, root.dataset.step]); }
      return seen; }""")
    assert shown == [["2", "1"], ["2", "2"]]


def test_back_in_the_middle_of_a_step_shows_the_step_before_it(lab_in_motion: LabPage) -> None:
    cluster, message, _ = asking()
    lab_in_motion.show(Recorded(cluster), cursor=cluster.now.id)
    before = lab_in_motion.text(".rl-sentence")
    lab_in_motion.page.evaluate("""() => { for (const name of ["Step", "Back"])
      [...document.querySelectorAll("button")].find((one) => (one.ariaLabel ?? one.textContent) === name).click(); }""")
    assert (lab_in_motion.step, lab_in_motion.text(".rl-sentence")) == (1, before)
    assert lab_in_motion.page.locator(f'[data-message="{message}"]').count() == 1


def test_next_event_goes_to_the_next_recorded_election_commit_or_crash(lab: LabPage) -> None:
    lab.show(sample_tapes.elected(), cursor=0)
    for _ in range(2):
        lab.button("Next event").click()
    marked = [step["id"] for step in sample_tapes.elected().steps if step["marks"]]
    assert lab.step == marked[1]


def test_at_the_end_next_event_asks_the_kernel_and_shows_how_the_event_happened(lab: LabPage) -> None:
    cluster = Cluster(5, seed=7)
    lab.show(Recorded(cluster))
    lab.kernel_says(type="steps", steps=[], cursor=0, total=1)
    lab.button("Next event").click()
    assert lab.sent("run") == [{"do": "run", "at": 0, "until": "event"}]
    run_until(cluster, "event")
    assert cluster.now.id == 1  # the first election begins
    run_until(cluster, "event")
    assert cluster.leader
    steps = Recorded(cluster).tape()["steps"][1:]
    lab.kernel_says(type="steps", steps=steps, cursor=cluster.now.id, total=len(steps) + 1)
    assert lab.step == cluster.now.id


def test_a_run_may_begin_by_itself_leaves_time_to_read_and_stops_when_somebody_leads(lab_apart: LabPage) -> None:
    cluster = Cluster(5, seed=7)
    cluster.run_until(leader=True)
    elected = next(step.id for step in cluster.history if "leader" in marks(step))
    cluster.step(10)
    cluster.goto(0)
    lab_apart.page.evaluate("clock.speed = 0")  # otherwise, real time counts, too
    lab_apart.show(Recorded(cluster), cursor=0, options={"play": 0})
    lab_apart.kernel_says(type="steps", steps=[], cursor=0, total=elected + 11)
    shown = lab_apart.page.evaluate("""async () => {
      const steps = [];
      for (let tenths = 0; tenths < 300; tenths++) {
        await clock.run(100);
        steps.push(Number(document.querySelector(".raft-lab").dataset.step));
      }
      return steps;
    }""")
    assert shown[-1] == elected
    assert min(Counter(shown).values()) >= 10
