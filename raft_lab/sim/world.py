"""The world: every server, every message in flight and every broken link, as one value.

It has only the protocol's state, without time or order of messages. Situations that Raft cannot tell apart are equal.
"""

from __future__ import annotations

import functools
from bisect import bisect_right
from collections.abc import Iterable
from dataclasses import field, replace
from typing import Any, Protocol

from raft_lab.base.values import Chain, FrozenMap, T, Value, extend
from raft_lab.raft import Command, Entry, Log, Machine, Message, Server, Snapshot
from raft_lab.raft.messages import ReadIndex
from raft_lab.raft.state import Accepted, Answer, Event, Outcome, Rejected, State
from raft_lab.sim.errors import UnknownName
from raft_lab.sim.saved.values import LATER


class Behaviour(Protocol):
    """How servers react to events: the class `Server`, a subclass, or an object with the same methods."""

    def step(self, state: State, event: Event, now: int = 0) -> Outcome: ...
    def initial(self, id: str, log: Log, current_term: int = 0, voted_for: str | None = None) -> State: ...
    def crashed(self, state: State) -> State: ...
    def timers(self, state: State) -> tuple[str, ...]: ...


def behaviour_name(behaviour: Behaviour) -> str:
    """Return the name of the class."""
    return str(getattr(behaviour, "__name__", type(behaviour).__name__))


@functools.cache
def _reference(server: Any) -> type[Server]:
    """Return `server` with the standard handling of sessions, to compute what a log means."""
    names = ("apply_command", "apply_in_session", "was_applied", "remember")
    return type("Reference", (server,), {name: getattr(Server, name) for name in names})


