"""What the files give to the readers: logs, and an account of everything that gave no text."""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from itertools import pairwise
from typing import NamedTuple

RAW_COLOUR = re.compile(r"\x1b(?:\[[\d;]*[mK]|\(B)")
_NUMBER = re.compile(r"\d{1,9}(?=:(?!\d\d\b| ))")  # as `grep -n` writes it, and not the beginning of a time


class RawLine(NamedTuple):
    """A line of a log. JSON that was indented over several lines counts as one, with the number of the first."""

    number: int
    text: str


def plain_lines(lines: Callable[[], Iterator[RawLine]]) -> Iterator[RawLine]:
    """Undo what copying adds: colours, non-breaking spaces, and a margin or a line number that all lines have."""
    texts = (line.text for line in lines() if line.text.strip("> \t\xa0"))
    first = next(texts, "")
    margin = first.removesuffix(first.lstrip("> \t\xa0"))
    if margin and not all(text.startswith(margin) for text in texts):
        margin = ""
    is_numbered = _is_numbered(lines())
    for number, text in lines():
        bare = text.partition(":")[2] if is_numbered else text.removeprefix(margin)
        yield RawLine(number, RAW_COLOUR.sub("", bare).replace("\xa0", " "))


def _is_numbered(lines: Iterator[RawLine]) -> bool:
    """Return whether all lines begin with rising numbers. Readers would take each of them for another writer."""
    numbers = (_NUMBER.match(line.text) for line in lines)
    rises = (bool(earlier and later and int(earlier[0]) < int(later[0])) for earlier, later in pairwise(numbers))
    return next(rises, False) and all(rises)


@dataclass(frozen=True)
class Log:
    """The text of a file, or of a member of an archive.

    Attributes:
        name: a short name for messages. No other log has the same name.
        series: the name of the newest log that this one was rotated from, or else its own name. The logs of a series
            follow each other, oldest first.
        lines: call it to get the lines, as the readers of logs need them.
        unjoined_lines: the same for a text that is no log, such as YAML: JSON stays spread over its lines.
    """

    name: str
    series: str
    lines: Callable[[], Iterator[RawLine]] = field(repr=False)
    unjoined_lines: Callable[[], Iterator[RawLine]] = field(repr=False)


@dataclass(frozen=True)
class Unread:
    """A file, a folder or a part of a file that gave no text.

    Attributes:
        name: its short name. If only a part was not read, a `Log` has the same name.
        reason: why it was not read, such as "it is empty".
        advice: what the user can do about it, in whole sentences, or "".
        is_harmless: whether it cannot hide any line of a log. It may be a copy of a file that was read.
    """

    name: str
    reason: str
    advice: str = ""
    is_harmless: bool = False

    def __str__(self) -> str:
        return f"{self.name}: {self.reason}. {self.advice}".rstrip()
