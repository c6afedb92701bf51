"""Shrink a run that goes wrong until every remaining action is needed (Andreas Zeller's delta debugging).

A candidate counts only if the first invariant that breaks is the same one. It is replayed from its first change on,
since its beginning is that of the smallest run so far. Actions that have become impossible are skipped. Messages are
identified by their content, which can change when an earlier action is left out. Then the most similar message of the
same kind between the same two servers replaces it.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from raft_lab.check.counterexample import Counterexample
from raft_lab.check.fuzz.generation.relatives import has_own_quorums
from raft_lab.check.fuzz.recovery.liveness import GOALS, STEPS, recover
from raft_lab.check.fuzz.stepper import LINEARIZABILITY, Stepper
from raft_lab.check.fuzz.variants import added_rules
from raft_lab.raft import Server
from raft_lab.sim import Transition, Violation, World, actions as act
from raft_lab.sim.actions import Action, OnMessage
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.shop.orders import order_of
from raft_lab.sim.start import first_world
from raft_lab.sim.switches.switching import turned
from raft_lab.sim.traits import ServerTraits

REPLAYS = 3000  # how many candidates to replay by default
USUAL_SIZE = 3
PLAIN = "x"  # the command that replaces others, where it does not matter what a client asks for


def shrink(found: Counterexample, *, replays: int = REPLAYS, alone: bool = False) -> Counterexample:
    """Return a smaller run that breaks the same invariant. If the result is not `minimal`, the replays ran out.

    Args:
        found: the run that goes wrong.
        replays: the most candidates to try.
        alone: whether to ignore other invariants that break earlier in the run. If `found` itself goes past another
            one, they are always ignored.

    Raises:
        TypeError: `found` is not a `Counterexample`.
        ValueError: `found` does not break its invariant, or `replays` is not a positive number.

    Example:
        A crash and a restart before the election have nothing to do with this mistake, so they are left out:

        >>> from dataclasses import replace
        >>> from raft_lab import Cluster, Server, explore, shrink, without
        >>> from raft_lab.sim.actions import Crash, Restart
        >>> cluster = Cluster(3, server=without(Server, "one vote per term"))
        >>> found = explore(cluster).counterexample
        >>> longer = replace(found, actions=(Crash("S1"), Restart("S1"), *found.actions))
        >>> small = shrink(longer)
        >>> len(longer.actions) - len(small.actions), small.minimal
        (2, True)
    """
    if not isinstance(found, Counterexample):
        raise TypeError(f"shrink takes the Counterexample of a report, not {found!r}"[:200])
    if not isinstance(replays, int) or replays < 1:
        raise ValueError(f"replays must be a whole number above 0, not {replays!r}")
    for ignores_others in (alone, True):
        shrinker = Shrinker(found, replays, ignores_others, only_harm=found._does_harm)
        if shrinker.attempt(found.actions):
            return shrinker.shrink()
    raise ValueError(f"this run does not break {found.violation.invariant}")


class _OutOfReplays(Exception):
    """No replays are left."""


class _Step(NamedTuple):
    """An action after which a run went on, and its effect."""

    action: Action
    done: Transition


class Shrinker:
    """The smallest run so far, and how many more candidates may be tried.

    With `only_harm`, a candidate must do real harm, and no inner rule is checked. `replay` explains the rest.
    """

    def __init__(
        self, found: Counterexample, replays: int, ignores_others: bool, patience: int = STEPS, only_harm: bool = False
    ) -> None:
        self.only_harm = only_harm
        self.fewest_servers = USUAL_SIZE if only_harm else 1  # with fewer, the harm may have another cause
        self.best = found
        self.replays_left = replays
        self.ignores_others = ignores_others
        self.patience = patience
        self._best_steps: list[_Step] = []  # those of `best`, once it has been replayed

    def shrink(self) -> Counterexample:
        """Return the smallest run that can be found with the remaining replays."""
        try:
            self.leave_out_actions()
            while self.simplify():
                self.leave_out_actions()
        except _OutOfReplays:
            return self.best
        return replace(self.best, minimal=True)

    def attempt(self, actions: Iterable[Action], start: World | None = None) -> bool:
        """Replay a candidate. If it breaks the same invariant, it becomes the smallest run. Return whether it did."""
        if not self.replays_left:
            raise _OutOfReplays
        self.replays_left -= 1
        start = self.best.start if start is None else start
        planned = tuple(actions)
        steps = _common_beginning(self._best_steps, planned) if start is self.best.start else []
        stepper = _stepper_for(self.best, start, self.only_harm)
        candidate = _replay_after(steps, self.best, stepper, planned, self.ignores_others, self.patience)
        if candidate is None:
            return False
        self.best = candidate
        self._best_steps = steps
        return True

    def leave_out_rules(self, server: type[Server]) -> None:
        """Try the run without each optional rule that it has added to this class."""
        for rule in added_rules(self.best.start.behaviour, server):
            if self.replays_left:
                plainer = turned(ServerTraits(self.best.start.behaviour).server, rule, on=False)
                self.attempt(self.best.actions, replace(self.best.start, behaviour=plainer))

    def leave_out_actions(self) -> None:
        """Leave out halves, quarters and so on, and then single actions until every one of them is needed."""
        size = len(self.best.actions) // 2
        while size > 1:
            self._leave_out_blocks(size)
            size //= 2
        has_shrunk = True
        while has_shrunk:  # once an action is gone, another one may not be needed any more
            has_shrunk = self._leave_out_blocks(1)

    def _leave_out_blocks(self, size: int) -> bool:
        """Try to leave out each block of `size` actions, the last one first. Return whether any could be left out."""
        has_shrunk = False
        end = len(self.best.actions)
        while end > 0:
            begin = max(0, end - size)
            actions = self.best.actions
            if self.attempt(actions[:begin] + actions[end:]):
                has_shrunk = True
            end = min(begin, len(self.best.actions))  # the replay may have dropped further actions
        return has_shrunk

    def simplify(self) -> bool:
        """Remove servers, and replace commands with plainer ones. Return whether anything changed."""
        before = self.best
        for name in reversed(tuple(before.start.servers)):
            self._remove_server(name)
        for position in range(len(before.actions)):
            self._simplify_action(position)
        return self.best is not before

    def _remove_server(self, name: str) -> None:
        if len(self.best.start.servers) <= self.fewest_servers:
            return
        smaller = _without_server(self.best.start, name)
        if smaller is not None:
            adapted = [_action_without(action, name) for action in self.best.actions]
            self.attempt([action for action in adapted if action is not None], smaller)

    def _simplify_action(self, position: int) -> None:
        actions = self.best.actions
        if position >= len(actions):  # the run has become shorter in the meantime
            return
        if ServerTraits(self.best.start.behaviour).has_own_program:  # it might fail on a plainer command
            return
        if self.only_harm:  # a reader must be able to tell which command is lost
            return
        for plainer in _plainer(actions[position]):
            if self.attempt((*actions[:position], plainer, *actions[position + 1 :])):
                return


def replay(
    found: Counterexample,
    start: World,
    actions: Iterable[Action],
    ignores_others: bool = False,
    patience: int = STEPS,
    only_harm: bool = False,
) -> Counterexample | None:
    """Replay `actions`, as far as they are possible. Return None unless they break the same invariant as `found`.

    Other invariants may break before that only with `ignores_others`. The result has only the actions that happened.
    Progress counts as missing after `patience` steps. With `only_harm`, no inner rule is checked.
    """
    return _replay_after([], found, _stepper_for(found, start, only_harm), tuple(actions), ignores_others, patience)


def _stepper_for(found: Counterexample, start: World, only_harm: bool) -> Stepper:
    return Stepper(start, found.timing, also=[found.violation.invariant], only_harm=only_harm)


def _common_beginning(steps: list[_Step], actions: Sequence[Action]) -> list[_Step]:
    """Return the steps before the first one that `actions` does not have in the same place."""
    common = []
    for step, action in zip(steps, actions, strict=False):
        if step.action is not action:
            break
        common.append(step)
    return common


def _replay_after(
    steps: list[_Step],
    found: Counterexample,
    stepper: Stepper,
    actions: Sequence[Action],
    ignores_others: bool,
    patience: int,
) -> Counterexample | None:
    """Do the same as `replay`, if the first actions are known to make these `steps`. Append the later steps to them."""
    wanted, start = found.violation.invariant, stepper.world
    for step in steps:
        stepper.follow(step.action, step.done)
    beginning = actions[: len(steps)]
    rest, violation = _perform_until_broken(stepper, actions[len(steps) :], wanted, ignores_others, steps)
    violation = violation or _check_the_end(stepper, wanted, patience)
    if violation is None or violation.invariant != wanted:
        return None
    origin = found.origin if start is found.start else ""  # that code creates only the original start
    return replace(found, start=start, actions=(*beginning, *rest), violation=violation, shortest=False, origin=origin)


def _perform_until_broken(
    stepper: Stepper, actions: Iterable[Action], wanted: str, ignores_others: bool, steps: list[_Step]
) -> tuple[list[Action], Violation | None]:
    """Return the actions that were possible, and the violation that ended them, if there is one. Extend `steps`."""
    performed = []
    for planned in actions:
        action = stepper.adapt(planned)
        if action is None:
            continue
        performed.append(action)
        done, broken = stepper.check(action)
        for violation in broken:
            if violation.invariant == wanted:
                return performed, violation
        if done is None:  # a handler has failed, so the run cannot go on. `broken` has only that failure.
            return performed, broken[0]
        if broken and not ignores_others:
            return performed, broken[0]
        steps.append(_Step(action, done))
    return performed, None


def _check_the_end(stepper: Stepper, wanted: str, patience: int) -> Violation | None:
    """Check progress or linearizability, if that is wanted. Only a whole run can break them."""
    if wanted in GOALS:
        return recover(stepper, wanted, patience).violation
    if wanted == LINEARIZABILITY:
        return stepper.check_clients()
    return None


def _without_server(world: World, name: str) -> World | None:
    """Return a new cluster without this server. Return None if `world` is not a new cluster, or too small."""
    names = tuple(world.servers)
    behaviour: Any = world.behaviour
    if has_own_quorums(behaviour):  # the same two sizes would be another question in a smaller cluster
        return None
    fewest = 3 if ServerTraits(behaviour).program else 1  # no level asks programs to work with fewer
    if len(names) <= fewest or has_backup(behaviour) or world != first_world(names, behaviour, logs={}):
        return None
    return first_world(tuple(other for other in names if other != name), behaviour, logs={})


def _action_without(action: Action, name: str) -> Action | None:
    """Return the action for a cluster without the server `name`, or None if it concerns that server."""
    match action:
        case OnMessage(message) if name in (message.src, message.dst):
            return None
        case act.OnLink(first, second) | act.TransferLeadership(first, second) if name in (first, second):
            return None
        case act.Partition(groups):
            return act.Partition(tuple(group - {name} for group in groups))
        case _ if action.actor == name:
            return None
        case act.Reconfigure(voters=voters, learners=learners):
            return replace(action, voters=voters - {name}, learners=learners - {name})
        case _:
            return action


def _sets_a_seat(op: object) -> bool:
    """Return whether a command is a customer's order for the standard state machine, which says more than `PLAIN`."""
    order = order_of(op)
    return order is not None and order.kind == "set"


def _plainer(action: Action) -> Iterator[Action]:
    """Yield simpler actions to try in place of this one, the simplest first."""
    if isinstance(action, act.Propose) and action.op != PLAIN and not _sets_a_seat(action.op):
        if action.client:
            yield act.Propose(action.server, PLAIN)
        yield replace(action, op=PLAIN)
