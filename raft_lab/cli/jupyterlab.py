"""Start JupyterLab on a folder of lessons, with our settings, and with the windows that the reader had open."""

import argparse
import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import sysconfig
from collections.abc import Mapping
from pathlib import Path
from urllib.parse import quote

from raft_lab.base.lessons_folder import FOR_JUPYTER
from raft_lab.base.terminal import TYPED_COMMAND
from raft_lab.cli import greeting
from raft_lab.cli.notices import VARIABLE
from raft_lab.cli.output import say

_WORKSPACE = "raft-lab"
_LAYOUT = "layout-restorer:data"
_ABOUT_THE_LOG = re.compile(r"--(debug|(\w+\.)?log[-_]level)")


def start(folder: Path, notebook: str, notices: Mapping[str, str], options: argparse.Namespace) -> int:
    """Run JupyterLab until the user ends it.

    Args:
        folder: the folder that JupyterLab shows.
        notebook: the path in that folder of the notebook to open.
        notices: what the reader should learn when they open a notebook, by its path.
        options: those of `raft-lab lessons`.
    """
    _prepare_workspace()
    environment = jupyterlab_environment() | {VARIABLE: json.dumps(notices)}
    command = _command(folder, notebook, options)
    if not any(_ABOUT_THE_LOG.match(word) for word in options.for_jupyterlab):
        command += ["--ServerApp.log_level=WARN", "--LabApp.log_level=ERROR"]
        environment[greeting.VARIABLE] = "1"
    return _hand_over(command, environment)


def notebook_in_front() -> str:
    """Return the path of the notebook that was in front when the reader left, or ''. All folders share this."""
    try:
        window = json.loads(_workspace_file().read_bytes())["data"][_LAYOUT]["main"]["current"]
    except (OSError, ValueError, LookupError, TypeError):
        return ""
    kind, _, path = str(window).partition(":")
    return path if kind == "notebook" else ""


def _workspace_file() -> Path:
    from jupyter_core.paths import jupyter_config_dir

    folder = os.environ.get("JUPYTERLAB_WORKSPACES_DIR") or Path(jupyter_config_dir(), "lab", "workspaces")
    return Path(folder, f"{_WORKSPACE}-6a5e.jupyterlab-workspace")  # the name that JupyterLab gives it


def _prepare_workspace() -> None:
    """Create JupyterLab's workspace for the lessons, with the file browser closed, unless there is one already.

    JupyterLab keeps the user's own changes in it. Other workspaces and all settings stay as they are.
    """
    file = _workspace_file()
    layout = {_LAYOUT: {"left": {"collapsed": True}}}
    with contextlib.suppress(OSError):  # without this file, the only harm is an open file browser
        if not file.exists():
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(json.dumps({"data": layout, "metadata": {"id": _WORKSPACE}}), encoding="utf-8")


def _command(folder: Path, notebook: str, options: argparse.Namespace) -> list[str]:
    """Return the command that opens JupyterLab on `folder`, with this same Python."""
    first_page = f"/lab/workspaces/{_WORKSPACE}/tree/{quote(notebook)}"
    command = [sys.executable, "-m", "jupyterlab", str(folder), f"--LabApp.default_url={first_page}"]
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
    # They also open Markdown pages rendered, leave room for whole file names, and save every few seconds.
    # The user's own settings still win.
    _put_first(environment, "JUPYTER_CONFIG_PATH", str(FOR_JUPYTER))
    # Installing copies our extensions into the environment, but `git pull` changes only those in the package.
    _put_first(environment, "JUPYTER_PATH", str(FOR_JUPYTER))
    # Terminals and cells must find `raft-lab`, even if nobody has activated its virtual environment.
    _put_first(environment, "PATH", sysconfig.get_path("scripts"))
    environment.pop(TYPED_COMMAND, None)  # they are in another folder, where `python3 raft_lab` would fail
    return environment


def _put_first(environment: dict[str, str], variable: str, folder: str) -> None:
    other_folders = environment.get(variable)
    environment[variable] = f"{folder}{os.pathsep}{other_folders}" if other_folders else folder


def _hand_over(command: list[str], environment: dict[str, str]) -> int:
    """Replace this process with JupyterLab, so that it gets Ctrl-C and signals. On Windows, start it and wait."""
    if os.name == "posix":
        os.execve(command[0], command, environment)  # noqa: S606  our own interpreter
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # otherwise we would kill JupyterLab while it ends its kernels
    return subprocess.call(command, env=environment)  # noqa: S603  our own interpreter
