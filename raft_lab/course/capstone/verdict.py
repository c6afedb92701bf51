"""The result of the capstone's check."""

from raft_lab.check.counterexample import Run
from raft_lab.check.fuzz.stepper import NO_HANDLER_FAILS
from raft_lab.course.capstone.card import content_of, listing_of, reminder_of
from raft_lab.course.capstone.lines import Line
from raft_lab.course.exercises.verdict import Verdict


class CapstoneVerdict(Verdict):
    """A `Verdict` that also says how far the student has come. It has `passed` only with all five stages.

    Attributes:
        stages_passed: how many stages have passed, from the first one on.
        failed_stage: the number of the stage with the mistake, or 0 if no mistake was found.
        unwritten: if no mistake was found, the names that the next stage still needs.
        mistake: what the student's code did wrong, in a sentence or two; or ''. The summary includes it.
        note: what the student cannot see in that step, such as the engine's part in it; or ''. The summary includes it.
        caveat: which of the student's own fields may be stale, because the engine plays later stages; or ''.
            The summary ends with it.
        wrong_step: the number of that step in the `counterexample`, or 0 if no single step is to blame. The steps
            after it show the `harm`.
        code: the student's lines that ran in that step, in the order of their first use.
        blamed: the numbers of the lines that most likely made the mistake. There may be none.
        rule_number: the number of the broken `rule` on the card, or 0.
    """

    stages_passed: int = 0
    failed_stage: int = 0
    unwritten: tuple[str, ...] = ()
    mistake: str = ""
    note: str = ""
    caveat: str = ""
    wrong_step: int = 0
    code: tuple[Line, ...] = ()
    blamed: tuple[int, ...] = ()
    rule_number: int = 0

    @property
    def where(self) -> str:
        """The student's lines that made the mistake, in words; or ''."""
        blamed = [line for line in self.code if line.number in self.blamed]
        if blamed:
            rows = (f"{line}\n    {line.values}".rstrip() for line in blamed)
            return f"Look at your code in step {self.wrong_step}:\n" + "\n".join(rows)
        if self.code:
            return f"In step {self.wrong_step}, your code ran these lines:\n" + "\n".join(map(str, self.code))
        return ""

    def __str__(self) -> str:
        headline = self.headline.removesuffix(self.caveat).rstrip()  # it is rarely the cause, so it comes last
        parts = [headline, self.where, self.harm, self._run_in_words(), self.looked, self.rule, self.caveat]
        return "\n\n".join(str(part) for part in parts if part)

    __repr__ = __str__

    def _run_in_words(self) -> str:
        run = self.counterexample
        if run and run.violation.invariant == NO_HANDLER_FAILS:  # the headline already has the error
            return str(Run(run.start, run.actions))
        return str(run or "")

    def _content(self) -> str:
        return content_of(self)

    def _ipython_display_(self) -> None:
        from IPython.display import display

        Verdict._ipython_display_(self)  # on Python 3.11, a `Value` cannot use `super()`
        if self.failed_stage:
            reminder = {"text/html": listing_of(self) + reminder_of(self.failed_stage), "text/plain": ""}
            display(reminder, raw=True)  # type: ignore[no-untyped-call]
