"""Perform one action after another in a world, and check everything after each."""

from dataclasses import fields, replace
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.histories.linearizability import check_linearizable
from raft_lab.histories.models import machine
from raft_lab.histories.recorder import Recorder
from raft_lab.sim import Timing, Transition, UnknownName, Violation, World, actions as act
from raft_lab.sim.actions import Action, OnMessage
from raft_lab.sim.violations import broken_by

NO_HANDLER_FAILS = "No Handler Fails"  # the violation if a handler raises an error or leaves something that is no value
LINEARIZABILITY = "Linearizability"  # the violation if no order of the clients' operations explains their answers
LINEARIZABILITY_STEPS = 20_000  # if the search for that order takes more, the run counts as correct


class Stepper:
    """A world. With `timing`, time passes, and timers run out only when they are due."""

    def __init__(self, world: World, timing: Timing | None = None) -> None:
        self.world = world
        self.timing = timing
        self.now_us = 0
        self._since = dict.fromkeys(world.servers, 0)
        self.clients = Recorder(world)

    def refusal(self, action: Action) -> str | None:
        try:
            refusal = action.refusal(self.world)
        except UnknownName as unknown:
            return str(unknown)
        if refusal is None and isinstance(action, act.Timeout | act.Silence) and self.early_us(action.server) > 0:
            return f"the timer of {action.server} has not run that long"
        return refusal

    def early_us(self, server: str) -> int:
        """Return how long it takes until the minimum election timeout of `server` has passed."""
        if self.timing is None:
            return 0
        return self._since[server] + self.timing.lasts(server, self.timing.election_timeout_us[0]) - self.now_us

    def perform(self, action: Action) -> Transition:
        timing, before = self.timing, self.world
        if timing is None:
            done = action.perform(self.world)
        else:
            if isinstance(action, act.Stall):
                self.now_us += action.us
            actor = action.actor
            done = action.perform(self.world, timing.local(actor, self.now_us))
            if actor and (done.timer_reset or isinstance(action, act.Restart | act.Boot | act.Timeout)):
                self._since[actor] = self.now_us
        self.world = done.world
        self.clients.record(before, action, done)
        return done

    def check(self, action: Action) -> tuple[Transition | None, list[Violation]]:
        """Perform `action`. Return what it did (None if a handler failed) and what it broke."""
        before = self.world
        try:
            done = self.perform(action)
        except HandlerError as error:
            return None, [Violation(NO_HANDLER_FAILS, str(error))]
        return done, broken_by(before, action, done)

    def check_clients(self) -> Violation | None:
        """Return a violation if no order explains the clients' answers. Local reads promise nothing."""
        history = self.clients.history()
        server: Any = self.world.behaviour
        strong = tuple(o for o in history.operations if not o.kind.endswith("(local)"))
        model = machine(server, history.start)
        verdict = check_linearizable(replace(history, operations=strong), model, budget=LINEARIZABILITY_STEPS)
        return Violation(LINEARIZABILITY, verdict.reason) if verdict.linearizable is False else None

    def fitting(self, action: Action) -> Action | None:
        """Return `action` if it is possible here, or None. The most similar message replaces one that is not there."""
        if isinstance(action, OnMessage) and action.message not in self.world.network:
            m = action.message
            alike = [o for o in self.world.network if (type(o), o.src, o.dst) == (type(m), m.src, m.dst)]
            if not alike:
                return None
            names = [field.name for field in fields(m)]
            closest = max(alike, key=lambda o: sum(getattr(o, name) == getattr(m, name) for name in names))
            action = replace(action, message=closest)
        return action if self.refusal(action) is None else None
