"""The members of a cluster, and which of them form a quorum. Elections, commits and reads depend on it."""

import functools
from collections.abc import Callable, Iterable

from raft_lab.base.guesses import guides_guesses
from raft_lab.base.values import ShownValue


@guides_guesses(is_in_every_step=True)
class Configuration(ShownValue):
    """The servers that make up the cluster (section 6; dissertation, chapter 4).

    A quorum is a majority of `voters`. While `old` is not empty, the configuration is joint, and a quorum also needs a
    separate majority of `old`.

    Attributes:
        voters: the servers that vote. In a joint configuration, these are the new ones (C_new).
        old: in a joint configuration, the voters before the change (C_old). Otherwise, it is empty.
        learners: the paper's non-voting members, which receive entries but do not vote.

    Example:
        >>> from raft_lab import Configuration
        >>> joint = Configuration(voters={"S1", "S4", "S5"}, old={"S1", "S2", "S3"})
        >>> joint.has_quorum({"S1", "S4", "S5"})
        False
        >>> joint.has_quorum({"S1", "S2", "S4"})
        True
    """

    voters: frozenset[str]
    old: frozenset[str] = frozenset()
    learners: frozenset[str] = frozenset()

    def __post_init__(self) -> None:
        for name in ("voters", "old", "learners"):
            object.__setattr__(self, name, frozenset(getattr(self, name)))

    @property
    def is_joint(self) -> bool:
        """Whether this is C_old,new."""
        return bool(self.old)

    @property
    def members(self) -> tuple[str, ...]:
        """All servers that receive entries, in a fixed order."""
        return _in_order(self.voters, self.old, self.learners)

    def is_voter(self, server: str) -> bool:
        """Return whether `server` counts in at least one of the majorities.

        Args:
            server: the name of a server.
        """
        return server in self.voters or server in self.old

    def quorum_min(self, value: Callable[[str], int]) -> int:
        """Return the largest n for which `value(server) >= n` on a quorum.

        For match indexes, this is the last entry that a quorum stores. The name is LogCabin's.

        Args:
            value: returns a number for each voter's name.

        Example:
            >>> from raft_lab import Configuration
            >>> match_index = {"S1": 7, "S2": 5, "S3": 2}
            >>> Configuration({"S1", "S2", "S3"}).quorum_min(match_index.get)
            5
        """
        if not self.voters:
            return 0
        # In a sorted list, a majority has at least the middle value, or the lower one of two middle values.
        sorted_groups = (sorted(map(value, group)) for group in (self.voters, self.old) if group)
        return min(values[(len(values) - 1) // 2] for values in sorted_groups)

    def has_quorum(self, servers: Iterable[str]) -> bool:
        """Return whether `servers` include a majority of `voters` and, if joint, also of `old`.

        Args:
            servers: names of servers. Only voters count.
        """
        agreed = frozenset(servers)
        # Give these servers 1 and all others 0. They are a quorum if a quorum has 1.
        return self.quorum_min(lambda server: int(server in agreed)) == 1

    def __repr__(self) -> str:
        return f"Configuration({sorted(self.voters)}, {sorted(self.old)}, {sorted(self.learners)})"

    def __str__(self) -> str:
        def names(servers: frozenset[str]) -> str:
            return "{" + ", ".join(sorted(servers)) + "}"

        joint = f"{names(self.old)} and " if self.old else ""
        learners = f", learners {names(self.learners)}" if self.learners else ""
        return f"{joint}{names(self.voters)}{learners}"


@functools.lru_cache(maxsize=1024)
def _in_order(*groups: frozenset[str]) -> tuple[str, ...]:
    """Return the servers of all groups, sorted. Almost every step asks for the same few."""
    return tuple(sorted(frozenset().union(*groups)))
