"""Read and write our own format: a `History` as JSON, with the name and the version of the format."""

import contextlib
import json
from os import PathLike
from typing import Any

from raft_lab.base.file_kinds import OWN_HISTORY
from raft_lab.base.files import write_own
from raft_lab.base.values import FrozenDict, FrozenList, FrozenMap, Value
from raft_lab.histories.errors import WrongFile
from raft_lab.sim.saved.values import KIND_OF_DICT, Unsavable, decode, encode, encode_any

FORMAT = "raft_lab history"
VERSION = 1


def write(history: Value, path: str | PathLike[str]) -> None:
    """Write a history to a file, completely or not at all. Raise `Unsavable` if it could not be read again."""
    content = {"format": FORMAT, "version": VERSION, "history": encode(history, _encode_value)}
    write_own(path, json.dumps(content, indent=1, ensure_ascii=False) + "\n", OWN_HISTORY)


def _encode_value(value: object) -> object:
    """Return a key, an argument or a result as JSON. A history is read without the user's classes."""
    with contextlib.suppress(TypeError, ValueError):
        data = _encode_in_order(value)
        again = decode(json.loads(json.dumps(data)), Any)
        if again == value or repr(again) == repr(value):  # NaN does not equal itself
            return data
    raise Unsavable(
        f"{value!r:.100}", "a history file keeps only plain values, so save the run with cluster.save(path)"
    )


def _encode_in_order(value: object) -> object:
    """Encode like `encode_any`, but do not sort maps, because a user's `apply` may depend on their order."""
    if isinstance(value, FrozenMap):
        form = {KIND_OF_DICT: encode_any(value.form)} if isinstance(value, FrozenDict) else {}
        return {"map": [[_encode_in_order(key), _encode_in_order(item)] for key, item in value.items()], **form}
    if isinstance(value, tuple):
        form = {"is_mutable": True} if isinstance(value, FrozenList) else {}
        return {"tuple": [_encode_in_order(item) for item in value], **form}
    return encode_any(value)


def read[Saved: Value](text: str, history_class: type[Saved]) -> Saved:
    """Return the history that `write` has written, as an instance of `history_class`."""
    try:
        content = json.loads(text)
    except (json.JSONDecodeError, RecursionError) as error:
        raise WrongFile(f"its JSON is incomplete ({error}); was it cut short?", getattr(error, "lineno", 0)) from None
    if content.get("version") != VERSION:
        raise WrongFile(f"it has version {content.get('version')!r}, but this raft_lab reads only {VERSION}")
    try:
        history: Saved = decode(content["history"], history_class)
    except (KeyError, TypeError, ValueError, RecursionError) as error:
        raise WrongFile(f"it is damaged ({error})") from None
    return history
