"""Restore the servers of a saved violation. A run file has only its name and its sentence."""

import re
from collections.abc import Iterable
from dataclasses import replace

from raft_lab.sim.tape import Violation


def with_servers(saved: Violation, servers: Iterable[str]) -> Violation:
    """Return the violation with those of the `servers` that its sentence names, whatever its other words are."""
    named = (server for server in servers if re.search(rf"(?<!\w){re.escape(server)}(?!\w)", saved.reason))
    return replace(saved, servers=tuple(named))
