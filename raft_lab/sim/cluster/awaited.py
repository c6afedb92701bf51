"""What all goals of `run_until` have in common."""

from collections.abc import Iterator
from typing import Any

from raft_lab.raft import Rejected
from raft_lab.sim import actions
from raft_lab.sim.arguments import shown
from raft_lab.sim.cluster.handles import Proposal
from raft_lab.sim.cluster.simulation import Simulation
from raft_lab.sim.leading import highest_term
from raft_lab.sim.narration.stuck import why_stuck
from raft_lab.sim.tape import Step

NEEDS_A_CHANGE = "this will not happen until you change something."
_FAILURES = {"lost": "another entry was committed in its place", "rejected": "the server refused it"}
_ELECTIONS_IN_A_LULL = 10


class Awaited:
    """Something to wait for in a cluster."""

    def __init__(self, cluster: Simulation) -> None:
        self.cluster = cluster

    def is_reached(self) -> bool:
        """Return whether the waiting is over."""
        raise NotImplementedError

    def why_failed(self) -> str:
        """Return why the awaited request has ended badly, or ''. That is an error even with a time limit."""
        return ""

    def why_hopeless(self, steps_taken: int) -> str:
        """Return why further steps are of no use, or '' if they may be."""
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


class Lull:
    """Notices when no new term has begun for as long as many elections would take."""

    def __init__(self, start: Step) -> None:
        self._long_us = _ELECTIONS_IN_A_LULL * longest_election_us(start)
        self._term = highest_term(start.world)
        self._since_us = start.schedule.now_us

    def is_long_at(self, step: Step) -> bool:
        """Note the next step, and return whether the lull has lasted that long."""
        term, now_us = highest_term(step.world), step.schedule.now_us
        if term != self._term:
            self._term, self._since_us = term, now_us
        return now_us - self._since_us > self._long_us


def longest_election_us(step: Step) -> int:
    """Return about how long it can take until a timer has run out, and the vote requests have arrived."""
    timing = step.schedule.timing
    timeout_us = max(timing.lasts(name, max(timing.election_timeout_us)) for name in step.world.servers)
    return timeout_us + max(*timing.latency_us, *step.schedule.latencies.values())


def latest_proposals(cluster: Simulation, op: Any = None) -> Iterator[Proposal]:
    """Yield the proposals of this run, the latest first. With `op`, yield only those of that command."""
    for step in reversed(cluster._path):
        if isinstance(step.action, actions.Propose) and op in (None, step.action.op):
            yield Proposal(cluster, step, step.action.server, step.action.op)
        elif isinstance(step.action, actions.Reconfigure) and op is None:
            yield Proposal(cluster, step, step.action.server, "new configuration")


def why_it_failed(proposal: Proposal) -> str:
    """Return why a proposal will never be committed, or ''."""
    status = proposal.status
    if status not in _FAILURES:
        return ""
    cause = _FAILURES[status]
    if isinstance(proposal.reply, Rejected) and proposal.reply.reason:
        cause = f"{cause} ({proposal.reply.reason})"
    return (
        f"If you are waiting for {shown(proposal.op)} from step {proposal.step.id}, more steps will not help. "
        f"Its status is {status!r}: {cause}."
    )
