"""One reader's shift: which decision comes next, and which traps are passed."""

from collections import defaultdict, deque
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass
from itertools import cycle, islice
from typing import Any

from raft_lab.course.problems.dice import Dice
from raft_lab.course.problems.traps import Traps
from raft_lab.course.shifts.role import Meeting, Option, Role, Trap
from raft_lab.course.shifts.roles import runs_by_trap
from raft_lab.course.shifts.sight import Sight

TRAPS_OF_A_REVIEW = 3
_MOST_RUNS = 2000  # the rarest trap needs about 100 on average
_REMEMBERED = 4  # for each trap, which must have more different pictures than this


@dataclass(frozen=True)
class Decision[Situation: Hashable]:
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


def situations_in[Situation: Hashable](role: Role[Situation], run: int) -> list[Situation]:
    """Play the random run with this number, and return its situations."""
    return list(role.situations(Dice(role.name, run)))


def known_decisions[Situation: Hashable](
    role: Role[Situation], trap: Trap[Situation], dice: Dice
) -> Iterator[Decision[Situation]]:
    """Yield the decisions of the runs that are known to test a trap, in a random order."""
    for run in dice.shuffled(runs_by_trap(role.name)[trap.id]):
        situations = dice.shuffled(situations_in(role, run))
        yield from (Decision(role, trap, situation) for situation in situations if role.tests(trap, situation))


def random_decision[Situation: Hashable](
    role: Role[Situation], trap: Trap[Situation], dice: Dice
) -> Decision[Situation]:
    """Play new random runs until one has a situation that tests the trap. Nobody can look such a decision up."""
    advice = "no run reaches its situation, so change the role's `play`"
    for _ in range(_MOST_RUNS):
        for situation in dice.shuffled(role.situations(dice)):
            if role.misleads(trap, situation):
                rivals = list(role.rivals(trap, situation))
                if not rivals:
                    return Decision(role, trap, situation)
                advice = f"the believers of {rivals} decide the same, so add those to its `overlaps`"
    raise AssertionError(f"no run tests the trap {trap.name!r}: {advice}")


class Dealer:
    """Deals decisions until each trap is passed: all traps of one role, or for a review a few of several roles.

    Attributes:
        is_review: whether it has several roles.
        is_first_round: whether the reader has not asked for another one.
        cards: the traps of this round, each with its role, by their names.
        traps: how many right decisions each of them still needs.
    """

    def __init__(self, roles: Sequence[Role[Any]], seed: int) -> None:
        self.is_review = len(roles) > 1
        self._roles = roles
        self.is_first_round = True
        self._recent: defaultdict[str, deque[Sight]] = defaultdict(lambda: deque(maxlen=_REMEMBERED))
        self._latest = ""
        self._begin(Dice(*(role.name for role in roles), seed))

    def _begin(self, dice: Dice) -> None:
        cards = [(role, trap) for role in self._roles for trap in role.traps]
        if self.is_review:  # the roles take turns
            decks = [dice.shuffled(card for card in cards if card[0] is role) for role in dice.shuffled(self._roles)]
            cards = [deck.pop() for deck in islice(cycle(decks), TRAPS_OF_A_REVIEW)]
        self.cards = {trap.name: (role, trap) for role, trap in cards}
        self.traps = Traps(list(self.cards), dice)

    def begin_again(self) -> None:
        """Begin another round, in new situations."""
        self.is_first_round = False
        self._begin(self.traps.dice)

    def record(self, trap: str, *, is_right: bool) -> None:
        """Count a decision."""
        self.traps.record(trap, is_right=is_right)

    def deal(self) -> Decision[Any]:
        """Return the next decision. The reader first meets a trap in the run of its clause, if that is possible."""
        self._latest = self._next_trap()
        role, trap = self.cards[self._latest]
        is_new = self.is_first_round and not self.is_review and trap.name not in self.traps.met
        meeting = role.first_meeting(trap) if is_new else None
        decision = Decision(role, trap, meeting.situation, meeting) if meeting else self._new_decision(role, trap)
        self._recent[trap.name].append(decision.sight)
        return decision

    def _next_trap(self) -> str:
        """If only one trap is left, sometimes deal another. Otherwise, the reader could just repeat the last answer."""
        name, dice = self.traps.next_name(), self.traps.dice
        if name == self._latest and dice.happens(0.5):
            return dice.choice([other for other in self.cards if other != name])
        return name

    def _new_decision[Situation: Hashable](self, role: Role[Situation], trap: Trap[Situation]) -> Decision[Situation]:
        decisions = known_decisions(role, trap, self.traps.dice)
        return next(decision for decision in decisions if decision.sight not in self._recent[trap.name])
