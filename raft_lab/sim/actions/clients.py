"""What users ask of clients, which run beside the servers."""

from dataclasses import field
from typing import Any

from raft_lab.base.values import FrozenMap, Value
from raft_lab.sim.actions.action import Action
from raft_lab.sim.saved import values


class Arguments(Value):
    """The arguments of a call."""

    by_place: Any = field(default=(), metadata=values.LATER)
    by_name: Any = field(default=FrozenMap(), metadata=values.LATER)

    def __str__(self) -> str:
        return ", ".join([*map(repr, self.by_place), *(f"{name}={value!r}" for name, value in self.by_name.items())])


class Instruct(Action):
    """A user asks a client, or a group of pods, for something. What they do then follows from the steps of the run."""

    client: str
    what: str
    how: Any = Arguments()

    def __str__(self) -> str:
        return f"{self.client}.{self.what}({self.how})"


values.register(Arguments)
