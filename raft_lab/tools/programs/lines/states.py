"""Read the state that a program reports in its `done`. Names may be spelled in many ways, as in recordings."""

import functools
import json
import marshal
from dataclasses import replace
from typing import Any

from raft_lab.base.values import FrozenMap
from raft_lab.base.words import printable
from raft_lab.raft import Command, Configuration, Entry, Log, Message, Noop, Snapshot, State, messages as rpc
from raft_lab.raft.state import Candidate, Follower, Leader, PreCandidate, Progress, Role
from raft_lab.tools.programs.lines.fields import Fields, plain_spelling, to_json
from raft_lab.tools.programs.lines.requests import REQUESTS, command_in
from raft_lab.tools.programs.processes.process import Failed
from raft_lab.tools.replay.readers.json_lines import NAMES, ROLE, server_name
from raft_lab.tools.replay.rules.states import with_end

Configurations = tuple[tuple[int, Configuration], ...]  # each with the index from which it applies

_REQUIRED = {  # the fields that every `done` must have, with their spellings
    "term": NAMES["term"],
    "role": NAMES["role"],
    "vote": NAMES["vote"],
    "commit": NAMES["commit"],
    "log": "log logs entries from",
}
_SNAPSHOT_INDEX = "snapshotindex lastincludedindex snapindex lastsnapshotindex baseindex"
_SNAPSHOT_TERM = "snapshotterm lastincludedterm snapterm lastsnapshotterm baseterm"
_COMMAND_FIELDS = ("command", "cmd", "op", "data", "value")
_MARSHAL_VERSION = 2  # later versions do not always give equal bytes for equal values
_WAITING_SNAPSHOTS = "snapshots not yet installed"  # a key of `State.extra`; its value is `Configurations`
_NO_NUMBER = -1  # the default for a field that should be a whole number, but is something else


def state_of(done: Fields, old: State, received: Message | None, extra: FrozenMap[str, Any]) -> State:
    """Return the state that a `done` describes, with these `extra` fields.

    The server had the state `old`, and has perhaps `received` a message.
    """
    for name, spellings in _REQUIRED.items():
        if not done.has(spellings):
            raise Failed(f'wrote a `done` without "{name}". Write it each time, even if it is 0 or empty')
    term = done.get(NAMES["term"], _NO_NUMBER)
    commit = done.get(NAMES["commit"], _NO_NUMBER)
    if term < 0 or commit < 0:
        raise Failed('wrote a `done` whose "term" or "commit" is not a whole number from 0 on. Entries count from 1')
    vote_is_number = done.get(NAMES["vote"], _NO_NUMBER) >= 0  # a negative one is a common way to write "no vote"
    if vote_is_number and not old.id.isdecimal():
        raise Failed('wrote a `done` whose "vote" is a number. Write the name of the server, such as "S2", or null')
    vote = server_name(printable(done.get(NAMES["vote"], "").strip()))
    log = _log(done, old, received)
    # Figure 2, followed to the letter, can lower commitIndex for a moment, which does no harm.
    commit = max(commit, old.commit_index, log.snapshot.last_included_index)
    return State(old.id, term, vote, log, commit, commit, role=_role(done, old, term, received), extra=extra)


def state_again(done: Fields, old: State, received: Message | None, extra: FrozenMap[str, Any]) -> State:
    """Return the same as `state_of`, but quickly, if `old` was read from the very same `done`."""
    role = old.role if old.is_leader else _role(done, old, old.current_term, received)
    commit = old.commit_index
    return State(old.id, old.current_term, old.voted_for, old.log, commit, commit, role=role, extra=extra)


def term_of(message: Message) -> int:
    """Return the term to which a message belongs. A reply is never older than its request, whatever it says."""
    return max(message.term, getattr(message, "request_term", 0))


# Roles


def _role(done: Fields, old: State, term: int, received: Message | None) -> Role:
    """Return the role. What a program need not say, such as who has voted for it, follows from its messages."""
    word = done.get(NAMES["role"], "").lower()
    stem = ROLE.search(word)  # "lead", "foll" or "cand"
    if stem is None:
        raise Failed('wrote a `done` whose "role" is not one of the words "follower", "candidate" and "leader"')
    earlier = old.role if old.current_term == term else None  # a new term makes the old role irrelevant
    if stem.group() == "lead":
        return Leader(_progress(done, old.id))
    if stem.group() == "foll":
        return Follower(_known_leader(earlier, term, received))
    if "pre" in word[: stem.start()]:  # as in "pre_candidate" and "StatePreCandidate"
        return PreCandidate(_pre_votes(old.id, earlier, received))
    return Candidate(_votes(old.id, earlier, term, received))


