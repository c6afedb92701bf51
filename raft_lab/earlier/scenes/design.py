"""The scenes that only earlier editions of lesson 09 show."""

from raft_lab.check.explore import explore
from raft_lab.course.claims import CLAIMS
from raft_lab.course.scenes.design import _HIGHEST_TERM
from raft_lab.sim import Cluster
from raft_lab.view.lab import Lab

_MAX_STATES = 20_000


class Finding(str):
    """A sentence that a notebook shows without quotation marks."""

    __slots__ = ()

    def __repr__(self) -> str:
        return str(self)


def search_for_a_refutation(claim: int) -> Lab | Finding:
    """Search for a run that refutes claim 9 or 10. Show it in a lab, or say that there is none.

    The numbers are those of earlier versions of the lesson, whose plan had ten claims.

    Args:
        claim: the number of the claim.

    Raises:
        ValueError: if it is another number. The other claims need orders, questions or faults that this search lacks.
    """
    names = {9: "09-refund", 10: "09-settled"}
    if claim not in names:
        raise ValueError(f"this search is for claim 9 or claim 10, not for {claim!r}")
    chosen = CLAIMS[names[claim]]
    cluster: Cluster = chosen.begin()
    report = explore(cluster, until=chosen.is_broken, term=_HIGHEST_TERM, commands=0, heartbeats=1, states=_MAX_STATES)
    if report.found is None:
        if "states" in report.hit:
            return Finding(f"The search gave up after {report.states:,} states. None of them refutes claim {claim}.")
        return Finding(f"The search tried all {report.states:,} states within its limits. None refutes claim {claim}.")
    for action in report.found.actions:
        cluster.perform(action)
    title = f"The search refutes claim {claim} in {len(report.found.actions)} steps"
    return cluster.lab(title=title, show="logs")
