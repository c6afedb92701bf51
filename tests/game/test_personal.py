"""Personal puzzles are equally hard, resist cheating, and follow from their seeds alone."""

import os
import subprocess
import sys
from itertools import permutations

import pytest

from game.cheating import is_solved_by, is_solved_by_the_clock, odds_by_trying_all_lines
from raft_lab.game import Play, solve
from raft_lab.game.personal.facts import AllOf, Fact, What
from raft_lab.game.personal.kinds import KINDS, TOPICS
from raft_lab.game.personal.making import BEST_ODDS, WORST_ODDS, PuzzleMaker, Solved
from raft_lab.game.personal.puzzle import MOVES, PersonalPuzzle

pytestmark = pytest.mark.nightly

STUDENTS = 6
OF_EACH_KIND = [
    (
        "erased-order|timer S2, tear S1, tear S2, Ben to S2, timer S3, timer S3, tear S1|ticket:Dan:S1|erased:Cleo:",
        "tear S3, Cleo to S2, timer S1, Dan to S1",
    ),
    (
        "old-leader|timer S1, timer S3, tear S3, timer S1, Ben to S3, tear S1|ticket:Cleo:S2|replaced::S2",
        "timer S2, Cleo to S2, tear S2, timer S3",
    ),
    (
        "stale-read|timer S2, tear S2, Ben to S2, tear S1, tear S3, join|stale:Noor:S2",
        "tear S2, timer S1, Cleo to S1, Noor to S2",
    ),
    (
        "paid-twice|timer S2, tear S2, Cleo to S2|paid-twice:Cleo:S2|ticket:Ben:S3",
        "tear S1, Cleo to S2, timer S3, Ben to S3",
    ),
    (
        "any-leader|timer S3, tear S3, Cleo to S3, timer S2, tear S1, timer S1|ticket:Ben:S2|ticket:Cleo:S3",
        "timer S3, timer S3, timer S2, Ben to S2",
    ),
    (
        "longest-log|timer S2, tear S1, tear S2, Ben to S2, timer S3, timer S3, tear S1|ticket:Ben:S2|ticket:Cleo:S3",
        "timer S2, timer S2, timer S3, Cleo to S3",
    ),
    (
        "unchecked-log|timer S3, timer S1, tear S1, timer S2, join, Ben to S1|ticket:Ben:S1|ticket:Cleo:S3",
        "timer S3, timer S1, timer S3, Cleo to S3",
    ),
    (
        "two-changes|timer S1, tear S1, timer S3, Ben to S1|ticket:Ben:S1|ticket:Cleo:S2",
        "timer S2, Cleo to S2, S1 dismisses S2, S1 dismisses S3",
    ),
]
"""Puzzles as version 1 of the sheets has them, each with a solution. They must keep their meaning."""


@pytest.fixture(scope="module")
def sheets() -> list[list[Solved]]:
    maker = PuzzleMaker()
    return [[maker.make(topic, b"student %d" % number) for topic in TOPICS] for number in range(STUDENTS)]


@pytest.fixture(scope="module")
def everything(sheets) -> list[Solved]:
    return [solved for sheet in sheets for solved in sheet]


def test_a_seed_gives_the_puzzles_of_version_1(sheets):
    """If this fails, sheets that were handed out can no longer be made again. Raise `VERSION` in `codes.py`."""
    assert [str(solved.puzzle) for solved in sheets[0]] == [
        "old-leader|timer S3, timer S3, tear S3, Ben to S3, timer S1, tear S2|ticket:Cleo:S3|replaced::S1",
        "paid-twice|timer S3, timer S3, tear S3, Ben to S3, tear S2|paid-twice:Cleo:S3|ticket:Ben:S3",
        "any-leader|timer S2, tear S2, timer S3, Ben to S2, join|ticket:Ben:S2|ticket:Cleo:S3",
    ]


@pytest.mark.parametrize("hash_seed", ["1", "2"])
def test_another_process_makes_the_same_puzzle_without_the_earlier_ones(sheets, hash_seed):
    code = (
        "from raft_lab.game.personal import kinds, making\n"
        "print(making.PuzzleMaker().make(kinds.TOPICS[0], b'student 3').puzzle)"
    )
    environment = os.environ | {"PYTHONHASHSEED": hash_seed}
    done = subprocess.run([sys.executable, "-c", code], env=environment, capture_output=True, text=True, check=True)
    assert done.stdout.strip() == str(sheets[3][0].puzzle)


def test_each_kind_has_an_example():
    assert {PersonalPuzzle.read(text).kind.name for text, _ in OF_EACH_KIND} == set(KINDS)


@pytest.mark.parametrize(("text", "solution"), OF_EACH_KIND, ids=[text.partition("|")[0] for text, _ in OF_EACH_KIND])
def test_the_odds_of_a_puzzle_are_exact(text, solution):
    puzzle = PersonalPuzzle.read(text)
    assert str(puzzle) == text
    assert Play(puzzle.level("Puzzle"), solution).won
    assert PuzzleMaker().solve(puzzle).odds == odds_by_trying_all_lines(puzzle)


def test_each_puzzle_needs_all_of_its_moves(everything):
    for puzzle, solution, _ in everything:
        level = puzzle.level("Puzzle")
        play = Play(level, solution)
        assert (play.won, len(play.made), level.par, level.solution) == (True, MOVES, MOVES, "")
        assert solve(level, within=MOVES - 1) is None


def test_the_odds_of_guessing_differ_by_at_most_a_factor_of_three(everything):
    assert BEST_ODDS / WORST_ODDS == 3
    assert all(WORST_ODDS <= solved.odds <= BEST_ODDS for solved in everything)


@pytest.mark.parametrize("joins", [False, True])
def test_the_clock_solves_no_puzzle(everything, joins):
    assert not any(is_solved_by_the_clock(solved.puzzle, joins, seed) for seed, solved in enumerate(everything))


def test_the_clock_would_solve_a_puzzle_whose_customer_already_waits():
    puzzle = PersonalPuzzle.read("erased-order|tear S1, Ben to S1|ticket:Ben:S1")
    assert any(is_solved_by_the_clock(puzzle, joins=True, seed=seed) for seed in range(3))


def test_the_moves_of_another_student_earn_little(sheets):
    earned = [
        is_solved_by(own.puzzle, copied.solution)
        for one, other in permutations(sheets, 2)
        for own, copied in zip(one, other, strict=True)
    ]
    assert sum(earned) / len(earned) < 0.05


def test_a_level_says_where_it_starts_and_what_to_do():
    level = PersonalPuzzle.read("erased-order|tear S1, Ben to S1, timer S2|ticket:Dan:S3|erased:Ben:").level("Puzzle")
    assert level.words.start == "S1 is cut off. S1 and S2 each believe that they lead. Ben waits at S1."
    assert level.goal.text == "Get Dan a ticket from S3, and erase Ben's order from all logs."


def test_an_answer_from_the_wrong_server_is_a_dead_end():
    puzzle = PersonalPuzzle(KINDS["erased-order"], "", AllOf((Fact(What.TICKET, "Ben", "S2"),)))
    assert Play(puzzle.level("Puzzle"), "tear S1, Ben to S1").obstacle == ""
    assert Play(puzzle.level("Puzzle"), "Ben to S1").obstacle.startswith("Ben will not come again")


@pytest.mark.parametrize("text", ["", "erased-order|join", "other|join|ticket:Ben:S1", "old-leader||won:Ben:S1"])
def test_other_texts_are_not_puzzles(text):
    with pytest.raises(ValueError, match=r"not|unpack"):
        PersonalPuzzle.read(text)
