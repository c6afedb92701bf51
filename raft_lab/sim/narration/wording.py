"""Put facts into words. The folder `facts` finds them, and wording.toml has a text for each kind."""

import re
import tomllib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import field
from enum import Enum
from pathlib import Path
from typing import Any, NamedTuple

from raft_lab.base.showing import Shown
from raft_lab.base.values import Value
from raft_lab.base.words import inflected, names
from raft_lab.raft import messages as rpc
from raft_lab.raft.own_messages import added_fields, is_own


class Grammar(Enum):
    """How a text fits into an explanation. The values are the names of tables in wording.toml."""

    SENTENCE = "sentences"  # stands alone: "S1's election timer runs out."
    PHRASE = "phrases"  # continues a sentence about a server: "votes for S2"
    REASON = "reasons"  # continues the phrase before it: "because S1 is the leader"
    CONCESSION = "concessions"  # does the same after a comma: "although S2's log is shorter"


class Wording(NamedTuple):
    """How one kind of fact is expressed.

    Attributes:
        template: its text, with gaps such as `{term}`.
        grammar: how the text fits into an explanation.
        rule: the rule of Raft behind the fact, or ''.
        section: where that rule is stated, or ''.
        rank: if a step involves several rules, the one with the lowest rank is shown.
        in_paxos: the rule that Paxos has instead, or None if it has the same one.
        with_quorums: the same for servers with flexible quorums.
    """

    template: str
    grammar: Grammar
    rule: str
    section: str
    rank: int
    in_paxos: str | None
    with_quorums: str | None


def _wordings(rules: list[dict[str, Any]]) -> Iterator[tuple[str, Wording]]:
    for rule in rules:
        variants = (rule.get("in_paxos"), rule.get("with_quorums"))
        for grammar in Grammar:
            for kind, template in rule.get(grammar.value, {}).items():
                yield kind, Wording(template, grammar, rule["rule"], rule["place"], rule["rank"], *variants)


_TEXTS = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
WORDS: dict[str, Wording] = dict(_wordings(_TEXTS["rules"]))  # by the kind of fact
OPENING: dict[str, str] = _TEXTS["opening"]
_MESSAGE_NAMES: dict[str, str] = _TEXTS["names"]
_MESSAGE_LINES: dict[str, str] = _TEXTS["lines"]
_TEXTS_OF_OWN: dict[str, str] = _TEXTS["own_message"]


class Entries(NamedTuple):
    """A range of log entries.

    Attributes:
        first: the index of the first entry.
        last: the index of the last entry, which is included.
    """

    first: int
    last: int

    def has(self, index: int) -> bool:
        """Return whether the entry at `index` is one of them."""
        return self.first <= index <= self.last

    def __str__(self) -> str:
        if self.last == self.first:
            return f"entry {self.first}"
        if self.last == self.first + 1:
            return f"entries {self.first} and {self.last}"
        return f"entries {self.first} to {self.last}"


class Fact(Value):
    """Something that is true of a step.

    Attributes:
        kind: the key of its text in wording.toml.
        server: the server that it is about, or ''.
        data: the values that fill the gaps in the text.
    """

    kind: str
    server: str = ""
    data: Mapping[str, Any] = field(default_factory=dict)

    @property
    def text(self) -> str:
        """The fact in words: a sentence, or a part of one."""
        gaps = {name: gap_text(value) for name, value in self.data.items()}
        return WORDS[self.kind].template.format(server=self.server, **gaps)


def gap_text(value: object) -> object:
    """Return a set of servers in words, and any other value as it is."""
    if isinstance(value, frozenset):
        return names(sorted(value)) or "none of them"
    return value


class Sentence(Value, Shown):
    """The explanation of a step. It prints as its text.

    Attributes:
        text: what happened, in one or more sentences.
        rule: the most important rule of the algorithm behind it, or ''.
        section: where that rule is stated, such as "§5.2", or ''. In a run that was read from logs, the line's place.
        facts: the facts that the text expresses.
        headline: the most important of them, in a few words.
        reason: why that happened, or what it means, in one or two short sentences.

    Example:
        >>> from raft_lab import Cluster
        >>> sentence = Cluster(3).timeout("S1").sentence
        >>> sentence.rule, sentence.section
        ('A follower starts an election if its election timer runs out before it hears from a leader.', '§5.2')
        >>> sentence.headline
        'S1 starts an election.'
    """

    text: str
    rule: str = ""
    section: str = ""
    facts: tuple[Fact, ...] = ()
    headline: str = ""
    reason: str = ""

    def __str__(self) -> str:
        return self.text


