"""What `run_until` can wait for, and how it notices that waiting is of no use."""

from collections.abc import Callable, Collection, Iterator
from typing import Any

from raft_lab.base.authorship import is_all_ours
from raft_lab.raft import AppendEntries, Command, Entry, Log, State
from raft_lab.raft.messages import VoteWithEntries
from raft_lab.sim import actions
from raft_lab.sim.arguments import shown
from raft_lab.sim.cluster.handles import Proposal
from raft_lab.sim.cluster.simulation import Simulation
from raft_lab.sim.narration.stuck import why_stuck, why_waiting
from raft_lab.sim.questions import condition_of
from raft_lab.sim.traits import ServerTraits

_NEEDS_A_CHANGE = "this will not happen until you change something."
_SEARCH_LOGS_EVERY = 100  # steps
_RECENT_PROPOSALS = 20  # each status takes a walk through the whole run
_FAILURES = {"lost": "another entry was committed in its place", "rejected": "the server refused it"}


def goal_of(cluster: Simulation, condition: Any, leader: Any, committed: Any) -> "Awaited":
    """Check the arguments of `run_until`, and return what they ask for."""
    given = [argument for argument in (condition, leader, committed) if argument is not None]
    if len(given) != 1:
        raise ValueError(
            "run_until waits for one thing: a function of the cluster, leader=… or committed=…. "
            "For example: run_until(leader=True)"
        )
    if condition is not None:
        return _Condition(cluster, condition_of(condition, cluster, "cluster", "cluster['S1'].commit_index >= 2"))
    if committed is not None:
        return _Committed(cluster, committed)
    if leader is False:
        return _Condition(cluster, lambda: cluster.leader is None)
    if leader is True:
        return _Led(cluster, name=None)
    if isinstance(leader, str):
        return _Led(cluster, cluster.world.server(leader).id)
    raise ValueError(f"leader is True, False or a server's name, not {leader!r}"[:200])


class Awaited:
    """Something to wait for in a cluster."""

    def __init__(self, cluster: Simulation) -> None:
        self.cluster = cluster

    def is_reached(self) -> bool:
        """Return whether the waiting is over."""
        raise NotImplementedError

    def why_hopeless(self, steps_taken: int) -> str:
        """Return why no number of further steps will reach the goal, or '' if that is not certain."""
        return ""

    def why_late(self) -> str:
        """Return a likely reason why the goal was not reached in time, or ''."""
        return ""

    def _why_stuck(self) -> str:
        """Return why the cluster makes no progress, or ''."""
        # The check takes half as long as a step. So skip it after deliveries, which are most of the steps.
        if isinstance(self.cluster.now.action, actions.Deliver):
            return ""
        return why_stuck(self.cluster.now)

    def _why_a_command_failed(self, op: Any = None) -> str:
        """Return why a recent proposal will never be committed, or ''. With `op`, only the last one of it counts."""
        proposals = [
            Proposal(self.cluster, step, step.action.server, step.action.op)
            for step in self.cluster.now.path()
            if isinstance(step.action, actions.Propose) and op in (None, step.action.op)
        ]
        count = _RECENT_PROPOSALS if op is None else 1
        for proposal in reversed(proposals[-count:]):
            if (status := proposal.status) in _FAILURES:
                return (
                    f"If you are waiting for {shown(proposal.op)} from step {proposal.step.id}, more steps will not "
                    f"help. Its status is {status!r}: {_FAILURES[status]}."
                )
        return ""


class _Condition(Awaited):
    """A function returns True. We cannot tell whether it ever will."""

    def __init__(self, cluster: Simulation, holds: Callable[[], bool]) -> None:
        super().__init__(cluster)
        self.holds = holds

    def is_reached(self) -> bool:
        return self.holds()

    def why_late(self) -> str:
        return self._why_a_command_failed()


class _Led(Awaited):
    """A server leads, and a quorum knows it. `name` is the server that should lead, or None for any."""

    def __init__(self, cluster: Simulation, name: str | None) -> None:
        super().__init__(cluster)
        self.name = name

    def is_reached(self) -> bool:
        leader = self.cluster.leader
        if leader is None or self.name not in (None, leader):
            return False
        leader_state = self.cluster.world.servers[leader]
        term = leader_state.current_term
        servers = self.cluster.world.servers.values()
        followers = [state.id for state in servers if state.current_term == term and state.leader_id == leader]
        return self._is_a_quorum(followers, leader_state)

    def why_hopeless(self, steps_taken: int) -> str:
        leader = self.cluster.leader
        if leader is None:
            why = self._why_stuck()
            return f"{_NEEDS_A_CHANGE} {why}" if why else ""
        if self._is_a_quorum_running():
            return ""  # they may still hear of this leader, or elect another
        why = self._why_stuck()
        quorum = "majority" if ServerTraits(self.cluster.world.behaviour).quorums.are_majorities else "quorum"
        return f"{_NEEDS_A_CHANGE} {leader} leads, but no {quorum} knows it. {why}" if why else ""

    def why_late(self) -> str:
        if self.name is None or self.cluster.leader is None:
            return ""
        return f"{self.cluster.leader} leads, and can hand over: cluster.transfer_leadership({self.name!r})"

    def _is_a_quorum_running(self) -> bool:
        world = self.cluster.world
        running = [name for name in world.servers if not world.standstill(name)]
        return any(self._is_a_quorum(running, world.servers[name]) for name in running)

    def _is_a_quorum(self, names: Collection[str], seen_by: State) -> bool:
        """Return whether these servers are a quorum. With flexible quorums, the smaller one is enough."""
        quorums = ServerTraits(self.cluster.world.behaviour).quorums
        return quorums.can_elect(seen_by.configuration, names) or quorums.can_commit(seen_by.configuration, names)


class _Committed(Awaited):
    """An entry with the command `op` is committed."""

    def __init__(self, cluster: Simulation, op: Any) -> None:
        super().__init__(cluster)
        if not isinstance(op, ServerTraits(cluster.world.behaviour).command_types):
            raise ValueError(
                f"committed is the command itself, such as 'set x 1', not {shown(op)}. "
                "To wait for a proposal, use run_until(lambda: proposal.status == 'committed')"
            )
        self.op = op

    def is_reached(self) -> bool:
        return any(self._is_in(log) for log in self._committed_logs())

    def why_hopeless(self, steps_taken: int) -> str:
        if why := self._why_stuck():
            return f"{_NEEDS_A_CHANGE} {why}"
        if steps_taken % _SEARCH_LOGS_EVERY == 0 and not self._may_appear():
            return f"no server has the command {self.op!r}: propose it, or check its spelling"
        return ""

    def why_late(self) -> str:
        leaders = [state for state in self.cluster.world.servers.values() if state.is_leader]
        # Any reason will do. `max` of texts gives one that is not empty, if there is one.
        waiting = max((why_waiting(self.cluster.now, leader) for leader in leaders), default="")
        return f"{waiting} {self._why_a_command_failed(self.op)}".strip()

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
        return any(self._has_the_command(entry) for _, entry in log)

    def _has_the_command(self, entry: Entry) -> bool:
        return isinstance(entry.value, Command) and entry.value.op == self.op
