"""Wait for a request: by its handle, or by its command."""

from collections.abc import Iterator
from typing import Any

from raft_lab.base.authorship import is_all_ours
from raft_lab.raft import Accepted, AppendEntries, Command, Entry, Leader, Log, State
from raft_lab.raft.messages import VoteWithEntries
from raft_lab.sim import actions
from raft_lab.sim.arguments import shown
from raft_lab.sim.cluster.awaited import (
    NEEDS_A_CHANGE,
    Awaited,
    Lull,
    latest_proposals,
    longest_election_us,
    why_it_failed,
)
from raft_lab.sim.cluster.handles import Handle, Proposal, ReadHandle, Transfer
from raft_lab.sim.cluster.simulation import Simulation
from raft_lab.sim.leading import can_work, leads, newest_leader, supporters_of
from raft_lab.sim.narration.stuck import why_stuck, why_waiting
from raft_lab.sim.traits import ServerTraits

_SEARCH_LOGS_EVERY = 100  # steps
_ELECTIONS_AFTER_A_SUCCESS = 20


def end_of(handle: Handle, cluster: Simulation) -> Awaited:
    """Return the goal that a request has ended. Raise a `ValueError` if it is not a part of the cluster's run."""
    if handle.cluster is not cluster:
        raise ValueError(
            f"{handle!r} is a request to another cluster, and a copy counts as another one. "
            "Call run_until on the cluster that returned it, or send the request to this one"
        )
    if handle._fate(cluster._path) is None:
        number = handle.step.id
        way_back = f", or return to it with cluster.goto({number})" if number >= cluster.tape.first else ""
        raise ValueError(f"the request of step {number} was undone when the cluster went back. Send it again{way_back}")
    if isinstance(handle, ReadHandle):
        return _Read(handle)
    if isinstance(handle, Proposal) and isinstance(handle.step.action, actions.Propose):
        return _Write(handle)
    assert isinstance(handle, Proposal | Transfer)
    return _Administered(handle)


class _Ended(Awaited):
    """A request has succeeded."""

    def __init__(self, handle: Proposal | ReadHandle | Transfer) -> None:
        super().__init__(handle.cluster)
        self.handle = handle
        self._lull = Lull(self.cluster.now)

    def why_failed(self) -> str:
        cause = self._cause_of_failure()
        return f"{self.handle!r} has failed, so waiting will not help. {cause}" if cause else ""

    def why_hopeless(self, steps_taken: int) -> str:
        if why := self._why_stuck():
            return f"{NEEDS_A_CHANGE} {why}"
        if self._lull.is_long_at(self.cluster.now) and (obstacle := self._obstacle()):
            return f"{self.handle!r} makes no progress. {obstacle}"
        return ""

    def why_late(self) -> str:
        advice = self._obstacle() or "Look for the reason in cluster.lab(), or raise max_steps."
        return f"The request is now {self.handle!r}. {advice}"

    def _cause_of_failure(self) -> str:
        match self.handle.status:
            case "rejected":
                return "It had no effect, so you can send it again when the cause is gone."
            case "lost" if not _leader_can_commit(self.handle):
                return "A later leader has committed entries without it. Send it again."
            case "given up":
                return "The successor did not take over within an election timeout. Is it running and connected?"
            case "overtaken":
                return "Another server became the next leader."
        return ""

    def _obstacle(self) -> str:
        """Return what keeps the server that was asked, or its leader, from working; or ''."""
        world = self.cluster.world
        asked = world.servers[self.handle.server]
        leader = world.servers.get(asked.leader_id or asked.id, asked)
        for name in (asked.id, leader.id):
            if name in world.paused:
                return str(world.standstill(name))
        if leader.is_leader and not can_work(leader, world):
            return f"{leader.id} cannot reach enough servers. {why_waiting(self.cluster.now, leader)}".strip()
        return ""


class _Write(_Ended):
    """A command is committed, and its result is there."""

    handle: Proposal

    def is_reached(self) -> bool:
        fate, reply = self.handle._fate(self.cluster._path), self.handle.reply
        if fate is None or self.handle._why_not_applied():
            return False
        if not isinstance(reply, Accepted):
            return fate.is_answered
        may_still_answer = fate.answer is None and leads(self.handle.server, reply.term, self.cluster.world)
        return fate.is_entry_committed and not may_still_answer

    def _cause_of_failure(self) -> str:
        return self.handle._why_not_applied() or super()._cause_of_failure()


class _Read(_Ended):
    """A read is answered."""

    def is_reached(self) -> bool:
        return self.handle._has_succeeded()

    def _cause_of_failure(self) -> str:
        if self.handle.status != "unknown":
            return super()._cause_of_failure()
        fate, world = self.handle._fate(self.cluster._path), self.cluster.world
        if fate is not None and fate.has_crashed:
            return f"{self.handle.server} crashed before it could answer. Read again."
        is_our_class = isinstance(world.behaviour, type) and is_all_ours(world.behaviour)
        if not is_our_class and any(state.extra for state in world.servers.values()):
            return ""  # a subclass may keep the read in a field of its own
        return "No server remembers it, because its leader has stepped down or a message was lost. Read again."

    def _why_stuck(self) -> str:
        return ""  # a read that is already confirmed gets its answer even if nothing can be committed


