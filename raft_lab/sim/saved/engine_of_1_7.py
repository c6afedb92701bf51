"""The methods that share lines from raft_lab 1.7 need, because today's methods behave differently.

A share line contains only actions. If it does not end as its hash says, `Cluster` repeats it with these methods.
"""

import functools
from dataclasses import replace
from typing import Any

from raft_lab.raft import Leader, Server, State
from raft_lab.raft.derived_classes import base, derived
from raft_lab.raft.replication import Replication
from raft_lab.raft.state import PendingRead
from raft_lab.sim.switches.names import switch_named
from raft_lab.sim.traits import ServerTraits


class _EarlierServer(Server):
    """`Server` as it was in version 1.7."""

    hear = Replication.hear  # a learner kept its rounds when it lost its log

    def has_caught_up(self, server: str) -> bool:
        """Return whether the learner has finished a catch-up round, however long ago."""
        known = self.role.progress.get(server) if isinstance(self.role, Leader) else None
        return known is not None and known.rounds > 0

    def _reached(self, read: PendingRead) -> int:
        """Count a follower's entries only if it has also reached the leader's newest snapshot."""
        reached = super()._reached(read)
        return reached if reached >= self.log.snapshot.last_included_index else 0


def _forgets_its_vote(cls: type[Server], state: State) -> State:
    after_crash: State = Server.crashed.__func__(cls, state)  # type: ignore[attr-defined]
    return replace(after_crash, voted_for=None)


def _earlier_switches(server: type[Server]) -> dict[str, Any]:
    """Return the methods of the rules that are off. The last switch won, and it replaced all of a class's own code."""
    methods: dict[str, Any] = {}
    for name in server.rules_off:
        if name in base(server).rules_off:
            continue
        methods |= switch_named(name).methods
        if name == "durable vote":
            methods["crashed"] = classmethod(_forgets_its_vote)
        if name == "current-term commit" and ServerTraits(server).copies_for_a_ticket:
            methods["advance_commit_index"] = Server.advance_commit_index
    return methods


@functools.cache
def as_in_1_7(server: Any) -> type[Server]:
    """Return a subclass of `server` with the earlier methods. The class's own overrides still come before them."""
    bases = (_EarlierServer,) if server is Server else (server, _EarlierServer)
    return derived(server.__name__, bases, _earlier_switches(server), functools.partial(as_in_1_7, server))
