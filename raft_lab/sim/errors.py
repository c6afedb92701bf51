"""The errors that users of a cluster see, besides those of the engine."""

from raft_lab.base.errors import RaftLabError


class ActionRefused(RaftLabError):
    """The action is not possible now; nothing has changed."""


class UnknownName(RaftLabError):
    """There is no server or step with this name or number."""


class NoLeader(UnknownName):
    """A call got `cluster.leader` as a server's name, but no server leads."""
