"""What may happen next in an exploration, within its bounds."""

import itertools
from collections.abc import Iterator
from dataclasses import replace

from raft_lab.base.values import Value
from raft_lab.raft import Command, Configuration
from raft_lab.raft.state import Follower, State
from raft_lab.sim import actions as act
from raft_lab.sim.world import Behaviour


class Bounds(Value):
    """Limits for every run of a search.

    If a situation exceeds the bound `messages`, the search still checks it but does not continue from it.

    Two things have no bound. Reads by lease need clocks, which stand still in a search; use `fuzz` for them. A new
    server does nothing until it is added, so boot it before the search and allow `reconfigurations`.

    Attributes:
        term: the highest term in which a server may start an election.
        log: the longest log to which clients or administrators may still add an entry.
        messages: the most messages in flight.
        commands: how many commands clients send to a leader. They belong to no session; to have one that does, propose
            it before the search.
        retries: how often clients repeat their last command because they got no answer. This applies to every session
            in a leader's log.
        heartbeats: how many rounds of heartbeats leaders send.
        crashes: how many crashes there are. Restarts are free.
        drops: how many messages are lost. A message that never arrives is as good as lost, so this matters only if
            `messages` is low.
        duplicates: how many messages are duplicated.
        reads: how many strong reads clients request. Followers answer them only with the rule "follower reads".
        reconfigurations: how many times an administrator asks a leader to add a learner, or to add, remove or exchange
            one or two voters by joint consensus.
        single_changes: how many times an administrator asks a leader to add or remove a single voter.
        transfers: how many times an administrator asks a leader to hand over.
        compactions: how many times a server replaces applied entries with a snapshot.
        depth: the most actions in a run.
        states: the most situations in the whole search.
        wipes: how many crashed servers restart with an empty disk; at least as many may crash. This breaks some
            invariants at once: choose others.
    """

    term: int = 2
    log: int = 3
    messages: int = 8
    commands: int = 0
    retries: int = 0
    heartbeats: int = 0
    crashes: int = 0
    drops: int = 0
    duplicates: int = 0
    reads: int = 0
    reconfigurations: int = 0
    single_changes: int = 0
    transfers: int = 0
    compactions: int = 0
    depth: int = 30
    states: int = 50_000
    wipes: int = 0

    def __post_init__(self) -> None:
        for name in self.__dataclass_fields__:
            value = getattr(self, name)
            if type(value) is not int or value < 0:
                raise ValueError(f"the bound {name} must be a whole number of at least 0, not {value!r}")

    def __str__(self) -> str:
        always = ("term", "log", "messages", "depth", "states")
        set_to = {name: getattr(self, name) for name in self.__dataclass_fields__}
        return ", ".join(f"{name} {n:,}" for name, n in set_to.items() if n or name in always)

    def less(self, name: str) -> "Bounds":
        """Return what a run may still do after one more action that the bound `name` limits."""
        return replace(self, **{name: getattr(self, name) - 1})


Option = tuple[act.Action, str]  # an action, and the name of the limit that it uses up ('' for none)


def _last_of_sessions(state: State) -> list[Command]:
    """Return the last command of every session in the log. A client sends one command at a time (dissertation 6.3)."""
    entries = state.log.after(state.log.snapshot.last_included_index)
    commands = [entry.value for entry in entries if isinstance(entry.value, Command) and entry.value.client]
    return list({command.client: command for command in commands}.values())


class Moves:
    """The possible actions of a server."""

    def __init__(self, bounds: Bounds, behaviour: Behaviour, servers: tuple[str, ...], reads: frozenset[str]) -> None:
        self.bounds = bounds
        self.behaviour = behaviour  # says which timers are running
        self.servers = servers
        self.reads = reads  # names of reads that are already in use
        self.hit: set[str] = set()  # the bounds that have ruled out an action

    def of(self, state: State, crashed: bool, left: Bounds) -> Iterator[Option]:
        name = state.id
        if crashed:
            yield act.Restart(name), ""
            if left.wipes:
                yield act.Wipe(name), "wipes"
            return
        timers = self.behaviour.timers(state)
        if state.disk is not None:
            yield act.WriteDisk(name), ""
        if isinstance(state.role, Follower) and state.role.in_touch:
            yield act.Silence(name), ""
        if left.reads:  # a server that may not take it refuses it, and nothing happens
            yield act.Read(name, self._read(self.bounds.reads - left.reads + 1)), "reads"
        if state.is_leader:
            if "quorum" in timers:
                yield act.CheckQuorum(name), ""
            yield from self._of_leader(state, left)
        elif "election" in timers:
            if state.current_term < self.bounds.term:
                yield act.Timeout(name), ""
            else:
                self.hit.add("term")
        if left.compactions and state.last_applied > state.log.snapshot.last_included_index:
            yield act.Compact(name), "compactions"
        if left.crashes:
            yield act.Crash(name), "crashes"

    def _of_leader(self, state: State, left: Bounds) -> Iterator[Option]:
        name, now, bounds = state.id, state.configuration, self.bounds
        if left.heartbeats:
            yield act.Heartbeat(name), "heartbeats"
        if left.transfers:
            for other in sorted(now.voters - {name}):
                yield act.TransferLeadership(name, other), "transfers"
        appended: list[Option] = []
        if left.commands:
            appended.append((act.Propose(name, f"set x {bounds.commands - left.commands + 1}"), "commands"))
        if left.retries:
            appended += [(act.Propose(name, c.op, c.client, c.seq), "retries") for c in _last_of_sessions(state)]
        if left.reconfigurations:
            wishes = [(now.voters, now.learners | {new}) for new in self.servers if new not in now.members]
            wishes += [*_with_other_voters(now, 1), *_with_other_voters(now, 2)]
            appended += [(act.Reconfigure(name, *wanted), "reconfigurations") for wanted in wishes]
        if left.single_changes:
            wishes = [*_with_other_voters(now, 1)]
            appended += [(act.Reconfigure(name, *wanted, single=True), "single_changes") for wanted in wishes]
        if appended and state.log.last_index >= bounds.log:
            self.hit.add("log")
        else:
            yield from appended

    def _read(self, number: int) -> str:
        free = (f"r{n}" for n in itertools.count(1) if f"r{n}" not in self.reads)
        return next(itertools.islice(free, number - 1, None))


def _with_other_voters(now: Configuration, count: int) -> Iterator[tuple[frozenset[str], frozenset[str]]]:
    """Yield configurations in which `count` members have changed: learners became voters, or voters left."""
    for changed in itertools.combinations(now.members, count):
        if voters := now.voters ^ frozenset(changed):
            yield voters, now.learners - voters
