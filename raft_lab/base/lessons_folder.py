"""Where the lessons and the manual of this raft_lab are."""

import os
from pathlib import Path

PACKAGE = Path(__file__).resolve().parents[1]
FOR_JUPYTER = PACKAGE / "jupyter"  # its folders have the names under which Jupyter looks for settings and extensions
MANUAL = "manual"
"""The manual's folder among the lessons."""
CONTENTS = f"{MANUAL}/README.md"
"""The manual's first page."""
REFERENCE = f"{MANUAL}/reference"
"""The folder with the manual's generated pages."""
FREE_PLAY = "free-play.ipynb"
"""The one notebook of ours that is no lesson. On the site, the playground takes its place."""
SIGNPOSTS = ("01 to 07 have two parts.md", "08 to 14 are optional.md")
"""The pages whose names show the way in a list of files, where each comes just before its lessons."""
COPY_IN_A_CHECKOUT = "my-lessons"
"""The folder in which the reader of a checkout works. Git ignores it."""
LEDGER = ".raft-lab-copy.json"
"""The hidden file in each reader's copy; see `course/copies/working_copy.py`."""


def is_checkout() -> bool:
    """Return whether raft_lab runs from its repository."""
    return is_repository(PACKAGE.parent)


def is_repository(folder: Path) -> bool:
    """Return whether a folder is a checkout of raft_lab."""
    return all(os.path.exists(folder / name) for name in ("lessons", "raft_lab", "pyproject.toml"))  # noqa: PTH110  raises no error


def checkout_in_use() -> Path | None:
    """Return the checkout from which raft_lab runs. After `pip install .`, return the one that the user is in."""
    return next(filter(is_repository, (PACKAGE.parent, Path.cwd(), Path.cwd().parent)), None)


def original_lessons() -> Path:
    """Return the folder with the lessons. It is beside the package in a checkout, and inside of an installed one."""
    return PACKAGE.parent / "lessons" if is_checkout() else PACKAGE / "_lessons"


def has_the_originals(folder: Path) -> bool:
    """Return whether a folder has the lessons of this raft_lab, or those of another checkout."""
    folder = folder.resolve()
    return folder == original_lessons().resolve() or (folder.name == "lessons" and is_repository(folder.parent))


def default_copy() -> Path:
    """Return the folder in which the reader works, unless they name another."""
    if Path(LEDGER).is_file():  # as in JupyterLab's terminals
        return Path()
    checkout = checkout_in_use()
    return checkout / COPY_IN_A_CHECKOUT if checkout else Path("lessons")
