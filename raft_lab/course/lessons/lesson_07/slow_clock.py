"""Measure what a leader's slow clock does to its lease."""

from typing import TYPE_CHECKING, NamedTuple

from raft_lab.kube import scenarios
from raft_lab.kube.election.elector import SECOND

if TYPE_CHECKING:
    import pandas as pd


class _Handover(NamedTuple):
    """When the old leader stops working and the next one begins, in seconds after the last renewal of the lease."""

    old_stops_s: float
    next_begins_s: float
    overlap_s: float


def overlap_by_clock(speeds: tuple[float, ...] = (1.0, 0.8, 0.6, 0.4), runs: int = 2) -> "pd.DataFrame":
    """Measure how long two pods work at the same time when the leader has a slow clock and is cut off.

    Args:
        speeds: the speeds of the leader's clock to try. At 0.5, it counts one second while two pass.
        runs: how many runs to make for each speed, with the seeds 0, 1, 2 and so on.

    Returns:
        One row for each speed, with the worst case of its runs. It says when the old leader stops and the next one
        begins, in seconds after the last renewal, and how long both work.

    Example:
        >>> from raft_lab.course import overlap_by_clock
        >>> overlap_by_clock(speeds=(1.0, 0.5), runs=1)["two work for (s)"].to_dict()
        {'1×': 0.0, '0.5×': 6.5}
    """
    import pandas as pd

    rows = {}
    for speed in speeds:
        handovers = [_cut_with_a_slow_clock(speed, seed) for seed in range(runs)]
        rows[f"{speed:g}×"] = {
            "old leader stops after (s)": max(handover.old_stops_s for handover in handovers),
            "next one begins after (s)": min(handover.next_begins_s for handover in handovers),
            "two work for (s)": max(handover.overlap_s for handover in handovers),
        }
    return pd.DataFrame.from_dict(rows, orient="index").rename_axis("leader's clock").round(1)


def _cut_with_a_slow_clock(speed: float, seed: int) -> _Handover:
    electors = scenarios.three_pods(servers=1, seed=seed, restart_after=None, work_every=0)
    electors.run(5)
    old_leader = str(electors.leader)
    electors.set_clock(old_leader, speed=speed)
    electors.run(10)
    renewed_us = electors.leases[-1].us
    electors.cut(old_leader)
    electors.run(15 + 15 / speed)  # the lease of 15 s runs out on a normal clock, and then on the slow one

    # What has not happened by the end of the run counts as happening then.
    works = electors.timeline.intervals("works")
    old_ends_us = (work.end_us or electors.now_us for work in works if work.who == old_leader)
    next_begins_us = (work.begin_us for work in works if work.who != old_leader)
    stops_us = next(old_ends_us, electors.now_us)
    begins_us = next(next_begins_us, electors.now_us)
    return _Handover(
        old_stops_s=(stops_us - renewed_us) / SECOND,
        next_begins_s=(begins_us - renewed_us) / SECOND,
        overlap_s=max(0, stops_us - begins_us) / SECOND,
    )
