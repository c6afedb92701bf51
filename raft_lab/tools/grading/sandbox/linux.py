"""The calls with which a process on Linux gives up rights, and for which Python has no functions.

All constants have the names that they have in the kernel's headers; see prctl(2), unshare(2) and capabilities(7).
"""

import ctypes
import os
import signal
import struct
import sys
from typing import Any

LIBC: Any = ctypes.CDLL(None, use_errno=True) if sys.platform == "linux" else None

assert sys.platform != "win32"  # tells mypy that users and SIGKILL exist

PR_SET_PDEATHSIG = 1
PR_SET_SECUREBITS = 28
PR_SET_NO_NEW_PRIVS = 38
PR_CAP_AMBIENT = 47
PR_CAP_AMBIENT_RAISE = 2

CLONE_NEWUSER = 0x1000_0000
CLONE_NEWNET = 0x4000_0000

SECBIT_NOROOT = 1 << 0  # root gains no capabilities by starting a program
SECBIT_NO_SETUID_FIXUP = 1 << 2  # changing the user does not change the capabilities

LINUX_CAPABILITY_VERSION_3 = 0x2008_0522
CAP_DAC_READ_SEARCH = 2  # read files and folders, whatever their permissions are


def leave_the_network() -> bool:
    """Move into an empty network of this process's own. Return whether that worked."""
    namespaces = CLONE_NEWNET
    if os.geteuid() != 0:
        namespaces |= CLONE_NEWUSER  # other users than root may do it only in a user namespace of their own
    return int(LIBC.unshare(namespaces)) == 0


def die_with_parent() -> None:
    """Let the kernel kill this process when its parent ends. Changing the user cancels this."""
    LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL, 0, 0, 0)


def forbid_new_privileges() -> None:
    """Make sure that starting a program, such as sudo, gives no more rights. Landlock and seccomp require this."""
    LIBC.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)


def separate_capabilities_from_user() -> None:
    """Keep the capabilities when the user changes, and gain none for being root."""
    LIBC.prctl(PR_SET_SECUREBITS, SECBIT_NOROOT | SECBIT_NO_SETUID_FIXUP, 0, 0, 0)


def drop_capabilities(keep_reading: bool) -> None:
    """Give up all capabilities. With `keep_reading`, keep CAP_DAC_READ_SEARCH, also in the next program."""
    kept = 1 << CAP_DAC_READ_SEARCH if keep_reading else 0
    header = struct.pack("2I", LINUX_CAPABILITY_VERSION_3, 0)  # 0 means this process
    # The effective, permitted and inheritable sets: first for the capabilities 0 to 31, then for 32 to 63.
    sets = struct.pack("6I", kept, kept, kept, 0, 0, 0)
    LIBC.capset(header, sets)
    LIBC.prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_DAC_READ_SEARCH, 0, 0)  # has no effect unless it was kept
