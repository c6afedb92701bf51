"""Let an answer use the helpers of other tasks: the methods, functions and constants in the student's file.

Before a check, the answer's class or its notebook gets each helper that it uses but lacks. From then on, the helper is
a part of the answer, and so of its record, which the grader can run in any assignment. Each check takes the helpers
from the file again. What a task asks for is never lent, whether it is the student's code or ours.
"""

import builtins
import contextlib
from collections.abc import Mapping
from typing import Any, NamedTuple

from raft_lab.base.authorship import is_ours
from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import inflected, names
from raft_lab.course.copies.assigned import comes_from_nbgrader
from raft_lab.course.copies.notebook_files import DamagedNotebook, versions_in
from raft_lab.course.own_raft import keeping
from raft_lab.course.own_raft.handlers import Handlers
from raft_lab.course.own_raft.layers import FILE
from raft_lab.course.own_raft.program import Program
from raft_lab.course.own_raft.sections import OF_THE_STACK, SECTIONS, Section
from raft_lab.course.own_raft.text.answer import FIELDS
from raft_lab.course.own_raft.text.joining import Name, definitions_in, mentions_in
from raft_lab.course.own_raft.text.layout import CLASS
from raft_lab.course.progress import folder
from raft_lab.course.progress.answers import memory
from raft_lab.course.records.program import program_of
from raft_lab.course.records.statements import statements_in
from raft_lab.guard.student_code import forget_examined_code, functions_in, global_names, student_code

_OF_TASKS = {Name(section.is_in_class, name) for section in SECTIONS for name in section.names}


class Helpers(NamedTuple):
    """The names that an answer uses, but that its notebook does not define.

    Attributes:
        lent: those that the answer has got from the file.
        lacking: all others.
        obstacle: a sentence on why the file has not given them, or ''.
    """

    lent: tuple[str, ...] = ()
    lacking: tuple[str, ...] = ()
    obstacle: str = ""


class _Loan(NamedTuple):
    """A helper that a class or a notebook has got.

    Attributes:
        holder: the class, or the notebook's global variables.
        name: the helper's name.
        value: the helper.
        cells_before: how many cells the notebook had run by then.
    """

    holder: type | dict[str, Any]
    name: str
    value: Any
    cells_before: int = 0


def lend_helpers(answer: Any, section: Section) -> Helpers:
    """Give an answer the helpers that it lacks, as the file has them now. In nbgrader's copies, only ask for them."""
    if not callable(answer) or is_ours(answer):
        return Helpers()
    _take_back(answer)
    if not (lacking := _lacking(answer)):
        return Helpers()
    try:
        program = keeping.own_file().run()
    except RaftLabError as error:
        return Helpers(lacking=_spellings(lacking), obstacle=str(error))
    in_the_file = _helpers_in(program)
    if (wanted := lacking & in_the_file.keys()) and _is_for_nbgrader(section):
        return Helpers(lacking=_spellings(lacking), obstacle=_ask_for(wanted, "nbgrader reads only this notebook"))

    can_be_lent = {name for name, helper in in_the_file.items() if _stands_alone(helper, program)}
    lent: set[Name] = set()
    while more := (lacking & can_be_lent) - lent:  # a method may need further ones
        for name in sorted(more):
            _lend(answer, name, in_the_file[name])
        lent |= more
        memory.lender = program.text
        forget_examined_code()
        lacking = _lacking(answer)
    refused = lacking & in_the_file.keys()
    obstacle = _ask_for(refused, "a helper is not shared if it needs a task's answer") if refused else ""
    return Helpers(_spellings(lent), _spellings(lacking), obstacle)


def remark_on(helpers: Helpers, has_passed: bool) -> str:
    """Return what a verdict says about the helpers, or ''."""
    sentences = [] if has_passed else [helpers.obstacle]
    if helpers.lent:
        sentences.append(f"This answer uses {_quoted(helpers.lent)} from {FILE}.")
    return " ".join(filter(None, sentences))


def _ask_for(helpers: set[Name], reason: str) -> str:
    them = inflected(len(helpers), "it", "them")
    return f"Your code uses {_quoted(_spellings(helpers))} from {FILE}, but {reason}. Write {them} in this cell."


def _spellings(helpers: set[Name]) -> tuple[str, ...]:
    return tuple(sorted({name.spelling for name in helpers}))


def _quoted(spellings: tuple[str, ...]) -> str:
    return names([f"`{spelling}`" for spelling in spellings])


# What an answer needs, and what the file has


