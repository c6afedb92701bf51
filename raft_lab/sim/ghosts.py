"""What has happened in a run so far, as far as the invariants need to know it.

Servers forget: they crash, overwrite entries and replace them with snapshots. To say "this entry was committed, and now
it is gone", someone must remember. Proofs call such variables ghosts, because no server can see them.
"""

from __future__ import annotations

import functools
from bisect import bisect_right
from collections.abc import Collection, Iterable
from dataclasses import field, replace
from typing import Any

from raft_lab.base.shared_map import shares_maps
from raft_lab.base.values import LATER_BUT_HASHED, Chain, FrozenMap, ShownValue, extend
from raft_lab.raft import Command, Entry, Log, Machine, Server, Snapshot, State
from raft_lab.sim.behaviour import Behaviour
from raft_lab.sim.shop.customers import NO_CUSTOMERS, Customers
from raft_lab.sim.traits import ServerTraits

MAX_COMMITTED_ENTRIES = 20_000
"""How many committed entries a long run keeps for the invariants when it deletes steps."""

SESSION_METHODS = ("apply_command", "apply_in_session", "was_applied", "remember")
"""The methods of `Server` that apply each command of a session only once."""

VOTE_IS_NOT_CAST = "vote is not cast"
"""A key of `State.extra`. It marks a program whose `voted_for` only names its leader, or is from an earlier term."""


def ballot_of(state: State) -> str | None:
    """Return `voted_for` if the server has cast that vote in its current term, and otherwise None."""
    return None if VOTE_IS_NOT_CAST in state.extra else state.voted_for


