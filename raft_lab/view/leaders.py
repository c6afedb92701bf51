"""Who led a cluster when, for `cluster.tables.leaders`."""

from collections.abc import Sequence
from itertools import groupby
from typing import NamedTuple

from raft_lab.raft import State
from raft_lab.sim import Step, World
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.traits import ServerTraits

_NOBODY = "nobody"


class Period(NamedTuple):
    """A time during which one server led one term, or nobody led. `Tables.leaders` explains the fields."""

    leader: str
    term: int
    from_ms: float
    until_ms: float
    duration_ms: float
    step: int


def periods_of(history: Sequence[Step]) -> list[Period]:
    """Divide a run into periods, without gaps. The last one ends at the last step."""
    groups = [(led, list(steps)) for led, steps in groupby(history, key=lambda step: _term_and_leader(step.world))]
    ends = [*(steps[0] for _, steps in groups[1:]), history[-1]]
    periods = []
    for (led, steps), end in zip(groups, ends, strict=True):
        first = steps[0]
        highest_term = max(state.current_term for step in steps for state in step.world.servers.values())
        term, leader = led or (highest_term, _NOBODY)
        duration_us = end.schedule.now_us - first.schedule.now_us
        periods.append(Period(leader, term, first.time_ms, end.time_ms, duration_us / 1000, first.id))
    return periods


def _term_and_leader(world: World) -> tuple[int, str] | None:
    """Return the newest leader that can do its job, after its term, or None if there is none."""
    leaders = [state for state in world.servers.values() if state.is_leader and _can_work(state, world)]
    return max(((state.current_term, state.id) for state in leaders), default=None)


def _can_work(leader: State, world: World) -> bool:
    """Return whether a leader runs, and is connected to enough servers that still accept its term."""
    if world.standstill(leader.id):
        return False
    if has_backup(world.behaviour):  # a primary needs no majority
        return True
    supporters = []
    for name, state in world.servers.items():
        is_connected = world.cuts.isdisjoint({(leader.id, name), (name, leader.id)})
        if is_connected and state.current_term <= leader.current_term and not world.standstill(name):
            supporters.append(name)
    return ServerTraits(world.behaviour).quorums.can_commit(leader.configuration, supporters)
