"""Kinds of arguments, and defaults, that several files of the command need."""

import argparse
from collections.abc import Callable
from pathlib import Path
from typing import TypeAlias

from raft_lab.base.errors import RaftLabError

Commands: TypeAlias = "argparse._SubParsersAction[argparse.ArgumentParser]"
"""What `add_subparsers` returns. Each subcommand adds its parser to it."""

DEFAULT_LEVELS = "1,2,3,4"
"""The levels at which programs are graded, unless `--levels` chooses others."""


class _Default(int):
    """A number that the user has not typed."""


NO_SEED = _Default(0)
"""The public seed. Unlike `--seed 0`, it does not contradict an assignment's seed."""


def whole_number(least: int, most: int) -> Callable[[str], int]:
    """Return an argument type for the numbers from `least` to `most`."""

    def number(text: str) -> int:
        if not text.isdecimal() or not least <= int(text) <= most:
            raise argparse.ArgumentTypeError(f"it must be a number from {least} to {most}, not {text!r}")
        return int(text)

    return number


def comma_separated(text: str) -> list[str]:
    """Return the words between the commas in a text."""
    return [word.strip() for word in text.split(",") if word.strip()]


def add_encoding_option(parser: argparse.ArgumentParser) -> None:
    """Add --encoding, which belongs to --roster."""
    parser.add_argument(
        "--encoding", metavar="NAME", help="the encoding of a class list that is not in UTF-8, such as windows-1250"
    )


def refuse_encoding_alone(options: argparse.Namespace) -> None:
    """Check that --encoding comes with a class list."""
    if options.encoding and not options.roster:
        raise RaftLabError("--encoding says how to read a class list, so it needs --roster CLASS.csv")


def add_tasks_option(parser: argparse._ActionsContainer) -> None:
    """Declare --tasks, which `assign` and `grade` share."""
    parser.add_argument(
        "--tasks",
        type=Path,
        metavar="MY_TASKS.py",
        help="a file with your own lessons and tasks, and other points for ours; see lessons/manual/your-own-tasks.md",
    )


def lesson_numbers(text: str) -> list[str]:
    """Read the numbers of lessons, with commas between them. 1 is the same as 01."""
    return [word.zfill(2) if word.isdigit() else word for word in comma_separated(text)]
