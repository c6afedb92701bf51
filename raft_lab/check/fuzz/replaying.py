"""Repeat a directed run on the lab's own network. What it seems to show counts only if it happens there, too."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Self

from raft_lab.base.values import NEVER
from raft_lab.check.counterexample import Counterexample
from raft_lab.check.directed_runs.harm_trial import HarmTrial, as_actions
from raft_lab.check.directed_runs.server_step import ServerStep
from raft_lab.check.fuzz.severity import severity_of_lead
from raft_lab.check.fuzz.stepper import Stepper
from raft_lab.raft import Command, Entry, Message
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply
from raft_lab.sim import Action, Timing, Violation, World
from raft_lab.sim.actions import Crash, Drop, OnMessage, Read, Silence, Stall, Timeout
from raft_lab.sim.traits import ServerTraits


class Replay:
    """A directed run's steps, repeated on the lab's own network. With clocks, time passes before each timeout.

    Attributes:
        stepper: the present world.
        actions: what has happened.
    """

    def __init__(self, stepper: Stepper) -> None:
        self.stepper = stepper
        self.actions: list[Action] = []
        self._start = stepper.world
        self._after_waits: dict[int, int] = {}  # the lab's time after each wait, by the directed run's time

    @classmethod
    def for_directed_run(cls, start: World, steps: Sequence[ServerStep], only_harm: bool = True) -> Self:
        """Return a replay that begins with a new cluster. It has clocks if the class or the directed run needs them."""
        needs_clocks = any(_needs_clocks(step.action) for step in steps)
        timing = Timing() if needs_clocks or ServerTraits(start.behaviour).reads_its_clock else None
        return cls(Stepper(start, timing, only_harm=only_harm))

    def perform(self, actions: Iterable[Action]) -> Violation | None:
        """Perform the actions that are possible, until one breaks an invariant. Return that violation, or None."""
        for planned in actions:
            wait_us = self.stepper.until_timeout_us(planned.actor) if isinstance(planned, Timeout | Silence) else 0
            for action in [Stall(wait_us), planned] if wait_us > 0 else [planned]:
                if (possible := self.stepper.adapt(self._with_times(action))) is not None:
                    self.actions.append(possible)
                    if broken := self.stepper.check(possible)[1]:
                        return min(broken, key=severity_of_lead)
            if isinstance(planned, Stall):
                self._after_waits[max(self._after_waits, default=0) + planned.us] = self.stepper.now_us
        return None

    def _with_times(self, action: Action) -> Action:
        """Return the action with its message as it is in flight here. The clocks of a directed run show other times."""
        if self.stepper.timing is None or not isinstance(action, OnMessage):
            return action
        wanted = _without_times(action.message)
        same = (message for message in self.stepper.world.network if _without_times(message) == wanted)
        earliest = self._after_waits.get(getattr(action.message, "sent_at", 0), NEVER)
        recent = (message for message in same if getattr(message, "sent_at", 0) >= earliest)
        return replace(action, message=next(recent, action.message))

    def as_run(self, violation: Violation) -> Counterexample:
        """Return what has happened as a run that ends with this violation."""
        return Counterexample(self._start, tuple(self.actions), violation, shortest=False, timing=self.stepper.timing)


def _needs_clocks(action: Action) -> bool:
    return isinstance(action, Stall) or (isinstance(action, Read) and action.how == "lease")


def _without_times(message: Message) -> Message:
    if isinstance(message, AppendEntries):
        return replace(message, sent_at=0, entries=tuple(map(_entry_without_time, message.entries)))
    return replace(message, sent_at=0) if isinstance(message, AppendEntriesReply) else message


def _entry_without_time(entry: Entry) -> Entry:
    return Entry(entry.term, replace(entry.value, time_us=0)) if isinstance(entry.value, Command) else entry


def after_trouble(start: World, run: HarmTrial, group: Sequence[str]) -> Replay:
    """Repeat a run in the lab. Then lose the messages that it has given up, and crash the servers outside the group."""
    replay = Replay.for_directed_run(start, run.steps)
    replay.stepper.compare_with(run.baseline)
    replay.perform(as_actions(run.steps))
    pending = set(map(_without_times, run.pending))
    for message, copies in replay.stepper.world.network.items():
        if _without_times(message) not in pending:
            replay.perform([Drop(message)] * copies)
    replay.perform(Crash(name) for name in run.names if name not in group)
    return replay
