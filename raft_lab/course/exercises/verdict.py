"""The result of a check."""

from dataclasses import field
from html import escape
from typing import Any

from raft_lab.base.values import Value
from raft_lab.check.counterexample import Counterexample
from raft_lab.compare.differences import Difference
from raft_lab.course.exercises.record import Record

SITUATIONS, EXPLORATION, WALKS = "small situations", "exploration", "random walks"  # the layers of a check, in order


class Verdict(Value):
    """The result of a check. A notebook displays it together with the run that breaks the answer, ready to play.

    Attributes:
        passed: whether the answer is right, as far as the check has looked.
        summary: the verdict in one sentence.
        difference: the smallest situation in which the answer differs from the rule, if any.
        counterexample: the shortest run in which it breaks a property, if any.
        looked: how much the check has tried.
        points: how many points the answer earns.
        layer: the layer of the check that found the mistake: `SITUATIONS`, `EXPLORATION` or `WALKS`. It is '' if the
            answer is right or could not be checked.
        states: how many situations, states or actions that layer had tried by then.
        advice: what a student must do to hand the answer in, or ''.
        record: in a notebook, the answer that earned the points, as it is saved in the output for the grader.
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
        parts = [("✓ " if self.passed else "✗ ") + self.summary, self.difference, self.counterexample, self.looked]
        return "\n\n".join(str(part) for part in parts if part)

    __repr__ = __str__

    def _html(self) -> str:
        colour = "#009E73" if self.passed else "#D55E00"
        lines = [f"<strong>{'✓' if self.passed else '✗'} {escape(self.summary)}</strong>"]
        if d := self.difference:
            compared = f"{escape(d.expected)} {escape(d.found)}"
            lines.append(f"{escape(d.situation)}<br>{compared}<br><em>{escape(d.rule)}</em>")
        if self.counterexample:
            n = len(self.counterexample.actions)
            which = "The shortest run that shows this has" if self.counterexample.shortest else "This run has"
            steps = "steps" if n > 1 else "step"
            lines.append(f"{which} {n} {steps}. Press <b>Step</b> below to walk through it, or <b>Play</b>.")
        lines += [f"<small>{escape(aside)}</small>" for aside in (self.looked, self.advice) if aside]
        body = "".join(f"<p style='margin:6px 0'>{line}</p>" for line in lines)
        body += self.record.html() if self.record else ""
        return f"<div style='border-left:4px solid {colour};padding:2px 14px;max-width:760px'>{body}</div>"

    def _ipython_display_(self) -> None:
        from IPython.display import display as show

        display: Any = show
        display({"text/html": self._html(), "text/plain": str(self)}, raw=True)
        if self.counterexample is not None:
            display(self.counterexample.lab(title=str(self.counterexample.violation)))
