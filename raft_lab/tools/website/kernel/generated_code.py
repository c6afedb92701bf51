"""Compile the methods of our dataclasses while the site is built, and not in each reader's browser.

`dataclasses` writes these methods as text, and calls `exec`. For the values of a lab, that is a quarter of all the time
that importing takes.
"""

import dataclasses
import marshal
from pathlib import Path
from types import CodeType
from typing import Any

from raft_lab.tools.website.kernel.unpacking import LIBRARY

SAVED = f"{LIBRARY}/generated.marshal"
"""The file with the result of `saved()`."""

_COMPILED: dict[str, CodeType] = {}  # by source


def reuse() -> None:
    """Let `dataclasses` compile each text only once, and none that is in the file `SAVED`."""
    if Path(SAVED).exists():
        _COMPILED.update(marshal.loads(Path(SAVED).read_bytes()))  # noqa: S302  it is a part of the site
    vars(dataclasses)["exec"] = _execute


def saved() -> bytes:
    """Return all that has been compiled since `reuse()`."""
    return marshal.dumps(_COMPILED)


def _execute(source: str, *namespaces: dict[str, Any]) -> None:
    if source not in _COMPILED:
        _COMPILED[source] = compile(source, "<string>", "exec", dont_inherit=True)
    exec(_COMPILED[source], *namespaces)  # noqa: S102  `dataclasses` has written it
