"""How all subcommands write to the terminal, and how they protect the user's files."""

import errno
import io
import os
import sys
from pathlib import Path
from typing import TextIO

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import printable

INTERRUPTED = 130  # the exit code after Ctrl-C, as in shells


def write_utf_8() -> None:
    """Make both output streams use UTF-8. After `> out.txt` on Windows, their encoding would lack ✓ and ✗."""
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(encoding="utf-8", errors="backslashreplace")


def say(text: str) -> None:
    """Write lines to the terminal at once. Control characters are replaced: those in a file could clear the screen."""
    _write(sys.stdout, "".join(f"{printable(line)}\n" for line in text.split("\n")))


def complain(message: str) -> None:
    """Write an error or a warning to the standard error stream."""
    _write(sys.stderr, f"raft-lab: {message}\n")


def flush() -> None:
    """Write what other code has printed, such as the help. At exit, Python would complain about a closed pipe."""
    _write(sys.stdout, "")


def _write(stream: TextIO, text: str) -> None:
    """Write text at once. If the reader has left, as `head` does, go on: files and the exit code still matter."""
    try:
        stream.write(text)
        stream.flush()
    except OSError as error:
        with Path(os.devnull).open("wb") as nowhere:  # otherwise, Python tries the same text again at exit
            os.dup2(nowhere.fileno(), stream.fileno())
        reader_has_left = isinstance(error, BrokenPipeError) or (os.name == "nt" and error.errno == errno.EINVAL)
        if not reader_has_left:
            raise


def refuse_to_overwrite(source: Path, output: Path | None) -> None:
    """Raise a `RaftLabError` if a result would be written over the file that it is made from."""
    if output is not None and output.exists() and source.exists() and output.samefile(source):
        raise RaftLabError(f"the result would replace {source}: choose another file for it")
