"""The replicated state machine: its data, and the sessions that keep a repeated command from being applied twice."""

from dataclasses import field
from typing import Any

from raft_lab.base.shared_map import shares_maps
from raft_lab.base.values import FrozenMap, ShownValue, Value, freeze


class Session(Value):
    """What the state machine remembers about a client (dissertation 6.3).

    Attributes:
        seq: the number of the client's last command that was applied.
        reply: the reply to that command. If the client repeats the command, it gets the same one.
        active_us: the log time of that command.
    """

    seq: int = 0
    reply: Any = None
    active_us: int = 0


@shares_maps("data", "sessions")
class Machine(ShownValue):
    """The replicated state. A snapshot contains it, together with the configuration (section 7).

    Attributes:
        data: what commands read and change. In the standard state machine, it maps keys to texts.
        sessions: the session of each client, by the client's name.
        clock_us: log time: the latest time in any applied command. It is the same on all servers. In etcd's store, it
            is the time of the last command, even if an earlier leader's clock was ahead.

    Example:
        >>> from raft_lab.sim import scenarios
        >>> machine = scenarios.with_a_session()["S1"].machine
        >>> machine.data, machine.sessions["alice"].seq
        ({'x': '1'}, 1)
    """

    data: Any = field(default_factory=FrozenMap)
    sessions: FrozenMap[str, Session] = field(default_factory=FrozenMap)
    clock_us: int = 0

    def __post_init__(self) -> None:
        if type(self.data) is dict:
            object.__setattr__(self, "data", freeze(self.data))
        if type(self.sessions) is not FrozenMap:
            object.__setattr__(self, "sessions", FrozenMap(self.sessions))
