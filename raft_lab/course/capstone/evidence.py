"""Turn a failed run into a short one that a lab can show."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import takewhile
from typing import NamedTuple

from raft_lab.base.errors import FailureKind
from raft_lab.base.values import FrozenMap
from raft_lab.check.counterexample import Counterexample
from raft_lab.check.directed_runs.continuation import Harmed, harm_after
from raft_lab.check.directed_runs.promises.stalls import first_wrong_step, match_indexes
from raft_lab.check.directed_runs.server_step import ServerStep, sending_step, useful_actions
from raft_lab.check.directed_runs.trial import Broken, Trial
from raft_lab.check.fuzz.stepper import most_similar
from raft_lab.course.capstone.harm import watch_for_harm
from raft_lab.course.exercises.feedback.shrinking import shrunk
from raft_lab.raft import Message
from raft_lab.sim import Violation, World
from raft_lab.sim.actions import Action, Crash, Deliver, Duplicate, Restart

_BUDGET = 3000  # steps for shortening a run
_ENDLESS = (FailureKind.STEP_LIMIT, FailureKind.ENDLESS)
_WHOLE_RUN = 8  # if the mistake comes within this many steps, the run is shown from its beginning
_LEAD_IN = 4  # otherwise, it begins this many steps before the mistake, or at an earlier cause
_FURTHEST_CAUSE = 30  # in steps before the mistake


class Evidence(NamedTuple):
    """A mistake, and the continuation of its run that does harm, if one was found."""

    broken: Broken
    harmed: Harmed | None = None

    @property
    def steps(self) -> tuple[ServerStep, ...]:
        """The whole run."""
        return (self.harmed or self.broken).steps


def evidence_for(broken: Broken, start: Trial) -> Evidence:
    """Return a short run with the same kind of mistake, and with harm if possible. `start` is a new cluster."""
    mistake = broken.mistake
    error = mistake.details.get("error")
    if mistake.kind.is_stall or (error and error.kind in _ENDLESS):  # each attempt would take long
        return Evidence(broken)
    harmed = harm_after(start.after(broken.steps), watch_for_harm) if mistake.kind.is_unsafe else None
    shortener = _Shortener(Evidence(broken, harmed), start)
    shortener.attempt(useful_actions(shortener.best.steps))
    shrunk(tuple(step.action for step in shortener.best.steps), shortener.attempt)
    return shortener.best


class _Shortener:
    """The shortest run so far, and how many more steps may be tried."""

    def __init__(self, best: Evidence, start: Trial) -> None:
        self.best = best
        self._start = start
        self._steps_left = _BUDGET

    def attempt(self, actions: Sequence[Action]) -> bool:
        """Replay these actions. If they show the same, they become the shortest run. Return whether they did."""
        found = self._replay(actions) if self._steps_left > 0 else None
        self.best = found or self.best
        return found is not None

    def _replay(self, actions: Sequence[Action]) -> Evidence | None:
        known = zip(self.best.broken.steps[:-1], actions, strict=False)
        unchanged = [step for step, _ in takewhile(lambda pair: pair[0].action is pair[1], known)]
        run = self._start.after(unchanged)
        rest = iter(actions[len(unchanged) :])
        try:
            self._perform(run, rest)
        except Broken as broken:
            if _signature(broken) == _signature(self.best.broken):
                return self._with_harm(broken, run, rest) if self.best.harmed else Evidence(broken)
        return None

    def _with_harm(self, broken: Broken, run: Trial, rest: Iterable[Action]) -> Evidence | None:
        run.watch = watch_for_harm
        try:
            watch_for_harm(run.steps)
            self._perform(run, rest)
        except Harmed as harmed:
            return Evidence(broken, harmed)
        except Broken:  # the student's code has failed
            pass
        return None

    def _perform(self, run: Trial, actions: Iterable[Action]) -> None:
        """Perform what is possible. If a message was not sent in this run, the most similar one takes its place."""
        for action in actions:
            self._steps_left -= 1
            if not isinstance(action, Deliver) or action.message in run.sent:
                run.do(action)
            elif similar := most_similar(action.message, reversed(run.sent)):
                run.do(Deliver(similar))


def _signature(broken: Broken) -> tuple[object, ...]:
    """Return what must stay the same in a shorter run: the kind of mistake, and the handler that makes it."""
    wrong = broken.steps[-1]
    return broken.mistake.name, type(wrong.message or wrong.action)


def shown_run(evidence: Evidence, violation: Violation) -> tuple[Counterexample, int]:
    """Return the run from the cause of its mistake on, and the number of the wrong step in it."""
    steps, mistake = evidence.steps, evidence.broken.mistake
    count = steps.index(first_wrong_step(evidence.broken.steps, mistake)) + 1
    first = _first_shown(Broken(steps[:count], mistake))
    if count < len(evidence.broken.steps):
        steps = (*steps[:count], *_without_idle_steps(steps[count:]))
    start = _world_before(steps, first)
    in_flight = Counter(start.network)
    actions: list[Action] = []
    wrong_step = 0
    for number, step in enumerate(steps[first:], start=first + 1):
        if step.message:
            if in_flight[step.message] == 1 and step.message in _awaited(steps[number:]):
                actions.append(Duplicate(step.message))
            else:
                in_flight[step.message] -= 1
        in_flight.update(step.outcome.messages)
        actions.append(step.action)
        if number == count:
            wrong_step = len(actions)
    return Counterexample(start, tuple(actions), violation, shortest=False), wrong_step


def _without_idle_steps(steps: Sequence[ServerStep]) -> list[ServerStep]:
    """Return the last steps of a stall, the earlier ones that change a server, and those that send their messages."""
    kept = list(steps[-_LEAD_IN - 1 :])
    for step in reversed(steps[: -_LEAD_IN - 1]):
        is_cause = not set(_awaited(kept)).isdisjoint(step.outcome.messages)
        if is_cause or step.new != step.old or isinstance(step.action, Crash | Restart):
            kept.insert(0, step)
    return kept


def _first_shown(broken: Broken) -> int:
    """Return how many steps at the beginning of a run the student need not see."""
    steps = broken.steps
    if len(steps) <= _WHOLE_RUN:
        return 0
    lead_in = len(steps) - 1 - _LEAD_IN
    if broken.mistake.kind.is_stall:  # such a run is not shortened, so most of its steps do not matter
        return lead_in
    causes = [steps.index(step) for step in _earlier_causes(steps) if step in steps[-_FURTHEST_CAUSE:]]
    return min([lead_in, *causes])


def _earlier_causes(steps: Sequence[ServerStep]) -> Iterator[ServerStep]:
    """Yield the step that sent the last message, and those in which its receiver forgot or kept something hidden."""
    wrong = steps[-1]
    if sending := sending_step(steps):
        yield sending
    for step in steps:
        if step.new.id != wrong.new.id:
            continue
        if isinstance(step.action, Crash) and step.changed_own_fields:
            yield step
        elif step.message and step.new.current_term < wrong.new.current_term:
            has_counted = step.still_leads and match_indexes(step.old) != match_indexes(step.new)
            has_noted = step.changed_own_fields and type(step.old.role) is type(step.new.role) is type(wrong.new.role)
            if has_noted or (has_counted and wrong.new.is_leader):
                yield step


def _world_before(steps: Sequence[ServerStep], first: int) -> World:
    """Return the world before a step, with its customers, and with only the messages that will still arrive."""
    world = steps[0].before
    for step in steps[:first]:
        world = step.action.perform(world.plus([step.message] if step.message else [])).world
    return replace(world, network=FrozenMap()).plus(_awaited(steps[first:]))


def _awaited(steps: Sequence[ServerStep]) -> list[Message]:
    """Return the messages that arrive in these steps, but must have been sent before them."""
    known: set[Message] = set()
    awaited = []
    for step in steps:
        if step.message and step.message not in known:
            awaited.append(step.message)
            known.add(step.message)
        known.update(step.outcome.messages)
    return awaited
