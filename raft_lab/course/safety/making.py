"""Make `stock.csv` again. That takes some minutes, and gives the same file each time.

    python -m raft_lab.course.safety.making

A history is the beginning of a known way to do harm, with some random moves among its own. The game's search then finds
the shortest way from there.
"""

import csv
import io
import sys
from collections import Counter
from collections.abc import Hashable, Iterator

from raft_lab.base.files import write_whole
from raft_lab.course.problems.dice import Dice
from raft_lab.course.safety.changes import RaftChange, raft_changes
from raft_lab.course.safety.question import RENAMINGS, SETTINGS, SafetyQuestion
from raft_lab.course.safety.standing import LENGTHS
from raft_lab.course.safety.stock import STOCK
from raft_lab.game.moves import MoveRefused
from raft_lab.game.notation import Choice, line_of
from raft_lab.game.play import Play
from raft_lab.game.position import Position
from raft_lab.game.referee import Referee
from raft_lab.game.rematch import Rematch
from raft_lab.game.search import shortest
from raft_lab.game.story import orders_of

PER_LENGTH = 5
"""How many questions the stock has at most for one change and one number of moves."""

_TRIES = 120
_MAX_POSITIONS = 40_000  # of one search
_MAX_HISTORY = 8
_MAX_ENTRIES = 6  # so that the picture shows whole logs
_LEAST_MOVES_WITH_PAUSE = 4  # a beginner should not need that tool


def questions_about(change: RaftChange, starts: set[Hashable]) -> Iterator[SafetyQuestion]:
    """Yield questions about an unsafe change. Each has a start that is not among `starts`, and adds it to them."""
    dice = Dice("safe or not", change.name)
    referee = Referee(SETTINGS[change.setting].board)
    known_ways = [change.example]
    tried: set[Hashable] = set()
    counts: Counter[int] = Counter()
    for _ in range(_TRIES):
        wanted = [length for length in LENGTHS if counts[length] < PER_LENGTH]
        if not wanted:
            return
        length = dice.choice(wanted)
        history = _random_history(referee, dice.choice(known_ways), length, dice)
        at = referee.start(history)
        if not _is_easy_to_see(history, at) or (at, length) in tried:
            continue
        tried.add((at, length))
        question = _with_shortest_way(SafetyQuestion(change, change.setting, history, way=""), length)
        if question is None:
            continue
        known_ways.append(f"{history}, {question.way}")
        needs_pause_too_soon = "pause" in question.way and question.moves < _LEAST_MOVES_WITH_PAUSE
        if question.moves not in wanted or needs_pause_too_soon or not works_with_all_names(question):
            continue
        if _sells_from_a_wrong_table(question):
            continue
        if (start := start_without_names(question)) not in starts:
            starts.add(start)
            counts[question.moves] += 1
            yield question


def _is_easy_to_see(history: str, at: Position) -> bool:
    has_short_logs = all(len(state.log) <= _MAX_ENTRIES for state in at.states)
    has_few_messages = not at.flying and len(at.stuck) <= 1
    return bool(history) and history.count(",") < _MAX_HISTORY and has_short_logs and has_few_messages


def _sells_from_a_wrong_table(question: SafetyQuestion) -> bool:
    """Return whether a wrongly elected leader has both orders. Our reasons speak of an erased sale."""
    if not question.change.must_erase_a_sale:
        return False
    attempt = Play(question.level, question.way)
    world, [harm, *_] = attempt.step.world, attempt.harms
    leader = max((state for state in world.servers.values() if state.is_leader), key=lambda state: state.current_term)
    return set(harm.victims) <= set(orders_of(leader, world))


def _random_history(referee: Referee, known_way: str, moves_left: int, dice: Dice) -> str:
    """Return the beginning of a way with up to three random moves in it, without the moves that Raft refuses."""
    plan: list[Choice | None] = [*referee.notation.line(known_way)[:-moves_left]]
    for _ in range(dice.between(0, 3)):
        plan.insert(dice.between(0, len(plan)), None)
    made: list[Choice] = []
    at = referee.start()._replace(pauses_left=len(plan))
    for planned in plan:
        choice = planned or Choice(dice.choice(referee.possible(at)))
        try:
            after = referee.after(at, choice)
        except MoveRefused:
            continue
        if after != at:
            made.append(choice)
            at = after
    return line_of(made)


def _with_shortest_way(question: SafetyQuestion, within: int) -> SafetyQuestion | None:
    level = question.level
    referee = Referee(level.board)
    way = shortest(referee, referee.start(), level.goal, within, _MAX_POSITIONS)
    return question._replace(way=line_of(way)) if way else None


def works_with_all_names(question: SafetyQuestion) -> bool:
    """Return whether the way harms a customer, but only with the change. Names decide the order of messages."""
    for names in RENAMINGS:
        renamed = question.renamed(names)
        try:
            attempt = Play(renamed.level, renamed.way)
        except MoveRefused:
            return False
        if not attempt.won or Rematch(attempt).play.harms:
            return False
    return True


def start_without_names(question: SafetyQuestion) -> Hashable:
    """Return what the reader sees at the start, in a form that is the same whatever the servers are called."""
    return frozenset(_what_is_shown(question.renamed(names)) for names in RENAMINGS)


def _what_is_shown(question: SafetyQuestion) -> Hashable:
    board = question.level.board
    at = Referee(board).start()
    servers = tuple((one.current_term, one.is_leader, one.log, one.commit_index) for one in at.states)
    stuck = frozenset(message.value.dst for message in at.stuck)
    return question.setting, servers, at.cuts, stuck, str(at.customers)


def main() -> None:
    """Write the stock, and report the lengths of each change's questions."""
    text = io.StringIO()
    writer = csv.writer(text, lineterminator="\n")
    writer.writerow(["change", "history", "way"])
    starts: set[Hashable] = set()
    for change in raft_changes():
        if not change.is_safe:
            questions = sorted(questions_about(change, starts), key=lambda question: question.moves)
            writer.writerows([change.name, question.history, question.way] for question in questions)
            sys.stderr.write(f"{change.name}: {[question.moves for question in questions]}\n")
    write_whole(STOCK, text.getvalue())


if __name__ == "__main__":
    main()
