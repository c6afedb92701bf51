"""The words of the tricks and of the proof, as read from proof.toml. Rules have their numbers from the rule card."""

import functools
import tomllib
from pathlib import Path
from typing import NamedTuple


class Insight(NamedTuple):
    """What the student knows once a group of tricks has failed.

    Attributes:
        goal: the name of its tick in outline.toml.
        question: the group's heading until then.
        answer: its heading afterwards.
    """

    goal: str
    question: str
    answer: str


class Trick(NamedTuple):
    """An attempt to elect S5 without Ben's order.

    Attributes:
        name: the name of its script.
        goal: that of its `Insight`.
        title: the trick in a few words.
        rule: the rule that stops it.
        switch: what is switched off to let it work: that rule, or a part of it.
        others: why each of the other offered rules does not stop it. No rule that helps to stop it may be offered.
        before: the caption's `headline` and `reason` before the trick, and what `noor` says.
        stopped: the same at the end of the run with all rules.
        harm: how the trick works without the rule.
    """

    name: str
    goal: str
    title: str
    rule: int
    switch: str
    others: dict[str, str]
    before: dict[str, str]
    stopped: dict[str, str]
    harm: str


class ProofLine(NamedTuple):
    """A line of the proof.

    Attributes:
        name: what other lines call it.
        claim: what it says.
        why: its argument.
        after: the lines that must come before it, each with the reason.
        needs: the rules that the student must give it, each with a question that leads there.
        allows: other rules that play a part in it, and are accepted, too.
        subject: what it is about, for a student who has chosen any other rule.
    """

    name: str
    claim: str
    why: str
    after: dict[str, str]
    needs: dict[str, str]
    allows: list[int]
    subject: str


class ProofContents(NamedTuple):
    """Everything in proof.toml.

    Attributes:
        findings: the groups of tricks.
        tricks: the tricks, in the order in which Noor tries them.
        lines: the lines, in the order of the lesson's text.
    """

    findings: list[Insight]
    tricks: list[Trick]
    lines: list[ProofLine]


@functools.cache
def contents() -> ProofContents:
    """Return everything in proof.toml."""
    table = tomllib.loads(Path(__file__).with_name("proof.toml").read_text(encoding="utf-8"))
    return ProofContents(
        [Insight(**finding) for finding in table["findings"]],
        [Trick(**trick) for trick in table["tricks"]],
        [ProofLine(**line) for line in table["lines"]],
    )
