"""What the player must achieve. The goals of the levels look only at what customers were told, never into a server."""

from collections.abc import Callable, Iterator
from typing import Protocol

from raft_lab.base.values import Value
from raft_lab.game.position import Position
from raft_lab.sim.shop import harms
from raft_lab.sim.shop.customers import Customers, Status
from raft_lab.sim.shop.harms import Harm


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
        needs: the customers without whom it cannot be done.
    """

    text: str
    find: Callable[[Customers], Iterator[Harm]]
    needs: tuple[str, ...] = ()

    def is_met(self, at: Position) -> bool:
        """Return whether a customer has suffered such a harm."""
        return any(self.find(at.customers))

    def obstacle(self, at: Position) -> str:
        """Return which of the needed customers has got an honest answer, and so cannot be cheated any more."""
        if self.is_met(at):
            return ""
        for name in self.needs:
            for visit in at.customers.visits[name]:
                is_first_of_two = self.find is harms.two_tickets and visit.ticket is not None
                if visit.status is Status.ANSWERED and not is_first_of_two:
                    return f"{name} has got a true answer, and has gone home."
        return ""


TWO_TICKETS = Cheat("Sell seat 14 to both Ben and Cleo.", harms.two_tickets, needs=("Ben", "Cleo"))
PAID_TWICE = Cheat("Make Ben pay twice for one order.", harms.double_payments, needs=("Ben",))
TOLD_FREE = Cheat("Sell seat 14 to Ben. Then let Noor hear that it is free.", harms.told_free, needs=("Noor",))
ANY_HARM = Cheat("Cheat any customer, in any way.", harms.harms_in)
