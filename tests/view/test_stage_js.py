"""The ring: positions and shapes of servers, messages and walls."""

from __future__ import annotations

from typing import Any

import pytest

from raft_lab import Cluster
from view import sample_tapes
from view.lab_page import LabPage, Recorded

CENTRES = """(selector) => [...document.querySelectorAll(selector)].map((one) => {
  const box = one.getBoundingClientRect();
  return [box.x + box.width / 2, box.y + box.height / 2]; })"""


def centres(lab: LabPage, selector: str) -> list[list[float]]:
    return lab.page.evaluate(CENTRES, selector)


def to_wall(lab: LabPage, point: list[float]) -> float:
    """Return the distance of a point from the wall, in pixels."""
    return lab.page.evaluate(
        """([x, y]) => { const wall = document.querySelector(".rl-partition"), toScreen = wall.getScreenCTM();
        const length = wall.getTotalLength();
        return Math.min(...Array.from({ length: 100 }, (_, i) => {
          const p = wall.getPointAtLength((length * i) / 99).matrixTransform(toScreen);
          return Math.hypot(p.x - x, p.y - y); })); }""",
        point,
    )


def test_long_names_stand_inside_their_servers_without_what_all_have_in_common(lab: LabPage) -> None:
    names = ["eu-west-1a-etcd-0", "eu-west-1a-etcd-1", "eu-west-1a-etcd-2"]
    lab.show(Recorded(Cluster(names)))
    assert lab.page.locator(".rl-node-name").all_text_contents() == ["…etcd-0", "…etcd-1", "…etcd-2"]
    widths = """() => [...document.querySelectorAll(".rl-node")].map((node) =>
      node.querySelector(".rl-node-name").getBBox().width / node.querySelector(".rl-shape").getBBox().width)"""
    assert max(lab.page.evaluate(widths)) < 1
    assert [one.split(",")[0] for one in labels(lab)] == names  # said, and shown to the mouse, as a whole


def labels(lab: LabPage) -> list[str]:
    return lab.page.locator(".rl-node").evaluate_all("nodes => nodes.map((node) => node.ariaLabel)")


def test_a_ballot_says_by_its_shape_what_has_become_of_the_question(lab: LabPage) -> None:
    lab.show(sample_tapes.ballots())
    ballots = lab.server("S3").locator(".rl-ballot")
    states = {one.get_attribute("data-peer"): one.get_attribute("class").split()[-1] for one in ballots.all()}
    assert states == {"S1": "rl-granted", "S2": "rl-refused", "S4": "rl-reply", "S5": "rl-asked"}
    looks = ballots.evaluate_all("""all => all.map((one) => [one.children[1].getAttribute("r"),
      getComputedStyle(one.children[1]).fill, getComputedStyle(one.children[1]).stroke,
      one.children[2].getAttribute("d")].join())""")
    assert len(set(looks)) == 4


def test_a_refusal_is_forgotten_with_the_election(lab: LabPage) -> None:
    toy = sample_tapes.ballots()
    toy.timeout("S3")
    lab.show(toy)
    assert lab.server("S3").locator(".rl-refused").count() == 0


def test_messages_wait_in_front_of_the_wall_and_burst_on_it(lab: LabPage) -> None:
    toy = sample_tapes.at_the_wall()
    lab.show(toy, cursor=toy.cursor - 1)
    lab.page.wait_for_timeout(300)
    lab.button("Forward").click()
    assert to_wall(lab, centres(lab, ".rl-burst")[0]) < 12
    lab.page.wait_for_timeout(300)
    sender, *others = (
        centres(lab, '[data-server="S3"] .rl-shape'),
        *centres(lab, '[data-from="S3"][data-to="S5"] .rl-outline'),
    )
    [waiting] = others
    assert lab.page.locator(".rl-burst").is_visible()
    assert 4 < to_wall(lab, waiting) < to_wall(lab, sender[0])
    lab.button("Back").click()
    assert not lab.page.locator(".rl-burst").is_visible()


def test_the_direction_of_a_message_is_seen_while_it_stands_still(lab: LabPage) -> None:
    lab.show(sample_tapes.election())
    lab.page.wait_for_timeout(300)
    wrong = lab.page.evaluate("""() => [...document.querySelectorAll(".rl-message")].filter((one) => {
      const centre = (element) => { const box = element.getBoundingClientRect();
        return [box.x + box.width / 2, box.y + box.height / 2]; };
      const [x, y] = centre(one.querySelector(".rl-outline")), [hx, hy] = centre(one.querySelector(".rl-heading"));
      const [tx, ty] = centre(document.querySelector(`[data-server="${one.dataset.to}"] .rl-shape`));
      const [sx, sy] = centre(document.querySelector(`[data-server="${one.dataset.from}"] .rl-shape`));
      return (hx - x) * (tx - sx) + (hy - y) * (ty - sy) <= 0; }).length""")
    assert wrong == 0


