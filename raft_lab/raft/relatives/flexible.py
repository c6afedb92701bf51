"""Flexible quorums, after Howard, Malkhi and Spiegelman, "Flexible Paxos" (2016).

Majorities work because any two of them share a server. But not all quorums have to meet. Of n servers:

- Every election must meet every earlier commit, so that the new leader has the entry: elect + commit > n.
- In Raft, two elections must also meet, so that a term has only one leader: 2 * elect > n. Paxos does not need this,
  because each term belongs to one server.
- Two commits never have to meet.
"""

from collections.abc import Callable, Collection
from typing import ClassVar

from raft_lab.raft.omissions import CHANGES_OF_MEMBERS
from raft_lab.raft.relatives.fixed_members import FixedMembers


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
