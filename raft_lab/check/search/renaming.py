"""Give the servers other names. To Raft the world stays the same, but a student's handler may prefer S1."""

import functools
import itertools
from collections.abc import Callable, Iterable, Mapping
from dataclasses import fields, is_dataclass
from typing import Any

from raft_lab.base.values import FrozenDict, FrozenMap, FrozenSet
from raft_lab.raft import Command, Log, Machine, State
from raft_lab.raft.messages import Message, RequestVote
from raft_lab.sim.shop.customers import Customers
from raft_lab.sim.world import World


def renamed[T](value: T, names: Mapping[str, str]) -> T:
    """Return a copy of a state, message, history or world in which these servers have other names."""
    return renamer(names)(value)


def renamer[T](names: Mapping[str, str]) -> Callable[[T], T]:
    """Return a function like `renamed` for these names. It caches the parts of values, because they recur."""

    def rename_part(part: Any) -> Any:
        """Rename a field or an item. Plain values are handled here, because caching them would not save time."""
        if isinstance(part, str):
            return names.get(part, part)
        if part is None or isinstance(part, int):
            return part
        return rename_cached(part)

    def rename(value: Any) -> Any:
        """Build a container or a dataclass again from its renamed parts."""
        match value:
            case Command() | Machine():
                return value  # their strings belong to clients, even if they look like names of servers
            case Customers():
                return value.with_servers_renamed(names)
            case FrozenMap():
                return FrozenMap({rename_part(key): rename_part(item) for key, item in value.items()})
            case tuple():
                return tuple([rename_part(item) for item in value])
            case frozenset():
                return frozenset([rename_part(item) for item in value])
            case Log():
                return Log(rename_part(value.snapshot), [rename_part(entry) for _, entry in value])
            case _ if is_dataclass(value) and not isinstance(value, type):
                parts = {name: rename_part(getattr(value, name)) for name in _field_names(type(value))}
                if isinstance(value, State):  # with the new names, it would have queued its messages in another order
                    parts["waiting"] = _in_sending_order(parts["waiting"])
                    parts["extra"] = _with_same_types(value.extra, rename_part)
                return type(value)(**parts)
        return value

    rename_cached = functools.cache(rename)
    return rename


def _with_same_types(value: Any, rename: Callable[[Any], Any]) -> Any:
    """Rename a user's fields. A cache would confuse their collections, because a list can equal a tuple."""
    if isinstance(value, FrozenMap):
        items = {rename(key): _with_same_types(item, rename) for key, item in value.items()}
        return FrozenDict(items, value.form) if isinstance(value, FrozenDict) else FrozenMap(items)
    if isinstance(value, tuple):
        return tuple.__new__(type(value), [_with_same_types(item, rename) for item in value])
    return FrozenSet(map(rename, value)) if isinstance(value, FrozenSet) else rename(value)


@functools.cache
def _field_names(kind: Any) -> tuple[str, ...]:
    return tuple(field.name for field in fields(kind))


def _in_sending_order(waiting: Iterable[Message]) -> tuple[Message, ...]:
    """Sort the vote requests of each election by their receivers, because a candidate sends them in that order."""
    ordered: list[Message] = []
    for term, messages in itertools.groupby(waiting, _election_term):
        if term is None:  # other messages keep their order
            ordered += messages
        else:
            ordered += sorted(messages, key=lambda message: message.dst)
    return tuple(ordered)


def _election_term(message: Message) -> int | None:
    return message.term if isinstance(message, RequestVote) else None


def permuter[T](servers: tuple[str, ...], order: tuple[int, ...]) -> Callable[[T], T]:
    """Return a `renamer` that puts server number i in the place of number `order[i]`."""
    return renamer({server: servers[order[i]] for i, server in enumerate(servers)})


def symmetries(world: World) -> list[tuple[int, ...]]:
    """Return the permutations of the servers that leave `world` unchanged, the identity first."""
    servers = tuple(world.servers)
    orders = itertools.permutations(range(len(servers)))
    return [order for order in orders if permuter(servers, order)(world) == world]
