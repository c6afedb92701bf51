"""Deal the traps of a kind of question like cards, and remember which ones the student has passed.

A trap is a situation in which a common false belief leads to a wrong answer.
"""

from collections.abc import Sequence

from raft_lab.course.problems.dice import Dice

_OWED_AFTER_A_MISS = 2  # one right answer could be luck


class Traps:
    """One student's way through some traps.

    Attributes:
        owed: for each trap, how many right answers it still needs: 1 at first, 2 after a miss, and 0 once it is passed.
        dice: shuffles the traps.
    """

    def __init__(self, names: Sequence[str], dice: Dice) -> None:
        self.owed = dict.fromkeys(names, 1)
        self.dice = dice
        self._deck: list[str] = []
        self._latest: str | None = None

    @property
    def are_passed(self) -> bool:
        """Whether no trap needs another right answer."""
        return not any(self.owed.values())

    def record(self, name: str, *, is_right: bool) -> None:
        """Count an answer. After a miss, even a trap that was passed comes back."""
        self.owed[name] = max(0, self.owed[name] - 1) if is_right else _OWED_AFTER_A_MISS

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
