"""Choose the invariants for a class of servers, from its attribute `promises`. See `raft/relatives/promises.py`."""

import difflib
from collections.abc import Collection, Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import replace
from functools import cache
from typing import NamedTuple

from raft_lab.sim.behaviour import Behaviour, behaviour_name
from raft_lab.sim.invariants.of_consensus import CONSENSUS_INVARIANTS
from raft_lab.sim.invariants.of_own_programs import PROGRAM_INVARIANTS, RERUN_THE_PROGRAM
from raft_lab.sim.invariants.of_own_rafts import ONLY_HABITS, for_an_own_raft
from raft_lab.sim.invariants.of_raft import RAFT_INVARIANTS
from raft_lab.sim.invariants.of_the_shop import SHOP_INVARIANTS
from raft_lab.sim.invariants.registry import INVARIANTS, Invariant, Scope
from raft_lab.sim.traits import ServerTraits

ByScope = dict[str, tuple[Invariant, ...]]  # the keys are the values of `Scope`

_BY_MAJORITY, _BY_QUORUM = "Elected by a Majority", "Elected by a Quorum"
_WITHOUT_MAJORITIES = {
    "Commit Rule": (
        "A leader commits an entry if as many servers as a commit needs store it and it is of its own term, "
        "or if every server stores it."
    ),
    "A Quorum Has It": "Every group that can elect a leader includes a server that stores all committed entries.",
}
"""How Raft's statements about majorities read for other quorums."""


class _Choice(NamedTuple):
    """Everything that decides which invariants are checked, apart from the list `INVARIANTS`."""

    promises: frozenset[str] | None
    also: frozenset[str]
    sells_tickets: bool
    has_majorities: bool
    changes_only_the_program: bool
    is_own_raft: bool


def by_scope(invariants: Collection[Invariant]) -> ByScope:
    """Return the invariants of each scope."""
    return {scope: tuple(invariant for invariant in invariants if invariant.scope == scope) for scope in Scope}


def promises_of(traits: ServerTraits) -> frozenset[str] | None:
    """Return the names in a class's attribute `promises`. None means that it makes Raft's promises.

    Raises:
        TypeError: the attribute is not a collection of names.
        ValueError: there is no invariant with one of these names.
    """
    promises = traits.declared_promises
    if promises is None or (isinstance(promises, frozenset) and promises <= _OUR_NAMES):
        return promises
    where = f"{behaviour_name(traits.server)}.promises"
    is_collection = isinstance(promises, set | frozenset | list | tuple)
    if not is_collection or not all(isinstance(name, str) for name in promises):
        raise TypeError(f'{where} must be a set of names, such as {{"Same Commands"}}, not {promises!r:.100}')
    known = _OUR_NAMES | _names(INVARIANTS)
    if unknown := sorted(set(promises) - known):
        raise ValueError(f"{where} lists {unknown[0]!r}, but no invariant has that name. {_advice(unknown[0], known)}")
    return frozenset(promises)


def _advice(name: str, known: Collection[str]) -> str:
    if meant := difflib.get_close_matches(name.title(), sorted(known), n=1):
        return f"Did you mean {meant[0]!r}?"
    return "INVARIANTS and raft_lab.raft.relatives.promises list the names."


def known_names(names: str | Iterable[str], *others: str) -> frozenset[str]:
    """Return names of invariants as a set.

    Args:
        names: one name, or several.
        *others: names that are allowed, too, although no invariant has them.

    Raises:
        ValueError: there is no invariant with one of these names.
    """
    chosen = [names] if isinstance(names, str) or not isinstance(names, Iterable) else list(names)
    known = (*others, *_names((*INVARIANTS, *CONSENSUS_INVARIANTS, *SHOP_INVARIANTS, *PROGRAM_INVARIANTS)))
    for name in chosen:
        if name not in known:
            raise ValueError(f"there is no invariant called {name!r}; INVARIANTS lists them")
    return frozenset(chosen)


_are_users_left_out = ContextVar("are_users_left_out", default=False)


@contextmanager
def without_users_invariants() -> Iterator[None]:
    """Leave out the users' invariants, in runs that a check makes only to prepare itself, or to compare with Raft.

    Such an invariant may read a field that only the user's own class has.
    """
    token = _are_users_left_out.set(True)
    try:
        yield
    finally:
        _are_users_left_out.reset(token)


def promised_by(behaviour: Behaviour, also: Collection[str] = ()) -> list[Invariant]:
    """Return the invariants that are checked for a class: those that it promises, those of users, and a shop's.

    Args:
        behaviour: the class.
        also: the names that a search asks for. The invariants of consensus among them are added for any class.
    """
    return _chosen(_choice_for(behaviour, also), RAFT_INVARIANTS if _are_users_left_out.get() else INVARIANTS)


def promised_by_scope(behaviour: Behaviour, also: Collection[str] = ()) -> ByScope:
    """Return the same as `promised_by`, but by scope, and quickly."""
    if _are_users_left_out.get():
        return _standard_by_scope(_choice_for(behaviour, also))
    if _cached_invariants != INVARIANTS:  # users may change the list at any time
        _cached_invariants[:] = INVARIANTS
        _chosen_by_scope.cache_clear()
    return _chosen_by_scope(_choice_for(behaviour, also))


