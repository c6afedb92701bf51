"""Spare a copy of some packages the compiling that the tests' own Python has already done."""

import contextlib
import struct
from importlib.util import source_from_cache
from pathlib import Path

_STAMP = slice(8, 16)
"""The place in a .pyc file for the time and size of its source (PEP 552)."""


def share_bytecode(original: Path, copy: Path) -> None:
    """Give each module in `copy` the current bytecode from `original`, if both have the very same source."""
    for compiled in original.rglob("__pycache__/*.pyc"):
        target = copy / compiled.relative_to(original)
        with contextlib.suppress(FileNotFoundError, ValueError):  # the copy lacks the module, or the file is pytest's
            if not target.exists():
                _share(compiled, target)


def _share(compiled: Path, target: Path) -> None:
    source, twin = Path(source_from_cache(compiled)), Path(source_from_cache(target))
    if twin.read_bytes() != source.read_bytes():
        return
    bytecode = bytearray(compiled.read_bytes())
    if bytecode[_STAMP] != _stamp_of(source):
        return
    bytecode[_STAMP] = _stamp_of(twin)
    target.parent.mkdir(exist_ok=True)
    unfinished = target.with_suffix(".unfinished")  # a running server must not import half a file
    unfinished.write_bytes(bytecode)
    unfinished.replace(target)


def _stamp_of(source: Path) -> bytes:
    status = source.stat()
    return struct.pack("<II", int(status.st_mtime), status.st_size)
