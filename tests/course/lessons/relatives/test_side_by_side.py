"""Two runs side by side go from one key moment to the next together."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from browser.driver import expect
from raft_lab import Cluster, PaxosShop, Shop
from raft_lab.course.lessons.relatives.pictures.pair import side_by_side
from raft_lab.sim.scenarios import relatives
from view.gallery import Shown
from view.lab_page import DARK, LabPage

BAND = ".rl-pair > .rl-sheet > .rl-band"
MOMENT = f"{BAND} .rl-headline"


@pytest.fixture(scope="module")
def runs() -> dict[str, Cluster]:
    return {"Raft": relatives.stale_candidate(Shop), "Paxos": relatives.stale_candidate(PaxosShop)}


@pytest.fixture
def page(blank_page: Any, runs: dict[str, Cluster], tmp_path: Path) -> Iterator[Any]:
    errors: list[Any] = []

    def note(error: Any) -> None:
        errors.append(error)

    blank_page.on("pageerror", note)
    blank_page.set_viewport_size({"width": 1100, "height": 900})
    blank_page.goto(side_by_side(runs, entry=2).save_html(tmp_path / "pair.html").as_uri())
    expect(blank_page.locator("[data-step]")).to_have_count(2)
    yield blank_page
    blank_page.remove_listener("pageerror", note)
    assert errors == []


def steps_on(page: Any) -> list[int]:
    return page.locator(".rl-pair-side .raft-lab").evaluate_all("labs => labs.map((lab) => Number(lab.dataset.step))")


def press(page: Any, name: str) -> None:
    page.get_by_role("button", name=name, exact=True).click()


def test_next_and_back_take_both_runs_through_the_moments(page: Any, runs: dict[str, Cluster]) -> None:
    first, *later = side_by_side(runs).picture["moments"]
    assert steps_on(page) == first["steps"]
    assert not any(moment["words"] in page.locator(BAND).inner_text() for moment in later)
    for moment in later:
        press(page, "Next")
        assert (steps_on(page), page.locator(MOMENT).inner_text()) == (moment["steps"], moment["words"])
    page.keyboard.press("ArrowLeft")
    assert steps_on(page) == later[-2]["steps"]


def test_one_button_fills_the_screen_and_a_remote_moves_both_runs(page: Any, runs: dict[str, Cluster]) -> None:
    first, second, *_ = side_by_side(runs).picture["moments"]
    press(page, "Full screen")
    expect(page.locator(".rl-pair")).to_have_attribute("data-full-screen", "true")
    page.keyboard.press("PageDown")
    assert steps_on(page) == second["steps"]
    page.keyboard.press("PageUp")
    assert steps_on(page) == first["steps"]
    press(page, "Leave full screen")
    expect(page.locator("[data-full-screen]")).to_have_count(0)


def test_both_logs_frame_the_entry_and_each_run_lists_only_the_leaders_so_far(page: Any) -> None:
    expect(page.locator('.rl-ledger-frame[data-index="2"]')).to_have_count(2)
    raft, paxos = page.locator(".rl-pair-leaders").all()
    expect(paxos.get_by_role("listitem")).to_have_text(["S1"])
    press(page, "More")
    page.locator(".rl-pair-stop").last.click()
    expect(paxos.get_by_role("listitem")).to_have_text(["S1", "S3"])
    expect(raft.get_by_role("listitem")).to_have_text(["S1"])


@pytest.mark.slow
def test_moments_can_be_given_by_their_steps(runs: dict[str, Cluster]) -> None:
    moments = {"Before": (0, 1), "After": [cluster.now for cluster in runs.values()]}
    assert side_by_side(runs, moments=moments).picture["moments"][0] == {"words": "Before", "steps": [0, 1]}


@pytest.mark.parametrize(
    ("arguments", "complaint"),
    [
        ({"moments": ["Lunch"]}, "has no step 'Lunch'"),
        ({"moments": {"Late": (5, 5), "Early": (6, 2)}}, "in the run 'Paxos', 'Early' comes before 'Late'"),
        ({"moments": {"Alone": (5,)}}, "one step for each"),
        ({"moments": {"Number": 5}}, "one step for each"),
        ({"moments": {"Letters": "ab"}}, "one step for each"),
        ({"show": "ring"}, "not 'ring'"),
        ({"entry": 0}, "starts at 1, not 0"),
    ],
)
def test_wrong_arguments_are_explained(runs: dict[str, Cluster], arguments: dict[str, Any], complaint: str) -> None:
    with pytest.raises(ValueError, match=complaint):
        side_by_side(runs, **arguments)


def test_one_run_is_not_a_pair(runs: dict[str, Cluster]) -> None:
    with pytest.raises(TypeError, match="two clusters"):
        side_by_side({"Raft": runs["Raft"]})


def test_both_labs_follow_a_change_to_the_dark_theme(runs: dict[str, Cluster], lab: LabPage) -> None:
    pair = Shown(lab.page, side_by_side(runs)).root
    lab.page.add_style_tag(content=DARK)
    expect(pair.locator(".raft-lab[data-theme=dark]")).to_have_count(2)
