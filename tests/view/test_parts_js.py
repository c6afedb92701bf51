"""What a lab shows at first, and what it shows on demand."""

from __future__ import annotations

import json
from dataclasses import asdict

import pytest

from raft_lab import Cluster
from raft_lab.course import TWO_LEADERS, question
from raft_lab.sim import scenarios
from raft_lab.view.lab.ask import asked
from raft_lab.view.lab.parts import PARTS, USUAL, chosen_parts
from view import sample_tapes
from view.lab_page import DARK, LIGHT, LabPage, Recorded

pytestmark = pytest.mark.slow

USED = "input, select, summary, button, a, [tabindex='0'], [role=button], [role=menuitem]"
# Everything that people can use, without what is hidden or cannot be clicked.
CONTROLS = f"""() => [...document.querySelectorAll(`{USED}`)].filter((one) => one.getClientRects().length
    && !one.closest('[aria-hidden=true], [inert]')).map((one) =>
    one.ariaLabel ?? (one.querySelector("title") ?? one).textContent)"""
OVERLAPS = """() => {
  const shown = [...document.querySelectorAll(".raft-lab :is(button, select, summary, input, p, h4, li, label, span)")]
    .filter((one) => one.checkVisibility() && !one.closest(".rl-agenda, .rl-ledger, .rl-menu, .rl-scrubber")
      && [...one.childNodes].some((node) => node.nodeType === 3 && node.data.trim()));
  const boxes = shown.flatMap((one) => { const range = document.createRange(); range.selectNodeContents(one);
    return [...range.getClientRects()].map((line) => [one, line]); });
  const found = [];
  for (const [n, [one, a]] of boxes.entries()) for (const [other, b] of boxes.slice(n + 1)) {
    if (one.contains(other) || other.contains(one)) continue;
    if (a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 4 && b.top < a.bottom - 4)
      found.push(one.textContent.slice(0, 40) + " / " + other.textContent.slice(0, 40)); }
  return found; }"""


def test_a_lab_with_the_ring_only_has_at_most_ten_controls(lab: LabPage) -> None:
    lab.show(Recorded(Cluster(5, seed=7)), options={"show": chosen_parts("ring")})
    assert lab.page.evaluate(CONTROLS) == [
        "Step",
        *(f"S{number}, follower, no command yet" for number in range(1, 6)),
        *("Play", "Back", "More", "Full screen"),
    ]


def test_the_arrow_keys_reach_messages_and_links_only_if_those_can_be_clicked(lab: LabPage) -> None:
    def focus_above_the_first_server() -> str:
        lab.server("S1").focus()
        lab.page.keyboard.press("ArrowUp")
        return str(lab.page.evaluate("document.activeElement.getAttribute('class')")).split()[0]

    lab.show(sample_tapes.election(), options={"show": chosen_parts("ring")})
    assert focus_above_the_first_server() == "rl-server"
    lab.button("More").click()
    assert focus_above_the_first_server() == "rl-link"


def test_more_shows_everything_and_a_second_press_what_there_was(lab: LabPage) -> None:
    lab.show(sample_tapes.election(), options={"show": chosen_parts("ring")})
    few = len(lab.page.evaluate(CONTROLS))
    lab.button("More").click()
    for name in ("Logs", "Space-time", "All fields"):
        assert lab.page.get_by_role("tab", name=name).is_visible()
    for name in ("Propose", "Partition…", "Members…", "Crash S1", "Forward"):
        assert lab.button(name).is_visible()
    lab.button("More").click()
    assert len(lab.page.evaluate(CONTROLS)) == few


def test_a_notebook_names_the_parts_that_it_needs(lab: LabPage) -> None:
    lab.show(sample_tapes.elected(), options={"show": chosen_parts(["logs", "members"])})
    assert lab.page.locator(".rl-desk .rl-ledger").is_visible()
    assert lab.button("Members…").is_visible()
    assert lab.page.locator(".rl-toolbar").is_hidden()
    assert not lab.page.get_by_role("tab").count()  # one view needs no tabs


@pytest.mark.parametrize(
    ("part", "selector"),
    [
        ("clock", ".rl-when"),
        ("speed", "[aria-label=Speed]"),
        ("next-event", "text=Next event"),
        ("explanation", ".rl-sentence"),
        ("invariants", ".rl-invariants-summary"),
        ("timeline", ".rl-branch"),
    ],
)
def test_a_task_asks_for_what_is_otherwise_behind_more(lab: LabPage, part: str, selector: str) -> None:
    for show in (USUAL, part):
        lab.show(sample_tapes.branches(), options={"show": chosen_parts(show)})
        assert lab.page.locator(selector).is_visible() == (show == part)


