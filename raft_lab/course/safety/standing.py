"""How far a reader has got in "Safe or not?", and which question comes next."""

from collections import Counter
from collections.abc import Iterable

from raft_lab.course.problems.dice import Dice
from raft_lab.course.progress.journal import Journal, entries_in
from raft_lab.course.safety.changes import RaftChange, raft_changes
from raft_lab.course.safety.question import RENAMINGS, SafetyQuestion
from raft_lab.course.safety.stock import unsafe_questions

LENGTHS = (2, 3, 4, 5)
"""How many moves the questions need, from the first to the hardest."""

SAFE_ONES_NEEDED = 2
SHARE_OF_SAFE = 1 / 3


class SafetyStanding:
    """One reader's way to the tick. It takes a cheat of each length, so no guess about safety can earn it.

    A box that is ticked stays ticked. A miss only makes the questions shorter, until the reader has caught up.

    Args:
        journal: keeps two counts. "cheats" is the next question's place in `LENGTHS`, and "safe" counts those boxes.
        last_lesson: the last lesson whose rules are changed. Each has its own boxes.
    """

    def __init__(self, journal: Journal, last_lesson: int) -> None:
        self._journal = journal
        self._prefix = f"lesson {last_lesson}"

    @property
    def cheats(self) -> int:
        """How many of `LENGTHS` the reader has mastered."""
        return max(self._values("cheats", len(LENGTHS)))

    @property
    def safe_ones(self) -> int:
        """How many safe changes the reader has recognized."""
        return max(self._values("safe", SAFE_ONES_NEEDED))

    @property
    def is_complete(self) -> bool:
        """Whether the reader has enough of both."""
        return self.cheats == len(LENGTHS) and self.safe_ones == SAFE_ONES_NEEDED

    @property
    def moves(self) -> int | None:
        """How many moves the next question needs. After the longest, any number will do."""
        return LENGTHS[self._level] if self._level < len(LENGTHS) else None

    def note_success(self, question: SafetyQuestion) -> None:
        """Count a right answer that needed no hint."""
        if question.change.is_safe:
            self._write("safe", min(self.safe_ones + 1, SAFE_ONES_NEEDED))
        elif question.moves == self.moves:
            self._write("cheats", self._level + 1)

    def step_back(self) -> None:
        """Make the next question shorter, because the reader has missed a way."""
        self._write("cheats", max(self._level - 1, 0))

    @property
    def _level(self) -> int:
        return self._values("cheats", len(LENGTHS))[-1]

    def _values(self, name: str, limit: int) -> list[int]:
        """Return each value that a count has had. The first is the highest box that version 1.9 has saved, or 0."""
        keys, goal, name = self._journal.keys, self._journal.goal, f"{self._prefix} {name}"
        first = max((count for count in range(limit + 1) if goal.part(f"{name} {count}").key in keys), default=0)
        return [first, *(min(entry.value, limit) for entry in entries_in(keys, goal, name))]

    def _write(self, name: str, value: int) -> None:
        self._journal.write(f"{self._prefix} {name}", value)


class QuestionDealer:
    """Deals the changes that the reader has seen least. It chooses the start before it knows if that will be safe.

    Args:
        last_lesson: the last lesson whose rules may be changed.
        seed: decides the order.

    Attributes:
        changes: the changes to the rules of these lessons.
    """

    def __init__(self, last_lesson: int, seed: int) -> None:
        self.changes = [change for change in raft_changes() if change.lesson <= last_lesson]
        self._seen: Counter[RaftChange | SafetyQuestion] = Counter()
        self._dice = Dice("safe or not", seed)

    def deal(self, moves: int | None) -> SafetyQuestion:
        """Return a question in which this many moves are enough, if its change is unsafe. None means any number."""
        fitting = [one for one in unsafe_questions() if moves in (one.moves, None) and one.change in self.changes]
        if not self._seen:  # the first question needs no tool
            fitting = [question for question in fitting if question.setting == "plain"]
        unsafe = self._least_seen(dict.fromkeys(question.change for question in fitting))
        question = self._least_seen(question for question in fitting if question.change == unsafe)
        if self._dice.happens(SHARE_OF_SAFE):
            twins = (change for change in self.changes if change.is_safe and change.subject == unsafe.subject)
            question = question._replace(change=self._least_seen(twins))
        return question.renamed(self._dice.choice(RENAMINGS))

    def _least_seen[Dealt: (RaftChange, SafetyQuestion)](self, candidates: Iterable[Dealt]) -> Dealt:
        chosen = min(self._dice.shuffled(candidates), key=self._seen.__getitem__)
        self._seen[chosen] += 1
        return chosen