class Ghosts(Value):
    """History that the invariants need, although servers do not have to remember it ("ghost state")."""

    committed: Log  # every entry that any server has committed; if they differ, the first one counts
    commit_terms: Chain[int] | None = None  # for each of these entries, the term of the server that committed it first
    machines: Chain[Machine] | None = None  # the state machine after each of them, if each command is applied once
    leader_of: FrozenMap[int, str] = field(default_factory=FrozenMap)  # the first leader of each term
    votes: FrozenMap[tuple[str, int], str] = field(default_factory=FrozenMap)  # each first vote, by (server, term)
    # For each read that must not be stale, the last index that any server had committed when it began.
    reads: FrozenMap[str, int] = field(default_factory=FrozenMap)
    wiped: frozenset[str] = field(default=frozenset(), metadata=LATER)  # the servers that have ever lost their disks

    def let_go(self, world: World) -> Ghosts:
        """Return the ghosts without old terms, finished reads, and entries that all members have in a snapshot."""
        servers, waiting = tuple(world.servers.values()), world.waiting_reads()
        members = self.committed.configuration.members
        held = [state.log.snapshot.last_included_index for state in servers if state.id in members]
        lowest = max(min(held, default=0), self.committed.last_index - MOST_COMMITTED)
        term = min(state.current_term for state in servers)
        ghosts = replace(
            self,
            votes=FrozenMap({key: vote for key, vote in self.votes.items() if key[1] >= term}),
            leader_of=FrozenMap({t: leader for t, leader in self.leader_of.items() if t >= term}),
            reads=FrozenMap({read: index for read, index in self.reads.items() if read in waiting}),
        )
        committed = self.committed
        if lowest <= committed.snapshot.last_included_index:
            return ghosts
        kept = committed.last_index - lowest
        there = Snapshot(committed.configuration_at(lowest), lowest, committed.term(lowest), self.machine(lowest))
        terms, machines = _latest(self.commit_terms, kept), _latest(self.machines, kept)
        return replace(ghosts, committed=committed.compact(there), commit_terms=terms, machines=machines)

    def observe(self, after: State, behaviour: Behaviour, logs: Iterable[Log] = ()) -> Ghosts:
        """Return the ghosts after one server has reached the state `after`. Before that, the servers had `logs`."""
        ghosts = self
        term = after.current_term
        if after.voted_for is not None and (after.id, term) not in ghosts.votes:
            ghosts = replace(ghosts, votes=ghosts.votes.with_item((after.id, term), after.voted_for))
        if after.is_leader and term not in ghosts.leader_of:
            ghosts = replace(ghosts, leader_of=ghosts.leader_of.with_item(term, after.id))
        reach, known = min(after.commit_index, after.log.last_index), ghosts.committed.last_index
        base = after.log.snapshot
        if known < base.last_included_index <= reach:  # the server has committed and compacted in one step
            index, last = base.last_included_index, base.last_included_term
            there = (log for log in logs if log.first_index <= known + 1 and index <= log.last_index)
            if log := next((log for log in there if log.matches(index, last)), None):
                ghosts = ghosts.commit(log.after(known, index - known), term, behaviour)
            else:  # no other server had these entries yet
                ghosts = replace(ghosts, committed=Log(base), commit_terms=None, machines=None)
        if reach > ghosts.committed.last_index >= base.last_included_index:
            known = ghosts.committed.last_index
            ghosts = ghosts.commit(after.log.after(known, reach - known), term, behaviour)
        return ghosts

    def crash(self, before: State) -> Ghosts:
        """Return the ghosts after a server has crashed. A vote that had not reached its disk does not count."""
        if before.disk is None:
            return self
        term, vote = before.disk.current_term, before.disk.voted_for
        lost = {(name, t) for name, t in self.votes if name == before.id and (t > term or (t == term and vote is None))}
        return replace(self, votes=FrozenMap({key: vote for key, vote in self.votes.items() if key not in lost}))

    def commit(self, entries: tuple[Entry, ...], term: int, behaviour: Behaviour) -> Ghosts:
        """Return the ghosts after a server in `term` has committed `entries`."""
        committed, commit_terms, machines = self.committed, self.commit_terms, self.machines
        fold = self._fold(committed.last_index, behaviour)
        for entry in entries:
            committed = committed.append(entry)
            commit_terms = Chain(term, commit_terms)
            if isinstance(entry.value, Command):
                fold.apply_command(entry.value)
            machines = Chain(fold.machine, machines)
        return replace(self, committed=committed, commit_terms=commit_terms, machines=machines)

    def reply(self, index: int, behaviour: Behaviour) -> Any:
        """Return the reply to the command at `index`, if each command is applied once."""
        value = self.committed.entry(index).value
        return self._fold(index - 1, behaviour).apply_command(value) if isinstance(value, Command) else None

    def _fold(self, index: int, behaviour: Behaviour) -> Server:
        """Return a server that has applied the first `index` committed entries, to apply the next ones."""
        server: Any = getattr(behaviour, "behaviour", behaviour)
        known = isinstance(server, type) and issubclass(server, Server)
        reference = _reference(server) if known else Server
        return reference(State("", 0, None, self.committed, machine=self.machine(index)))

    def machine(self, index: int) -> Machine:
        """Return the state machine after the first `index` committed entries, if each command is applied once."""
        length = index - self.committed.snapshot.last_included_index
        return self.machines.prefix(length).item if self.machines and length else self.committed.snapshot.machine

    def committed_by_term(self, term: int) -> int:
        """Return the last index that was committed in `term` or earlier."""
        if self.commit_terms is None:
            return 0
        count = bisect_right(self.commit_terms.shared, term, hi=self.commit_terms.length)
        return self.committed.snapshot.last_included_index + count


MOST_COMMITTED = 20_000  # how many committed entries a long run keeps for the invariants when it deletes steps


def _latest(chain: Chain[T] | None, count: int) -> Chain[T] | None:
    """Return the last `count` items as a new chain, so that the earlier ones can be freed."""
    return extend(None, chain.shared[max(0, chain.length - count) : chain.length]) if chain else None


