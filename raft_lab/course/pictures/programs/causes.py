"""Answer "Why?" for a function that has many right outcomes, so that none of ours can be compared with it.

The check names the line that did the harm, such as the one with a request. One answer marks that line and those from
which its values come. Another marks the condition that let it run, and the lines behind that. If a value is old, one
more marks the condition that has kept its line from running again. No line is called wrong.
"""

import ast
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import batched, islice, zip_longest
from typing import Any, NamedTuple

from raft_lab.base.words import names
from raft_lab.course.pictures.programs.run import ProgramStep
from raft_lab.course.pictures.programs.setters import lines_behind
from raft_lab.guard.tracing.listing import Lines, lines_of
from raft_lab.guard.tracing.trace import Call, Trace, Visit
from raft_lab.sim.why.cause import BADGES, Cause, MarkedLine

_MOST_ANSWERS = 4


class NumberedStep(NamedTuple):
    """The `step` of a cause: its number, counted from 1, its caption, and its lines."""

    id: int
    caption: str
    visits: tuple[Visit, ...]


class _Answer(NamedTuple):
    lines: list[Visit]
    fact: str


def why_it_ran(
    steps: Sequence[ProgramStep],
    index: int,
    line: Visit,
    words: str,
    *,
    part: ast.AST | None = None,
    begins_with_the_condition: bool = False,
) -> Cause:
    """Return the lines that decided what a line did.

    Args:
        steps: those of the run.
        index: that of the step in which the line ran.
        line: the line that did the harm.
        words: what it did, as a part of a sentence.
        part: the part of the line that matters, if only one does.
        begins_with_the_condition: whether it matters more that the line ran than which values it had.
    """
    role = f"was {str(line.truth).lower()}" if is_a_decision(line) else "did that"
    groups = [_answers(line, lines_behind(line, part), role)]
    for condition in conditions_of(line)[:2]:
        role = f"was {str(condition.truth).lower()}, which let line {line.number} run"
        groups.append(_answers(condition, lines_behind(condition), role))
    if begins_with_the_condition:
        groups[:2] = reversed(groups[:2])
    answers = [answer for rank in zip_longest(*groups) for answer in rank if answer]
    answers[1:1] = islice(_about_old_values(answers[0].lines), 1)
    first, *others = (
        replace(_cause(steps, index, words, fact), lines=tuple(MarkedLine(each, each.number) for each in lines))
        for lines, fact in answers[:_MOST_ANSWERS]
    )
    return replace(first, others=tuple(others))


def why_in_the_function(steps: Sequence[ProgramStep], index: int, call: Call, words: str, fact: str) -> Cause:
    """Return an answer that marks a whole function, because none of its lines stands out."""
    return replace(_cause(steps, index, words, fact), method=call)


def conditions_of(line: Visit) -> list[Visit]:
    """Return the conditions of the present round that contain a line or could have skipped it, the nearest first."""
    found = []
    for each in (line, *line.call.callers()):
        loops = [one.index for one in each.controls() if isinstance(one.node, ast.While | ast.For)]
        round_began = min(loops, default=0)
        found += [one for one in each.controls() if one.call is each.call and one.index >= round_began]
    return [each for each in found if is_a_decision(each)]


def is_a_decision(line: Visit) -> bool:
    """Return whether a line is an `if` or a `while` that could have gone either way."""
    node = line.node
    return isinstance(node, ast.If | ast.While) and line.truth is not None and not isinstance(node.test, ast.Constant)


def listing_of(cause: Cause) -> Lines:
    """Return the lines that the workbench shows together with a cause."""
    step: Any = cause.step
    shown = {visit.node: visit for visit in (*step.visits, *(line.visit for line in cause.lines))}
    visits = sorted(shown.values(), key=lambda visit: visit.index)
    calls = dict.fromkeys(visit.call for visit in visits)
    parts = [replace(call, visits=[visit for visit in visits if visit.call is call]) for call in calls]
    return lines_of(Trace(parts, visits))


def _cause(steps: Sequence[ProgramStep], index: int, words: str, fact: str) -> Cause:
    turn = steps[index].turn
    step: Any = NumberedStep(index + 1, steps[index].caption, turn.visits)
    return Cause(step, words, fact=fact, trace=turn.trace or Trace())


def _about_old_values(lines: list[Visit]) -> Iterator[_Answer]:
    """Yield the conditions that have skipped one of these lines since it ran, and before the last of them ran."""
    now = max(line.index for line in lines)
    for line in lines:
        later = [each for each in line.call.visits if line.index < each.index < now]
        if any(each.node is line.node for each in later):
            continue
        for each in reversed(later):
            if isinstance(each.node, ast.If) and is_a_decision(each):
                skipped = each.node.orelse if each.truth else each.node.body
                if any(part is line.node for statement in skipped for part in ast.walk(statement)):
                    truth = str(each.truth).lower()
                    yield _Answer([each], f"The condition in ① was {truth}, so line {line.number} did not run again.")
                    break


def _answers(line: Visit, behind: list[Visit], role: str) -> Iterator[_Answer]:
    """Yield a line together with the nearest of those behind it, and then the others."""
    nearest, further = behind[: len(BADGES) - 1], behind[len(BADGES) - 1 :]
    lines = sorted([line, *nearest], key=lambda each: each.number)
    badges = [BADGES[place] for place, each in enumerate(lines) if each is not line]
    origin = f" Its values depend on {names(badges)}." if badges else ""
    subject = "The condition in" if is_a_decision(line) else "The line"
    yield _Answer(lines, f"{subject} {BADGES[lines.index(line)]} {role}.{origin}")
    for some in batched(further, len(BADGES), strict=False):
        fact = f"The values in line {line.number} also depend on {names(list(BADGES[: len(some)]))}."
        yield _Answer(sorted(some, key=lambda each: each.number), fact)
