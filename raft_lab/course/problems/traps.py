"""Deal the traps of a kind of question like cards, and remember which ones the student has passed.

A trap is a situation in which a common false belief leads to a wrong answer.
"""

from collections.abc import Mapping, Sequence

from raft_lab.course.problems.dice import Dice
from raft_lab.course.progress.journal import Journal
from raft_lab.course.progress.outcomes import OWED_AFTER_A_MISS, outcomes_in


class Traps:
    """One student's way through some traps.

    Attributes:
        owed: for each trap, how many right answers it still needs: 1 at first, 2 after a miss, and 0 once it is passed.
        met: the traps that have had an answer.
        dice: shuffles the traps.
    """

    def __init__(self, names: Sequence[str], dice: Dice) -> None:
        self.owed = dict.fromkeys(names, 1)
        self.met: set[str] = set()
        self.dice = dice
        self._deck: list[str] = []
        self._latest: str | None = None

    @property
    def are_passed(self) -> bool:
        """Whether no trap needs another right answer."""
        return not any(self.owed.values())

    @property
    def half_passed(self) -> int:
        """How many traps were missed, and have had one right answer since."""
        return sum(self.owed[name] == 1 for name in self.met)

    def record(self, name: str, *, is_right: bool) -> None:
        """Count an answer. A trap that is passed stays passed."""
        self.met.add(name)
        if self.owed[name]:
            self.owed[name] = self.owed[name] - 1 if is_right else OWED_AFTER_A_MISS

    def read_from(self, journal: Journal, ids: Mapping[str, str]) -> None:
        """Go on where a journal ends. `ids` has the id of each trap, by its name."""
        outcomes = outcomes_in(journal.keys, journal.goal, ids.values())
        known = {name: outcomes[trap].owed for name, trap in ids.items() if trap in outcomes}
        self.owed.update(known)
        self.met.update(known)
        if self.are_passed:  # two tabs may each have passed one of the last two traps
            journal.finish()

    def write_to(self, journal: Journal, ids: Mapping[str, str]) -> None:
        """Add the latest answers to a journal, and the tick if they have earned it."""
        outcomes = outcomes_in(journal.keys, journal.goal, ids.values())
        for name in self.met:
            if ids[name] not in outcomes or outcomes[ids[name]].owed not in (0, self.owed[name]):
                journal.write(ids[name], self.owed[name])
        if self.are_passed:
            journal.finish()

    def next_name(self, avoid: Sequence[str] = ()) -> str:
        """Deal a trap that is owed, or any trap if none is. It differs from the latest one, if there is a choice.

        Args:
            avoid: the trap of each question that is dealt but not answered yet. Each covers one answer that is owed.
        """
        wanted = [name for name, owed in self.owed.items() if owed > avoid.count(name)] or list(self.owed)
        wanted = [name for name in wanted if name != self._latest] or wanted
        if not any(name in wanted for name in self._deck):
            self._deck = self.dice.shuffled(self.owed)
        self._latest = next(name for name in self._deck if name in wanted)
        self._deck.remove(self._latest)
        return self._latest
