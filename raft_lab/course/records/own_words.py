"""Write an answer as a program in the student's own words, with their layout and their comments.

A record has the same code, but `program.py` writes it from syntax and values. Here, each of its statements gives way
to the one in the student's cell. A cell need not be what the kernel has run, so the result must give the same record.
"""

import ast
import contextlib
import symtable
from collections.abc import Collection
from typing import Any

from raft_lab.course.records.classes import own_attributes
from raft_lab.course.records.program import program_of, run_program
from raft_lab.course.records.sources import CannotRecord, cell_of
from raft_lab.course.records.statements import Statement, members_of, statements_in, variables_in
from raft_lab.guard.printing import silence
from raft_lab.guard.student_code import student_code


def in_own_words(answer: Any, program: str, our_comments: Collection[str], lender: str = "") -> str:
    """Return a program for an answer. It is the student's text if that means the same, and otherwise `program`.

    Args:
        answer: the class or the function.
        program: its record.
        our_comments: the comments of the task's draft, without their indentation. They are left out.
        lender: the text of the student's file, if the answer has got helpers from it.
    """
    with contextlib.suppress(Exception), silence():  # no answer, however odd, may lose its pass over its comments
        text = _from_cells(answer, program, our_comments, lender)
        if program_of(run_program(text)) == program:
            return text
    return program


def _from_cells(answer: Any, program: str, our_comments: Collection[str], lender: str) -> str:
    cells = dict.fromkeys(filter(None, [lender, *_cells_of(answer)]))
    typed = [statement for cell in cells for statement in statements_in(_without(our_comments, cell))]
    *recorded, last = statements_in(program)
    wanted = variables_in(last.node)
    # The text can need more names than its record, as in `LIMIT = 15 * SECOND`, or in an annotation.
    mentioned = {name for statement in _needed(wanted, recorded, typed) for name in _globals_in(statement)}
    more = sorted(mentioned.difference(*(statement.names for statement in (*recorded, *typed))))
    with contextlib.suppress(CannotRecord):
        *recorded, _ = statements_in(program_of(answer, more))
    needed = _needed(wanted, recorded, typed)
    imports = "\n".join(statement.text for statement in needed if statement.is_import)
    lent = _lent_members(answer, lender)
    others = [_with_later_members(each, program, lent) for each in needed if not (each.is_import or _sets(each, lent))]
    return "\n\n\n".join(filter(None, [imports, *others, last.text])) + "\n"


def _cells_of(answer: Any) -> list[str]:
    """Return the cells or files that define the answer's functions. That of the answer itself comes last."""
    cells = []
    for function in student_code(answer).functions:
        with contextlib.suppress(CannotRecord):
            is_of_the_answer = function.__qualname__.partition(".")[0] == answer.__qualname__
            cells.append((is_of_the_answer, cell_of(function)))
    return [cell for _, cell in sorted(dict.fromkeys(cells), key=lambda pair: pair[0])]


def _without(comments: Collection[str], cell: str) -> str:
    return "\n".join(line for line in cell.split("\n") if line.strip() not in comments)


def _needed(wanted: set[str], recorded: list[Statement], typed: list[Statement]) -> list[Statement]:
    """Return the statements that define these names, and all that they use. The latest definition of a name counts."""
    definitions: dict[str, list[Statement]] = {}
    for statement in (*recorded, *typed):
        definitions |= {name: [statement] for name in statement.names}
        changes_a_variable = not statement.names and (statement in recorded or isinstance(statement.node, ast.Assign))
        if changes_a_variable and (name := _changed_by(statement.node)) in definitions:
            definitions[name].append(statement)
    needed: list[Statement] = []
    while more := [each for name in wanted for each in definitions.get(name, ()) if each not in needed]:
        needed += more
        wanted = wanted.union(*(_globals_in(statement) for statement in more))
    return [statement for statement in (*recorded, *typed) if statement in needed]


def _globals_in(statement: Statement) -> set[str]:
    """Return the global variables that a statement mentions. A local one may have the name of something in the cell."""
    names: set[str] = set()
    scopes = [symtable.symtable(ast.unparse(statement.node), "<answer>", "exec")]
    while scopes:
        scope = scopes.pop()
        names |= {symbol.get_name() for symbol in scope.get_symbols() if symbol.is_global()}
        scopes += scope.get_children()
    return names & variables_in(statement.node)


def _changed_by(node: ast.stmt) -> str:
    """Return the variable in a statement such as `table.update(…)` or `Mine.limit = 3`."""
    names = (part for part in ast.walk(node) if isinstance(part, ast.Name) and part.id != "object")
    return min(names, key=lambda name: (name.lineno, name.col_offset), default=ast.Name("")).id


def _lent_members(answer: Any, lender: str) -> dict[str, list[Statement]]:
    """Return the members of the file's classes that the answer has, too, under the name of the answer's class."""
    if not (lender and isinstance(answer, type)):
        return {}
    classes = (node for node, _ in statements_in(lender) if isinstance(node, ast.ClassDef))
    members = (member for definition in classes for member in members_of(definition, lender))
    by_name = {name: member for member in members for name in member.names}
    return {answer.__name__: [by_name[name] for name in own_attributes(answer) if name in by_name]}


def _sets(statement: Statement, lent: dict[str, list[Statement]]) -> bool:
    """Return whether a statement such as `Mine.limit = 3` only gives a class one of these members."""
    match statement.node:
        case ast.Assign([ast.Attribute(ast.Name(owner), name)]):
            return any(name in member.names for member in lent.get(owner, ()))
    return False


def _with_later_members(statement: Statement, program: str, lent: dict[str, list[Statement]]) -> str:
    """Return a statement's text. A class also gets the methods that it was given after its cell had defined it."""
    if not isinstance(statement.node, ast.ClassDef):
        return statement.text
    typed = {name for node in statement.node.body for name in Statement(node, "").names}
    typed |= {f"_{statement.node.name.lstrip('_')}{name}" for name in typed if name.startswith("__")}  # as recorded
    texts = [statement.text]
    for member in lent.get(statement.node.name, ()):
        if typed.isdisjoint(member.names):
            texts.append(member.text)
            typed |= member.names
    for recorded in statements_in(program):
        if isinstance(recorded.node, ast.ClassDef) and recorded.names == statement.names:
            members = members_of(recorded.node, program)
            texts += [member.text for member in members if member.names and typed.isdisjoint(member.names)]
    return "\n\n".join(texts)
