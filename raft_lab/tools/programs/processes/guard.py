"""Make sure that no process of a program, and none of their disks, outlives this Python process."""

import atexit
import functools
import os
import secrets
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import NamedTuple

# `read` returns when we write a line, or when our end of the pipe closes. Programs are asked to end before their disks
# are deleted, so that they write no new files. The last command also ends those that refuse, and the shell itself.
_CLEAN_UP = 'read -r _; trap "" TERM; kill 0; { rm -rf "$0" || rm -rf "$0"; } 2>/dev/null; kill -9 0'


class Guard(NamedTuple):
    """What is cleaned up at the end.

    Attributes:
        folder: the folder for all disks.
        process_group: the group that all programs join, or None on Windows.
    """

    folder: Path
    process_group: int | None


@functools.cache
def guard() -> Guard:
    """Start a shell that cleans up when this Python process ends, even if it is killed. Windows gets no shell.

    The shell shares our stderr. So a parent process that reads this to its end knows that everything is cleaned up.
    """
    folder = Path(tempfile.gettempdir(), f"raft-lab-programs-{secrets.token_hex(8)}")
    shell = None
    if os.name == "posix":
        command = ["/bin/sh", "-c", _CLEAN_UP, str(folder)]
        shell = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, process_group=0)  # noqa: S603
    atexit.register(_clean_up, folder, shell, owner=os.getpid())
    folder.mkdir(mode=0o700)  # this comes last, so that the folder is never unguarded
    return Guard(folder, shell.pid if shell else None)


def _clean_up(folder: Path, shell: "subprocess.Popen[bytes] | None", owner: int) -> None:
    if os.getpid() != owner:  # this is a fork, and its parent still needs the programs
        return
    if shell is not None:
        shell.communicate(b"\n")
    shutil.rmtree(folder, ignore_errors=True)
