"""Check `may_write(seen, token)` with sequences of writes. What it remembers between them is up to the answer."""

import functools
import itertools
from collections.abc import Callable, Iterator
from typing import Any

from raft_lab.course.exercises.feedback.shrinking import shrunk
from raft_lab.course.exercises.function import Case, FunctionExercise, with_rule
from raft_lab.sim.choices import Choices
from raft_lab.sim.switches.names import quote

_Tokens = tuple[int, ...]
_RULE = quote("Fencing", "higher token", "highest token")

_LIMITS = (10, 100, 256, 1_000, 10_000, 2**16, 10**6, 2**31, 2**32, 2**53)  # another digit, or a larger type
_MAX_WRITES = 120


class FenceExercise(FunctionExercise):
    """Write `may_write(seen, token)`, which refuses the writes of former leaders."""

    _harm = "A former leader's write can undo newer work. If the newest leader is refused, no work gets done."

    def _cases_text(self, count: int) -> str:
        return f"{count:,} sequences of up to {_MAX_WRITES} writes"


def token_cases(seed: int) -> Iterator[Case]:
    """Yield all short sequences of three tokens, and then those with larger tokens and more writes."""
    for tokens in _sequences(seed):
        yield functools.partial(_smallest_mistake, tokens)


@functools.lru_cache(maxsize=2)
def _sequences(seed: int) -> list[_Tokens]:
    """Return the sequences to try. Every write is checked, so each sequence also covers its beginnings."""
    choices = Choices("tokens", seed)
    larger: list[_Tokens] = []
    for limit in _LIMITS:
        larger.append(tuple(limit + offset for offset in (-1, 0, -1, 0, 1, 0, 1, 2, 1)))
        low, high = choices.between(1, 8), limit + choices.between(1, limit)
        larger.append((low, high, low, high - 1, high // 2, high))
    larger += [_drawn(choices, writes) for writes in range(5, 21)]
    old = choices.between(2, 50)
    new = old + choices.between(2, 50)
    repeats = _MAX_WRITES - 3
    long = [
        (old, new, *[old] * repeats, new),
        (old, *[new] * repeats, old, new + 1),
        (*range(old, old + repeats), old, new, old + repeats - 1),
    ]
    return [*itertools.product((1, 2, 3), repeat=4), *sorted(larger, key=max), *long]


def _drawn(choices: Choices, writes: int) -> _Tokens:
    """Return writes by new leaders, by the present one, and by former ones, which may never have written before."""
    tokens = [choices.up_to_digits(6)]
    while len(tokens) < writes:
        highest, step = max(tokens), choices.up_to_digits(3)
        tokens.append(choices.one_of((highest + step, highest, max(1, highest - step), choices.one_of(tokens))))
    return tuple(tokens)


def _smallest_mistake(tokens: _Tokens, may_write: Callable[..., Any]) -> str:
    """Return what is wrong, or ''. Leave out the writes that the mistake does not need."""
    mistake = _write_by_write(tokens, may_write)
    if not mistake:
        return ""
    needed = shrunk(tokens, lambda fewer: _write_by_write(fewer, may_write))
    return _write_by_write(needed, may_write) or mistake


def _write_by_write(tokens: _Tokens, may_write: Callable[..., Any]) -> str:
    """Return what is wrong when writes arrive with these tokens, or ''."""
    seen: Any = None
    highest = 0
    for count, token in enumerate(tokens, start=1):
        given = may_write(seen, int(str(token)))  # equal tokens are different objects, as in real requests
        if not (isinstance(given, tuple | list) and len(given) == 2):
            return f"may_write must return True or False, and what to remember, but yours returned {given!r:.60}."
        allowed, seen = given
        highest = max(highest, token)
        if bool(allowed) == (token == highest):
            continue
        scene = f"Writes arrive with the tokens {', '.join(map(str, tokens[:count]))}."
        if isinstance(seen, bool) and not isinstance(allowed, bool):
            scene = f"may_write returned {given!r:.60}, but its yes or no must come first. {scene}"
        if allowed:
            return with_rule(
                f"{scene} Token {token} is from a former leader, because {highest} is newer. "
                "You must refuse its write, but your function allows it.",
                _RULE,
            )
        mistake = f"{scene} Token {token} is from the newest leader, but your function refuses its write."
        return with_rule(mistake, _RULE)
    return ""
