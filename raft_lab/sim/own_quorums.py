"""What a quorum is, if a user's class overrides `has_quorum`, as for weighted votes.

The lab first tries the method on every group of voters. If it only counts majorities in its own way, as the answer to
a task does, the lab keeps Raft's words and numbers. Otherwise, it asks the class each time, and names no number.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from dataclasses import replace
from functools import lru_cache
from itertools import combinations
from typing import TYPE_CHECKING, Any, NamedTuple

from raft_lab.base.values import FrozenMap
from raft_lab.raft import Candidate, Configuration, Log, Server, State
from raft_lab.raft.log import Snapshot
from raft_lab.raft.quorums import Quorums
from raft_lab.raft.state import Follower
from raft_lab.sim.traits import ServerTraits

if TYPE_CHECKING:
    from raft_lab.sim.world import World

_MOST_VOTERS_TO_TRY = 9  # each further voter doubles the number of groups


class OwnQuorums:
    """The quorums of a user's class. It answers the same questions as `Quorums`, but knows no sizes.

    Attributes:
        overlap: False if an election can miss another election or a commit. Such quorums excuse no violation.
    """

    are_majorities = False

    def __init__(self, server: type[Server], states: Collection[State], overlap: bool) -> None:
        self._server = server
        self._states = states
        self.overlap = overlap

    def votes_needed(self, voters: Collection[str]) -> None:
        """Return None, because it may matter which of the `voters` vote."""

    def copies_needed(self, voters: Collection[str]) -> None:
        """Return None, because it may matter which of the `voters` store an entry."""

    def can_elect(self, configuration: Configuration, servers: Iterable[str]) -> bool:
        """Return whether the votes of `servers` make a leader under this `configuration`."""
        return self._ask(_elects, configuration, frozenset(servers))

    def can_commit(self, configuration: Configuration, servers: Iterable[str]) -> bool:
        """Return whether copies on `servers` commit an entry under this `configuration`."""
        return self._ask(_commits, configuration, frozenset(servers))

    def _ask(self, question: _Question, configuration: Configuration, group: frozenset[str]) -> bool:
        """Ask the server that decides for the group. If its code fails, count a majority."""
        members = [state for state in self._states if state.id in group]
        if not members:
            return False
        state = _most_in_charge(members)
        if state.configuration != configuration:
            state = replace(state, log=Log(Snapshot(configuration)))
        answer = _answer(question, self._server, state, group)
        return configuration.has_quorum(group) if answer is None else answer


AnyQuorums = Quorums | OwnQuorums


def quorums_in(world: World) -> AnyQuorums:
    """Return the quorums by which the servers of a world decide. Tables, sentences and pictures all ask these.

    A class that accepts fewer servers than it declares is held to its sizes, as the invariants hold it. Otherwise, a
    sentence would call votes enough in the very step in which an invariant finds too few.
    """
    traits = ServerTraits(world.behaviour)
    server = traits.server
    is_rafts = getattr(server, "has_quorum", Server.has_quorum) is Server.has_quorum
    if is_rafts or not traits.has_written("has_quorum") or not issubclass(server, Server):
        return traits.quorums
    states = world.servers.values()
    latest = _most_in_charge(states)
    survey = _survey(server, _all_voters(latest), latest.current_term, latest.extra)
    if survey.is_as_declared or survey.accepts_too_few:
        return traits.quorums
    return OwnQuorums(server, states, survey.overlap)


def sound_quorums_in(world: World) -> AnyQuorums:
    """Return the quorums that the invariants accept. A wrong `has_quorum` must not approve of its own mistakes.

    So a class is held to sizes that it declares. And its quorums must overlap with its extra fields as they were at
    first, too: a field that keeps an outdated list of voters does not make a new kind of quorum.
    """
    quorums, traits = quorums_in(world), ServerTraits(world.behaviour)
    if not (isinstance(quorums, OwnQuorums) and quorums.overlap and traits.quorums.are_majorities):
        return traits.quorums
    latest = _most_in_charge(world.servers.values())
    at_first = _survey(traits.server, _all_voters(latest), latest.current_term, FrozenMap())
    return quorums if at_first.overlap and not at_first.is_as_declared else traits.quorums


def forget_quorums() -> None:
    """Let the lab try each `has_quorum` again. A user may have changed the weights that it reads."""
    _survey.cache_clear()


class _Survey(NamedTuple):
    """What a class has answered for all groups of voters."""

    is_as_declared: bool
    overlap: bool
    accepts_too_few: bool = False  # it declares sizes, but elects or commits with a smaller group


@lru_cache(maxsize=256)
def _survey(server: type[Server], voters: frozenset[str], term: int, fields: FrozenMap[str, Any]) -> _Survey:
    """Ask a server with this term and these extra fields about every group of `voters`. With too many, believe it."""
    configuration, declared = Configuration(voters), ServerTraits(server).quorums
    sample = State("", term, None, Log(Snapshot(configuration)), extra=fields)
    if len(voters) > _MOST_VOTERS_TO_TRY:
        return _Survey(is_as_declared=False, overlap=True)
    groups = [frozenset(group) for size in range(1, len(voters) + 1) for group in combinations(sorted(voters), size)]
    electing, committing = set(), set()
    for group in groups:
        state = replace(sample, id=min(group), role=Candidate(group))
        elects = _answer(_elects, server, state, group)
        if elects is None:
            return _Survey(is_as_declared=False, overlap=False)
        if elects:
            electing.add(group)
    if electing == {group for group in groups if declared.can_elect(configuration, group)}:
        return _Survey(is_as_declared=True, overlap=True)
    for group in groups:
        if _answer(_commits, server, replace(sample, id=min(group)), group):
            committing.add(group)
    overlap = all(voters - group not in electing for group in electing | committing)
    elects_too_soon = any(not declared.can_elect(configuration, group) for group in electing)
    commits_too_soon = any(not declared.can_commit(configuration, group) for group in committing)
    accepts_too_few = not declared.are_majorities and (elects_too_soon or commits_too_soon)
    return _Survey(is_as_declared=False, overlap=overlap, accepts_too_few=accepts_too_few)


def _all_voters(state: State) -> frozenset[str]:
    return state.configuration.voters | state.configuration.old


def _most_in_charge(states: Iterable[State]) -> State:
    """Return a server with the highest term: a leader if there is one, or else a candidate."""
    return max(states, key=lambda state: (state.current_term, state.is_leader, not isinstance(state.role, Follower)))


_Question = Callable[[Server, frozenset[str]], bool]


def _elects(server: Server, group: frozenset[str]) -> bool:
    return bool(server.has_quorum(group))


def _commits(server: Server, group: frozenset[str]) -> bool:
    try:
        return server.quorum_min(lambda name: int(name in group)) >= 1
    except (AttributeError, LookupError):  # it may rely on a leader's progress, which other roles lack
        return _elects(server, group)


def _answer(question: _Question, server: type[Server], state: State, group: frozenset[str]) -> bool | None:
    """Run a user's code quietly, and within the limit on work. Return None if it fails; a real step reports that."""
    from raft_lab.guard.printing import silence  # only a user's code needs the guard
    from raft_lab.guard.work_limit import limited

    try:
        with silence():
            return bool(limited(server, state.id, question, server(state), group))
    except Exception:
        return None
