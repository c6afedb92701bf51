"""States that no correct run reaches, written down directly. They test one invariant at a time.

A log is a text with one word for each entry, which begins with the entry's term:

    2a           the command "set x a"
    2-           a no-op
    2{1234}      a configuration with the voters S1 to S4. Before the first one, the voters are S1, S2 and S3.
    2{123+4}     one with the learner S4
    2{123>145}   a joint one
    1a 1b | 2c   a snapshot has replaced the entries before the bar
"""

import re
from dataclasses import replace

from raft_lab import INVARIANTS, Command, Configuration, Entry, Log, Server
from raft_lab.base.values import FrozenMap
from raft_lab.raft import Machine, Noop, Snapshot, State
from raft_lab.raft.state import MEMBERS_IN_USE, Candidate, Disk, Leader, Progress
from raft_lab.sim.actions import Heartbeat
from raft_lab.sim.external import ExternalServer
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.invariants import Change
from raft_lab.sim.invariants.of_consensus import CONSENSUS_INVARIANTS
from raft_lab.sim.invariants.of_own_programs import PROGRAM_INVARIANTS
from raft_lab.sim.world import World

BY_NAME = {known.name: known for known in (*INVARIANTS, *CONSENSUS_INVARIANTS, *PROGRAM_INVARIANTS)}


class Program(ExternalServer):
    """Servers that run as separate processes."""


class UsesCommittedConfiguration(Server):
    """Like etcd, it uses a configuration only once it is committed."""

    @property
    def configuration(self):
        return self.log.configuration_at(self.commit_index)


def names(digits: str) -> frozenset[str]:
    return frozenset(f"S{digit}" for digit in digits)


def _entry(word: str) -> Entry:
    term, rest = int(word[0]), word[1:]
    if found := re.fullmatch(r"\{(?:(\d+)>)?(\d+)\+?(\d*)\}", rest):
        old, voters, learners = map(names, found.groups(""))
        return Entry(term, Configuration(voters, old, learners))
    return Entry(term, Noop() if rest == "-" else Command(f"set x {rest}"))


def _machine_after(words: list[str]) -> Machine:
    values = [word[1:] for word in words if word[1:].isalpha()]
    return Machine({"x": values[-1]} if values else {})


def log_of(text: str) -> Log:
    log = Log(Snapshot(Configuration(names("123"))), map(_entry, text.replace("|", "").split()))
    compacted = text.rpartition("|")[0].split()
    end = len(compacted)
    return log.compact(Snapshot(log.configuration_at(end), end, log.term(end), _machine_after(compacted)))


def server(name: str, log: str = "", *, term=None, vote=None, commit=0, applied=None, uses="", **fields) -> State:
    """Return a follower in the term of its last entry. `uses` has the voters that a program says it uses."""
    entries = log_of(log)
    applied = commit if applied is None else applied
    fields.setdefault("machine", _machine_after(log.replace("|", "").split()[:applied]))
    if uses:
        fields["extra"] = FrozenMap({MEMBERS_IN_USE: names(uses)})
    return State(name, max(1, entries.last_term) if term is None else term, vote, entries, commit, applied, **fields)


def leader(name: str, log: str = "", *, match=(), **fields) -> State:
    progress = {peer: Progress(index + 1, index) for peer, index in dict(match).items()}
    return server(name, log, **{"vote": name, "role": Leader(progress), **fields})


def candidate(name: str, log: str = "", *, votes: str = "", **fields) -> State:
    return server(name, log, **{"vote": name, "role": Candidate(names(votes)), **fields})


def disk(log: str = "", *, term: int = 1, vote=None) -> Disk:
    return Disk(term, vote, log_of(log))


def history(committed: str = "", *, in_terms=(), **maps) -> Ghosts:
    """Return the ghosts of a run. Unless `in_terms` says otherwise, each entry was committed in its own term."""
    log = log_of(committed)
    ghosts = Ghosts(Log(log.snapshot), **{name: FrozenMap(items) for name, items in maps.items()})
    entries = [entry for _, entry in log]
    for entry, term in zip(entries, in_terms or [entry.term for entry in entries], strict=True):
        ghosts = ghosts.commit((entry,), term, Server)
    return ghosts


def step(old: State, new: State | None = None, ghosts=None, *, action=None, behaviour=Server, **fields) -> Change:
    new = new or old
    if new.log == old.log:  # a real step keeps the same object
        new = replace(new, log=old.log)
    return Change(old, new, ghosts or history(), action or Heartbeat(old.id), behaviour, **fields)


def world(*states: State, ghosts=None, behaviour=Server) -> World:
    """Return a world in which each server's present vote was also its first in that term."""
    ghosts = ghosts or history()
    votes = {(state.id, state.current_term): state.voted_for for state in states if state.voted_for}
    ghosts = replace(ghosts, votes=FrozenMap({**votes, **ghosts.votes}))
    return World(FrozenMap({state.id: state for state in states}), ghosts, behaviour=behaviour)


def why(invariant: str, *subjects) -> str | None:
    """Return how an invariant is broken, or None."""
    return BY_NAME[invariant].ask(*subjects)


def why_among(invariant: str, change: Change, *others: State) -> str | None:
    """Return how a step breaks an invariant that also looks at the `others`, or None."""
    after = world(change.new, *others, ghosts=change.ghosts, behaviour=change.behaviour)
    return why(invariant, change, after) if matters(invariant, change) else None


def matters(invariant: str, change: Change) -> bool:
    return BY_NAME[invariant].matters(change)
