"""Take a saved answer apart into what the file needs: the methods of its class, its helpers, and its imports."""

import ast
from typing import NamedTuple

from raft_lab.course.own_raft.sections import HANDLERS, Section
from raft_lab.course.own_raft.text.layout import INDENT, CannotJoin, lines_inside_strings
from raft_lab.course.records.statements import Statement, members_of, statements_in, variables_in

FIELDS = frozenset({"durable", "volatile"})


class Answer(NamedTuple):
    """An answer's text, in parts.

    Attributes:
        name: the student's name for the class or the function.
        members: the methods and constants of the class, indented by four spaces.
        helpers: all other definitions. For a task that asks for a function, that function is among them.
        imports: the statements that import something.
    """

    name: str
    members: list[Statement]
    helpers: list[Statement]
    imports: list[Statement]


def taken_apart(module: str, section: Section) -> Answer:
    """Return the parts of a module whose last statement assigns the answer to a variable.

    Raises:
        CannotJoin: the answer has a form for which the file has no place.
    """
    *statements, last = statements_in(module)
    if statements and isinstance(statements[0].node, ast.Expr):  # our docstring
        del statements[0]
    imports = [statement for statement in statements if statement.is_import]
    others = [statement for statement in statements if not statement.is_import]
    value = getattr(last.node, "value", None)
    if not isinstance(value, ast.Name):
        raise CannotJoin(f"it is no {'class' if section.is_in_class else 'function'} with a name. Give it one")
    if not section.is_in_class:
        return Answer(value.id, [], others, imports)

    classes = {node.name: node for node, _ in others if isinstance(node, ast.ClassDef)}
    if value.id not in classes or classes[value.id].decorator_list:
        raise CannotJoin(f"{value.id} is not a plain class. Write it as in the draft")
    family = _with_own_bases(classes[value.id], classes)
    members = _members_of(family, module, others, section)
    helpers = [each for each in others if _class_of(each) not in {definition.name for definition in family}]
    mentioned = set().union(*(variables_in(statement.node) for statement in (*members, *helpers)))
    if len(family) > 1 and mentioned & {"super", *(base.name for base in family[1:])}:
        raise CannotJoin(f"{value.id} extends {family[1].name}, and calls its methods. Write them as one class")
    return Answer(value.id, members, helpers, imports)


def _with_own_bases(definition: ast.ClassDef, classes: dict[str, ast.ClassDef]) -> list[ast.ClassDef]:
    """Return a class, and then those of the student's that it extends."""
    bases = [classes[base.id] for base in definition.bases if isinstance(base, ast.Name) and base.id in classes]
    return [definition, *(each for base in bases if base is not definition for each in _with_own_bases(base, classes))]


def _class_of(statement: Statement) -> str:
    """Return the class that a statement defines, or to which it adds an attribute; or ''."""
    match statement.node:
        case ast.ClassDef(name) | ast.Assign([ast.Attribute(ast.Name(name))]):
            return name
    return ""


def _members_of(family: list[ast.ClassDef], module: str, others: list[Statement], section: Section) -> list[Statement]:
    """Return the members of a class and of its bases. Another task's handler is not inherited."""
    members: list[Statement] = []
    for definition in family:
        added = [
            _as_member(each)
            for each in others
            if isinstance(each.node, ast.Assign) and _class_of(each) == definition.name
        ]
        own = [*map(_indented, members_of(definition, module)), *added]
        hidden = set().union(*(member.names for member in members)) - FIELDS
        if definition is not family[0]:
            hidden |= set(HANDLERS).difference(section.names)
        members += [
            member for member in own if hidden.isdisjoint(member.names) and not isinstance(member.node, ast.Pass)
        ]
    return members


def _as_member(statement: Statement) -> Statement:
    """Turn `Mine.limit = 3` into the line of a class."""
    [member] = statements_in(ast.unparse(statement.node).partition(".")[2])
    return member._replace(text=INDENT + member.text)


def _indented(member: Statement) -> Statement:
    """Return a member with four spaces before it, and without tabs. The lines of its strings stay as they are."""
    header, *lines = ["class Any:", *member.text.split("\n")]
    tree = ast.parse(f"{header}\n{member.text}")
    data = lines_inside_strings(tree)
    code = {index: _without_tabs(line) for index, line in enumerate(lines) if index + 1 not in data and line.strip()}
    first_line = next(line for line in code.values() if not line.lstrip().startswith("#"))
    indent = first_line.removesuffix(first_line.lstrip())
    for index, line in code.items():
        lines[index] = INDENT + line.removeprefix(indent) if line.startswith(indent) else line
    return member._replace(text="\n".join(lines))


def _without_tabs(line: str) -> str:
    return line.removesuffix(line.lstrip()).expandtabs(len(INDENT)) + line.lstrip()
