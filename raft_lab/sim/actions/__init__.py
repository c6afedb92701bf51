"""Everything that can happen to a world, as values. An action prints as the call that performs it.

The modules are grouped like the methods of `Cluster`. Saved runs and share lines contain the names of these classes and
of their fields, so they cannot be renamed.
"""

from raft_lab.sim.actions.action import Action, OnServer
from raft_lab.sim.actions.catalog import ACTIONS, enabled, every
from raft_lab.sim.actions.clients import Arguments, Instruct
from raft_lab.sim.actions.clock import CheckQuorum, Heartbeat, Pause, Silence, Stall, Timeout, Wait, Wake, WriteDisk
from raft_lab.sim.actions.faults import Crash, Cut, Heal, Mend, OnLink, Partition, Restart, SetLatency, Wipe
from raft_lab.sim.actions.messages import Delay, Deliver, Drop, Duplicate, Hold, OnMessage, Release
from raft_lab.sim.actions.requests import Boot, Compact, Propose, Read, Reconfigure, Swap, TransferLeadership

__all__ = [
    "ACTIONS", "Action", "Arguments", "Boot", "CheckQuorum", "Compact", "Crash", "Cut", "Delay", "Deliver", "Drop",
    "Duplicate", "Heal", "Heartbeat", "Hold", "Instruct", "Mend", "OnLink", "OnMessage", "OnServer", "Partition",
    "Pause", "Propose", "Read", "Reconfigure", "Release", "Restart", "SetLatency", "Silence", "Stall", "Swap",
    "Timeout", "TransferLeadership", "Wait", "Wake", "Wipe", "WriteDisk", "enabled", "every",
]  # fmt: skip