class _Administered(_Ended):
    """A change of members or a transfer has ended, and the cluster is ready for the next one, if it can become so."""

    _deadline_us: int | None = None  # until when a request that has succeeded waits for a leader

    def is_reached(self) -> bool:
        if not self.handle._has_succeeded():
            return False
        now = self.cluster.now
        leader = newest_leader(now.world)
        if leader is not None and can_work(leader, now.world):
            return self._is_ready(leader)
        if self._deadline_us is None:
            self._deadline_us = now.schedule.now_us + _ELECTIONS_AFTER_A_SUCCESS * longest_election_us(now)
        return bool(why_stuck(now)) or now.schedule.now_us > self._deadline_us

    def why_hopeless(self, steps_taken: int) -> str:
        return "" if self.handle._has_succeeded() else super().why_hopeless(steps_taken)

    def _is_ready(self, leader: State) -> bool:
        """Return whether a leader knows what is committed, and the learners that it can reach have caught up."""
        log, term = leader.log, leader.current_term
        if log.last_term == term and not log.matches(leader.commit_index, term):
            return False
        assert isinstance(leader.role, Leader)
        learners = leader.configuration.learners.intersection(supporters_of(leader, self.cluster.world))
        records = [record for name, record in leader.role.progress.items() if name in learners]
        return all(record.rounds > 0 or record.match_index == log.last_index for record in records)


def _leader_can_commit(handle: Handle) -> bool:
    """Return whether a request's leader still works. After lost disks, it can even commit an entry that was lost."""
    world, reply = handle.cluster.world, handle.reply
    still_leads = isinstance(reply, Accepted) and leads(handle.server, reply.term, world)
    return still_leads and can_work(world.servers[handle.server], world)


class CommandCommitted(Awaited):
    """The latest proposal of the command `op` is committed.

    If it has no entry, or has lost it, another entry with this command will do, unless that was committed before it.
    """

    def __init__(self, cluster: Simulation, op: Any) -> None:
        super().__init__(cluster)
        if not isinstance(op, ServerTraits(cluster.world.behaviour).command_types):
            raise ValueError(
                f"committed is the command itself, such as 'set x 1', not {shown(op)}. "
                "To wait for a proposal, use run_until(proposal)"
            )
        self.op = op
        self._latest = next(latest_proposals(cluster, op), None)
        self._searched = 0  # the committed entries up to this index do not count
        if self._latest is not None and self._latest.step.parent is not None:
            self._searched = self._latest.step.parent.world.ghosts.committed.last_index

    def is_reached(self) -> bool:
        latest = self._latest
        if latest is not None and isinstance(latest.reply, Accepted) and (status := latest.status) != "lost":
            return status == "committed"
        if any(self._is_in(log) for log in self._committed_logs()):
            return True
        ghosts = self.cluster.world.ghosts
        if not ghosts.wiped:
            self._searched = ghosts.committed.last_index
        return False

    def why_hopeless(self, steps_taken: int) -> str:
        if why := self._why_stuck():
            return f"{NEEDS_A_CHANGE} {why}"
        if steps_taken % _SEARCH_LOGS_EVERY != 0 or self._may_appear():
            return ""
        if self._why_the_latest_failed():
            return self.why_late()
        return f"no server has the command {self.op!r}: propose it, or check its spelling"

    def why_late(self) -> str:
        leaders = [state for state in self.cluster.world.servers.values() if state.is_leader]
        # Any reason will do. `max` of texts gives one that is not empty, if there is one.
        waiting = max((why_waiting(self.cluster.now, leader) for leader in leaders), default="")
        return f"{waiting} {self._why_the_latest_failed()}".strip()

    def _why_the_latest_failed(self) -> str:
        return "" if self._latest is None else why_it_failed(self._latest)

    def _committed_logs(self) -> Iterator[Log]:
        world = self.cluster.world
        yield world.ghosts.committed
        if world.ghosts.wiped:  # after disks were lost, servers may commit other entries than before
            for state in world.servers.values():
                if state.commit_index:
                    first_uncommitted = state.commit_index + 1
                    yield state.log.truncate(first_uncommitted)

    def _may_appear(self) -> bool:
        """Return whether a log or a message contains the command, or it may be waiting where we cannot see it."""
        world = self.cluster.world
        if self.cluster.clients is not None:  # a client may still send it
            return True
        if self._latest is not None and _leader_can_commit(self._latest):
            return True
        if any(map(self._may_hide_it, world.servers.values())):
            return True
        if any(self._is_in(state.log) for state in world.servers.values()):
            return True
        in_flight = (message for message in world.network if isinstance(message, AppendEntries | VoteWithEntries))
        return any(self._has_the_command(entry) for message in in_flight for entry in message.entries)

    def _may_hide_it(self, state: State) -> bool:
        """Return whether a subclass may keep the command in a field of its own. We know the fields of our Paxos."""
        server: Any = self.cluster.world.behaviour
        if not (ServerTraits(server).votes_carry_entries and is_all_ours(server)):
            return bool(state.extra)
        votes = [message.entries for message in state.waiting if isinstance(message, VoteWithEntries)]
        return any(self._has_the_command(entry) for log in (*state.extra["reported"], *votes) for entry in log)

    def _is_in(self, log: Log) -> bool:
        return any(self._has_the_command(entry) for entry in log.after(self._searched))

    def _has_the_command(self, entry: Entry) -> bool:
        return isinstance(entry.value, Command) and entry.value.op == self.op
