"""Time: timers that run out by hand, and a clock that lets everything happen when it is due."""

import contextlib
import itertools
from collections.abc import Callable
from typing import Self

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.defaults import Default
from raft_lab.base.errors import RaftLabError, with_python
from raft_lab.base.words import names
from raft_lab.guard.printing import silence
from raft_lab.sim import actions
from raft_lab.sim.arguments import microseconds, plain_number, shown, step_count
from raft_lab.sim.cluster.awaited import Awaited
from raft_lab.sim.cluster.goals import goal_of
from raft_lab.sim.cluster.handles import Proposal, ReadHandle, Transfer
from raft_lab.sim.cluster.long_runs import MAX_STEPS, expected_steps, why_too_long, with_progress
from raft_lab.sim.cluster.simulation import Simulation
from raft_lab.sim.durations import duration_us
from raft_lab.sim.errors import ActionRefused
from raft_lab.sim.floods import STEPS_BETWEEN_CHECKS, stop_at_a_burst, stop_at_a_flood
from raft_lab.sim.narration.stuck import why_stuck
from raft_lab.sim.saved.programs import UnsavedProgram
from raft_lab.sim.schedule import Due
from raft_lab.sim.tape import Step
from raft_lab.sim.traits import ServerTraits

_USUAL_MAX_STEPS = Default(10_000)
_NO_KNOWN_REASON = "Look for the reason in cluster.lab(). If it only needs more time, raise max_steps."


