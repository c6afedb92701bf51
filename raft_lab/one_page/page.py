"""What a page declares: its five tuples, its code, and the values that all its servers share."""

import dis
import functools
import inspect
from collections import Counter, deque
from collections.abc import Iterator, Mapping
from enum import Enum, EnumType
from types import CodeType, FunctionType
from typing import Any

from raft_lab.guard.originals import code_of
from raft_lab.guard.student_code import enclosing_variables, nested_code, outside_values, student_code
from raft_lab.one_page import raft
from raft_lab.one_page.mistakes import PageMistake
from raft_lab.raft import Entry, Noop

ATOMS = frozenset({type(None), bool, int, float, str, bytes})
MESSAGES = ("RequestVote", "RequestVoteReply", "AppendEntries", "AppendEntriesReply")
MUTABLE = (list, dict, set, deque)
_SPARE_TWINS = 4_000  # beyond the two that each entry of the longest log needs


@functools.lru_cache(maxsize=256)
def instructions_of(code: CodeType) -> tuple[dis.Instruction, ...]:
    """Return the instructions of a function. Decoding them is slow, and a check hosts each page many times."""
    return tuple(dis.get_instructions(code))


class Form:
    """A page's class for entries, or for one kind of message.

    Attributes:
        cls: that class.
        fields: the names of its fields, in order.
        usual_fields: those that the lab knows.
        own_fields: those that the page has added.
        required: the own fields that have no default.
    """

    def __init__(self, name: str, cls: Any) -> None:
        if not isinstance(cls, type):
            raise PageMistake("tuple", kind=name)
        parameters = inspect.signature(cls).parameters
        self.cls: Any = cls
        self.fields = tuple(parameters)
        self.usual_fields: tuple[str, ...] = getattr(raft, name)._fields
        self.own_fields = tuple(field for field in self.fields if field not in self.usual_fields)
        self.required = [field for field in self.own_fields if parameters[field].default is inspect.Parameter.empty]
        for field in self.usual_fields:
            if field not in self.fields:
                key = "tuple field" if issubclass(cls, tuple) else "tuple parameter"
                raise PageMistake(key, kind=name, field=field, fields=", ".join(self.usual_fields))


