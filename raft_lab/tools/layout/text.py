"""Lay out the sections of a report as plain text, without control characters."""

import re
import shutil
import sys
import textwrap
from collections.abc import Iterable, Iterator

from raft_lab.base.words import printable
from raft_lab.tools.layout.sections import Section

MAX_WIDTH = 120  # characters
_MIN_WIDTH = 40
_MIN_ROOM = 36  # with less room beside its label, a text goes below it
_MARGIN_BELOW_LABEL = " " * 6

_UNBREAKABLE = re.compile(
    r"`[^`]{1,66}`"  # a command
    r"|\blines? \d+(?:, (?:\w{3} \d\d )?\d+:\d\d)?"  # a citation
    r"|\d s\b"  # a duration
)
_GLUE = "\0"  # stands for a space in them. No printable text has it.


def as_text(sections: Iterable[Section]) -> str:
    """Return the sections with blank lines between them. If the output goes to a narrow terminal, they fit into it."""
    paragraphs = ("\n".join(_lines(section)) for section in sections)
    return "\n\n".join(filter(None, paragraphs))


def _lines(section: Section) -> Iterator[str]:
    indent = "  " if section.heading else ""
    yield from _prose(section.heading, "", "")
    for sentence in (*section.sentences, *(bar.caption for bar in section.bars)):
        yield from _prose(sentence, indent, "  ")
    yield from _aligned([*section.table, *((row.label, row.verdict, row.sentence) for row in section.rows)])
    yield from _quoted_lines(section, indent)
    for note in section.notes:
        yield from _prose(note, indent, "  ")


def _quoted_lines(section: Section, indent: str) -> Iterator[str]:
    width = section.width_of_places
    for title, quotations in section.quotations:
        yield from _prose(title, indent, indent)
        for quotation in quotations:
            mark = "!" if quotation.is_trouble else " "
            margin = f"{indent}{mark} {quotation.place:{width}}  "
            if _width() - len(margin) < _MIN_ROOM:
                yield margin.rstrip()
                margin = _MARGIN_BELOW_LABEL
            blank_margin = " " * len(margin)
            yield from _wrapped(printable(quotation.words), margin, blank_margin)
            if quotation.calculation:
                yield from _prose(f"({quotation.calculation})", blank_margin, blank_margin)


def _aligned(rows: list[tuple[str, ...]]) -> Iterator[str]:
    """Yield the lines of a table, without its empty columns. Only the last column wraps."""
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    for *cells, last in rows:
        padded = [cell.ljust(width + 2) for cell, width in zip(cells, widths, strict=False) if width]
        margin = "  " + "".join(padded)
        if _width() - len(margin) < min(_MIN_ROOM, widths[-1]):
            yield margin.rstrip()
            margin = _MARGIN_BELOW_LABEL
        yield from _prose(last, margin, " " * len(margin))


def _prose(text: str, first_margin: str, later_margin: str) -> list[str]:
    """Wrap our own words, but not inside a command, a citation or a duration."""
    glued = _UNBREAKABLE.sub(lambda match: match[0].replace(" ", _GLUE), printable(text))
    return [line.replace(_GLUE, " ") for line in _wrapped(glued, first_margin, later_margin)]


def _wrapped(text: str, first_margin: str, later_margin: str) -> list[str]:
    """Break a text into lines, but only at spaces: users search their logs for its words."""
    wrapper = textwrap.TextWrapper(_width(), first_margin, later_margin, break_long_words=False, break_on_hyphens=False)
    return wrapper.wrap(text)


def _width() -> int:
    is_terminal = hasattr(sys.stdout, "isatty") and sys.stdout.isatty()  # a program may have replaced the stream
    if not is_terminal:
        return MAX_WIDTH
    return min(MAX_WIDTH, max(_MIN_WIDTH, shutil.get_terminal_size().columns))
