"""Put a verdict into a notebook's cell: its card, at most one lab, and what needs the whole width.

The card is always an output of its own, because the grader reads it, and because a notebook may be opened where no
widget works. A lab gets a copy, and hides that output while it is there; see `view/static/lab/verdict.js`.
"""

from typing import TYPE_CHECKING, Any

from raft_lab.course.exercises.feedback.card import banner_of, card_for_lab, card_of
from raft_lab.course.exercises.feedback.listing import listing_as_html
from raft_lab.guard.printing import silence

if TYPE_CHECKING:
    from raft_lab.course.exercises.verdict import Verdict


def display_verdict(verdict: "Verdict") -> None:
    """Display all of a verdict's outputs."""
    from IPython.display import display

    display({"text/html": card_of(verdict), "text/plain": str(verdict)}, raw=True)  # type: ignore[no-untyped-call]
    with silence():
        lab = _lab_of(verdict)
    if lab is not None:
        display(lab)  # type: ignore[no-untyped-call]
    if appendix := appendix_of(verdict):
        display({"text/html": appendix, "text/plain": ""}, raw=True)  # type: ignore[no-untyped-call]


def appendix_of(verdict: "Verdict") -> str:
    """Return the HTML that comes after the card and its lab."""
    shown = verdict._shown
    listing = "" if shown.has_a_run else listing_as_html(verdict._title_of_code(), verdict.code)
    return listing + shown.in_the_file.fold + shown.way_out + verdict._instructions()


def _lab_of(verdict: "Verdict") -> object:
    """Return the widget with a verdict's run, or None."""
    lab: Any = verdict._shown.widget
    if (cluster := verdict._shown.cluster) is not None:
        from raft_lab.course.exercises.feedback.first_step import open_at_code  # the site loads workbenches later

        open_at_code(cluster)
        lab = cluster.lab(show="code")
        if not verdict.picture:  # that needs too much height, so its card stays above the workbench
            lab.options = {**lab.options, "banner": banner_of(verdict)}
    elif hasattr(lab, "run"):  # the workbench of programs; other milestones show a chart
        lab.data = {**lab.data, "banner": banner_of(verdict)}
    elif lab is None and verdict.counterexample is not None:
        lab = verdict.counterexample.cluster().lab(show=(*verdict.show, "clock"))  # verdicts name steps by number
        lab.options = {**lab.options, "verdict": card_for_lab(verdict)}
    return lab
