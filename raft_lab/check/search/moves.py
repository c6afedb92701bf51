"""What may happen next in an exploration, within its bounds."""

import itertools
from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from raft_lab.base.values import Value
from raft_lab.check.search import shoppers
from raft_lab.raft import Command, Configuration
from raft_lab.raft.omissions import STRONG_READS, TRANSFERS
from raft_lab.raft.state import Follower, State
from raft_lab.sim import actions as act
from raft_lab.sim.behaviour import Behaviour
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.unsupported import checked_timers
from raft_lab.sim.world import World


class Bounds(Value):
    """Limits for every run of a search.

    If a world exceeds the bound `messages`, the search still checks it but does not continue from it.

    Two things have no bound. Reads by lease need clocks, which stand still in a search; use `fuzz` for them. A new
    server does nothing until it is added, so boot it before the search and allow `reconfigurations`.

    Attributes:
        term: the highest term in which a server may start an election. In Paxos, a server that is below this term may
            go on to the next term that it owns, even if that one is higher.
        log: the longest log to which clients or administrators may still add an entry.
        messages: the most messages in flight.
        commands: how many commands clients send to a leader. They belong to no session; to have one that does, propose
            it before the search. In a `Shop`, each is a new customer's order for seat 14, or a customer who already has
            a ticket shows it at the door.
        retries: how often clients repeat their last command because they got no answer. This applies to every session
            in a leader's log.
        heartbeats: how many rounds of heartbeats leaders send.
        crashes: how many crashes there are. Restarts are free.
        drops: how many messages are lost. A message that never arrives is as good as lost, so this matters only if
            `messages` is low.
        duplicates: how many messages are duplicated.
        reads: how many strong reads clients request. Followers answer them only with the rule "follower reads". In a
            `Shop`, they ask whether seat 14 is free.
        reconfigurations: how many times an administrator asks a leader to add a learner, or to add, remove or exchange
            one or two voters by joint consensus.
        single_changes: how many times an administrator asks a leader to add or remove a single voter.
        transfers: how many times an administrator asks a leader to hand over.
        compactions: how many times a server replaces applied entries with a snapshot.
        depth: the most actions in a run.
        states: the most worlds in the whole search.
        wipes: how many crashed servers restart with an empty disk; at least as many may crash. This breaks some
            invariants at once: choose others.

    Raises:
        ValueError: a bound is not a whole number of at least 0.

    Example:
        >>> from raft_lab import Bounds
        >>> print(Bounds(term=3, crashes=1))
        term 3, log 3, messages 8, crashes 1, depth 30, states 50,000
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
        always_shown = ("term", "log", "messages", "depth", "states")
        limits = {name: getattr(self, name) for name in self.__dataclass_fields__}
        return ", ".join(f"{name} {limit:,}" for name, limit in limits.items() if limit or name in always_shown)

    def less(self, name: str) -> "Bounds":
        """Return what a run may still do after one more action of some kind.

        Args:
            name: the bound that limits such actions, such as "crashes".
        """
        return replace(self, **{name: getattr(self, name) - 1})


def refused_bounds(bounds: Bounds, behaviour: Behaviour) -> tuple[str, ...]:
    """Return the names of the bounds that allow actions which these servers always refuse, such as snapshots."""
    refused = [] if ServerTraits(behaviour).has_snapshots else ["compactions"]
    if ServerTraits(behaviour).has_fixed_members:
        refused += ["reconfigurations", "single_changes"]
    if ServerTraits(behaviour).why_without(STRONG_READS):
        refused.append("reads")
    if ServerTraits(behaviour).why_without(TRANSFERS):
        refused.append("transfers")
    return tuple(name for name in refused if getattr(bounds, name))


class Option(NamedTuple):
    """A possible action, and the name of the bound that it uses up. Free actions have None."""

    action: act.Action
    bound: str | None = None


class Moves:
    """The actions that are possible on a server, apart from the arrival of messages.

    Attributes:
        bounds: the bounds of the whole search. The methods also take `left`, which is what one run has left of them.
        behaviour: the class of the servers, which says which timers are running.
        servers: the names of all servers.
        start: the world in which the search begins.
        hit: the names of the bounds that have ruled out an action.
    """

    def __init__(self, bounds: Bounds, behaviour: Behaviour, start: World) -> None:
        self.bounds = bounds
        self.behaviour = behaviour
        self.servers = tuple(start.servers)
        self.start = start
        self.hit: set[str] = set()

    def of(self, state: State, crashed: bool, left: Bounds) -> Iterator[Option]:
        """Yield what can happen to this server next."""
        if crashed:
            yield Option(act.Restart(state.id))
            if left.wipes:
                yield Option(act.Wipe(state.id), "wipes")
        else:
            yield from self._of_running_server(state, left)

    def _of_running_server(self, state: State, left: Bounds) -> Iterator[Option]:
        name = state.id
        timers = checked_timers(self.behaviour, state)
        if state.disk is not None:
            yield Option(act.WriteDisk(name))
        if isinstance(state.role, Follower) and state.role.in_touch:
            yield Option(act.Silence(name))
        if left.reads:  # a server that may not answer the read refuses it, and that does not count as a move
            yield Option(act.Read(name, self._name_of_next_read(left)), "reads")
        if state.is_leader:
            yield from self._of_leader(state, timers, left)
        elif "election" in timers:
            if state.current_term < self.bounds.term:
                yield Option(act.Timeout(name))
            else:
                self.hit.add("term")
        if left.compactions and state.last_applied > state.log.snapshot.last_included_index:
            yield Option(act.Compact(name), "compactions")
        if left.crashes:
            yield Option(act.Crash(name), "crashes")

    def _of_leader(self, state: State, timers: tuple[str, ...], left: Bounds) -> Iterator[Option]:
        leader = state.id
        if "quorum" in timers:
            yield Option(act.CheckQuorum(leader))
        if left.heartbeats:
            yield Option(act.Heartbeat(leader), "heartbeats")
        if left.transfers:
            for successor in sorted(state.configuration.voters - {leader}):
                yield Option(act.TransferLeadership(leader, successor), "transfers")
        adding_entries = [*self._commands(state, left), *self._changes_of_members(state, left)]
        if adding_entries and state.log.last_index >= self.bounds.log:
            self.hit.add("log")
        else:
            yield from adding_entries

    def _commands(self, state: State, left: Bounds) -> Iterator[Option]:
        if left.commands:
            so_far = self.bounds.commands - left.commands
            for op in self._next_commands(so_far):
                yield Option(act.Propose(state.id, op), "commands")
        if left.retries:
            for command in _last_commands_of_sessions(state):
                yield Option(act.Propose(state.id, command.op, command.client, command.seq), "retries")

    def _next_commands(self, so_far: int) -> list[str]:
        if examples := ServerTraits(self.start.behaviour).example_commands:
            return list(examples)
        if self.start.is_shop:
            return shoppers.orders(self.start.customers, so_far)
        if ServerTraits(self.start.behaviour).takes_orders:
            return [shoppers.order_without_a_shop(so_far)]
        return [f"set x {so_far + 1}"]

    def _changes_of_members(self, state: State, left: Bounds) -> Iterator[Option]:
        leader = state.id
        current = state.configuration
        if left.reconfigurations:
            outsiders = [name for name in self.servers if name not in current.members]
            for name in outsiders:
                yield Option(act.Reconfigure(leader, current.voters, current.learners | {name}), "reconfigurations")
            for voters in [*_other_voters(current, 1), *_other_voters(current, 2)]:
                yield Option(act.Reconfigure(leader, voters, current.learners - voters), "reconfigurations")
        if left.single_changes:
            for voters in _other_voters(current, 1):
                yield Option(act.Reconfigure(leader, voters, current.learners - voters, single=True), "single_changes")

    def _name_of_next_read(self, left: Bounds) -> str:
        """Name the reads of a run r1, r2 and so on, but skip the names that were in use before the search."""
        reads_so_far = self.bounds.reads - left.reads
        numbered = (f"r{number}" for number in itertools.count(1))
        names = shoppers.questions(self.start.customers) if self.start.is_shop else numbered
        free_names = (name for name in names if name not in self.start.ghosts.reads)
        return next(itertools.islice(free_names, reads_so_far, None))


def _last_commands_of_sessions(state: State) -> list[Command]:
    """Return the last command of every session in the log. A client sends one command at a time (dissertation 6.3)."""
    last_commands = {}
    for entry in state.log.after(state.log.snapshot.last_included_index):
        if isinstance(entry.value, Command) and entry.value.client:
            last_commands[entry.value.client] = entry.value
    return list(last_commands.values())


def _other_voters(current: Configuration, count: int) -> Iterator[frozenset[str]]:
    """Yield the sets of voters in which `count` members have changed: learners became voters, or voters left."""
    for changed in itertools.combinations(current.members, count):
        if voters := current.voters ^ frozenset(changed):
            yield voters
