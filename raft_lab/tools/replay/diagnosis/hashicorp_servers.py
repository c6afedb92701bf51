"""Recognize the names that `readers/hashicorp_names.py` gives to the servers of Consul, Nomad and Vault."""

import re

from raft_lab.tools.replay.readers.hashicorp_names import IN_LOG, NO_ADDRESS

_ADDRESS = re.compile(r"\S+:\d+")


def is_hashicorp_server(name: str) -> bool:
    """Return whether this is the name of such a server."""
    address, _, _ = name.partition(IN_LOG)
    return address == NO_ADDRESS or _ADDRESS.fullmatch(address) is not None


def is_anonymous(server: str) -> bool:
    """Return whether a server is known only by its log. Other logs may mention it under its address."""
    return IN_LOG in server
