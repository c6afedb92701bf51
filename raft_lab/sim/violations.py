"""Find the invariants that an action, or a whole world, breaks."""

from collections.abc import Collection, Iterable
from dataclasses import replace

from raft_lab.raft import State
from raft_lab.sim.actions import Action
from raft_lab.sim.external import ExternalServer
from raft_lab.sim.invariants.promised import (
    ByScope,
    by_scope,
    check_promised,
    known_names,
    promised_by,
    promised_by_scope,
)
from raft_lab.sim.invariants.registry import INVARIANTS, Change, Invariant, Reason, Scope
from raft_lab.sim.tape import Violation
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import Transition, World

__all__ = ["INVARIANTS", "broken_by", "broken_in", "by_scope", "check_promised", "known_names", "promised_by"]


def broken_by(before: World, action: Action, done: Transition, also: Collection[str] = ()) -> list[Violation]:
    """Return the invariants that an action broke. Check only those that it can have affected.

    A cluster does this for every step, and lists the results in `cluster.violations`.

    Args:
        before: the world before the action.
        action: the action.
        done: its effect.
        also: names of invariants of consensus, such as "Same Commands", to check even if the class does not list them.

    Example:
        >>> from raft_lab import Cluster, broken_by
        >>> step = Cluster(3).timeout("S1")
        >>> broken_by(step.parent.world, step.action, step.transition)
        []
    """
    return broken_among(promised_by_scope(done.world.behaviour, also), before, action, done)


def broken_among(scopes: ByScope, before: World, action: Action, done: Transition) -> list[Violation]:
    """Return those of the given invariants that an action broke."""
    after = done.world
    violations: list[Violation] = []
    if _concerns_servers(before, done):
        changed = [state for state in after.servers.values() if state is not before.servers.get(state.id)]
        if program := ServerTraits(after.behaviour).program:
            # Its state changes with each line, even if it reports nothing new.
            changed = _with_new_report(changed, before, program)
            violations += program.broken_by(before, action, done)
        violations += _broken_by_step(scopes, changed, before, action, done)
        for state in changed:
            violations += _broken_by_state(scopes, state, after)
        violations += _broken_by_history(scopes, changed, before, after)
    violations += _check(scopes[Scope.WORLD], after)  # users' own invariants can also be about links and pauses
    return _with_note_on_lost_disks(violations, after)


def broken_in(world: World, also: Collection[str] = ()) -> list[Violation]:
    """Return the invariants that do not hold in `world`, except those about steps.

    Args:
        world: the world. Only the invariants that its servers promise are checked.
        also: names of invariants of consensus to check even if the class does not list them.
    """
    scopes = promised_by_scope(world.behaviour, also)
    states = list(world.servers.values())
    violations = []
    for number, state in enumerate(states):
        violations += _check(scopes[Scope.SERVER], state)
        violations += _check(scopes[Scope.HISTORY], state, world.ghosts)
        for other in states[number + 1 :]:
            violations += _check(scopes[Scope.PAIR], state, other)
    violations += _check(scopes[Scope.SERVERS] + scopes[Scope.WORLD], world)
    return _with_note_on_lost_disks(violations, world)


def _with_new_report(states: list[State], before: World, program: type[ExternalServer]) -> list[State]:
    known = before.servers
    return [new for new in states if new.id not in known or not program.reports_the_same(known[new.id], new)]


def _concerns_servers(before: World, done: Transition) -> bool:
    """Return False if only the clock or a link has changed, or a server was paused or woken."""
    after = done.world
    has_other_messages = after._stored_network is not before._stored_network
    return after.servers is not before.servers or has_other_messages or bool(done.answers)


def _broken_by_step(
    scopes: ByScope, changed: list[State], before: World, action: Action, done: Transition
) -> list[Violation]:
    """Check what each server has done in this step."""
    after = done.world
    acting = changed
    if not changed and action.actor in after.servers and (done.sent or done.answers):
        acting = [after.servers[action.actor]]  # a message or an answer can be wrong without a change of state
    violations = []
    for new in acting:
        old = before.servers.get(new.id)
        if old is not None:  # a server that has just been added has no earlier state
            change = Change(old, new, after.ghosts, action, after.behaviour, done.sent, done.answers, before.customers)
            violations += _broken_by_change(scopes, change, after)
    return violations


def _broken_by_history(scopes: ByScope, changed: list[State], before: World, after: World) -> list[Violation]:
    """Compare servers with what has happened before. A new commit can contradict any server, even an unchanged one."""
    has_new_commit = after.ghosts.committed is not before.ghosts.committed
    affected = after.servers.values() if has_new_commit else changed
    violations = []
    for state in affected:
        violations += _check(scopes[Scope.HISTORY], state, after.ghosts)
    return violations


def _broken_by_change(scopes: ByScope, change: Change, after: World) -> list[Violation]:
    violations = _check(scopes[Scope.STEP], change)
    violations += _check([invariant for invariant in scopes[Scope.WHOLE] if invariant.matters(change)], change, after)
    violations += _check([invariant for invariant in scopes[Scope.SERVERS] if invariant.matters(change)], after)
    return violations


def _broken_by_state(scopes: ByScope, state: State, world: World) -> list[Violation]:
    violations = _check(scopes[Scope.SERVER], state)
    about_pairs = scopes[Scope.PAIR]
    for other in world.servers.values():
        if other is not state:
            violations += _check(about_pairs, state, other)
    return violations


def _check(invariants: Iterable[Invariant], *subjects: object) -> list[Violation]:
    """Return the first reason of each invariant that is broken. Every step checks about forty, so this must be fast."""
    violations = []
    for invariant in invariants:
        reason = next(invariant.reasons(*subjects), None) if invariant.reasons else invariant.ask(*subjects)
        if reason is not None:
            violations.append(_violation(invariant.name, reason, subjects))
    return violations


def _violation(invariant: str, reason: str, subjects: Iterable[object]) -> Violation:
    """Return the violation for a reason. A plain string is about the servers that the invariant has looked at."""
    if isinstance(reason, Reason):
        return Violation(invariant, str(reason), reason.servers, reason.kind, reason.entry)
    states = (subject.new if isinstance(subject, Change) else subject for subject in subjects)
    return Violation(invariant, reason, tuple(state.id for state in states if isinstance(state, State)))


def _with_note_on_lost_disks(violations: list[Violation], world: World) -> list[Violation]:
    """Add that a server has lost its disk, if one has: then a broken invariant does not show a mistake in the rules."""
    if not world.ghosts.wiped:
        return violations
    wiped = " and ".join(sorted(world.ghosts.wiped))
    algorithm = ServerTraits(world.behaviour).algorithm
    note = f"{algorithm} keeps its promises only if no server loses its disk, but {wiped} did."
    # Reverse the order: violations that concern all servers are found last, but explain such a run best.
    noted = []
    for violation in reversed(violations):
        servers = tuple(sorted({*violation.servers, *world.ghosts.wiped}))
        noted.append(replace(violation, reason=f"{violation.reason} {note}", servers=servers))
    return noted
