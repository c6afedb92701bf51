"""Write an answer as a program in the student's own words, with their layout and their comments.

A record has the same code, but `program.py` writes it from syntax and values. Here, each of its statements gives way
to the one in the student's cell. A cell need not be what the kernel has run, so the result must give the same record.
"""

import ast
import contextlib
from collections.abc import Collection
from typing import Any

from raft_lab.course.records.program import program_of, run_program
from raft_lab.course.records.sources import CannotRecord, cell_of
from raft_lab.course.records.statements import Statement, members_of, statements_in, variables_in
from raft_lab.guard.printing import silence
from raft_lab.guard.student_code import student_code


def in_own_words(answer: Any, program: str, our_comments: Collection[str]) -> str:
    """Return a program for an answer. It is the student's text if that means the same, and otherwise `program`.

    Args:
        answer: the class or the function.
        program: its record.
        our_comments: the comments of the task's draft, without their indentation. They are left out.
    """
    with contextlib.suppress(Exception), silence():  # no answer, however odd, may lose its pass over its comments
        text = _from_cells(answer, program, our_comments)
        if program_of(run_program(text)) == program:
            return text
    return program


def _from_cells(answer: Any, program: str, our_comments: Collection[str]) -> str:
    typed = [statement for cell in _cells_of(answer) for statement in statements_in(_without(our_comments, cell))]
    *recorded, last = statements_in(program)
    wanted = variables_in(last.node)
    # The text can need more names than its record, as in `LIMIT = 15 * SECOND`, or in an annotation.
    mentioned = {name for statement in _needed(wanted, recorded, typed) for name in variables_in(statement.node)}
    more = sorted(mentioned.difference(*(statement.names for statement in (*recorded, *typed))))
    with contextlib.suppress(CannotRecord):
        *recorded, _ = statements_in(program_of(answer, more))
    needed = _needed(wanted, recorded, typed)
    imports = "\n".join(statement.text for statement in needed if statement.is_import)
    others = [_with_later_members(statement, program) for statement in needed if not statement.is_import]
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
        wanted = wanted.union(*(variables_in(statement.node) for statement in more))
    return [statement for statement in (*recorded, *typed) if statement in needed]


def _changed_by(node: ast.stmt) -> str:
    """Return the variable in a statement such as `table.update(…)` or `Mine.limit = 3`."""
    names = (part for part in ast.walk(node) if isinstance(part, ast.Name) and part.id != "object")
    return min(names, key=lambda name: (name.lineno, name.col_offset), default=ast.Name("")).id


def _with_later_members(statement: Statement, program: str) -> str:
    """Return a statement's text. A class also gets the methods that it was given after its cell had defined it."""
    if not isinstance(statement.node, ast.ClassDef):
        return statement.text
    typed = {name for node in statement.node.body for name in Statement(node, "").names}
    texts = [statement.text]
    for recorded in statements_in(program):
        if isinstance(recorded.node, ast.ClassDef) and recorded.names == statement.names:
            members = members_of(recorded.node, program)
            texts += [member.text for member in members if member.names and typed.isdisjoint(member.names)]
    return "\n\n".join(texts)
