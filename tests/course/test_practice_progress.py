"""Practice keeps each answer, and how each trap went at first. It also goes on with what version 1.9 has saved."""

import json
from pathlib import Path

import pytest

from course.student import copy_lessons, new_kernel
from course.test_safe_or_not import answer_rightly, boxes, press
from course.test_shifts import decide, finish
from raft_lab.course import course_map, practice, safe_or_not
from raft_lab.course.problems.kinds import KINDS
from raft_lab.course.progress import answers, journal, notebooks, outline, saving
from raft_lab.course.progress.outcomes import Outcome, outcomes_in
from raft_lab.course.shifts.roles import role_named

pytestmark = pytest.mark.slow

OLD = json.loads((Path(__file__).parents[1] / "compatibility" / "old_practice.json").read_text(encoding="utf-8"))


@pytest.fixture
def home(tmp_path):
    yield copy_lessons(tmp_path, "01", "02", "12", "13")
    answers.memory.clear()


def notebook_with(widgets):
    outputs = [{"data": {"application/vnd.jupyter.widget-view+json": {"model_id": name}}} for name in widgets]
    metadata = {"widgets": {"application/vnd.jupyter.widget-state+json": {"state": widgets}}}
    return {"cells": [{"cell_type": "code", "source": "", "outputs": outputs}], "metadata": metadata}


def outcomes_of(shift, name="voter"):
    """Read the outcomes, by the names of their traps, from a notebook in which this shift was saved."""
    role = role_named(name)
    keys = notebooks.ticks_of(notebook_with({"shift": {"state": shift.get_state("_ticks")}}))
    outcomes = outcomes_in(keys, outline.goal(role.lesson, f"shift-{name}"), [trap.id for trap in role.traps])
    return {trap.name: outcomes[trap.id] for trap in role.traps if trap.id in outcomes}


def write_old_files(home):
    (home / "my_raft" / "ticks").mkdir(parents=True)
    for path, text in OLD["files"].items():
        (home / path).write_text(text, encoding="utf-8")


def test_a_half_repaid_trap_needs_one_more_answer_on_the_next_day(home):
    with new_kernel(home):
        shift = practice("voter")
        missed = decide(shift, is_right=False)
        while decide(shift) != missed:
            pass
    with new_kernel(home):
        shift = practice("voter")
        assert shift.data["half_passed"] == 1
        assert finish(shift).count(missed) == 1


def test_neither_a_second_tab_nor_a_second_round_nor_the_clock_changes_a_first_attempt(home, monkeypatch):
    with new_kernel(home):
        first, second = practice("voter"), practice("voter")
        missed = decide(first, is_right=False)
        monkeypatch.setattr(journal.time, "time_ns", lambda: 0)
        answers.memory.clear()  # the second tab has a kernel of its own
        assert decide(second) == missed
        assert outcomes_of(second) == {missed: Outcome(1, was_right_at_first=False)}
        finish(second)
        second._handle_custom_msg({"do": "again"}, [])
        for _ in range(3):
            decide(second, is_right=False)
        expected = {trap.name: Outcome(0, trap.name != missed) for trap in role_named("voter").traps}
        assert outcomes_of(second) == expected


def test_a_folder_that_cannot_be_written_is_named_after_the_first_answer_and_the_notebook_stands_in(home):
    (home / "my_raft").write_text("This file is in the way.", encoding="utf-8")
    with new_kernel(home):
        shift, drill, game = practice("voter"), practice("win"), safe_or_not()
        assert [shift.unsaved, drill.unsaved, game.unsaved] == ["", "", ""]
        decide(shift)
        drill._handle_custom_msg({"do": "answer", "kind": "win", "number": 1, "option": 0}, [])
        answer_rightly(game)
    for widget in (shift, drill, game):
        assert widget.unsaved.startswith("Save this notebook to keep your progress, because")

    saved = notebook_with({"shift": {"state": shift.get_state("_ticks")}})
    (home / "01-leader-election.ipynb").write_text(json.dumps(saved), encoding="utf-8")
    with new_kernel(home):
        assert practice("voter").data["passed"] == 1


def test_running_the_cell_again_changes_neither_the_boxes_nor_the_length(home):
    with new_kernel(home):
        game = safe_or_not()
        while game._session.question.moves < 3 or game._session.question.change.is_safe:
            answer_rightly(game)
            press(game, "next")
        press(game, "show the way")
        press(game, "next")
    with new_kernel(home):
        again = safe_or_not()
    assert boxes(again) == boxes(game)
    assert (boxes(again)[0], again.shown["safety"]["enough"]) == ([2], 2)


