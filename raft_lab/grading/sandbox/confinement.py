"""Give up a process's rights before students' code runs in it. Linux enforces most of this, other systems less.

The kernel enforces it, not Python, because Python code can get around audit hooks and changed builtins. The one audit
hook here only makes the refusals readable.
"""

import contextlib
import ctypes
import functools
import os
import resource
import signal
import struct
import sys
import tomllib
from collections.abc import Iterable
from importlib.machinery import BuiltinImporter, FrozenImporter
from pathlib import Path
from typing import Any

from raft_lab.course.exercises.allowed import NOT_ALLOWED
from raft_lab.grading.sandbox.fork_server import MEMORY, PROCESSOR_S

assert sys.platform != "win32"  # tells mypy that limits and users exist

NOBODY = 65534  # the user that root changes to, because the kernel does not limit the number of root's processes

_PR_SET_PDEATHSIG, _PR_SET_SECUREBITS, _PR_SET_NO_NEW_PRIVS, _PR_CAP_AMBIENT = 1, 28, 38, 47
_CLONE_NEWUSER, _CLONE_NEWNET = 0x10000000, 0x40000000
_BIND_TCP = 1 << 0
_CONNECT_TCP = 1 << 1
_SCOPE_ABSTRACT_SOCKETS = 1 << 0
_SCOPE_SIGNALS = 1 << 1
_LANDLOCK_CREATE_RULESET, _LANDLOCK_ADD_RULE, _LANDLOCK_RESTRICT_SELF = 444, 445, 446
_READ, _ALL, _OF_A_FILE = 0b1101, 0xFFFF, 0xC007  # Landlock's rights; the last are those that do not need a folder
_PR_SET_SECCOMP, _SECCOMP_MODE_FILTER = 22, 2
_SIGNALLING = {"x86_64": 0xC000003E, "aarch64": 0xC00000B7}  # AUDIT_ARCH of the machines whose calls we can refuse
_CALLS = tomllib.loads(Path(__file__).with_name("system_calls.toml").read_text(encoding="utf-8"))
_LIBC: Any = ctypes.CDLL(None, use_errno=True) if sys.platform == "linux" else None


