"""Build a run from log lines: the states of the servers, and the messages between them."""

from collections import deque
from collections.abc import Iterable
from dataclasses import replace
from itertools import groupby

from raft_lab.base.values import FrozenMap
from raft_lab.raft import Configuration, Log, Snapshot, State
from raft_lab.sim import Cluster, Step
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.recording import Arrive, Record, RecordedMessage
from raft_lab.sim.world import World
from raft_lab.tools.replay.observation import LoggedRole, MessageId, Observation, ReplayError
from raft_lab.tools.replay.rules.ballots import Ballots
from raft_lab.tools.replay.rules.checkable import behaviour_of, in_natural_order
from raft_lab.tools.replay.rules.judging import DoubtfulProblem, Judge
from raft_lab.tools.replay.rules.knowledge import Knowledge
from raft_lab.tools.replay.rules.states import changes_in_words, check_log, next_state, words_for

MAX_STEPS = 100_000  # lines that change a server; others, such as most lines of etcd, do not count


def run_of(lines: list[Observation]) -> tuple[Cluster, list[DoubtfulProblem]]:
    """Return the run that these lines describe, and doubts about it. The lines are in the order of their times.

    Raises:
        ReplayError: the lines do not show the servers' logs correctly, or there are too many of them.
    """
    for line in lines:
        if line.reported.log is not None and not line.reported.log.has_terms:
            raise ReplayError(
                f"{line.source}: the entries in this log have no terms. Write each one as [term, command]. (Go "
                "leaves out fields whose names begin with a small letter.)"
            )
    _check_steps(_fewest_steps(lines))  # building the steps takes much longer than counting them
    ballots = Ballots(lines)
    builder = _RunBuilder(ballots)
    for _, simultaneous in groupby(ballots.lines, key=lambda line: line.time_us):
        builder.add_simultaneous(simultaneous)
    return builder.cluster, builder.judge.doubts


def _check_steps(steps: int) -> None:
    if steps > MAX_STEPS:
        raise ReplayError(f"these logs have more than {MAX_STEPS:,} steps; replay only the part that matters")


def _fewest_steps(lines: Iterable[Observation]) -> int:
    """Count the lines that certainly change their server: they give a field another value than it had."""
    latest: dict[tuple[str, str], object] = {}
    steps = 0
    for line in lines:
        if line.is_hearsay:
            continue
        reported = line.reported
        log_ends = reported.log and reported.log.first_index + len(reported.log.entries)
        fields = {
            "term": reported.term,
            "role": reported.role,
            "vote": reported.vote,
            "commit": reported.commit_index,
            "log": log_ends,
        }
        stated = {(line.server, name): value for name, value in fields.items() if value is not None}
        if any(latest.get(field, value) != value for field, value in stated.items()):
            steps += 1
        latest.update(stated)
    return steps


