"""Shrink a run that goes wrong until every remaining action is needed (Andreas Zeller's delta debugging).

Each candidate is replayed from the start. It counts only if the first invariant that breaks is the same one. Actions
that have become impossible are skipped. Messages are identified by their content, which can change when an earlier
action is left out. Then the most similar message of the same kind between the same two servers replaces it.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Any

from raft_lab.check.counterexample import Counterexample
from raft_lab.check.fuzz.liveness import GOALS, Recovery
from raft_lab.check.fuzz.stepper import LINEARIZABILITY, Stepper
from raft_lab.sim import World, actions as act
from raft_lab.sim.actions import Action, OnMessage
from raft_lab.sim.arguments import first_world
from raft_lab.sim.external import is_program

BUDGET = 3000  # how many candidates to replay by default
PLAIN = "x"  # the command that replaces others, where it does not matter what a client asks for


def shrink(found: Counterexample, *, replays: int = BUDGET, alone: bool = False) -> Counterexample:
    """Return a smaller run that breaks the same invariant. Unless it is `minimal`, the replays ran out.

    At most `replays` candidates are tried. With `alone`, other invariants that break earlier in the run are ignored.
    A `ValueError` means that `found` does not break its invariant, or that `replays` is not a positive number.
    """
    if not isinstance(found, Counterexample):
        raise TypeError(f"shrink takes the Counterexample of a report, not {found!r}"[:200])
    if not isinstance(replays, int) or replays < 1:
        raise ValueError(f"replays must be a whole number above 0, not {replays!r}")
    search = _Search(found, replays, alone)
    if not search.attempt(found.actions):
        raise ValueError(f"this run does not break {found.violation.invariant}, or something else before it")
    try:
        search.leave_out()
        while search.simplify():
            search.leave_out()
    except _OutOfBudgetError:
        return search.best
    return replace(search.best, minimal=True)


class _OutOfBudgetError(Exception):
    """No replays are left."""


class _Search:
    """The smallest run so far, and how many more candidates may be tried."""

    def __init__(self, found: Counterexample, replays: int, alone: bool) -> None:
        self.left = replays
        self.alone = alone
        self.best = found

    def attempt(self, actions: Iterable[Action], start: World | None = None) -> bool:
        """Replay a candidate. If it breaks the same invariant, it becomes the smallest run. Return whether it did."""
        if not self.left:
            raise _OutOfBudgetError
        self.left -= 1
        done = replay(self.best, self.best.start if start is None else start, actions, self.alone)
        self.best = done or self.best
        return done is not None

    def leave_out(self) -> None:
        """Leave out halves, quarters and so on, the last ones first, until every single action is needed."""
        size = max(1, len(self.best.actions) // 2)
        while True:
            end, gone = len(self.best.actions), False
            while end > 0:
                begin = max(0, end - size)
                actions = self.best.actions
                gone |= self.attempt(actions[:begin] + actions[end:])
                end = min(begin, len(self.best.actions))
            if size == 1 and not gone:
                return
            size = max(1, size // 2)

    def simplify(self) -> bool:
        """Remove servers and replace actions with simpler ones. Return whether anything changed."""
        first = self.best
        for name in reversed(tuple(first.start.servers)):
            if (smaller := _without_server(self.best.start, name)) is not None:
                spared = [_spared(action, name) for action in self.best.actions]
                self.attempt([action for action in spared if action is not None], smaller)
        for number in range(len(first.actions)):
            actions = self.best.actions
            for plainer in _plainer(actions[number]) if number < len(actions) else ():
                if self.attempt((*actions[:number], plainer, *actions[number + 1 :])):
                    break
        return self.best is not first


def replay(found: Counterexample, start: World, actions: Iterable[Action], solo: bool = False) -> Counterexample | None:
    """Replay `actions`, as far as they are possible. Return None unless they break the same invariant as `found`.

    No other invariant may break before that, unless `solo` is set. The result has only the actions that happened.
    """
    run, taken, wanted = Stepper(start, found.timing), [], found.violation.invariant
    wrong = None
    for action in actions:
        if (fitting := run.fitting(action)) is None:
            continue
        taken.append(fitting)
        done, broken = run.check(fitting)
        if wrong := next((violation for violation in broken if violation.invariant == wanted), None):
            break
        if done is None or (broken and not solo):
            return None
    else:
        if wanted in GOALS:
            wrong = Recovery(run, wanted).violation
        elif wanted == LINEARIZABILITY:
            wrong = run.check_clients()
    if wrong is None or wrong.invariant != wanted:
        return None
    origin = found.origin if start is found.start else ""
    return replace(found, start=start, actions=tuple(taken), violation=wrong, shortest=False, origin=origin)


def _without_server(world: World, name: str) -> World | None:
    """Return the same first world with one server fewer, or None if it is not the beginning of a run."""
    names = tuple(world.servers)
    behaviour: Any = world.behaviour
    fewest = 3 if is_program(behaviour) else 1  # no level asks programs to work with fewer
    if len(names) <= fewest or world != first_world(names, behaviour, {}):
        return None
    return first_world(tuple(other for other in names if other != name), behaviour, {})


def _spared(action: Action, name: str) -> Action | None:
    """Return the action for a cluster without the server `name`, or None if it concerns that server."""
    match action:
        case OnMessage(message) if name in (message.src, message.dst):
            return None
        case act.OnLink(one, other) | act.TransferLeadership(one, other) if name in (one, other):
            return None
        case act.Partition(groups):
            return act.Partition(tuple(group - {name} for group in groups))
        case act.Reconfigure(voters=voters, learners=learners):
            action = replace(action, voters=voters - {name}, learners=learners - {name})
    return None if action.actor == name else action


def _plainer(action: Action) -> Iterator[Action]:
    if isinstance(action, act.Propose) and action.op != PLAIN:
        if action.client:
            yield act.Propose(action.server, PLAIN)
        yield replace(action, op=PLAIN)
