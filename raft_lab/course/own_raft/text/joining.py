"""Put an answer into its section, and leave all other sections as they are, with any edits.

Each answer was written and checked alone, so two of them may use one name. If both define it in the same way, they
share it. Otherwise, the newer one gets a number.
"""

import ast
import builtins
import itertools
import re
from collections.abc import Collection, Iterator
from typing import NamedTuple

from raft_lab.course.own_raft.sections import SECTIONS, Section
from raft_lab.course.own_raft.text import layout
from raft_lab.course.own_raft.text.answer import FIELDS, Answer, taken_apart
from raft_lab.course.own_raft.text.imports import imports_in, with_imports
from raft_lab.course.own_raft.text.layout import CLASS, INDENT, BrokenFile, CannotJoin
from raft_lab.course.own_raft.text.renaming import names_for_the_server, with_global_renamed, with_member_renamed
from raft_lab.course.records.statements import Statement, members_of, statements_in, variables_in

_NO_FIELDS = f"{INDENT}durable, volatile = {{}}, {{}}  # my own fields, which the sections below declare"
_OLD_VERSION_STAYS = (
    "Another task also uses `{}`. It keeps the version with which it was checked, unless you have edited its section."
)


class Name(NamedTuple):
    """Something that the file or an answer defines.

    Attributes:
        is_member: whether it belongs to the class.
        spelling: how it is written.
    """

    is_member: bool
    spelling: str


class Joined(NamedTuple):
    """A new text of the file.

    Attributes:
        file: that text.
        notes: sentences on what the student may not expect.
        changes_others: whether it has a new version of a helper, which other sections may use.
    """

    file: str
    notes: list[str]
    changes_others: bool = False


def joined(file: str, section: Section, module: str, reserved: Collection[str]) -> Joined:
    """Return the file with an answer in its section.

    Args:
        file: the text of the file.
        section: the task's place.
        module: the saved answer.
        reserved: the names that cannot be overridden in the class, because they belong to the engine's layers.

    Raises:
        BrokenFile: the file has a mistake.
        CannotJoin: the file has no place for an answer of this form.
    """
    rest = _without(file, section)
    present = definitions_in(rest)
    module, notes = _with_free_names(layout.without_headings(module), section, rest, reserved)
    answer = taken_apart(module, section)
    members = [_adding_fields(each) for each in answer.members if _is_new(each, True, present)]
    helpers = [each.text for each in answer.helpers if _is_new(each, False, present)]
    if not section.is_in_class and answer.name != section.names[0]:
        helpers.append(f"{section.names[0]} = {answer.name}")

    new = _written(file, section, members, helpers)
    used = set().union(*(variables_in(each.node) for each in (*answer.members, *answer.helpers)))
    imports = imports_in(statement.node for statement in answer.imports)
    needed = {name: imports[name] for name in used & imports.keys()}
    if taken := sorted(name for name in needed if Name(False, name) in definitions_in(new.file)):
        raise CannotJoin(f"your Raft already has something else called `{taken[0]}`. Import this one with `as`")
    return new._replace(file=with_imports(new.file, needed), notes=notes + new.notes)


def with_ours(file: str, section: Section) -> Joined:
    """Return the file with a section that borrows our answer."""
    lines = [layout.borrowing(section)]
    new = _written(file, section, *((lines, []) if section.is_in_class else ([], lines)))
    # While the file borrows no function, a linter removes this import.
    needed = {"BORROWED": imports_in(layout.parse(layout.blank()).body)["BORROWED"]}
    return new if section.is_in_class else new._replace(file=with_imports(new.file, needed))


def _without(file: str, section: Section) -> str:
    """Return the file with an empty section."""
    layout.parse(file)
    rest = layout.with_section(file, section, f"{INDENT}pass" if section.is_in_class else "")
    for name in section.names:
        if Name(section.is_in_class, name) in definitions_in(rest):
            raise BrokenFile(f"my_raft.py defines {name} outside its section, “{section.heading}”.")
    return rest


def _written(file: str, section: Section, members: list[str], helpers: list[str]) -> Joined:
    """Write a section. An old helper that the new text lacks stays, if another section uses it."""
    rest, old, notes = _without(file, section), definitions_in(file), []
    texts = definitions_in(layout.without_headings(file))

    def new_file() -> str:
        if section.is_in_class:
            return _with_fields(layout.with_section(rest, section, "\n\n".join(members), "\n\n\n".join(helpers)))
        return layout.with_section(rest, section, "\n\n\n".join(helpers))

    while dropped := sorted((old.keys() - definitions_in(new_file()).keys()) & mentions_in(new_file())):
        name = dropped[0]
        del old[name]
        (members if name.is_member else helpers).append(texts[name].text)
        notes.append(f"`{name.spelling}` stays in your file, because another task uses it.")
    new = definitions_in(new_file())
    kept = (name for name in old.keys() & new.keys() if name.spelling not in section.names)
    changed = {name for name in kept if not old[name].is_like(new[name])}
    shared = sorted(name.spelling for name in changed & mentions_in(rest))
    notes += [_OLD_VERSION_STAYS.format(spelling) for spelling in shared]
    return Joined(new_file(), notes, changes_others=bool(changed))


