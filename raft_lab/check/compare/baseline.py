"""Tell which steps of a changed class are still Raft's own, so that `fuzz` can spend its time on the others.

Most classes replace one or two attributes of Raft, and most steps use none of them. So Raft takes each step first, in a
subclass that notes when one of these attributes is looked up. Only then does the class itself take the step.

Why this is sound: up to its first look at a replaced attribute, the class runs exactly Raft's code on the same values.
So a step without such a look is Raft's step, and calls nothing that the guard would have to limit. Any other step is
taken by both, and compared. While all steps of a run are Raft's, it is a run of Raft, and breaks none of Raft's inner
rules. So `fuzz` skips only these rules, and the comparisons with Raft. It still checks every step for harm, and every
run for progress. `Baseline.of` refuses each class for which a part of this argument fails. It assumes that nobody has
edited Raft's own classes. If someone has, the check for harm still covers those edits.
"""

import inspect
from collections.abc import Collection
from dataclasses import replace
from typing import Any

from raft_lab.guard.checks import FIELDS, check_results
from raft_lab.raft import Event, Log, Outcome, Server, State
from raft_lab.raft.messages import MESSAGE_TYPES
from raft_lab.raft.state import ElectionTimeout, Receive
from raft_lab.sim.invariants.of_raft import RAFT_INVARIANTS
from raft_lab.sim.invariants.promised import promised_by
from raft_lab.sim.switches.switching import with_rules, without
from raft_lab.sim.traits import ServerTraits

_NO_BEHAVIOUR = frozenset({
    "__module__", "__doc__", "__annotations__", "__annotate_func__", "__annotations_cache__", "__firstlineno__",
    "__static_attributes__", "__classdictcell__", "__dict__", "__weakref__",
    "durable", "volatile", "rules_on", "rules_off", "switched_from",
})  # fmt: skip
"""Python's notes on a class, and ours. The subclass of Raft gets the same `durable` and `volatile` fields."""

_USED_OUTSIDE_HANDLERS = frozenset({"step", "initial", "crashed", "timers", "apply", "configuration", "compact_above"})
"""The simulator and the checks use these themselves, where nothing notes it."""


class Baseline:
    """Takes the steps of a changed class, and tells which ones are Raft's. Make one with `of`.

    Attributes:
        server: the class.
    """

    def __init__(self, server: type[Server], raft: type[Server], replaced: Collection[str]) -> None:
        self.server = server
        self._looked_up: set[str] = set()
        self._watched: type[Server] = type("Raft", (raft,), {"durable": server.durable, "volatile": server.volatile})
        for name in replaced:
            setattr(self._watched, name, _Watch(name, self._looked_up))

    @classmethod
    def of(cls, server: Any, has_no_op: bool = True) -> "Baseline | None":
        """Return the baseline of a class as it is now, or None if all its steps must be checked.

        Args:
            server: the class.
            has_no_op: whether to compare it with a Raft whose leaders append a no-op.
        """
        traits = ServerTraits(server)
        runs_elsewhere = traits.is_page or traits.is_sandboxed or traits.program is not None
        if runs_elsewhere or traits.is_relative:
            return None
        if tuple(promised_by(server)) != RAFT_INVARIANTS:  # Raft need not keep other promises
            return None
        raft = with_rules(Server, *traits.rules_on)
        raft = raft if has_no_op else without(raft, "no-op")
        replaced = _replaced_attributes(server, raft)
        if any(name in _USED_OUTSIDE_HANDLERS or name in FIELDS or name.startswith("__") for name in replaced):
            return None
        return cls(server, raft, replaced)

    def take(self, state: State, event: Event, now: int, has_departed: bool) -> tuple[Outcome, bool]:
        """Return what the class does with an event, and whether Raft does the same.

        Args:
            state: the server's state.
            event: what happens.
            now: the server's clock.
            has_departed: whether an earlier step of the run was not Raft's. It may have left a state in which even
                Raft's code sends nonsense, so the result is then checked as the guard would check it.
        """
        usual = self._step_of_raft(state, event, now, checks_results=has_departed)
        if usual is not None and not self._looked_up:
            return usual, True
        own = self.server.step(state, event, now)
        return own, usual is not None and are_equal_but_for_own_fields(usual, own)

    def needs_only_raft(self, state: State, event: Event, now: int, has_departed: bool) -> bool:
        """Return whether a step uses nothing that the class has replaced. The arguments are those of `take`."""
        return self._step_of_raft(state, event, now, has_departed) is not None and not self._looked_up

    def _step_of_raft(self, state: State, event: Event, now: int, checks_results: bool) -> Outcome | None:
        """Return what Raft does, or None if it has no valid step for this event."""
        if isinstance(event, Receive) and type(event.message) not in MESSAGE_TYPES:
            return None
        self._looked_up.clear()
        try:
            if isinstance(event, ElectionTimeout) and "election" not in self._watched.timers(state):
                return None  # the class lets more servers campaign than Raft does
            server = self._watched(state, now)
            server._handle(event)
            if checks_results:
                check_results(server, state.id)
            return server._outcome(state)
        except Exception:  # an earlier step of the class has left a wrong state; the guard will explain the error
            return None


