"""The result of the capstone's check."""

from raft_lab.check.counterexample import Run
from raft_lab.check.fuzz.stepper import NO_HANDLER_FAILS
from raft_lab.course.capstone.card import content_of, instructions_below
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.guard.tracing.listing import listing_as_text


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
        rule_number: the number of the broken `rule` on the card, or 0.
    """

    stages_passed: int = 0
    failed_stage: int = 0
    unwritten: tuple[str, ...] = ()
    mistake: str = ""
    note: str = ""
    caveat: str = ""
    wrong_step: int = 0
    rule_number: int = 0
    _stall: str = ""  # what never happens, for the workbench

    @property
    def blamed(self) -> tuple[int, ...]:
        """The numbers of the lines in `code` that changed the server, or called its host."""
        return tuple(line.number for line in self.code if line.effects)

    @property
    def where(self) -> str:
        """The student's lines that ran in the wrong step, as text; or ''."""
        return listing_as_text(self._title_of_code(), self.code)

    def _paragraphs(self) -> list[object]:
        headline = self.headline.removesuffix(self.caveat).rstrip()  # it is rarely the cause, so it comes last
        return [
            headline,
            self._slip_in_words() or self._cause,
            self.remark,
            self.where,
            self.harm,
            self._run_in_words(),
            self.looked,
            self.rule,
            self.caveat,
        ]

    def _run_in_words(self) -> str:
        run = self.counterexample
        if run and run.violation.invariant == NO_HANDLER_FAILS:  # the headline already has the error
            return str(Run(run.start, run.actions))
        return str(run or "")

    def _has_a_mistake(self) -> bool:
        return super()._has_a_mistake() and not self.unwritten

    def _content(self) -> str:
        return content_of(self)

    def _title_of_code(self) -> str:
        return f"Your code in step {self.wrong_step}"

    def _instructions(self) -> str:
        return instructions_below(self)

    def __repr__(self) -> str:
        return str(self)