def _pre_votes(candidate: str, earlier: Role | None, received: Message | None) -> frozenset[str]:
    votes = earlier.votes if isinstance(earlier, PreCandidate) else frozenset({candidate})
    if isinstance(received, rpc.PreVoteReply) and received.vote_granted:
        return votes | {received.src}
    return votes


def _votes(candidate: str, earlier: Role | None, term: int, received: Message | None) -> frozenset[str]:
    votes = earlier.votes if isinstance(earlier, Candidate) else frozenset({candidate})
    if isinstance(received, rpc.RequestVoteReply) and received.vote_granted and term_of(received) == term:
        return votes | {received.src}
    return votes


def _progress(done: Fields, leader: str) -> FrozenMap[str, Progress]:
    """Return nextIndex and matchIndex of the followers for which the program reports both."""
    next_indexes: dict[str, object] = done.get("nextindex next", {})
    match_indexes: dict[str, object] = done.get("matchindex match", {})
    progress = {}
    for peer in sorted(next_indexes.keys() - {leader}):
        next_index = next_indexes[peer]
        match_index = match_indexes.get(peer)
        if type(next_index) is int and type(match_index) is int:
            progress[printable(peer)] = Progress(next_index, match_index)
    return FrozenMap(progress)


def _known_leader(earlier: Role | None, term: int, received: Message | None) -> str | None:
    if isinstance(received, rpc.AppendEntries | rpc.InstallSnapshot) and received.term == term:
        return received.src
    return earlier.leader_id if isinstance(earlier, Follower) else None


# Logs


def _log(done: Fields, old: State, received: Message | None) -> Log:
    """Return the log that a `done` describes, in one of two ways.

    Either "log" lists all entries after the snapshot. Or "entries" lists only a new end, which replaces the old log
    from the index "from" on.
    """
    if done.has(NAMES["log"]):
        first_index, entries = _whole_log(done)
    else:
        first_index, entries = _new_end(done, old.log)
    log = _with_snapshot(old, done.get(_SNAPSHOT_INDEX, 0), done.get(_SNAPSHOT_TERM, 0), received)
    return with_end(log, first_index, entries)


def _whole_log(done: Fields) -> tuple[int, list[Entry]]:
    """Return the index of the first real entry in "log", and all real entries."""
    listed = entries_of(done.get(NAMES["log"], []))
    # Many programs begin their log with a dummy entry of term 0, so that real entries count from 1.
    has_dummy = bool(listed) and listed[0].term <= 0
    entries = listed[1:] if has_dummy else listed
    _check_entries(done, entries)
    snapshot_index = done.get(_SNAPSHOT_INDEX, 0)
    if has_dummy:
        dummy_index = _first_listed_index(done, default=snapshot_index, known_up_to=snapshot_index)
        return dummy_index + 1, entries
    return _first_listed_index(done, default=snapshot_index + 1, known_up_to=snapshot_index), entries


def _new_end(done: Fields, old: Log) -> tuple[int, list[Entry]]:
    """Return the index from which "entries" replaces the old log, and these entries."""
    entries = entries_of(done.get(NAMES["entries"], []))
    _check_entries(done, entries)
    snapshot_index = done.get(_SNAPSHOT_INDEX, 0)
    known_up_to = max(snapshot_index, old.last_index)
    return _first_listed_index(done, default=snapshot_index + 1, known_up_to=known_up_to), entries


def _first_listed_index(done: Fields, default: int, known_up_to: int) -> int:
    """Return the index in "from", or else `default`. Refuse it if it is negative, or leaves a gap in the log."""
    index = done.get(NAMES["first"], default)
    if index < 0 or index > known_up_to + 1:
        raise Failed(f'wrote a `done` whose entries begin at index {index}, with a gap. Is "snapshot_index" missing?')
    return index


def _check_entries(done: Fields, entries: list[Entry]) -> None:
    """Refuse a log that is a JSON object instead of a list, or that has entries without a term."""
    is_json_object = bool(done.get(NAMES["log"], {}))
    if is_json_object or any(entry.term <= 0 for entry in entries):
        raise Failed('wrote a `done` whose "log" is not a list of entries such as {"term": 1, "command": …}')


