"""Turn the values in a page's fields into immutable ones, and back, without losing anything that the page can notice.

Unlike `base.values.freeze`, this keeps types, the order of dicts, and which fields refer to the same object. Numbers
and strings stay as they are, and a plain entry becomes the lab's `Entry`. Everything else becomes a triple of a tag, a
detail and items, such as `("list", None, (1, 2))`. Classes and code appear only by name, so the result can be saved.
"""

import functools
from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Collection, Iterable, Mapping
from enum import Enum
from types import CellType, FunctionType, MemberDescriptorType, MethodType, SimpleNamespace
from typing import Any

from raft_lab.base.own_data import frozendict
from raft_lab.guard.originals import code_of
from raft_lab.one_page.mistakes import PageMistake
from raft_lab.one_page.page import ATOMS, Page
from raft_lab.one_page.sorted_set import SortedSet
from raft_lab.raft import Command, Entry, Noop

ABSENT = ("absent", None, ())  # in place of a field that the object does not have
_CONTAINERS: dict[str, Any] = {
    kind.__name__: kind for kind in (defaultdict, OrderedDict, Counter, dict, list, deque, set, frozenset, tuple)
}  # subclasses come before their bases
_CONTAINERS = {"frozendict": frozendict, **_CONTAINERS}
_TAGS = {kind: tag for tag, kind in _CONTAINERS.items()}
MAPS = ("dict", "defaultdict", "OrderedDict", "Counter", "frozendict")


def fields_of(thing: object) -> dict[str, Any]:
    """Return the attributes of an object by name, including those in `__slots__`."""
    fields = dict(getattr(thing, "__dict__", ()))
    for name in _slots(type(thing)):  # type: ignore[arg-type]  # classes are hashable
        if hasattr(thing, name):
            fields[name] = getattr(thing, name)
    return fields


@functools.lru_cache(maxsize=256)
def _slots(kind: type) -> tuple[str, ...]:
    members = (item for base in kind.__mro__ if "__slots__" in vars(base) for item in vars(base).items())
    return tuple(name for name, member in members if isinstance(member, MemberDescriptorType))


class Freezer:
    """Freezes the fields of one server or one message.

    Args:
        page: what the class declares.
        given: the objects that are new in each step, by their tags: the server and its host.
    """

    def __init__(self, page: Page, given: Mapping[str, object]) -> None:
        self._page = page
        self._references: dict[int, Any] = {id(thing): (tag, None, ()) for tag, thing in given.items()}
        self._field = ""
        self._count = 0  # how many mutable objects the present field has so far

    @property
    def ids_met(self) -> Collection[int]:
        """The `id` of each mutable object so far."""
        return self._references.keys()

    def fields(self, fields: Mapping[str, object]) -> dict[str, Any]:
        """Freeze several fields. A later one refers to the objects that it shares with an earlier one."""
        frozen = {}
        for name in sorted(fields):
            value = fields[name]
            if type(value) not in ATOMS:
                self._field = name
                self._count = 0
                value = self._freeze(value)
            frozen[name] = value
        return frozen

    def _freeze(self, value: Any) -> Any:
        kind = set if type(value) is SortedSet else type(value)
        if kind in ATOMS:
            return value
        if id(value) in self._references:
            return self._references[id(value)]
        if kind is self._page.entry.cls and (entry := self._page.twins.get(id(value)) or self._plain_entry(value)):
            return entry
        if id(value) in self._page.keys:
            return "constant", self._page.keys[id(value)], ()
        if kind in _TAGS:
            return self._container(value, kind)
        return self._other(value)

    def _each(self, values: Iterable[object]) -> tuple[Any, ...]:
        return tuple([value if type(value) in ATOMS else self._freeze(value) for value in values])

    def _remember(self, value: object) -> None:
        self._references[id(value)] = ("same", self._field, (self._count,))
        self._count += 1

    def _plain_entry(self, value: Any) -> Entry | None:
        """Return the lab's entry if that says everything about a page's entry."""
        form = self._page.entry
        if form.own_fields or type(value.term) is not int:
            return None
        if value.command is not None and type(value.command) is not Command:
            return None
        if not isinstance(value, tuple):
            if len(fields_of(value)) > len(form.fields):
                return None
            self._remember(value)
        return Entry(value.term, value.command or Noop())

    def _container(self, value: Any, kind: type) -> Any:
        if kind not in (tuple, frozenset, frozendict):
            self._remember(value)
        detail = None
        if kind is defaultdict:
            detail = self._freeze(value.default_factory)
        elif kind is deque:
            detail = value.maxlen
        if isinstance(value, Mapping):
            return _TAGS[kind], detail, tuple(map(self._each, value.items()))
        items = self._each(value)
        if kind in (set, frozenset) and all(type(item) in ATOMS for item in items):
            return _TAGS[kind], detail, frozenset(items)
        return _TAGS[kind], detail, items

    def _other(self, value: Any) -> Any:
        key_of = self._page.key_of
        match value:
            case Command():
                return "command", Entry(0, value), ()  # files know commands only inside entries
            case type() | Enum():
                return "constant", key_of(value), ()
            case range():
                return "range", None, (value.start, value.stop, value.step)
            case MethodType():
                return "method", key_of(value.__func__), self._each([value.__self__])
            case FunctionType():
                self._page.namespaces[code_of(value)] = value.__globals__
                parts = (value.__defaults__, value.__closure__, value.__kwdefaults__)
                return "function", key_of(code_of(value)), self._each(parts)
            case CellType():
                self._remember(value)
                return "cell", None, self._each([value.cell_contents])
        return self._object(value)

    def _object(self, value: object) -> Any:
        """Freeze an instance of a student's class, which may extend a container."""
        kind = type(value)
        content = None
        if container := next((base for base in _TAGS if isinstance(value, base)), None):
            content = self._container(value, container)
        elif kind.__new__ is object.__new__ or kind is SimpleNamespace:
            self._remember(value)
        else:
            raise PageMistake("cannot keep", kind=kind.__name__, field=self._field)
        if content is None and kind.__module__ in ("builtins", "_thread"):  # such as a generator or a view of a dict
            raise PageMistake("cannot keep", kind=kind.__name__, field=self._field)
        return "object", self._page.key_of(kind), (content, *map(self._each, fields_of(value).items()))


