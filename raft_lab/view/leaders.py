"""Who led a cluster when, for `cluster.tables.leaders`."""

from collections.abc import Iterable
from typing import NamedTuple

from raft_lab.base.words import names
from raft_lab.sim import Step, World
from raft_lab.sim.cluster.base_cluster import BaseCluster
from raft_lab.sim.leading import can_work, highest_term

_NOBODY = "nobody"


class Period(NamedTuple):
    """A time during which one server led one term, or nobody led. `Tables.leaders` explains the fields."""

    leader: str
    term: int
    from_ms: float
    until_ms: float
    duration_ms: float
    step: int


class _OpenPeriod(NamedTuple):
    """A period as far as it has been read. `led` is its term and its leader, or None if nobody led."""

    led: tuple[int, str] | None
    first: Step
    last: Step
    highest_term: int


def periods_of(cluster: BaseCluster) -> list[Period]:
    """Divide a run into periods, without gaps. The last one ends at the present step."""
    found = cluster._findings(_with_periods)
    ends = [*(period.first for period in found[1:]), found[-1].last]
    periods = []
    for period, end in zip(found, ends, strict=True):
        first = period.first
        term, leader = period.led or (period.highest_term, _NOBODY)
        duration_us = end.schedule.now_us - first.schedule.now_us
        periods.append(Period(leader, term, first.time_ms, end.time_ms, duration_us / 1000, first.id))
    return periods


def _with_periods(found: tuple[_OpenPeriod, ...], steps: Iterable[Step]) -> tuple[_OpenPeriod, ...]:
    """Return the periods after further steps."""
    periods = list(found)
    for step in steps:
        led, term = _term_and_leader(step.world), highest_term(step.world)
        if periods and periods[-1].led == led:
            periods[-1] = _OpenPeriod(led, periods[-1].first, step, max(term, periods[-1].highest_term))
        else:
            periods.append(_OpenPeriod(led, step, step, term))
    return tuple(periods)


def _term_and_leader(world: World) -> tuple[int, str] | None:
    """Return the highest term in which a leader can do its job, and all running leaders of that term, or None."""
    leaders = [state for state in world.servers.values() if state.is_leader and not world.standstill(state.id)]
    term = max((state.current_term for state in leaders if can_work(state, world)), default=None)
    return None if term is None else (term, names([state.id for state in leaders if state.current_term == term]))
