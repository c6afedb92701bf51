"""The replicated state machine: its data, and the sessions that keep a repeated command from being applied twice."""

from dataclasses import field
from typing import Any

from raft_lab.base.values import FrozenMap, Value, freeze


class Session(Value):
    """What the state machine remembers about a client (dissertation 6.3)."""

    seq: int = 0  # the number of the client's last command that was applied
    reply: Any = None  # the reply to that command. If the client repeats the command, it gets the same one.
    active_us: int = 0  # the log time of that command


class Machine(Value):
    """The replicated state. A snapshot contains it, together with the configuration (section 7)."""

    data: Any = field(default_factory=FrozenMap)  # what commands read and change
    sessions: FrozenMap[str, Session] = field(default_factory=FrozenMap)  # the session of each client
    clock_us: int = 0  # log time: the latest time in any applied command. It is the same on all servers.

    def __post_init__(self) -> None:
        if type(self.data) is dict:
            object.__setattr__(self, "data", freeze(self.data))
        if type(self.sessions) is not FrozenMap:
            object.__setattr__(self, "sessions", FrozenMap(self.sessions))