class Clock(Simulation):
    """The methods of `Cluster` that let a timer run out at once, and those that move the clock forward."""

    _calm_steps = range(0)  # their numbers; they are not checked for floods
    _step_limit: float = MAX_STEPS

    @property
    def step_limit(self) -> float:
        """How many steps this cluster may keep before its clock refuses to go on. Assign a number to change it.

        Steps that were deleted do not count, and a cluster has no limit while it is served.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> cluster.step_limit
            500000
            >>> cluster.step_limit = 2_000_000
        """
        return self._step_limit

    @step_limit.setter
    def step_limit(self, limit: float) -> None:
        limit = plain_number(limit)
        is_valid = type(limit) in (int, float) and limit >= 1
        if not is_valid:
            raise ValueError(f"step_limit must be a number of at least 1, such as 2_000_000, not {shown(limit)}")
        self._step_limit = limit

    def _check_limit(self, expected: int) -> None:
        """Raise `ActionRefused` if the `expected` number of further steps would exceed `step_limit`."""
        kept = len(self.tape.steps) - 1  # the beginning is not a step that was taken
        if kept + expected <= self._step_limit or self.driver is not None:
            return
        may_be_on_tape = expected <= self._step_limit and any(step.timed for step in self.tape.children(self.now))
        if not may_be_on_tape:
            raise ActionRefused(why_too_long(kept, expected, self._step_limit))

    def timeout(self, server: str) -> Step:
        """Let a server's election timer run out now, so that it starts an election. The clock does not move.

        Args:
            server: the name of a server.

        Raises:
            ActionRefused: it leads, has no vote, has crashed or is paused.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> cluster.timeout("S1")
            step 1: S1's election timer runs out. S1 starts an election for term 1: it votes for itself and asks the
            others for their votes.
        """
        return self.perform(actions.Timeout(server))

    def heartbeat(self, server: str) -> Step:
        """Let a leader's heartbeat timer run out now. The clock does not move.

        Args:
            server: the name of the leader.

        Raises:
            ActionRefused: it is not a running leader.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.run_until(leader=True)
            >>> cluster.heartbeat(cluster.leader)
            step 7: S3 sends heartbeats as leader of term 1.
        """
        return self.perform(actions.Heartbeat(server))

    def silence(self, server: str) -> Step:
        """Let a follower notice that it has not heard from its leader for the shortest election timeout.

        With the rule "leader stickiness", it votes for nobody else until then. The clock does not move.

        Args:
            server: the name of the follower.

        Raises:
            ActionRefused: the rule is off, or the server is not in touch with a leader.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3, rules=["leader stickiness", "check-quorum"])
            >>> _ = cluster.timeout("S1")
            >>> _ = cluster.deliver_all()
            >>> cluster.silence("S2")
            step 10: S2 has not heard from a leader for the minimum election timeout, so it listens to candidates again.
        """
        return self.perform(actions.Silence(server))

    def check_quorum(self, server: str) -> Step:
        """Let a whole election timeout pass for a leader. The clock does not move.

        With the rule "check-quorum", it steps down unless a quorum has answered in that time.

        Args:
            server: the name of the leader.

        Raises:
            ActionRefused: it is not a running leader, or has no such timer.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3, rules=["check-quorum"])
            >>> _ = cluster.timeout("S1")
            >>> _ = cluster.deliver_all()
            >>> cluster.check_quorum("S1")
            step 10: S1 is still the leader after another election timeout.
        """
        return self.perform(actions.CheckQuorum(server))

    def write_disk(self, server: str) -> Step:
        """Finish a server's pending write to its disk. Writes take time only with the rule "slow disk".

        Args:
            server: the name of a server.

        Raises:
            ActionRefused: no write is pending.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3, rules=["slow disk"])
            >>> _ = cluster.timeout("S1")
            >>> cluster.write_disk("S1")
            step 2: S1 finishes writing to its disk and sends 2 messages that had to wait for this.
        """
        return self.perform(actions.WriteDisk(server))

    def step(self, count: int = 1) -> Step:
        """Move the clock to the next thing that is due, and let it happen: a message arrives, or a timer runs out.

        Args:
            count: how many steps to take.

        Returns:
            The last of these steps.

        Raises:
            ActionRefused: nothing more will happen by itself, the run would exceed `step_limit`, or the servers flood
                each other with messages.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> cluster.step()
            step 1: S3's election timer runs out. S3 starts an election for term 1: it votes for itself and asks the
            others for their votes.
        """
        count = step_count(count)
        if count == 1:  # the usual case needs no progress bar, and is one change anyway
            return self._step_once()
        with self.as_one_change():
            self._check_limit(count)
            for _ in with_progress(range(count), count):
                self._step_once()
            return self.now

    def _step_once(self) -> Step:
        with self.lock:
            if not self._go_on():
                raise ActionRefused(self._why_nothing_happens())
            return self.now

    def _why_nothing_happens(self) -> str:
        if self.world.paused:
            return f"nothing will happen by itself: first wake a paused server ({', '.join(sorted(self.world.paused))})"
        why = why_stuck(self.now) or "No message is on its way, and no timer is running."
        return f"Nothing more will happen by itself. {why}"

    def _go_on(self, until_us: int | None = None) -> bool:
        """Do what is due next, in the cluster or for a client. Return False if nothing is due until `until_us`."""
        if self._unsaved_programs:
            self._check_programs()
        due = self.next_due()
        if due is None or (until_us is not None and due.at_us > until_us):
            return False
        self._check_limit(1)
        if self.now.id % STEPS_BETWEEN_CHECKS == 0 and self.now.id not in self._calm_steps and not self._is_repeating():
            stop_at_a_flood(self.now)
            # The check delivers a whole pile. So let a harmless one and its replies arrive before the next check.
            self._calm_steps = range(self.now.id + 1, self.now.id + 2 * len(self.schedule.flights))
        # After a stall or a pause, something can be overdue. It happens now, because the clock never goes back.
        now_us = max(due.at_us, self.schedule.now_us)
        # The schedule delivers only what can arrive. A run from logs takes no new steps at all.
        is_possible = type(due.action) is actions.Deliver and not ServerTraits(self.world.behaviour).is_read_from_logs
        is_a_new_timer = isinstance(due.action, (actions.Heartbeat, actions.Timeout)) and not self._is_repeating()
        self._do(due.action, timed=True, now_us=now_us, is_possible=is_possible)
        if is_a_new_timer:
            stop_at_a_burst(self.now)
        return True

    def _program_that_cannot_go_on(self) -> UnsavedProgram | None:
        """Return a program that runs at the present step, although a file or a copy could not keep it; or None."""
        if self._goes_on_without_programs:
            return None
        return next((program for program in self._unsaved_programs if program.runs_after(self._path.has)), None)

    def _check_programs(self) -> None:
        """Refuse to let time pass without a program that would have acted."""
        if program := self._program_that_cannot_go_on():
            advice = (
                " To see those steps, use back and forward. To let the rest of the cluster go on, open its file with "
                "Cluster.load(path, without_programs=True)."
            )
            raise ActionRefused(with_python(str(program), advice))

    def _is_repeating(self) -> bool:
        """Return whether the clock has taken the next step before, on this tape or in a run that was shared."""
        return self._is_following_a_line or any(step.timed for step in self.tape.children(self.now))

    def next_due(self) -> Due | None:
        """Return when something is due next, for a server or a client, and what happens then; None if nothing is."""
        for_servers = self.schedule.next(self.world)
        if self.clients is None:
            return for_servers
        for_clients = self._next_for_clients()
        if for_servers is None or _client_goes_first(for_clients, for_servers):
            return for_clients
        return for_servers

    def _next_for_clients(self) -> Due | None:
        turn = self.clients.next() if self.clients is not None else None
        return None if turn is None else Due(*turn)

    def foresee(self, count: int) -> list[Step]:
        """Return the next steps that `step(count)` would add, without adding them to the tape.

        The list ends early where steps are on the tape already, where a client moves, or where a handler fails. It is
        empty if your class may change something outside its server, because that would then happen twice. For the
        same reason, only the lines of these steps have what they print.
        """
        steps: list[Step] = []
        if not self._can_look_ahead():
            return steps
        with self.lock, silence(), contextlib.suppress(RaftLabError):
            for_clients = self._next_for_clients()
            step = self.now
            while len(steps) < count:
                if self.tape.children(step):
                    break  # the tape already continues from here
                due = step.schedule.next(step.world)
                if due is None or _client_goes_first(for_clients, due):
                    break
                now_us = max(due.at_us, step.schedule.now_us)
                step = self._after(step, due.action, timed=True, now_us=now_us, number=len(self.tape) + len(steps))
                steps.append(step)
        return steps

    def _can_look_ahead(self) -> bool:
        server = self.world.behaviour
        if not isinstance(server, type) or is_all_ours(server):
            return True
        from raft_lab.guard.side_effects import changes_only_its_server  # only a user's class needs to be read

        return changes_only_its_server(server)

    def run(self, ms: float | None = None, *, seconds: float | None = None) -> Step:
        """Let time pass, and let everything happen that is due meanwhile.

        Args:
            ms: how many milliseconds. With 0, nothing happens.
            seconds: how many seconds, instead of `ms`.

        Returns:
            The last step.

        Raises:
            TypeError: both `ms` and `seconds` are given, or neither.
            ActionRefused: the duration is not possible, the run would exceed `step_limit`, or the servers flood each
                other with messages. The steps taken stay on the tape.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.run(1000)
            >>> cluster.time_ms, cluster.leader
            (1000.0, 'S3')
        """
        span_us = duration_us("cluster.run", ms=ms, seconds=seconds, may_be_zero=True)
        if 0 in (ms, seconds):
            return self.now
        with self.as_one_change():
            end_us = self.schedule.now_us + span_us
            expected = expected_steps(self.now, span_us)
            self._check_limit(expected)
            for _ in with_progress(itertools.count(), expected):
                if not self._go_on(end_us):
                    break
            return self._wait_until(end_us)

    def _wait_until(self, end_us: int) -> Step:
        """Move the clock forward to `end_us`, unless it is there already. Nothing may be due before that."""
        if self.schedule.now_us < end_us:
            self.wait((end_us - self.schedule.now_us) / 1000)
        return self.now

    def wait(self, ms: float | None = None, *, seconds: float | None = None) -> Step:
        """Move the clock forward while nothing is due. Usually you want `run`.

        Args:
            ms: how many milliseconds.
            seconds: how many seconds, instead of `ms`.

        Raises:
            TypeError: both `ms` and `seconds` are given, or neither.
            ActionRefused: the duration is not possible, or something is due earlier.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> cluster.wait(100)
            step 1: Nothing happens for 100 ms.
        """
        return self.perform(actions.Wait(duration_us("cluster.wait", ms=ms, seconds=seconds)))

    def stall(self, ms: float | None = None, *, seconds: float | None = None) -> Step:
        """Move the clock forward, and let nothing happen. Everything that was due comes late.

        Args:
            ms: how many milliseconds.
            seconds: how many seconds, instead of `ms`.

        Raises:
            TypeError: both `ms` and `seconds` are given, or neither.
            ActionRefused: the duration is not possible.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> cluster.stall(500)
            step 1: Nothing happens for 500 ms. Anything that was due during this time happens late.
        """
        return self.perform(actions.Stall(duration_us("cluster.stall", ms=ms, seconds=seconds)))

    def run_until(
        self,
        condition: Proposal | ReadHandle | Transfer | Callable[[Self], bool] | Callable[[], bool] | str | None = None,
        *,
        leader: bool | str | None = None,
        committed: str | None = None,
        max_steps: int = _USUAL_MAX_STEPS,
        at_most_ms: float | None = None,
    ) -> Step | None:
        """Let everything happen that is due until a request has ended, or a condition is true. Give exactly one.

        After a write or a read, its `result` or `data` is there. A change of members ends when the new list alone is
        committed. After a change or a transfer, this also waits until a leader is ready for the next one, and the
        learners that it can reach have caught up.

        Args:
            condition: what `propose`, `read`, `reconfigure` or `transfer_leadership` has returned. It can also be a
                function of the cluster, a function without arguments, or a kind of message that should be in flight,
                such as "InstallSnapshot".
            leader: True for "a server leads, and a majority knows it", False for "no server leads", or the name of
                the server that should lead. With True, a leader that is cut off counts only if the others are not
                going to replace it.
            committed: a command that should be committed. If it was proposed several times, the latest one counts.
            max_steps: give up after this number of steps.
            at_most_ms: stop after this many milliseconds instead, even if the condition is still false. That is not an
                error, so an experiment can count the trials in which something never happens.

        Returns:
            The step at which the condition is true, or None if `at_most_ms` have passed before that.

        Raises:
            ActionRefused: the request was refused, is lost, or has failed in another way; or the servers flood each
                other with messages. Without `at_most_ms`, also if it cannot happen, or has not happened after
                `max_steps`. The steps taken stay on the tape.
            ValueError: there is not exactly one condition, or it is of the wrong kind; or the request went to another
                cluster, or was undone by going back; or both limits are given.
            UnknownName: `leader` names no server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.run_until(leader=True)
            >>> write = cluster.propose("set x 1")
            >>> cluster.run_until(write)
            step 12: S1 confirms that it has stored the log up to entry 2. S3 commits entry 2, now stored by a majority
            (S1 and S3).
            >>> _ = cluster.run_until(lambda: cluster["S3"].commit_index == 2)

            One server out of two never wins an election:

            >>> cluster = Cluster(2)
            >>> _ = cluster.crash("S1")
            >>> print(cluster.run_until(leader=True, at_most_ms=2000))
            None
            >>> cluster.time_ms, cluster.leader
            (2000.0, None)
        """
        if at_most_ms is not None and max_steps is not _USUAL_MAX_STEPS:
            raise ValueError("run_until takes only one limit: at_most_ms or max_steps")
        max_steps = step_count(max_steps)
        with self.as_one_change():
            goal = goal_of(self, condition, leader, committed)
            if at_most_ms is not None:
                return self._run_at_most(microseconds(at_most_ms, "at_most_ms", may_be_zero=True), goal)
            for steps_taken in with_progress(range(max_steps)):
                if goal.is_reached():
                    return self.now
                if why := goal.why_failed() or goal.why_hopeless(steps_taken):
                    raise ActionRefused(why)
                if not self._go_on():
                    raise ActionRefused(self._why_nothing_happens())
            if goal.is_reached():
                return self.now
            why = goal.why_failed() or why_stuck(self.now) or goal.why_late() or _NO_KNOWN_REASON
        if rules_off := ServerTraits(self.world.behaviour).rules_off:
            why += f" These servers run without {names([repr(name) for name in rules_off])}."
        raise ActionRefused(
            f"it has not happened after {max_steps} steps (the clock shows {self.time_ms:.1f} ms). {why}"
        )

    def _run_at_most(self, span_us: int, goal: Awaited) -> Step | None:
        """Let everything happen that is due until the goal is reached or the time is up."""
        end_us = self.schedule.now_us + span_us
        for _ in with_progress(itertools.count()):
            if goal.is_reached():
                return self.now
            if why := goal.why_failed():
                raise ActionRefused(why)
            if not self._go_on(end_us):
                break
        self._wait_until(end_us)
        return self.now if goal.is_reached() else None


def _client_goes_first(for_clients: Due | None, for_servers: Due) -> bool:
    """Return whether a client moves before the servers do. It also does if both are due at the same time."""
    return for_clients is not None and for_clients.at_us <= for_servers.at_us
