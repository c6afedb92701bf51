"""The pictures of lessons 08 and 09: what searches or random runs have found, and the puzzle of the guilty step."""

from __future__ import annotations

from typing import Any

import pytest

from browser.driver import expect
from raft_lab import Cluster, Server, Shop, explore, fuzz, without
from raft_lab.course.lessons.breaking.pictures.fuzz_chart import FuzzChart
from raft_lab.course.scenes import breaking
from view.gallery import Shown

pytestmark = pytest.mark.slow

FUZZING = {"actions": 200, "mix": "plain", "invariants": ["One Ticket per Seat"], "progress": False}


def search(server: type[Server], **bounds: int) -> Any:
    return breaking.chart(explore(Cluster(3, server=server), invariants=["Election Safety"], commands=0, **bounds))


def test_a_broken_invariant_is_followed_to_the_cheated_customers(blank_page: Any) -> None:
    page = Shown(blank_page, search(without(Shop, "one vote per term"), term=1)).page
    expect(page.locator(".rl-caption")).to_contain_text("S1 sold seat 14 to Ben, and S2 sold it to Cleo.")
    expect(page.locator(".rl-stage .rl-ticket")).to_have_count(2)
    expect(page.locator(".rf-pile").last).to_contain_text("after 23")

    page.locator(".rf-bead:has(.rf-flag) button").press("Enter")
    expect(page.locator(".rl-caption")).to_contain_text("S1 voted for S1 and then for S2.")
    expect(page.locator(".rl-large-logs .rl-ledger-ballot")).to_contain_text(["S2", "S2"])
    expect(page.locator(".rl-stage .rl-ticket")).to_have_count(0)

    page.get_by_role("button", name="Step", exact=True).click()
    expect(page.get_by_role("button", name="Step 5:", pressed=True)).to_be_visible()


def test_servers_that_are_no_shop_have_no_customers(blank_page: Any) -> None:
    page = Shown(blank_page, search(without(Server, "one vote per term"), term=1)).page
    expect(page.get_by_role("button", name="Step 6:", pressed=True)).to_be_visible()
    expect(page.locator(".rl-client")).to_have_count(0)


@pytest.mark.parametrize(("states", "said"), [(20_000, "found nothing"), (100, "gave up after 100 states")])
def test_a_search_without_a_counterexample_says_whether_it_finished(blank_page: Any, states: int, said: str) -> None:
    page = Shown(blank_page, search(Shop, term=1, states=states)).page
    expect(page.locator(".rl-headline")).to_contain_text(said)
    expect(page.get_by_role("button", name="Step")).to_have_count(0)


def test_random_runs_stop_at_the_first_that_goes_wrong(blank_page: Any) -> None:
    patched = without(Shop, "election restriction")
    picture = FuzzChart()
    shown = Shown(blank_page, picture)
    expect(shown.root).to_contain_text("Trying random run 1")
    picture.follow(fuzz(patched, seeds=[seed], **FUZZING) for seed in range(149, 155))

    assert (picture.runs, picture.is_over) == (3, True)
    assert len(picture.film) < picture.actions
    assert picture.film[-1]["harm"] == "Ben and Cleo both have a ticket for seat 14."
    shown.settle()
    expect(shown.root).to_contain_text("SOLD TWICE")


def test_random_runs_of_raft_end_without_a_film() -> None:
    picture = FuzzChart()
    picture.follow(fuzz(Shop, seeds=[seed], **FUZZING) for seed in range(2))

    assert (picture.runs, picture.is_over, picture.film) == (2, True, [])


def test_the_cards_of_the_bugs_name_every_vote_and_ticket() -> None:
    first, second = breaking.ravis_bugs().films
    assert first[3]["headline"] == "S2 steps down and votes for S1."
    assert second[5]["headline"] == "Mia and Ben get their tickets."


def test_blaming_a_step_tells_on_which_side_the_bug_is(blank_page: Any) -> None:
    page = Shown(blank_page, breaking.ravis_bugs()).page

    def blame(step: int) -> Any:
        page.locator(".rf-suspects button").nth(step).click()
        page.get_by_role("button", name=f"Blame step {step}").click()
        return page.locator(".rf-strip").get_by_role("status")

    expect(blame(1)).to_contain_text("Nothing has gone wrong yet.")
    expect(blame(10)).to_contain_text("The mistake has already happened.")
    # No alarm, badge or further part may point to the guilty step.
    expect(page.locator("[data-disaster], .rl-modified, .rl-more:visible")).to_have_count(0)
    expect(blame(3)).to_contain_text("Caught!")
    page.get_by_role("button", name="Next bug").click()
    expect(blame(3)).to_contain_text("Nothing has gone wrong yet.")
    expect(blame(4)).to_contain_text("Delete only at a conflict")
    expect(page.locator(".rl-caption-reason")).to_have_text("S2 has received a message from S1 with entry 2.")
