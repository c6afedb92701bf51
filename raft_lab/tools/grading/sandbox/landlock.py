"""Limit which files a process can reach, with Landlock (Linux 5.13 and later).

The constants have the kernel's names, without the prefix LANDLOCK_; see landlock(7).
"""

import contextlib
import ctypes
import os
import struct
from collections.abc import Iterable
from enum import IntFlag
from pathlib import Path

from raft_lab.tools.grading.sandbox.linux import LIBC

# The numbers of the system calls, which are the same on all machines
SYS_CREATE_RULESET = 444
SYS_ADD_RULE = 445
SYS_RESTRICT_SELF = 446

CREATE_RULESET_VERSION = 1 << 0
RULE_PATH_BENEATH = 1
ACCESS_NET_BIND_TCP = 1 << 0
ACCESS_NET_CONNECT_TCP = 1 << 1
SCOPE_ABSTRACT_UNIX_SOCKET = 1 << 0
SCOPE_SIGNAL = 1 << 1
O_PATH = getattr(os, "O_PATH", 0)  # opens a path only to refer to it; other systems lack it, and never use it here

# The first version of Landlock that can forbid each of these
VERSION_WITH_REFER = 2
VERSION_WITH_TRUNCATE = 3
VERSION_WITH_TCP = 4
VERSION_WITH_IOCTL_DEV = 5
VERSION_WITH_SCOPES = 6


class Access(IntFlag):
    """The rights on files and folders, which the kernel calls LANDLOCK_ACCESS_FS_…."""

    EXECUTE = 1 << 0
    WRITE_FILE = 1 << 1
    READ_FILE = 1 << 2
    READ_DIR = 1 << 3
    REMOVE_DIR = 1 << 4
    REMOVE_FILE = 1 << 5
    MAKE_CHAR = 1 << 6
    MAKE_DIR = 1 << 7
    MAKE_REG = 1 << 8
    MAKE_SOCK = 1 << 9
    MAKE_FIFO = 1 << 10
    MAKE_BLOCK = 1 << 11
    MAKE_SYM = 1 << 12
    REFER = 1 << 13
    TRUNCATE = 1 << 14
    IOCTL_DEV = 1 << 15


EVERYTHING = Access(sum(Access))
READ_AND_EXECUTE = Access.EXECUTE | Access.READ_FILE | Access.READ_DIR
READ_AND_WRITE = Access.READ_FILE | Access.WRITE_FILE
_FOR_FILES = Access.EXECUTE | Access.WRITE_FILE | Access.READ_FILE | Access.TRUNCATE | Access.IOCTL_DEV
"""The rights that make sense for a single file. The kernel refuses a rule that gives a file any others."""


def restrict(allowed: Iterable[tuple[str | Path, Access]]) -> int:
    """Forbid all access to files except `allowed`, and also TCP ports and signals if the kernel can do that.

    Args:
        allowed: files and folders, each with the rights that the process keeps on it and on everything in it.

    Returns:
        The version of Landlock that is now in force, or 0 if none is.
    """
    version = _version_of_this_kernel()
    ruleset = _create_ruleset(version)
    if ruleset < 0:
        return 0
    for path, rights in allowed:
        with contextlib.suppress(OSError):  # a path that cannot be opened stays forbidden
            _allow(ruleset, Path(path), rights & _rights_known_to(version))
    is_in_force = LIBC.syscall(SYS_RESTRICT_SELF, ruleset, 0) == 0
    os.close(ruleset)
    return version if is_in_force else 0


def _version_of_this_kernel() -> int:
    """Return the kernel's version of Landlock, or -1 if it has none. With this flag, the call creates no ruleset."""
    return int(LIBC.syscall(SYS_CREATE_RULESET, None, ctypes.c_size_t(0), CREATE_RULESET_VERSION))


def _rights_known_to(version: int) -> Access:
    rights = EVERYTHING
    if version < VERSION_WITH_REFER:
        rights &= ~Access.REFER
    if version < VERSION_WITH_TRUNCATE:
        rights &= ~Access.TRUNCATE
    if version < VERSION_WITH_IOCTL_DEV:
        rights &= ~Access.IOCTL_DEV
    return rights


def _create_ruleset(version: int) -> int:
    """Return the descriptor of a ruleset that forbids all that this version can forbid, or -1."""
    tcp = ACCESS_NET_BIND_TCP | ACCESS_NET_CONNECT_TCP if version >= VERSION_WITH_TCP else 0
    scopes = SCOPE_ABSTRACT_UNIX_SOCKET | SCOPE_SIGNAL if version >= VERSION_WITH_SCOPES else 0
    attributes = struct.pack("=3Q", _rights_known_to(version), tcp, scopes)  # struct landlock_ruleset_attr
    return int(LIBC.syscall(SYS_CREATE_RULESET, attributes, ctypes.c_size_t(len(attributes)), 0))


def _allow(ruleset: int, path: Path, rights: Access) -> None:
    """Add a rule that gives these rights on a file, or on a folder and everything in it."""
    if not path.is_dir():
        rights &= _FOR_FILES
    descriptor = os.open(path, O_PATH)  # a rule names its path by a descriptor
    rule = struct.pack("=Qi", rights, descriptor)  # struct landlock_path_beneath_attr
    no_flags = 0
    LIBC.syscall(SYS_ADD_RULE, ruleset, RULE_PATH_BENEATH, rule, no_flags)
    os.close(descriptor)
