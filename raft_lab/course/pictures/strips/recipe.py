"""The line below a clause's strip, with which the reader goes on alone."""

import json
from typing import NamedTuple

from raft_lab.course.clauses.catalogue import CourseRule
from raft_lab.course.clauses.clause import Clause
from raft_lab.course.clauses.script import ClauseScript
from raft_lab.sim.switches.clause_text import Line, Part


class Recipe(NamedTuple):
    """A few `words`, and perhaps some `code`. That opens a lab, unless it replaces `old_code` in a client."""

    words: str
    code: str = ""
    old_code: str = ""

    def __str__(self) -> str:
        change = f"{self.old_code} becomes {self.code}" if self.old_code else self.code
        return f"{self.words} {change}".strip()


def has_pods(clause: Clause) -> bool:
    """Return whether the pods' lab can show a clause's run."""
    return isinstance(clause.struck, Line) and clause.struck.starts_the_pods


def has_shop(clause: Clause) -> bool:
    """Return whether a cluster's lab can show a clause's run. It has no web page, no workers and no printer."""
    return clause.director is ClauseScript


def recipe_for(rule: CourseRule, clause: Clause) -> Recipe:
    """Return the line below a clause's strip."""
    change = clause.struck
    if isinstance(change, Part):
        return Recipe(change.note)
    if isinstance(change, Line) and not (has_shop(clause) or has_pods(clause)):
        return Recipe(change.where, change.struck, old_code=change.whole)
    code = _python_for(rule, clause)
    if isinstance(change, Line) and change.starts_the_pods:
        return Recipe(change.where, code)
    if isinstance(change, Line):
        return Recipe(f"{change.where} {change.struck}. To try it, copy and run this code:", code)
    if rule.is_extra:  # every cluster lacks it, so say how to turn it on
        return Recipe(
            f"rules={json.dumps(clause.setting)} turns it on. To try it without, copy and run this code:", code
        )
    return Recipe("To try it, copy and run this code:", code)


def _python_for(rule: CourseRule, clause: Clause) -> str:
    """Return the code that opens a clause's run. It needs only `course`, and overwrites no variable of a lesson."""
    name = "pods" if has_pods(clause) else "shop"
    return f'{name} = course.run_of("{rule.name_of(clause)}"); {name}.lab()'
