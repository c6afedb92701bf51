"""What has happened in a run of a challenge, in words and as a picture."""

from html import escape
from typing import NamedTuple

from raft_lab.course.exercises.feedback.card import LINE, element, folded

_MAX_OPEN_STEPS = 9
_CELL = f"padding:2px 14px 2px 0;text-align:left;vertical-align:top;border-top:1px solid {LINE};max-width:none"


class HarmDone(Exception):
    """Ends a run. Its text says what went wrong.

    Attributes:
        rule: the name of the catalogue's rule that would have prevented it, or '' if that is not certain.
    """

    def __init__(self, text: str, rule: str = "") -> None:
        super().__init__(text)
        self.rule = rule


class TranscriptLine(NamedTuple):
    """A sentence of a transcript, and what its table shows beside it."""

    sentence: str
    state: str


class Transcript:
    """The steps of one run.

    Attributes:
        heading: says what the steps' states are.
        steps: what has happened, in order.
    """

    def __init__(self, heading: str) -> None:
        self.heading = heading
        self.steps: list[TranscriptLine] = []

    def tell(self, sentence: str, state: str = "") -> None:
        """Add a step."""
        self.steps.append(TranscriptLine(sentence, state))

    def add_state(self, state: str) -> None:
        """Give the latest step its state. A step is told first, since the student's code may fail during it."""
        self.steps[-1] = self.steps[-1]._replace(state=state)

    def drop_repetitions(self) -> None:
        """Shorten a transcript that ends in a loop, so that it has only the loop's first rounds."""
        while self.steps and self.steps.count(self.steps[-1]) > 2:
            self.steps.pop()

    def text(self) -> str:
        """Return one line for each step."""
        lines = []
        for number, (sentence, state) in enumerate(self.steps, start=1):
            lines.append(f"{number}. {sentence} ({self.heading}: {state})" if state else f"{number}. {sentence}")
        return "\n".join(lines)

    def html(self) -> str:
        """Return a table of the steps. The beginning of a long transcript is folded."""
        rows = [_row("td", str(number), *step) for number, step in enumerate(self.steps, start=1)]
        if not rows:
            return ""
        earlier, latest = rows[:-_MAX_OPEN_STEPS], rows[-_MAX_OPEN_STEPS:]
        if len(earlier) <= 2:  # a fold would save no room
            return element("div", "case", self._table(rows))
        return element("div", "case", folded("How the run began", self._table(earlier)) + self._table(latest))

    def _table(self, rows: list[str]) -> str:
        head = _row("th", "step", "what happens", self.heading)
        style = "margin:0;font-size:13px;border-collapse:collapse;table-layout:auto;overflow-wrap:normal"
        table = f'<table class="mathjax_ignore" style="{style}">{head}{"".join(rows)}</table>'
        return f'<div style="overflow-x:auto">{table}</div>'


def _row(tag: str, *texts: str) -> str:
    cells = "".join(f'<{tag} style="{_CELL}">{escape(text)}</{tag}>' for text in texts)
    return f'<tr style="background:none">{cells}</tr>'
