"""The parts of a report. Their texts are neither wrapped nor escaped."""

from collections.abc import Sequence
from typing import NamedTuple


class Stretch(NamedTuple):
    """A part of a bar: what a pod does for some seconds, as one of the activities in `card.py`."""

    seconds: float
    activity: str


class Bar(NamedTuple):
    """One line of the picture. Its caption says everything that it shows."""

    caption: str
    stretches: tuple[Stretch, ...]


class LabelledRow(NamedTuple):
    """A sentence with a label before it. It may have a verdict."""

    label: str
    sentence: str
    verdict: str = ""


class Quotation(NamedTuple):
    """The words of a log with their line and time, and a calculation from them, or "". Trouble gets a "!"."""

    place: str
    words: str
    calculation: str
    is_trouble: bool = False


class Quotations(NamedTuple):
    """Quotations that belong together. The title may be empty."""

    title: str
    lines: tuple[Quotation, ...]


class Section(NamedTuple):
    """A heading that gives an answer, and its details in the order of these fields. Only a card draws the bars.

    The first row of the `table` names its columns. The `notes` are small print.
    """

    heading: str = ""
    sentences: Sequence[str] = ()
    bars: tuple[Bar, ...] = ()
    table: tuple[tuple[str, ...], ...] = ()
    rows: tuple[LabelledRow, ...] = ()
    quotations: Sequence[Quotations] = ()
    notes: Sequence[str] = ()

    @property
    def width_of_places(self) -> int:
        """How many characters the longest place of a quotation has."""
        return max((len(line.place) for group in self.quotations for line in group.lines), default=0)