def _with_snapshot(state: State, index: int, term: int, received: Message | None) -> Log:
    """Return a server's log with a snapshot that ends at this entry."""
    log, old = state.log, state.log.snapshot
    if (index, term) == (old.last_included_index, old.last_included_term):
        return log
    waiting = dict(state.extra.get(_WAITING_SNAPSHOTS, ()))
    members = waiting[index] if index in waiting else _members_of_snapshot(log, index, term, received)
    snapshot = Snapshot(members, index, term)
    if index < old.last_included_index:  # the log's entries would leave a gap after this older snapshot
        return Log(snapshot)
    return Log(snapshot, log.after(index))


def _members_of_snapshot(log: Log, index: int, term: int, received: Message | None) -> Configuration:
    """Return the members of a new snapshot, which a program does not report.

    If the server had the snapshot's last entry, they follow from its log. Otherwise, they have just arrived.
    """
    if isinstance(received, rpc.InstallSnapshot) and received.snapshot.last_included_index == index:
        return received.snapshot.configuration
    if log.matches(index, term):
        return log.configuration_at(index)
    if isinstance(received, rpc.AppendEntries) and log.matches(received.prev_log_index, received.prev_log_term):
        return with_end(log, received.prev_log_index + 1, list(received.entries)).configuration_at(index)
    of_sender: Configurations = getattr(received, "configurations", ())  # only messages of unknown types have them
    covered = [configuration for since, configuration in of_sender if since <= index]
    return covered[-1] if covered else log.configuration_at(index)


def with_waiting_snapshots(old: State, new: State, received: Message | None) -> State:
    """Return the state with the members of the snapshots that the server has received, but may install only later."""
    offered = dict(old.extra.get(_WAITING_SNAPSHOTS, ()))
    if isinstance(received, rpc.InstallSnapshot) and received.term == new.current_term:
        index, members = received.snapshot.last_included_index, received.snapshot.configuration
        if index > new.commit_index and members != new.log.configuration_at(index):
            offered[index] = members
    waiting = tuple((index, members) for index, members in offered.items() if index > new.commit_index)
    return replace(new, extra=new.extra.with_item(_WAITING_SNAPSHOTS, waiting)) if waiting else new


def configurations_in(log: Log) -> Configurations:
    """Return the configurations of a log and its snapshot, or none if it has only the cluster's first one."""
    if log.configuration_index == 0:
        return ()
    of_entries = [(index, entry.value) for index, entry in log if isinstance(entry.value, Configuration)]
    return ((log.snapshot.last_included_index, log.snapshot.configuration), *of_entries)


def entries_of(given: list[Any]) -> list[Entry]:
    """Read entries. Each is written as an object, as [term, command], or as a term."""
    # Programs repeat their whole log in every `done`. `marshal` is the quickest way to make a key for the cache.
    return [_entry(marshal.dumps(entry, _MARSHAL_VERSION)) for entry in given]


@functools.lru_cache(maxsize=10_000)
def _entry(packed: bytes) -> Entry:
    unpacked = marshal.loads(packed)  # noqa: S302  `entries_of` has packed it
    given = json.loads(to_json(unpacked))  # this sorts the keys, which a program may write in any order
    if isinstance(given, list):
        given = dict(zip(("term", "command"), given, strict=False))
    elif not isinstance(given, dict):
        given = {"term": given}
    fields = Fields(given)
    return Entry(fields.get("term", 0), _content(fields))


def _content(entry: Fields) -> Command | Configuration | Noop:
    """Return what an entry contains: a client's request, a list of members, any other command, or nothing."""
    kind = entry.get("type op", "").lower()
    if kind in REQUESTS:
        return Command(command_in(entry, kind))
    voters: list[object] = entry.get("members voters", [])
    if voters and kind != "noop":
        old_voters: list[object] = entry.get("old", [])
        return Configuration(_server_names(voters), _server_names(old_voters))
    commands = [entry.values[name] for name in _COMMAND_FIELDS if name in entry.values]
    if not commands:
        return Command("a command")  # the program reports only terms
    command = next((command for command in commands if command), None)  # a struct may also have empty fields
    return Noop() if _means_nothing(command) else Command(printable(str(command)[:1000]))


def _server_names(given: list[object]) -> frozenset[str]:
    return frozenset(printable(str(name)) for name in given)


def _means_nothing(command: object) -> bool:
    if command is None or "noop" in plain_spelling(str(command)):
        return True
    return isinstance(command, dict) and not any(command.values())  # an empty struct, as Go writes it