def confine(keep: int) -> list[str]:
    """Give up everything except the descriptor `keep`, permanently. Return what is protected, in words."""
    _close_all_but(keep)
    taken = 0
    with contextlib.suppress(OSError), open("/proc/self/statm", "rb") as file:  # noqa: PTH123
        taken = int(file.read().split()[0]) * resource.getpagesize()
    held = _limit(AS=taken + MEMORY, FSIZE=0, NPROC=0, NOFILE=keep + 2)
    if _LIBC and _LIBC.unshare(_CLONE_NEWNET if os.geteuid() == 0 else _CLONE_NEWUSER | _CLONE_NEWNET) == 0:
        held.append("network")
    _leave_root()
    if os.geteuid() != 0:
        held.append("processes")
    if _LIBC:
        _LIBC.prctl(_PR_SET_PDEATHSIG, signal.SIGKILL, 0, 0, 0)  # only now, because changing the user clears it
        _LIBC.prctl(_PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
        if version := _landlock(()):
            held.append("files")
        if _seccomp(system_call_filter(False)) or version >= 6:
            held.append("signals")
    sys.meta_path[:] = [BuiltinImporter, FrozenImporter, _NoMore]
    sys.addaudithook(_explain)
    return held


def confine_program(readable: Iterable[Path], calls: bytes) -> list[str]:
    """Give up what the program that this process becomes does not need. Return what is not protected, in words."""
    held = []
    if _LIBC:
        _LIBC.prctl(_PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
        version = _landlock([(".", _ALL), (os.devnull, 0b110), *((path, _READ) for path in readable)])
        _LIBC.prctl(_PR_SET_SECUREBITS, 0b101, 0, 0, 0)  # capabilities no longer depend on the user
        _leave_root()
        kept = 0b100 * bool(version)  # CAP_DAC_READ_SEARCH, for a Python below /root; Landlock still limits reading
        _LIBC.capset(struct.pack("2I", 0x2008_0522, 0), struct.pack("6I", kept, kept, kept, 0, 0, 0))
        _LIBC.prctl(_PR_CAP_AMBIENT, 2, 2, 0, 0)  # keep it in the program
        if _seccomp(calls):  # before its version 3, Landlock lets a process truncate any file
            held = ["network", "processes", "signals", "memory", *["files"] * (version >= 3)]
    held += _limit(DATA=MEMORY, STACK=8 << 20, FSIZE=64 << 20, NOFILE=256)  # Go and Java reserve too much for AS
    return [word for word in ("files", "network", "processes", "signals", "memory", "time") if word not in held]


def _leave_root() -> None:
    with contextlib.suppress(OSError):  # which other users get
        os.setgroups([])
        os.setgid(NOBODY)
        os.setuid(NOBODY)


def _close_all_but(keep: int) -> None:
    nothing = os.open(os.devnull, os.O_RDWR)
    for standard in (0, 1, 2):
        os.dup2(nothing, standard)
    os.closerange(3, keep)
    os.closerange(keep + 1, 65536)


def _limit(**limits: int) -> list[str]:
    held = []
    for name, limit in {**limits, "CPU": PROCESSOR_S, "CORE": 0}.items():
        with contextlib.suppress(OSError, ValueError, AttributeError):
            hard = limit + 5 * (name == "CPU")  # the signal of the soft limit says why the process ends
            resource.setrlimit(getattr(resource, f"RLIMIT_{name}"), (limit, hard))
            held.append(name)
    return [word for word, name in (("memory", "AS"), ("time", "CPU")) if name in held]


def _landlock(allowed: Iterable[tuple[str | Path, int]]) -> int:
    """Forbid TCP ports and all other files (Linux 5.13 and later; see landlock(7)). Return Landlock's version, or 0."""
    version = _LIBC.syscall(_LANDLOCK_CREATE_RULESET, None, ctypes.c_size_t(0), 1)
    file_rights = {1: 13, 2: 14, 3: 15, 4: 15}.get(version, 16)  # how many rights on files each version knows
    files = (1 << file_rights) - 1
    tcp = _BIND_TCP | _CONNECT_TCP if version >= 4 else 0
    scopes = _SCOPE_ABSTRACT_SOCKETS | _SCOPE_SIGNALS if version >= 6 else 0
    packed = struct.pack("=3Q", files, tcp, scopes)  # struct landlock_ruleset_attr
    rules = _LIBC.syscall(_LANDLOCK_CREATE_RULESET, packed, ctypes.c_size_t(len(packed)), 0)
    if rules < 0:
        return 0
    for path, rights in allowed:
        with contextlib.suppress(OSError):
            place = os.open(path, getattr(os, "O_PATH", 0))  # it is closed when the program starts
            rule = struct.pack("=Qi", rights & files & (_ALL if Path(path).is_dir() else _OF_A_FILE), place)
            _LIBC.syscall(_LANDLOCK_ADD_RULE, rules, 1, rule, 0)
    done = _LIBC.syscall(_LANDLOCK_RESTRICT_SELF, rules, 0)
    os.close(rules)
    return int(version) if done == 0 else 0


@functools.cache
def system_call_filter(for_program: bool) -> bytes:
    """Return the rules of `system_calls.toml` as code for seccomp(2), or nothing if this machine is not listed."""
    machine = os.uname().machine
    if machine not in _SIGNALLING or sys.maxsize < 2**32:
        return b""
    load, mask, equal, at_least, done = 0x20, 0x54, 0x15, 0x35, 0x06  # BPF_LD|W|ABS, ALU|AND, JMP|JEQ, JMP|JGE, RET
    refuse, allow, every = 0x0005_0000, 0x7FFF_0000, 0xFFFF_FFFF  # SECCOMP_RET_ERRNO, SECCOMP_RET_ALLOW, all bits
    unknown = (done, 0, 0, refuse | 38)  # ENOSYS, so that libraries use older calls in place of clone3 or io_uring
    code = [(load, 0, 0, 4), (equal, 1, 0, _SIGNALLING[machine]), unknown]  # a jump says how many steps it skips
    code += [(load, 0, 0, 0), (equal, 2, 0, 436)]  # allow close_range, without which glibc's closefrom aborts
    code += [(at_least, 0, 1, 425), unknown]  # other newer calls, and those of the x32 ABI
    for rule in (rule for rule in _CALLS["answers"] + _CALLS["programs"] * for_program if machine in rule):
        argument, operator, value = rule.get("when") or rule.get("unless") or (0, "&", 0)
        test = (equal, 1, 0, value) if "unless" in rule else (equal, 0, 1, value)
        code += [(load, 0, 0, 0), (equal, 0, 4, rule[machine]), (load, 0, 0, 16 + 8 * argument)]
        code += [(mask, 0, 0, value if operator == "&" else every), test, (done, 0, 0, refuse | rule.get("error", 1))]
    return b"".join(struct.pack("=HBBI", *step) for step in [*code, (done, 0, 0, allow)])


def _seccomp(code: bytes) -> bool:
    held = ctypes.create_string_buffer(code, len(code))
    filtering = struct.pack("@HP", len(code) // 8, ctypes.addressof(held))
    return int(_LIBC.prctl(_PR_SET_SECCOMP, _SECCOMP_MODE_FILTER, ctypes.c_char_p(filtering), 0, 0)) == 0


_EVENTS = {
    "open files": "open",
    "look into folders": "os.listdir os.scandir",
    "delete files": "os.remove",
    "rename files": "os.rename",
    "make folders": "os.mkdir",
    "start programs": "os.system os.exec os.posix_spawn subprocess.Popen",
    "start processes": "os.fork os.forkpty",
    "send signals": "os.kill os.killpg",
    "use the network": "socket.__new__ socket.connect socket.bind socket.getaddrinfo",
    "start threads": "_thread.start_new_thread",
    "change its limits": "resource.setrlimit resource.prlimit",
    "load libraries": "ctypes.dlopen",
}
_REFUSED = {event: words for words, events in _EVENTS.items() for event in events.split()}


class _NoMore:
    """Refuses to import further modules, whose files cannot be read any more, and says what an answer can use."""

    @staticmethod
    def find_spec(name: str, *_: Any) -> None:
        raise ModuleNotFoundError(NOT_ALLOWED.format(name), name=name)


def _explain(event: str, _: tuple[Any, ...]) -> None:
    if event in _REFUSED:
        raise PermissionError(f"an answer may not {_REFUSED[event]}")
