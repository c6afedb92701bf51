"""A picture of a search: the states that it reached with each further step, and the run that it found."""

from raft_lab import Cluster, explore
from raft_lab.check.explore import Report
from raft_lab.course.lessons.breaking.pictures.film import as_text, film_and_tape
from raft_lab.sim.shop.promises import TWO_TICKETS
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture

_STATES_OF_SECOND_SEARCH = 20_000


def _gave_up(report: Report) -> bool:
    return report.counterexample is None and bool(report.interrupted or report.hit & {"depth", "states"})


def _headline(report: Report) -> str:
    tried = f"{report.states:,} states"
    if found := report.counterexample:
        invariant = found.violation.invariant
        result = "sells a seat twice" if invariant == TWO_TICKETS else f"breaks {invariant}"
        return f"After {tried}, the search finds a run that {result} in {len(found.actions)} steps."
    if _gave_up(report):
        return f"The search gave up after {tried}, only {report.depth} steps deep."
    return f"The search visited {tried}, and found nothing."


def _continued_to_harm(cluster: Cluster) -> Cluster:
    """Play on until a seat is sold twice, if a short search without new elections finds a way."""
    if cluster.world.is_shop:
        term = max(state.current_term for state in cluster.world.servers.values())
        harm = explore(cluster, invariants=[TWO_TICKETS], term=term, states=_STATES_OF_SECOND_SEARCH).counterexample
        for action in harm.actions if harm else ():
            cluster.perform(action)
    return cluster


def chart(report: Report) -> Picture | Report:
    """Draw how a search has grown with each step, and show its counterexample with the customers whom it cheats.

    Args:
        report: what `explore` has returned.

    Returns:
        A picture that works without a kernel. It has the `report`, a `headline`, the number of new states at each
        depth (`levels`), whether the search `gave_up`, and the words for each step of the counterexample (`film`).
        A report of anything else, such as a handler's error, is returned as it is.
    """
    if report.failure or report.found or report.difference:
        return report
    search: Json = {
        "headline": _headline(report),
        "levels": list(report.levels),
        "gave_up": _gave_up(report),
        "film": [],
    }
    if report.counterexample:
        search |= film_and_tape(_continued_to_harm(report.counterexample._revealing(False).cluster()))
    text = f"{search['headline']}\n{as_text(search['film'])}".strip()
    return Picture("course/lessons/breaking/static/searches/search.js", search, text, report=report)
