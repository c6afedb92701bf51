"""`raft-lab lessons`: open the lessons in JupyterLab."""

import argparse
import contextlib
import json
import os
import signal
import subprocess
import sys
import sysconfig
from collections.abc import Collection
from importlib.util import find_spec
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import refuse_unwritable, write_whole
from raft_lab.base.instructors_pages import INSTRUCTORS_PAGE, NOT_FOR_STUDENTS
from raft_lab.base.lessons_folder import CONTENTS, PACKAGE, is_checkout, original_lessons
from raft_lab.base.page_links import without_dead_entries, without_dead_links
from raft_lab.base.terminal import pip_install
from raft_lab.cli.argument_types import Commands
from raft_lab.cli.output import say

_NOT_LESSONS = {"__pycache__", ".ipynb_checkpoints", "my_raft", *NOT_FOR_STUDENTS}
_WORKSPACE = "raft-lab"
_FIRST_PAGE = f"/lab/workspaces/{_WORKSPACE}/tree/00-start-here.ipynb"


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "lessons", help="open the lessons in JupyterLab", epilog="All arguments after -- are passed to JupyterLab."
    )
    parser.set_defaults(run=run)
    parser.add_argument(
        "dest",
        type=Path,
        nargs="?",
        metavar="FOLDER",
        help=(
            "copy the lessons into this folder first, to keep your work apart (default: open those of the "
            "checkout; without a checkout, copy them into ./lessons)"
        ),
    )
    parser.add_argument("--no-browser", action="store_true", help="print the address instead of opening a browser")
    parser.add_argument("--port", type=int, metavar="N", help="the port for JupyterLab")


def run(options: argparse.Namespace) -> int:
    """Copy the lessons if necessary, and start JupyterLab."""
    if find_spec("jupyterlab") is None:
        raise RaftLabError(f"JupyterLab is not installed; install it with: {pip_install('jupyterlab')}")
    if options.dest is None and is_checkout():
        folder = original_lessons()
    else:
        folder = options.dest or Path("lessons")
        _copy_lessons(folder)
    _prepare_workspace()
    return _hand_over_to_jupyterlab(_jupyterlab_command(folder, options))


def _copy_lessons(destination: Path) -> None:
    """Copy the lessons into a folder. Files that are already there may contain the user's work, and are kept."""
    source = original_lessons()
    if not source.is_dir():
        raise RaftLabError("the lessons are missing from this installation; install raft_lab again")
    if destination.exists() and not destination.is_dir():
        raise RaftLabError(f"{destination} is a file; choose a folder for the lessons")

    files = _files_to_copy(source)
    for file in files:  # check all files before the first one is written
        if not (destination / file).exists():
            refuse_unwritable(destination / file)
    kept = []
    for file in files:
        target = destination / file
        content = _content_of_copy(source, file, files)
        if not target.exists():
            target.parent.mkdir(parents=True, exist_ok=True)
            write_whole(target, content)  # the next start would keep half a file as the user's work
        elif not _has_content(target, content):
            kept.append(file)
    say(f"The lessons are in {destination.resolve()}.")
    if CONTENTS in files:
        say(f"The manual begins at {CONTENTS} in that folder.")
    if INSTRUCTORS_PAGE in files:
        say(f"If you teach this course, read {source / INSTRUCTORS_PAGE}.")
    if kept:
        say(f"These files already existed and were not changed: {', '.join(kept)}.")


def _files_to_copy(source: Path) -> list[str]:
    paths = [path.relative_to(source) for path in sorted(source.rglob("*")) if path.is_file()]
    return [path.as_posix() for path in paths if _NOT_LESSONS.isdisjoint(path.parts)]


def _content_of_copy(source: Path, file: str, copied: Collection[str]) -> bytes:
    """Return a file's content. A page loses its links to files that are not copied, such as those with answers."""
    content = (source / file).read_bytes()
    if not file.endswith(".md"):
        return content

    def is_copied(target: str) -> bool:
        return any(other == target or other.startswith(f"{target}/") for other in copied)

    text = content.decode()
    if file == CONTENTS:
        text = without_dead_entries(text, file, is_copied)
    return without_dead_links(text, file, is_copied).encode()


def _has_content(file: Path, content: bytes) -> bool:
    try:
        return file.read_bytes() == content
    except OSError:
        return False


def _prepare_workspace() -> None:
    """Create JupyterLab's workspace for the lessons, with the file browser closed, unless there is one already.

    JupyterLab keeps the user's own changes in it. Other workspaces and all settings stay as they are.
    """
    from jupyter_core.paths import jupyter_config_dir

    folder = os.environ.get("JUPYTERLAB_WORKSPACES_DIR") or Path(jupyter_config_dir(), "lab", "workspaces")
    file = Path(folder, f"{_WORKSPACE}-6a5e.jupyterlab-workspace")  # the name that JupyterLab gives it
    layout = {"layout-restorer:data": {"left": {"collapsed": True}}}
    with contextlib.suppress(OSError):  # without this file, the only harm is an open file browser
        if not file.exists():
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(json.dumps({"data": layout, "metadata": {"id": _WORKSPACE}}), encoding="utf-8")


def _jupyterlab_command(folder: Path, options: argparse.Namespace) -> list[str]:
    """Return the command that opens JupyterLab on `folder`, with this same Python."""
    command = [sys.executable, "-m", "jupyterlab", str(folder), f"--LabApp.default_url={_FIRST_PAGE}"]
    if options.no_browser:
        command.append("--no-browser")
    if options.port is not None:
        command.append(f"--port={options.port}")
    is_root = hasattr(os, "geteuid") and os.geteuid() == 0
    if is_root and "--allow-root" not in options.for_jupyterlab:
        say("You are root, as is usual in containers, so JupyterLab starts with --allow-root.")
        command.append("--allow-root")
    return [*command, *options.for_jupyterlab]


def jupyterlab_environment() -> dict[str, str]:
    """Return the environment variables for JupyterLab."""
    environment = dict(os.environ)
    # Our default settings keep JupyterLab from asking about news, in a window that would cover the first lesson.
    # They also open Markdown pages rendered. The user's own settings still win.
    _put_first(environment, "JUPYTER_CONFIG_PATH", str(PACKAGE))
    # Our extensions in `labextensions` let links reach their headings, and help a student after a restart.
    _put_first(environment, "JUPYTER_PATH", str(PACKAGE))
    # Terminals and cells must find `raft-lab`, even if nobody has activated its virtual environment.
    _put_first(environment, "PATH", sysconfig.get_path("scripts"))
    return environment


def _put_first(environment: dict[str, str], variable: str, folder: str) -> None:
    other_folders = environment.get(variable)
    environment[variable] = f"{folder}{os.pathsep}{other_folders}" if other_folders else folder


def _hand_over_to_jupyterlab(command: list[str]) -> int:
    """Replace this process with JupyterLab, so that it gets Ctrl-C and signals. On Windows, start it and wait."""
    if os.name == "posix":
        os.execve(command[0], command, jupyterlab_environment())  # noqa: S606  our own interpreter
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # otherwise we would kill JupyterLab while it ends its kernels
    return subprocess.call(command, env=jupyterlab_environment())  # noqa: S603  our own interpreter
