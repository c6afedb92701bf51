"""Runs of etcd's store that raft_lab 1.5 or earlier has saved keep the rules of that time.

Back then, a lease did not start again after an election, a restarted member answered before it had rebuilt its store,
and clients did not follow a change of members. The version of a file or a line says which rules apply. An old run gets
a marked subclass of its servers' class, and each `Swap` passes the mark on.
"""

import functools
from typing import Any

from raft_lab.raft import Server
from raft_lab.raft.switching import base, derived
from raft_lab.sim.traits import ServerTraits

_MARK = "_follows_earlier_rules"  # `KVServer` sets it to False, and `Server` lacks it


def follows_earlier_rules(behaviour: object) -> bool:
    """Return whether these servers are etcd's store in a run that an earlier raft_lab has saved."""
    return getattr(ServerTraits(behaviour).server, _MARK, None) is True


def follows_newer_rules(behaviour: object) -> bool:
    """Return whether these servers are etcd's store with today's rules, which an earlier raft_lab does not know."""
    return getattr(ServerTraits(behaviour).server, _MARK, None) is False


def with_earlier_rules(server: Any) -> Any:
    """Return the class that plays `server` in an old run. Without etcd's store, that is `server` itself."""
    return _marked(server) if follows_newer_rules(server) else server


def with_rules_of(previous: object, server: Any) -> Any:
    """Return the class that plays `server` when it takes over from the class `previous`."""
    if follows_earlier_rules(previous) and not follows_earlier_rules(server):
        return _marked(server)
    return server


@functools.cache
def _marked(server: Any) -> type[Server]:
    attributes = {_MARK: True, "switched_from": base(server)}  # so that it is named and saved as `server` is
    return derived(server.__name__, (server,), attributes, functools.partial(_marked, server))
