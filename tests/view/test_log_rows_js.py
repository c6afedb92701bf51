"""The picture with logs as rows draws the run of every position, and Figure 8 tells its story first."""

import math

import pytest

from browser.driver import expect
from raft_lab.course.scenes import election, membership, replication
from view.access import violations
from view.fit import phone_problems
from view.gallery import PHONE, Shown

pytestmark = [pytest.mark.browser, pytest.mark.usefixtures("fast_animations")]

SCENES = [
    election.choose_a_candidate,
    election.an_old_leader_asks_for_votes,
    replication.a_little_later,
    membership.newcomers_copy_the_log,
    membership.the_leader_has_to_go,
]
EVERY_POSITION = """(root) => {
  const slider = root.querySelector("input[type=range]");
  const all = (selector, read) => [...root.querySelectorAll(selector)].map(read);
  return Array.from({ length: Number(slider.max) + 1 }, (_, position) => {
    slider.value = position;
    slider.dispatchEvent(new Event("input", { bubbles: true }));
    return {
      logs: all(".pic-log", (log) => log.querySelectorAll(".pic-slip, path[data-hue], .pic-order [data-face]").length),
      yes: all(".pic-vote", (vote) => vote.ariaLabel.endsWith("yes")),
      tickets: all(".rl-ticket", (ticket) => ticket.dataset.seat).length,
      stamps: all(".rl-stamp", (stamp) => stamp.textContent.trim()),
    };
  });
}"""


def expected_of(shot):
    servers = shot.world.servers
    ballot, copying = shot.parts.get("ballot"), shot.parts.get("copying")
    in_the_end = shot.run.world if ballot else shot.world
    tickets = sum(ticket.seat == "14" for ticket in in_the_end.customers.tickets())
    longest = copying["orders_index"] if copying else math.inf
    return {
        "logs": [min(state.log.last_index, longest) for state in servers.values()],
        "yes": [ballot["votes"][name] for name in servers] if ballot else [],
        "tickets": tickets,
        "stamps": ["SOLD TWICE"] * (tickets == 2),
    }


@pytest.mark.parametrize("scene", SCENES)
def test_every_position_shows_its_run(lab, scene):
    """`test_lessons_fit.py` measures these scenes on a laptop."""
    picture = scene()
    lab.page.set_viewport_size(PHONE)
    shown = Shown(lab.page, picture, is_dark=True)
    for page in picture.story:
        shown.press(page["then"], exact=True)

    for side, shots in enumerate(picture.shots):
        if side:
            shown.press(picture.invitation, exact=True)
        assert shown.root.evaluate(EVERY_POSITION) == list(map(expected_of, shots))
    assert phone_problems(shown.root) == []


def test_the_keyboard_leads_through_figure_8_and_back_into_its_story(lab):
    picture = replication.a_little_later()
    shown = Shown(lab.page, picture)
    shown.root.get_by_role("button", name="On to term 3").focus()
    for _ in picture.story:
        expect(shown.root.get_by_role("slider")).to_have_count(0)
        lab.page.keyboard.press("Enter")
    expect(shown.root.get_by_role("img", name="Seat 14 is sold to Ben and Cleo.")).to_be_visible()

    shown.root.get_by_role("slider").press("End")
    expect(shown.root.get_by_role("img", name="S4, term 4, votes no")).to_be_visible()
    assert violations(lab.page) == []

    shown.press("Back", exact=True)
    expect(shown.root).to_contain_text("S2 and S3 have Ben’s order, but still vote for S5.")


def test_both_lists_stay_on_the_screen_while_the_leader_goes(lab):
    shown = Shown(lab.page, membership.the_leader_has_to_go())

    shown.root.get_by_role("slider").press("ArrowRight")

    expect(shown.root.get_by_role("img", name="The old list, S1, S2 and S3, needs 2, and has 2 of 3.")).to_be_visible()
    expect(shown.root.get_by_role("img", name="The new list, S2 and S3, needs 2, and has 1 of 2.")).to_be_visible()
