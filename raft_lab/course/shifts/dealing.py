"""One reader's shift: which decision comes next, and which traps are passed."""

from dataclasses import dataclass
from typing import Generic

from raft_lab.course.problems.dice import Dice
from raft_lab.course.problems.traps import Traps
from raft_lab.course.shifts.role import Meeting, Option, Role, Situation, Trap
from raft_lab.course.shifts.sight import Sight

_MOST_RUNS = 2000  # the rarest trap needs about 20 on average
_REMEMBERED = 12  # every trap must have many more different pictures than this


@dataclass(frozen=True)
class Decision(Generic[Situation]):
    """A situation that tests a trap.

    Attributes:
        role: who decides.
        trap: what it tests.
        situation: what the role knows.
        meeting: the same situation in the run of the trap's clause, or None if it comes from a random run.
    """

    role: Role[Situation]
    trap: Trap[Situation]
    situation: Situation
    meeting: Meeting[Situation] | None = None

    @property
    def sight(self) -> Sight:
        """What the reader sees."""
        return self.role.sight(self.situation)

    @property
    def options(self) -> list[Option]:
        """What the reader can decide."""
        return self.role.options(self.situation)

    def is_right(self, option: Option) -> bool:
        """Return whether an option has the same result as the engine's decision."""
        return option.result == self.role.decide(self.situation)

    def is_trapped(self, option: Option) -> bool:
        """Return whether an option has the result to which the trap's belief leads."""
        return option.result == self.trap.believer(self.situation)


def random_decision(role: Role[Situation], trap: Trap[Situation], dice: Dice) -> Decision[Situation]:
    """Play random runs until one has a situation that tests the trap."""
    for _ in range(_MOST_RUNS):
        for situation in dice.shuffled(role.situations(dice)):
            if role.tests(trap, situation):
                return Decision(role, trap, situation)
    raise AssertionError(f"no run tests the trap {trap.name!r}")


class Dealer(Generic[Situation]):
    """Deals decisions until each trap is passed.

    Attributes:
        role: the reader's job.
        traps: how many right decisions each trap still needs.
    """

    def __init__(self, role: Role[Situation], seed: int) -> None:
        self.role = role
        self._met: set[str] = set()
        self._recent: list[Sight] = []
        self._latest: Trap[Situation] | None = None
        self.traps = Traps([trap.name for trap in role.traps], Dice(role.name, seed))

    def reseed(self, seed: int) -> None:
        """Make all further decisions from this seed."""
        self.traps.dice = Dice(self.role.name, seed)

    def begin_again(self) -> None:
        """Let every trap come once more, in new situations."""
        self.traps = Traps(list(self.traps.owed), self.traps.dice)

    def record(self, trap: Trap[Situation], *, is_right: bool) -> None:
        """Count a decision, perhaps one of an earlier day."""
        self._met.add(trap.name)
        self.traps.record(trap.name, is_right=is_right)

    def deal(self) -> Decision[Situation]:
        """Return the next decision. The reader first meets a trap in the run of its clause, if that is possible."""
        trap = self._latest = self._next_trap()
        meeting = None if trap.name in self._met else self.role.first_meeting(trap)
        decision = Decision(self.role, trap, meeting.situation, meeting) if meeting else self._new_decision(trap)
        self._recent = [*self._recent[-_REMEMBERED:], decision.sight]
        return decision

    def _next_trap(self) -> Trap[Situation]:
        """If only one trap is left, sometimes deal another. Otherwise, the reader could just repeat the last answer."""
        name, dice = self.traps.next_name(), self.traps.dice
        [trap] = (trap for trap in self.role.traps if trap.name == name)
        if trap is self._latest and dice.happens(0.5):
            return dice.choice([other for other in self.role.traps if other is not trap])
        return trap

    def _new_decision(self, trap: Trap[Situation]) -> Decision[Situation]:
        while (decision := random_decision(self.role, trap, self.traps.dice)).sight in self._recent:
            pass
        return decision
