"""Read and run the `raft-lab` commands of a `sh` block. No shell takes part, so no other program can start."""

from __future__ import annotations

import contextlib
import glob
import io
import shlex
import sys
from dataclasses import dataclass
from itertools import groupby
from pathlib import Path
from unittest import mock

from manual.examples import Example

_STARTS = (["raft-lab"], ["python3", "raft_lab"], ["py", "raft_lab"], [".venv/bin/raft-lab"])
_TESTS = ["raft_lab", "test"]  # a command of the checkout, and not of `raft-lab`
_SEPARATORS = {"|", "||", "&", "&&", ";"}
_NOT_HERE = ("lessons", "serve", "site")  # the first two never end, and the third downloads Python


@dataclass(frozen=True)
class Command:
    """A `raft-lab` command.

    Attributes:
        words: what follows `raft-lab`.
        reads: the file after `<`, if any.
        writes: the file after `>`, if any.
        is_alone: whether its line has no other command, and no pipe.
    """

    words: list[str]
    reads: str | None
    writes: str | None
    is_alone: bool


def lines_of(example: Example) -> list[list[str]]:
    """Return the words of each line. Comments and empty lines are left out, and continued lines are joined."""
    lines = example.code.replace("\\\n", " ").splitlines()
    words = (_words_of(line) for line in lines)
    return [line for line in words if line]


def _words_of(line: str) -> list[str]:
    lexer = shlex.shlex(line, posix=True, punctuation_chars=True)
    lexer.whitespace_split = True
    try:
        return list(lexer)
    except ValueError:  # a quotation goes on in the next line
        return line.split()


def commands_in(line: list[str]) -> list[Command]:
    """Return the `raft-lab` commands among the words of a line."""
    parts = [list(part) for separates, part in groupby(line, _SEPARATORS.__contains__) if not separates]
    commands = []
    for part in parts:
        for start in _STARTS:
            if part[: len(start)] == start and part[1:3] != _TESTS:
                words = part[len(start) :]
                reads, writes = _take_file(words, "<"), _take_file(words, ">")
                commands.append(Command(words, reads, writes, is_alone=part == line))
    return commands


def _take_file(words: list[str], sign: str) -> str | None:
    if sign not in words:
        return None
    position = words.index(sign)
    name = words[position + 1]
    del words[position : position + 2]
    return name


def complaint_about(command: Command) -> str:
    """Return what the real argument parser says against a command, or ""."""
    from raft_lab.cli.dispatch import _parse

    said = io.StringIO()
    with contextlib.redirect_stdout(io.StringIO()), contextlib.redirect_stderr(said):
        try:
            _parse(command.words)
        except SystemExit as end:
            return said.getvalue() if end.code else ""
    return ""


def needs_its_own_test(command: Command) -> bool:
    return bool(command.words) and command.words[0] in _NOT_HERE and "--help" not in command.words


def run_command(command: Command) -> tuple[int, str]:
    """Run a command in the current folder. Return its exit code, and what a terminal would show.

    It runs in the page's process, because a new one would import and work out much of the same again.
    """
    from raft_lab.cli import main

    words = [name for word in command.words for name in _expanded(word)]
    terminal, file = (io.TextIOWrapper(io.BytesIO(), encoding="utf-8", write_through=True) for _ in range(2))
    typed = io.TextIOWrapper(io.BytesIO(Path(command.reads).read_bytes() if command.reads else b""), encoding="utf-8")
    with mock.patch.multiple(sys, stdin=typed, stdout=file if command.writes else terminal, stderr=terminal):
        try:
            code = main(words)
        except SystemExit as end:
            code = end.code or 0
    if command.writes:
        Path(command.writes).write_bytes(file.buffer.getvalue())
    return code, terminal.buffer.getvalue().decode()


def _expanded(word: str) -> list[str]:
    return sorted(glob.glob(word)) or [word]  # noqa: PTH207  as in a shell, a word may be any path
