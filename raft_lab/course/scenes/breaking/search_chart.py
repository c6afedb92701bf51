"""A picture of a search: the situations that it reached with each further step, and the run that it found."""

import traitlets

from raft_lab import Cluster, explore
from raft_lab.check.explore import Report
from raft_lab.course.scenes.breaking.film import STYLES, as_text, film_until
from raft_lab.sim.shop.harms import TWO_TICKETS
from raft_lab.view.assets import Script
from raft_lab.view.widget import Widget

_STATES_OF_SECOND_SEARCH = 20_000


class SearchChart(Widget):
    """A report of `explore` as a picture. It works without a kernel.

    Attributes:
        report: the report.
        headline: what came of the search.
        levels: how many situations the search first reached after 0, 1, 2 and more steps.
        gave_up: whether the search stopped before it had tried every run within its bounds.
        film: the counterexample, if there is one. Where possible, it goes on until a seat is sold twice.
    """

    _esm = Script("searches/search.js")
    _css = STYLES
    headline = traitlets.Unicode().tag(sync=True)
    levels = traitlets.List(traitlets.Int()).tag(sync=True)
    gave_up = traitlets.Bool().tag(sync=True)
    film = traitlets.List(traitlets.Dict()).tag(sync=True)

    def __init__(self, report: Report) -> None:
        found = report.counterexample
        super().__init__(
            headline=_headline(report),
            levels=list(report.levels),
            gave_up=_gave_up(report),
            film=film_until(_continued_to_harm(found.cluster()).now) if found else [],
        )
        self.report = report

    def _draw(self) -> dict[str, str]:
        return {"text/plain": f"{self.headline}\n{as_text(self.film)}".strip()}


def _gave_up(report: Report) -> bool:
    return report.counterexample is None and bool(report.interrupted or report.hit & {"depth", "states"})


def _headline(report: Report) -> str:
    tried = f"{report.states:,} situations"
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


def chart(report: Report) -> SearchChart | Report:
    """Draw how a search has grown with each step, and show its counterexample with the customers whom it cheats.

    A report of anything else, such as a handler's error, is returned as it is.

    Args:
        report: what `explore` has returned.
    """
    if report.failure or report.found or report.difference:
        return report
    return SearchChart(report)
