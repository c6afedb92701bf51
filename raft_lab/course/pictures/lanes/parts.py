"""What can be drawn on the lanes. Lanes are given by name, and times in the unit of the scene's axis.

A part may begin before the axis or end after it. The picture cuts it off, and finds the places for all words.
`str(part)` is what screen readers hear. It is empty for a part that only decorates.
"""

from collections.abc import Sequence
from dataclasses import KW_ONLY, dataclass
from typing import Literal

from raft_lab.view.payload import Json

Hue = int | str
"""A colour of `theme.css`: a term minus 1, or "pod-0" to "pod-2", or "none"."""


@dataclass(frozen=True)
class Bar:
    """A state of a lane, such as "leads". Only a "solid" bar has a hue. The note is left out where it does not fit.

    Attributes:
        entries: the end of the server's log, from `encode_entry`.
        is_committed: whether the server knows these entries to be committed.
    """

    lane: str
    begin: float
    end: float
    look: Literal["solid", "outline", "dark", "off", "harmful", "saving"]
    words: str = ""
    _: KW_ONLY
    note: str = ""
    hue: Hue = "none"
    has_crown: bool = False
    is_large: bool = False
    entries: Sequence[Json] = ()
    is_committed: bool = False

    def __str__(self) -> str:
        log = f"has {_named(self.entries)}, {'committed' if self.is_committed else 'pending'}" if self.entries else ""
        return _said_of(self.lane, log, self.words or ("leads" if self.has_crown else ""), self.note)


@dataclass(frozen=True)
class Timer:
    """A wedge whose height is the time left until `due`. With `shows_due`, a dashed line goes on from an early end."""

    lane: str
    begin: float
    end: float
    due: float
    words: str = ""
    _: KW_ONLY
    note: str = ""
    hue: Hue = "none"
    shows_due: bool = False

    def __str__(self) -> str:
        return _said_of(self.lane, self.words, self.note)


@dataclass(frozen=True)
class Tear:
    """A cut in the network between a lane and the next one, which is `towards`. It lasts until the axis ends."""

    lane: str
    towards: str
    begin: float
    words: str = ""

    def __str__(self) -> str:
        return f"{self.words or f'{self.lane} cannot reach {self.towards}'}."


@dataclass(frozen=True)
class Fence:
    """A fence on top of a lane. It lasts until the axis ends."""

    lane: str
    begin: float
    words: str

    def __str__(self) -> str:
        return _said_of(self.lane, self.words)


@dataclass(frozen=True)
class Message:
    """An arrow from one lane to another. Screen readers skip it if there is nothing to say about it.

    Attributes:
        look: a "dragged" message has the colour of the handle, which moves it.
        fate: a "lost" message ends in a cross, and a "bounced" one at a fence. The others get a sign at their tip.
        verdict: what the receiver makes of it, such as "too old".
        seat: the number on the ticket that bounces off.
        entries: those that ride on the arrow, from `encode_entry`.
        spoken: what screen readers hear in place of words, if the eye knows the arrow without them.
        brief: what a phone shows if the words find no place close to the arrow.
    """

    sender: str
    receiver: str
    begin: float
    end: float
    words: str = ""
    look: Literal["faint", "plain", "dragged", "bold", "harmful"] = "plain"
    _: KW_ONLY
    fate: Literal["", "lost", "bounced", "refused", "accepted"] = ""
    verdict: str = ""
    seat: str = ""
    entries: Sequence[Json] = ()
    spoken: str = ""
    brief: str = ""

    def __str__(self) -> str:
        words, outcome = self.words or self.spoken or _named(self.entries), self.verdict or self.fate
        return _said_of(f"{self.sender} to {self.receiver}", words, outcome and f"({outcome})", separator=" ")


@dataclass(frozen=True)
class Mark:
    """An event on a lane: a slip with a customer's face, a ticket and words, or a dot on the lane's upper edge.

    Attributes:
        anchor: which part of the slip is at the time `begin`.
    """

    lane: str
    begin: float
    words: str = ""
    _: KW_ONLY
    note: str = ""
    face: str = ""
    seat: str = ""
    look: Literal["slip", "harmful", "dot"] = "slip"
    anchor: Literal["start", "middle", "end"] = "start"

    def __str__(self) -> str:
        return _said_of(self.lane, self.face, self.seat and f"seat {self.seat}", self.words, self.note)


@dataclass(frozen=True)
class Band:
    """A stretch of time that concerns all lanes, such as "both lead"."""

    begin: float
    end: float
    words: str = ""

    def __str__(self) -> str:
        return _said_of("For a while", self.words)


Part = Bar | Timer | Tear | Fence | Message | Mark | Band


def _named(entries: Sequence[Json]) -> str:
    return " and ".join(f"{entry['customer']}’s order" if "customer" in entry else "a no-op" for entry in entries)


def _said_of(subject: str, *phrases: str, separator: str = ", ") -> str:
    said = separator.join(phrase for phrase in phrases if phrase)
    if not said:
        return ""
    has_full_stop = said.rstrip("”").endswith((".", "?", "!"))
    return f"{subject}: {said}" if has_full_stop else f"{subject}: {said}."