def tell(facts: Sequence[Fact]) -> Sentence:
    """Put facts into words, and choose the rule that explains them."""
    text = " ".join(_sentence(group) for group in _group_by_sentence(facts))
    shown = main_wording(facts)
    if shown is None:
        return Sentence(text, facts=tuple(facts))
    return Sentence(text, shown.rule, shown.section, tuple(facts))


def main_wording(facts: Sequence[Fact]) -> Wording | None:
    """Return the wording of the fact with the most important rule, or None if no fact has a rule."""
    with_rule = (WORDS[fact.kind] for fact in facts if WORDS[fact.kind].rule)
    return min(with_rule, key=lambda wording: wording.rank, default=None)


def _is_sentence(fact: Fact) -> bool:
    return WORDS[fact.kind].grammar is Grammar.SENTENCE


def _group_by_sentence(facts: Sequence[Fact]) -> list[list[Fact]]:
    """Group neighboring phrases and reasons about the same server, because they share a sentence."""
    groups: list[list[Fact]] = []
    for fact in facts:
        if groups and _share_a_sentence(groups[-1][-1], fact):
            groups[-1].append(fact)
        else:
            groups.append([fact])
    return groups


def _share_a_sentence(previous: Fact, fact: Fact) -> bool:
    return previous.server == fact.server and not _is_sentence(previous) and not _is_sentence(fact)


def _sentence(facts: list[Fact]) -> str:
    """Return one sentence for a group of facts, such as "S1 moves to term 2 and votes for S2."."""
    if _is_sentence(facts[0]):
        return facts[0].text
    phrases: list[str] = []
    for fact in facts:
        grammar = WORDS[fact.kind].grammar
        if phrases and grammar in (Grammar.REASON, Grammar.CONCESSION):
            separator = ", " if grammar is Grammar.CONCESSION else " "
            phrases[-1] += separator + fact.text
        else:
            phrases.append(fact.text)
    if len(phrases) > 1 and re.search(",| and | because ", phrases[-2]):
        phrases[-2] += ","  # without a comma, the final "and" would seem to continue this phrase
    return f"{facts[0].server} {names(phrases)}."


def entries_text(count: int) -> str:
    """Return `1 entry`, `2 entries`."""
    return f"{count} {inflected(count, 'entry', 'entries')}"


def shortened(text: str) -> str:
    """Shorten long values in a command, so that readers can still see what the command is and where it goes."""
    text = re.sub(r"'([^']{24})[^']{24,}'", r"'\1…'", text)  # quoted values
    text = re.sub(r"(\S{24})\S{24,}", r"\1…", text)  # words
    return text if len(text) <= 200 else f"{text[:200]}…"


def message_text(m: rpc.Message) -> str:
    """Describe a message in one line. A program's message is shown as the program wrote it."""
    if is_own(m):
        return _TEXTS_OF_OWN["line"].format(m=m, kind=type(m).__name__, content=fields_text(m))
    if line := getattr(m, "line", ""):
        return str(line)
    entries = entries_text(len(m.entries)) if isinstance(m, rpc.AppendEntries | rpc.VoteWithEntries) else ""
    return _MESSAGE_LINES[_message_key(m)].format(m=m, entries=entries)


def message_name(m: rpc.Message) -> str:
    """Name a message in a few words, for the middle of a sentence."""
    if is_own(m):
        return _TEXTS_OF_OWN["name"].format(m=m, kind=type(m).__name__)
    return _MESSAGE_NAMES[_message_key(m)].format(m=m)


def fields_text(m: rpc.Message) -> str:
    """Return the fields that a user has added to a message, such as " (rank=3)", or '' if there are none."""
    return in_brackets({name: repr(value) for name, value in added_fields(m).items()})


def in_brackets(fields: Mapping[str, str]) -> str:
    """Return names and values to append to a text, such as " (rank=3)", or '' if there are none."""
    listed = ", ".join(f"{name}={shortened(value)}" for name, value in fields.items())
    return f" ({listed})" if listed else ""


def _message_key(m: rpc.Message) -> str:
    """Return the key of a message's texts: the name of its class, unless it is a special case."""
    match m:
        case rpc.RequestVote(last_log_index=0):
            return "RequestVoteOfEmptyLog"
        case rpc.AppendEntries(entries=()):
            return "Heartbeat"
        case rpc.RequestVoteReply(vote_granted=False):
            return "RequestVoteRefusal"
        case rpc.PreVoteReply(vote_granted=False):
            return "PreVoteRefusal"
        case rpc.AppendEntriesReply(success=False):
            return "AppendEntriesRefusal"
    return type(m).__name__
