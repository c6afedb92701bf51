"""Give up a process's rights before students' code runs in it. Linux enforces most of this, other systems less.

The kernel enforces it, not Python, because Python code can get around audit hooks and changed builtins. The one audit
hook here only makes the refusals readable.
"""

import bisect
import contextlib
import os
import resource
import sys
from collections.abc import Iterable
from importlib.machinery import BuiltinImporter, FrozenImporter
from pathlib import Path
from typing import Any

from raft_lab.course.exercises.allowed import NOT_ALLOWED
from raft_lab.tools.grading.sandbox import landlock, linux, seccomp
from raft_lab.tools.grading.sandbox.limits import MEMORY_BYTES, PROCESSOR_S, Protection, missing_protections

assert sys.platform != "win32"  # tells mypy that limits and users exist

NOBODY = 65534  # the user that root changes to, because the kernel does not limit the number of root's processes
_MIB = 1 << 20
_MAX_DESCRIPTORS = 65536
_MAX_ADDRESS_SPACE_BYTES = 1 << 48


def confine(keep: int) -> list[Protection]:
    """Give up everything except the descriptor `keep`, permanently. Return the protections that are in force."""
    _close_all_but(keep)
    protections = _limit_answer(keep)
    if linux.LIBC and linux.leave_the_network():
        protections.append(Protection.NETWORK)
    _leave_root()
    if os.geteuid() != 0:
        protections.append(Protection.PROCESSES)
    if linux.LIBC:
        protections += _confine_answer_on_linux()
    sys.meta_path[:] = [BuiltinImporter, FrozenImporter, _NoMoreImports]
    sys.addaudithook(_explain_refusal)
    return protections


def _limit_answer(last_descriptor: int) -> list[Protection]:
    """Limit memory and time, and allow no output to files, no new processes and hardly any new descriptors."""
    protections = []
    if _limit_memory():
        protections.append(Protection.MEMORY)
    _set_limit(resource.RLIMIT_FSIZE, 0)
    _set_limit(resource.RLIMIT_NPROC, 0)
    _set_limit(resource.RLIMIT_NOFILE, last_descriptor + 2)  # one spare; the limit is the first forbidden number
    if _limit_processor_time():
        protections.append(Protection.TIME)
    _set_limit(resource.RLIMIT_CORE, 0)
    return protections


def _confine_answer_on_linux() -> list[Protection]:
    linux.die_with_parent()  # only now, because changing the user cancels it
    linux.forbid_new_privileges()
    landlock_version = landlock.restrict(allowed=())
    calls_are_filtered = seccomp.install(seccomp.system_call_filter(for_program=False))
    # Containers often forbid a network of one's own, but the filter refuses sockets and new processes anyway.
    protections = [Protection.NETWORK, Protection.PROCESSES] if calls_are_filtered else []
    if landlock_version and calls_are_filtered:  # Landlock alone lets a process change a file's mode, or even empty it
        protections.append(Protection.FILES)
    if calls_are_filtered or landlock_version >= landlock.VERSION_WITH_SCOPES:
        protections.append(Protection.SIGNALS)
    return protections


def confine_program(readable: Iterable[Path], call_filter: bytes) -> list[str]:
    """Give up all that a student's program does not need. This process then becomes that program.

    Args:
        readable: the files and folders that the program may read and execute. It may write only in the working folder.
        call_filter: what `seccomp.system_call_filter` has returned for programs.

    Returns:
        The names of the protections that are missing.
    """
    protections = _confine_program_on_linux(readable, call_filter) if linux.LIBC else []
    _set_limit(resource.RLIMIT_DATA, MEMORY_BYTES)  # Go and Java reserve too much address space for RLIMIT_AS
    _set_limit(resource.RLIMIT_STACK, 8 * _MIB)
    _set_limit(resource.RLIMIT_FSIZE, 64 * _MIB)
    _set_limit(resource.RLIMIT_NOFILE, 256)
    if _limit_processor_time():
        protections.append(Protection.TIME)
    _set_limit(resource.RLIMIT_CORE, 0)
    return missing_protections(protections)


def _confine_program_on_linux(readable: Iterable[Path], call_filter: bytes) -> list[Protection]:
    linux.forbid_new_privileges()
    allowed: list[tuple[str | Path, landlock.Access]] = [
        (".", landlock.EVERYTHING),
        (os.devnull, landlock.READ_AND_WRITE),
        ("/dev/stderr", landlock.Access.WRITE_FILE | landlock.Access.TRUNCATE),  # some programs open it by this name
        *((path, landlock.READ_AND_EXECUTE) for path in readable),
    ]
    landlock_version = landlock.restrict(allowed)
    linux.separate_capabilities_from_user()
    _leave_root()
    # The interpreter may be below /root. Ignoring permissions is safe only if Landlock limits what can be read.
    linux.drop_capabilities(keep_reading=landlock_version > 0)
    if not seccomp.install(call_filter):
        return []
    protections = [Protection.NETWORK, Protection.PROCESSES, Protection.SIGNALS, Protection.MEMORY]
    if landlock_version >= landlock.VERSION_WITH_TRUNCATE:  # earlier versions let a process truncate any file
        protections.append(Protection.FILES)
    return protections


