"""Tell faults of this machine from mistakes of a program. A full disk must never be blamed on a student."""

import errno
import shutil
import tempfile
from pathlib import Path

from raft_lab.base.errors import RaftLabError

LEAST_FREE_BYTES = 32 * 2**20  # this much must be free in the folder for temporary files while programs run
SHORTAGES = {  # errors by which the system says that it has run out of something
    errno.ENOSPC: "disk space",
    errno.EDQUOT: "disk quota",
    errno.ENOMEM: "memory",
    errno.EMFILE: "open files",
    errno.ENFILE: "open files",
    errno.EAGAIN: "processes",
}


class MachineFault(RaftLabError):
    """This machine lacks something that it needs to judge an answer. That says nothing about the answer."""


def refuse_shortage(error: BaseException) -> None:
    """Raise a `MachineFault` if an error means that this machine has run out of something."""
    if isinstance(error, MemoryError):
        raise MachineFault("this machine has run out of memory") from error
    if isinstance(error, OSError) and error.errno in SHORTAGES:
        where = f" for {error.filename}" if error.filename else ""
        raise MachineFault(f"this machine has run out of {SHORTAGES[error.errno]}{where}") from error


def refuse_full_disk() -> None:
    """Raise a `MachineFault` unless programs have room for their files.

    A program that cannot write may fail in any way, or lose its log in silence. So this is checked before any failure
    counts, and whenever a server crashes.
    """
    folder = Path(tempfile.gettempdir())
    way_out = "Make room there, or set TMPDIR to another folder"
    free_bytes = shutil.disk_usage(folder).free
    if free_bytes < LEAST_FREE_BYTES:
        raise MachineFault(
            f"the disk of {folder} is full: {free_bytes // 2**10:,} KiB are free, but programs need "
            f"{LEAST_FREE_BYTES // 2**20} MiB for their files. {way_out}"
        )
    try:  # a quota, or a limit on the number of files, does not show in the free space
        with tempfile.TemporaryFile(dir=folder, buffering=0) as trial:
            trial.write(bytes(4096))
    except OSError as error:
        raise MachineFault(f"no file can be written in {folder}: {error.strerror}. {way_out}") from error
