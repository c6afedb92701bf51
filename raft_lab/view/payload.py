"""What all data for the browser has in common: it is JSON, and its long texts are cut."""

from typing import Any

from raft_lab.base.errors import RaftLabError, without_python

Json = dict[str, Any]
"""A JSON object. `static/types.d.ts` describes the objects that the lab gets."""

MAX_TEXT_CHARS = 200  # how many characters of a command or value the browser gets before it asks for the rest


def cut(text: str) -> str:
    """Shorten a long text to its beginning, followed by its length."""
    if len(text) <= MAX_TEXT_CHARS:
        return text
    return f"{text[:MAX_TEXT_CHARS]}… ({len(text):,} characters)"


def error_text(error: Exception) -> str:
    """Return what a picture shows when a click fails. Our own errors explain themselves; others need their type.

    Someone who has clicked gets no advice in Python.
    """
    if not isinstance(error, RaftLabError):
        return f"{type(error).__name__}: {error}"
    match error.args:
        case [str(message)] if message == str(error):  # some errors add to their message
            return without_python(message)
    return str(error)


def merge_patch(old: Json, new: Json) -> Json:
    """Return the JSON merge patch (RFC 7396) that turns `old` into `new`.

    In such a patch, objects merge, null deletes a key, and everything else replaces the old value.
    """
    changes: Json = {key: None for key in old if key not in new}
    for key, value in new.items():
        if key not in old:
            changes[key] = value
        elif old[key] != value:
            are_objects = isinstance(value, dict) and isinstance(old[key], dict)
            changes[key] = merge_patch(old[key], value) if are_objects else value
    return changes
