"""Play the steps of a file as they were saved, and find the first one that today's class would not take."""

from dataclasses import replace
from typing import Any

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.values import FrozenMap
from raft_lab.raft import Outcome
from raft_lab.sim.actions import Action, Wait
from raft_lab.sim.behaviour import behaviour_name
from raft_lab.sim.same_outcome import is_same_outcome, outcome_of
from raft_lab.sim.saved.own_values import run_fingerprint
from raft_lab.sim.saved.recorded import Reader, play_back, unpack
from raft_lab.sim.saved.trace import WITH_PATCHES, WITH_SHORT_READS, Recorded
from raft_lab.sim.saved.values import with_later_fields
from raft_lab.sim.saved.values_of_2_0 import with_typed_fields
from raft_lab.sim.saved.violations import with_servers
from raft_lab.sim.schedule import TIMERS, Schedule
from raft_lab.sim.start import has_same_timers, todays_first_world
from raft_lab.sim.tape import Step
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import Transition, World


class Player:
    """Makes the steps of one file. Today's class takes each of them, too, until it does something else.

    Args:
        content: the JSON of the file.
        is_from_1_7: whether the run has been repeated with the methods of that version. Its code already says so.

    Attributes:
        difference: where today's class first differs from the file, in a sentence; or ''.
    """

    def __init__(self, content: dict[str, Any], is_from_1_7: bool = False) -> None:
        self.difference = ""
        self._is_from_1_7 = is_from_1_7
        self._read = Reader(content.get("values", []), has_short_reads=content["version"] >= WITH_SHORT_READS)
        self._has_types = content["version"] >= WITH_PATCHES

    def first_world(self, world: World, schedule: Schedule, origin: str) -> World:
        """Return the world in which the run begins. If that was a new cluster, compare it with today's."""
        if todays := todays_first_world(world, schedule, origin):
            pairs = zip(world.servers.values(), todays.servers.values(), strict=True)
            are_alike = all(self._agree(Outcome(saved), Outcome(new), world) for saved, new in pairs)
            if are_alike and has_same_timers(todays, schedule):
                return todays
            self._note(world, "it begins with other fields, data or timers")
        if self._has_types:
            return world
        states = {name: with_typed_fields(state, world.behaviour) for name, state in world.servers.items()}
        return replace(world, servers=FrozenMap(states))

    def step(self, number: int, parent: Step, action: Action, recorded: Recorded) -> Step:
        """Return a step of the file, which follows `parent`."""
        world = parent.world
        local_us = parent.schedule.timing.local(action.actor, recorded.now_us)
        outcome = unpack(world, action, recorded.outcome, self._read)
        done = None
        if recorded.world and not self.difference:
            self._note(world, f"step {number} began with other fields or data")
        is_our_old_engine = self._is_from_1_7 and is_all_ours(world.behaviour)  # type: ignore[arg-type]
        if not self.difference and _can_run(world) and not is_our_old_engine:
            if _was_overtaken(parent, action, recorded):
                self._note(world, f"before step {number}, other timers run")
            elif outcome and not (done := self._todays(world, action, outcome, local_us)):
                self._note(world, f"in step {number}, {action.actor} does something else")
        if done is None:
            if outcome and not self._has_types:
                outcome = replace(outcome, state=with_typed_fields(outcome.state, world.behaviour))
            done = play_back(world, action, outcome, local_us)
        if recorded.world:
            done = replace(done, world=replace(recorded.world, behaviour=done.world.behaviour))
        schedule = parent.schedule.follow(world, action, done, recorded.now_us)
        violations = tuple(with_servers(saved, done.world.servers) for saved in recorded.violations)
        return Step(number, parent, action, recorded.timed, done, schedule, violations)

    def _todays(self, world: World, action: Action, saved: Outcome, local_us: int) -> Transition | None:
        """Return the effect of an action with today's class, if that is the saved one. Otherwise, return None."""
        try:
            done = action.perform(world, local_us)
        except Exception:  # it did not fail then
            return None
        outcome = outcome_of(action, done)
        return done if outcome and self._agree(saved, outcome, world) else None

    def _agree(self, saved: Outcome, todays: Outcome, world: World) -> bool:
        if len(saved.messages) == len(todays.messages):
            saved = replace(saved, messages=tuple(map(with_later_fields, saved.messages, todays.messages)))
        if saved != todays:  # NaN does not even equal itself
            return "nan" in repr(saved).lower() and run_fingerprint(saved) == run_fingerprint(todays)
        return not self._has_types or is_same_outcome(saved, todays, world.behaviour)

    def _note(self, world: World, how: str) -> None:
        self.difference = f"{behaviour_name(world.behaviour)} has changed since this run was saved: {how}."


def _can_run(world: World) -> bool:
    """Return whether we have the servers' code. A file only names a separate program."""
    return ServerTraits(world.behaviour).program is None


def _was_overtaken(parent: Step, action: Action, recorded: Recorded) -> bool:
    """Return whether the clock would not have led to this step, because a user's class now has other timers."""
    follows_the_clock = recorded.timed or isinstance(action, Wait)
    if not follows_the_clock or is_all_ours(parent.world.behaviour):  # type: ignore[arg-type]
        return False
    due = parent.schedule.next(parent.world)
    if action.verb in TIMERS:
        return due is None or due.action != action
    return due is not None and max(due.at_us, parent.schedule.now_us) < recorded.now_us
