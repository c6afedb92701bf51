"""Refuse to run students' code where the sandbox is incomplete, unless the instructor has accepted that risk."""

import os
import platform
from collections.abc import Collection
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import write_whole
from raft_lab.tools.grading.result_keys import hash_of
from raft_lab.tools.grading.sandbox.limits import Protection

FOR_OUR_TESTS = "_RAFT_LAB_ANSWERS_ARE_OURS"  # the tests set this variable on a machine that has no sandbox
_REQUIRED = (Protection.FILES, Protection.NETWORK, Protection.PROCESSES)


def refuse_unprotected(missing: Collection[str], where: str = "this machine") -> None:
    """Raise a `RaftLabError` if students' code could do lasting harm without the `missing` protections."""
    exposed = [protection for protection in _REQUIRED if protection in missing]
    if exposed and not os.environ.get(FOR_OUR_TESTS):
        raise RaftLabError(
            f"On {where}, the sandbox cannot protect these from students' code: {', '.join(exposed)}. "
            "So that code was not run there.\n"
            "Grade on Linux 6.2 or later with Landlock turned on: in a virtual machine, on a server, or on a Dask "
            "cluster (--dask).\n"
            "If you have nothing to lose there, as in a disposable container, accept the risk: give `grade` the option "
            "--without-sandbox, or without_sandbox=True in Python."
        )


def remember_consent(saved: Path, dask: str | None) -> None:
    """Record in an assignment's folder `saved` that its answers may run unprotected here, or on this Dask cluster."""
    write_whole(_record(saved, dask), "Students' code may run without a sandbox. To undo that, delete this file.\n")


def has_consent(saved: Path, dask: str | None) -> bool:
    """Return whether `remember_consent` was called on this machine, for this very folder and not for its original."""
    return _record(saved, dask).exists()


def _record(saved: Path, dask: str | None) -> Path:
    # Two machines may have the same name, but a copy of a folder gets another inode.
    return saved / f"without-sandbox-{hash_of(platform.node(), saved.stat().st_ino, dask)[:16]}.txt"
