"""Find the name that a student has meant, also if it is spelled as in the paper."""

import difflib
import re
from collections.abc import Iterable

_OTHER_NAMES = {
    "term": ("current_term",),
    "state": ("role",),
    "leader": ("leader_id",),
    "vote": ("voted_for",),
    "candidateid": ("src",),
    "leaderid": ("src",),
    "sender": ("src",),
    "lastlogindex": ("last_index",),
    "lastlogterm": ("last_term",),
    "command": ("value", "op"),
}
"""Our names for what the paper or a habit calls otherwise. The keys have no capitals and no underscores."""


def respelled(name: str, known: Iterable[str]) -> str:
    """Return the known name that differs only in capitals and underscores, or is our word for the same; or ''."""
    by_letters = _by_letters(known)
    spellings = (name, *_OTHER_NAMES.get(_letters(name), ()))
    return next((by_letters[letters] for letters in map(_letters, spellings) if letters in by_letters), "")


def closest(name: str, known: Iterable[str], cutoff: float = 0.7) -> str:
    """Return the known name that `name` may be a misspelling of, or ''. Case and underscores do not count."""
    by_letters = _by_letters(known)
    if meant := respelled(name, by_letters.values()):
        return meant
    matches = difflib.get_close_matches(_letters(name), by_letters, n=1, cutoff=cutoff)
    return by_letters[matches[0]] if matches else ""


def words_of(name: str) -> list[str]:
    """Return the words in a name, such as "vote" and "granted" for voteGranted."""
    return re.findall("[a-z]+", re.sub("(?<=[a-z])(?=[A-Z])", "_", name).lower())


def _by_letters(names: Iterable[str]) -> dict[str, str]:
    return {_letters(name): name for name in sorted(names)}


def _letters(name: str) -> str:
    return name.lower().replace("_", "")
