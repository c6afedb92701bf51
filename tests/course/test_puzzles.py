"""Every puzzle has a solution, and what comes near it is told from it."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

import pytest

from raft_lab import Cluster, Server
from raft_lab.course import FIGURE_8_RUN, TWO_LEADERS
from raft_lab.course.exercises.puzzle import Puzzle, RunExercise
from raft_lab.course.lessons.clients.tasks import STALE_READ
from raft_lab.course.lessons.compaction.tasks import LEFT_BEHIND
from raft_lab.course.lessons.membership.tasks import MOVE_HOUSE
from raft_lab.course.lessons.replication.tasks import FIGURE_8
from raft_lab.sim.scenarios import Director

pytestmark = pytest.mark.slow


def two_leaders(cluster: Cluster) -> None:
    cluster.partition({"S1", "S2"})
    cluster.timeout("S3")
    for voter in ("S4", "S5"):
        cluster.deliver("S3", voter)
        cluster.deliver(voter, "S3")


def figure_8(cluster: Cluster) -> None:
    first_half_of_figure_8(cluster)
    cluster.timeout("S5")  # term 4 is taken
    cluster.timeout("S5")
    for voter in ("S3", "S4"):
        for message in [m for m in cluster.messages if (m.src, m.dst, m.term) == ("S5", voter, 5)]:
            cluster.deliver(message)
        cluster.deliver(voter, "S5", "RequestVoteReply")
    Director(cluster).ask("S5", "S3", "AppendEntries").deliver("S5", "S3", "AppendEntries")


def first_half_of_figure_8(cluster: Cluster) -> None:
    Director(cluster).ask("S1", "S3", "AppendEntries").deliver("S1", "S3", "AppendEntries")
    cluster.crash("S1")
    cluster.restart("S5")


def left_behind(cluster: Cluster) -> None:
    cluster.crash("S3")
    cluster.propose("set x 1")
    cluster.run_until(committed="set x 1")
    cluster.compact("S1")
    cluster.restart("S3")
    cluster.run_until(lambda c: c["S3"].commit_index == c["S1"].commit_index and not c.messages)


def move_house(cluster: Cluster) -> None:
    cluster.reconfigure(learners={"S4", "S5", "S6"})
    cluster.run(300)
    cluster.reconfigure(voters={"S4", "S5", "S6"})
    cluster.run_until(lambda c: c.leader in ("S4", "S5", "S6"))
    cluster.run(300)
    for old in ("S1", "S2", "S3"):
        cluster.crash(old)
    cluster.propose("set y 2")
    cluster.run_until(committed="set y 2")


def stale_read(cluster: Cluster) -> None:
    cluster.partition({"S1", "S2"})
    cluster.run_until(lambda c: c.leader not in (None, "S1"))
    cluster.propose("set x new", cluster.leader)
    cluster.run_until(committed="set x new")
    cluster.read("S1", how="local")


SOLUTIONS: dict[str, tuple[Puzzle, Callable[[Cluster], None]]] = {
    "two leaders": (TWO_LEADERS, two_leaders),
    "Figure 8": (FIGURE_8, figure_8),
    "left behind": (LEFT_BEHIND, left_behind),
    "move house": (MOVE_HOUSE, move_house),
    "stale read": (STALE_READ, stale_read),
}


@pytest.mark.parametrize(("puzzle", "solve"), SOLUTIONS.values(), ids=SOLUTIONS)
def test_a_puzzle_is_open_at_first_and_solved_by_its_solution(puzzle: Puzzle, solve: Callable[[Cluster], None]) -> None:
    cluster = puzzle.begin()
    assert not puzzle.check(cluster).solved

    solve(cluster)

    standing = puzzle.check(cluster)
    assert standing.solved, str(standing)
    assert all(standing.reached)
    assert cluster.violations == []


def test_a_solution_goes_on_counting_when_the_learner_plays_on() -> None:
    cluster = TWO_LEADERS.begin()
    two_leaders(cluster)
    cluster.heal()
    cluster.run(1000)

    assert TWO_LEADERS.check(cluster).solved


def test_half_of_figure_8_is_half_of_the_puzzle() -> None:
    cluster = FIGURE_8.begin()
    first_half_of_figure_8(cluster)

    assert FIGURE_8.check(cluster).reached == (True, False, False)


def test_a_committed_entry_cannot_be_overwritten_so_the_puzzle_stays_open() -> None:
    cluster = FIGURE_8.begin()
    cluster.run_until(lambda c: c["S1"].commit_index == 3)  # S1's own entry 3 is committed, and entry 2 with it
    cluster.crash("S1")
    cluster.restart("S5")
    cluster.run(2000)

    assert FIGURE_8.check(cluster).reached == (True, False, False)


def test_a_snapshot_in_place_of_the_entry_does_not_count_as_overwriting_it() -> None:
    cluster = FIGURE_8.begin()
    cluster.run_until(lambda c: c["S1"].commit_index == 3)
    cluster.compact("S1")

    assert FIGURE_8.check(cluster).reached == (True, False, False)


def test_what_took_too_many_actions_is_told_so() -> None:
    cluster = TWO_LEADERS.begin()
    for _ in range(4):
        cluster.cut("S1", "S2")
        cluster.mend("S1", "S2")
    two_leaders(cluster)

    assert str(TWO_LEADERS.check(cluster)).startswith("… You did it in 14 actions. Now try it with at most 8.")


def test_the_rules_of_raft_stay_as_they_are() -> None:
    class Mine(Server):
        pass

    cluster = TWO_LEADERS.begin()
    cluster.swap(Mine)
    two_leaders(cluster)

    assert "changes the rules of Raft" in TWO_LEADERS.check(cluster).summary


def test_a_run_from_somewhere_else_does_not_count() -> None:
    assert "does not begin where the puzzle does" in TWO_LEADERS.check(Cluster(5)).summary


def test_the_lab_shows_how_much_is_solved() -> None:
    cluster = TWO_LEADERS.begin()
    lab = TWO_LEADERS.play(cluster)
    assert not lab.progress["solved"]

    two_leaders(cluster)

    assert lab.progress["solved"]
    assert "Solved, with 6 of 8 actions." in lab.progress["summary"]


@pytest.mark.parametrize(("puzzle", "solve"), SOLUTIONS.values(), ids=SOLUTIONS)
def test_a_solved_puzzle_gives_a_line_that_does_it_again(puzzle: Puzzle, solve: Callable[[Cluster], None]) -> None:
    cluster = puzzle.begin()
    solve(cluster)
    line = puzzle.check(cluster).way

    again = puzzle.begin()
    again.follow_way(line)

    assert puzzle.check(again).solved
    assert RunExercise(puzzle).check(line).points == puzzle.points
    assert line in puzzle.check(again)._repr_html_().replace("&gt;", ">")


@pytest.mark.parametrize(
    ("line", "said"),
    [
        ("", "No run yet"),
        (7, "No run yet"),
        ("raft-lab:1;5;seed=7", "does not begin with raft-lab-way"),
        ("raft-lab-way:1;crash:S9;end=00", "S9"),
        ("raft-lab-way:1;crash:S1;end=000000", "no longer ends as it did"),
        ("raft-lab-way:1;step:99999999", "more than 100000 steps"),
        ("raft-lab-way:1;swap:without~durable+vote", "changes the rules of Raft"),
        ("raft-lab-way:1;crash:S1", "Still missing from this run: Three servers have Ben's order. After that,"),
    ],
)
def test_a_line_that_solves_nothing_is_told_why(line: Any, said: str) -> None:
    verdict = FIGURE_8_RUN.check(line)
    assert not verdict.passed
    assert verdict.points == 0
    assert said in verdict.summary


@pytest.mark.parametrize(
    ("field", "is_by_hand", "is_allowed"),
    [
        ("forbidden_by_hand", False, True),
        ("forbidden_by_hand", True, False),
        ("forbidden", False, False),
        ("forbidden", True, False),
    ],
)
def test_a_timeout_can_be_forbidden_by_hand_or_altogether(field: str, is_by_hand: bool, is_allowed: bool) -> None:
    rule: dict[str, Any] = {field: frozenset({"timeout"})}
    puzzle = replace(TWO_LEADERS, **rule)
    cluster = puzzle.begin()
    cluster.partition({"S1", "S2"})
    if is_by_hand:
        cluster.timeout("S3")
    cluster.run_until(leader=True)

    assert TWO_LEADERS.check(cluster).solved
    assert puzzle.check(cluster).solved == is_allowed
    assert RunExercise(puzzle).check(cluster.share_way()).passed == is_allowed
