"""Runs of etcd's store that an earlier raft_lab has saved keep the rules of that time.

The version of a line or an older file says which `Edition` of the rules applies, and a newer file names it. An old run
gets a marked subclass of its servers' class, and each `Swap` passes the mark on. So it keeps its edition when it is
saved or shared again.
"""

import functools
from enum import IntEnum
from typing import Any

from raft_lab.raft import Server
from raft_lab.raft.derived_classes import base, derived
from raft_lab.sim.traits import ServerTraits

_MARK = "_edition"  # `KVServer` has it, and `Server` lacks it

NEEDS_1_7 = "\n# This run is from raft_lab 1.7 or earlier. With today's rules, these steps end differently."
"""Ends the `origin` of a run that only the methods of that version can repeat; see sim/saved/engine_of_1_7.py."""


class Edition(IntEnum):
    """The rules of the store and its clients. Each edition is named after the version that introduced it.

    Attributes:
        V1_0: the first rules.
        V1_6: a lease starts again after an election, a restarted member rebuilds its store before it answers, and
            clients follow a change of members.
        V1_8: a watch stays at a member that has no leader, a refused renewal is final, and only the present leader's
            clock counts for leases.
    """

    V1_0 = 0
    V1_6 = 1
    V1_8 = 2


TODAY = max(Edition)


def marked_edition(behaviour: object) -> Edition | None:
    """Return the edition that these servers are marked with, or None if they have nothing to do with etcd's store."""
    return getattr(ServerTraits(behaviour).server, _MARK, None)


def edition_of(behaviour: object) -> Edition:
    """Return the edition that these servers and their clients follow."""
    marked = marked_edition(behaviour)
    return TODAY if marked is None else marked


def edition_in(version: int, versions: dict[Edition, int]) -> Edition:
    """Return the edition of a file or a line. `versions` has the first version of each edition."""
    return max((edition for edition, first in versions.items() if first <= version), default=Edition.V1_0)


def with_edition(server: Any, edition: Edition) -> Any:
    """Return the class that plays `server` in a run of this edition. Without etcd's store, that is `server` itself."""
    return server if marked_edition(server) in (None, edition) else _marked(server, edition)


def with_rules_of(previous: object, server: Any) -> Any:
    """Return the class that plays `server` when it takes over from the class `previous`."""
    edition = edition_of(previous)
    return _marked(server, edition) if edition < edition_of(server) else server


@functools.cache
def _marked(server: Any, edition: Edition) -> type[Server]:
    attributes = {_MARK: edition, "switched_from": base(server)}  # so that it is named and saved as `server` is
    return derived(server.__name__, (server,), attributes, functools.partial(_marked, server, edition))
