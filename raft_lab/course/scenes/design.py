"""The scenes of lesson 09. The labs of the single claims come from `raft_lab.course.review`."""

from raft_lab.check.explore import explore
from raft_lab.course.claims import CLAIMS
from raft_lab.course.questions import question
from raft_lab.earlier.names import earlier_scenes
from raft_lab.sim import Cluster
from raft_lab.view.lab import Lab
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture

__getattr__ = earlier_scenes(__name__)

_HIGHEST_TERM = 3


def rent_servers() -> Picture:
    """Let you spread servers over three cities, and show what a power failure in each does to the shop."""
    servers = {"Frankfurt": 3, "London": 2, "Dublin": 0}
    text = f"Spread servers over {', '.join(servers)}, so that any one city can lose power."
    return Picture("pictures/cities/cities.js", {"servers": servers}, text)


def theo_asks_how_long_to_wait() -> Lab:
    """S1 has crashed with the only copy of Ben's order, and S2 leads. Ask when that entry can no longer come back."""
    cluster: Cluster = CLAIMS["09-refund"].begin()
    return cluster.lab(ask=question("09-dead"), show="logs")


def search_for_attacks() -> Picture:
    """Search for a run that commits Ben's old entry, from two different moments on. Show the states as dots."""
    searches = [
        _search("09-refund", "Ben's entry is dead once S2 is elected."),
        _search("09-settled", "Ben's entry is dead once S2 has committed its no-op."),
    ]
    lines = ("“{claim}” {headline} {reason}".format(**search) for search in searches)
    return Picture("pictures/searches/attacks.js", {"searches": searches}, "\n".join(lines))


def _search(name: str, words: str) -> Json:
    """Try to refute a claim, and describe the result. Without heartbeats, there are few enough states to try all."""
    claim = CLAIMS[name]
    report = explore(claim.begin(), until=claim.is_broken, term=_HIGHEST_TERM, commands=0, heartbeats=0)
    if report.found:
        headline = f"Refuted after {report.states:,} states."
        reason = f"In {len(report.found.actions)} steps, S1 returns, wins, and charges Ben for his “failed” order."
    else:
        headline = f"None of {report.states:,} states refutes it."
        reason = "Within its limits, the search has tried them all."
    return {
        "claim": words,
        "states": report.states,
        "levels": list(report.levels),
        "is_refuted": report.found is not None,
        "headline": headline,
        "reason": reason,
    }
