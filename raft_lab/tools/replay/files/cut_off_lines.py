"""Make lines safe to read that a narrow terminal has cut off."""

import re
from collections.abc import Iterator
from itertools import chain, islice

from raft_lab.tools.replay.files.logs import RawLine

_LINES_TO_MEASURE = 200  # this many lines show whether a terminal has cut off the lines
_WIDEST_TERMINAL = 2_000  # in characters
_CUT_OFF_MARKS = ("…", "...", ">")
_NUMBER_AT_END = re.compile(r"(?<![\w-])[\da-f]++(?:…|\.\.\.|>)?\s*$")


def without_cut_off_numbers(lines: Iterator[RawLine]) -> Iterator[RawLine]:
    """Replace the last number of a cut-off line with "…". A part of an id or a term would look like another one."""
    first_lines = list(islice(lines, _LINES_TO_MEASURE))
    width = _terminal_width([line.text for line in first_lines])
    for line in chain(first_lines, lines):
        if len(line.text) == width or line.text.rstrip().endswith(_CUT_OFF_MARKS):
            yield RawLine(line.number, _NUMBER_AT_END.sub("…", line.text))
        else:
            yield line


def _terminal_width(lines: list[str]) -> int | None:
    """Return the length at which the lines were cut off, or None if they were not.

    Lines that differ only in their numbers and ids are often equally long. But if three lines with different words are
    all the longest, a terminal has cut them off.
    """
    longest = max(map(len, lines), default=0)
    if longest > _WIDEST_TERMINAL:
        return None
    different_wordings = {re.sub(r"[\da-f]+", "", line) for line in lines if len(line) == longest}
    return longest if len(different_wordings) > 2 else None
