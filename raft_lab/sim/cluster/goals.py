"""What `run_until` can wait for, and how it notices that waiting is of no use."""

import contextlib
import itertools
from collections.abc import Callable
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import inflected, names
from raft_lab.raft.messages import is_of_kind
from raft_lab.raft.own_messages import USUAL_KINDS
from raft_lab.sim.cluster.awaited import NEEDS_A_CHANGE, Awaited, Lull, latest_proposals, why_it_failed
from raft_lab.sim.cluster.handles import Handle
from raft_lab.sim.cluster.request_goals import CommandCommitted, end_of
from raft_lab.sim.cluster.simulation import Simulation
from raft_lab.sim.floods import STEPS_BETWEEN_CHECKS, stop_at_a_flood
from raft_lab.sim.leading import can_work, is_a_quorum, is_known, newest_leader
from raft_lab.sim.own_quorums import quorums_in
from raft_lab.sim.questions import condition_of

_A_CONDITION = "cluster['S1'].commit_index >= 2"  # for errors
_RECENT_PROPOSALS = 20  # the status of each can take a walk through the rest of the run
_MAX_STEPS_AHEAD = 10_000


def goal_of(cluster: Simulation, condition: Any, leader: Any, committed: Any) -> Awaited:
    """Check the arguments of `run_until`, and return what they ask for."""
    given = [argument for argument in (condition, leader, committed) if argument is not None]
    if len(given) != 1:
        raise ValueError(
            "run_until waits for one thing: a request, a function of the cluster, leader=… or committed=…. "
            "For example: run_until(leader=True), or run_until(cluster.propose('set x 1'))"
        )
    if isinstance(condition, Handle):
        return end_of(condition, cluster)
    if isinstance(condition, list | tuple) and any(isinstance(item, Handle) for item in condition):
        raise ValueError("run_until waits for one request at a time: for write in writes: cluster.run_until(write)")
    if isinstance(condition, str):
        if condition not in USUAL_KINDS:
            raise ValueError(
                f"run_until waits for a kind of message ({', '.join(USUAL_KINDS)}) or a function, "
                f"not {condition!r:.60}. For example: run_until(lambda cluster: {_A_CONDITION})"
            )
        return _Condition(cluster, lambda: any(is_of_kind(message, condition) for message in cluster.messages))
    if condition is not None:
        return _Condition(cluster, condition_of(condition, cluster, "cluster", _A_CONDITION))
    if committed is not None:
        return CommandCommitted(cluster, committed)
    if leader is False:
        return _Condition(cluster, lambda: not cluster.leaders)
    if leader is True:
        return _Led(cluster, name=None)
    if isinstance(leader, str):
        return _Led(cluster, cluster.world.server(leader).id)
    raise ValueError(f"leader is True, False or a server's name, not {leader!r}"[:200])


class _Condition(Awaited):
    """A function returns True. We cannot tell whether it ever will."""

    def __init__(self, cluster: Simulation, holds: Callable[[], bool]) -> None:
        super().__init__(cluster)
        self.holds = holds

    def is_reached(self) -> bool:
        return self.holds()

    def why_late(self) -> str:
        recent = itertools.islice(latest_proposals(self.cluster), _RECENT_PROPOSALS)
        return next(filter(None, map(why_it_failed, recent)), "")


class _Led(Awaited):
    """A server leads, and a quorum knows it. `name` is the server that should lead, or None for any.

    If any leader will do, one that is cut off counts only if the others are not going to replace it. If a broken
    Raft has several leaders of one term, the named one counts at once, because a quorum may never settle on it.
    """

    def __init__(self, cluster: Simulation, name: str | None) -> None:
        super().__init__(cluster)
        self.name = name
        self._successor_us: int | None = None  # when a leader that can work is expected

    def is_reached(self) -> bool:
        world, leaders = self.cluster.world, self.cluster.leaders
        if len(leaders) > 1 and self.name in leaders:
            return True
        wanted = (world.servers[name] for name in leaders if self.name in (None, name))
        leader = next((state for state in wanted if is_known(state, world)), None)
        if leader is None:
            return False
        if self.name is not None or can_work(leader, world):
            return True
        if self._successor_us is None or self._successor_us < self.cluster.schedule.now_us:
            self._successor_us = self._foresee_successor()
        return self._successor_us is None

    def _foresee_successor(self) -> int | None:
        """Return when there will be a leader that can work, or None if none is in sight.

        The links alone do not tell. For example, followers that still hear a leader never replace it, unless a rule
        makes it step down. So let the servers go on beside the tape.
        """
        step = self.cluster.now
        if step.world._obstacle_to_election():
            return None
        lull = Lull(step)
        with contextlib.suppress(RaftLabError):  # the real run should get to a failure or a flood, and report it
            for steps_ahead in itertools.count():
                due = step.schedule.next(step.world)
                if due is None or lull.is_long_at(step) or steps_ahead == _MAX_STEPS_AHEAD:
                    return None
                if step.id % STEPS_BETWEEN_CHECKS == 0:
                    stop_at_a_flood(step)
                now_us = max(due.at_us, step.schedule.now_us)
                step = self.cluster._after(step, due.action, timed=True, now_us=now_us, number=step.id + 1)
                leader = newest_leader(step.world)
                if leader is not None and can_work(leader, step.world):
                    break
        return step.schedule.now_us

    def why_hopeless(self, steps_taken: int) -> str:
        leaders = self.cluster.leaders
        if not leaders:
            why = self._why_stuck()
            return f"{NEEDS_A_CHANGE} {why}" if why else ""
        if self._is_a_quorum_running():
            return ""  # they may still hear of this leader, or elect another
        why = self._why_stuck()
        quorum = "majority" if quorums_in(self.cluster.world).are_majorities else "quorum"
        verb = inflected(len(leaders), "leads", "lead")
        return f"{NEEDS_A_CHANGE} {names(leaders)} {verb}, but no {quorum} knows it. {why}" if why else ""

    def why_late(self) -> str:
        if self.name is None or len(self.cluster.leaders) != 1:
            return ""
        return f"{self.cluster.leader} leads, and can hand over: cluster.transfer_leadership({self.name!r})"

    def _is_a_quorum_running(self) -> bool:
        world = self.cluster.world
        running = [name for name in world.servers if not world.standstill(name)]
        return any(is_a_quorum(running, world.servers[name], world) for name in running)
