"""When a lesson replaces a puzzle, the solutions of the earlier one still count."""

import re
from dataclasses import replace

import pytest

from raft_lab import Cluster
from raft_lab.course.exercises.puzzle import Puzzle, RunExercise, ever
from raft_lab.course.lessons import declaration

OLD = Puzzle("Crash S5.", lambda: Cluster(5), {"S5 is down.": ever(lambda world: "S5" in world.crashed)}, 4, "")
NEW = Puzzle("Crash S1.", lambda: Cluster(3), {"S1 is down.": ever(lambda world: "S1" in world.crashed)}, 2, "")
EXERCISE = RunExercise(NEW, earlier=(OLD,))


def line_of(puzzle: Puzzle, *crashed: str) -> str:
    cluster = puzzle.begin()
    for server in crashed:
        cluster.crash(server)
    return cluster.share_way()


@pytest.mark.parametrize(("puzzle", "server"), [(OLD, "S5"), (NEW, "S1")])
def test_a_solution_of_either_puzzle_gets_the_verdict_of_that_puzzle(puzzle: Puzzle, server: str) -> None:
    line = line_of(puzzle, server)
    verdict = EXERCISE.check(line)

    assert verdict == RunExercise(puzzle).check(line)
    assert verdict.points == 3
    assert re.match(EXERCISE.praise, verdict.summary)


def test_an_unfinished_run_learns_what_its_own_puzzle_still_needs() -> None:
    assert EXERCISE.check(line_of(OLD, "S2")).summary == "Still missing from this run: S5 is down."
    assert EXERCISE.check(line_of(NEW, "S2")).summary == "Still missing from this run: S1 is down."


def test_a_damaged_line_is_explained_by_the_puzzle_in_which_it_gets_furthest() -> None:
    damaged = line_of(OLD, "S4", "S5").replace("crash:S5", "crash:S9")

    assert "its action 2" in EXERCISE.check(damaged).summary


def test_both_puzzles_belong_to_the_task(monkeypatch: pytest.MonkeyPatch) -> None:
    task = declaration.Task("crash", "Crash a server", "01", "cell", "my_run", EXERCISE, "")
    monkeypatch.setattr(declaration, "imported_tasks", lambda: [task])

    assert [declaration.task_of(graded) for graded in (EXERCISE, NEW, OLD)] == [task] * 3


def test_a_new_puzzle_cannot_change_the_points_of_old_solutions() -> None:
    with pytest.raises(ValueError, match="as many points"):
        RunExercise(replace(NEW, points=5), earlier=(OLD,))
