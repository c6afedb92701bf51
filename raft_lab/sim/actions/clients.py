"""What users ask of clients, which run beside the servers."""

from dataclasses import field
from typing import Any

from raft_lab.base.values import LATER, FrozenMap, Value
from raft_lab.sim.actions.action import Action
from raft_lab.sim.saved import values


class Arguments(Value):
    """The arguments of a call.

    Attributes:
        by_place: the positional arguments, as a tuple.
        by_name: the keyword arguments, as a `FrozenMap`.
    """

    by_place: Any = field(default=(), metadata=LATER)
    by_name: Any = field(default=FrozenMap(), metadata=LATER)

    def __str__(self) -> str:
        keywords = [f"{name}={_as_code(value)}" for name, value in self.by_name.items()]
        return ", ".join([*map(_as_code, self.by_place), *keywords])


def _as_code(value: object) -> str:
    return value.__name__ if isinstance(value, type) else repr(value)


class Instruct(Action):
    """A user asks a client, or a group of pods, for something. What they do then follows from the steps of the run.

    Attributes:
        client: the name of the client or the group.
        what: the name of the method that the user called, such as "run".
        how: the `Arguments` of that call.
    """

    client: str
    what: str
    how: Any = Arguments()

    def __str__(self) -> str:
        return f"{self.client}.{self.what}({self.how})"


values.register(Arguments)