class Thawer:
    """Builds the fields of one server or one message again. It visits them in the same order as the `Freezer`.

    Args:
        page: what the class declares.
        given: the objects that are new in each step, by their tags: the server and its host.
    """

    def __init__(self, page: Page, given: Mapping[str, object]) -> None:
        self._page = page
        self._given = given
        self._objects: dict[str, list[object]] = {}  # the mutable objects of each field
        self._present: list[object] = []

    def fields(self, frozen: Mapping[str, Any]) -> dict[str, Any]:
        """Return new values for several frozen fields."""
        fields = {}
        for name in sorted(frozen):
            value = frozen[name]
            if type(value) in ATOMS:
                fields[name] = value
            elif value != ABSENT:
                self._present = self._objects[name] = []
                fields[name] = self._thaw(value)
        return fields

    def _thaw(self, frozen: Any) -> Any:
        if type(frozen) is Entry:
            entry = self._page.plain_entry(frozen)
            return entry if isinstance(entry, tuple) else self._remember(entry)
        if type(frozen) is not tuple:
            return frozen
        tag, detail, items = frozen
        if tag in _CONTAINERS:
            return self._container(SortedSet if tag == "set" else _CONTAINERS[tag], tag, detail, items)
        if tag in self._given:
            return self._given[tag]
        return self._other(tag, detail, items)

    def _each(self, items: Iterable[object]) -> list[Any]:
        return [item if type(item) in ATOMS else self._thaw(item) for item in items]

    def _remember(self, value: Any) -> Any:
        self._present.append(value)
        return value

    def _container(self, kind: type, tag: str, detail: Any, items: Any) -> Any:
        """Build a container of this `kind`, without calling the methods that a subclass overrides."""
        base = _CONTAINERS[tag]
        if base in (tuple, frozenset):
            return base.__new__(kind, self._each(items))
        if base is frozendict:
            return kind(map(self._each, items))
        value = self._remember(base.__new__(kind))
        if base is defaultdict:
            value.default_factory = self._thaw(detail)
        if tag in MAPS:
            for pair in items:
                base.__setitem__(value, *self._each(pair))
        elif base is deque:
            deque.__init__(value, self._each(items), detail)
        else:
            base.__init__(value, self._each(items))
        return value

    def _other(self, tag: str, detail: Any, items: Any) -> Any:
        constant = self._page.constant
        match tag:
            case "same":
                return self._objects[detail][items[0]]
            case "constant":
                return constant(detail)
            case "command":
                return detail.value
            case "range":
                return range(*items)
            case "method":
                return MethodType(constant(detail), self._thaw(items[0]))
            case "function":
                code = constant(detail)
                defaults, closure, keyword_defaults = self._each(items)
                function = FunctionType(code, self._page.namespaces[code], None, defaults, closure)
                function.__kwdefaults__ = keyword_defaults
                return function
            case "cell":
                cell = self._remember(CellType())
                cell.cell_contents = self._thaw(items[0])
                return cell
        return self._object(constant(detail), *items)

    def _object(self, kind: Any, content: Any, *fields: tuple[str, object]) -> object:
        value = self._container(kind, *content) if content else self._remember(kind.__new__(kind))
        for name, item in fields:
            object.__setattr__(value, name, self._thaw(item))
        return value


def in_words(frozen: Any) -> str:
    """Return a frozen value roughly as Python would print the original."""
    match frozen:
        case Entry():
            return str(frozen)
        case ("set" | "frozenset", _, items):
            return "{" + ", ".join(sorted(map(in_words, items))) + "}"
        case ("list" | "deque", _, items):
            return f"[{', '.join(map(in_words, items))}]"
        case ("tuple", _, items):
            return f"({', '.join(map(in_words, items))})"
        case (tag, _, pairs) if tag in MAPS:
            return "{" + ", ".join(f"{in_words(key)}: {in_words(item)}" for key, item in pairs) + "}"
        case ("object", kind, (None, *fields)):
            return f"{kind}({', '.join(f'{name}={in_words(item)}' for name, item in fields)})"
        case ("object", kind, (content, *_)):
            return f"{kind}{in_words(content)}"
        case ("same", field, _):
            return f"the same object as in {field}"
        case ("command", entry, _):
            return str(entry.value)
        case (tag, detail, _):
            return str(detail or tag)
    return repr(frozen)
