"""Servers whose members never change. Real systems can change them, with protocols that the lab leaves out."""

from typing import ClassVar

from raft_lab.raft import Server
from raft_lab.raft.omissions import CHANGES_OF_MEMBERS, why_left_out
from raft_lab.raft.state import ChangeConfiguration

_NO_CHANGES = "it protects changes of members, and these servers have fixed members"


class FixedMembers(Server):
    """A server that refuses every change of members. Each subclass gives its own reason in `leaves_out`."""

    leaves_out: ClassVar[dict[str, str]] = {
        CHANGES_OF_MEMBERS: "these servers have fixed members",
        "separate majorities": _NO_CHANGES,
        "one change at a time": _NO_CHANGES,
        "own-term commit before a single-server change": _NO_CHANGES,
    }

    def refuses_change(self, wanted: ChangeConfiguration) -> str:
        """Return why the members cannot change, whichever change is `wanted`."""
        return why_left_out(type(self), CHANGES_OF_MEMBERS)
