"""How many servers elect a leader, and how many commit an entry. In Raft, both numbers are a majority."""

from collections.abc import Collection, Iterable

from raft_lab.base.values import Value
from raft_lab.base.words import counted
from raft_lab.raft.membership import Configuration


class Quorums(Value):
    """The two quorum sizes of a class of servers. The lab's checks, sentences and pictures all take them from here.

    Attributes:
        elect: how many votes make a leader, including its own. None means a majority.
        commit: how many copies commit an entry, including the leader's. None means a majority.
    """

    elect: int | None = None
    commit: int | None = None

    @property
    def are_majorities(self) -> bool:
        """Whether both quorums are majorities, however many servers there are."""
        return self.elect is None and self.commit is None

    def votes_needed(self, voters: Collection[str]) -> int:
        """Return how many of these `voters` elect a leader."""
        return _majority_of(voters) if self.elect is None else self.elect

    def copies_needed(self, voters: Collection[str]) -> int:
        """Return how many of these `voters` must store an entry to commit it."""
        return _majority_of(voters) if self.commit is None else self.commit

    def can_elect(self, configuration: Configuration, servers: Iterable[str]) -> bool:
        """Return whether the votes of `servers` make a leader under this `configuration`."""
        return _reach(self.elect, configuration, servers)

    def can_commit(self, configuration: Configuration, servers: Iterable[str]) -> bool:
        """Return whether copies on `servers` commit an entry under this `configuration`."""
        return _reach(self.commit, configuration, servers)

    def __str__(self) -> str:
        votes = "a majority" if self.elect is None else counted(self.elect, "vote")
        copies = "a majority" if self.commit is None else counted(self.commit, "copy", "copies")
        return f"{votes} to elect, {copies} to commit"


MAJORITIES = Quorums()


def _majority_of(voters: Collection[str]) -> int:
    return len(voters) // 2 + 1


def _reach(size: int | None, configuration: Configuration, servers: Iterable[str]) -> bool:
    if size is None:
        return configuration.has_quorum(servers)
    return len(configuration.voters.intersection(servers)) >= size
