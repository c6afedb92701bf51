"""What the card says, as read from card.toml."""

import functools
import tomllib
from pathlib import Path
from typing import Any

from raft_lab.base.values import Value
from raft_lab.course.clauses.catalogue import CourseRule, course_rules


class CardRule(Value):
    """One of the card's rules.

    Attributes:
        number: its number on the card. The lessons use only its name.
        role: who obeys it. This is the heading of its column.
        name: its name.
        short: the rule in the few words that fit on the card.
        exact: the rule in full.
        question: what the card shows until the student has found the rule.
        section: where the Raft paper states it.
        lesson: the number of the lesson that states it, with two digits.
        tick: the name of the task in that lesson that puts it on the student's card.
        keeps: the promise that it helps to keep, or '' if the rule is only needed for progress.
        switch: the name in `RULES` that turns off the rule or a part of it, or '' if there is none.
    """

    number: int
    role: str
    name: str
    short: str
    exact: str
    question: str
    section: str
    lesson: str
    tick: str
    keeps: str = ""
    switch: str = ""


class Promise(Value):
    """One of the five safety properties in Figure 3 of the Raft paper.

    Attributes:
        name: its name, in the paper and in `INVARIANTS`.
        short: the property in the few words that fit on the card.
        exact: the property in full.
        why: the idea of its proof.
        section: where the paper explains it.
        rules: the numbers of the rules that its proof uses.
        builds_on: the earlier property that its proof uses, or ''.
    """

    name: str
    short: str
    exact: str
    why: str
    section: str
    rules: tuple[int, ...]
    builds_on: str = ""

    @property
    def rests_on(self) -> str:
        """What its proof uses, in words."""
        rules = f"rules {', '.join(map(str, self.rules))}"
        return f"{self.builds_on} and {rules}" if self.builds_on else rules


class CardContents(Value):
    """Everything on the card.

    Attributes:
        may_go_wrong: the failures that Raft tolerates.
        may_not: the failures that it does not.
        rules: the rules, in the order of their numbers.
        promises: the properties. Each comes after the one that it builds on.
        consistency: what they add up to for a client.
        progress: when the cluster can serve clients.
    """

    may_go_wrong: str
    may_not: str
    rules: tuple[CardRule, ...]
    promises: tuple[Promise, ...]
    consistency: str
    progress: str


@functools.cache
def contents() -> CardContents:
    """Return everything on the card."""
    table = tomllib.loads(Path(__file__).with_name("card.toml").read_text(encoding="utf-8"))
    taught = {rule.name: rule for rule in course_rules()}
    rules = tuple(_card_rule(fields, taught[fields["name"]]) for fields in table.pop("rules"))
    promises = tuple(Promise(rules=tuple(promise.pop("rules")), **promise) for promise in table.pop("promises"))
    return CardContents(rules=rules, promises=promises, **table)


def _card_rule(fields: dict[str, Any], taught: CourseRule) -> CardRule:
    struck = taught.clauses[0].struck
    switch = struck if isinstance(struck, str) else ""
    return CardRule(exact=taught.text, lesson=taught.lesson, switch=switch, **fields)
