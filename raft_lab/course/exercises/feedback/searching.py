"""Search from several starting points, one after the other."""

from collections.abc import Iterable, Iterator
from typing import Any

from raft_lab.check.explore import Report, explore
from raft_lab.check.search.moves import Bounds
from raft_lab.sim import Cluster


def explore_from(starts: Iterable[tuple[Cluster, Bounds]], **options: Any) -> Iterator[Report]:
    """Explore from one start after another, until a search finds something. That is then the last report.

    Args:
        starts: the clusters to begin with, each with the bounds of its search.
        **options: more arguments for `explore`.

    Raises:
        KeyboardInterrupt: a search was interrupted. Its report would look like that of a search that found nothing.
    """
    for cluster, bounds in starts:
        report = explore(cluster, bounds=bounds, single_steps=False, **options)
        if report.interrupted:
            raise KeyboardInterrupt
        yield report
        if report.counterexample or report.failure or report.found:
            return
