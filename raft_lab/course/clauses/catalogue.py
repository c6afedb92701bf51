"""All rules of the course, with their clauses and the runs of those."""

import functools
from typing import NamedTuple

from raft_lab.course.clauses.clause import Clause
from raft_lab.course.folders import folder_of
from raft_lab.sim.switches import names


class CourseRule(names.RuleText):
    """A rule whose clauses have their runs. These are imported only when they are needed."""

    @property
    def clauses(self) -> tuple[Clause, ...]:
        """The clauses that the lesson argues for. The harm of the first is that of `without`."""
        clauses: tuple[Clause, ...] = folder_of(self.lesson).load(f"clauses.{self.runs}").CLAUSES
        return clauses


class Named(NamedTuple):
    """What a name stands for: a rule, and perhaps one of its clauses."""

    rule: CourseRule
    clause: Clause | None = None


@functools.cache
def course_rules() -> tuple[CourseRule, ...]:
    """Return all rules, in the order of the course."""
    return tuple(CourseRule(**vars(text)) for text in names.rule_texts())


def find(name: str) -> Named | None:
    """Return the rule or the clause with this name, or None."""
    whole = names.find(name)
    found = whole or names.find(name.partition(":")[0])
    if found is None:
        return None
    rule = course_rules()[names.rule_texts().index(found.rule)]
    if whole and whole.clause is None:
        return Named(rule)
    return next((Named(rule, clause) for clause in rule.clauses if names.is_name_of(name, rule, clause)), None)
