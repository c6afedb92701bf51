"""Imitates Windows on other systems: after `import like_windows`, raft_lab and notebooks see what Windows has.

They miss `os.fork`, `resource`, SIGKILL and whatever else Windows lacks. Text files get its line ends, and must be
opened with an encoding, because Windows would choose cp1252. Before Python 3.13, the clock moves in steps of 15.6 ms.

All other modules see the real system. Processes, sockets and the console stay as they are here, so this does not
replace a test on Windows.
"""

import builtins
import io
import multiprocessing
import os
import signal
import socket
import sys
import time
from collections.abc import Mapping, Sequence
from types import ModuleType
from typing import Any

MISSING_MODULES = {"curses", "fcntl", "grp", "posix", "pty", "pwd", "readline", "resource", "termios", "tty"}
MISSING = {
    os: """
        O_CLOEXEC O_DIRECTORY O_NOFOLLOW O_NONBLOCK WEXITSTATUS WIFSIGNALED WNOHANG WTERMSIG chown chroot confstr fchdir
        fork forkpty getegid geteuid getgid getgroups getloadavg getpgid getpgrp getpriority getsid getuid initgroups
        killpg lchown lockf mkfifo mknod nice openpty pathconf pipe2 posix_spawn pread pwrite register_at_fork
        sched_getaffinity sched_setaffinity sendfile setegid seteuid setgid setgroups setpgid setpriority setsid setuid
        statvfs sysconf ttyname uname wait wait3 wait4 waitid""",
    signal: """
        SIGALRM SIGBUS SIGCHLD SIGCONT SIGHUP SIGKILL SIGPIPE SIGQUIT SIGSTOP SIGTSTP SIGUSR1 SIGUSR2 SIGWINCH SIGXCPU
        alarm getitimer pause pthread_kill pthread_sigmask setitimer siginterrupt sigwait""",
    socket: "AF_NETLINK AF_PACKET AF_UNIX SO_REUSEPORT recv_fds send_fds",
    time: "clock_gettime pthread_getcpuclockid tzset",
    sys: "",
}
TICK_S = 1 / 64


class Imitation(ModuleType):
    """A module without some of its names, and with other values for some."""

    def __init__(self, real: ModuleType, missing: Sequence[str], changed: Mapping[str, Any]) -> None:
        super().__init__(real.__name__)
        vars(self).update(changed, _real=real, _missing=missing)

    def __getattr__(self, name: str) -> Any:
        if name in self._missing:
            raise AttributeError(f"Windows has no {self.__name__}.{name}")
        return getattr(self._real, name)

    def __setattr__(self, name: str, value: object) -> None:
        setattr(self._real, name, value)


real_import, real_open, real_monotonic = builtins.__import__, io.open, time.monotonic
CHANGED: dict[ModuleType, dict[str, Any]] = {os: {"name": "nt", "linesep": "\r\n"}, sys: {"platform": "win32"}}
if sys.version_info < (3, 13):
    CHANGED[time] = {"monotonic": lambda: real_monotonic() // TICK_S * TICK_S}
IMITATIONS = {real.__name__: Imitation(real, names.split(), CHANGED.get(real, {})) for real, names in MISSING.items()}


def is_ours(module: Mapping[str, Any]) -> bool:
    """Return whether a module, given by its names, sees Windows."""
    return str(module.get("__name__")).partition(".")[0] in ("raft_lab", "__main__")


def import_as_on_windows(
    name: str, globals: Mapping[str, Any] | None = None, locals: Any = None, fromlist: Any = (), level: int = 0
) -> ModuleType:
    """Replaces `__import__`, which runs for each import statement."""
    if is_ours(globals or {}):
        if name in MISSING_MODULES:
            raise ModuleNotFoundError(f"Windows has no module {name}")  # with `name=`, Python 3.15 rewords it
        if name in IMITATIONS:
            return IMITATIONS[name]
    return real_import(name, globals, locals, fromlist, level)


def open_as_on_windows(
    file: Any, mode: str = "r", buffering: int = -1, encoding: str | None = None, errors: str | None = None,
    newline: str | None = None, closefd: bool = True, opener: Any = None,
) -> Any:  # fmt: skip
    """Replaces `open`."""
    caller = sys._getframe(1)
    while caller.f_back and caller.f_globals["__name__"].startswith("pathlib"):
        caller = caller.f_back
    if "b" not in mode and is_ours(caller.f_globals):
        if encoding in (None, "locale"):
            raise ValueError(f"{file} is opened without an encoding, which would be cp1252 on Windows")
        newline = "\r\n" if newline is None and {*mode} & {*"wax"} else newline
    return real_open(file, mode, buffering, encoding, errors, newline, closefd, opener)


builtins.__import__ = import_as_on_windows
builtins.open = io.open = open_as_on_windows
multiprocessing.set_start_method("spawn", force=True)
