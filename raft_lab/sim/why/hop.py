"""One answer to "Why?"."""

from dataclasses import dataclass
from typing import TYPE_CHECKING

from raft_lab.guard.tracing.listing import is_hidden
from raft_lab.guard.tracing.source import Function
from raft_lab.guard.tracing.trace import Visit

if TYPE_CHECKING:
    from raft_lab.sim.tape import Step


@dataclass(frozen=True, repr=False)
class Hop:
    """The place in a run that explains a value. It prints as a sentence, with its line of code.

    Attributes:
        step: the step in which it happened.
        words: what happened, as a part of a sentence, such as "S2 set `commit_index` to `3`".
    """

    step: "Step"
    words: str
    _visit: Visit | None = None  # None if no line did it, as in a crash
    _skipped: tuple[Function, int] | None = None  # the line that did not run, if `_visit` is the condition for that
    _field: tuple[str, str] | None = None  # the server and the field that it is about

    @property
    def function(self) -> str:
        """The name of the function with the line, or '' if no line did it."""
        return self._visit.call.function.name if self._visit else ""

    @property
    def number(self) -> int:
        """The number of the line. It is 0 if no line did it, or if the line is a part of our answer to a task."""
        return self._visit.number if self._visit and not self._visit.call.is_withheld else 0

    @property
    def line(self) -> str:
        """The code of the line, or '' if there is none to show."""
        return self._visit.text.strip() if self._visit else ""

    @property
    def marks(self) -> list[tuple[int, ...]]:
        """The numbers of the lines that the workbench marks: one tuple at first, and one for each "Why else?"."""
        return [(self.number,)] if self.number else []

    def __str__(self) -> str:
        is_closed = self._visit is not None and is_hidden(self._visit.call)
        owner = "Raft’s own" if is_closed else f"line {self.number} of"
        place = f", in {owner} {self.function}" if self.function else ""
        sentence = f"In step {self.step.id}, {self.words}{place}".replace("`", "")
        return f"{sentence}:\n    {self.line}" if self.line and not is_closed else f"{sentence}."

    __repr__ = __str__


def shown_for(visit: Visit) -> Visit:
    """Return the line at which a trail stops. In our answer to a task, that stands for its outermost method."""
    visit = visit if visit.call.is_layer else visit.own()
    while visit.call.is_withheld and visit.call.caller and visit.call.caller.call.is_withheld:
        visit = visit.call.caller
    return visit
