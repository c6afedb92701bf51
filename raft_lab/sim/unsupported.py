"""Refuse what a variant of Raft cannot have, and name the nearest way to do it."""

from collections.abc import Mapping

from raft_lab.base.errors import HandlerError
from raft_lab.raft import State
from raft_lab.sim.behaviour import Behaviour, behaviour_name

_TIMERS = frozenset({"election", "heartbeat", "quorum", "silence", "disk"})


def checked_timers(behaviour: Behaviour, state: State) -> tuple[str, ...]:
    """Return the timers that run on a server. Raise a `HandlerError` for one that would never fire."""
    timers = behaviour.timers(state)
    if _TIMERS.issuperset(timers):
        return timers
    from raft_lab.guard.checks import NO_OWN_TIMERS  # only a user's class needs the guard

    unknown = next(timer for timer in timers if timer not in _TIMERS)
    raise HandlerError(f"{behaviour_name(behaviour)}.timers asks for the timer {unknown!r}. {NO_OWN_TIMERS}")


def advice_on_several_classes(server: object) -> str:
    """Return sentences to append to a refusal if `server` is a collection and not one class. Otherwise, ''."""
    if not isinstance(server, Mapping | list | tuple | set):
        return ""
    return ". All servers run the same class. To let one behave differently, write `if self.id == 'S3':` in a handler"
