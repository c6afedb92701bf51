"""Perform one action after another in a world, and check everything after each."""

from collections.abc import Collection, Iterable
from copy import copy
from dataclasses import fields, replace

from raft_lab.base.errors import HandlerError
from raft_lab.check.compare.baseline import Baseline, ComparedRun
from raft_lab.check.harm import HarmCheck
from raft_lab.check.stale_reads import Performed, why_not_linearizable
from raft_lab.histories.recorder import recorder_for
from raft_lab.raft import Message
from raft_lab.sim import Timing, Transition, UnknownName, Violation, World, actions as act
from raft_lab.sim.actions import Action, OnMessage
from raft_lab.sim.violations import broken_by

NO_HANDLER_FAILS = "No Handler Fails"  # the violation if a handler raises an error or leaves something that is no value
LINEARIZABILITY = "Linearizability"  # the violation if no order of the clients' operations explains their answers


class Stepper:
    """A world that moves on, one action at a time.

    Attributes:
        world: the present world.
        timing: clocks and their speeds. If it is None, no time passes, and timers may run out at any moment.
        now_us: the present time.
        clients: the record of what clients asked, and of their answers.
        also: names of invariants of consensus, to check even if the class does not list them.
        harm: if only harm counts, what finds it. With None, all invariants are checked.
        past: if only harm counts, the run so far. Unlike `clients`, a fork keeps it.
        last_was_rafts: whether Raft is known to do the same as the class in the last action. See `compare_with`.
    """

    def __init__(
        self, world: World, timing: Timing | None = None, also: Collection[str] = (), only_harm: bool = False
    ) -> None:
        self.also = also
        self.harm = HarmCheck(world.behaviour) if only_harm else None
        self.past: list[Performed] = []
        self.last_was_rafts = False
        self._compared: ComparedRun | None = None
        self.world = world
        self.timing = timing
        self.now_us = 0
        self.clients = recorder_for(world)
        self._timer_started_us = dict.fromkeys(world.servers, 0)

    def fork(self) -> "Stepper":
        """Return a stepper that goes on from the present world and time. It has no record of earlier clients."""
        other = Stepper(self.world, self.timing, self.also)
        other.harm = self.harm
        other.past = self.past.copy()
        other._compared = copy(self._compared)
        other.now_us = self.now_us
        other._timer_started_us = dict(self._timer_started_us)
        return other

    def compare_with(self, baseline: Baseline | None) -> None:
        """Let the class take only those steps that may differ from Raft's. The cluster must still be new."""
        self._compared = None if baseline is None else ComparedRun(baseline)

    @property
    def has_departed(self) -> bool:
        """Whether any step so far may differ from Raft's."""
        return self._compared is None or self._compared.departures > 0

    def clock_of(self, server: str) -> int:
        """Return the time that the clock of `server` shows."""
        return 0 if self.timing is None else self.timing.local(server, self.now_us)

    def refusal(self, action: Action) -> str | None:
        """Return why `action` is not possible now, or None."""
        try:
            refusal = action.refusal(self.world)
        except UnknownName as unknown:
            return str(unknown)
        if refusal is not None:
            return refusal
        if isinstance(action, act.Timeout | act.Silence) and self.until_timeout_us(action.server) > 0:
            return f"the timer of {action.server} has not run that long"
        return None

    def until_timeout_us(self, server: str) -> int:
        """Return how long it takes until the minimum election timeout of `server` has passed."""
        if self.timing is None:
            return 0
        shortest_timeout_us = self.timing.election_timeout_us[0]
        return self._timer_started_us[server] + self.timing.lasts(server, shortest_timeout_us) - self.now_us

    def perform(self, action: Action) -> Transition:
        """Perform `action`, without checking invariants."""
        if self._compared is None:
            done = action.perform(self.world, self.clock_of(action.actor))
        else:
            done = self._perform_beside_raft(action, self._compared)
        self.follow(action, done)
        return done

    def _perform_beside_raft(self, action: Action, compared: ComparedRun) -> Transition:
        departures = compared.departures
        done = action.perform(self.world._with_behaviour(compared), self.clock_of(action.actor))
        self.last_was_rafts = compared.departures == departures
        return Transition(done.world._with_behaviour(compared.behaviour), done.sent, done.timer_reset, done.answers)

    def follow(self, action: Action, done: Transition) -> None:
        """Move on by an action whose effect on the present world is already known."""
        before = self.world
        if self.timing is not None:
            self._keep_time(action, done)
        self.world = done.world
        self.clients.record(before, action, done)
        if self.harm is not None:
            self.past.append(Performed(before, action, done))

    def _keep_time(self, action: Action, done: Transition) -> None:
        if isinstance(action, act.Stall):
            self.now_us += action.us
        if action.actor and (done.timer_reset or isinstance(action, act.Restart | act.Boot | act.Timeout)):
            self._timer_started_us[action.actor] = self.now_us

    def check(self, action: Action) -> tuple[Transition | None, list[Violation]]:
        """Perform `action`. Return what it did and what it broke. If a handler fails, return None and that failure."""
        before = self.world
        try:
            done = self.perform(action)
        except HandlerError as error:
            return None, [Violation(NO_HANDLER_FAILS, str(error), failure_kind=error.kind)]
        if self.harm is not None:
            return done, self.harm.of_last_action(self.past)
        return done, broken_by(before, action, done, self.also)

    def check_clients(self) -> Violation | None:
        """Return a violation if no order explains the clients' answers. Local reads promise nothing."""
        reason = why_not_linearizable(self.clients, self.world.behaviour)
        return Violation(LINEARIZABILITY, reason) if reason else None

    def adapt(self, action: Action) -> Action | None:
        """Return an action from another run as it can happen here, or None if it cannot.

        If its message is not in flight, the most similar one takes its place.
        """
        if isinstance(action, OnMessage) and action.message not in self.world.network:
            substitute = most_similar(action.message, self.world.network)
            if substitute is None:
                return None
            action = replace(action, message=substitute)
        return action if self.refusal(action) is None else None


def most_similar(wanted: Message, in_flight: Iterable[Message]) -> Message | None:
    """Return the message of the same kind, sender and receiver that has the most equal fields, or None.

    If several are equally similar, prefer one that carries the same commands. Once a run lacks one of two commands,
    the message with the other one must not lose against an old heartbeat.
    """
    wanted_values = _values_in(wanted)

    def similarity(message: Message) -> tuple[int, int]:
        equal_fields = sum(getattr(message, field.name) == getattr(wanted, field.name) for field in fields(wanted))
        return equal_fields, sum(value in wanted_values for value in _values_in(message))

    same_kind = [message for message in in_flight if type(message) is type(wanted)]
    candidates = [message for message in same_kind if (message.src, message.dst) == (wanted.src, wanted.dst)]
    return max(candidates, key=similarity, default=None)


def _values_in(message: Message) -> list[object]:
    """Return the commands and other values in the entries that a message carries."""
    return [entry.value for entry in getattr(message, "entries", ())]
