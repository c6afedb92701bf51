"""Fetch a pack of modules when one of them is first imported. So a module that was left out costs time, but works."""

import json
from collections.abc import Callable
from importlib import invalidate_caches
from importlib.machinery import ModuleSpec
from importlib.util import spec_from_file_location
from pathlib import Path

from raft_lab.tools.website.kernel.unpacking import LIBRARY, unpack

HOMES = f"{LIBRARY}/homes.json"
"""This file has, for each module, the name of its pack and the path of its file."""


class PackFinder:
    """Finds the modules that Python's own finders have missed.

    Args:
        fetch: returns the pack with a name.
    """

    def __init__(self, fetch: Callable[[str], bytes]) -> None:
        self._fetch = fetch
        self._homes: dict[str, list[str]] = json.loads(Path(HOMES).read_bytes())

    def find_spec(self, name: str, *_: object) -> ModuleSpec | None:
        """Return how to load a module, after fetching its pack if necessary."""
        if name not in self._homes:
            return None
        pack, file = self._homes[name]
        if not Path(file).exists():
            unpack(self._fetch(pack))
            invalidate_caches()
        return spec_from_file_location(name, file)
