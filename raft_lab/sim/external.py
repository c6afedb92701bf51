"""Tell servers whose steps another program makes from those that are Python classes."""

from raft_lab.raft import Server


class ExternalServer(Server):
    """The base class of servers that are processes (`raft_lab.programs`).

    We know only what such a server reports about itself. Its states cannot be made up, and each step is slow.
    """


def is_program(behaviour: object) -> bool:
    """Return whether the steps of these servers are made by another program."""
    return isinstance(behaviour, type) and issubclass(behaviour, ExternalServer)
