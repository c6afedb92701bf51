"""Choose the fact that a caption tells, and the text in captions.toml that fits it."""

import re
import string
import tomllib
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from raft_lab.sim.narration.wording import Fact, gap_text

MAX_HEADLINE_CHARS = 54  # a longer text is used only if it is the last alternative
MAX_REASON_CHARS = 120
_MAX_FALLBACK_CHARS = 160  # only very long names make a last alternative longer than this


class Caption(NamedTuple):
    """What stands under the picture of a step.

    Attributes:
        headline: what happened, in a few words.
        reason: why, or what it means.
    """

    headline: str
    reason: str


class Text(NamedTuple):
    """One alternative for a headline or a reason.

    Attributes:
        template: the words, with gaps such as `{term}`.
        gaps: the names of these gaps.
        condition: the kind of fact or the detail that it needs, or ''.
    """

    template: str
    gaps: tuple[str, ...]
    condition: str


def _alternatives(written: Any) -> tuple[Text, ...]:
    texts = []
    for one in written if isinstance(written, list) else [written]:
        template, condition = (one, "") if isinstance(one, str) else (one["text"], one["if"])
        gaps = tuple(name for _, name, _, _ in string.Formatter().parse(template) if name)
        texts.append(Text(template, gaps, condition))
    return tuple(texts)


_TABLES = tomllib.loads(Path(__file__).with_name("captions.toml").read_text(encoding="utf-8"))
HEADLINES = {kind: _alternatives(table["headline"]) for kind, table in _TABLES.items()}
REASONS = {kind: _alternatives(table["reason"]) for kind, table in _TABLES.items()}
_RANKS = {kind: rank for rank, kind in enumerate(_TABLES)}
_APOSTROPHE = re.compile(r"(?<=\w)'(?=s\b)")


def leading_fact(facts: Sequence[Fact]) -> Fact | None:
    """Return the most important of these facts, or None if none of them can have a caption."""
    return min((fact for fact in facts if fact.kind in _RANKS), key=lambda fact: _RANKS[fact.kind], default=None)


def caption_of(lead: Fact, facts: Sequence[Fact] = (), details: object = None) -> Caption:
    """Return the caption for the fact `lead`. The step's other `facts` and the attributes of `details` fill gaps."""
    by_kind = {fact.kind: fact for fact in facts}
    return Caption(
        _first_that_fits(HEADLINES[lead.kind], MAX_HEADLINE_CHARS, lead, by_kind, details),
        _first_that_fits(REASONS[lead.kind], MAX_REASON_CHARS, lead, by_kind, details),
    )


def during(condition: Caption, step: Caption) -> Caption:
    """Return the caption for a step in a lasting condition. Its reason tells the step, so that each one looks new."""
    whole = f"{step.headline} {step.reason}"
    return Caption(condition.headline, whole if len(whole) <= MAX_REASON_CHARS else step.headline)


def with_curly_apostrophes(words: str) -> str:
    """Return "S1’s" for "S1's". Quotation marks stay as they are."""
    return _APOSTROPHE.sub("’", words)


def _first_that_fits(
    texts: Sequence[Text], longest: int, lead: Fact, facts: Mapping[str, Fact], details: object
) -> str:
    words = ""
    for text in texts:
        data = {"server": lead.server, **lead.data}
        if text.condition in facts:
            data |= facts[text.condition].data
        elif text.condition and not _value(text.condition, data, details):
            continue
        values = {gap: _value(gap, data, details) for gap in text.gaps}
        if any(value is None or value == "" for value in values.values()):
            continue
        words = with_curly_apostrophes(text.template.format_map(values))
        if len(words) <= longest:
            return words
    return words if len(words) <= _MAX_FALLBACK_CHARS else f"{words[:_MAX_FALLBACK_CHARS]}…"


def _value(name: str, data: Mapping[str, Any], details: object) -> object:
    return gap_text(data[name] if name in data else getattr(details, name, None))