# What a text defines and uses


def definitions_in(file: str) -> dict[Name, Statement]:
    """Return what the file defines, apart from its imports."""
    layout.parse(file)
    found: dict[Name, Statement] = {}
    for statement in statements_in(file):
        if isinstance(statement.node, ast.ClassDef) and statement.node.name == CLASS:
            found |= dict(_defined_by(members_of(statement.node, file), is_member=True))
        elif not statement.is_import:
            found |= dict(_defined_by([statement], is_member=False))
    return found


def _defined_by(statements: list[Statement], is_member: bool) -> Iterator[tuple[Name, Statement]]:
    for statement in statements:
        names = _fields_in(statement) if is_member and statement.names & FIELDS else statement.names
        yield from ((Name(is_member, name), statement) for name in sorted(names))


def _fields_in(declaration: Statement) -> set[str]:
    value = getattr(declaration.node, "value", None)
    keys = {str(key.value) for key in getattr(value, "keys", ()) if isinstance(key, ast.Constant)}
    return keys | {keyword.arg for keyword in getattr(value, "keywords", ()) if keyword.arg}  # as in `dict(seen=0)`


def mentions_in(file: str) -> set[Name]:
    """Return the variables that a text mentions, and the attributes of its servers."""
    tree = layout.parse(file)
    servers = names_for_the_server(tree)
    attributes = (node for node in ast.walk(tree) if isinstance(node, ast.Attribute))
    members = {Name(True, node.attr) for node in attributes if ast.unparse(node.value) in servers}
    return members | {Name(False, name) for name in variables_in(tree)}


def _is_new(statement: Statement, is_member: bool, present: dict[Name, Statement]) -> bool:
    """Return whether the file lacks a statement. After the renaming, it has only equal ones under the same name."""
    return not any(name in present for name, _ in _defined_by([statement], is_member))


# Names that are taken


def _with_free_names(module: str, section: Section, rest: str, reserved: Collection[str]) -> tuple[str, list[str]]:
    """Add a number to each of the answer's names that means something else in the file. Also say so."""
    notes = []
    while name := _taken_name(taken_apart(module, section), section, rest, reserved):  # its callers now differ, too
        spellings = (f"{name.spelling}_{number}" for number in itertools.count(2))
        new = next(each for each in spellings if not re.search(rf"\b{each}\b", rest + module))
        module = (with_member_renamed if name.is_member else with_global_renamed)(module, name.spelling, new)
        notes.append(f"Your Raft already has a `{name.spelling}`, so this one is called `{new}` there.")
    if section.is_in_class and (own_name := taken_apart(module, section).name) != CLASS:
        module = with_global_renamed(module, own_name, CLASS)
    return module, notes


def _taken_name(answer: Answer, section: Section, rest: str, reserved: Collection[str]) -> Name | None:
    """Return a name of the answer that the rest of the file, Python or the engine uses for something else."""
    present = definitions_in(rest)
    of_other_tasks = {name: other for other in SECTIONS if other != section for name in other.names}
    for name, statement in _defined_by(answer.members, is_member=True):
        if name.spelling in section.names:
            continue
        other = of_other_tasks.get(name.spelling)
        if other and other.is_in_class:
            raise CannotJoin(f"it also replaces `{name.spelling}`, which belongs to “{other.title}”. Leave that out")
        if name.spelling in reserved and name.spelling not in section.helpers:
            raise CannotJoin(f"it also replaces `{name.spelling}`, which belongs to the engine. Leave that out")
        is_shared = name in present and present[name].is_like(statement) and not statement.names & FIELDS
        if name.spelling in section.helpers or (name in present and not is_shared):
            return name
    taken = {CLASS, *vars(builtins), *imports_in(layout.parse(rest).body), *section.names} - {answer.name}
    for name, statement in _defined_by(answer.helpers, is_member=False):
        is_shared = name in present and present[name].is_like(statement) and name.spelling not in of_other_tasks
        if name.spelling in taken or (name in present and not is_shared):
            return name
    return None


# A server's own fields


def _adding_fields(member: Statement) -> str:
    """Return the text of a member. If it declares fields, it must add them to those of the other sections."""
    if member.names & FIELDS:
        return re.sub(r"(?m)^(\s*(?:durable|volatile))\s*(?::[^=]+)?=", r"\1 |=", member.text, count=1)
    return member.text


def _with_fields(file: str) -> str:
    if _NO_FIELDS in file or not re.search(r"(?m)^ +(durable|volatile) \|=", file):
        return file
    lines, definition = file.split("\n"), layout.class_in(file)
    above = definition.body[0] if ast.get_docstring(definition) else definition.bases[-1]
    lines.insert(above.end_lineno or 0, f"{_NO_FIELDS}\n")
    return "\n".join(lines)
