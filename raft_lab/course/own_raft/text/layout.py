"""The layout of `my_raft.py`: a class with a section for each task of lessons 01 to 05, and then the functions.

A section is all that stands between its heading and the next one. The functions and constants that a section's methods
need cannot stand inside the class, so they have a heading of their own above it, which begins with "For".
"""

import ast
import re
from itertools import pairwise

from raft_lab.base.errors import RaftLabError
from raft_lab.course.own_raft.sections import OF_THE_RAFT, OF_THE_STACK, SECTIONS, Section

CLASS = "MyRaft"
INDENT = "    "
HEADING = re.compile(r"\s*# --- (.+) ---\s*")
_CLASS_LINE = re.compile(rf"class {CLASS}\b")
_TOP = f'''\
"""My Raft: elections, a replicated log, snapshots, joint consensus and linearizable reads, with etcd's store on top.

The labs of the Raft course run this file. The course supplies the network, the timers and the types. Its layers add
what no task asks for, such as pre-vote.
"""

from raft_lab import Shop
from raft_lab.course.own_raft import BORROWED, Handlers, Layers, store_with


class {CLASS}(Handlers):'''
_SERVERS = f'''\
# --- The servers ---


class MyShop(Shop, Layers, {CLASS}):
    """Servers that sell tickets."""


class MyEtcd(store_with(change), Layers, {CLASS}):
    """Members of etcd."""
'''


class CannotJoin(RaftLabError):
    """An answer keeps its points, but the file cannot take it. The message says what to change."""


class BrokenFile(RaftLabError):
    """The file has a mistake. The message names it, usually with its line."""


def blank() -> str:
    """Return the file of a student who has passed nothing yet."""
    methods = "\n\n".join(f"{INDENT}# --- {each.heading} ---\n\n{borrowing(each)}" for each in OF_THE_RAFT)
    functions = [f"# --- {each.heading} ---\n\n{borrowing(each)}" for each in OF_THE_STACK]
    return "\n\n\n".join([f"{_TOP}\n{methods}", *functions, _SERVERS])


def borrowing(section: Section) -> str:
    """Return the text of a section for which our answer runs."""
    line = INDENT + "{0} = Handlers.{0}" if section.is_in_class else "{0} = BORROWED"
    return "\n".join(f"{line.format(name)}  # not mine yet" for name in section.names)


def parse(file: str) -> ast.Module:
    """Return the syntax of the file, or raise `BrokenFile`."""
    try:
        return ast.parse(file)
    except SyntaxError as error:
        raise BrokenFile(f"my_raft.py has a mistake in line {error.lineno}: {error.msg}.") from None


def lines_of(file: str, heading: str) -> range:
    """Return the indexes of a section's lines, beginning with its heading. Without that heading, there are none."""
    lines = file.split("\n")
    starts = [index for index, line in enumerate(lines) if (found := HEADING.fullmatch(line)) and found[1] == heading]
    if len(starts) > 1:
        raise BrokenFile(f"my_raft.py has the heading “{heading}” twice, in lines {starts[0] + 1} and {starts[1] + 1}.")
    if not starts:
        return range(0)
    is_in_class = lines[starts[0]][:1].isspace()
    for end in range(starts[0] + 1, len(lines)):
        line = lines[end]
        if HEADING.fullmatch(line) or _CLASS_LINE.match(line):
            break
    else:
        end = len(lines)
    return range(starts[0], min(end, _end_of_class(file)) if is_in_class else end)


def _end_of_class(file: str) -> int:
    """Return the index of the first line of code after the class."""
    body = parse(file).body
    after = [node for before, node in pairwise(body) if getattr(before, "name", "") == CLASS]
    if not after:
        return len(file.split("\n"))
    return min(node.lineno for node in (after[0], *getattr(after[0], "decorator_list", ()))) - 1


def heading_above_class(section: Section) -> str:
    """Return the heading of the functions and constants that a section's methods need."""
    return f"For {section.heading}"


def text_of(file: str, section: Section) -> str:
    """Return all that belongs to a section, without its headings, and without spaces at the ends of lines."""
    lines = file.split("\n")
    indexes = (*lines_of(file, heading_above_class(section))[1:], *lines_of(file, section.heading)[1:])
    return "\n".join(lines[index].rstrip() for index in indexes if lines[index].strip())


def with_section(file: str, section: Section, text: str, above_class: str = "") -> str:
    """Return the file with a new text in one section. All other lines stay as they are.

    Raises:
        BrokenFile: the file lacks the section's heading, or its class.
    """
    lines = file.split("\n")
    class_line = next((index for index, line in enumerate(lines) if _CLASS_LINE.match(line)), None)
    if class_line is None:
        raise BrokenFile(f"my_raft.py has no class {CLASS}.")
    old, old_above = _place_of(file, section), lines_of(file, heading_above_class(section))
    indent = INDENT if section.is_in_class else ""
    is_before_a_method = old.stop < len(lines) and lines[old.stop].startswith(INDENT)
    gap = [""] if is_before_a_method else ["", ""]
    lines[old.start : old.stop] = [f"{indent}# --- {section.heading} ---", "", *text.split("\n"), *gap]

    place = old_above or range(class_line, class_line)
    above = [f"# --- {heading_above_class(section)} ---", "", *above_class.split("\n"), "", ""]
    lines[place.start : place.stop] = above if above_class else []
    return "\n".join(lines)


def _place_of(file: str, section: Section) -> range:
    """Return the lines of a section, or the empty place for an extra one that is new."""
    if found := lines_of(file, section.heading):
        return found
    if section.is_extra:
        next_start = _place_of(file, SECTIONS[SECTIONS.index(section) + 1]).start
        return range(next_start, next_start)
    raise BrokenFile(f"my_raft.py lacks the line “# --- {section.heading} ---”, which marks the place of that task.")
