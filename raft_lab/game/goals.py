"""What the player must achieve. The goals of the levels look only at what customers were told, never into a server."""

from collections.abc import Callable, Iterator
from typing import Protocol, runtime_checkable

from raft_lab.base.values import Value
from raft_lab.game.position import Position
from raft_lab.sim.shop import harms
from raft_lab.sim.shop.customers import Customers, Status
from raft_lab.sim.shop.harms import Harm


@runtime_checkable
class Goal(Protocol):
    """What wins a level."""

    @property
    def text(self) -> str:
        """The goal as an instruction: "Sell seat 14 to Ben and to Cleo."."""

    def is_met(self, at: Position) -> bool:
        """Return whether the player has won in this position."""

    def obstacle(self, at: Position) -> str:
        """Return why no moves can meet the goal any more, if there is an obvious reason. '' promises nothing."""


class Cheat(Value):
    """The goal to harm a customer.

    Attributes:
        text: the goal as an instruction.
        find: finds the harms that count.
        needs: the customers who must be among the victims.
    """

    text: str
    find: Callable[[Customers], Iterator[Harm]]
    needs: tuple[str, ...] = ()

    def is_met(self, at: Position) -> bool:
        """Return whether there is such a harm, and all the needed customers have suffered one."""
        victims = {name for harm in self.find(at.customers) for name in harm.victims}
        return bool(victims) and victims.issuperset(self.needs)

    def obstacle(self, at: Position) -> str:
        """Return which of the needed customers has got an answer, and so cannot be cheated any more."""
        victims = {name for harm in self.find(at.customers) for name in harm.victims}
        for name in self.needs:
            if name not in victims and self._is_out_of_reach(name, at.customers):
                return f"{name} has got an answer, and will not come again."
        return ""

    def _is_out_of_reach(self, name: str, diary: Customers) -> bool:
        """Return whether a customer will hear nothing more, and has no ticket that could be sold a second time."""
        if self.find is harms.two_tickets and diary.tickets(name):
            return False
        statuses = {visit.status for visit in diary.visits[name]}
        return Status.ANSWERED in statuses and Status.WAITING not in statuses


TWO_TICKETS = Cheat("Sell seat 14 to both Ben and Cleo.", harms.two_tickets, needs=("Ben", "Cleo"))
PAID_TWICE = Cheat("Make Ben pay twice for one order.", harms.double_payments, needs=("Ben",))
TOLD_FREE = Cheat("Let Noor hear that seat 14 is free, although Ben has its ticket.", harms.told_free, needs=("Noor",))
ANY_HARM = Cheat("Cheat any customer, in any way.", harms.harms_in)
