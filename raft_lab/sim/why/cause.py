"""The answer to "Why did this run go wrong?". The verdict, the workbench and `cluster.why()` all show this one."""

from dataclasses import dataclass
from typing import NamedTuple

from raft_lab.guard.tracing.trace import Call, Trace, Visit
from raft_lab.sim.why.hop import Hop

FAILING = -2
"""The number of a step that cannot happen, because its handler fails."""
BADGES = "①②③"
"""In a sentence, these stand for the marked lines."""


class MarkedLine(NamedTuple):
    """A line of the student's. If its statement has several lines, `number` is the one that matters."""

    visit: Visit
    number: int


@dataclass(frozen=True, repr=False, kw_only=True)
class Cause(Hop):
    """The student's lines that decided a step, or the method that may lack a line. It prints as its sentences.

    Attributes:
        fact: what is known about the marked code, in whole sentences; or ''.
        lines: the marked lines, which the `BADGES` number in this order.
        method: the call that is marked as a whole, or None.
        trace: the lines of the step.
        others: where each "Why else?" leads.
    """

    fact: str = ""
    lines: tuple[MarkedLine, ...] = ()
    method: Call | None = None
    trace: Trace
    others: "tuple[Cause, ...]" = ()

    @property
    def call(self) -> Call | None:
        """The call with the first marked line, or None if nothing is marked."""
        return self.lines[0].visit.call if self.lines else self.method

    @property
    def numbers(self) -> tuple[int, ...]:
        """The numbers of the marked lines. For a method, that is its line with `def`."""
        if self.method and self.method.function.node:
            return (self.method.function.node.lineno,)
        return tuple(line.number for line in self.lines)

    @property
    def function(self) -> str:
        """The name of the function with the first marked line, or ''."""
        return self.call.function.name if self.call else ""

    @property
    def number(self) -> int:
        """The number of the first marked line, or 0."""
        return next(iter(self.numbers), 0)

    @property
    def line(self) -> str:
        """The code of the first marked line, or ''."""
        return self.call.function.text(self.number).strip() if self.call else ""

    @property
    def marks(self) -> list[tuple[int, ...]]:
        """The numbers of the lines that the workbench marks: one tuple at first, and one for each "Why else?"."""
        return [each.numbers for each in (self, *self.others) if each.numbers]

    @property
    def headline(self) -> str:
        """The sentence on what happened."""
        return f"In {'the next step' if self.step.id == FAILING else f'step {self.step.id}'}, {self.words}."

    def __str__(self) -> str:
        rows = [
            f"{badge} line {number}: {visit.call.function.text(number).strip()}"
            for badge, (visit, number) in zip(BADGES, self.lines, strict=False)
        ]
        if self.method and self.number:
            rows = [f"line {self.number}: {self.line}"]
        return "\n    ".join([f"{self.headline} {self.fact}".strip(), *rows])

    __repr__ = __str__
