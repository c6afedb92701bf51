"""The line below a clause's strip, with which the reader goes on alone."""

import json
from typing import NamedTuple

from raft_lab.clauses.catalogue import CourseRule
from raft_lab.clauses.changes import Line, Part
from raft_lab.clauses.clause import Clause
from raft_lab.clauses.twins import play_both


class Recipe(NamedTuple):
    """How a reader can strike out a clause: a few `words`, and perhaps some `code`, which may replace `old_code`."""

    words: str
    code: str = ""
    old_code: str = ""

    def __str__(self) -> str:
        change = f"{self.old_code} becomes {self.code}" if self.old_code else self.code
        return f"{self.words} {change}".strip()


def recipe_for(rule: CourseRule, clause: Clause) -> Recipe:
    """Return the line below a clause's strip."""
    if isinstance(clause.struck, Line):
        return Recipe(clause.struck.where, clause.struck.struck, old_code=clause.struck.whole)
    if isinstance(clause.struck, Part):
        return Recipe(clause.struck.note)
    return Recipe("Turn it on:" if rule.is_extra else "Try it:", python_for(rule, clause))


def python_for(rule: CourseRule, clause: Clause) -> str:
    """Return the code for a cluster without a clause. It needs only the imports of a lesson's first cell."""
    if rule.is_extra:  # every cluster lacks it, so show how to turn it on
        return f"Cluster(3, server=Shop, rules={json.dumps(clause.setting)})"
    rest_of_the_rule = [name for name in clause.setting if name not in (*clause.needs, clause.struck)]
    is_plain_raft = clause.struck in clause.setting and not clause.needs
    rules = f"rules={json.dumps(rest_of_the_rule)}, " if rest_of_the_rule and not is_plain_raft else ""
    servers = max(len(play_both(rule, clause).whole.cluster.history[0].world.servers["S1"].configuration.voters), 3)
    return f'Cluster({servers}, server=Shop, {rules}without=["{rule.name_of(clause)}"])'