class Page:
    """A plain class, and what the host has found out about it.

    Attributes:
        cls: the class.
        entry: the form of its entries.
        messages: the form of each kind of message, by name.
        namespaces: all its code, each with its global names.
        read: the names that its code reads as attributes, or mentions in strings.
        written: the names of the attributes that its code assigns.
        constants: by key, each class, code or other object that belongs to no single server. The copy of a page is
            given those that its servers' states may already name.
        keys: by `id`, the key of each constant.
        twins: by `id`, the page's entry for one of the lab's, and the reverse. Only tuples can be reused like this.
        first_fields: the frozen fields of each new server so far, by its name, its peers and its entries per message.
        old_entries: by a server's name, the `OldEntries` from its latest step.
    """

    def __init__(self, cls: type, constants: Mapping[str, Any] | None = None) -> None:
        self.cls: Any = cls
        code = student_code(cls)
        self._functions = code.functions
        self.namespaces: dict[CodeType, dict[str, Any]] = {}
        for function in code.functions:
            self.namespaces |= dict.fromkeys(nested_code(code_of(function), "").values(), function.__globals__)
        instructions = [instruction for each in self.namespaces for instruction in instructions_of(each)]
        loaded = (each.argval for each in instructions if each.opname in ("LOAD_ATTR", "LOAD_CONST"))
        self.read = {name for name in loaded if isinstance(name, str)}
        self.written = {each.argval for each in instructions if each.opname == "STORE_ATTR"}
        self.entry = Form("Entry", self._find("Entry"))
        self.messages = {name: Form(name, self._find(name)) for name in MESSAGES}
        self.first_fields: dict[tuple[str, tuple[str, ...], int], dict[str, Any]] = {}
        self.old_entries: dict[str, Any] = {}

        self.twins: dict[int, Any] = {}
        self._highest_index = 0
        self.constants: dict[str, Any] = dict(constants or {})
        self.keys = {id(constant): key for key, constant in self.constants.items()}
        self._shared: dict[str, Any] = {}
        forms = [form.cls for form in (self.entry, *self.messages.values())]
        for constant in (int, bool, *MUTABLE, Counter, *forms, *self.namespaces, *code.functions):
            self.key_of(constant)
        for binding in code.bindings:
            self._add_constant(binding.name, binding.value)
        for function in code.functions:
            for name, value in outside_values(function).items():
                if not isinstance(value, type | Enum):
                    self._watch(f"the variable {name}", value)
            for value in function.__defaults__ or ():
                if isinstance(value, MUTABLE) and function.__name__ != "__init__":
                    self._watch(f"a default value of {function.__name__}", value)
        self._class_data: list[tuple[type, str]] = []
        for base in cls.__mro__:
            for name, value in vars(base).items():
                if _is_data(name, value):
                    self._class_data.append((base, name))
                elif not name.startswith("__") and not isinstance(value, type | Enum):
                    self._watch(f"{base.__name__}.{name}", value)

    def _find(self, name: str) -> object:
        """Return the class that the page means by this name. If it has none yet, return that of our own page."""
        if isinstance(getattr(self.cls, name, None), type):  # a method may have the same name
            return getattr(self.cls, name)
        for namespace in self._scopes():
            if name in namespace:
                return namespace[name]
        for namespace in self._scopes():
            for other in (f"{name}Args", f"{name}Request", f"{name}RPC", name.replace("Reply", "Response")):
                if isinstance(namespace.get(other), type):
                    raise PageMistake("tuple name", kind=name, other=other)
        return getattr(raft, name)

    def _scopes(self) -> Iterator[Mapping[str, Any]]:
        """Yield the scopes in which the page's methods look names up."""
        yield from map(enclosing_variables, self._functions)
        for base in self.cls.__mro__:
            for member in vars(base).values():
                if isinstance(member, FunctionType):
                    names = inspect.unwrap(member).__globals__
                    # A notebook may have imported the lab's classes, which have the same names.
                    yield {name: value for name, value in names.items() if type(value) is not type(Entry)}

    def plain_entry(self, entry: Entry, index: int = 0) -> Any:
        """Return the page's entry for the lab's entry at `index`."""
        if twin := self.twins.get(id(entry)):
            return twin
        command = None if type(entry.value) is Noop else entry.value
        if not self.entry.own_fields:
            plain = self.entry.cls(term=entry.term, command=command)
            if isinstance(plain, tuple):
                self._highest_index = max(self._highest_index, index)
                if len(self.twins) > 2 * self._highest_index + _SPARE_TWINS:
                    self.twins = {}
                self.twins |= {id(entry): plain, id(plain): entry}  # each keeps the other's `id` in use
            return plain
        own: dict[str, object] = dict.fromkeys(self.entry.required)
        if "index" in self.entry.own_fields:
            own["index"] = index
        return self.entry.cls(term=entry.term, command=command, **own)

    # Constants

    def _add_constant(self, name: str, value: Any) -> None:
        """Know a value from the start, because a state that names it may come from another process."""
        if isinstance(value, EnumType):
            for member in value.__members__.values():  # type: ignore[var-annotated]
                self.key_of(member)
        is_immutable = type(value) in ATOMS or isinstance(value, (tuple, frozenset, self.entry.cls))
        if not is_immutable:
            self.key_of(value, name)

    def key_of(self, constant: object, name: str = "") -> str:
        """Return the text that stands for a constant in frozen values. `name` is for an object that has none."""
        if id(constant) not in self.keys:
            if isinstance(constant, Enum):
                key = f"{type(constant).__name__}.{constant.name}"
            else:
                key = constant.co_qualname if isinstance(constant, CodeType) else getattr(constant, "__name__", name)
            while key in self.constants:
                key += "'"
            self.constants[key] = constant
            self.keys[id(constant)] = key
        return self.keys[id(constant)]

    def constant(self, key: str) -> Any:
        """Return the constant with this key. A saved state can name nothing but what the page itself uses."""
        if key not in self.constants:
            raise PageMistake("unknown value", key=key)
        return self.constants[key]

    # What servers share

    def share(self, server: str, field: str, value: object) -> None:
        """Record that `__init__` puts an object into a field without creating it."""
        self.key_of(value, f"{server}'s {field}")
        self._watch(f"the {type(value).__name__} in self.{field}", value)

    def _watch(self, what: str, value: object) -> None:
        """Watch a container, or an object of the student's own. A library's object, such as a logger, may change."""
        if isinstance(value, MUTABLE):
            self._shared.setdefault(what, value)
        elif type(value).__module__ == self.cls.__module__ and hasattr(value, "__dict__"):
            self._shared.setdefault(what, vars(value))

    def shared_values(self) -> dict[str, Any]:
        """Return a copy of each value that all servers share, by its description."""
        values = {f"{base.__name__}.{name}": vars(base).get(name) for base, name in self._class_data}
        return {what: _copy(value) for what, value in (values | self._shared).items()}

    def check_shared(self, before: Mapping[str, Any]) -> None:
        """Raise a `PageMistake` if a shared value has changed since `shared_values` returned `before`."""
        for what, value in self.shared_values().items():
            if what in before and value != before[what]:
                raise PageMistake("shared", what=what)

    def restore_shared(self, before: Mapping[str, Any]) -> None:
        """Undo a failed step's changes to shared values, so that it fails in the same way when it is repeated."""
        for base, name in self._class_data:
            earlier = before[f"{base.__name__}.{name}"]
            if isinstance(earlier, MUTABLE) and isinstance(vars(base).get(name), MUTABLE):
                _refill(vars(base)[name], earlier)
            elif vars(base).get(name) is not earlier:
                setattr(base, name, earlier)
        for what, value in self._shared.items():
            if what in before:
                _refill(value, before[what])


def _is_data(name: str, value: object) -> bool:
    return not name.startswith("__") and (type(value) in ATOMS or isinstance(value, MUTABLE))


def _copy(value: Any) -> Any:
    """Copy nested containers, but not the other objects in them, which may not equal their copies."""
    if isinstance(value, dict):
        return {key: _copy(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_copy(item) for item in value]
    return value.copy() if isinstance(value, MUTABLE) else value


def _refill(container: Any, items: object) -> None:
    if container != items:
        container.clear()
        add = container.update if isinstance(container, dict | set) else container.extend
        add(_copy(items))
