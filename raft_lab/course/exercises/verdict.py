"""The result of a check."""

from dataclasses import field
from html import escape

from raft_lab.base.values import Value
from raft_lab.check.counterexample import Counterexample
from raft_lab.compare.differences import Difference
from raft_lab.course.exercises.record import Record

# The layers of a check, in order
SITUATIONS = "small situations"
EXPLORATION = "exploration"
WALKS = "random walks"

_PARTS_OF_THE_LAB = ("logs", "commands", "network", "clock")  # verdicts name steps by the numbers that the clock shows


class Verdict(Value):
    """The result of a check. A notebook displays it together with the run that breaks the answer, ready to play.

    Attributes:
        passed: whether the answer is right, as far as the check has looked.
        summary: the verdict in one sentence.
        difference: the smallest situation in which the answer differs from the rule, if any.
        counterexample: the shortest run in which it breaks a property, if any.
        looked: how much the check has tried.
        points: how many points the answer earns.
        layer: the layer of the check that found the mistake: "small situations", "exploration" or "random walks". It
            is '' if the answer is right or could not be checked.
        states: how many situations, states or actions that layer had tried by then.
        advice: what a student must do to hand the answer in, or ''.
        record: in a notebook, the answer that earned the points, as it is saved in the output for the grader.

    Example:
        >>> from raft_lab.course import MAY_WRITE
        >>> verdict = MAY_WRITE.check(lambda seen, token: (True, seen))
        >>> verdict.passed, verdict.points, verdict.layer
        (False, 0.0, 'small situations')
    """

    passed: bool
    summary: str
    difference: Difference | None = None
    counterexample: Counterexample | None = None
    looked: str = ""
    points: float = 0.0
    layer: str = ""
    states: int = 0
    advice: str = field(default="", compare=False)
    record: Record | None = field(default=None, compare=False)

    def __str__(self) -> str:
        parts = [self._headline(), self.difference, self.counterexample, self.looked]
        return "\n\n".join(str(part) for part in parts if part)

    __repr__ = __str__

    def _headline(self) -> str:
        sign = "✓" if self.passed else "✗"
        return f"{sign} {self.summary}"

    def _html(self) -> str:
        paragraphs = [f"<strong>{escape(self._headline())}</strong>"]
        if self.difference:
            paragraphs.append(_difference_html(self.difference))
        if self.counterexample:
            paragraphs.append(_invitation_html(self.counterexample))
        paragraphs += [f"<small>{escape(aside)}</small>" for aside in (self.looked, self.advice) if aside]
        body = "".join(f"<p style='margin:6px 0'>{paragraph}</p>" for paragraph in paragraphs)
        if self.record:
            body += self.record.html()
        colour = "#009E73" if self.passed else "#D55E00"
        return f"<div style='border-left:4px solid {colour};padding:2px 14px;max-width:760px'>{body}</div>"

    def _ipython_display_(self) -> None:
        from IPython.display import display

        display({"text/html": self._html(), "text/plain": str(self)}, raw=True)  # type: ignore[no-untyped-call]
        if self.counterexample is not None:
            lab = self.counterexample.lab(title=str(self.counterexample.violation), show=_PARTS_OF_THE_LAB)
            display(lab)  # type: ignore[no-untyped-call]


def _difference_html(difference: Difference) -> str:
    comparison = f"{escape(difference.expected)} {escape(difference.found)}"
    return f"{escape(difference.situation)}<br>{comparison}<br><em>{escape(difference.rule)}</em>"


def _invitation_html(counterexample: Counterexample) -> str:
    """Invite the student to watch the run in the lab below the verdict."""
    count = len(counterexample.actions)
    steps = f"{count} steps" if count > 1 else f"{count} step"
    run = "The shortest run that shows this" if counterexample.shortest else "This run"
    return f"{run} has {steps}. Press <b>Step</b> below to walk through it, or <b>Play</b>."