def _lacking(answer: Any) -> set[Name]:
    """Return the global variables and the attributes of its server that an answer uses, and that do not exist."""
    code = student_code(answer)
    lacking = {
        Name(False, name)
        for function in code.functions
        for name in global_names(function.__code__)
        if name not in function.__globals__ and not hasattr(builtins, name)
    }
    if isinstance(answer, type):
        with contextlib.suppress(Exception):  # the check says why an answer cannot be recorded
            members = (name for name in mentions_in(program_of(answer)) if name.is_member)
            lacking |= {name for name in members if not _has_attribute(answer, name.spelling)}
    return lacking


def _has_attribute(answer: type, name: str) -> bool:
    """Return whether the servers have an attribute. Their state, such as `log`, exists only in an instance."""
    return hasattr(answer, name) or any(name in getattr(cls, "__static_attributes__", ()) for cls in answer.__mro__)


def _helpers_in(program: Program) -> dict[Name, Any]:
    """Return all that the file defines, apart from its imports, its servers' fields, and the tasks' answers."""
    members = vars(getattr(program.module, CLASS, Handlers))
    helpers = {}
    for name, statement in definitions_in(program.text).items():
        namespace = members if name.is_member else vars(program.module)
        if name.spelling in namespace and name not in _OF_TASKS and statement.names.isdisjoint(FIELDS):
            helpers[name] = namespace[name.spelling]
    return helpers


def _stands_alone(helper: Any, program: Program) -> bool:
    """Return whether a helper is no task's answer under another name, and leads to none."""
    members, variables = vars(getattr(program.module, CLASS, Handlers)), vars(program.module)
    answers = [members[name.spelling] for name in _OF_TASKS if name.spelling in members]
    answers += [variables[section.names[0]] for section in OF_THE_STACK if section.names[0] in variables]
    reached = [helper]
    for definition in functions_in(helper) or [helper]:
        code = student_code(definition)
        reached += [binding.value for binding in code.bindings]
        if any("__class__" in function.__code__.co_freevars for function in functions_in(definition)):
            return False  # `super()` leads to our answers
    reached += [function for value in reached for function in functions_in(value)]
    if any(is_ours(function) for function in functions_in(helper)):
        return False
    has_handlers = any(isinstance(value, type) and issubclass(value, Handlers) for value in reached)
    return not (has_handlers or any(value is answer for value in reached for answer in answers))


def _is_for_nbgrader(section: Section) -> bool:
    """Return whether nbgrader runs this notebook, or has made it."""
    lesson = keeping.item_of(section).notebook
    if folder.is_for_nbgrader(lesson):
        return True
    home = folder.with_lesson(lesson)
    notebook = folder.running_notebook() or (home and home / f"{lesson}.ipynb")
    try:
        return notebook is not None and comes_from_nbgrader(versions_in(notebook)[0])
    except DamagedNotebook:
        return False


# Loans


def _lend(answer: Any, name: Name, helper: Any) -> None:
    if name.is_member:
        setattr(answer, name.spelling, helper)
        memory.loans.append(_Loan(answer, name.spelling, helper))
        return
    for function in student_code(answer).functions:
        variables = function.__globals__
        if name.spelling in global_names(function.__code__) and name.spelling not in variables:
            variables[name.spelling] = helper
            memory.loans.append(_Loan(variables, name.spelling, helper, len(_cells_run(variables))))


def _take_back(answer: Any) -> None:
    """End the loans that an answer uses. Those of other answers stay, because their labs may still be open."""
    memory.lender = ""
    functions = student_code(answer).functions
    used = {(id(function.__globals__), name) for function in functions for name in global_names(function.__code__)}
    classes = answer.__mro__ if isinstance(answer, type) else ()
    kept = []
    for loan in memory.loans:
        if isinstance(loan.holder, type) and loan.holder in classes:
            if vars(loan.holder).get(loan.name) is loan.value:
                delattr(loan.holder, loan.name)
        elif (id(loan.holder), loan.name) in used:
            if loan.holder.get(loan.name) is loan.value and not _is_defined_since(loan):
                loan.holder.pop(loan.name, None)
        else:
            kept.append(loan)
    if len(kept) < len(memory.loans):
        memory.loans = kept
        forget_examined_code()


def _is_defined_since(loan: _Loan) -> bool:
    """Return whether a cell has defined a lent variable. After `LIMIT = 3`, its value may be the very same object."""
    assert isinstance(loan.holder, dict)
    for cell in _cells_run(loan.holder)[loan.cells_before :]:
        with contextlib.suppress(SyntaxError, ValueError):
            if any(loan.name in statement.names for statement in statements_in(cell)):
                return True
    return False


def _cells_run(variables: Mapping[str, Any]) -> list[str]:
    """Return the code of the cells that a notebook has run, which IPython keeps among its variables."""
    return list(variables.get("_ih", ()))
