"""Find out how a program can import a value from raft_lab, numpy, pandas or Python's standard library."""

import sys
from collections.abc import Iterator
from itertools import product
from types import MethodType, ModuleType
from typing import Any

from raft_lab.course.declarations.catalog import modules as lesson_modules
from raft_lab.course.exercises.allowed import LIBRARIES
from raft_lab.course.lessons.declaration import imported_tasks


def import_of(value: Any) -> tuple[str, str] | None:
    """Return a library's module and the name by which it offers `value`, or None. The name may contain dots."""
    for module, name in _places_of_own_exercises():
        if _has(sys.modules.get(module), name, value):
            return module, name
    for module, name in _places(value):
        if module.partition(".")[0] in LIBRARIES and _has(sys.modules.get(module), name, value):
            return module, name
    return None


def _places_of_own_exercises() -> Iterator[tuple[str, str]]:
    """Yield the module and the name of each exercise of an instructor, and of its base class. The grader has these."""
    for task in imported_tasks():
        if not task.is_ours:
            yield task.module, task.called
            if hasattr(task.exercise, "base"):
                yield task.module, f"{task.called}.base"


def _places(value: Any) -> Iterator[tuple[str, str]]:
    """Yield pairs of a module and a name under which the value may be found.

    Exercises and the standard streams do not know their own names, so all of them are tried first. Packages come before
    their modules, whose names differ between versions.
    """
    for name in _names_of_exercises():
        yield "raft_lab.course", name
    yield "sys", "stdout"
    yield "sys", "stderr"
    attributes = [getattr(value, attribute, None) for attribute in ("__qualname__", "__name__", "_name")]
    names = [name for name in attributes if isinstance(name, str)]
    yield from product(_possible_modules(value), names)


def _names_of_exercises() -> Iterator[str]:
    """Yield the names of the exercises that the notebook has loaded, and those of their own base classes."""
    loaded_lessons = [sys.modules[name] for name in lesson_modules() if name in sys.modules]
    for lesson in loaded_lessons:
        for name, exercise in vars(lesson).items():
            if not (name.isupper() and hasattr(exercise, "check")):
                continue
            yield name
            base = getattr(exercise, "base", None)
            if isinstance(base, type) and base.__name__ != "Server":  # `Server` can be imported directly
                yield f"{name}.base"


def _possible_modules(value: Any) -> Iterator[str]:
    """Yield the modules of a value, of its class and of a method's object, each after the packages that contain it."""
    object_of_method = getattr(value, "__self__", None)  # `random.random` is a method
    for owner in (value, type(value), type(object_of_method)):
        parts = str(getattr(owner, "__module__", "")).split(".")
        for length in range(1, len(parts) + 1):
            yield ".".join(parts[:length])


def _has(module: ModuleType | None, name: str, value: Any) -> bool:
    attribute: Any = module
    for part in name.split("."):
        attribute = getattr(attribute, part, None)
    if attribute is value:
        return True
    return isinstance(value, MethodType) and attribute == value  # each access makes a new bound method
