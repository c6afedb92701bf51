"""Ways to solve a personal puzzle without understanding it. The tests and `benchmarks/quiz.py` try them."""

import re
from fractions import Fraction
from functools import cache
from itertools import permutations, product

from raft_lab import Cluster
from raft_lab.game import Play
from raft_lab.game.notation import Choice
from raft_lab.game.personal.facts import facts_in
from raft_lab.game.personal.puzzle import MOVES, PersonalPuzzle
from raft_lab.game.position import Position
from raft_lab.game.referee import Referee

referee_of = cache(Referee)


@cache
def start_of(puzzle: PersonalPuzzle) -> Position:
    return referee_of(puzzle.kind.board).start(puzzle.prepared)


def is_solved_by(puzzle: PersonalPuzzle, line: str) -> bool:
    referee, at = referee_of(puzzle.kind.board), start_of(puzzle)
    moves = {str(move): move for move in referee.moves}
    for text in line.split(", "):
        if text not in moves or moves[text].refusal(at):
            return False
        at = referee.after(at, Choice(moves[text]))
    return puzzle.goal.is_met(at)


@cache
def with_other_names(line: str) -> list[str]:
    """Return, in alphabetical order, all lines that differ from this one only in who plays which part."""
    servers, buyers = ("S1", "S2", "S3"), ("Ben", "Cleo", "Dan")
    template = re.sub("|".join(servers + buyers), r"{\g<0>}", line)
    casts = product(permutations(servers), permutations(buyers))
    return sorted({template.format_map(dict(zip(servers + buyers, one + other, strict=True))) for one, other in casts})


def is_solved_by_the_clock(puzzle: PersonalPuzzle, joins: bool, seed: int) -> bool:
    """Let a real cluster run for a second from the start, as the lab's button Play does."""
    play = Play(puzzle.level("Puzzle"))
    if joins and play.position.cuts:
        play.make("join")
    cluster = Cluster.at(play.step.world, seed=seed)
    cluster.checks_invariants = False
    cluster.run(1000)
    worlds = (step.world for step in cluster.history)
    return any({*puzzle.goal.facts} <= {*facts_in(world.customers, [*world.servers.values()])} for world in worlds)


def odds_by_trying_all_lines(puzzle: PersonalPuzzle) -> Fraction:
    """Compute the odds of guessing without any of the search's shortcuts."""
    referee = referee_of(puzzle.kind.board)

    def odds_from(at: Position, moves_left: int) -> Fraction:
        if puzzle.goal.is_met(at):
            return Fraction(1)
        if not moves_left:
            return Fraction(0)
        outcomes = [odds_from(after, moves_left - 1) for _, after in referee.outcomes(at)]
        return sum(outcomes, Fraction(0)) / len(outcomes)

    return odds_from(start_of(puzzle), MOVES)
