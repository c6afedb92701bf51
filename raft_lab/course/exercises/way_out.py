"""Offer our answer to a student who is stuck, and for comparison to one who has passed. It is always folded."""

import ast
import linecache
import textwrap
from collections.abc import Hashable
from types import CodeType
from typing import Any

from raft_lab.course.declarations.answer_cells import BEGIN
from raft_lab.course.exercises.feedback.card import (
    CODE_FONT,
    element,
    folded,
    marked_up,
    paragraph,
    stops_with_an_error,
    with_inline_styles,
)
from raft_lab.course.exercises.feedback.coloured_code import code_as_html
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.exercises.withholding import may_offer_an_answer
from raft_lab.course.folders import folder_of
from raft_lab.course.lessons.declaration import task_of
from raft_lab.course.progress.answers import memory
from raft_lab.guard.student_code import student_code
from raft_lab.guard.tracing.disclosure import OF_THE_CAPSTONE

ATTEMPTS = 3
"""How many different wrong answers a student checks before the verdict offers a right one."""
ATTEMPTS_WITH_AN_ERROR = 6
"""The same if the latest one stops with an error, such as a typo. Its verdict usually has all the help it needs."""

_WHERE_IT_GOES = "Read it, and then write your own. To copy it, replace whole lines, and keep the indentation."
_WHERE_A_STAGE_GOES = "This belongs inside your class, with its indentation. Delete what you have under the same names."
_ONE_OF_MANY = "Yours has passed, so it does not have to look like this."


def with_a_way_out(verdict: Verdict, exercise: object, answer: Any) -> Verdict:
    """Count a wrong answer. Return the verdict with our answer, if it is time for that and the notebook may show it."""
    task = task_of(exercise)
    if task is None or not task.is_ours:
        return verdict
    if task.is_challenge and not verdict.passed:  # it is there to show who can do it without our code
        return verdict
    failed_stage: int = getattr(verdict, "failed_stage", 0)
    stage: int = failed_stage or getattr(verdict, "stages_passed", 0)
    part = f"{task.name} {stage}" if task.is_capstone else task.name
    has_passed = not failed_stage if task.is_capstone else verdict.passed
    if verdict.is_reminder and not task.is_capstone:  # an empty draft is no attempt
        return verdict
    if not has_passed:
        memory.wrong_answers.setdefault(part, set()).add(fingerprint(answer))
    needed = ATTEMPTS_WITH_AN_ERROR if stops_with_an_error(verdict) else ATTEMPTS
    is_time = has_passed or len(memory.wrong_answers[part]) >= needed
    reasons = folder_of(task.lesson).read("solutions.toml")["why"]
    if not (is_time and part in reasons and may_offer_an_answer(task)):
        return verdict
    if not task.is_capstone:
        memory.offered.update(getattr(exercise, "missing", [task.defines]))
    elif verdict.passed:
        memory.offered.update(OF_THE_CAPSTONE)
    if task.is_capstone:
        code = textwrap.indent(code_of_stage(task.solution, stage), "    ")
    else:
        code = textwrap.indent(task.solution, _indentation_in(answer))
    return verdict._showing(way_out=_offer(code, stage, reasons[part], has_passed))


def fingerprint(answer: Any) -> Hashable:
    """Return what two answers share if they differ only in comments and layout."""
    code = student_code(answer)
    functions = frozenset(
        (each.co_code, each.co_names, repr([value for value in each.co_consts if not isinstance(value, CodeType)]))
        for each in code.codes.values()
    )
    settings = vars(answer).items() if isinstance(answer, type) else ()  # such as a page's `persistent`
    texts = (repr(value) for name, value in settings if isinstance(value, str | tuple | list | set) and name[0] != "_")
    return functions, tuple(texts)


def _indentation_in(answer: Any) -> str:
    """Return the indentation of the lines between the marks in the student's cell, or '' if the marks are gone."""
    files = {code.co_filename for code in student_code(answer).codes.values()}
    lines = (line for file in sorted(files) for line in linecache.getlines(file))
    return next((line.partition("#")[0] for line in lines if line.strip() == BEGIN), "")


def _offer(code: str, stage: int, reason: str, has_passed: bool) -> str:
    """Return the folded HTML. `stage` is 0, except in the capstone."""
    which = f" to stage {stage}" if stage else ""
    title = f"Compare with our answer{which}" if has_passed else f"Stuck? Show one right answer{which}"
    where = _WHERE_A_STAGE_GOES if stage else _WHERE_IT_GOES
    style = f"font:{CODE_FONT};font-size:12px;line-height:1.45;margin-top:8px"
    listing = f'<div class="mathjax_ignore" translate="no" style="{style}">{code_as_html(code.rstrip())}</div>'
    content = (
        paragraph(marked_up(reason)) + listing + paragraph(marked_up(_ONE_OF_MANY if has_passed else where), "quiet")
    )
    return with_inline_styles(element("div", "case", folded(title, content)))


def code_of_stage(page: str, stage: int) -> str:
    """Return the part of our page that a stage of the capstone asks for, with all helpers that it uses."""
    from raft_lab.course.capstone.stages import STAGES  # other checks need not load the capstone

    [raft] = [node for node in ast.parse(page).body if isinstance(node, ast.ClassDef)]
    members = {_name_of(node): node for node in raft.body}
    wanted = list(STAGES[stage - 1].needs)
    for name in wanted:  # it grows by the helpers
        used = (part for part in ast.walk(members[name]) if isinstance(part, ast.Attribute))
        on_self = [part.attr for part in used if ast.unparse(part.value) == "self" and part.attr in members]
        wanted += [helper for helper in dict.fromkeys(on_self) if helper not in wanted]
    return "\n\n".join(_source_of(members[name], page) for name in wanted)


def _name_of(node: ast.stmt) -> str:
    return ast.unparse(node.targets[0]) if isinstance(node, ast.Assign) else getattr(node, "name", "")


def _source_of(node: ast.stmt, page: str) -> str:
    first = min(part.lineno for part in (node, *getattr(node, "decorator_list", ())))
    return textwrap.dedent("\n".join(page.splitlines()[first - 1 : node.end_lineno]))
