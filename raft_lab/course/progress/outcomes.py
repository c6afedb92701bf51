"""Say how each trap went. A trap's entries in a journal are the numbers of right answers that it still needed."""

from collections.abc import Collection, Iterable
from typing import NamedTuple

from raft_lab.course.progress import outline
from raft_lab.course.progress.journal import entries_in
from raft_lab.course.records.old_trap_names import TRAP_IDS

OWED_AFTER_A_MISS = 2  # one right answer could be luck
_OLD_NAMES = {trap: name for name, trap in TRAP_IDS.items()}


class Outcome(NamedTuple):
    """How far a reader is with a trap that they have met.

    Attributes:
        owed: how many right answers it still needs: 2 after a miss, then 1, and 0 once it is passed.
        was_right_at_first: whether the first answer was right, or None if that was not recorded.
    """

    owed: int
    was_right_at_first: bool | None


def outcomes_in(keys: Collection[str], goal: outline.Item, traps: Iterable[str]) -> dict[str, Outcome]:
    """Return the outcome of each trap that was met, by its id.

    Args:
        keys: the reader's ticks and their parts. Those of a handed-in notebook come from `notebooks.ticks_of`.
        goal: the shift or the kind of question. It is finished if `goal.key` is among the keys.
        traps: the ids of all its traps.

    Example:
        >>> from raft_lab.course.progress import notebooks, outline
        >>> from raft_lab.course.progress.outcomes import outcomes_in
        >>> missed = "part_01_shift_voter_old_term_at_1799171700000_is_2"
        >>> keys = notebooks.ticks_of({"cells": [{"metadata": {"raft_lab_ticks": [missed]}}]})
        >>> outcomes_in(keys, outline.goal(1, "shift-voter"), ["old-term", "new-term"])
        {'old-term': Outcome(owed=2, was_right_at_first=False)}
    """

    def saved_by_1_9(fate: str, trap: str) -> bool:
        return trap in _OLD_NAMES and goal.part(f"{fate} {_OLD_NAMES[trap]}").key in keys

    passed_in_1_9 = {trap: saved_by_1_9("passed", trap) for trap in traps}
    outcomes = {}
    for trap, was_passed in passed_in_1_9.items():
        owed = [entry.value for entry in entries_in(keys, goal, trap) if entry.value <= OWED_AFTER_A_MISS]
        was_right = owed[0] == 0 if owed and not was_passed else None
        # Version 1.9 saved no order. It also saved the misses of a second round, and its notebooks could lose a miss.
        if saved_by_1_9("missed", trap):
            owed.insert(0, OWED_AFTER_A_MISS)
            was_right = None if all(passed_in_1_9.values()) else False
        if was_passed or goal.key in keys or 0 in owed:
            outcomes[trap] = Outcome(0, was_right)
        elif owed:
            outcomes[trap] = Outcome(owed[-1], was_right)
    return outcomes
