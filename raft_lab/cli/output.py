"""How all subcommands write to the terminal, and how they protect the user's files."""

import sys
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import printable

INTERRUPTED = 130  # the exit code after Ctrl-C, as in shells


def say(text: str) -> None:
    """Write lines to the terminal at once. Control characters are replaced: those in a file could clear the screen."""
    for line in text.split("\n"):
        sys.stdout.write(f"{printable(line)}\n")
    sys.stdout.flush()


def complain(message: str) -> None:
    """Write an error or a warning to the standard error stream."""
    sys.stderr.write(f"raft-lab: {message}\n")


def refuse_to_overwrite(source: Path, output: Path | None) -> None:
    """Raise a `RaftLabError` if a result would be written over the file that it is made from."""
    if output is not None and output.exists() and source.exists() and output.samefile(source):
        raise RaftLabError(f"the result would replace {source}: choose another file for it")