def test_the_word_partition_stands_within_the_picture(lab: LabPage) -> None:
    toy = sample_tapes.elected(3)
    toy.partition(["S2"], ["S1", "S3"])  # its wall goes down between S2 and S3
    lab.show(toy)
    below = """() => document.querySelector(".rl-partition-text").getBoundingClientRect().bottom
      - document.querySelector(".rl-ring").getBoundingClientRect().bottom"""
    assert lab.page.evaluate(below) <= 0


def test_no_label_covers_the_word_partition(lab: LabPage) -> None:
    toy = sample_tapes.elected()
    toy.partition(["S3", "S4"], ["S1", "S2", "S5"])
    for n in range(4):
        toy.propose("S3", f"set x {n}")
    lab.show(toy)
    lab.page.wait_for_timeout(300)
    covered = lab.page.evaluate("""() => {
      const word = document.querySelector(".rl-partition-text").getBoundingClientRect();
      return [...document.querySelectorAll(".rl-message-label")].filter((one) => {
        const { width, left, right, top, bottom } = one.getBoundingClientRect();
        const beside = word.left >= right || left >= word.right || word.top >= bottom || top >= word.bottom;
        return width && !beside; }).length; }""")
    assert covered == 0


def test_a_read_fills_its_majority_as_heartbeats_are_answered(lab: LabPage) -> None:
    toy = sample_tapes.elected()
    leader: dict[str, Any] = toy.frame["servers"]["S3"]
    leader |= {"round": 1, "reads": {"r1": 1}}
    leader["progress"]["S1"]["acked_round"] = 1
    toy.record("read", "S3", "", "A client reads at S3.")
    lab.show(toy)
    read = lab.page.locator(".rl-tally")
    assert read.get_attribute("aria-label") == "read at S3, round 1: 2 answers of 5, 3 needed: S1, S3"
    assert read.locator('.rl-majority-member[data-counts="true"]').all_text_contents() == ["S1", "S3"]


def majority(lab: LabPage, server: str) -> str:
    """Return the majority at a server as text: ● counts, | is the line to reach, and ✓ says that it is reached."""
    signs = """parts => parts.map((part) => [part.getBoundingClientRect().x,
      part.matches(".rl-majority-line") ? "|" : part.matches(".rl-majority-check") ? "✓"
        : part.dataset.counts === "true" ? "●" : "○"])"""
    found = lab.server(server).locator(".rl-majority > *").evaluate_all(signs)
    return "".join(sign for _, sign in sorted(found))


def test_votes_fill_dots_up_to_a_line_and_then_entries_do(lab: LabPage) -> None:
    cluster = Cluster(5, seed=1)
    cluster.timeout("S2")
    for follower in ("S1", "S3"):
        cluster.deliver("S2", follower)
        cluster.deliver(follower, "S2")
    for follower in ("S1", "S3", "S4", "S5"):
        cluster.deliver("S2", follower, "AppendEntries")
        cluster.deliver(follower, "S2", "AppendEntriesReply")
    lab.show(Recorded(cluster), cursor=1)
    seen = [majority(lab, "S2")]
    while lab.step < cluster.now.id:
        lab.button("Forward").click()
        if seen[-1] != majority(lab, "S2"):
            seen.append(majority(lab, "S2"))
    assert seen == ["●○○|○○", "●●○|○○", "●●●|○○✓", "●●○|○○", "●●●|○○✓", "●●●|●○✓", ""]


@pytest.mark.parametrize("servers", [3, 4, 5, 6, 7])
def test_no_words_in_the_ring_cover_each_other(lab: LabPage, servers: int) -> None:
    cluster = Cluster(servers, seed=1)
    for server in cluster.servers:
        cluster.timeout(server)
    for width in (1200, 900, 600):
        lab.show(Recorded(cluster), width=width)
        covered = lab.page.evaluate("""() => {
          const words = ".rl-node-role, .rl-node-votes, .rl-majority, .rl-shape";
          const boxes = [...window.views.at(-1).el.querySelectorAll(words)].map((one) => one.getBoundingClientRect());
          const besides = (a, b) => a.right <= b.left || b.right <= a.left;
          const above = (a, b) => a.bottom - 3 <= b.top; // below most letters, a line of text is empty
          const apart = (a, b) => besides(a, b) || above(a, b) || above(b, a);
          return boxes.flatMap((a, i) => boxes.slice(i + 1).filter((b) => !apart(a, b)));
        }""")
        assert covered == [], width


def test_a_server_that_waits_for_its_disk_says_so(lab: LabPage) -> None:
    lab.show(sample_tapes.compacted())
    assert lab.page.locator(".rl-disk:visible").all_text_contents() == ["disk: 2"]
