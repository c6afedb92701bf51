"""Find the invariants that an action, or a whole world, breaks."""

from collections.abc import Collection, Iterable
from functools import cache
from typing import Any

from raft_lab.sim.actions import Action
from raft_lab.sim.invariants import INVARIANTS, Change, Invariant
from raft_lab.sim.tape import Violation
from raft_lab.sim.world import Transition, World


def by_scope(invariants: Collection[Invariant]) -> dict[str, tuple[Invariant, ...]]:
    """Return the invariants of each scope."""
    scopes = ("server", "history", "pair", "step", "whole", "servers", "world")
    return {scope: tuple(invariant for invariant in invariants if invariant.scope == scope) for scope in scopes}


def known_names(names: Any, *others: str) -> frozenset[str]:
    """Return names of invariants, or of `others`, as a set. Refuse unknown ones. A single name may be a string."""
    chosen = list(names) if isinstance(names, Iterable) and not isinstance(names, str) else [names]
    known = (*others, *(invariant.name for invariant in INVARIANTS))
    if unknown := [name for name in chosen if name not in known]:
        raise ValueError(f"there is no invariant called {unknown[0]!r}; INVARIANTS lists them")
    return frozenset(chosen)


_KNOWN: list[Invariant] = []


def _scopes(promises: frozenset[str] | None = None) -> dict[str, tuple[Invariant, ...]]:
    """Return the promised invariants (None: all) by scope. Users may add some to the public list at any time."""
    if _KNOWN != INVARIANTS:
        _KNOWN[:] = INVARIANTS
        _promised.cache_clear()
    return _promised(promises)


@cache
def _promised(promises: frozenset[str] | None) -> dict[str, tuple[Invariant, ...]]:
    return by_scope([i for i in _KNOWN if promises is None or i.name in promises or i.scope == "world"])


def broken_by(before: World, action: Action, done: Transition) -> list[Violation]:
    """Return the invariants that `action` broke. Check only those that it can have affected."""
    after = done.world
    if after.servers is before.servers and after.network is before.network and not done.answers:
        return []
    promises = getattr(after.behaviour, "promises", None)  # None for all
    if promises == frozenset():
        return []
    found, scopes = [], _scopes(promises)
    changed = [s for s in after.servers.values() if s is not before.servers.get(s.id)]
    acted = action.actor in after.servers and (done.sent or done.answers)
    touched = changed or ([after.servers[action.actor]] if acted else [])
    for new in touched:
        if new.id in before.servers:
            change = Change(before.servers[new.id], new, after.ghosts, action, after.behaviour, done.sent, done.answers)
            found += _ask(scopes["step"], change)
            found += _ask([i for i in scopes["whole"] if i.matters(change)], change, after)
            found += _ask([i for i in scopes["servers"] if i.matters(change)], after)
    for new in changed:
        found += _ask(scopes["server"], new)
        for other in after.servers.values():
            if other is not new:
                found += _ask(scopes["pair"], new, other)
    told = changed if after.ghosts.committed is before.ghosts.committed else after.servers.values()
    for one in told:
        found += _ask(scopes["history"], one, after.ghosts)
    if own := getattr(after.behaviour, "broken_by", None):  # a program must do what the engine does for others
        found[:0] = own(before, action, done)
    return _explained(found + _ask(scopes["world"], after), after)


def broken_in(world: World) -> list[Violation]:
    """Return the invariants that do not hold in `world`, except those about steps."""
    found, scopes = [], _scopes()
    servers = list(world.servers.values())
    for number, one in enumerate(servers):
        found += _ask(scopes["server"], one)
        found += _ask(scopes["history"], one, world.ghosts)
        for other in servers[number + 1 :]:
            found += _ask(scopes["pair"], one, other)
    return _explained(found + _ask(scopes["servers"] + scopes["world"], world), world)


def _explained(found: list[Violation], world: World) -> list[Violation]:
    """Add that a server has lost its disk, if one has: then a broken invariant does not show a mistake in the rules."""
    if not world.ghosts.wiped:
        return found
    why = f"Raft promises this only if no server loses its disk, but {' and '.join(sorted(world.ghosts.wiped))} did."
    # Those about all servers are found last, but say the most.
    return [Violation(one.invariant, f"{one.reason} {why}") for one in reversed(found)]


def _ask(invariants: Iterable[Invariant], *about: Any) -> list[Violation]:
    """Return the first reason of each invariant that is broken. Every step asks about forty."""
    found = []
    for one in invariants:
        reason = next(one.reasons(*about), None) if one.reasons else one.ask(*about)
        if reason is not None:
            found.append(Violation(one.name, reason))
    return found
