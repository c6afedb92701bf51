"""Flexible quorums, after Howard, Malkhi and Spiegelman, "Flexible Paxos" (2016).

Majorities work because any two of them share a server. But not all quorums have to meet. Of n servers:

- Every election must meet every earlier commit, so that the new leader has the entry: elect + commit > n.
- In Raft, two elections must also meet, so that a term has only one leader: 2 * elect > n. Paxos does not need this,
  because each term belongs to one server.
- Two commits never have to meet.
"""

import functools
import operator
from collections.abc import Callable, Collection
from typing import ClassVar, SupportsIndex

from raft_lab.raft import RaftLabError, Server, base, switched
from raft_lab.raft.omissions import CHANGES_OF_MEMBERS
from raft_lab.raft.quorums import Quorums
from raft_lab.raft.relatives.fixed_members import FixedMembers
from raft_lab.raft.switching import derived, without_quorums


class Flexible(FixedMembers):
    """Count votes and copies against the two sizes in `quorums`, instead of against a majority."""

    leaves_out: ClassVar = {CHANGES_OF_MEMBERS: "flexible quorums have fixed members, because their sizes are fixed"}

    def has_quorum(self, servers: Collection[str]) -> bool:
        """Return whether the votes, or pre-votes, of `servers` are enough to elect a leader."""
        return self.quorums.can_elect(self.configuration, servers)

    def quorum_min(self, value: Callable[[str], int]) -> int:
        """Return the largest n for which `value(server) >= n` on as many servers as a commit needs.

        Reads and leases use this quorum, too. Like commits, they must meet every election.
        """
        voters = self.configuration.voters
        largest_first = sorted(map(value, voters), reverse=True)
        return largest_first[self.quorums.copies_needed(voters) - 1]

    def may_stay_leader(self, servers: Collection[str]) -> bool:
        """Return whether `servers` are enough to commit. A leader that is already elected needs no more votes."""
        return self.quorums.can_commit(self.configuration, servers)


def with_quorums(server: type[Server], *, elect: int, commit: int) -> type[Server]:
    """Return a subclass of `server` whose leaders need `elect` votes, and whose entries need `commit` copies.

    Unsafe sizes are allowed, so that you can watch them fail. With n servers, Paxos is safe if elect + commit > n. Raft
    also needs 2 * elect > n. The members of such a cluster cannot change, and neither size may exceed their number.

    Args:
        server: `Server`, `Paxos` or a subclass. It does not change. The new class keeps its switched rules.
        elect: how many votes make a leader, including its own.
        commit: how many copies commit an entry, including the leader's.

    Raises:
        RaftLabError: `server` is not such a class, a size is not a whole number of at least 1, or `server` lacks a rule
            for changes of members.

    Example:
        >>> from raft_lab import Cluster, Server, with_quorums
        >>> cluster = Cluster(4, server=with_quorums(Server, elect=3, commit=2))
        >>> _ = cluster.timeout("S1"), cluster.deliver_all()
        >>> _ = cluster.crash("S3"), cluster.crash("S4")
        >>> proposal = cluster.propose("set seat14 Ben")
        >>> _ = cluster.run(100)
        >>> proposal.status
        'committed'
    """
    if not (isinstance(server, type) and issubclass(server, Server)):
        raise RaftLabError(
            f"quorums are chosen for a class, as in with_quorums(Server, elect=3, commit=2), not for {server!r:.100}"
        )
    sized = _subclass(without_quorums(base(server)), _size("elect", elect), _size("commit", commit))
    return switched(sized, off=server.rules_off, on=server.rules_on)


def _size(name: str, size: object) -> int:
    """Return a quorum's size as a plain `int`. It may be one of numpy's numbers, from a table of sizes."""
    if isinstance(size, bool) or not isinstance(size, SupportsIndex) or operator.index(size) < 1:
        raise RaftLabError(f"{name} is a number of servers, so it is a whole number of at least 1, not {size!r:.100}")
    return operator.index(size)


@functools.cache
def _subclass(server: type[Server], elect: int, commit: int) -> type[Server]:
    """Create the class with these sizes. Its name is the call that creates it, so the lab can show it as code."""
    name = f"with_quorums({server.__name__}, elect={elect}, commit={commit})"
    bases = (server,) if issubclass(server, Flexible) else (Flexible, server)
    again = functools.partial(with_quorums, server, elect=elect, commit=commit)
    return derived(name, bases, {"quorums": Quorums(elect, commit), "sized_from": server}, again)