class ComparedRun:
    """A `Behaviour` for one run from a new cluster. It does what the class does, and counts what Raft would not do.

    Attributes:
        behaviour: the class.
        departures: how many of the steps so far were not Raft's.
    """

    def __init__(self, baseline: Baseline) -> None:
        self.behaviour = baseline.server
        self.departures = 0
        self._baseline = baseline

    def step(self, state: State, event: Event, now: int = 0) -> Outcome:
        """Return what the class does with an event."""
        outcome, is_rafts = self._baseline.take(state, event, now, has_departed=self.departures > 0)
        if not is_rafts:
            self.departures += 1
        return outcome

    def initial(self, id: str, log: Log, current_term: int = 0, voted_for: str | None = None) -> State:
        """Return the state of a server that has just started."""
        return self.behaviour.initial(id, log, current_term, voted_for)

    def crashed(self, state: State) -> State:
        """Return what a crash leaves."""
        return self.behaviour.crashed(state)

    def timers(self, state: State) -> tuple[str, ...]:
        """Return the names of the timers that run on a server."""
        return self.behaviour.timers(state)


class _Watch:
    """Stands for an attribute of Raft, and notes that it was looked up."""

    def __init__(self, name: str, looked_up: set[str]) -> None:
        self._name = name
        self._looked_up = looked_up

    def __get__(self, server: Server | None, owner: type[Server]) -> Any:
        self._looked_up.add(self._name)
        return getattr(super(owner, server or owner), self._name)


def _replaced_attributes(server: type[Server], raft: type[Server]) -> set[str]:
    """Return the names that may mean something else in a class than in Raft, also for a call of `super()`."""
    own_bases = [base for base in server.__mro__ if base not in Server.__mro__]
    bases_of_raft = [base for base in raft.__mro__ if base not in Server.__mro__]
    replaced = set()
    for name in {name for base in (*own_bases, *bases_of_raft) for name in vars(base)} - _NO_BEHAVIOUR:
        usual = inspect.getattr_static(raft, name, None)
        own_values = [vars(base)[name] for base in own_bases if name in vars(base)]
        is_rafts = inspect.getattr_static(server, name, None) is usual and all(value is usual for value in own_values)
        if not is_rafts or not hasattr(raft, name):
            replaced.add(name)
    return replaced


def are_equal_but_for_own_fields(expected: Outcome, actual: Outcome) -> bool:
    """Return whether two outcomes differ at most in the fields that a class has added."""
    if actual == expected:  # by far the most frequent case
        return True
    return actual == replace(expected, state=replace(expected.state, extra=actual.state.extra))
