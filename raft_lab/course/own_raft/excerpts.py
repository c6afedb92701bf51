"""Show parts of the student's file where no editor can open it: below a verdict, and in the course's last scene."""

import re
from collections.abc import Iterable
from html import escape

from raft_lab.course.exercises.feedback.card import CODE_FONT, LINK, SOFT, WASH
from raft_lab.course.exercises.feedback.coloured_code import code_as_html
from raft_lab.course.own_raft.program import Program
from raft_lab.course.own_raft.sections import SECTIONS, Section
from raft_lab.course.own_raft.text import layout
from raft_lab.course.own_raft.text.layout import BrokenFile

_DOES_NOT_COUNT = re.compile(r"\s*(#|def |@|$|\w+ = (Handlers\.|BORROWED))")
_MARKED = f"margin:4px 0 4px -8px;padding:4px 0 4px 5px;border-left:3px solid {LINK};background:{WASH}"


def stretches_of(text: str, section: Section) -> list[range]:
    """Return the indexes of a section's lines, with its headings. Its functions above the class come first."""
    lines = text.split("\n")
    try:
        found = [layout.lines_of(text, each) for each in (layout.heading_above_class(section), section.heading)]
    except BrokenFile:  # a heading is there twice, and the file still runs
        return []
    return [range(each.start, 1 + max(index for index in each if lines[index].strip())) for each in found if each]


def count_lines(text: str, sections: Iterable[Section]) -> int:
    """Count the lines that the student has written in some sections, without comments, empty lines and `def`."""
    lines = text.split("\n")
    indexes = (index for section in sections for stretch in stretches_of(text, section) for index in stretch)
    return sum(not _DOES_NOT_COUNT.match(lines[index]) for index in indexes)


def sections_as_html(text: str, sections: Iterable[Section]) -> str:
    """Return the lines of some sections, with their numbers in the file."""
    stretches = sorted((each for section in sections for each in stretches_of(text, section)), key=min)
    return _listing(f'<div style="margin-top:10px">{_lines(text, each)}</div>' for each in stretches)


def outline_as_html(own: Program, marked: Section) -> str:
    """Return the file with one section in full, and of the others only their headings.

    Each verdict has this, and is saved and handed in. So it stays short, and has no code of other tasks.
    """
    rows: dict[int, str] = {}
    for section in SECTIONS:
        stretches = stretches_of(own.text, section)
        if section == marked:
            rows |= {each.start: f'<div style="{_MARKED}">{_lines(own.text, each)}</div>' for each in stretches}
        elif stretches:
            rows[stretches[-1].start] = _folded(own, section, stretches[-1].start + 1)
    return _listing(rows[start] for start in sorted(rows))


def _folded(own: Program, section: Section, number: int) -> str:
    indent = layout.INDENT if section.is_in_class else ""
    words = f"{number:>3}  {indent}{escape(section.heading)}"
    if own.is_own(section):
        return f'<div style="white-space:pre-wrap">{words}: <b>yours</b></div>'
    return f'<div style="white-space:pre-wrap;color:{SOFT}">{words}: borrowed</div>'


def _lines(text: str, stretch: range) -> str:
    return code_as_html("\n".join(text.split("\n")[stretch.start : stretch.stop]), first_number=stretch.start + 1)


def _listing(parts: Iterable[str]) -> str:
    style = f"font:{CODE_FONT};font-size:12px;line-height:1.45;margin-top:8px;overflow-wrap:anywhere"
    return f'<div class="mathjax_ignore" translate="no" style="{style}">{"".join(parts)}</div>'
