"""Define a situation, and build the states and logs that situations are made of."""

from dataclasses import replace
from typing import Any

from raft_lab.base.values import FrozenMap, Value
from raft_lab.raft import Command, Configuration, Entry, Log, Server, Snapshot
from raft_lab.raft.state import Event, Follower, Leader, Progress, Receive, Role, State


class Crash(Value):
    """The server crashes and comes back with what is on its disk."""


class Situation(Value):
    """The state of a server, and an event that happens to it when its clock shows `now` microseconds."""

    state: State
    event: Event | Crash
    now: int = 0


THREE = Configuration(frozenset({"S1", "S2", "S3"}))
FIVE = Configuration(frozenset({"S1", "S2", "S3", "S4", "S5"}))
FOUR = Configuration(frozenset({"S1", "S2", "S3", "S4"}))
WITH_LEARNER = Configuration(frozenset({"S1", "S2", "S3"}), learners=frozenset({"S4"}))
JOINT = Configuration(frozenset({"S1", "S4", "S5"}), old=frozenset({"S1", "S2", "S3"}))


def entries(terms: tuple[int, ...]) -> tuple[Entry, ...]:
    """Return entries with these terms. Commands name index and term, so that equal commands mean equal entries."""
    return tuple(Entry(term, Command(f"add x {index}.{term} ")) for index, term in enumerate(terms, start=1))


def make_state(
    term: int,
    terms: tuple[int, ...] = (),
    *,
    voted_for: str | None = None,
    role: Role | None = None,
    commit: int = 0,
    snapshot: int = 0,
    configuration: Configuration = THREE,
    log: Log | None = None,
) -> State:
    """Return S1 in `term` with this log: `commit` entries are committed and applied, `snapshot` are compacted."""
    log = log or Log(Snapshot(configuration), entries(terms))
    applied = Server(State("S1", term, voted_for, log, commit_index=commit))
    applied.apply_committed()
    if snapshot:
        at_snapshot = make_state(term, terms, commit=snapshot, configuration=configuration, log=log).machine
        configuration = log.configuration_at(snapshot)
        log = log.compact(Snapshot(configuration, snapshot, log.term(snapshot), at_snapshot))
    return State("S1", term, voted_for, log, commit, commit, applied.machine, role or Follower())


def make_leader(
    term: int, terms: tuple[int, ...], matches: dict[str, int], more: Leader | None = None, **options: Any
) -> State:
    """Return the state of S1 as leader of `term`. `matches` gives the matchIndex of each other server."""
    progress = FrozenMap({peer: Progress(match + 1, match) for peer, match in matches.items()})
    role = replace(more or Leader(), progress=progress)
    return make_state(term, terms, voted_for="S1", role=role, **options)


def kind_of(situation: Situation) -> str:
    """Return the kind of a situation: one of `KINDS`, or the name of another event."""
    event = situation.event
    name = type(event.message if isinstance(event, Receive) else event).__name__
    compacted = name == "AppendEntries" and situation.state.log.snapshot.last_included_index
    return "AppendEntries over a snapshot" if compacted else name


def size(situation: Situation) -> int:
    """Return how complex a situation is. Simpler ones are shown first, such as those of a follower among three."""
    state, configuration = situation.state, situation.state.configuration
    unusual = abs(len(configuration.members) - 3) + configuration.is_joint + (not isinstance(state.role, Follower))
    return state.current_term + 2 * state.log.last_index + unusual
