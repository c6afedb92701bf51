"""A picture of random runs that fills while they are made, and then shows the run that went wrong."""

import time
from collections.abc import Iterable

from IPython.display import display

from raft_lab.base.errors import RaftLabError
from raft_lab.check.fuzz.report import FuzzReport
from raft_lab.course.lessons.breaking.pictures.film import as_text, film_and_tape
from raft_lab.view.widget import Picture

_UPDATE_EVERY_S = 0.25  # a message for each run would keep the browser busier than the kernel


class FuzzChart(Picture):
    """Reports of `fuzz` as a picture, with a tile for each run.

    Attributes:
        runs: how many runs have been made so far.
        is_over: whether no more runs will be made.
        actions: how many steps the run that went wrong had before it was shortened.
        film: the words for each step of the shortened run. It is empty if no run has gone wrong.
    """

    def __init__(self) -> None:
        campaign = {"runs": 0, "is_over": False, "actions": 0, "film": []}
        super().__init__(
            "course/lessons/breaking/static/searches/fuzz.js",
            campaign,
            "The random runs appear here while they are made.",
        )

    def follow(self, reports: Iterable[FuzzReport]) -> None:
        """Count the runs of each report as it arrives, until one has gone wrong or the reader interrupts."""
        runs = 0
        shown_s = time.monotonic()
        try:
            for report in reports:
                if report.failure:
                    raise RaftLabError(report.summary())
                runs += report.runs
                if time.monotonic() - shown_s > _UPDATE_EVERY_S:
                    self._update(runs=runs)
                    shown_s = time.monotonic()
                if report._has_noticed or report.interrupted:
                    self._show_finding(report, runs)
                    break
        finally:
            self._update(runs=runs, is_over=True)

    def _show_finding(self, report: FuzzReport, runs: int) -> None:
        for finding in report.findings:
            if finding.counterexample:
                self._update(
                    runs=runs,
                    actions=finding.actions,
                    **film_and_tape(finding.counterexample._revealing(False).cluster()),
                )
                return

    def _update(self, **changes: object) -> None:
        self.data = {**self.data, **changes}

    def _draw(self) -> dict[str, str]:
        if self.film:
            return {"text/plain": f"Random run {self.runs} went wrong. In short:\n{as_text(self.film)}"}
        if self.is_over:
            return {"text/plain": f"None of {self.runs} random runs went wrong."}
        return super()._draw()


def watch(reports: Iterable[FuzzReport]) -> None:
    """Show random runs while they are made, and stop at the first that goes wrong.

    Args:
        reports: what `fuzz` returns, for one seed at a time. With a generator, each run appears as soon as it ends.

    Raises:
        RaftLabError: if `fuzz` could not make its runs.
    """
    picture = FuzzChart()
    display(picture)  # type: ignore[no-untyped-call]
    picture.follow(reports)
