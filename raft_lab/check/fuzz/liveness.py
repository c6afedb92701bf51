"""Check that a cluster makes progress once a majority is healed. All other servers stay broken.

This is how TigerBeetle does it. If everything were healed, a cluster that needs all its servers would go unnoticed.
"""

from collections.abc import Callable, Iterator
from typing import Any

from raft_lab.check.fuzz.stepper import Stepper
from raft_lab.raft import Accepted, Candidate, Configuration, Leader, State
from raft_lab.raft.messages import AppendEntries, InstallSnapshot
from raft_lab.sim import Violation, World
from raft_lab.sim.actions import Action, Crash, Heal, Heartbeat, Partition, Propose, Restart, Stall, Timeout
from raft_lab.sim.external import is_program
from raft_lab.sim.schedule import Schedule, Timing, draw

PROGRESS = "Progress"  # the violation if servers that could make progress elect no leader, or commit nothing new
ELECTION, ANSWERS = "A Leader Is Elected", "Clients Get Answers"  # goals for programs: less than `PROGRESS`, and more
GOALS = (ELECTION, PROGRESS, ANSWERS)

STEPS = 3000  # how many timers and messages may come before progress. None of 3,000 runs of Raft needed over 1,000.
TIMERS = 80  # programs are slow, so they get this many timers, and three more per entry, to go back one entry at a time


def can_make_progress(world: World, up: frozenset[str]) -> bool:
    """Return whether the servers in `up` can elect one of themselves, judging by their logs, and nothing prevents it.

    Without check-quorum, a leader that cannot reach a quorum stays leader forever. A configuration in flight takes
    effect when it arrives (dissertation 4.1), so it must not need any other server.
    """
    servers = [world.servers[name] for name in sorted(up)]
    heading = [s for s in servers if isinstance(s.role, Leader | Candidate)]
    needed = [s.configuration for s in heading] + [_in_use(world, s) for s in heading]
    needed += _configurations_on_their_way(world, up)
    return all(one.has_quorum(up) for one in needed) and any(_would_win(world, s, servers) for s in servers)


def _in_use(world: Any, server: State) -> Any:
    """Return the configuration that `server` uses. In some classes, it is not the latest in the log."""
    return world.behaviour(server).configuration


def _configurations_on_their_way(world: World, up: frozenset[str]) -> Iterator[Configuration]:
    for m in world.network:
        if m.dst in up and isinstance(m, InstallSnapshot):
            yield m.snapshot.configuration
        elif m.dst in up and isinstance(m, AppendEntries):
            yield from (entry.value for entry in m.entries if isinstance(entry.value, Configuration))


def _would_win(world: World, candidate: State, voters: list[State]) -> bool:
    if not candidate.is_leader and "election" not in world.behaviour.timers(candidate):
        return False
    mine = (candidate.log.last_term, candidate.log.last_index)
    granting = [s.id for s in voters if (s.log.last_term, s.log.last_index) <= mine]
    return candidate.configuration.has_quorum(granting) and _in_use(world, candidate).has_quorum(granting)


def healthy_servers(world: World) -> frozenset[str]:
    """Return a group of servers that can make progress and is linked only with itself, or an empty set."""
    up = [name for name in world.servers if name not in world.crashed]
    for name in up:
        group = frozenset(o for o in up if o == name or not {(name, o), (o, name)} <= world.cuts)
        whole = not any((a, b) in world.cuts for a in group for b in group)
        alone = all((a, b) in world.cuts and (b, a) in world.cuts for a in group for b in up if b not in group)
        if whole and alone and can_make_progress(world, group):
            return group
    return frozenset()


def healing(world: World, *key: object) -> Iterator[Action]:
    """Yield the actions that heal just enough servers. `key` decides which; the others are down or cut off."""
    names = sorted(world.servers, key=lambda name: draw(*key, "core", name))
    groups = (frozenset(names[:count]) for count in range(1, len(names)))
    healed = next((group for group in groups if can_make_progress(world, group)), frozenset(names))
    outside = frozenset(names) - healed
    for name in sorted(outside - world.crashed):
        if draw(*key, "down", name) % 2:
            yield Crash(name)
    if outside:
        yield Partition((healed, outside))
    elif world.cuts:
        yield Heal()
    for name in sorted(healed & world.crashed):
        yield Restart(name)


