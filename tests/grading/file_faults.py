"""Let something go wrong at a chosen file operation, within the test's process."""

import builtins
import errno
import io
import os
import signal
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

import pytest

FULL_DISK, CTRL_C, KILL = KINDS = ("full disk", "Ctrl-C", "kill")

_OPERATIONS = [
    (io, "open"),
    (builtins, "open"),
    *((os, name) for name in ("mkdir", "rename", "replace", "unlink", "rmdir")),
]
_NEED_SPACE = ("open", "mkdir", "rename")  # `replace` only renames within a folder


class Killed(BaseException):
    """Stands for the end of the process. Code that tidies up still runs, but all its file operations fail."""


@dataclass
class Fault:
    """What goes wrong, and after how many operations that change files. Some faults count only one operation."""

    kind: str
    operations_left: int
    counts_only: str | None = None

    @property
    def has_happened(self) -> bool:
        return self.operations_left < 0

    def before(self, operation: str) -> None:
        if self.counts_only in (None, operation) or self.has_happened:
            self.operations_left -= 1
        if self.kind == CTRL_C and self.operations_left == -1:
            signal.raise_signal(signal.SIGINT)
        if self.kind == KILL and self.has_happened:
            raise Killed
        if self.kind == FULL_DISK and self.has_happened and operation in _NEED_SPACE:
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))


@contextmanager
def injected(fault: Fault, folder: Path) -> Iterator[None]:
    """Apply a fault to the operations that change files in a folder."""

    def faulty(name: str, real: Callable) -> Callable:
        def operation(path, *arguments, **options):
            only_reads = name == "open" and set(arguments[0] if arguments else options.get("mode", "r")) <= set("rbt")
            is_within = str(path).startswith(str(folder))
            is_rmtree = options.get("dir_fd") is not None
            is_the_lock = str(path).endswith("lock")  # the operating system releases it for a killed process
            if is_rmtree and fault.kind == KILL and fault.has_happened:
                raise Killed
            if is_within and not only_reads and not is_the_lock:
                fault.before(name)
            return real(path, *arguments, **options)

        return operation

    handler = signal.signal(signal.SIGINT, signal.default_int_handler)  # a background job would ignore Ctrl-C
    try:
        with pytest.MonkeyPatch.context() as patch, suppress(Killed):
            for module, name in _OPERATIONS:
                patch.setattr(module, name, faulty(name, getattr(module, name)))
            yield
    finally:
        signal.signal(signal.SIGINT, handler)


def state_of(folder: Path) -> dict[str, bytes | None]:
    """Return the content of each file outside .saved/, and None for each folder."""
    paths = (path for path in folder.rglob("*") if ".saved" not in path.parts)
    return {path.relative_to(folder).as_posix(): path.read_bytes() if path.is_file() else None for path in paths}
