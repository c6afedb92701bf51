"""Find values in a line of JSON that were meant to describe a server, but that `json_lines` cannot read."""

import json
from collections.abc import Iterator
from typing import Any

from raft_lab.tools.replay.readers.json_lines import NAMES, ROLE, fields_of, letters_of, number_in, server_name

_MAX_VALUE_CHARS = 40
_KNOWN = {spelling for spellings in NAMES.values() for spelling in spellings.split()}
_NAME_A_ROLE = {"role", "state"}  # "status" may also be the result of a request
_CANNOT_LEAD = {"", "dead", "down", "stopped", "shutdown", "killed", "crashed", "init", "starting", "unknown", "none"}
_CANNOT_LEAD |= {"learner", "observer", "nonvoter", "witness"}
_OFTEN_WRITTEN = {"term": "term", "currentterm": "term", "role": "role", "vote": "vote", "votedfor": "vote"}
_OFTEN_WRITTEN |= {"commit": "commit", "commitindex": "commit", "entries": "entries", "applied": "applied"}


def _typos_of(word: str) -> Iterator[str]:
    """Yield the word with one letter left out, doubled, or swapped with the next."""
    for index, letter in enumerate(word):
        before, after = word[:index], word[index + 1 :]
        yield from (before + after, before + 2 * letter + after, before + after[:1] + letter + after[1:])


_MEANT = {typo: field for word, field in _OFTEN_WRITTEN.items() for typo in _typos_of(word) if typo not in _KNOWN}


def mistake_in(data: dict[str, Any]) -> str:
    """Say what to write instead of a field that cannot be read. Return '' if there is none, or no server is named."""
    fields = fields_of(data)
    if server_name(fields.get("server")) is None:
        return ""
    if fields.get("term") not in (None, "") and number_in(fields["term"]) is None:
        return f"Its term is {_shown(fields['term'])}. Write a whole number."
    for name, value in data.items():
        letters = letters_of(name)
        if letters in _MEANT and _MEANT[letters] not in fields:
            return f'It has a field {_shown(name)}. Did you mean "{_MEANT[letters]}"?'
        if _hides_role(letters, value, fields):
            return f'It has {_shown(name)}: {_shown(value)}. Write "role": "leader", "candidate" or "follower".'
    return ""


def _hides_role(name: str, value: object, fields: dict[str, Any]) -> bool:
    """Return whether a field may say that the server leads, although the line has no role that can be read."""
    if isinstance(fields.get("role"), str) and ROLE.search(fields["role"]):
        return False
    if name not in _NAME_A_ROLE:
        return name == "isleader" and value is True
    if isinstance(value, dict):
        return "term" in fields_of(value) and "term" not in fields
    return "term" in fields and value is not None and str(value).lower() not in _CANNOT_LEAD


def _shown(value: object) -> str:
    text = json.dumps(value, ensure_ascii=False)
    return text if len(text) <= _MAX_VALUE_CHARS else f"{text[:_MAX_VALUE_CHARS]}…"
