"""Find the classes of a user's values, which a saved run only names.

The search begins with the classes that the user has passed to `load`, and follows what their code refers to. It never
imports a module, and it returns only dataclasses, named tuples and enums.
"""

import functools
import sys
from collections import deque
from collections.abc import Collection, Iterable, Iterator
from types import CodeType, FunctionType, ModuleType
from typing import Any, get_args

from raft_lab.base.files import Unreadable
from raft_lab.sim.saved.own_values import field_names, is_value_class, label_of
from raft_lab.sim.saved.values import is_own


class OwnClasses:
    """The classes that one saved run may use.

    Attributes:
        given: the user's classes of servers and of values, as they were passed to `load`.
    """

    def __init__(self, given: Iterable[type]) -> None:
        self.given = [kind for kind in given if any(is_own(parent) for parent in kind.__mro__)]
        self._labels: dict[type, str] = {}  # for each class that was found

    @functools.cached_property
    def reachable(self) -> list[type]:
        """The classes of values that `given` leads to, nearest first. Then those in its modules and in the notebook."""
        modules = [sys.modules.get(name) for name in (*(kind.__module__ for kind in self.given), "__main__")]
        neighbours = [item for module in modules if module for item in vars(module).values() if is_value_class(item)]
        return list(dict.fromkeys([*_classes_behind(self.given), *_classes_behind(neighbours)]))

    def find(self, label: str, fields: Collection[str]) -> Any:
        """Return the class with this label and these fields. In a file of version 1.7, the label has no module.

        Raises:
            Unreadable: there is no such class, or its fields have changed.
        """
        module, _, path = label.rpartition(":")
        name = path.rpartition(".")[2]
        passed = [kind for kind in self.given if label_of(kind) == label and is_value_class(kind)]
        namesakes = passed or [kind for kind in self.reachable if kind.__name__ == name]
        candidates = [kind for kind in namesakes if self._was_copied_with_its_server(kind, module, path)]
        candidates += [kind for kind in namesakes if label_of(kind) == label]
        candidates += [kind for kind in namesakes if self._may_have_moved(kind, module, path)]
        if not candidates:
            raise _missing(label)
        fitting = [kind for kind in candidates if set(field_names(kind)) == set(fields)]
        if not fitting:
            raise Unreadable(
                f"your class {name} had the fields ({', '.join(fields):.200}) when the run was saved, and now has "
                f"({', '.join(field_names(candidates[0]))}): define it as it was"
            )
        kind = fitting[0]
        earlier_label = self._labels.setdefault(kind, label)
        if earlier_label != label:  # two classes of the run must not become one
            raise _missing(earlier_label if label_of(kind) == label else label)
        return kind

    def _was_copied_with_its_server(self, kind: type, module: str, path: str) -> bool:
        """Return whether a given server comes from a copy of the saved module. It knows only the copy's classes."""
        originals = getattr(sys.modules.get(module), "__dict__", {})
        return kind.__qualname__ == path and any(
            server.__module__ == kind.__module__ != module and originals.get(server.__name__, server) is not server
            for server in self.given
            if not is_value_class(server)
        )

    def _may_have_moved(self, kind: type, module: str, path: str) -> bool:
        """Return whether a class may be the saved one, which has moved, for example from a notebook to a module."""
        if kind in self.given or not module:
            return True
        is_still_there = path.partition(".")[0] in getattr(sys.modules.get(module), "__dict__", ())
        return kind.__qualname__ == path and not is_still_there


def _missing(label: str) -> Unreadable:
    module, _, path = label[:150].rpartition(":")
    name = path.rpartition("<locals>.")[2]
    origin = "" if module in ("", "__main__") else f" from the module {module}"
    return Unreadable(
        f"it needs your class {name}{origin}: define or import that class, and pass it after the others, "
        f"as in Cluster.load(path, …, {name}) or Cluster.from_share(text, …, {name})"
    )


def _classes_behind(roots: Iterable[object]) -> Iterator[type]:
    """Yield the user's classes of values that these objects lead to.

    Functions come last. If a cell has run again, they see its new classes, but `commands` still has the old ones.
    """
    waiting = deque(roots)
    functions: deque[FunctionType] = deque()
    seen: dict[int, object] = {}  # it keeps the objects alive, so that their ids stay unique
    while waiting or functions:
        if not waiting:
            waiting.extend(_used_by(functions.popleft()))
            continue
        thing = waiting.popleft()
        if id(thing) in seen:
            continue
        seen[id(thing)] = thing
        if isinstance(thing, FunctionType):
            functions.append(thing)
            continue
        if isinstance(thing, type) and is_own(thing) and is_value_class(thing):
            yield thing
        waiting.extend(_parts_of(thing))


def _parts_of(thing: Any) -> Iterable[object]:
    """Return what a class, a container, a value or a type hint refers to."""
    if isinstance(thing, type):
        is_users = is_own(thing) and not _is_library(thing.__module__)
        return [*thing.__bases__, *(vars(thing).values() if is_users else ())]
    if isinstance(thing, dict):
        return [*thing, *thing.values()]
    if isinstance(thing, tuple | list | set | frozenset):
        return [type(thing), *thing]
    if isinstance(thing, staticmethod | classmethod):
        return [thing.__func__]
    if is_value_class(type(thing)):
        return [type(thing), *(getattr(thing, name, None) for name in field_names(type(thing)))]
    return get_args(thing)


def _used_by(function: FunctionType) -> list[object]:
    """Return the objects that a function names, including those like `bank.Deposit`."""
    used: list[object] = [function.__defaults__]
    for cell in function.__closure__ or ():
        try:
            used.append(cell.cell_contents)
        except ValueError:  # the variable has no value yet
            continue
    if _is_library(function.__globals__.get("__name__", "")):
        return used
    names = _names_in(function.__code__)
    used += [function.__globals__.get(name) for name in names]
    modules = [item for item in used if isinstance(item, ModuleType) and not _is_library(item.__name__)]
    return [*used, *(vars(module).get(name) for module in modules for name in names)]


def _names_in(code: CodeType) -> list[str]:
    inner = [constant for constant in code.co_consts if isinstance(constant, CodeType)]
    return [*code.co_names, *(name for each in inner for name in _names_in(each))]


def _is_library(module: str) -> bool:
    """Return whether a module is ours or Python's. Classes that `exec` creates claim to be in `builtins`."""
    package = module.partition(".")[0]
    return package == "raft_lab" or (package in sys.stdlib_module_names and package != "builtins")
