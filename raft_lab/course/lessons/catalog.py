"""Find the exercises and puzzles that the lessons declare."""

from functools import cache
from importlib import import_module
from pathlib import Path
from pkgutil import iter_modules
from types import ModuleType
from typing import Any


@cache
def modules() -> tuple[str, ...]:
    """Return the names of the lessons' modules, in order."""
    found = (module.name for module in iter_modules([str(Path(__file__).parent)]))
    return tuple(f"{__package__}.{name}" for name in sorted(found) if name.startswith("lesson_"))


def declared(name: str) -> Any:
    """Return the exercise or puzzle that a lesson declares under this name, or None.

    Lessons are imported in order up to the one that declares it, since the later ones also load etcd and Kubernetes.
    """
    return next((found for lesson in modules() if (found := _in(import_module(lesson)).get(name))), None)


def all_declared() -> list[str]:
    """Return the names of all exercises and puzzles. This imports every lesson."""
    return [name for lesson in modules() for name in _in(import_module(lesson))]


def _in(lesson: ModuleType) -> dict[str, Any]:
    return {name: value for name, value in vars(lesson).items() if name.isupper() and hasattr(value, "check")}