@shares_maps("leader_of", "votes", "reads")
class Ghosts(ShownValue):
    """History that the invariants need, although servers do not have to remember it.

    Attributes:
        committed: every entry that any server has committed. If they differ, the first one counts.
        commit_terms: for each of these entries, the term of the server that committed it first.
        machines: the state machine after each of them, if each command is applied once.
        leader_of: the first leader of each term.
        votes: whom each server voted for first, by (server, term).
        reads: for each read that must not be stale, the last index that any server had committed when it began.
        wiped: the servers that have ever lost their disks.
        customers: in a shop, what its customers have asked and been told.
    """

    committed: Log
    commit_terms: Chain[int] | None = None
    machines: Chain[Machine] | None = None
    leader_of: FrozenMap[int, str] = field(default_factory=FrozenMap)
    votes: FrozenMap[tuple[str, int], str] = field(default_factory=FrozenMap)
    reads: FrozenMap[str, int] = field(default_factory=FrozenMap)
    wiped: frozenset[str] = field(default=frozenset(), metadata=LATER_BUT_HASHED)
    customers: Customers = field(default=NO_CUSTOMERS, metadata=LATER_BUT_HASHED)

    _details = ("reads", "wiped", "customers")

    # What the invariants ask

    def machine(self, index: int) -> Machine:
        """Return the state machine after the first `index` committed entries, if each command is applied once."""
        after_snapshot = index - self.committed.snapshot.last_included_index
        if self.machines is None or after_snapshot == 0:
            return self.committed.snapshot.machine
        return self.machines.prefix(after_snapshot).item

    def reply(self, index: int, behaviour: Behaviour) -> Any:
        """Return the reply to the command at `index`, if each command is applied once."""
        value = self.committed.entry(index).value
        if not isinstance(value, Command):
            return None
        return self._server_that_applied(index - 1, behaviour).apply_command(value)

    def committed_by_term(self, term: int) -> int:
        """Return the last index that was committed in `term` or earlier.

        The terms of compacted commits are forgotten, so these count as earlier. Without any later commit, return 0.
        """
        if self.commit_terms is None:
            return 0
        count = bisect_right(self.commit_terms.shared, term, hi=self.commit_terms.length)
        return self.committed.snapshot.last_included_index + count

    def commit_term(self, index: int) -> int:
        """Return the term of the server that first committed `index`, which must be an entry of `committed`."""
        assert self.commit_terms is not None
        return self.commit_terms.shared[index - self.committed.first_index]

    def _server_that_applied(self, index: int, behaviour: Behaviour) -> Server:
        """Return a server that has applied the first `index` committed entries, to apply the next ones."""
        server = ServerTraits(behaviour).server
        is_class = isinstance(server, type) and issubclass(server, Server)
        reference = _with_standard_sessions(server) if is_class else Server
        # It only applies commands, so its name, term and vote do not matter.
        return reference(State(id="", current_term=0, voted_for=None, log=self.committed, machine=self.machine(index)))

    # What the world reports

    def observe(self, after: State, behaviour: Behaviour, logs: Iterable[Log] = ()) -> Ghosts:
        """Return the ghosts after one server has changed: with its vote, its leadership and its new commits.

        Args:
            after: the server's new state.
            behaviour: the class whose state machine applies the committed entries.
            logs: the logs of all servers before the step. They may have entries that `after` has only in its snapshot.
        """
        ghosts = self._note_election(after)
        commit_index = min(after.commit_index, after.log.last_index)  # wrong handlers can commit beyond the log
        if commit_index <= ghosts.committed.last_index:
            return ghosts
        # First note the new commits that are already in the server's snapshot, and then those in its log.
        snapshot = after.log.snapshot
        if snapshot.last_included_index > commit_index:  # only wrong handlers do this, and it proves no commit
            return ghosts
        if snapshot.last_included_index > ghosts.committed.last_index:
            ghosts = ghosts._note_snapshot(snapshot, after.current_term, behaviour, logs)
        known = ghosts.committed.last_index
        if commit_index > known:
            ghosts = ghosts.commit(after.log.after(known, commit_index - known), after.current_term, behaviour)
        return ghosts

    def _note_election(self, state: State) -> Ghosts:
        """Remember a server's vote and its leadership, if they are the first in its term."""
        ghosts, term = self, state.current_term
        if state.voted_for is not None and (state.id, term) not in self.votes and ballot_of(state) is not None:
            ghosts = replace(ghosts, votes=self.votes.with_item((state.id, term), state.voted_for))
        if state.is_leader and term not in self.leader_of:
            ghosts = replace(ghosts, leader_of=self.leader_of.with_item(term, state.id))
        return ghosts

    def _note_snapshot(self, snapshot: Snapshot, term: int, behaviour: Behaviour, logs: Iterable[Log]) -> Ghosts:
        """Remember entries that a server has committed and compacted in one step, from a log that still has them."""
        known, end = self.committed.last_index, snapshot.last_included_index
        for log in logs:
            has_the_range = log.first_index <= known + 1 and end <= log.last_index
            if has_the_range and log.matches(end, snapshot.last_included_term):
                return self.commit(log.after(known, end - known), term, behaviour)
        return replace(self, committed=Log(snapshot), commit_terms=None, machines=None)  # only the snapshot is left

    def commit(self, entries: tuple[Entry, ...], term: int, behaviour: Behaviour) -> Ghosts:
        """Return the ghosts after a server in `term` has committed `entries`."""
        committed, commit_terms, machines = self.committed, self.commit_terms, self.machines
        server = self._server_that_applied(committed.last_index, behaviour)
        for entry in entries:
            committed = committed.append(entry)
            commit_terms = Chain(term, commit_terms)
            if isinstance(entry.value, Command):
                server.apply_command(entry.value)
            machines = Chain(server.machine, machines)
        return replace(self, committed=committed, commit_terms=commit_terms, machines=machines)

    def begin_read(self, name: str) -> Ghosts:
        """Return the ghosts after a client has begun a read that must see everything that is committed now."""
        return replace(self, reads=self.reads.with_item(name, self.committed.last_index))

    def with_customers(self, customers: Customers) -> Ghosts:
        """Return the ghosts with another diary of the shop's customers."""
        return self if customers is self.customers else replace(self, customers=customers)

    def crash(self, before: State) -> Ghosts:
        """Return the ghosts after a server has crashed. The customers who waited there will get no answer."""
        return self._without_unwritten_votes(before).with_customers(self.customers.after_crash(before.id))

    def _without_unwritten_votes(self, before: State) -> Ghosts:
        """Forget the votes that a server had not written to its disk when it crashed."""
        disk = before.disk
        if disk is None:  # no write is pending, so everything is on the disk
            return self

        def is_on_disk(term: int) -> bool:
            return term < disk.current_term or (term == disk.current_term and disk.voted_for is not None)

        lost = {(voter, term) for voter, term in self.votes if voter == before.id and not is_on_disk(term)}
        if not lost:
            return self
        return replace(self, votes=FrozenMap({key: vote for key, vote in self.votes.items() if key not in lost}))

    # Runs that last for hours

    def let_go(self, servers: Collection[State], waiting_reads: Collection[str]) -> Ghosts:
        """Return the ghosts without old terms, finished reads, and entries that all members have in a snapshot."""
        oldest_term = min(state.current_term for state in servers)
        votes = {(voter, term): vote for (voter, term), vote in self.votes.items() if term >= oldest_term}
        leaders = {term: leader for term, leader in self.leader_of.items() if term >= oldest_term}
        reads = {read: index for read, index in self.reads.items() if read in waiting_reads}
        ghosts = replace(self, votes=FrozenMap(votes), leader_of=FrozenMap(leaders), reads=FrozenMap(reads))

        members = self.committed.configuration.members
        snapshot_ends = [state.log.snapshot.last_included_index for state in servers if state.id in members]
        in_all_snapshots = min(snapshot_ends, default=0)
        return ghosts._compacted(max(in_all_snapshots, self.committed.last_index - MAX_COMMITTED_ENTRIES))

    def _compacted(self, index: int) -> Ghosts:
        """Return the ghosts with a snapshot in place of the committed entries up to `index`."""
        committed = self.committed
        if index <= committed.snapshot.last_included_index:
            return self
        snapshot = Snapshot(committed.configuration_at(index), index, committed.term(index), self.machine(index))
        kept = committed.last_index - index
        return replace(
            self,
            committed=committed.compact(snapshot),
            commit_terms=_latest(self.commit_terms, kept),
            machines=_latest(self.machines, kept),
        )


@functools.cache
def _with_standard_sessions(server: Any) -> type[Server]:
    """Return `server` with its own state machine, but with Raft's sessions, which apply each command only once."""
    return type("Reference", (server,), {name: getattr(Server, name) for name in SESSION_METHODS})


def _latest[T](chain: Chain[T] | None, count: int) -> Chain[T] | None:
    """Return the last `count` items as a new chain, so that the earlier ones can be freed."""
    if chain is None:
        return None
    return extend(None, chain.shared[max(0, chain.length - count) : chain.length])
