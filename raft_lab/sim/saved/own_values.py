"""A user's commands, replies, data, fields and messages as JSON, and back. Type hints play no part in this.

These forms are added to those of values.py:

    {"own": "bank:Deposit", "fields": {"amount": 5}}   a dataclass or a named tuple; it may also have "attributes"
    {"own": "bank:Colour", "member": "RED"}            a member of an enum; a flag has its number
    {"python": "set", "items": [1, 2]}                 one of Python's other containers
    {"decimal": "1.50"}                                a Decimal
    {"engine": "Snapshot", "value": {…}}               one of the engine's values, inside a user's value
"""

import contextlib
import dataclasses
import functools
import json
from collections.abc import Iterable, Iterator, Mapping
from enum import Enum, Flag
from types import MemberDescriptorType
from typing import Any

from raft_lab.base.own_data import frozendict
from raft_lab.base.values import FrozenDict, FrozenList, FrozenMap, FrozenSet
from raft_lab.raft import Log, log, machine, membership, messages, state
from raft_lab.sim.saved import values
from raft_lab.sim.saved.class_table import load_class
from raft_lab.sim.saved.values import Unsavable, decode, encode, is_own

_ADVICE = "use numbers, text, bytes, tuples, lists, sets, dicts, dataclasses, named tuples or enums"
_MAX_BITS = 14_000  # Python refuses to read numbers with more than 4,300 digits
BUILT_IN: dict[str, type] = {"list": list, "set": set, "dict": dict, "frozendict": frozendict}
ENGINE: dict[str, type] = {
    kind.__name__: kind
    for module in (log, machine, membership, messages, state)
    for kind in vars(module).values()
    if isinstance(kind, type) and (kind is Log or dataclasses.is_dataclass(kind))
}


def is_value_class(kind: object) -> bool:
    """Return whether this is a dataclass, a named tuple or an enum."""
    if not isinstance(kind, type):
        return False
    is_named_tuple = issubclass(kind, tuple) and hasattr(kind, "_fields")
    return is_named_tuple or issubclass(kind, Enum) or dataclasses.is_dataclass(kind)


def field_names(kind: Any) -> tuple[str, ...]:
    """Return the fields of a dataclass or a named tuple. An enum has none."""
    if issubclass(kind, Enum):
        return ()
    if dataclasses.is_dataclass(kind):
        return tuple(field.name for field in dataclasses.fields(kind))
    return tuple(kind._fields)


def label_of(kind: type) -> str:
    """Return the name by which a saved run knows a class, such as "bank:Deposit"."""
    return f"{kind.__module__}:{kind.__qualname__}"


# Writing


class Encoder:
    """Encodes values of any type so that they come back as they were, or raises `Unsavable`.

    Args:
        for_hash: leave out the modules of classes and the order of maps, which can differ between processes.
    """

    def __init__(self, for_hash: bool = False) -> None:
        self._for_hash = for_hash
        self._classes: dict[str, type] = {}  # those of the values so far, by label

    def __call__(self, value: Any) -> Any:
        """Return a value as JSON."""
        try:
            return self._encode(value)
        except RecursionError:
            raise Unsavable(values.describe(value), "it contains itself, or is nested too deeply") from None

    def check_names(self, servers: Iterable[type]) -> None:
        """Refuse the values so far if loading them with these classes of servers would confuse two classes."""
        if not self._classes:
            return
        classes = load_class("OwnClasses")(servers)
        for label, kind in self._classes.items():
            if kind in classes.reachable and classes.find(label, field_names(kind)) is not kind:
                raise _two_classes(kind)

    def check_fields(self, value: object, hint: Any) -> None:
        """Refuse one of our values if a handler has put something into it that its declared types cannot describe."""
        data = encode(value, self)
        try:
            with reading(self._classes.values()):
                again = decode(data, hint)
                if again == value or again != decode(data, hint):  # with NaN inside, no two copies are equal
                    return
            why = f"it would come back as {again!r:.200}"
        except (TypeError, ValueError, KeyError) as error:
            why = f"one of its fields has the wrong type ({error})"
        raise Unsavable(f"{value!r:.200}", why)

    def _encode(self, value: Any) -> Any:
        kind: type = type(value)
        if kind is int and value.bit_length() > _MAX_BITS:
            raise Unsavable("a number with more than 4,200 digits", "use a smaller one, or its bytes")
        if kind in (type(None), bool, int, float, str):
            return value
        if is_own(kind):
            return self._encode_own(value)
        if kind is FrozenMap:
            return {"map": self._items(value)}
        if kind is FrozenDict:
            return {"map": self._items(value), values.KIND_OF_DICT: self._encode(value.form)}
        if kind in (tuple, frozenset, FrozenList, FrozenSet):
            data = {"tuple" if isinstance(value, tuple) else "set": self._items(value)}
            return {**data, "is_mutable": True} if kind in (FrozenList, FrozenSet) else data
        if kind.__name__ in BUILT_IN:
            items = self._items(value)
            return {"json": value} if _is_json(value) else {"python": kind.__name__, "items": items}
        if values.is_registered(kind) or isinstance(value, bytes | int | str):
            return encode(value, self)
        if ENGINE.get(kind.__name__) is kind:
            return {"engine": kind.__name__, "value": encode(value, self)}
        if isinstance(value, tuple):
            return self._encode(tuple(value))
        raise Unsavable(values.describe(value), _ADVICE)

    def _items(self, container: Any) -> list[Any]:
        """Return the items of a container. A dict keeps its order, because a program can see it."""
        if isinstance(container, Mapping):
            pairs = [[self._encode(key), self._encode(item)] for key, item in container.items()]
            return sorted(pairs, key=json.dumps) if self._for_hash else pairs
        items = [self._encode(item) for item in container]
        return sorted(items, key=json.dumps) if isinstance(container, set | frozenset) else items

    def _encode_own(self, value: Any) -> Any:
        kind = type(value)
        label = label_of(kind)
        if label == "decimal:Decimal":
            return {"decimal": str(value)}
        if label in ("numpy:str_", "numpy:float64"):  # these extend Python's types, and have always been saved as those
            return value.item()
        if not is_value_class(kind):
            raise Unsavable(values.describe(value), _ADVICE)
        if self._for_hash:
            label = kind.__name__
        elif self._classes.setdefault(label, kind) is not kind:
            raise _two_classes(kind)
        if isinstance(value, Enum):
            return {"own": label, "member": _member_of(value)}
        if why := _why_not_rebuilt(value):
            raise Unsavable(f"a {kind.__name__}", why)
        data = {"own": label, "fields": self._named(value, field_names(kind))}
        if (attributes := _other_attributes(value)) and not self._for_hash:
            data["attributes"] = self._named(value, attributes)
        return data

    def _named(self, value: object, names: Iterable[str]) -> dict[str, Any]:
        data = {}
        for name in names:
            try:
                data[name] = self._encode(getattr(value, name))
            except Unsavable as error:
                raise Unsavable(f"{error.what} in {type(value).__name__}.{name}", error.advice) from None
        return data