class _RunBuilder:
    """Adds lines to a cluster as recorded steps."""

    def __init__(self, ballots: Ballots) -> None:
        lines = ballots.lines
        got_votes = {line.reported.vote for line in lines if line.reported.vote}
        servers = in_natural_order({line.server for line in lines} | got_votes)
        members = next((line.reported.members for line in lines if line.reported.members), frozenset[str]())
        stated_size = max(line.reported.cluster_size or 0 for line in lines)
        size = stated_size or len(members)  # 0 if the lines give neither a size nor the members

        empty_log = Log(Snapshot(Configuration(members or frozenset(servers))))
        states = {name: State(name, 0, None, empty_log) for name in servers}
        world = World(FrozenMap(states), Ghosts(empty_log), behaviour=behaviour_of(lines, servers, members, size))
        self.cluster = Cluster.at(world, origin="run = replay(...)  # these states were recorded")
        self.judge = Judge(ballots, servers, knows_size=size > 0)

        self._begin_us = lines[0].sort_time_us
        self._with_own_lines = {line.server for line in lines if not line.is_hearsay}
        self._with_logged_restarts = {
            line.server for line in lines if line.reported.restarts and line.reported.last_applied is not None
        }
        self._knowledge = Knowledge(servers, self._with_own_lines)
        self._in_flight: dict[MessageId, RecordedMessage] = {}
        self._not_yet_sent: set[MessageId] = set()
        self._receivers: dict[MessageId, str] = {}
        for line in lines:
            self._not_yet_sent.update(line.sent)
            for message in line.received:
                self._receivers.setdefault(message, line.server)

    def add_simultaneous(self, lines: Iterable[Observation]) -> None:
        """Add lines with the same time. Different clocks leave their order open, so prefer one that breaks no rule."""
        by_clock: dict[str, deque[Observation]] = {}
        for line in lines:
            by_clock.setdefault(line.clock, deque()).append(line)
        queues = list(by_clock.values())
        while queues:
            self._add(self._best_queue(queues).popleft())
            queues = [queue for queue in queues if queue]

    def _best_queue(self, queues: list[deque[Observation]]) -> deque[Observation]:
        """Return the first queue whose next line can come now. If there is none, or no choice, return the first."""
        if len(queues) == 1:
            return queues[0]
        leaders_last = sorted(queues, key=lambda queue: self._waits_for_voters(queue[0], queues))
        return next((queue for queue in leaders_last if self._can_come_next(queue[0])), queues[0])

    def _waits_for_voters(self, line: Observation, queues: list[deque[Observation]]) -> bool:
        """Return whether a line makes a leader before a majority is in its term, while a voter's line still waits.

        Excerpts often lack the lines about votes. But a voter must have entered the term before the leader won it.
        """
        if line.is_hearsay or line.reported.role is not LoggedRole.LEADER or line.reported.term is None:
            return False
        term, servers = line.reported.term, self.cluster.world.servers
        behind = {name for name, state in servers.items() if state.current_term < term and name != line.server}
        if 2 * len(behind) < len(servers):
            return False
        waiting_lines = (other for queue in queues for other in queue if not other.is_hearsay)
        return any(other.server in behind and other.reported.term == term for other in waiting_lines)

    def _can_come_next(self, line: Observation) -> bool:
        """Return whether the messages that a line receives have been sent, and it breaks no further rule."""
        if not self._not_yet_sent.isdisjoint(line.received):
            return False
        record = self._record_of(line)
        if record is None:
            return True
        cluster = self.cluster
        # The step is only computed, and not added to the run.
        trial_step = cluster._after(
            cluster.now, record, timed=True, now_us=cluster.schedule.now_us, number=len(cluster.tape)
        )
        return not self.judge.newly_broken(trial_step)

    def _add(self, line: Observation) -> None:
        cluster = self.cluster
        old_state = cluster.world.servers[line.server]
        record = self._record_of(line)
        now_us = max(cluster.schedule.now_us, line.sort_time_us - self._begin_us)
        self._not_yet_sent.difference_update(line.sent)
        self._deliver_messages(line, now_us)
        if not self._is_poor_hearsay(line):
            self._knowledge.note(line)
        step = None
        if record:
            unknown = self._knowledge.unknown(cluster.world.servers.with_item(line.server, record.state))
            step = self._add_step(line, replace(record, unknown=unknown), now_us)
        self.judge.restarts.note(line, step)
        self.judge.note(line, old_state)

    def _deliver_messages(self, line: Observation, now_us: int) -> None:
        """Add a step for each message in flight that a line receives."""
        for message in line.received:
            if message in self._in_flight:
                self.cluster._do(Arrive(self._in_flight.pop(message), str(line.source)), timed=True, now_us=now_us)

    def _add_step(self, line: Observation, record: Record, now_us: int) -> Step:
        """Add the step in which a line's server changes its state and sends its messages, and judge that step."""
        _check_steps(len(self.cluster.tape))
        self._in_flight.update(zip(self._messages_that_arrive(line), record.sent, strict=True))
        step = self.cluster._do(record, timed=True, now_us=now_us)
        # A step is frozen, but its violations must be replaced: the lines do not prove all of them.
        object.__setattr__(step, "violations", self.judge.verdict(line, step))
        return step

    def _messages_that_arrive(self, line: Observation) -> list[MessageId]:
        """Return the messages that a line sends and that another server's line receives."""
        received = [message for message in line.sent if message in self._receivers]
        return [message for message in received if self._receivers[message] != line.server]

    def _is_poor_hearsay(self, line: Observation) -> bool:
        """Return whether a line is from another server's log, and the server's own log or later news is better."""
        is_out_of_date = line.reported.term_or(0) < self.cluster.world.servers[line.server].current_term
        return line.is_hearsay and (line.server in self._with_own_lines or is_out_of_date)

    def _record_of(self, line: Observation) -> Record | None:
        """Return the action that a line adds to the run, or None if it adds nothing."""
        world = self.cluster.world
        old = world.servers[line.server]
        if self._is_poor_hearsay(line):
            return None
        follows_restart = self.judge.restarts.has_yet_to_show_log(line.server)
        if self.judge.expects_sound_log(line.server):
            check_log(old, line, follows_restart)

        was_down = old.id in world.crashed
        logs_restarts = line.server in self._with_logged_restarts and not was_down
        new, restarts = next_state(old, line.reported, world, follows_restart, logs_restarts)
        sent = tuple(
            RecordedMessage(line.server, self._receivers[message], new.current_term, message.name)
            for message in self._messages_that_arrive(line)
        )
        is_down = line.reported.is_down
        if new == old and is_down == was_down and not restarts and not sent:
            return None
        changes = changes_in_words(old, new)
        words = words_for(new, changes, restarts, is_down, sent)
        return Record(new, words, str(line.source), sent, restarts, is_down, tells_changes=bool(changes))