class Recovery:
    """Let time go on without new faults, with a client that sends commands, until there is progress."""

    def __init__(self, run: Stepper, goal: str = PROGRESS) -> None:
        self.run, self.goal = run, goal
        self.healthy = healthy_servers(run.world)
        self.actions: list[Action] = []
        self.in_vain: list[Action] = []  # the actions, if there was no progress
        self.asked: tuple[str, int] | None = None
        self.entry: Accepted | None = None
        self.schedule = Schedule.begin(run.world, 0, run.timing or Timing(), run.now_us)
        self.violation = self._go_on() if self.healthy else None  # "Progress" itself, or an invariant on the way

    def _go_on(self) -> Violation | None:
        if self.goal == ELECTION:
            return self._until(lambda: self._leader() is not None, "")
        broken = self._until(lambda: self.entry is not None and self._is_everywhere(self.entry), "set healed {}")
        if self.goal == ANSWERS:
            for op in ("get y", "get x", "set x 0", "cas x 0 1"):
                broken = broken or self._until(self._is_answered, op)
        return broken

    def _until(self, is_reached: Callable[[], bool], op: str) -> Violation | None:
        """Let time pass while a client asks for `op`, unless that is ''."""
        self.asked, world = None, self.run.world
        longest = max(state.log.last_index for state in world.servers.values())
        timers = TIMERS + 3 * longest if is_program(world.behaviour) else STEPS
        for number in range(STEPS):
            due = self.schedule.next(self.run.world)
            if due is None or not timers:
                break
            due_us, action = due
            if isinstance(action, Heartbeat | Timeout) and action.actor in self.healthy:
                timers -= 1
            if broken := self._perform(action, max(due_us, self.schedule.now_us)) or self._ask(op, number):
                return broken
            if is_reached():
                return None
        up, goal = ", ".join(sorted(self.healthy)), PROGRESS if op else ELECTION
        led = f"the leader, {self.asked[0]}, commits nothing new" if self.asked else "no leader is elected"
        if self.asked and is_reached == self._is_answered:
            goal, led = ANSWERS, f'a client that asks the leader, {self.asked[0]}, for "{op}" never gets a result'
        elif self.entry is not None and self._is_committed(self.entry):
            is_joint = self.run.world.ghosts.committed.configuration.is_joint
            led = "the joint configuration never ends" if is_joint else "some servers never learn what is committed"
        self.in_vain, self.actions = self.actions, []
        return Violation(goal, f"Enough servers are running and connected ({up}), but after this run, {led}.")

    def _perform(self, action: Action, now_us: int) -> Violation | None:
        passed = now_us - self.schedule.now_us
        if passed > 0 and self.run.timing is not None:
            self.actions.append(Stall(passed))
            self.run.perform(Stall(passed))
        before = self.run.world
        self.actions.append(action)
        done, broken = self.run.check(action)
        if done is None or broken:
            return broken[0]
        self.schedule = self.schedule.follow(before, action, done, now_us)
        if isinstance(action, Propose) and isinstance(done.reply, Accepted):
            self.entry = done.reply
        return None

    def _leader(self) -> State | None:
        leaders = [s for s in self.run.world.servers.values() if s.is_leader and s.id in self.healthy]
        return max(leaders, key=lambda s: s.current_term, default=None)

    def _is_answered(self) -> bool:
        return self.asked is not None and self.run.clients.requests[-1].result is not None

    def _ask(self, op: str, number: int) -> Violation | None:
        """Send a command to each new leader. If the leader refuses it, try again from time to time."""
        if not op or (leader := self._leader()) is None:
            return None
        if self.asked == (leader.id, leader.current_term) and (self.entry or number % 50):
            return None
        self.asked, self.entry = (leader.id, leader.current_term), None
        return self._perform(Propose(leader.id, op.format(number)), self.schedule.now_us)

    def _is_everywhere(self, entry: Accepted) -> bool:
        """Return whether the entry is committed, every healthy member applied it, and no change of members is left."""
        world = self.run.world
        configuration = world.ghosts.committed.configuration
        if configuration.is_joint or not self._is_committed(entry):
            return False
        members = self.healthy.intersection(configuration.members)
        return all(world.servers[name].last_applied >= entry.index for name in members)

    def _is_committed(self, entry: Accepted) -> bool:
        committed = self.run.world.ghosts.committed
        compacted = entry.index < committed.first_index
        return committed.last_index >= entry.index and (compacted or committed.term(entry.index) == entry.term)
