"""Notice which fields of a server change, also deep inside a list. This runs none of the student's code.

A recording asks after nearly every statement, so the usual answer, that nothing has changed, must be quick. It comes
from comparing identities: those of the fields, and those of all items in their lists, sets, dicts and objects.
"""

import gc
from collections import deque
from collections.abc import Iterator, Sequence
from itertools import zip_longest
from operator import is_
from typing import Any, NamedTuple

from raft_lab.base.authorship import is_ours
from raft_lab.guard.tracing.fields import ATOMS, attributes_of, cached_by_class, is_a_field, parts_of
from raft_lab.guard.tracing.kept import FIXED, is_fixed, kept, text_of
from raft_lab.guard.tracing.trace import Change
from raft_lab.raft.log import Log

ABSENT: Any = ...  # in place of a field or a part that does not exist
_MAX_DEPTH = 6
_MAX_PLACES = 50  # inside one field that one line changes; beyond that, the whole field counts as changed
_BETWEEN = (None,)  # so that an item which moves to the next list is noticed
_SEQUENCES = (list, tuple, deque)


class Parts(tuple[tuple[str, Any], ...]):
    """The key and the kept value of each part of a field that can change in place."""

    __slots__ = ()


class Update(NamedTuple):
    """A field has changed.

    Attributes:
        name: its name.
        old: its earlier value. It is only kept if neither value can change in place.
        new: its value in that case. Otherwise, the `Parts` that have changed.
        changes: otherwise, how these have changed. If not, that is worked out when somebody looks.
        is_replaced: whether it is another object now.
    """

    name: str
    old: Any
    new: Any
    changes: tuple[Change, ...] | None = None
    is_replaced: bool = True

    def in_parts(self) -> Iterator[tuple[Change, Any]]:
        """Yield the change of each part, with its kept value."""
        if self.changes is None:
            return _changes(_Field(self.name, self.old), _Field(self.name, self.new))
        return zip(self.changes, (value for _, value in self.new), strict=True)


class FieldWatcher:
    """Watches the fields of one server."""

    def __init__(self, server: object) -> None:
        self.server = server
        self._own: dict[str, Any] | None = None if _has_slots(type(server)) else vars(server)
        attributes = self._attributes()
        self._all = tuple(attributes.values())
        self._values = {name: value for name, value in attributes.items() if is_a_field(name)}
        self._changeable = {
            name: _Field(name, value) for name, value in self._values.items() if not is_fixed(type(value))
        }

    def _attributes(self) -> dict[str, Any]:
        return attributes_of(self.server) if self._own is None else self._own

    def fields(self) -> dict[str, Any]:
        """Return the value of each field, or its `Parts` if it can change in place."""
        return self._values | {name: field.kept_parts() for name, field in self._changeable.items()}

    def updates(self) -> list[Update]:
        """Return what has changed since the last call."""
        attributes, updates = self._own or self._attributes(), []
        if len(attributes) != len(self._all) or not all(map(is_, attributes.values(), self._all)):
            self._all = tuple(attributes.values())
            known = self._values
            names = [name for name, value in attributes.items() if value is not known.get(name, ABSENT)]
            names = [*filter(is_a_field, names), *(known.keys() - attributes.keys())]
            updates += [self._update(name, attributes.get(name, ABSENT)) for name in names]
        if self._changeable:
            changed = [name for name, field in self._changeable.items() if field.has_changed()]
            updates += [self._update(name, self._values[name]) for name in changed]
        return updates

    def _update(self, name: str, value: Any) -> Update:
        old, self._values[name] = self._values.get(name, ABSENT), value
        if value is ABSENT:
            del self._values[name]
        can_change = value is not ABSENT and not is_fixed(type(value))
        if name not in self._changeable and not can_change:
            return Update(name, old, value)
        before, after = self._changeable.get(name) or _Field(name, old), _Field(name, value)
        if can_change:
            self._changeable[name] = after
        else:
            del self._changeable[name]
        found = list(_changes(before, after))
        parts = Parts((change.key, new) for change, new in found)
        return Update(name, None, parts, tuple(change for change, _ in found), old is not value)


@cached_by_class
def _has_slots(kind: type) -> bool:
    return any("__slots__" in vars(base) for base in kind.__mro__)


class _Copy(NamedTuple):
    """The items of a collection, or the attributes of an object, each with what follows its owner in a key."""

    kind: type
    labels: Sequence[Any] | None  # None for a list, whose labels are its indexes
    items: Sequence[Any]


