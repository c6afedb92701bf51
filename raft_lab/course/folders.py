"""Find the lessons' folders, and what is in them. The README beside them describes their layout."""

import tomllib
from dataclasses import dataclass
from functools import cache, cached_property
from importlib import import_module
from pathlib import Path
from types import ModuleType
from typing import Any


@dataclass(frozen=True)
class LessonFolder:
    """The folder of one lesson. On the site, it has only three `.toml` files until a module is imported."""

    path: Path

    @cached_property
    def outline(self) -> dict[str, Any]:
        """Its `lesson.toml`."""
        return self.read("lesson.toml")

    @property
    def notebook(self) -> str:
        """The name of its notebook, without ".ipynb"."""
        return str(self.outline["notebook"])

    @cached_property
    def has_tasks(self) -> bool:
        """Whether it has a `tasks.py`."""
        return (self.path / "solutions.toml").exists()

    def read(self, file: str) -> dict[str, Any]:
        """Return one of its `.toml` files, or nothing if it has no such file."""
        return _table_in(self.path / file)

    def module(self, name: str) -> str:
        """Return the full name of one of its modules, such as "tasks"."""
        return f"{__package__}.lessons.{self.path.name}.{name}"

    def load(self, name: str) -> ModuleType:
        """Import one of its modules."""
        return import_module(self.module(name))


@cache
def lesson_folders() -> list[LessonFolder]:
    """Return the folders of all lessons, in the order of their numbers."""
    folders = (LessonFolder(file.parent) for file in Path(__file__).with_name("lessons").glob("*/lesson.toml"))
    return sorted(folders, key=lambda folder: folder.notebook)


def folder_of(lesson: str) -> LessonFolder:
    """Return the folder of a lesson, given its number or a name that begins with that, such as "01-stopwatches"."""
    return {folder.notebook[:2]: folder for folder in lesson_folders()}[lesson[:2]]


@cache
def _table_in(file: Path) -> dict[str, Any]:
    return tomllib.loads(file.read_text(encoding="utf-8")) if file.exists() else {}