def _two_classes(kind: type) -> Unsavable:
    return Unsavable(
        f"a {kind.__name__}",
        f"this run uses two different classes called {kind.__name__}. If you ran the cell that defines it again, "
        "define your server class again and start a new cluster. Otherwise, rename one of the classes",
    )


def _is_json(value: Any) -> bool:
    if type(value) is dict:
        return all(type(key) is str and _is_json(item) for key, item in value.items())
    if type(value) is list:
        return all(map(_is_json, value))
    return type(value) in (type(None), bool, int, float, str)


def _member_of(value: Enum) -> int | str:
    if isinstance(value, Flag):
        return value._value_
    if type(value).__members__.get(value._name_) is not value:
        raise Unsavable(f"a {type(value).__name__}", "it is not one of the members that its enum declares")
    return value._name_


def _why_not_rebuilt(value: Any) -> str:
    """Return why the fields of a dataclass or a named tuple do not give an equal value again, or ''."""
    kind: Any = type(value)
    names = field_names(kind)
    if kind.__eq__ is object.__eq__:
        return "it equals only itself, so remove eq=False from its class"
    if unset := [name for name in names if not hasattr(value, name)]:
        return f"its field {unset[0]} has no value"
    if not dataclasses.is_dataclass(kind):
        return ""
    try:
        object.__new__(type(value))
    except TypeError:
        return "its class extends a built-in type, so use a plain dataclass"
    for parent in filter(is_own, type(value).__mro__):
        for name, member in vars(parent).items():
            if isinstance(member, MemberDescriptorType) and name not in names:
                return f"declare its slot {name} as a field"
    return ""


def _other_attributes(value: object) -> list[str]:
    """Return the attributes that are neither fields nor caches, such as those that `__post_init__` has set."""
    kind = type(value)
    names = getattr(value, "__dict__", {}).keys() - {*field_names(kind), "__orig_class__"}
    return sorted(name for name in names if not isinstance(getattr(kind, name, None), functools.cached_property))


def run_fingerprint(value: object) -> str:
    """Return the fingerprint of a value. If earlier versions could compute one, it is the same as theirs."""
    try:
        return values.fingerprint(value)
    except (Unsavable, TypeError, ValueError, AttributeError, RecursionError):
        return values.fingerprint(value, Encoder(for_hash=True))


# Reading


@contextlib.contextmanager
def reading(given: Iterable[type]) -> Iterator[None]:
    """Let `decode` read a user's values within this block. Their classes are among `given`, or are used by these."""
    classes = functools.cache(lambda: load_class("OwnClasses")(given))  # most runs never need them
    with values.reading_with(lambda data: load_class("decode_own")(classes(), data)):
        yield
