"""The words of the explanations: narrator.py finds the facts, and wording.toml says how to express each one.

A step can involve several rules. The one that comes first in wording.toml is shown.
"""

import re
import tomllib
from collections.abc import Mapping, Sequence
from dataclasses import field
from pathlib import Path
from typing import Any, NamedTuple

from raft_lab.base.values import Value
from raft_lab.base.words import names
from raft_lab.raft import messages as rpc


class Entries(NamedTuple):
    """A range of log entries, first and last included."""

    first: int
    last: int

    def __str__(self) -> str:
        between = "and" if self.last == self.first + 1 else "to"
        return f"entry {self.first}" if self.first == self.last else f"entries {self.first} {between} {self.last}"


class Fact(Value):
    """Something that is true of a step."""

    kind: str  # which row of `WORDS` expresses it
    server: str = ""  # the server that it is about, or ''
    data: Mapping[str, Any] = field(default_factory=dict)  # the values that the row's text mentions

    @property
    def text(self) -> str:
        sets = {name: names(sorted(v)) or "none of them" for name, v in self.data.items() if isinstance(v, frozenset)}
        return WORDS[self.kind][0].format(server=self.server, **{**self.data, **sets})


class Sentence(Value):
    """An explanation: what happened, the rule behind it, where that is stated, and the facts in it."""

    text: str
    rule: str = ""
    section: str = ""
    facts: tuple[Fact, ...] = ()

    def __str__(self) -> str:
        return self.text


def tell(facts: Sequence[Fact]) -> Sentence:
    """Put facts into words. Neighbors about the same server share a sentence."""
    sentences: list[str] = []
    subject, phrases = "", list[str]()

    def finish() -> None:
        if phrases:
            if len(phrases) > 1 and re.search(",| and | because ", phrases[-2]):
                phrases[-2] += ","
            sentences.append(f"{subject} {names(phrases)}.")
            phrases.clear()

    for fact in facts:
        text = fact.text
        if not WORDS[fact.kind][0][0].islower():
            finish()
            sentences.append(text if text[-1] in ".!?" else f"{text}.")
        elif phrases and text.startswith(("because ", "although ", "so ")):
            phrases[-1] += f"{'' if text.startswith('because') else ','} {text}"
        else:
            if fact.server != subject:
                finish()
            subject = fact.server
            phrases.append(text)
    finish()
    kinds = {fact.kind for fact in facts}
    rules = ((rule, place) for kind, (_, rule, place) in WORDS.items() if rule and kind in kinds)
    rule, section = next(rules, ("", ""))
    return Sentence(" ".join(sentences), rule, section, tuple(facts))


def entries_text(count: int) -> str:
    """Return `1 entry`, `2 entries`."""
    return "1 entry" if count == 1 else f"{count} entries"


def shortened(text: str) -> str:
    """Shorten long quoted values, so that readers can still see what the command is and where it goes."""
    text = re.sub(r"(\S{24})\S{24,}", r"\1…", re.sub(r"'([^']{24})[^']{24,}'", r"'\1…'", text))
    return text if len(text) <= 200 else f"{text[:200]}…"


def message_text(m: rpc.Message) -> str:
    """Describe a message in one line."""
    entries = entries_text(len(m.entries)) if isinstance(m, rpc.AppendEntries) else ""
    return _LINES[_kind(m)].format(m=m, entries=entries)


def message_name(m: rpc.Message) -> str:
    """Name a message in a few words, for the middle of a sentence."""
    return _NAMES[_kind(m)].format(m=m)


def _kind(m: rpc.Message) -> str:
    """Return the name of the texts for a message."""
    match m:
        case rpc.RequestVote(last_log_index=0):
            return "RequestVoteOfEmptyLog"
        case rpc.AppendEntries(entries=()):
            return "Heartbeat"
        case rpc.RequestVoteReply(vote_granted=False) | rpc.PreVoteReply(vote_granted=False):
            return type(m).__name__.replace("Reply", "Refusal")
        case rpc.AppendEntriesReply(success=False):
            return "AppendEntriesRefusal"
    return type(m).__name__


_TABLE = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
OPENING: dict[str, str] = _TABLE["opening"]
_NAMES: dict[str, str] = _TABLE["names"]
_LINES: dict[str, str] = _TABLE["lines"]
WORDS: dict[str, tuple[str, str, str]] = {
    kind: (text, group["rule"], group["place"]) for group in _TABLE["rules"] for kind, text in group["facts"].items()
}
"""For each kind of fact: its text, the rule behind it, and where that is stated."""
