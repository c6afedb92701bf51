"""The error that ends the making of a site."""

from raft_lab.base.errors import RaftLabError


class CannotPublish(RaftLabError):
    """The site cannot be made. The message says why."""
