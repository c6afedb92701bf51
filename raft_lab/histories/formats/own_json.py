"""Read and write our own format: a `History` as JSON, with the name and the version of the format."""

import json
from os import PathLike
from typing import TypeVar

from raft_lab.base.files import write_whole
from raft_lab.base.values import Value
from raft_lab.histories.errors import WrongFile
from raft_lab.sim.saved.values import decode, encode

FORMAT = "raft_lab history"
VERSION = 1

_Saved = TypeVar("_Saved", bound=Value)


def write(history: Value, path: str | PathLike[str]) -> None:
    """Write a history to a file, completely or not at all."""
    content = {"format": FORMAT, "version": VERSION, "history": encode(history)}
    write_whole(path, json.dumps(content, indent=1, ensure_ascii=False) + "\n")


def read(text: str, history_class: type[_Saved]) -> _Saved:
    """Return the history that `write` has written, as an instance of `history_class`."""
    try:
        content = json.loads(text)
    except (json.JSONDecodeError, RecursionError) as error:
        raise WrongFile(f"its JSON is incomplete ({error}); was it cut short?", getattr(error, "lineno", 0)) from None
    if content.get("version") != VERSION:
        raise WrongFile(f"it has version {content.get('version')!r}, but this raft_lab reads only {VERSION}")
    try:
        history: _Saved = decode(content["history"], history_class)
    except (KeyError, TypeError, ValueError, RecursionError) as error:
        raise WrongFile(f"it is damaged ({error})") from None
    return history
