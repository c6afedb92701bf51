"""The layout of `my_raft.py`: a class with a section for each task of lessons 01 to 05, and then the functions.

A section is all that stands between its heading and the next one. The functions and constants that a section's methods
need cannot stand inside the class, so they have a heading of their own above it, which begins with "For".
Only our own headings count, so a student may write a comment such as `# --- helpers ---`.
"""

import ast
import functools
import re

from raft_lab.base.errors import RaftLabError
from raft_lab.course.own_raft.sections import OF_THE_RAFT, OF_THE_STACK, SECTIONS, Section

CLASS = "MyRaft"
INDENT = "    "
_CLASSES = (CLASS, "MyShop", "MyEtcd")
_HEADING = re.compile(r"\s*# --- (.+) ---\s*")
_HEADINGS = {"The servers", *(start + section.heading for section in SECTIONS for start in ("", "For "))}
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


def lines_inside_strings(tree: ast.AST) -> set[int]:
    """Return the indexes of the lines that begin inside a string. They are data, whatever they look like."""
    strings = (node for node in ast.walk(tree) if isinstance(node, ast.Constant | ast.JoinedStr))
    return {index for node in strings for index in range(node.lineno, node.end_lineno or 0)}


@functools.lru_cache(maxsize=16)
def _headings_in(text: str) -> dict[int, str]:
    """Return our headings by the indexes of their lines."""
    data = lines_inside_strings(parse(text))
    lines = ((index, _HEADING.fullmatch(line)) for index, line in enumerate(text.split("\n")) if index not in data)
    return {index: found[1] for index, found in lines if found and found[1] in _HEADINGS}


def without_headings(text: str) -> str:
    """Return some code without our headings. They come along when code is taken from the file."""
    headings = _headings_in(text)
    return "\n".join(line for index, line in enumerate(text.split("\n")) if index not in headings)


def lines_of(file: str, heading: str) -> range:
    """Return the indexes of a section's lines, beginning with its heading. Without that heading, there are none."""
    starts = [index for index, found in _headings_in(file).items() if found == heading]
    if len(starts) > 1:
        raise BrokenFile(f"my_raft.py has the heading “{heading}” twice, in lines {starts[0] + 1} and {starts[1] + 1}.")
    if not starts:
        return range(0)
    lines = file.split("\n")
    is_in_class = lines[starts[0]][:1].isspace()
    code = (index for index, name in _statements_in(file).items() if is_in_class or name in _CLASSES)
    ends = (end for end in (*_headings_in(file), *code) if end > starts[0])
    return range(starts[0], min(ends, default=len(lines)))


@functools.lru_cache(maxsize=16)
def _statements_in(file: str) -> dict[int, str]:
    """Return the index of the first line of each statement that is not indented, and its name if it has one."""
    return {_first_line(node): getattr(node, "name", "") for node in parse(file).body}


def _first_line(node: ast.stmt) -> int:
    return min(part.lineno for part in (node, *getattr(node, "decorator_list", ()))) - 1


def class_in(file: str) -> ast.ClassDef:
    """Return the syntax of the class with the handlers, or raise `BrokenFile`."""
    for node in parse(file).body:
        if isinstance(node, ast.ClassDef) and node.name == CLASS:
            return node
    raise BrokenFile(f"my_raft.py has no class {CLASS}. If you have renamed it, give it that name again.")


def heading_above_class(section: Section) -> str:
    """Return the heading of the functions and constants that a section's methods need."""
    return f"For {section.heading}"


def text_of(file: str, section: Section) -> str:
    """Return all that belongs to a section, without its headings, and without spaces at the ends of lines."""
    lines = file.split("\n")
    indexes = (*lines_of(file, heading_above_class(section))[1:], *lines_of(file, section.heading)[1:])
    return "\n".join(lines[index].rstrip() for index in indexes if lines[index].strip())


def is_emptied(file: str, section: Section) -> bool:
    """Return whether a section has no code under its heading. Its helpers above the class do not count."""
    lines = file.split("\n")
    return all(lines[index].strip()[:1] in ("", "#") for index in lines_of(file, section.heading))


def with_section(file: str, section: Section, text: str, above_class: str = "") -> str:
    """Return the file with a new text in one section. All other lines stay as they are.

    Raises:
        BrokenFile: the file lacks the section's heading or its class, or indents that class in another way.
    """
    lines, definition = file.split("\n"), class_in(file)
    class_line = _first_line(definition)
    if section.is_in_class and definition.body[0].col_offset != len(INDENT):
        raise BrokenFile(f"my_raft.py must indent the methods of {CLASS} by four spaces.")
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
