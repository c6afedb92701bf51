"""The words of the tricks and the proofs, as read from proof.toml. Rules have their numbers from the rule card."""

import functools
import tomllib
from pathlib import Path
from typing import Any, NamedTuple

_Table = dict[str, Any]


class Insight(NamedTuple):
    """What the student knows once a group of tricks has failed.

    Attributes:
        goal: the name of its tick in lesson.toml.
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
    """A line of the proof of Leader Completeness.

    Attributes:
        name: what other lines call it.
        claim: what it says.
        why: the parts of its argument.
        after: the lines that must come before it, each with the reason.
        needs: the rules that the student must give it, each with a question that leads there.
        allows: other rules that play a part in it, and are accepted, too.
        subject: what it is about, for a student who has chosen any other rule.
    """

    name: str
    claim: str
    why: list[str]
    after: dict[str, str]
    needs: dict[str, str]
    allows: list[int]
    subject: str


class ProofContents(NamedTuple):
    """What lesson 13 takes from proof.toml.

    Attributes:
        findings: the groups of tricks.
        tricks: the tricks, in the order in which Noor tries them.
        lines: the lines, in the order of the lesson's text.
    """

    findings: list[Insight]
    tricks: list[Trick]
    lines: list[ProofLine]


class ProofExample(NamedTuple):
    """What the picture shows beside one part of an argument.

    Attributes:
        moment: the name of a step of the run in `illustrated.py`.
        headline: the caption's headline.
        reason: the rest of the caption. The proof must be complete without it, because a still shows only the first.
        entries: the indexes of the marked entries, by server.
        labels: what the proof calls a server, by its name.
    """

    moment: str
    headline: str
    reason: str
    entries: dict[str, list[int]]
    labels: dict[str, str] | None = None


class IllustratedProof(NamedTuple):
    """A proof that is shown beside the logs of a run.

    Attributes:
        name: the property that it proves.
        question: the picture's heading.
        lines: each claim, with the parts of its argument.
        examples: one for each of those parts.
    """

    name: str
    question: str
    lines: dict[str, list[str]]
    examples: list[ProofExample]


@functools.cache
def contents() -> ProofContents:
    """Return the tricks and the proof of lesson 13."""
    return ProofContents(
        [Insight(**finding) for finding in _table()["findings"]],
        [Trick(**trick) for trick in _table()["tricks"]],
        [ProofLine(**line) for line in _lines_about(entry="Ben’s order", term="T")],
    )


def log_matching() -> IllustratedProof:
    """Return the proof of Log Matching."""
    return _illustrated(**_table()["matching"])


def leader_completeness() -> IllustratedProof:
    """Return the proof of Leader Completeness for the no-op of Figure 8."""
    return _illustrated(**_table()["completeness"], lines=_lines_about(entry="the no-op", term="4"))


def _illustrated(name: str, question: str, lines: list[_Table], examples: list[_Table]) -> IllustratedProof:
    arguments = {line["claim"]: line["why"] for line in lines}
    return IllustratedProof(name, question, arguments, [ProofExample(**example) for example in examples])


def _lines_about(**words: str) -> list[_Table]:
    return [
        line | {"claim": line["claim"].format(**words), "why": [part.format(**words) for part in line["why"]]}
        for line in _table()["lines"]
    ]


@functools.cache
def _table() -> _Table:
    return tomllib.loads(Path(__file__).with_name("proof.toml").read_text(encoding="utf-8"))
