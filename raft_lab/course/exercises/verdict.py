"""The result of a check."""

from collections.abc import Callable
from dataclasses import field, replace
from typing import TYPE_CHECKING, Any, Self

from raft_lab.base.errors import FailureKind, RaftLabError
from raft_lab.base.values import Value
from raft_lab.base.words import inflected, names
from raft_lab.check.counterexample import Counterexample
from raft_lab.course.exercises.feedback.card import content_of
from raft_lab.course.exercises.presentation import Presentation
from raft_lab.course.exercises.record import Record
from raft_lab.guard.printing import silence
from raft_lab.guard.tracing.listing import CodeLine, listing_as_text
from raft_lab.sim import Cluster

if TYPE_CHECKING:  # a lab that only gives a tick need not load the comparisons
    from raft_lab.check.compare.differences import Difference
    from raft_lab.sim.why.hop import Hop

# The layers of a check, in order. Saved results contain these names, but no report shows them.
SITUATIONS = "small situations"
EXPLORATION = "exploration"
WALKS = "random walks"


def evidence(tried: str) -> str:
    """Return the line below a ✓. `tried` says what the check has tried, such as "12 cases"."""
    return f"Tried {tried}. That is evidence, not proof."


class Verdict(Value):
    """The result of a check. A notebook displays it above a run of the answer, in the workbench.

    A notebook folds away the rule and what Raft does. `print(verdict)` shows everything.

    Attributes:
        passed: whether the answer is right, as far as the check has looked.
        summary: the verdict in one sentence.
        difference: the smallest situation in which the answer differs from the rule, if any.
        counterexample: the shortest run in which it breaks a property, if any.
        looked: how much the check has tried.
        points: how many points the answer earns.
        layer: what has shown the mistake: a test case ("small situations"), a short run ("exploration") or a random
            run ("random walks"). It is '' if the answer is right or could not be checked.
        states: how many situations, states or actions the check had tried by then.
        advice: what a student must do to hand the answer in, or ''.
        record: in a notebook, the answer that earned the points, as it is saved in the output for the grader.
        is_reminder: whether there was nothing to check yet, so that the summary only says what to do.
        line: a puzzle's solution that the student can copy, or ''.
        rule: the rule that the answer breaks, if there is no `difference` to state it; or ''.
        harm: why the mistake matters, such as what the `counterexample` means for the shop's customers; or ''.
        remark: for a safe answer, which rule it lacks, or where it is needlessly slow; or ''. It costs no points.
        code: the student's lines that ran in the wrong step, with their values and what they printed.
        picture: HTML that a notebook shows, or ''. For a wrong answer, it takes the place of `looked`.
        show: the parts of the lab with the `counterexample`, if that is not the workbench; see `cluster.lab()`.
        failure_kind: if the answer's code failed, the `kind` of its `HandlerError`.

    Example:
        >>> from raft_lab.course import MAY_WRITE
        >>> verdict = MAY_WRITE.check(lambda seen, token: (True, seen))
        >>> verdict.passed, verdict.points
        (False, 0.0)
    """

    passed: bool
    summary: str
    difference: "Difference | None" = None
    counterexample: Counterexample | None = None
    looked: str = ""
    points: float = 0.0
    layer: str = ""
    states: int = 0
    advice: str = field(default="", compare=False)
    record: Record | None = field(default=None, compare=False)
    is_reminder: bool = False
    line: str = ""

    rule: str = ""
    harm: str = ""
    picture: str = field(default="", compare=False)
    show: tuple[str, ...] = field(default=("logs",), compare=False)
    failure_kind: FailureKind | None = field(default=None, compare=False, kw_only=True)
    remark: str = field(default="", kw_only=True)
    code: tuple[CodeLine, ...] = field(default=(), compare=False, kw_only=True)
    _make_run: Callable[[Any], Cluster | None] | None = field(default=None, compare=False, kw_only=True)  # for a class
    _cause: "Hop | None" = field(default=None, compare=False, kw_only=True)  # what `why` returns for that run
    _find_cause: "Callable[[], Hop | None] | None" = field(default=None, compare=False, kw_only=True)  # without a run
    _shown: Presentation = field(default=Presentation(), compare=False, kw_only=True)

    def __post_init__(self) -> None:
        if self.counterexample is not None:  # a search may have found it, and would give the answer away
            object.__setattr__(self, "counterexample", self.counterexample._revealing(False))

    @property
    def headline(self) -> str:
        """The summary after its sign, ✓ or ✗."""
        if self.is_reminder:
            return self.summary
        sign = "✓" if self.passed else "✗"
        return f"{sign} {self.summary}"

    def why(self) -> "Hop":
        """Return which of your lines decided the wrong step. It prints as the sentence that the workbench shows.

        Its `marks` has a tuple of line numbers for each press of the blue button, beginning with the first mark.

        Raises:
            RaftLabError: the check has found no mistake, or no run can show it.

        Example:
            >>> from raft_lab.course import LOG_IS_UP_TO_DATE
            >>> class UpToDate(LOG_IS_UP_TO_DATE.base):
            ...     def log_is_up_to_date(self, last_log_index, last_log_term):
            ...         return last_log_index >= self.log.last_index
            >>> LOG_IS_UP_TO_DATE.check(UpToDate).why().marks[0]
            (3,)
        """
        if self.passed or self.is_reminder:
            raise RaftLabError("the check has found no mistake, so there is nothing to explain")
        if self._cause is not None:
            return self._cause
        if self._find_cause is None or (cause := self._find_cause()) is None:
            raise RaftLabError("no run shows this mistake. Print the verdict to see all that is known")
        return cause

    def __bool__(self) -> bool:
        return self.passed

    def __str__(self) -> str:
        with silence():  # a run is told by playing it
            return "\n\n".join(str(part) for part in self._paragraphs() if part)

    def __repr__(self) -> str:
        return str(self)

    def _paragraphs(self) -> list[object]:
        listing = listing_as_text(self._title_of_code(), self.code)
        mistake = [self.harm, self.difference, listing, self.counterexample]
        progress = (
            f"{self._shown.milestone} {self._shown.news}".strip() if self._shown.milestone or self.is_reminder else ""
        )
        return [
            self.headline,
            progress,
            self._slip_in_words() or self._cause,
            self.remark,
            self._shown.in_the_file.notes,
            self.line,
            *mistake,
            self.looked,
            self.rule,
        ]

    def _line_with_a_slip(self) -> CodeLine | None:
        """Return the first line in `code` with a slip, unless the summary already explains one."""
        lines = [line for line in self.code if line.slip]
        return lines[0] if lines and not any(line.slip in self.summary for line in lines) else None

    def _slip_in_words(self) -> str:
        line = self._line_with_a_slip()
        return f"Look at {line}\n{line.slip}" if line else ""

    def _title_of_code(self) -> str:
        if self.difference is None and self._cause and not self.counterexample and not self._find_cause:
            return f"The lines that led to step {self._cause.step.id}"
        if self.difference is None:
            return "The lines that ran in the last call"
        number = self.difference.step_number
        return f"The lines that ran in {'this case' if number is None else f'step {number}'}"

    def _has_a_mistake(self) -> bool:
        return not (self.passed or self.is_reminder)

    def _showing(self, **parts: Any) -> Self:
        """Return the same result, with other values for some fields of its `Presentation`."""
        return replace(self, _shown=replace(self._shown, **parts))

    def _content(self) -> str:
        """Return the HTML inside this verdict's card."""
        return content_of(self)

    def _instructions(self) -> str:
        """Return the HTML that ends the cell's output. Only the capstone has some."""
        return ""

    def _ipython_display_(self) -> None:
        from raft_lab.course.exercises.feedback.outputs import display_verdict  # the grader displays nothing

        display_verdict(self)


def reminder_to_write(empty: list[str], place: str = "in place of “pass”") -> Verdict:
    """Return the verdict on an answer in which these methods or functions have nothing but `pass`."""
    where = f"Write your code {place}. If you define it twice, only the last one counts."
    summary = f"Your {names(empty)} {inflected(len(empty), 'is', 'are')} still empty. {where}"
    return Verdict(False, summary, is_reminder=True)


def with_remark(verdict: Verdict, remark: str) -> Verdict:
    """Return a verdict with one more remark, unless that is ''."""
    return replace(verdict, remark=f"{verdict.remark}\n{remark}".strip()) if remark else verdict