def _leave_root() -> None:
    with contextlib.suppress(OSError):  # only root may change its user
        os.setgroups([])
        os.setgid(NOBODY)
        os.setuid(NOBODY)


def _close_all_but(keep: int) -> None:
    null_device = os.open(os.devnull, os.O_RDWR)
    for standard_stream in (0, 1, 2):
        os.dup2(null_device, standard_stream)
    os.closerange(3, keep)
    os.closerange(keep + 1, _highest_descriptor() + 1)


def _highest_descriptor() -> int:
    """Return a number that no open descriptor exceeds. Some builds of Python make a system call for each number."""
    try:
        return max(map(int, os.listdir("/proc/self/fd")))  # noqa: PTH208  only the names matter
    except (OSError, ValueError):
        return _MAX_DESCRIPTORS


def _limit_memory() -> bool:
    """Let this process grow by `MEMORY_BYTES`. Return whether the system enforces that."""
    is_macos = sys.platform == "darwin"
    present_bytes = _lowest_accepted_limit_bytes() if is_macos else _address_space_bytes()
    if is_macos and present_bytes == 0:  # before macOS 12, any limit is accepted, and none has an effect
        return False
    return _set_limit(resource.RLIMIT_AS, present_bytes + MEMORY_BYTES)


def _address_space_bytes() -> int:
    """Return how much address space this process uses now, or 0 if the system does not say."""
    try:
        pages = int(Path("/proc/self/statm").read_bytes().split()[0])
    except OSError:
        return 0
    return pages * resource.getpagesize()


def _lowest_accepted_limit_bytes() -> int:
    """Return how much address space this process uses on macOS, rounded up to whole MiB.

    That is hundreds of GiB on Apple silicon, and the kernel refuses any lower limit (XNU's `vm_map_set_size_limit`).
    So try limits. The size that `ps` and psutil report can leave out regions that count (`vm_map_adjusted_size`).
    """
    _, hard_limit = inherited = resource.getrlimit(resource.RLIMIT_AS)

    def is_accepted(limit: int) -> bool:
        try:
            resource.setrlimit(resource.RLIMIT_AS, (limit, hard_limit))  # a hard limit could not be raised again
        except (OSError, ValueError):
            return False
        resource.setrlimit(resource.RLIMIT_AS, inherited)
        return True

    highest = _MAX_ADDRESS_SPACE_BYTES if hard_limit == resource.RLIM_INFINITY else hard_limit
    return bisect.bisect_left(range(0, highest, _MIB), True, key=is_accepted) * _MIB


def _limit_processor_time() -> bool:
    """Leave a gap between the limits: the soft one sends SIGXCPU, which tells the grader why the process ended."""
    return _set_limit(resource.RLIMIT_CPU, PROCESSOR_S, hard_limit_margin=5)


def _set_limit(kind: int, limit: int, hard_limit_margin: int = 0) -> bool:
    """Set a limit of setrlimit(2). Return whether the system has accepted it."""
    try:
        resource.setrlimit(kind, (limit, limit + hard_limit_margin))
    except (OSError, ValueError):
        return False
    return True


class _NoMoreImports:
    """Refuses to import further modules, whose files cannot be read any more, and says what an answer can use."""

    @staticmethod
    def find_spec(name: str, *_: Any) -> None:
        raise ModuleNotFoundError(NOT_ALLOWED.format(name), name=name)


_REFUSED = {
    "open": "open files",
    "os.listdir": "look into folders",
    "os.scandir": "look into folders",
    "os.remove": "delete files",
    "os.rename": "rename files",
    "os.mkdir": "make folders",
    "os.system": "start programs",
    "os.exec": "start programs",
    "os.posix_spawn": "start programs",
    "subprocess.Popen": "start programs",
    "os.fork": "start processes",
    "os.forkpty": "start processes",
    "os.kill": "send signals",
    "os.killpg": "send signals",
    "socket.__new__": "use the network",
    "socket.connect": "use the network",
    "socket.bind": "use the network",
    "socket.getaddrinfo": "use the network",
    "_thread.start_new_thread": "start threads",
    "resource.setrlimit": "change its limits",
    "resource.prlimit": "change its limits",
    "ctypes.dlopen": "load libraries",
}
"""Python's audit events, and the words with which each is refused."""


def _explain_refusal(event: str, _: tuple[Any, ...]) -> None:
    if event in _REFUSED:
        raise PermissionError(f"an answer may not {_REFUSED[event]}")
