"""Define a situation, and build the states and logs that situations are made of."""

from dataclasses import replace
from typing import Any

from raft_lab.base.values import FrozenMap, Value
from raft_lab.raft import Command, Configuration, Entry, Log, Machine, Server, Snapshot
from raft_lab.raft.messages import AppendEntries, InstallSnapshot, Message, RequestVote
from raft_lab.raft.state import Event, Follower, Leader, Progress, Receive, Role, State
from raft_lab.sim import Action, World, actions


class Crash(Value):
    """The server crashes and comes back with what is on its disk."""


class Situation(Value):
    """The state of a server, and an event that happens to it when its clock shows `now` microseconds."""

    state: State
    event: Event | Crash
    now: int = 0


_SMALL = 5  # the highest term or index in a message that is still easy to follow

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
    """Return a state of S1.

    Args:
        term: its current term.
        terms: the term of each entry in its log.
        voted_for: its vote in this term.
        role: its role; a follower if None.
        commit: how many entries are committed and applied.
        snapshot: how many entries are compacted.
        configuration: the members before the first entry.
        log: its log, in place of `terms` and `configuration`.
    """
    log = log or Log(Snapshot(configuration), entries(terms))
    machine = _machine_after(log, commit)
    if snapshot:
        members = log.configuration_at(snapshot)
        log = log.compact(Snapshot(members, snapshot, log.term(snapshot), _machine_after(log, snapshot)))
    return State("S1", term, voted_for, log, commit, commit, machine, role or Follower())


def _machine_after(log: Log, index: int) -> Machine:
    """Return the state machine after the entries up to `index` are applied."""
    server = Server(State("S1", log.last_term, None, log, commit_index=index))
    server.apply_committed()
    return server.machine


def make_leader(
    term: int, terms: tuple[int, ...], matches: dict[str, int], role: Leader | None = None, **options: Any
) -> State:
    """Return a state of S1 as the leader.

    `matches` gives the match_index of each other server, and `role` the other fields of its role. The remaining
    arguments are those of `make_state`.
    """
    progress = FrozenMap({peer: Progress(match + 1, match) for peer, match in matches.items()})
    leader = replace(role or Leader(), progress=progress)
    return make_state(term, terms, voted_for="S1", role=leader, **options)


def kind_of(situation: Situation) -> str:
    """Return the kind of a situation: one of `KINDS`, or the name of another event."""
    event = situation.event
    if not isinstance(event, Receive):
        return type(event).__name__
    name = type(event.message).__name__
    if name == "AppendEntries" and situation.state.log.snapshot.last_included_index:
        return "AppendEntries over a snapshot"
    return name


def size(situation: Situation) -> int:
    """Return how complex a situation is. Simpler ones are shown first, such as those of a follower among three."""
    state = situation.state
    points = state.current_term + 2 * state.log.last_index + abs(len(state.configuration.members) - 3)
    if state.configuration.is_joint:
        points += 2  # two lists are harder to read than one server more or less
    if not isinstance(state.role, Follower):
        points += 1
    if isinstance(situation.event, Receive):
        points += _beyond_small(situation.event.message)
    return points


def _beyond_small(message: Message) -> int:
    """Return by how much the term and the last index in a message exceed what is easy to follow."""
    last_index = 0
    if isinstance(message, RequestVote):
        last_index = message.last_log_index
    elif isinstance(message, AppendEntries):
        last_index = message.prev_log_index + len(message.entries)
    elif isinstance(message, InstallSnapshot):
        last_index = message.snapshot.last_included_index
    return max(0, message.term - _SMALL) + max(0, last_index - _SMALL)


def situation_of(world: World, action: Action, now: int = 0) -> Situation | None:
    """Return the state and the event that an action hands to a server whose clock shows `now`, if there are any."""
    if isinstance(action, actions.Crash):
        return Situation(world.servers[action.actor], Crash())
    event = Receive(action.message) if isinstance(action, actions.Deliver) else getattr(action, "event", None)
    if event is None or isinstance(action, actions.Wipe):
        return None
    return Situation(world.servers[action.actor], event, now)
