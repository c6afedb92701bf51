"""A position in a game, as a small value that a search can compare and remember quickly."""

from typing import NamedTuple

from raft_lab.raft import Message, State
from raft_lab.sim.shop.customers import Customers

Links = frozenset[tuple[str, str]]


class Interned[T]:
    """A large value that compares and hashes by identity. `Steps.intern` makes only one for each different value."""

    __slots__ = ("value",)

    def __init__(self, value: T) -> None:
        self.value = value

    def __repr__(self) -> str:
        return f"Interned({self.value!r})"


class Position(NamedTuple):
    """Everything that matters between two moves. Only positions from the same `Referee` can be compared.

    Attributes:
        servers: the state of each server: first S1, then S2, and so on.
        diary: what the customers have asked and been told.
        cuts: the broken links, as (from, to).
        flying: the messages in flight. There are some only during a pause.
        stuck: the messages that wait at a tear for the move "late".
        pauses_left: how many more pauses the player can make.
    """

    servers: tuple[Interned[State], ...]
    diary: Interned[Customers]
    cuts: Links = frozenset()
    flying: tuple[Interned[Message], ...] = ()
    stuck: tuple[Interned[Message], ...] = ()
    pauses_left: int = 0

    @property
    def customers(self) -> Customers:
        """The customers' diary."""
        return self.diary.value

    @property
    def states(self) -> list[State]:
        """The state of each server."""
        return [server.value for server in self.servers]

    def state(self, name: str) -> State:
        """Return the state of the server `name`."""
        return self.servers[number_of(name)].value


def number_of(name: str) -> int:
    """Return the place of a server in `Position.servers`: 0 for S1."""
    return int(name[1:]) - 1
