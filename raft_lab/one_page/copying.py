"""Copy a notebook's classes and functions, so that the copies look their global names up in an earlier snapshot.

Python cannot give a function other global names, so the function must be copied. So must everything that leads to it:
its class, the instances of that class, and the tables that list them. The copies share the originals' code objects,
so errors name the same lines.
"""

import copy
import functools
from abc import ABCMeta
from collections import defaultdict, deque
from collections.abc import Iterable
from contextlib import suppress
from types import CellType, FunctionType, GetSetDescriptorType, MemberDescriptorType, MethodType, SimpleNamespace
from typing import Any, NamedTuple

from raft_lab.base.authorship import home
from raft_lab.guard.originals import code_of
from raft_lab.guard.student_code import global_names
from raft_lab.one_page.freezing import fields_of

_NEEDED_TO_CREATE_A_CLASS = ("__module__", "__slots__", "__orig_bases__")
_NOT_COPIED = ("_abc_impl", "__init_subclass__")  # each class has its own cache, and the hook has done its work
_MODULES_OF_DECORATORS = ("functools", "enum")


class Snapshot(NamedTuple):
    """The global names of a notebook or module: the dict that Python uses, and a copy from an earlier time."""

    live: dict[str, Any]
    earlier: dict[str, Any]


class Copier:
    """Copies what the notebooks of some snapshots have defined. Each object is copied only once."""

    def __init__(self, snapshots: Iterable[Snapshot]) -> None:
        self._namespaces = {id(live): live | earlier for live, earlier in snapshots}
        self._modules = {names.get("__name__") for names in self._namespaces.values()}
        self._copies: dict[int, Any] = {}
        self._originals: list[object] = []  # keeps each `id` in use
        self._unfinished: list[FunctionType] = []

    def copy_of(self, value: Any) -> Any:
        """Return the copy of a value, or the value itself if it belongs to a library or needs no copy."""
        copied = self._copy(value)
        while self._unfinished:  # functions come last, because they may refer to their own class
            self._finish(self._unfinished.pop())
        return copied

    def copy_global(self, name: str) -> None:
        """Copy the value of a global name, even if no function uses it."""
        for names in self._namespaces.values():
            if name in names:
                names[name] = self.copy_of(names[name])

    def _copy(self, value: Any) -> Any:
        if self._is_own(type(value)):
            self._copy(type(value))  # copying an enum also copies its members
        if id(value) not in self._copies:
            self._remember(value, self._new(value))
        return self._copies[id(value)]

    def _remember(self, original: object, copied: Any) -> Any:
        self._originals.append(original)
        self._copies[id(original)] = self._copies[id(copied)] = copied
        return copied

    def _is_own(self, cls: type) -> bool:
        return cls.__module__ in self._modules

    def _new(self, value: Any) -> Any:
        kind = type(value)
        if isinstance(value, type):
            return self._class(value) if self._is_own(value) else value
        if kind is FunctionType:
            return self._function(value)
        if self._is_own(kind) or kind in (tuple, frozenset, list, set, dict, defaultdict, SimpleNamespace):
            return self._object(value)
        return self._wrapper(value)

    def _wrapper(self, value: Any) -> Any:
        """Copy what Python's decorators make of a function. Return any other value as it is."""
        match value:
            case staticmethod() | classmethod():
                return type(value)(self._copy(value.__func__))
            case property():
                return property(*self._copy((value.fget, value.fset, value.fdel)))
            case MethodType():
                return MethodType(self._copy(value.__func__), self._copy(value.__self__))
            case functools.partial():
                return functools.partial(self._copy(value.func), *self._copy(value.args), **self._copy(value.keywords))
            case functools._lru_cache_wrapper():
                return functools.lru_cache(**value.cache_parameters())(self._copy(value.__wrapped__))
        if type(value).__module__ in _MODULES_OF_DECORATORS and hasattr(value, "__get__"):
            return self._with_fields_of(value, self._remember(value, copy.copy(value)))
        return value

    def _class(self, cls: type) -> Any:
        bases = self._copy(cls.__bases__)
        if id(cls) in self._copies:  # a base class lists its subclasses
            return self._copies[id(cls)]
        members = dict(vars(cls))
        first = {name: members[name] for name in _NEEDED_TO_CREATE_A_CLASS if name in members}
        first["__qualname__"] = cls.__qualname__
        # Other metaclasses, such as that of enums, must not process the finished members a second time.
        creator: Any = ABCMeta if isinstance(cls, ABCMeta) else type
        copied = self._remember(cls, creator.__new__(self._copy(type(cls)), cls.__name__, bases, first))
        for name, member in members.items():
            is_slot = isinstance(member, MemberDescriptorType | GetSetDescriptorType)
            if not is_slot and name not in _NOT_COPIED:
                type.__setattr__(copied, name, self._copy(member))
        return copied

    def _object(self, value: Any) -> Any:
        """Copy a container or an instance, without calling its `__init__`."""
        copied = self._remember(value, self._blank(value))
        if isinstance(value, defaultdict):
            copied.default_factory = self._copy(value.default_factory)
        self._with_fields_of(value, copied)
        if isinstance(value, dict):
            for key, item in list(value.items()):
                copied[self._copy(key)] = self._copy(item)
        elif isinstance(value, list | deque):
            copied.extend(map(self._copy, value))
        elif isinstance(value, set):
            copied.update(map(self._copy, value))
        return copied

    def _blank(self, value: Any) -> Any:
        """Return a new object like `value`, with only the content that cannot be added later."""
        kind = self._copy(type(value))
        built_in: Any = next(base for base in kind.__mro__ if base.__module__ == "builtins")
        if built_in in (tuple, frozenset):
            return built_in.__new__(kind, map(self._copy, value))
        if built_in in (str, bytes, int, float):
            return built_in.__new__(kind, *built_in.__getnewargs__(value))
        is_written_in_python = isinstance(kind.__new__, FunctionType)
        return built_in.__new__(kind) if is_written_in_python else kind.__new__(kind)

    def _with_fields_of(self, original: object, copied: Any) -> Any:
        for name, value in fields_of(original).items():
            object.__setattr__(copied, name, self._copy(value))
        return copied

    def _function(self, function: FunctionType) -> FunctionType:
        names = self._namespaces.get(id(function.__globals__), function.__globals__)
        is_from_library = names is function.__globals__ and home(function)
        if is_from_library and not function.__closure__:  # with a closure, it may wrap one of the notebook's
            return function
        cells = tuple(CellType() for _ in function.__closure__ or ())
        copied = FunctionType(code_of(function), names, function.__name__, None, cells)
        copied.__qualname__ = function.__qualname__
        self._unfinished.append(function)
        return copied

    def _finish(self, function: FunctionType) -> None:
        """Give the copy of a function its defaults, its enclosing variables and its global values."""
        copied = self._with_fields_of(function, self._copies[id(function)])
        copied.__defaults__ = self._copy(function.__defaults__)
        copied.__kwdefaults__ = self._copy(function.__kwdefaults__)
        for cell, new_cell in zip(function.__closure__ or (), copied.__closure__ or (), strict=True):
            with suppress(ValueError):  # the variable has no value yet
                new_cell.cell_contents = self._copy(cell.cell_contents)
        names = self._namespaces.get(id(function.__globals__), {})
        for name in global_names(code_of(function)):
            if name in names:
                names[name] = self._copy(names[name])
