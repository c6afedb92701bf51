"""Where the lessons and the manual of this raft_lab are."""

from pathlib import Path

PACKAGE = Path(__file__).resolve().parents[1]
MANUAL = "manual"
"""The manual's folder among the lessons."""
CONTENTS = f"{MANUAL}/README.md"
"""The manual's first page."""
REFERENCE = f"{MANUAL}/reference"
"""The folder with the manual's generated pages."""


def is_checkout() -> bool:
    """Return whether raft_lab runs from its repository."""
    root = PACKAGE.parent
    return (root / "lessons").is_dir() and (root / "pyproject.toml").is_file()


def original_lessons() -> Path:
    """Return the folder with the lessons. It is beside the package in a checkout, and inside of an installed one."""
    return PACKAGE.parent / "lessons" if is_checkout() else PACKAGE / "_lessons"
