"""Which Python the user has started, and where a newer one is. This file also works with Python 3.6."""

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

OLDEST_PYTHON = (3, 13)
TESTED_PYTHONS = ("3.13", "3.14", "3.15")
TYPED_COMMAND = "_RAFT_LAB_TYPED"
"""This environment variable has the words that stand for `raft-lab`, as JSON. `base/terminal.py` reads it."""
CHECKOUT = Path(__file__).resolve().parents[2]

_USUAL_FOLDERS = ("/opt/homebrew/bin", "/usr/local/bin", "/Library/Frameworks/Python.framework/Versions/Current/bin")
_USUAL_FOLDERS_AT_HOME = (".local/bin", ".pyenv/versions/3.*/bin", "*conda3/bin", "miniforge3/bin")
_SAY_PATH_IF_NEW = (
    f"import json, sys; sys.version_info < {OLDEST_PYTHON} and sys.exit(1); print(json.dumps(sys._base_executable))"
)


def typed_python() -> str:
    """Return the word with which the user has started Python, or one that does the same."""
    word: str = getattr(sys, "orig_argv", [sys.executable])[0]
    if not Path(word).is_absolute():
        return word
    # `py`, PowerShell, pyenv and macOS replace the word with a path. But any Python finds its way into `.venv`.
    names = ["py", "python"] if os.name == "nt" else [Path(sys.executable).name]
    for name in names:
        if shutil.which(name):
            return name
    return sys.executable


def python_in(environment: Path) -> str:
    """Return the path of a virtual environment's Python."""
    return str(environment / ("Scripts/python.exe" if os.name == "nt" else "bin/python"))


def check_python() -> None:
    """Stop if this Python is too old."""
    if sys.version_info < OLDEST_PYTHON:
        sys.exit(_too_old())


def newer_python() -> str:
    """Return the path of a Python that is new enough. Stop if there is none."""
    for command in _other_pythons():
        try:
            answer = subprocess.check_output(  # noqa: S603  the user's own Pythons
                [*command, "-c", _SAY_PATH_IF_NEW], stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL
            )
            return str(json.loads(answer))
        except (OSError, ValueError, subprocess.CalledProcessError):
            continue
    sys.exit(_too_old())


def _other_pythons() -> "Iterator[list[str]]":
    """Yield the commands that may start another Python. A terminal's PATH often lacks one that was just installed."""
    yield [python_in(CHECKOUT / ".venv")]
    versions = TESTED_PYTHONS[::-1]
    if os.name == "nt" and shutil.which("py"):
        for version in versions:
            yield ["py", f"-{version}"]
    folders = [*os.get_exec_path(), *_USUAL_FOLDERS]
    for pattern in _USUAL_FOLDERS_AT_HOME:
        folders += sorted(map(str, Path.home().glob(pattern)))
    for folder in folders:
        for version in (*versions, "3", ""):
            program = shutil.which(f"python{version}", path=folder)
            if program:
                yield [program]
    if shutil.which("uv"):
        sys.stderr.write("This Python is too old. Asking your uv for a newer one.\n")
        yield ["uv", "run", "--no-project", "--python", f">={TESTED_PYTHONS[0]}", "python"]


def _too_old() -> str:
    found = ".".join(map(str, sys.version_info[:3]))
    return (
        f"raft_lab needs Python {TESTED_PYTHONS[0]} or newer, and this is Python {found}. "
        "lessons/manual/installing.md says where to get a newer one. Then run this command again in a new terminal."
    )
