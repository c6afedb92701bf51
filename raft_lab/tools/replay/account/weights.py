"""Decide how much a line deserves a place in the report. This never changes a verdict.

The words here are common English on purpose: they must also work for lines that no reader knows.
"""

import re
from enum import IntEnum, auto


class Weight(IntEnum):
    """Why a line may be quoted. Later values matter more."""

    NONE = 0
    ROUTINE = auto()  # a harmless warning, or a line about a vote, a member or a start
    SETTLED = auto()  # a known warning that is minor, or that a later line settles
    LEADER = auto()  # it names a leader
    NOTABLE = auto()  # it is no warning, but speaks of a failure, a shutdown or the end of a leadership
    UNEXPLAINED = auto()  # a warning or an error that no reader explains
    TROUBLE = auto()  # a known kind of trouble that no line settles


_WORDS = {
    Weight.NOTABLE: re.compile(
        r"\b(?:fail(?:ed|ing|ure)\b|error[ :=]|unable|cannot|can't|could ?n[o']t|refus|reject(?:ed|ing)|denied|invalid"
        r"|mismatch|corrupt|expired|exceeded|timed out|timeout reached|unreachable|unhealthy|too (?:long|many|high|large)"
        r"|not (?:found|healthy|enough|part)|no (?:\w+ )?(?:leader|peers|quorum)|alarm|forcing|recovery"
        r"|lost leader|leadership (?:lost|transfer)|transfer leadership|step(?:ped|ping) down|newer term"
        r"|(?:received|caught|got) (?:\w+ )?signal|remov(?:ed|ing) (?:\w+ )?(?:member|server)|been \w* ?removed)"
    ),
    Weight.LEADER: re.compile(r"\b(?:(?:became|elected|changed|new|entering|a) leader|leader(?: is|:)|leadership)\b"),
    Weight.ROUTINE: re.compile(
        r"leader|candidate|follower|election\b(?![ -]t)|vote|higher term|lower term|quorum|member|configuration|newraft"
        r"|became (?:in)?active|shut(?:ting)? ?down|exit|(?:start|stopp|clos)(?:ing|ed) (?:\w+ ){0,2}(?:server|agent)"
        r"|restart|restor|bootstrap|join|snapshot|defrag|sealed|add(?:ed|ing) (?:\w+ )?(?:server|peer)|initial.cluster"
    ),
}
_STACK_FRAME = re.compile(r"\s*(?:created by |at )?\S+(?:\(.*\)|\.go:\d+(?: \+0x.*)?)\s*$|created by |goroutine \d")


def weight_of_words(message: str) -> Weight:
    """Return the weight of a line that is no warning."""
    lowercase = message.lower()
    weight = next((weight for weight, words in _WORDS.items() if words.search(lowercase)), Weight.NONE)
    return Weight.NONE if weight and _STACK_FRAME.match(message) else weight
