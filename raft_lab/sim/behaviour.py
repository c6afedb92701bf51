"""The methods that the simulator calls on a class of servers. `ServerTraits` answers questions about the class."""

from typing import Protocol

from raft_lab.raft import Event, Log, Outcome, State


class Behaviour(Protocol):
    """How servers react to events: the class `Server`, a subclass, or an object with the same methods."""

    def step(self, state: State, event: Event, now: int = 0) -> Outcome:
        """Return what a server in `state` does with `event`, when its own clock shows `now` microseconds."""

    def initial(self, id: str, log: Log, current_term: int = 0, voted_for: str | None = None) -> State:
        """Return the state of the server `id` when it starts with this on its disk."""

    def crashed(self, state: State) -> State:
        """Return what is left of `state` after a crash."""

    def timers(self, state: State) -> tuple[str, ...]:
        """Return the names of the timers that run on a server in this state."""


def behaviour_name(behaviour: Behaviour) -> str:
    """Return the name of the class."""
    return str(getattr(behaviour, "__name__", type(behaviour).__name__))
