"""Give a user's fields and data in a file before version 7 their types.

Such a file has a tuple for each list, a frozenset for each set, and a plain dict for a `Counter`. Each step then gave a
field the type of its first value, and the data that of `first_data`.
"""

from dataclasses import replace
from typing import Any

from raft_lab.base.own_data import stored
from raft_lab.base.values import FrozenDict, FrozenList, FrozenMap, FrozenSet
from raft_lab.raft import State
from raft_lab.sim.saved.own_values import Encoder
from raft_lab.sim.saved.values import KIND_OF_DICT
from raft_lab.sim.traits import ServerTraits


def with_typed_fields(state: State, server: Any) -> State:
    """Return the state with each field in the type that its class declares."""
    first_values = {**server.durable, **server.volatile}
    fields = {name: _like(stored(first_values.get(name)), value) for name, value in state.extra.items()}
    is_unchanged = all(fields[name] is value for name, value in state.extra.items())
    return state if is_unchanged else replace(state, extra=FrozenMap(fields))


def _like(first: object, value: Any) -> Any:
    if isinstance(first, FrozenDict) and type(value) is FrozenMap:
        return FrozenDict(value, first.form)
    if (type(first), type(value)) in ((FrozenList, tuple), (FrozenSet, frozenset)):
        return type(first)(value)  # type: ignore[call-arg]
    return value


def add_type_of_data(content: dict[str, Any], server: Any) -> None:
    """Write the kind of dict of `first_data` into each state machine in the JSON of a file."""
    first_data = ServerTraits(server).first_data
    if not isinstance(first_data, FrozenDict):
        return
    waiting = [content["world"], content.get("values", [])]
    while waiting:
        match waiting.pop():
            case {"is": "Machine", "data": {"map": _} as data}:
                data[KIND_OF_DICT] = Encoder()(first_data.form)
            case dict(parts):
                waiting += parts.values()
            case list(parts):
                waiting += parts
