"""Find out whether the latest line has caused a change.

A program may finish earlier work when it reads its next line: it installs a snapshot, or counts confirmations. Then any
other line would have had the same effect. So before a check blames a line, it tries a timer in its place.
"""

from raft_lab.base.errors import HandlerError
from raft_lab.sim import World, actions


def after_another_line(before: World, server: str) -> World:
    """Return the world in which a server's timer has run out instead. This is slow, so ask it last."""
    timer = actions.Heartbeat(server) if before.servers[server].is_leader else actions.Timeout(server)
    try:
        return timer.perform(before).world
    except HandlerError:  # this failure is not part of the run
        return before
