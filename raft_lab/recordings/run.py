"""Build a run from log lines: the states of the servers, and the messages between them."""

from collections import deque
from itertools import groupby

from raft_lab.base.values import FrozenMap
from raft_lab.raft import Configuration, Log, Snapshot, State
from raft_lab.recordings.judging import Judge, behaviour_of
from raft_lab.recordings.seen import ReplayError, Seen
from raft_lab.recordings.states import check_log, next_state, words_for
from raft_lab.sim import Cluster
from raft_lab.sim.recording import Arrive, Record, RecordedMessage
from raft_lab.sim.world import Ghosts, World

MOST_STEPS = 100_000  # lines that change a server; others, such as most lines of etcd, do not count


def run_of(seen: list[Seen]) -> tuple[Cluster, list[str]]:
    """Return the run that these lines describe, and questions about it. The lines are in the order of their times."""
    if without_terms := next((one for one in seen if one.says.get("log", ()) is None), None):
        raise ReplayError(
            f"{without_terms.source}: the entries in this log have no terms. Write each one as [term, command]. (Go "
            "leaves out fields whose names begin with a small letter.)"
        )
    run = _Run(seen)
    for _, at_once in groupby(seen, key=lambda one: one.time_us):
        logs: dict[str, deque[Seen]] = {}
        for one in at_once:
            logs.setdefault(one.clock, deque()).append(one)
        # Lines of different files with the same time may be in any order. We take one that breaks no rule.
        while logs:
            clock = next((one for one, log in logs.items() if len(logs) == 1 or run.is_right(log[0])), next(iter(logs)))
            run.add(logs[clock].popleft())
            if not logs[clock]:
                del logs[clock]
    return run.cluster, [f"{doubt} ({source})" for doubt, source in run.judge.doubts.items()]


class _Run:
    def __init__(self, seen: list[Seen]) -> None:
        self._have_lines = {one.server for one in seen if not one.is_hearsay}
        votes = {one.says["vote"] for one in seen if one.says.get("vote")}
        servers = sorted({one.server for one in seen} | votes, key=lambda name: (len(name), name))
        members: frozenset[str] = next((one.says["members"] for one in seen if one.says.get("members")), frozenset())
        size = max(one.says.get("servers", 0) for one in seen) or len(members)
        start = Log(Snapshot(Configuration(members or frozenset(servers))))
        states = {name: State(name, 0, None, start) for name in servers}
        world = World(FrozenMap(states), Ghosts(start), behaviour=behaviour_of(seen, servers, members, size))
        self.cluster = Cluster.at(world, origin="run = replay(…)  # these states were recorded")
        self._begin_us = seen[0].time_us or 0
        self._receivers = {name: one.server for one in reversed(seen) for name in one.received}
        self._to_leave = {name for one in seen for name in one.sent}
        self._in_flight: dict[str, RecordedMessage] = {}
        self.judge = Judge(seen, servers, size > 0)

    def is_right(self, one: Seen) -> bool:
        """Return whether this line can come next: its messages have been sent, and it breaks no further rule."""
        if not self._to_leave.isdisjoint(one.received):
            return False
        action = self._action(one)
        if action is None:
            return True
        cluster = self.cluster
        step = cluster._after(cluster.now, action, True, cluster.schedule.now_us, len(cluster.tape))
        return not self.judge.newly_broken(step)

    def add(self, one: Seen) -> None:
        cluster = self.cluster
        before = cluster.world
        action = self._action(one)
        self._to_leave.difference_update(one.sent)
        now_us = max(cluster.schedule.now_us, (one.time_us or 0) - self._begin_us)
        for name in one.received:
            if name in self._in_flight:
                cluster._do(Arrive(self._in_flight.pop(name), one.source), timed=True, now_us=now_us)
        if action:
            if len(cluster.tape) > MOST_STEPS:
                raise ReplayError(f"these logs have more than {MOST_STEPS:,} steps; replay only the part that matters")
            self._in_flight |= zip((name for name in one.sent if self._arrives(one, name)), action.sent, strict=True)
            step = cluster._do(action, timed=True, now_us=now_us)
            object.__setattr__(step, "violations", self.judge.verdict(one, step))
        self.judge.hear(one, before)

    def _arrives(self, one: Seen, name: str) -> bool:
        return self._receivers.get(name, one.server) != one.server

    def _action(self, one: Seen) -> Record | None:
        """Return what a line adds to the run, or None if it adds nothing."""
        world = self.cluster.world
        old = world.servers[one.server]
        if one.is_hearsay and (one.server in self._have_lines or one.says["term"] < old.current_term):
            return None
        if not self.judge.known and one.server not in self.judge.restarted:  # after a broken rule, it does not matter
            check_log(old, one)
        new, restarts = next_state(old, one, world)
        sent = tuple(
            RecordedMessage(one.server, self._receivers[name], new.current_term, name.partition("\t")[0])
            for name in one.sent
            if self._arrives(one, name)
        )
        is_down = bool(one.says.get("is_down"))
        if new == old and not restarts and not sent and is_down == (old.id in world.crashed):
            return None
        return Record(new, words_for(old, new, restarts, is_down, sent), one.source, sent, restarts, is_down)
