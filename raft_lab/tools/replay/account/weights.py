"""Decide how much a line deserves a place in the report. This never changes a verdict.

The words here are common English on purpose: they must also work for lines that no reader knows.
"""

import re
from enum import IntEnum, auto


class Weight(IntEnum):
    """Why a line may be quoted. Later values matter more."""

    NONE = 0
    OTHER = auto()  # any line of a short excerpt: the user has already chosen it
    ROUTINE = auto()  # a harmless warning, or a line about a vote, a member or a start
    LEADER = auto()  # it names a leader
    SETTLED = auto()  # a known warning that is minor, or that a later line settles
    FAILURE = auto()  # it is no warning, but speaks of a failure
    CHANGE = auto()  # it speaks of a shutdown, a restart, a removal or the end of a leadership
    UNEXPLAINED = auto()  # a warning or an error that no reader explains
    TROUBLE = auto()  # a known kind of trouble that no line settles


_WORDS = {
    Weight.CHANGE: re.compile(
        r"\b(?:lost leader|leadership lost|starts to transfer leadership|step(?:ped|ping) down|newer term|forcing"
        r"|(?:received|caught|got) (?:\w+ )?signal|shutdown triggered|starting leave|(?:starting|aborting) election"
        r"|remov(?:ed|ing) member|removing server by|been (?:\w+ )?removed)"
    ),
    Weight.FAILURE: re.compile(
        r"\b(?:fail(?:ed|ing|ure)\b|error[ :=]|unable|cannot|can't|could ?n[o']t|refus|reject(?:ed|ing)|denied|invalid"
        r"|mismatch|corrupt(?:ed|ion)\b(?! check)|expired|exceeded|timed out|timeout reached|unreachable|unhealthy"
        r"|too (?:long|many|high|large)|not (?:found|healthy|enough|part)|no (?:\w+ )?(?:leader|peers|quorum)|alarm)"
    ),
    Weight.LEADER: re.compile(
        r"\b(?:(?:became|elected|changed|new|entering|a) leader|leader is|leadership acquired)\b"
    ),
    Weight.ROUTINE: re.compile(
        r"leader|candidate|follower|election\b(?![ -]t)|vote|higher term|quorum|member|configuration|newraft"
        r"|became (?:in)?active|shut(?:ting)? ?down|exit|(?:start|stopp|clos)(?:ing|ed) (?:\w+ ){0,2}(?:server|agent)"
        r"|restart|restor|bootstrap|join|snapshot|defrag|sealed|add(?:ed|ing) (?:\w+ )?(?:server|peer)"
        r"|remov|recover|stopped"
    ),
}
_MAX_FRAME_CHARS = 500
_STACK_FRAME = re.compile(r"\s*(?:created by |at )?\S+(?:\(.*\)|\.go:\d+(?: \+0x.*)?)\s*$|created by |goroutine \d")


def weight_of_words(message: str) -> Weight:
    """Return the weight of a line that is no warning."""
    lowercase = message.lower()
    weight = next((weight for weight, words in _WORDS.items() if words.search(lowercase)), Weight.NONE)
    return Weight.NONE if weight and is_stack_frame(message) else weight


def is_stack_frame(text: str) -> bool:
    """Return whether a line is a part of a stack trace. The names of functions can have any words."""
    return _STACK_FRAME.match(text[:_MAX_FRAME_CHARS]) is not None
