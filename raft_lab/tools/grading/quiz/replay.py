"""Make a student's moves in a puzzle, and say why they solve it or not."""

from dataclasses import replace

from raft_lab.course.quiz.codes import task_name, title_of
from raft_lab.course.quiz.lines import make_until_won
from raft_lab.game.moves import MoveRefused
from raft_lab.game.personal.facts import instruction
from raft_lab.game.personal.puzzle import MOVES, PersonalPuzzle
from raft_lab.game.play import Play
from raft_lab.game.story import tell
from raft_lab.tools.grading.quiz.sheets import POINTS, about_the_servers
from raft_lab.tools.grading.results import Mark

MAX_MOVES_REPLAYED = 20
"""How many moves of a line are made. Those beyond the allowed number only explain the mark."""

SOLVED = f"Solved in {MOVES} moves."
NO_MOVES = "This puzzle's cell has no moves. It was not played, or not saved, or its output was cleared."
UNREADABLE = "The moves cannot be read."
IMPOSSIBLE = "One of the moves is not possible."
TOO_LONG = f"The moves reach the goal, but only {MOVES} are allowed."
NOT_REACHED = "The moves do not reach the goal."


def without_points(place: int, summary: str, started: bool = True) -> Mark:
    """Return the mark for a puzzle that is not solved."""
    return Mark(task_name(place), 0.0, POINTS, passed=False, summary=summary, started=started)


def replayed(puzzle: PersonalPuzzle, place: int, line: str) -> Mark:
    """Return the mark for a `line` of moves, which may be empty. Moves after the goal is reached do not matter."""
    level = puzzle.level(title_of(place))
    situation = f"{about_the_servers(level)} At the start: {level.words.start}"
    mark = replace(without_points(place, NO_MOVES), situation=situation, expected=level.goal.text)
    if not line:
        return replace(mark, started=False)

    play = Play(level)
    try:
        choices = play.referee.notation.line(line)
    except MoveRefused as refusal:
        return replace(mark, summary=UNREADABLE, found=f"The notebook has “{line[:200]}”. {refusal}")
    refused = ""
    try:
        make_until_won(play, choices[:MAX_MOVES_REPLAYED])
    except MoveRefused as refusal:
        refused = str(refusal)

    steps = [f"{number}. {made}: {' '.join(tell(play, made))}" for number, made in enumerate(play.made, start=1)]
    mark = replace(mark, steps=tuple(steps))
    if refused:
        return replace(mark, summary=IMPOSSIBLE, found=refused)
    if not play.won:
        missing = instruction(puzzle.goal.missing(play.position))
        return replace(mark, summary=NOT_REACHED, found=f"After the last move, this was still to do: {missing}")
    if len(play.made) > MOVES:
        return replace(mark, summary=TOO_LONG, found=f"The goal is reached only after move {len(play.made)}.")
    return replace(mark, points=POINTS, passed=True, summary=SOLVED)
