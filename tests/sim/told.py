"""Say what a step should tell, without quoting its words: `S2.votes(candidate="S1").headline`.

A test names the server, the kind of fact and the value of each gap. The words come from wording.toml and captions.toml,
so they can change while the test stays as it is.
"""

import re
import tomllib
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from types import SimpleNamespace

from raft_lab.sim import narration
from raft_lab.sim.narration.wording import OPENING, WORDS, Fact, gap_text, tell

GAP = re.compile(r"\{([\w.]+)\}")
ROOM = {"headline": 54, "reason": 120}


@cache
def _tables(file: str) -> dict:
    return tomllib.loads((Path(narration.__file__).parent / file).read_text(encoding="utf-8"))


def wording_tables() -> dict:
    return _tables("wording.toml")


def caption_tables() -> dict:
    return _tables("captions/captions.toml")


def alternatives(kind: str, part: str) -> list[tuple[str, str]]:
    """Return the condition and the template of each alternative for a "headline" or a "reason"."""
    written = caption_tables()[kind][part]
    texts = written if isinstance(written, list) else [written]
    return [("", text) if isinstance(text, str) else (text["if"], text["text"]) for text in texts]


def with_curly_apostrophes(words: str) -> str:
    return re.sub(r"(?<=[\w}])'s\b", "’s", words)


@dataclass(frozen=True)
class Told:
    """A fact that a test expects.

    Attributes:
        kind: its key in the TOML files.
        values: what fills its gaps.
        when: the `if` of the caption's alternative, or ''.
    """

    kind: str
    values: dict[str, object]
    when: str

    @property
    def text(self) -> str:
        """The full text of a step that tells only this."""
        return in_words(self)

    @property
    def phrase(self) -> str:
        """This fact's part of a longer text."""
        return WORDS[self.kind].template.format_map(self.values)

    @property
    def headline(self) -> str:
        return self._filled("headline")

    @property
    def reason(self) -> str:
        return self._filled("reason")

    @property
    def caption(self) -> str:
        return f"{self.headline} | {self.reason}"

    def is_in(self, sentence) -> bool:
        """Return whether a step's sentence states this fact. Values that the test leaves out may be anything."""
        stated = ({"server": fact.server, **fact.data} for fact in sentence.facts if fact.kind == self.kind)
        return any(all(str(gap_text(data[gap])) == str(value) for gap, value in self.values.items()) for data in stated)

    def _filled(self, part: str) -> str:
        """Return the first alternative for which the test gives all values, and for which there is room."""
        conditions = {condition for either in ROOM for condition, _ in alternatives(self.kind, either)}
        assert self.when in conditions, f"[{self.kind}] has no alternative with if = {self.when!r}."
        texts = alternatives(self.kind, part)
        wanted = self.when if self.when in dict(texts) else ""
        filled = [
            with_curly_apostrophes(template.format_map(self.values))
            for condition, template in texts
            if condition == wanted and set(GAP.findall(template)) <= self.values.keys()
        ]
        assert filled, f"The {part} of [{self.kind}] needs more values than {self.values}."
        return next((words for words in filled if len(words) <= ROOM[part]), filled[-1])


@dataclass(frozen=True)
class About:
    """A server. Each kind of fact is one of its methods."""

    server: str

    def __getattr__(self, kind: str) -> Callable[..., Told]:
        if kind not in WORDS and kind not in caption_tables():
            raise AttributeError(f"The narration has no fact of the kind {kind!r}.")
        return lambda when="", **values: Told(kind, {"server": self.server, **values}, when)

    def message(self, key: str, **fields: object) -> str:
        """Return what sentences call a message from this server."""
        return wording_tables()["names"][key].format(m=SimpleNamespace(src=self.server, **fields))


S1, S2, S3, S4, S5 = (About(f"S{number}") for number in range(1, 6))
CLUSTER = About("")  # for facts about the network, the time or the whole run


def in_words(*facts: Told) -> str:
    """Return the full text of a step that tells these facts."""

    def as_fact(told: Told) -> Fact:
        data = dict(told.values)
        return Fact(told.kind, data.pop("server"), data)

    return tell([as_fact(told) for told in facts]).text


def opens(key: str, **values: object) -> str:
    """Return a part of the text with which a run begins."""
    return OPENING[key].format_map(values)


def rule_behind(kind: str, variant: str = "rule", **quorums: str) -> str:
    """Return the rule that explains a kind of fact. The other variants are "in_paxos" and "with_quorums"."""
    return getattr(WORDS[kind], variant).format_map(quorums)


def kinds(sentence) -> list[str]:
    return [fact.kind for fact in sentence.facts]
