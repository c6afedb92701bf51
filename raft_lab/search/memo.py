"""Remember the steps of a class of servers, so that each different (state, event) runs only once."""

from raft_lab.base.errors import ImpureHandler
from raft_lab.raft import Event, Outcome, Server, State, base
from raft_lab.raft.guard.step import explained, mistake
from raft_lab.sim.world import Behaviour, behaviour_name


class MemoizedServer:
    """A behaviour that remembers each step of another one, with a clock that stands still."""

    def __init__(self, behaviour: Behaviour) -> None:
        self.__name__ = behaviour_name(behaviour)
        self.behaviour = behaviour
        self.initial = behaviour.initial
        self.known: dict[tuple[State, Event], Outcome] = {}
        self.trusted = base(behaviour) is Server  # Raft's own, possibly with rules switched on or off
        self.calls = 0

    def step(self, state: State, event: Event, now: int = 0) -> Outcome:
        """Do what the behaviour does. A student's class does it twice, and must do the same: see `ImpureHandler`."""
        found = self.known.get((state, event))
        if found is None:
            found = self.behaviour.step(state, event, now)
            self.calls += 1
            if not self.trusted:
                self._compare(found, state, event)
            self.known[state, event] = found
        return found

    def recheck(self, limit: int = 2_000) -> None:
        """Run the first steps again after all others, and raise an `ImpureHandler` if a result differs."""
        if not self.trusted:
            for (state, event), found in list(self.known.items())[:limit]:
                self._compare(found, state, event)

    def _compare(self, found: Outcome, state: State, event: Event) -> None:
        self.calls += 1
        if found != self.behaviour.step(state, event):
            raise ImpureHandler(f"{mistake('two different things', self)}, nor on anything stored on the class")

    def timers(self, state: State) -> tuple[str, ...]:
        return explained(f"{self.__name__}.timers failed on {state.id}", self.behaviour.timers, state)

    def crashed(self, state: State) -> State:
        return explained(f"{self.__name__}.crashed failed on {state.id}", self.behaviour.crashed, state)
