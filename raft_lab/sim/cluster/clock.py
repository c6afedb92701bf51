"""Time: timers that run out by hand, and a clock that lets everything happen when it is due."""

import contextlib
from collections.abc import Callable
from typing import Any, Self

from raft_lab.base.errors import RaftLabError
from raft_lab.raft import AppendEntries, Command, Log
from raft_lab.sim import actions
from raft_lab.sim.arguments import microseconds, shown, step_count
from raft_lab.sim.cluster.simulation import Simulation
from raft_lab.sim.errors import ActionRefused
from raft_lab.sim.questions import condition_of
from raft_lab.sim.stuck import why_stuck, why_waiting
from raft_lab.sim.tape import Step


class Clock(Simulation):
    """The first group of methods leaves the clock alone; the second moves it forward."""

    def timeout(self, server: str) -> Step:
        """Let the server's election timer run out."""
        return self.perform(actions.Timeout(server))

    def heartbeat(self, server: str) -> Step:
        """Let the leader's heartbeat interval pass."""
        return self.perform(actions.Heartbeat(server))

    def silence(self, server: str) -> Step:
        """Let the minimum election timeout pass since the server last heard from a leader."""
        return self.perform(actions.Silence(server))

    def check_quorum(self, server: str) -> Step:
        """Let a whole election timeout pass for a leader."""
        return self.perform(actions.CheckQuorum(server))

    def write_disk(self, server: str) -> Step:
        """Finish the server's pending write to its disk."""
        return self.perform(actions.WriteDisk(server))

    def step(self, count: int = 1) -> Step:
        """Move the clock to the next thing that is due and let it happen, `count` times, or raise `ActionRefused`."""
        with self.as_one_change():
            for _ in range(step_count(count)):
                if not self._go_on():
                    raise ActionRefused(self._why_nothing_happens())
            return self.now

    def _why_nothing_happens(self) -> str:
        if self.world.paused:
            return f"nothing will happen by itself: first wake a paused server ({', '.join(sorted(self.world.paused))})"
        why = why_stuck(self.now) or "Every message has arrived, and no timer is running."
        return f"Nothing more will happen by itself. {why}"

    def _go_on(self, until_us: int | None = None) -> bool:
        """Do what is due next, in the cluster or for a client. Return False if nothing is due until `until_us`."""
        due = self.next_due()
        if due is None or (until_us is not None and due[0] > until_us):
            return False
        self._do(due[1], timed=True, now_us=max(due[0], self.schedule.now_us))
        return True

    def next_due(self) -> tuple[int, actions.Action] | None:
        """Return when something is due next, for a server or a client, and what happens then; None if nothing is."""
        due = self.schedule.next(self.world)
        turn = self.clients.next() if self.clients is not None else None
        return turn if turn is not None and (due is None or turn[0] <= due[0]) else due

    def foresee(self, count: int) -> list[Step]:
        """Return the next steps that `step(count)` would add, without adding them to the tape.

        The list ends early where steps are on the tape already, where a client moves, or where a handler fails.
        """
        with self.lock:
            at, found = self.now, list[Step]()
            with contextlib.suppress(RaftLabError):
                turn = self.clients.next() if self.clients is not None else None
                while len(found) < count and not self.tape.children(at) and (due := at.schedule.next(at.world)):
                    if turn is not None and turn[0] <= due[0]:
                        break
                    clock = max(due[0], at.schedule.now_us)
                    at = self._after(at, due[1], True, clock, len(self.tape) + len(found))
                    found.append(at)
            return found

    def run(self, ms: float) -> Step:
        """Let everything happen that is due within the next `ms` milliseconds."""
        us = microseconds(ms, "run")
        with self.as_one_change():
            end = self.schedule.now_us + us
            while self._go_on(end):
                pass
            return self.wait((end - self.schedule.now_us) / 1000) if self.schedule.now_us < end else self.now

    def wait(self, ms: float) -> Step:
        """Move the clock forward by `ms` milliseconds, or raise `ActionRefused` if something is due earlier."""
        return self.perform(actions.Wait(microseconds(ms, "wait")))

    def stall(self, ms: float) -> Step:
        """Move the clock forward by `ms` milliseconds in which nothing happens. Everything that was due comes late."""
        return self.perform(actions.Stall(microseconds(ms, "stall")))

    def run_until(
        self,
        condition: Callable[[Self], bool] | Callable[[], bool] | None = None,
        *,
        leader: bool | str | None = None,
        committed: str | None = None,
        max_steps: int = 10_000,
    ) -> Step:
        """Let everything happen that is due until a condition is true. Give exactly one condition.

        Args:
            condition: a function of the cluster, or a function without arguments.
            leader: True for "a server leads, and a majority knows it", False for "no server leads", or the name of
                the server that should lead.
            committed: a command that should be committed.
            max_steps: give up after this number of steps, with `ActionRefused`. The steps taken stay on the tape.
        """
        if isinstance(leader, str):
            self.world.server(leader)
        step_count(max_steps)
        is_so = self._condition(condition, leader, committed)
        with self.as_one_change():
            for count in range(max_steps):
                if is_so():
                    return self.now
                is_certain = committed or (leader and not (self.leader and self._has_quorum_up()))
                # To ask takes half as long as a step, so do not ask after each message.
                if is_certain and not isinstance(self.now.action, actions.Deliver) and (why := why_stuck(self.now)):
                    known = f"{self.leader} leads, but no majority knows it. " if leader and self.leader else ""
                    raise ActionRefused(f"this will not happen until you change something. {known}{why}")
                if committed and count % 100 == 0 and not self._may_appear(committed):
                    raise ActionRefused(f"no server has the command {committed!r}: propose it, or check its spelling")
                self.step()
            if is_so():
                return self.now
        leaders = [state for state in self.world.servers.values() if committed and state.is_leader]
        why = why_stuck(self.now) or max((why_waiting(self.now, state) for state in leaders), default="")
        if isinstance(leader, str) and self.leader and not why:
            why = f"{self.leader} leads, and can hand over: cluster.transfer_leadership({leader!r})"
        why = why or "Raise max_steps, or look for the reason in cluster.lab()"
        clock = f"the clock shows {self.schedule.now_us / 1000:.1f} ms"
        raise ActionRefused(f"it has not happened after {max_steps} steps ({clock}). {why}")

    def _may_appear(self, op: str) -> bool:
        """Return whether a log or a message contains a command, or a client may still propose it."""
        logs = [entry for state in self.world.servers.values() for _, entry in state.log]
        sent = [entry for m in self.world.network if isinstance(m, AppendEntries) for entry in m.entries]
        found = any(isinstance(entry.value, Command) and entry.value.op == op for entry in (*logs, *sent))
        return found or self.clients is not None or any(s.extra for s in self.world.servers.values())

    def _condition(self, condition: Any, leader: Any, committed: str | None) -> Callable[[], bool]:
        """Check the conditions that `run_until` was given, and return the one that it waits for."""
        if sum(given is not None for given in (condition, leader, committed)) != 1:
            raise ValueError(
                "run_until waits for one thing: a function of the cluster, leader=… or committed=…. "
                "For example: run_until(leader=True)"
            )
        if condition is not None:
            return condition_of(condition, self, "cluster", "cluster['S1'].commit_index >= 2")
        if committed is not None:
            if not isinstance(committed, getattr(self.world.behaviour, "commands", object)):
                raise ValueError(
                    f"committed is the command itself, such as 'set x 1', not {shown(committed)}. "
                    "To wait for a proposal, use run_until(lambda: proposal.status == 'committed')"
                )
            return lambda: any(
                isinstance(entry.value, Command) and entry.value.op == committed
                for log in (self.world.ghosts.committed, *self._committed_after_a_loss())
                for _, entry in log
            )
        if not isinstance(leader, bool | str):
            raise ValueError(f"leader is True, False or a server's name, not {leader!r}"[:200])
        if leader is False:
            return lambda: self.leader is None
        return lambda: leader in (True, self.leader) and self._majority_knows_leader()

    def _committed_after_a_loss(self) -> list[Log]:
        """Return what each server has committed if disks were lost: perhaps other entries than before."""
        servers = self.world.servers.values() if self.world.ghosts.wiped else ()
        return [state.log.truncate(state.commit_index + 1) for state in servers if state.commit_index]

    def _majority_knows_leader(self) -> bool:
        if self.leader is None:
            return False
        term, servers = self[self.leader].current_term, self.world.servers.values()
        followers = [state.id for state in servers if (state.current_term, state.leader_id) == (term, self.leader)]
        return self[self.leader].configuration.has_quorum(followers)

    def _has_quorum_up(self) -> bool:
        up = [name for name in self.servers if not self.world.standstill(name)]
        return any(self[name].configuration.has_quorum(up) for name in up)