def standard_by_scope(behaviour: Behaviour) -> ByScope:
    """Return what `promised_by_scope` returns if nobody has changed the list `INVARIANTS`."""
    return _standard_by_scope(_choice_for(behaviour, also=()))


def not_promised_by(behaviour: Behaviour) -> list[str]:
    """Return the names of Raft's invariants that are not checked for this class."""
    promised = _names(promised_by(behaviour, also=RERUN_THE_PROGRAM))
    promised |= ONLY_HABITS if ServerTraits(behaviour).is_own_raft else frozenset()  # they promise no safety
    return [invariant.name for invariant in INVARIANTS if invariant.name not in promised]


def is_users_own(invariant: Invariant) -> bool:
    """Return whether a user has added this invariant to `INVARIANTS`, whatever its scope."""
    if id(invariant) in _IDS_OF_RAFTS:  # as usual; comparing it with each of the others takes long
        return False
    return invariant in INVARIANTS and invariant not in RAFT_INVARIANTS


def may_change_terms(behaviour: Behaviour) -> bool:
    """Return whether these servers may commit a command with another term than the one in which it was proposed."""
    traits = ServerTraits(behaviour)
    promises = promises_of(traits) or frozenset()
    promises_only_commands = "Same Commands" in promises and "State Machine Safety" not in promises
    return traits.rewrites_terms or promises_only_commands


def check_promised(names: Collection[str], behaviour: Behaviour) -> None:
    """Refuse to look for a harm to customers outside a shop, or for one of Raft's invariants that a class leaves out.

    Raises:
        ValueError: these servers do not promise one of the invariants with these `names`, so it would go unchecked.
    """
    available = _names(promised_by(behaviour, also=names))
    for invariant in SHOP_INVARIANTS:
        if invariant.name in names and invariant.name not in available:
            raise ValueError(f"only a shop promises {invariant.name!r}: use Shop in place of Server")
    for invariant in PROGRAM_INVARIANTS:
        if invariant.name in names and invariant.name not in available:
            raise ValueError(f"{invariant.name!r} is for classes that override only apply: ask for 'State Is the Fold'")
    if ServerTraits(behaviour).program:  # it has checks of its own, in addition to its `promises`
        return
    for name in not_promised_by(behaviour):
        if name in names:
            raise ValueError(_why_not_promised(name, behaviour))


def _why_not_promised(name: str, behaviour: Behaviour) -> str:
    server = behaviour_name(behaviour)
    traits = ServerTraits(behaviour)
    if name == _BY_MAJORITY and not traits.quorums.are_majorities:
        return f"this {server} has quorums of its own, so it does not promise {name!r}: ask for {_BY_QUORUM!r}"
    if traits.algorithm != "Raft" or not promises_of(traits):
        return f"{server} is not Raft, so it does not promise {name!r}"
    return f"{server} does not promise {name!r}: add that name to its promises"


def _names(invariants: Iterable[Invariant]) -> frozenset[str]:
    return frozenset(invariant.name for invariant in invariants)


_OUR_NAMES = _names((*RAFT_INVARIANTS, *CONSENSUS_INVARIANTS, *SHOP_INVARIANTS, *PROGRAM_INVARIANTS))
_IDS_OF_RAFTS = frozenset(map(id, RAFT_INVARIANTS))
_cached_invariants: list[Invariant] = []  # what `INVARIANTS` contained when `_chosen_by_scope` filled its cache


def _choice_for(behaviour: Behaviour, also: Collection[str]) -> _Choice:
    traits = ServerTraits(behaviour)
    return _Choice(
        promises_of(traits),
        frozenset(also),
        traits.sells_tickets,
        traits.quorums.are_majorities,
        traits.changes_only_the_program,
        traits.is_own_raft,
    )


def _chosen(choice: _Choice, listed: Iterable[Invariant]) -> list[Invariant]:
    promises = _names(RAFT_INVARIANTS) if choice.promises is None else choice.promises
    if not choice.has_majorities and _BY_MAJORITY in promises:
        promises = (promises - {_BY_MAJORITY}) | {_BY_QUORUM}
    chosen = [known for known in CONSENSUS_INVARIANTS if known.name in promises | choice.also]
    if choice.changes_only_the_program:
        promises -= RERUN_THE_PROGRAM - choice.also
        chosen += PROGRAM_INVARIANTS
    if choice.is_own_raft:
        promises -= ONLY_HABITS
    for known in listed:
        if is_users_own(known):
            chosen.append(known)
        elif known.name in promises:
            stated = known if choice.has_majorities else _for_other_quorums(known)
            chosen.append(for_an_own_raft(stated) if choice.is_own_raft else stated)
    return [*chosen, *SHOP_INVARIANTS] if choice.sells_tickets else chosen


def _for_other_quorums(invariant: Invariant) -> Invariant:
    return replace(invariant, statement=_WITHOUT_MAJORITIES.get(invariant.name, invariant.statement))


@cache
def _chosen_by_scope(choice: _Choice) -> ByScope:
    return by_scope(_chosen(choice, INVARIANTS))


@cache
def _standard_by_scope(choice: _Choice) -> ByScope:
    return by_scope(_chosen(choice, RAFT_INVARIANTS))