class _Field:
    """A field as it is now.

    Attributes:
        parts: for each key, such as "next_index[S2]", what is kept of its value, and a copy to compare with.
    """

    def __init__(self, name: str, value: Any) -> None:
        self._containers: list[Any] = []
        self._keys: list[Any] = []
        self._met: set[int] = set()
        divided: list[Any] = []
        found = () if value is ABSENT else parts_of(name, value, divided)
        self.parts = {key: (part, part) if type(part) in FIXED else self._part(part) for key, part in found}
        for each in divided:
            self._watch(each)
        self._content = self._present_content()

    def _part(self, value: Any) -> tuple[Any, Any]:
        return kept(value), self._copied(value, 0)

    def kept_parts(self) -> Parts:
        return Parts([(key, value) for key, (value, _) in self.parts.items()])

    def has_changed(self) -> bool:
        content = self._present_content()
        return len(content) != len(self._content) or not all(map(is_, content, self._content))

    def _present_content(self) -> list[Any]:
        content = gc.get_referents(*self._containers)  # it is the only way that never calls a user's `__iter__`
        for keys in self._keys:  # it leaves out keys that are strings
            content += keys
        return content

    def _watch(self, container: Any) -> None:
        self._containers += container, _BETWEEN
        if issubclass(type(container), dict):
            self._keys.append(dict.keys(container))
        elif type(container).__dictoffset__ and not is_ours(type(container)):
            self._containers += object.__getattribute__(container, "__dict__"), _BETWEEN

    def _copied(self, value: Any, depth: int) -> Any:
        kind = type(value)
        if is_fixed(kind) or depth == _MAX_DEPTH or id(value) in self._met or not (copy := _shallow_copy(value)):
            return value
        self._met.add(id(value))
        items = copy.items if _are_flat(copy.items) else [self._copied(each, depth + 1) for each in copy.items]
        self._met.remove(id(value))
        if not _is_frozen(kind):
            self._watch(value)
        elif all(map(is_, items, copy.items)):
            return value
        return _Copy(kind, copy.labels, items)


def _shallow_copy(value: Any) -> _Copy | None:
    kind = type(value)
    for base in _SEQUENCES:
        if issubclass(kind, base):
            return _Copy(kind, None, list(base.__iter__(value)))
    for base in (set, frozenset):  # type: ignore[assignment]
        if issubclass(kind, base):
            members = list(base.__iter__(value))
            return _Copy(set, [*map(_label_of, members)], members)
    if issubclass(kind, dict):
        return _Copy(dict, [*map(_label_of, dict.keys(value))], list(dict.values(value)))
    attributes = {} if is_ours(kind) or callable(value) else attributes_of(value)
    return _Copy(kind, [f".{name}" for name in attributes], list(attributes.values())) if attributes else None


def _label_of(key: Any) -> str:
    if type(key) is tuple:
        return "".join(map(_label_of, key))
    return f"[{key}]" if type(key) in ATOMS else f"[{id(key)}]"


@cached_by_class
def _is_frozen(kind: type) -> bool:
    return issubclass(kind, tuple | frozenset) or getattr(vars(kind).get("__dataclass_params__"), "frozen", False)


def _are_flat(items: Sequence[Any]) -> bool:
    """Return whether nothing inside these items can change, as in a page's log. False may be wrong."""
    kinds = [kind for kind in set(map(type, items)) if not is_fixed(kind)]
    if not kinds or not all(map(_is_frozen, kinds)):
        return not kinds
    return all(is_fixed(kind) or kind is type for kind in set(map(type, gc.get_referents(*items))))


def _changes(before: _Field, after: _Field) -> Iterator[tuple[Change, Any]]:
    for key in before.parts | after.parts:
        (old, old_copy), (new, new_copy) = (each.parts.get(key, (ABSENT, ABSENT)) for each in (before, after))
        if key == "role" and type(old) is type(new) and is_ours(type(old)) and type(old) not in ATOMS:
            continue  # its parts have keys of their own
        if places := tuple(_differences(key, old_copy, new_copy)):
            was, now = ("" if each is ABSENT else text_of(each) or "…" for each in (old, new))
            indexes = _differing_indexes(old_copy, new_copy) if key == "log" else range(0)
            is_whole = key == "log" or places == (key,) or len(places) > _MAX_PLACES
            yield Change(key, was, now, indexes, places=() if is_whole else places), new


def _differences(key: str, old: Any, new: Any) -> Iterator[str]:
    """Yield the keys of the smallest parts in which two copies differ."""
    if old is new:
        return
    old, new = (
        _shallow_copy(each) or each if _is_frozen(type(each)) and _is_plain(each) else each for each in (old, new)
    )
    if not (type(old) is type(new) is _Copy and old.kind is new.kind):
        kind = type(old)
        if not (kind is type(new) and kind is not _Copy and is_fixed(kind) and is_ours(kind) and old == new):
            yield key
    elif old.labels is None:
        for index, (one, other) in enumerate(zip_longest(old.items, new.items, fillvalue=ABSENT)):
            if one is not other:
                yield from _differences(f"{key}[{index}]", one, other)
    else:
        olds, news = (dict(zip(each.labels or (), each.items, strict=True)) for each in (old, new))
        for label in olds | news:
            yield from _differences(key + label, olds.get(label, ABSENT), news.get(label, ABSENT))


def _is_plain(value: Any) -> bool:
    return type(value) is not _Copy and not is_fixed(type(value))


def _differing_indexes(old: Any, new: Any) -> range:
    if type(old) is type(new) is Log:
        return range(old.common_with(new) + 1, max(old.last_index, new.last_index) + 1)
    if type(old) is type(new) is _Copy:
        pairs = enumerate(zip(old.items, new.items, strict=False))
        lengths = len(old.items), len(new.items)
        differing = (index for index, (a, b) in pairs if a is not b and any(_differences("log", a, b)))
        return range(next(differing, min(lengths)), max(lengths))
    return range(0)
