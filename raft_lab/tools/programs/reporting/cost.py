"""Measure what a command costs in a fixed, healthy run of three servers.

S1 is elected, and then gets one `write` after the other. All messages arrive in the order in which they were sent.
Heartbeats are due only while nothing is in flight and a server still waits, so the result depends on no clock.
"""

import json
from collections.abc import Callable

from raft_lab.base.errors import HandlerError
from raft_lab.base.values import Value
from raft_lab.check.fuzz.recovery.liveness import ELECTION
from raft_lab.raft import Accepted, Message
from raft_lab.sim import Action, Cluster, actions
from raft_lab.tools.programs.level_mixes import Level
from raft_lab.tools.programs.narration.wire import body_of
from raft_lab.tools.programs.processes.input_history import NotRepeatable
from raft_lab.tools.programs.server import Program

COMMANDS = 20
_LEADER = "S1"
_MAX_TIMERS = 10  # how many timers an election or a command may need
_MAX_ACTIONS = 2000


class Cost(Value):
    """What the servers send to each other per command, on average.

    Attributes:
        messages: the number of messages.
        bytes: the size of their bodies, as JSON without spaces.
    """

    messages: float
    bytes: float

    def __str__(self) -> str:
        return f"{round(self.messages, 1):g} messages and {self.bytes:,.0f} bytes per command"


class _NoResult(Exception):
    """The run does not go as planned, so there is nothing to measure."""


def cost_of(server: type[Program], level: Level) -> Cost | None:
    """Return what a command costs, or None if the level has no commands or the run does not get through them."""
    if level.mix.goal == ELECTION:
        return None
    try:
        sent = _HealthyRun(server).messages_for_commands()
    except (_NoResult, HandlerError, NotRepeatable):  # a measurement is no verdict
        return None
    finally:
        if server.runner is not None:
            server.runner.stop()
    bodies = [json.dumps(body_of(message), separators=(",", ":")) for message in sent]
    return Cost(len(sent) / COMMANDS, sum(map(len, bodies)) / COMMANDS)


class _HealthyRun:
    """Three servers, and a network without faults."""

    def __init__(self, server: type[Program]) -> None:
        self._world = Cluster(3, server=server).world
        self._sent: list[Message] = []
        self._actions_left = _MAX_ACTIONS

    def messages_for_commands(self) -> list[Message]:
        """Return the messages from the first command on, until all servers know that the last one is committed."""
        self._repeat(actions.Timeout(_LEADER), until=lambda: self._world.servers[_LEADER].is_leader)
        self._perform(actions.Heartbeat(_LEADER))
        self._sent = []
        for number in range(1, COMMANDS + 1):
            index = self._commit(f"set x {number}")
        states = self._world.servers
        self._repeat(
            actions.Heartbeat(_LEADER),
            until=lambda: all(self._world.servers[name].commit_index >= index for name in states),
        )
        return self._sent

    def _commit(self, command: str) -> int:
        """Let the leader commit a command, and return the index of its entry."""
        reply = self._perform(actions.Propose(_LEADER, command))
        if not isinstance(reply, Accepted):
            raise _NoResult
        self._repeat(actions.Heartbeat(_LEADER), until=lambda: self._world.servers[_LEADER].commit_index >= reply.index)
        return reply.index

    def _repeat(self, timer: Action, until: Callable[[], bool]) -> None:
        for _ in range(_MAX_TIMERS):
            if until():
                return
            self._perform(timer)
        raise _NoResult

    def _perform(self, action: Action) -> object:
        """Perform an action, and deliver all messages that follow from it. Return its immediate answer."""
        reply = None
        pending = [action]
        for next_action in pending:
            self._actions_left -= 1
            if self._actions_left < 0 or next_action.refusal(self._world) is not None:
                raise _NoResult
            done = next_action.perform(self._world)
            self._world = done.world
            self._sent += done.sent
            pending += map(actions.Deliver, done.sent)
            reply = done.reply if reply is None else reply
        return reply
