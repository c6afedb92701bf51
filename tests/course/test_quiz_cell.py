"""The cell of a quiz records the moves that should count, and tells the student what counts."""

import json

import pytest

from raft_lab import RaftLabError
from raft_lab.course import quiz_puzzle
from raft_lab.course.exercises.record import Record, records_in
from raft_lab.course.quiz import cell
from raft_lab.course.quiz.codes import PuzzleCode, content_of
from raft_lab.course.quiz.lines import in_standard_form
from raft_lab.game.personal.puzzle import PersonalPuzzle

pytestmark = pytest.mark.slow

CODE = str(PuzzleCode(1, "quiz", "ada", "seal", content_of(PersonalPuzzle.read("old-leader||ticket:Ben:S2"))))
SOLUTION = "timer S2, Ben to S2"


@pytest.fixture(autouse=True)
def new_kernel(monkeypatch):
    monkeypatch.setattr(cell, "_solutions", {})
    monkeypatch.delenv("JPY_SESSION_NAME", raising=False)


def make(game, line):
    for move in line.split(", "):
        game._receive(game, {"do": "move", "move": move}, [])


def recorded(game):
    game._redraw()
    return [(record.task, record.line) for record in records_in(game.still["text/html"])]


def test_an_attempt_is_recorded_until_a_solution_replaces_it_for_good():
    game = quiz_puzzle(code=CODE)
    assert recorded(game) == []
    make(game, "timer S2")
    assert (recorded(game), game.note) == ([("quiz-puzzle-1", "timer S2")], "Still to do: Get Ben a ticket from S2.")
    make(game, "Ben to S2")
    assert game.note.startswith("✓ Solved")

    game._receive(game, {"do": "start again"}, [])
    make(game, "tear S1")
    assert (recorded(game), game.note) == ([("quiz-puzzle-1", SOLUTION)], "✓ Your earlier solution still counts.")


def test_a_win_with_too_many_moves_is_not_called_solved():
    game = quiz_puzzle(code=CODE, moves="tear S1, join, tear S3, timer S2")
    assert "used up" in game.note
    make(game, "Ben to S2")
    assert game.note.startswith("This does not count yet")
    assert quiz_puzzle(code=CODE).play.line == ""


def test_a_mistake_in_typed_moves_does_not_lose_the_solution():
    quiz_puzzle(code=CODE, moves=SOLUTION)
    game = quiz_puzzle(code=CODE, moves="timer S9")
    assert "'timer S9' is not a move here" in game.note
    assert recorded(game) == [("quiz-puzzle-1", SOLUTION)]


@pytest.mark.parametrize(("saved", "restored"), [(SOLUTION, SOLUTION), ("timer S2", "")])
def test_a_new_kernel_takes_a_solution_from_the_saved_notebook(saved, restored, tmp_path, monkeypatch):
    game = quiz_puzzle(code=CODE, moves=saved)
    game._redraw()
    (tmp_path / "quiz.ipynb").write_text(json.dumps({"cells": [{"outputs": [game.still]}]}), encoding="utf-8")
    cell._solutions.clear()
    monkeypatch.setenv("JPY_SESSION_NAME", str(tmp_path / "quiz.ipynb"))
    assert quiz_puzzle(code=CODE).play.line == restored


def test_an_attempt_in_a_copy_of_the_cell_does_not_hide_the_saved_solution(tmp_path, monkeypatch):
    cells = [{"outputs": [Record("quiz-puzzle-1", repr(line)).html()]} for line in (SOLUTION, "timer S2")]
    (tmp_path / "quiz.ipynb").write_text(json.dumps({"cells": cells}), encoding="utf-8")
    monkeypatch.setenv("JPY_SESSION_NAME", str(tmp_path / "quiz.ipynb"))
    assert quiz_puzzle(code=CODE).play.line == SOLUTION


@pytest.mark.parametrize("moves", [f"{SOLUTION}, tear S1", "timer s2 ben -> s2"])
def test_the_cell_accepts_the_same_lines_as_the_grader(moves):
    assert quiz_puzzle(code=CODE, moves=moves).note.startswith("✓ Solved")


@pytest.mark.parametrize(
    "typed",
    [
        "1. Cut off S1\n2. send Dan to S2\n3. JOIN\n4. S2 dismisses S3.",
        "tears1 dan→s2 join s2 dismiss s3",
        "tear S 1 -> Dan to S2, then join and S2 dismisses S3",
    ],
)
def test_usual_spellings_are_understood(typed):
    assert in_standard_form(typed) == "tear S1, Dan to S2, join, S2 dismisses S3"


@pytest.mark.parametrize("typed", ["tear S1 S2", "timer S12", "not tear S1", "S1 timer S2 timer", "joint", "?", ""])
def test_other_words_are_never_dropped_or_guessed(typed):
    assert in_standard_form(typed) == typed


@pytest.mark.parametrize("code", ["", CODE[:-9], CODE.replace("quiz1-1", "quiz1-7")])
def test_a_damaged_code_is_explained(code):
    with pytest.raises(RaftLabError, match="code was changed"):
        quiz_puzzle(code=code)
