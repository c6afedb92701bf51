"""Give the servers other names. To Raft the situation stays the same; a student's handler may prefer S1."""

import functools
import itertools
from collections.abc import Callable, Iterable, Mapping
from dataclasses import fields, is_dataclass
from typing import Any, TypeVar

from raft_lab.base.values import FrozenMap
from raft_lab.raft import Command, Log, Machine, State
from raft_lab.raft.messages import Message, RequestVote
from raft_lab.sim.world import World

T = TypeVar("T")


def renamed(value: T, names: Mapping[str, str]) -> T:
    """Return a copy of a state, message, history or world in which these servers have other names."""
    return renamer(names)(value)


def renamer(names: Mapping[str, str]) -> Callable[[T], T]:
    """Return a function like `renamed` for these names. It caches the parts of values, because they recur."""

    def part(value: Any) -> Any:
        if isinstance(value, str):
            return names.get(value, value)
        return value if value is None or isinstance(value, int) else cached_copy(value)

    def copy(value: Any) -> Any:
        match value:
            case Command() | Machine():
                return value  # their strings belong to clients
            case FrozenMap():
                return FrozenMap({part(key): part(item) for key, item in value.items()})
            case tuple():
                return tuple([part(item) for item in value])
            case frozenset():
                return frozenset([part(item) for item in value])
            case Log():
                return Log(part(value.snapshot), [part(entry) for _, entry in value])
            case _ if is_dataclass(value) and not isinstance(value, type):
                parts = {name: part(getattr(value, name)) for name in _fields(type(value))}
                if isinstance(value, State):
                    parts["waiting"] = _in_sending_order(parts["waiting"])
                return type(value)(**parts)
        return value

    cached_copy = functools.cache(copy)
    return copy


@functools.cache
def _fields(kind: Any) -> tuple[str, ...]:
    return tuple(field.name for field in fields(kind))


def _in_sending_order(waiting: Iterable[Message]) -> tuple[Message, ...]:
    """Sort the requests of each campaign by name, as a candidate sends them."""
    campaigns = itertools.groupby(waiting, lambda m: m.term if isinstance(m, RequestVote) else None)
    return tuple(m for term, sent in campaigns for m in (sent if term is None else sorted(sent, key=lambda m: m.dst)))


def permuter(servers: tuple[str, ...], order: tuple[int, ...]) -> Callable[[T], T]:
    """Return a `renamer` that puts server number i in the place of number `order[i]`."""
    return renamer({server: servers[order[i]] for i, server in enumerate(servers)})


def symmetries(world: World) -> list[tuple[int, ...]]:
    """Return the permutations of the servers that leave `world` unchanged, the identity first."""
    orders = itertools.permutations(range(len(world.servers)))
    return [order for order in orders if permuter(tuple(world.servers), order)(world) == world]
