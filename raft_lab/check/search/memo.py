"""Remember the steps of a class of servers, so that a handler runs only once for each different state and event."""

from typing import Any

from raft_lab.base.errors import ImpureHandler
from raft_lab.guard.checks import mistake
from raft_lab.guard.explaining import explained
from raft_lab.raft import Event, Outcome, Server, State, base
from raft_lab.sim.behaviour import Behaviour, behaviour_name
from raft_lab.sim.cluster.checking import runs_only_our_code
from raft_lab.sim.same_outcome import ExactKey
from raft_lab.sim.shop.server import Shop


class MemoizedServer:
    """A behaviour that remembers each step of another one, with a clock that stands still.

    A remembered outcome may come from an equal state that is another object. So callers must compare its parts with
    `==`, and not with `is`, to learn whether the step changed something.

    Attributes:
        behaviour: the class whose steps are remembered.
        outcomes: the outcome of each state and event so far.
        trusted: whether the class is `Server` or `Shop`, possibly with rules switched on or off.
        runs_users_code: whether it may depend on more than `==` compares, such as the order of a dict.
        calls: how many times a handler has run.
    """

    def __init__(self, behaviour: Behaviour) -> None:
        self.__name__ = behaviour_name(behaviour)  # error messages use this object like the class that it wraps
        self.behaviour = behaviour
        self.initial = behaviour.initial
        self.outcomes: dict[tuple[State, Event], Outcome] = {}
        self.trusted = base(behaviour) in (Server, Shop)
        self.runs_users_code = not (isinstance(behaviour, type) and runs_only_our_code(behaviour))
        self.calls = 0

    def step(self, state: State, event: Event, now: int = 0) -> Outcome:
        """Return the outcome of a step. A student's class makes each new step twice, to show that it is pure."""
        key: Any = ExactKey((state, event)) if self.runs_users_code else (state, event)
        outcome = self.outcomes.get(key)
        if outcome is None:
            outcome = self.behaviour.step(state, event, now)
            self.calls += 1
            if not self.trusted:
                self._repeat(state, event, outcome)
            self.outcomes[key] = outcome
        return outcome

    def recheck(self, limit: int = 2_000) -> None:
        """Repeat the first `limit` steps at the end of a search. Raise an `ImpureHandler` if an outcome differs."""
        if not self.trusted:
            for (state, event), outcome in list(self.outcomes.items())[:limit]:
                self._repeat(state, event, outcome)

    def _repeat(self, state: State, event: Event, expected: Outcome) -> None:
        self.calls += 1
        if expected != self.behaviour.step(state, event):
            raise ImpureHandler(f"{mistake('two different things', self)}, nor on anything stored on the class")

    def timers(self, state: State) -> tuple[str, ...]:
        return explained(f"{self.__name__}.timers failed on {state.id}", self.behaviour.timers, state)

    def crashed(self, state: State) -> State:
        return explained(f"{self.__name__}.crashed failed on {state.id}", self.behaviour.crashed, state)