class World(Value):
    """The whole cluster as a value."""

    servers: FrozenMap[str, State]  # by name; crashed servers have the state that is on their disk
    ghosts: Ghosts  # history for the invariants
    network: FrozenMap[Message, int] = field(default_factory=FrozenMap)  # the messages in flight, and how many copies
    crashed: frozenset[str] = frozenset()  # the servers that are down
    cuts: frozenset[tuple[str, str]] = frozenset()  # the broken links, as (from, to); the way back may still work
    behaviour: Behaviour = Server  # how servers react to events
    paused: frozenset[str] = field(default=frozenset(), metadata=LATER)  # the servers that stand still, but keep all

    @property
    def lacks(self) -> frozenset[str]:
        """The verbs of the actions that these servers do not support. Only programs lack some."""
        return getattr(self.behaviour, "lacks", frozenset())

    def server(self, name: str) -> State:
        """Return the state of the server `name`."""
        try:
            return self.servers[name]
        except (KeyError, TypeError):
            if name is None and not any(state.is_leader for state in self.servers.values()):
                raise UnknownName("there is no leader now; call cluster.run_until(leader=True) first") from None
            if isinstance(name, State):
                raise UnknownName(f"give the server's name, {name.id!r}, instead of its state") from None
            raise UnknownName(f"there is no server {name!r}; the servers are {', '.join(self.servers)}") from None

    def role(self, name: str) -> str:
        """Return what a server is now: a follower, candidate, leader and so on, or crashed."""
        return "crashed" if name in self.crashed else type(self.servers[name].role).__name__.lower()

    def standstill(self, name: str) -> str | None:
        """Return why a server does nothing now, or None."""
        if name in self.crashed:
            return f"{name} has crashed; restart it first: cluster.restart({name!r})"
        return f"{name} is paused; wake it first: cluster.wake({name!r})" if name in self.paused else None

    def blocked(self, message: Message) -> str | None:
        """Return why `message` cannot arrive now, or None."""
        if message.dst not in self.servers:
            return f"there is no server {message.dst!r}, so the message cannot arrive"
        if reason := self.standstill(message.dst):
            return reason
        if (message.src, message.dst) in self.cuts:
            return f"the link from {message.src} to {message.dst} is cut; mend it first: cluster.heal()"
        return None

    def waiting_reads(self) -> set[str]:
        """Return the names of the strong reads that a leader or a message still knows."""
        waiting = {read.id for state in self.servers.values() for read in getattr(state.role, "reads", ())}
        waiting |= {read for message in self.network for read in getattr(message, "reads", ())}
        return waiting | {message.id for message in self.network if isinstance(message, ReadIndex)}

    def plus(self, messages: Iterable[Message]) -> World:
        """Return the world with one more copy of each of `messages` in flight."""
        network = dict(self.network)
        for message in messages:
            network[message] = network.get(message, 0) + 1
        return self._with(self.servers, self.ghosts, FrozenMap(network))

    def minus(self, message: Message) -> World:
        """Return the world with one copy fewer of `message` in flight."""
        network = dict(self.network)
        copies = network[message] - 1
        if copies:
            network[message] = copies
        else:
            del network[message]
        return self._with(self.servers, self.ghosts, FrozenMap(network))

    def let(self, name: str, event: Event, now: int = 0) -> Transition:
        """Let the server `name` handle `event` when its clock shows `now` microseconds."""
        before = self.servers[name]
        outcome: Outcome = self.behaviour.step(before, event, now)
        world = self if outcome.state is before else self.with_state(outcome.state)
        if outcome.messages:
            world = world.plus(outcome.messages)
        return Transition(world, outcome.messages, name if outcome.timer_reset else None, outcome.answers)

    def with_state(self, after: State) -> World:
        """Return the world with one server in the state `after`, and with the ghosts updated."""
        servers, logs = self.servers.with_item(after.id, after), (state.log for state in self.servers.values())
        return self._with(servers, self.ghosts.observe(after, self.behaviour, logs), self.network)

    def _with(self, servers: FrozenMap[str, State], ghosts: Ghosts, network: FrozenMap[Message, int]) -> World:
        """Do the same as `replace` in one third of the time. Every step needs this once or twice."""
        return World(servers, ghosts, network, self.crashed, self.cuts, self.behaviour, self.paused)


class Transition(Value):
    """The effect of an action."""

    world: World
    sent: tuple[Message, ...] = ()
    timer_reset: str | None = None  # the server that reset its election timer, or None
    answers: tuple[Answer, ...] = ()

    @property
    def reply(self) -> Accepted | Rejected | None:
        """The immediate answer to a request, or None."""
        return next((answer for answer in self.answers if isinstance(answer, Accepted | Rejected)), None)
