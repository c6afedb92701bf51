"""Read a finished caption back into the values of its gaps, whatever its words are."""

import re
from functools import cache, lru_cache

from raft_lab.sim.narration.captions.choice import leading_fact
from sim.told import GAP, alternatives, with_curly_apostrophes

SENDERS = ("src", "sender", "peer", "candidate", "rival")  # if a step has a message, these gaps name its sender
NAME = r"\w+(?:’s [\w -]+?)??"  # or, by mistake, the name of a message
WITHIN_A_SENTENCE = r"(?:(?!\. ).)*?"


def _pattern(template: str) -> str:
    first, *pieces = GAP.split(with_curly_apostrophes(template))
    pattern = re.escape(first)
    for gap, words in zip(pieces[::2], pieces[1::2], strict=True):
        value = NAME if gap in ("server", "dst", *SENDERS) else WITHIN_A_SENTENCE
        pattern += f"(?P={gap})" if f"(?P<{gap}>" in pattern else f"(?P<{gap}>{value})"
        pattern += re.escape(words)
    return pattern


@cache
def _patterns(part: str, keys: str) -> list[re.Pattern[str]]:
    templates = []
    for key in keys.split():
        kind, colon, wanted = key.partition(":")
        found = [template for condition, template in alternatives(kind, part) if not colon or condition == wanted]
        assert found, f"There is no {part} for {key}."
        templates += found
    start = r"(?:.*[.!?] )??" if part == "reason" else ""  # in a lasting condition, the step's headline comes first
    return [re.compile(start + _pattern(template)) for template in dict.fromkeys(templates)]


def readings(sentence, part: str, keys: str) -> list[dict[str, str]]:
    """Return the values of the gaps, for each alternative that fits the sentence's "headline" or "reason".

    `keys` lists kinds of facts. "votes" means all of that kind's alternatives, "votes:has_empty_log" only those with
    this condition, and "votes:" only those without one.
    """
    return _readings(getattr(sentence, part), part, keys)


@lru_cache(20_000)  # random runs repeat few captions many times
def _readings(words: str, part: str, keys: str) -> list[dict[str, str]]:
    return [match.groupdict() for pattern in _patterns(part, keys) if (match := pattern.fullmatch(words))]


def misnamed(sentence, action) -> list[str]:
    """Return the parts of a caption that have a wrong name for the server that acts, or for an end of its message."""
    lead = leading_fact(sentence.facts)
    if lead is None or not readings(sentence, "headline", lead.kind):
        return []  # the caption tells a condition, or what a customer does
    names = {"server": action.actor}
    if message := getattr(action, "message", None):
        names |= dict.fromkeys(SENDERS, message.src) | {"dst": message.dst}
    wrong = []
    for part in ("headline", "reason"):
        found = readings(sentence, part, lead.kind)
        if found and not any(all(names.get(gap, value) == value for gap, value in one.items()) for one in found):
            wrong.append(getattr(sentence, part))
    return wrong
