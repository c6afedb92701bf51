"""The history of an election among pods, as a pandas DataFrame."""

from bisect import bisect_right
from typing import TYPE_CHECKING

from raft_lab.base.guesses import guides_guesses
from raft_lab.base.words import names
from raft_lab.kube.pods.state import PodState
from raft_lab.kube.pods.timeline import WORKS, Interval
from raft_lab.sim import ActionRefused
from raft_lab.view.leaders import Period

if TYPE_CHECKING:
    import pandas as pd


@guides_guesses()
class PodTables:
    """`electors.tables`: the election up to the present step, for pandas.

    Args:
        electors: the pods to describe.
    """

    def __init__(self, electors: PodState) -> None:
        self._electors = electors

    def __repr__(self) -> str:
        return "electors.tables.leaders has one row per period in which the same pods worked."

    @property
    def leaders(self) -> "pd.DataFrame":
        """One row per period in which the same pods did the leader's work. It has the columns of a cluster's table.

        `leader` is a pod's name, or "nobody". If two pods worked at once, it names both, as in "pod-c and pod-a".
        A paused pod does not work, although `electors.leader` may still name it.

        Kubernetes has no terms, so `term` counts the lease's holders, from 1. For two pods, it is the later one's
        number, and for "nobody" that of the latest holder. `step` is the cluster's last step at `from_ms`. The last
        period is not over yet: its `until_ms` is the present time.

        Example:
            >>> from raft_lab import Electors
            >>> electors = Electors(3)
            >>> electors.pause("pod-a", seconds=25)
            >>> electors.run(seconds=40)
            >>> list(electors.tables.leaders.leader)
            ['nobody', 'pod-a', 'nobody', 'pod-c', 'pod-c and pod-a', 'pod-c']
        """
        import pandas as pd  # it takes long to load

        from raft_lab.view.data_frames import as_written

        return as_written(pd.DataFrame(_periods(self._electors), columns=list(Period._fields)))


def _periods(electors: PodState) -> list[Period]:
    """Divide the run at each time at which a pod began or ended its work."""
    history = electors.cluster.history
    if history[0].deleted_before:
        raise ActionRefused(
            "the beginning of this run was deleted, so this table would lack rows: use electors.timeline"
        )
    first_us = history[0].schedule.now_us
    work = electors.timeline.intervals(WORKS)
    changes_us = {us for interval in work for us in (interval.begin_us, interval.end_us) if us and us > first_us}
    beginnings: list[tuple[int, list[str]]] = []
    for us in (first_us, *sorted(changes_us)):
        workers = [interval.who for interval in work if _includes(interval, us)]
        if not beginnings or workers != beginnings[-1][1]:
            beginnings.append((us, workers))

    ends_us = [*(us for us, _ in beginnings[1:]), electors.now_us]
    periods = []
    for (begin_us, workers), end_us in zip(beginnings, ends_us, strict=True):
        step = history[bisect_right(history, begin_us, key=lambda step: step.schedule.now_us) - 1]
        times_ms = (begin_us / 1000, end_us / 1000, (end_us - begin_us) / 1000)
        periods.append(Period(names(workers) or "nobody", _term(electors, workers, begin_us), *times_ms, step.id))
    return periods


def _includes(interval: Interval, us: int) -> bool:
    return interval.begin_us <= us and (interval.end_us is None or us < interval.end_us)


def _term(electors: PodState, workers: list[str], us: int) -> int:
    """Count the lease's holders up to the latest of these pods at this time. Without any pods, count them all."""
    identities = [electors[name].identity for name in workers]
    holder, holders, term = "", 0, 0
    for version in electors.leases:
        if version.us > us:
            break
        previous, holder = holder, version.record.holder_identity if version.record else ""
        if holder and holder != previous:
            holders += 1
        if not workers or version.writer in workers or holder in identities:
            term = holders
    return term
