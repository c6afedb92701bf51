"""`raft_lab/course/__init__.pyi` lists the exercises for editors and notebooks. It must agree with the lessons."""

from importlib import import_module
from pkgutil import iter_modules

import pytest

import raft_lab.course
from raft_lab.course.declarations.catalog import all_declared
from raft_lab.course.lessons import declared, modules

pytestmark = pytest.mark.slow

STUB = "raft_lab/course/__init__.pyi"


def line_that_exports(name: str) -> str:
    lesson = next(lesson for lesson in modules() if hasattr(import_module(lesson), name))
    return f"from {lesson.removeprefix('raft_lab.course')} import {name} as {name}"


def test_notebooks_can_import_every_exercise_that_a_lesson_declares() -> None:
    lines = [line_that_exports(name) for name in all_declared() if name not in raft_lab.course.__all__]
    assert not lines, f"Add to {STUB}:\n" + "\n".join(lines)


def test_every_exercise_that_notebooks_can_import_is_the_one_that_its_lesson_declares() -> None:
    for name in filter(str.isupper, raft_lab.course.__all__):
        assert name in all_declared(), f"No lesson declares {name}. Remove it from {STUB}."
        assert getattr(raft_lab.course, name) is declared(name), f"In {STUB}, write: {line_that_exports(name)}"


def test_the_line_to_add_is_one_that_the_stub_could_contain() -> None:
    assert line_that_exports("TALLY") == "from .lessons.lesson_01 import TALLY as TALLY"


def test_the_catalog_lists_every_lesson_in_its_folder():
    package = import_module("raft_lab.course.lessons")
    names = sorted(module.name for module in iter_modules(package.__path__) if module.name.startswith("lesson_"))

    assert [module.rpartition(".")[2] for module in modules()] == names