@pytest.mark.parametrize("place", ["folder", "damaged folder", "notebook"])
def test_what_version_1_9_has_saved_shows_the_same_ticks_and_traps(home, place):
    if place == "notebook":
        for file in home.glob("*.ipynb"):
            file.write_text(json.dumps(notebook_with(OLD["widgets"])), encoding="utf-8")
    else:
        write_old_files(home)
    if place == "damaged folder":
        (home / "my_raft" / "ticks" / "part_12_safe_or_not_lesson_5_cheats_1.json").write_text("", encoding="utf-8")
        (home / "my_raft" / "ticks" / "part_12_safe_or_not_lesson_5_cheats_2.json").unlink()
    with new_kernel(home):
        assert {name: list(practice(name)._dealer.traps.owed.values()) for name in OLD["owed"]} == OLD["owed"]
        assert practice("win").data["kinds"][0]["is_finished"]
        lengths, safe_ones = boxes(safe_or_not())
        assert [len(lengths), safe_ones] == OLD["boxes"]
        assert {item.name for card in course_map().cards for item in card.done} == {"shift-leader", "practice-win"}


def test_of_version_1_9_only_a_miss_tells_the_first_attempt_and_later_answers_keep_that(home):
    write_old_files(home)
    with new_kernel(home):
        shift = practice("voter")
        before = outcomes_of(shift)
        finish(shift)
    assert sorted(before.values()) == [Outcome(0, None)] * 3 + [Outcome(2, was_right_at_first=False)] * 2
    for name, outcome in outcomes_of(shift).items():
        assert outcome == Outcome(0, before[name].was_right_at_first if name in before else True)


def test_a_notebook_cannot_name_a_file_outside_of_the_folder(home):
    ticks = ["part_01_shift_voter_/../../../elsewhere", "part_01_shift_voter_old_term_at_5_is_0"]
    notebook = {"cells": [{"metadata": {"raft_lab_ticks": ticks}}]}
    (home / "01-leader-election.ipynb").write_text(json.dumps(notebook), encoding="utf-8")
    with new_kernel(home):
        assert practice("voter").data["passed"] == 1
    assert [file.stem for file in home.rglob("*.json")] == ticks[1:]


@pytest.mark.parametrize(
    "notebook",
    [None, {"cells": 7}, {"cells": [{"metadata": {"raft_lab_ticks": [[], 7]}}]}, notebook_with({"one": {"state": 7}})],
)
def test_a_damaged_notebook_has_no_ticks(notebook):
    assert notebooks.ticks_of(notebook) == set()


@pytest.mark.parametrize("cell", [7, {"metadata": None}, {"metadata": {"raft_lab_ticks": {"unearned": False}}}])
@pytest.mark.parametrize("widget", [None, {"state": {"_ticks": None}}, {"state": {"_ticks": {"unearned": []}}}])
def test_a_damaged_cell_or_widget_leaves_the_other_ticks(cell, widget):
    notebook = notebook_with({"damaged": widget, "whole": {"state": {"_ticks": {"earned": True}}}})
    notebook["cells"].insert(0, cell)
    assert notebooks.ticks_of(notebook) == {"earned"}


def test_the_notebook_restores_a_tick_whose_file_is_damaged(home):
    goal = outline.goal(1, "shift-voter")
    file = home / "my_raft" / "ticks" / f"{goal.key}.json"
    file.parent.mkdir(parents=True)
    file.touch()
    with new_kernel(home):
        assert "edited or damaged" in repr(course_map())
        notebook = notebook_with({"shift": {"state": {"_ticks": {goal.key: True}}}})
        (home / "01-leader-election.ipynb").write_text(json.dumps(notebook), encoding="utf-8")
        assert practice("voter").data["passed"] == len(role_named("voter").traps)
        assert "edited or damaged" not in repr(course_map())
    assert saving.load(home / "my_raft", goal.key) == saving.Achievement(goal.key)


def test_the_traps_of_the_drills_keep_their_ids():
    assert {kind: " ".join(trap.id for trap in KINDS[kind].traps.values()) for kind in KINDS} == {
        "win": "by-length only-the-best by-last-term refuses-equal of-the-running",
        "append": "any-term any-previous-entry always-cuts refuses-conflict keeps-the-rest",
        "commit": "any-term unconfirmed every-follower only-own-term",
        "lost": "on-a-majority on-every-server undone-by-restart before-a-later-term",
        "occur": "no-conflicts agree-again matching-is-enough any-winner",
    }
