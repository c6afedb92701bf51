"""Kinds of arguments, and defaults, that several files of the command need."""

import argparse
from collections.abc import Callable

type Commands = argparse._SubParsersAction[argparse.ArgumentParser]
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
    """Add --encoding, for the tables that an instructor edits."""
    parser.add_argument(
        "--encoding",
        metavar="NAME",
        help="the encoding of a class list or of written.csv, if it is not UTF-8; for example, windows-1252",
    )


def lesson_numbers(text: str) -> list[str]:
    """Read the numbers of lessons, with commas between them. 1 is the same as 01."""
    return [word.zfill(2) if word.isdigit() else word for word in comma_separated(text)]
