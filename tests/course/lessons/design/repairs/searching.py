"""What the searches of lesson 09's repairs share.

Each test file models one repair, Theo's design, and repairs that only sound right. The same search attacks them all.
Clients are no part of a searched world, so the models keep what a client remembers in a server's durable fields.
"""

from collections.abc import Callable

import nbformat

from lessons.cells import LESSONS
from raft_lab import Cluster, explore
from raft_lab.sim import World

Condition = Callable[[World], bool]


def corrected_plan() -> str:
    """Return the text of the lesson, which states each repair after its claim."""
    (lesson,) = (path for path in LESSONS if path.name.startswith("09"))
    return "\n".join(cell.source for cell in nbformat.read(lesson, as_version=4).cells)


def can_happen(start: Cluster, event: Condition, *, passing: Condition, **bounds: int) -> bool:
    """Return whether a run within the bounds leads to an event. Before it says no, the search must have tried them all.

    Args:
        start: where the runs begin.
        event: what to look for, usually a harm.
        passing: what a search that finds nothing must have reached. A design that never acts also does no harm.
        **bounds: the bounds, as in `explore`.
    """
    limits = {"commands": 0, "log": 9, "depth": 200, "states": 400_000, "single_steps": False, **bounds}
    report = explore(start, until=event, reach={"passing": passing}, invariants=["Election Safety"], **limits)
    assert not report.failure, report
    assert report.counterexample is None, report
    assert not report.interrupted, report
    if report.found is not None:
        return True
    assert not report.hit & {"depth", "states"}, report
    assert report.reached["passing"], report
    return False
