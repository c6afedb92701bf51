"""The names with which the code that a run prints can be run again."""

import raft_lab


def core_names() -> dict[str, object]:
    """Return what `from raft_lab import *` gives, without the entry points of the tools."""
    return {name: getattr(raft_lab, name) for name in raft_lab.__all__ if name not in ("program", "replay")}