def test_a_button_moves_the_logs_to_the_stage_and_back(lab: LabPage) -> None:
    lab.show(Recorded(scenarios.figure_8_with_orders()), options={"show": chosen_parts(None)})
    lab.button("Large logs").click()
    logs, stage = (lab.page.locator(selector).bounding_box() for selector in (".rl-large-logs", ".rl-stage-box"))
    assert logs["x"] + logs["width"] <= stage["x"]
    assert stage["width"] == 340
    lab.button("Large logs").click()
    assert lab.page.locator(".rl-large-logs").is_hidden()


def test_two_views_have_tabs(lab: LabPage) -> None:
    lab.show(sample_tapes.elected(), options={"show": chosen_parts(["space-time", "logs"])})
    assert lab.page.get_by_role("tab").all_inner_texts() == ["Logs", "Space-time"]


def test_parts_have_names() -> None:
    assert chosen_parts(None, has_task=True) == list(USUAL)
    assert chosen_parts(None) == [*USUAL, "timeline"]
    assert set(USUAL) < set(PARTS)
    with pytest.raises(ValueError, match="a lab has no part 'graph'; its parts are ring, logs"):
        Cluster(3).lab(show="graph")


@pytest.mark.parametrize(("show", "height"), [("ring", 521), (None, 720)])
def test_a_lab_of_five_servers_is_no_higher_with_a_question(lab: LabPage, show: str | None, height: int) -> None:
    cluster = scenarios.led()
    for options in ({}, {"ask": asked(cluster, question("01-stopwatches"))}):
        parts = chosen_parts(show, has_task=bool(options))
        lab.show(Recorded(cluster), width=1100, options={"show": parts, **options})
        assert lab.page.locator(".raft-lab").last.bounding_box()["height"] <= height


def test_a_broken_invariant_is_reported_in_every_lab(lab: LabPage) -> None:
    lab.show(sample_tapes.broken(), options={"show": chosen_parts("ring")})
    assert "S1 and S3 both lead term 1." in lab.text(".rl-caption-reason")
    assert lab.page.get_attribute(".raft-lab", "data-disaster")


def test_a_goal_says_in_the_lab_how_much_of_it_is_done(lab: LabPage) -> None:
    cluster = TWO_LEADERS.begin()
    lab.show(Recorded(cluster))
    lab.page.evaluate("(now) => model.set('progress', now)", asdict(TWO_LEADERS.progress(cluster)))
    assert "0 of 8 actions" in lab.text(".rl-goal-summary")
    cluster.partition({"S1"})
    cluster.timeout("S2")
    cluster.deliver_all()
    lab.page.evaluate("(now) => model.set('progress', now)", asdict(TWO_LEADERS.progress(cluster)))
    assert lab.text(".rl-goal-summary").startswith("✓ Solved")
    assert lab.page.get_by_text("To hand it in").is_visible()


@pytest.mark.at_night(4)
@pytest.mark.sample(3)
@pytest.mark.parametrize("theme", [LIGHT, DARK], ids=["light", "dark"])
@pytest.mark.parametrize("width", [1180, 900, 620, 360])
def test_no_words_overlap(lab: LabPage, width: int, theme: str) -> None:
    cluster = scenarios.led()
    for show in ("ring", None, "everything"):
        options = {"show": chosen_parts(show), "ask": asked(cluster, question("01-stopwatches"))}
        lab.show(Recorded(cluster), width=width, css=theme, options=json.loads(json.dumps(options)))
        lab.page.evaluate("views.slice(0, -1).forEach((view) => view.el.remove())")
        assert lab.page.evaluate(OVERLAPS) == [], show


def test_a_lab_that_asks_for_next_event_has_it_as_its_main_button(lab: LabPage) -> None:
    lab.show(Recorded(Cluster(3)), options={"show": ["next-event"]})

    assert lab.text(".rl-main") == "Next event"
    assert lab.button("Step").is_visible()
    assert not lab.page.locator(".rl-toolbar").is_visible()

    lab.button("More").click()
    assert lab.text(".rl-main") == "Next event"
    assert lab.button("Step").is_visible()


def test_a_long_menu_stays_on_the_screen_although_the_lab_does_not(lab):
    lab.show(Recorded(scenarios.led(5)), width=700)
    window = lab.page.viewport_size
    lab.page.set_viewport_size({"width": 740, "height": 300})

    lab.server("S1").click()

    menu = lab.page.locator(".rl-menu").bounding_box()
    lab.page.set_viewport_size(window)
    assert 0 <= menu["y"] < menu["y"] + menu["height"] <= 300
