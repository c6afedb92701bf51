"""Find out what the healthy servers of a program do when they make no progress: what repeats, and who is stuck."""

import re
from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from raft_lab.base.words import inflected, names
from raft_lab.check.counterexample import Counterexample
from raft_lab.check.fuzz.recovery.liveness import ANSWERS, GOALS, healthy_servers, recover
from raft_lab.check.fuzz.stepper import Stepper
from raft_lab.raft import State
from raft_lab.sim import Action, actions
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.tape import ViolationKind
from raft_lab.tools.programs.narration.steps import explain

_MAX_CHANGES = 4  # how many steps are shown from before the repetition
_MAX_REPEATED_STEPS = 6
_NUMBER = re.compile(r"\b\d+\b")  # a term or an index, but not the end of a name such as S1


class HealthyStep(NamedTuple):
    """A step of a healthy server after the last fault.

    Attributes:
        number: its place in the whole run, from 1 on.
        step: what happened.
        text: the same in words.
    """

    number: int
    step: ServerStep
    text: str

    @property
    def pattern(self) -> str:
        """The text without its numbers. Elections that fail again and again differ only in these."""
        return _NUMBER.sub("", self.text)


class Standstill(NamedTuple):
    """What happens after a run that leads to no progress.

    Attributes:
        waiting: all actions after the last fault.
        last_changes: the last steps that change something and do not repeat.
        repeated: one round of the steps that repeat until the end.
        states: the healthy servers at the end.
        stuck_servers: the names of the servers that hold up progress.
        stuck: a sentence that names them, or '' if none stands out.
    """

    waiting: Sequence[Action]
    last_changes: list[HealthyStep]
    repeated: list[HealthyStep]
    states: list[State]
    stuck_servers: frozenset[str]
    stuck: str

    @property
    def telling_moment(self) -> HealthyStep | None:
        """The step whose lines are worth showing: the last one, and that of a stuck server if there is one."""
        shown = self.repeated or self.last_changes
        candidates = [moment for moment in shown if moment.step.new.id in self.stuck_servers] or shown
        return candidates[-1] if candidates else None


def standstill_after(run: Counterexample) -> Standstill | None:
    """Let time pass after a run, and return what happens. Return None if the run does not lead to a standstill."""
    if run.violation.invariant not in GOALS:
        return None
    stepper = _after(run)
    healthy = healthy_servers(stepper.world)
    recovery = recover(stepper, run.violation.invariant)
    if not recovery.missed_its_goal:
        return None
    moments = _moments(run, recovery.actions, healthy)
    states = [stepper.world.servers[name] for name in sorted(healthy)]
    if recovery.violation and recovery.violation.kind is ViolationKind.NOT_APPENDED:  # nobody needs to be stuck
        requests = [moment for moment in moments if isinstance(moment.step.action, actions.Propose)]
        return Standstill(recovery.actions, requests[-1:], [], states, frozenset(), "")
    stuck_servers, stuck = _who_is_stuck(states, run.violation.invariant)
    late_patterns = Counter(moment.pattern for moment in moments[len(moments) // 2 :])
    repeating = {pattern for pattern, count in late_patterns.items() if count > 1}
    changes = [moment for moment in moments if moment.pattern not in late_patterns and _is_news(moment.step)]
    settled = changes[-1].number if changes else 0
    afterwards = [moment for moment in moments if moment.number > settled and moment.pattern in repeating]
    repeated = _one_round(afterwards, stuck_servers)
    return Standstill(recovery.actions, changes[-_MAX_CHANGES:], repeated, states, stuck_servers, stuck)


def _after(run: Counterexample) -> Stepper:
    stepper = Stepper(run.start)
    for action in run.actions:
        stepper.perform(action)
    return stepper


def _moments(run: Counterexample, waiting: Sequence[Action], healthy: frozenset[str]) -> list[HealthyStep]:
    stepper = _after(run)
    moments = []
    for number, action in enumerate(waiting, start=len(run.actions) + 1):
        before = stepper.world
        done = stepper.perform(action)
        if action.actor in healthy and isinstance(action, actions.Deliver | actions.OnServer):
            step = ServerStep(before, action, done)
            moments.append(HealthyStep(number, step, explain(step).text))
    return moments


def _is_news(step: ServerStep) -> bool:
    """Return whether a client asks, a leader comes or goes, or a log or commit index changes."""
    old, new = step.old, step.new
    has_changed = (old.is_leader, old.log, old.commit_index) != (new.is_leader, new.log, new.commit_index)
    return has_changed or isinstance(step.action, actions.Propose)


def _one_round(moments: list[HealthyStep], stuck: frozenset[str]) -> list[HealthyStep]:
    """Return the first timer and the steps that follow from it. If some servers are stuck, leave out the others."""
    if not moments:
        return []
    timers = [moment for moment in moments if moment.step.message is None]
    first = timers[0] if timers else moments[0]
    shown = [first]
    in_flight = list(first.step.done.sent)
    for moment in moments[moments.index(first) + 1 :]:
        message = moment.step.message
        if message is None or message not in in_flight or (stuck and stuck.isdisjoint({message.src, message.dst})):
            continue
        in_flight.remove(message)
        if all(moment.pattern != earlier.pattern for earlier in shown):
            shown.append(moment)
            in_flight += moment.step.done.sent
    return shown[:_MAX_REPEATED_STEPS]


def _who_is_stuck(states: list[State], goal: str) -> tuple[frozenset[str], str]:
    """Return the servers that hold up progress, and a sentence about them."""
    leader = max((state for state in states if state.is_leader), key=lambda state: state.current_term, default=None)
    if leader is None:
        return frozenset(), ""
    members = [state for state in states if state.id in leader.configuration.members]
    last, commit = leader.log.last_index, leader.commit_index
    if behind := [state.id for state in members if not state.log.same_prefix(leader.log, last)]:
        return _stuck(behind, f"{leader.id}'s log up to entry {last} never gets there")
    if commit < last:
        holders = names([state.id for state in members])
        return _stuck([leader.id], f"it never commits entry {last}, which is stored by {holders}")
    if behind := [state.id for state in members if state.commit_index < commit]:
        return _stuck(behind, f"only other servers ever commit entry {commit}")
    if goal == ANSWERS:
        return _stuck([leader.id], "it has committed its whole log, but the client still waits")
    return frozenset(), ""


def _stuck(servers: list[str], how: str) -> tuple[frozenset[str], str]:
    return frozenset(servers), f"{names(servers)} {inflected(len(servers), 'is', 'are')} stuck: {how}."
