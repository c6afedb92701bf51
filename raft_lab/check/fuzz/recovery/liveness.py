"""Check that a cluster makes progress once just enough servers are healed. All other servers stay broken.

This is how TigerBeetle does it. If everything were healed, a cluster that needs all its servers would go unnoticed.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace
from itertools import product
from typing import NamedTuple, cast

from raft_lab.base.errors import HandlerError
from raft_lab.base.words import inflected, names
from raft_lab.check.counterexample import AFTER_THE_RUN
from raft_lab.check.fuzz.stepper import Stepper
from raft_lab.check.fuzz.variants import is_changed_raft
from raft_lab.guard.explaining import explained
from raft_lab.raft import Accepted, Candidate, Configuration, Leader, Server, State
from raft_lab.raft.messages import AppendEntries, InstallSnapshot
from raft_lab.raft.omissions import STRONG_READS
from raft_lab.raft.state import Rejected
from raft_lab.sim import Violation, World
from raft_lab.sim.actions import (
    Action,
    Crash,
    Deliver,
    Heal,
    Heartbeat,
    Partition,
    Propose,
    Read,
    Restart,
    Stall,
    Timeout,
)
from raft_lab.sim.floods import flood_in_words
from raft_lab.sim.schedule import Schedule, draw
from raft_lab.sim.tape import ViolationKind
from raft_lab.sim.timing import Timing
from raft_lab.sim.traits import ServerTraits

# The goals that healed servers must reach, the easiest first. Each is also the name of its violation.
ELECTION = "A Leader Is Elected"
PROGRESS = "Progress"  # a new command is committed, and every healthy member applies it
ANSWERS = "Clients Get Answers"
GOALS = (ELECTION, PROGRESS, ANSWERS)

STEPS = 3000  # how many timers and messages may come before progress. None of 3,000 runs of Raft needed over 1,000.
LEAST_WAIT_US = 500_000  # after less simulated time, a search for harm does not call the servers stuck
PROGRAM_TIMERS = 80  # programs are slow, so they get only this many timers,
PROGRAM_TIMERS_PER_ENTRY = 3  # and this many more for each entry, because a leader may go back one entry at a time
ELECTIONS_IN_VAIN = 5  # after this many, programs that are no members get a timeout, too
_READ = "a read"  # in place of a command
RETRY_STEPS = 50  # how often the client repeats a command that the leader has refused


def can_make_progress(world: World, up: frozenset[str]) -> bool:
    """Return whether the servers in `up` can elect one of themselves, judging by their logs, and nothing prevents it.

    Without check-quorum, a leader that cannot reach a quorum stays leader forever. A configuration in flight takes
    effect when it arrives (dissertation 4.1), so it must not need any other server.
    """
    quorums = ServerTraits(world.behaviour).quorums
    servers = [world.servers[name] for name in sorted(up)]
    if not quorums.are_majorities:  # the members are fixed, and the server with the latest log gets every vote
        return any(quorums.can_elect(s.configuration, up) and quorums.can_commit(s.configuration, up) for s in servers)
    configurations = list(_configurations_in_flight(world, up))
    for server in servers:
        waits_for_commit = server.configuration != server.log.configuration  # it may win with one, and need the other
        if waits_for_commit or isinstance(server.role, Leader | Candidate):
            configurations += [server.configuration, _configuration_in_use(world, server)]
    if not all(configuration.has_quorum(up) for configuration in configurations):
        return False
    return any(_would_win(world, candidate, servers) for candidate in servers)


def _configuration_in_use(world: World, server: State) -> Configuration:
    """Return the configuration that `server` uses. In some classes, it is not the latest in the log."""
    server_class = cast("type[Server]", world.behaviour)
    return server_class(server).configuration


def _configurations_in_flight(world: World, receivers: frozenset[str]) -> Iterator[Configuration]:
    for message in world.network:
        if message.dst not in receivers:
            continue
        if isinstance(message, InstallSnapshot):
            yield message.snapshot.configuration
        elif isinstance(message, AppendEntries):
            yield from (entry.value for entry in message.entries if isinstance(entry.value, Configuration))


def _would_win(world: World, candidate: State, voters: list[State]) -> bool:
    """Return whether `candidate` may start an election, and its log is up-to-date enough for a quorum of `voters`."""
    has_timer = "election" in world.behaviour.timers(candidate)
    if not candidate.is_leader and (not has_timer or _is_outsider(world, candidate)):
        return False
    end_of_log = (candidate.log.last_term, candidate.log.last_index)
    votes = [voter.id for voter in voters if (voter.log.last_term, voter.log.last_index) <= end_of_log]
    return candidate.configuration.has_quorum(votes) and _configuration_in_use(world, candidate).has_quorum(votes)


def _is_outsider(world: World, server: State) -> bool:
    """Return whether this is a program that need not campaign. A timeout only tells it that its leader is silent."""
    server_class = cast("type[Server]", world.behaviour)
    if not ServerTraits(server_class).program:
        return False
    if server.configuration != server.log.configuration:  # it waits until its latest configuration is committed
        return not server.configuration.is_voter(server.id)
    return not server_class(server).may_campaign()


def healthy_servers(world: World) -> frozenset[str]:
    """Return a group of servers that can make progress and is linked only with itself, or an empty set."""
    running = [name for name in world.servers if name not in world.crashed]
    for name in running:
        group = frozenset(other for other in running if other == name or _are_linked(world, name, other))
        outsiders = set(running) - group
        is_connected = world.cuts.isdisjoint(product(group, group))
        is_isolated = not any(_are_linked(world, member, outsider) for member, outsider in product(group, outsiders))
        if is_connected and is_isolated and can_make_progress(world, group):
            return group
    return frozenset()


def _are_linked(world: World, first: str, second: str) -> bool:
    """Return whether messages pass between two servers in at least one direction."""
    return (first, second) not in world.cuts or (second, first) not in world.cuts


def healing(world: World, *key: object) -> Iterator[Action]:
    """Yield the actions that heal just enough servers, and crash or cut off the others. `key` seeds these choices."""
    healed = _just_enough_servers(world, key)
    others = frozenset(world.servers) - healed
    for name in sorted(others - world.crashed):
        if draw(*key, "down", name) % 2:
            yield Crash(name)
    if others:
        yield Partition((healed, others))
    elif world.cuts:
        yield Heal()
    for name in sorted(healed & world.crashed):
        yield Restart(name)


def _just_enough_servers(world: World, key: tuple[object, ...]) -> frozenset[str]:
    """Take servers in a random order, until they can make progress or none is left."""
    servers = sorted(world.servers, key=lambda name: draw(*key, "core", name))
    for count in range(1, len(servers)):
        group = frozenset(servers[:count])
        if can_make_progress(world, group):
            return group
    return frozenset(servers)


def is_enough_for_raft(world: World, group: Collection[str]) -> bool:
    """Return whether Raft could go on with these servers. Their logs say who the members are, and not their class."""
    committed = world.ghosts.committed.configuration
    if not ServerTraits(world.behaviour).uses_latest_configuration and not committed.has_quorum(group):
        return False  # a design may wait until a change is committed
    return can_make_progress(replace(world, behaviour=Server), frozenset(group))


def servers_that_owe_progress(stepper: Stepper) -> frozenset[str]:
    """Return the healthy servers. If the question is what a change costs, Raft decides which ones are.

    Otherwise, a class would be excused if its servers refuse to campaign, or are wrong about their members.
    """
    world = stepper.world
    if stepper.harm is not None and is_changed_raft(world.behaviour):
        group = healthy_servers(replace(world, behaviour=Server)) or _all_but_a_stranded_server(world)
        if is_enough_for_raft(world, group):
            return group
    return healthy_servers(world)


def _all_but_a_stranded_server(world: World) -> frozenset[str]:
    """Return the other servers if all run, and only one has lost links, too many to lead. Otherwise, return none.

    That server can disturb the others through its remaining links, but it cannot keep Raft from making progress.
    """
    if world.crashed or not world.cuts:
        return frozenset()
    for name, state in world.servers.items():
        others = frozenset(world.servers) - {name}
        lost = {other for other in others if not _are_linked(world, name, other)}
        are_the_only_cuts = world.cuts == {*product([name], lost), *product(lost, [name])}
        if are_the_only_cuts and not state.log.configuration.has_quorum(frozenset(world.servers) - lost):
            return others
    return frozenset()


class _Leadership(NamedTuple):
    leader: str
    term: int


class Recovery(NamedTuple):
    """What happened when time passed without new faults.

    Attributes:
        violation: the goal that was missed, or an invariant that broke on the way; None if all went well.
        actions: what happened.
        missed_its_goal: whether no invariant broke, but the time ran out before the goal was reached.
        took_us: how much time has passed.
        flood: if a flood of messages has used up the steps before time could pass, sentences that say so; otherwise ''.
    """

    violation: Violation | None
    actions: list[Action]
    missed_its_goal: bool
    took_us: int
    flood: str = ""


def recover(stepper: Stepper, goal: str, patience: int = STEPS, seed: int = 0) -> Recovery:
    """Move the stepper on without new faults, while a client sends commands, until the goal is reached.

    If no group of servers is healthy, nothing can be expected of them, and nothing happens. `patience` is the
    number of timers and messages after which the goal counts as missed. The `seed` chooses timeouts and delays.
    """
    period = _QuietPeriod(stepper, patience, seed)
    violation = period.reach(goal) if period.healthy else None
    return Recovery(violation, period.actions, period.has_run_out, period.took_us, period.flood)


class _QuietPeriod:
    """The time after the faults. Methods that perform actions return the first violation, or None if all went well.

    Attributes:
        healthy: the servers that must make progress.
        actions: what has happened so far.
        has_run_out: whether the time ran out before a goal was reached.
        flood: see `Recovery`.
    """

    def __init__(self, stepper: Stepper, patience: int, seed: int) -> None:
        self.healthy = servers_that_owe_progress(stepper)
        self.actions: list[Action] = []
        self.has_run_out = False
        self.flood = ""
        self._stepper = stepper
        self._patience = patience
        self._schedule = Schedule.begin(stepper.world, seed, stepper.timing or Timing(), now_us=stepper.now_us)
        self._began_us = stepper.now_us
        self._elections = 0  # how many healthy servers have timed out while they had no leader
        self._led_at: dict[_Leadership, int] = {}  # for each leader, after how many actions it was last seen to lead
        self._asked: _Leadership | None = None  # whom the client has asked for its present command
        self._entry: Accepted | None = None  # the entry that the client's latest command became
        self._entries: list[Accepted] = []  # those of all its commands
        self._refusal: Rejected | None = None  # the answer to its latest request, if that was refused
        self._reader = ""  # the member at which the client reads, or "" for the leader
        self._first_request = 0  # the number of its first request with the present command
        self._is_put_off = False  # whether the leader has neither accepted nor refused that command

    @property
    def took_us(self) -> int:
        """How much time has passed."""
        return self._schedule.now_us - self._began_us

    def reach(self, goal: str) -> Violation | None:
        """Wait for the goal. Clients can get answers only after progress, so that is checked first."""
        if goal == ELECTION:
            return self._wait_for(ELECTION, command=None)
        stages = [(PROGRESS, "set healed {step}")]
        if goal == ANSWERS:
            stages += [(ANSWERS, command) for command in self._requests()]
        for stage, command in stages:
            if violation := self._wait_for(stage, command):
                return violation
        return self._read_at_followers() if (ANSWERS, _READ) in stages else None

    def _read_at_followers(self) -> Violation | None:
        """Wait for a read at each healthy member that answers reads without leading."""
        for name in sorted(self.healthy.intersection(self._stepper.world.ghosts.committed.configuration.members)):
            if self._passes_reads_on(name):
                self._reader = name
                if violation := self._wait_for(ANSWERS, _READ):
                    return violation
        return None

    def _passes_reads_on(self, name: str) -> bool:
        world = self._stepper.world
        server = ServerTraits(world.behaviour).server(world.servers[name])
        try:
            return not world.servers[name].is_leader and explained("passes_reads_on fails", server.passes_reads_on)
        except HandlerError:  # the read will show this error in a run
            return True

    def _requests(self) -> tuple[str, ...]:
        """Return what must be answered. A program has its own code for each kind of command, but a class does not."""
        traits = ServerTraits(self._stepper.world.behaviour)
        if traits.program:
            return ("get y", "get x", "set x 0", "cas x 0 1")
        return ("set x 0",) if traits.why_without(STRONG_READS) else ("set x 0", _READ)

    def _wait_for(self, goal: str, command: str | None) -> Violation | None:
        """Let time pass until `goal` is reached, while the client sends `command`. `{step}` in it becomes a number."""
        self._asked, self._first_request = None, len(self._stepper.clients.requests)
        timers_left = self._allowed_timers()
        for step in range(self._patience):
            due = self._schedule.next(self._stepper.world)
            if due is None:  # nothing will ever happen again
                break
            if timers_left == 0:
                break
            due_us, action = due
            if isinstance(action, Heartbeat | Timeout) and action.actor in self.healthy:
                timers_left -= 1
            if violation := self._perform(action, max(due_us, self._schedule.now_us)):
                return violation
            if isinstance(action, Timeout) and (violation := self._time_out_outsiders(action.server)):
                return violation
            if command is not None and (violation := self._let_client_ask(command, step)):
                return violation
            if self._is_reached(goal):
                return None
        if self._is_flooded():
            arrived = [action.message for action in self.actions if isinstance(action, Deliver)]
            when = f"within {self.took_us / 1000:.0f} ms"
            self.flood = self.flood or flood_in_words(self._stepper.world, arrived, when)
            return None
        self.has_run_out = True
        return self._missed(goal, command)

    def _is_flooded(self) -> bool:
        """Return whether a search for harm has spent its steps on a flood of messages, before time could pass."""
        is_final = self._stepper.harm is not None and self._patience == STEPS
        return is_final and bool(self._stepper.world.network) and self.took_us < LEAST_WAIT_US

    def _time_out_outsiders(self, candidate: str) -> Violation | None:
        """Count an election. After several in vain, send a timeout to the programs that are no members.

        The clock runs no timer for them. But their votes may be needed, and one that protects its leader (dissertation
        4.2.3) refuses until its next timeout. They may campaign then, so more frequent timeouts would disturb.
        """
        if candidate not in self.healthy or self._leader() is not None:
            return None
        self._elections += 1
        if self._elections % ELECTIONS_IN_VAIN:
            return None
        for name in sorted(self.healthy):
            world = self._stepper.world
            is_due = _is_outsider(world, world.servers[name]) and not self._stepper.refusal(Timeout(name))
            if is_due and (violation := self._perform(Timeout(name), self._schedule.now_us)):
                return violation
        return None

    def _allowed_timers(self) -> int:
        world = self._stepper.world
        if not ServerTraits(world.behaviour).program:
            return STEPS
        longest_log = max(state.log.last_index for state in world.servers.values())
        return PROGRAM_TIMERS + PROGRAM_TIMERS_PER_ENTRY * longest_log

    def _perform(self, action: Action, now_us: int) -> Violation | None:
        """Perform an action at this time. In a run with clocks, a `Stall` first lets the time pass until then."""
        stepper = self._stepper
        passed_us = now_us - self._schedule.now_us
        if passed_us > 0 and stepper.timing is not None:
            self.actions.append(Stall(passed_us))
            stepper.perform(Stall(passed_us))
        before = stepper.world
        self.actions.append(action)
        done, broken = stepper.check(action)
        if done is None or broken:  # a handler that fails is listed in `broken`, too
            return broken[0]
        self._schedule = self._schedule.follow(before, action, done, now_us)
        if isinstance(action, Propose) and isinstance(done.reply, Accepted):
            self._entry = done.reply
            self._entries.append(done.reply)
        if isinstance(action, Propose | Read):
            self._refusal = done.reply if isinstance(done.reply, Rejected) else None
        if isinstance(action, Propose):
            self._is_put_off = not isinstance(done.reply, Accepted | Rejected)
        return None

    def _let_client_ask(self, command: str, step: int) -> Violation | None:
        """Send the command to each new leader. If the leader refuses it, try again from time to time."""
        leader = self._leader()
        if leader is None:
            return None
        leadership = _Leadership(leader.id, leader.current_term)
        self._led_at[leadership] = len(self.actions)
        is_new_leader = leadership != self._asked
        was_refused = self._entry is None
        is_timed = self._stepper.harm is not None  # then the client's patience must not count as the servers' delay
        is_time_to_retry = was_refused and (step % RETRY_STEPS == 0 or (is_timed and self._refusal is not None))
        if not (is_new_leader or is_time_to_retry):
            return None
        self._asked = leadership
        self._entry = None
        if command == _READ:
            name = f"after {len(self._stepper.world.ghosts.reads)}"
            reader = self._reader if self._reader and self._passes_reads_on(self._reader) else leader.id
            return self._perform(Read(reader, name), self._schedule.now_us)
        op = ServerTraits(self._stepper.world.behaviour).command_to_log(command.format(step=step), step)
        return self._perform(Propose(leader.id, op), self._schedule.now_us)

    def _leader(self) -> State | None:
        states = self._stepper.world.servers.values()
        leaders = [state for state in states if state.is_leader and state.id in self.healthy]
        return max(leaders, key=lambda leader: leader.current_term, default=None)

    def _is_reached(self, goal: str) -> bool:
        if goal == ELECTION:
            return self._leader() is not None
        if goal == ANSWERS:
            if self._asked is None:  # the latest request is not yet that of the present command
                return False
            requests = self._stepper.clients.requests
            if ServerTraits(self._stepper.world.behaviour).program:
                return requests[-1].result is not None
            return any(sent.returned is not None and not sent.failed for sent in requests[self._first_request :])
        return any(map(self._is_everywhere, self._entries_that_count()))

    def _entries_that_count(self) -> list[Accepted]:
        """Return the entry of the latest request. In a search for harm, earlier ones count, too: leaders may change."""
        if self._stepper.harm is not None:
            return self._entries
        return [] if self._entry is None else [self._entry]

    def _is_everywhere(self, entry: Accepted) -> bool:
        """Return whether the entry is committed, every healthy member applied it, and no change of members is left."""
        world = self._stepper.world
        configuration = world.ghosts.committed.configuration
        if configuration.is_joint or not self._is_committed(entry):
            return False
        return not self._members_without(entry)

    def _members_without(self, entry: Accepted) -> list[str]:
        """Return the healthy members that have not applied the entry."""
        world = self._stepper.world
        members = self.healthy.intersection(world.ghosts.committed.configuration.members)
        return [name for name in sorted(members) if world.servers[name].last_applied < entry.index]

    def _is_committed(self, entry: Accepted) -> bool:
        committed = self._stepper.world.ghosts.committed
        if entry.index > committed.last_index:
            return False
        is_compacted = entry.index < committed.first_index
        return is_compacted or committed.term(entry.index) == entry.term

    def _missed(self, goal: str, command: str | None) -> Violation:
        """Return the violation for a missed goal."""
        healthy = ", ".join(sorted(self.healthy))
        opening = f"Enough servers are running and connected ({healthy}), but {AFTER_THE_RUN}"
        kind, why = self._why_no_progress()
        if goal == ELECTION:
            return Violation(ELECTION, f"{opening}{why}.", kind=kind)
        if goal == ANSWERS and self._asked is not None:
            if kind is ViolationKind.NO_LEADER:
                return Violation(ANSWERS, f"{opening}{why}.", kind=kind)
            request = command if command == _READ else f'"{command}"'
            asked = self._reader or self._leader_in_words()
            problem = f"a client that asks {asked} for {request} never gets a result{self._refusal_in_words()}"
            return Violation(ANSWERS, f"{opening}{problem}.")
        # If the client has found no leader to ask, progress is missing, and not only answers.
        return Violation(PROGRESS, f"{opening}{why}.", kind=kind)

    def _refusal_in_words(self) -> str:
        """Return the end of a sentence that quotes why the latest request was refused, or ''."""
        if self._refusal is None or ServerTraits(self._stepper.world.behaviour).program:
            return ""
        return f": it is refused with “{self._refusal.reason}”"

    def _why_no_progress(self) -> tuple[ViolationKind, str]:
        """Return where the servers are stuck, and the same as the end of a sentence."""
        if self._stays_without_leader():
            last = next(reversed(self._led_at), None)
            ended = f"{last.leader} stops leading, and then " if last else ""
            return ViolationKind.NO_LEADER, f"{ended}no leader is elected"
        if entry := next(filter(self._is_committed, self._entries_that_count()), None):
            if self._stepper.world.ghosts.committed.configuration.is_joint:
                return ViolationKind.STAYS_JOINT, "the joint configuration never ends"
            if behind := self._members_without(entry):
                return (
                    ViolationKind.MEMBERS_BEHIND,
                    f"{names(behind)} never {inflected(len(behind), 'learns', 'learn')} what is committed",
                )
        if self._asked is not None and self._is_put_off and ServerTraits(self._stepper.world.behaviour).program:
            rule = "The lab's protocol requires the entry in the `done` that follows the request"
            return ViolationKind.NOT_APPENDED, f"{self._asked.leader} did not append a write at once. {rule}"
        if not self._entries and (refusal := self._refusal_in_words()):
            return ViolationKind.NOT_APPENDED, f"{self._leader_in_words()} takes no write{refusal}"
        return ViolationKind.NO_COMMIT, f"{self._leader_in_words()} commits nothing new"

    def _stays_without_leader(self) -> bool:
        """Return whether there is no leader, and not just a gap between leaders that come and go."""
        recent = [count for count in self._led_at.values() if count > len(self.actions) // 2]
        return self._leader() is None and len(recent) <= 1

    def _leader_in_words(self) -> str:
        """Name the leader as the subject of a sentence. Between two leaders, name none."""
        leader = self._leader()
        return "each of the changing leaders" if leader is None else f"the leader, {leader.id},"
