"""Find out how a program can import a value from raft_lab, numpy, pandas or Python's standard library."""

import sys
from collections.abc import Iterator
from types import MethodType, ModuleType
from typing import Any

from raft_lab.course.exercises.allowed import LIBRARIES
from raft_lab.course.lessons.catalog import modules as lesson_modules


def import_of(value: Any) -> tuple[str, str] | None:
    """Return a library's module and the name by which it offers `value`, or None. The name may contain dots."""
    for module, name in _places(value):
        if module.partition(".")[0] in LIBRARIES and _has(sys.modules.get(module), name, value):
            return module, name
    return None


def _places(value: Any) -> Iterator[tuple[str, str]]:
    """Yield where the value may be. Packages come before their modules, whose names differ between versions."""
    for lesson in filter(None, map(sys.modules.get, lesson_modules())):
        for name, exercise in vars(lesson).items():
            if name.isupper() and hasattr(exercise, "check"):
                yield "raft_lab.course", name
                if getattr(getattr(exercise, "base", None), "__name__", "Server") != "Server":
                    yield "raft_lab.course", f"{name}.base"
    for stream in ("stdout", "stderr"):
        yield "sys", stream
    owners = (value, type(value), type(getattr(value, "__self__", None)))  # `random.random` is a method
    names = (getattr(value, "__qualname__", None), getattr(value, "__name__", None), getattr(value, "_name", None))
    for owner in owners:
        parts = str(getattr(owner, "__module__", "")).split(".")
        for length in range(1, len(parts) + 1):
            yield from ((".".join(parts[:length]), name) for name in names if isinstance(name, str))


def _has(module: ModuleType | None, name: str, value: Any) -> bool:
    found: Any = module
    for part in name.split("."):
        found = getattr(found, part, None)
    return found is value or (isinstance(value, MethodType) and found == value)
