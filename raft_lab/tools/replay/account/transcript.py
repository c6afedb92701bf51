"""Keep the lines that the report may quote, whether a reader knows them or not.

Lines with the same origin and wording form a `Quotation`, which keeps only a few of them. So a flood needs no memory.
"""

from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import NamedTuple

from raft_lab.tools.replay.account.complaints import CLOCK, Complaint
from raft_lab.tools.replay.account.levels import LogLevel, error_in, level_of_fields, level_of_text
from raft_lab.tools.replay.account.messages import (
    QUANTITY,
    duration_in,
    shortened,
    split_header,
    values_in,
    wording_of,
    writer_in,
)
from raft_lab.tools.replay.account.origins import Origin
from raft_lab.tools.replay.account.weights import Weight, is_stack_frame, weight_of_words
from raft_lab.tools.replay.observation import LogLine, Source
from raft_lab.tools.replay.readers.wrappers import Part, without_prefixes
from raft_lab.tools.replay.sorting.settling import settle_times
from raft_lab.tools.replay.sorting.times import time_of

MAX_EXCERPT_LINES = 60  # any line of such a short file may be quoted
MAX_NAMES = 5  # that a quotation lists for one blank of its wording
_MAX_QUOTATIONS = 5000  # for each level and weight, so that a flood of warnings leaves room for a fatal error
_MAX_CACHED_WEIGHTS = 10_000
_MAX_WEIGHED_CHARS = 400
_MAX_TIME_CHARS = 200
_TIME_FIELDS = ("ts", "@timestamp", "timestamp", "time", "__REALTIME_TIMESTAMP")


class QuotedLine(NamedTuple):
    """One line, as the report quotes it.

    Attributes:
        source: its file and its number.
        time: the part of the line that has its time. It is read only if the line is quoted.
        words: its message and its fields, shortened.
        weight: why it may be quoted.
        duration: how long something took, in seconds and as the line writes it, if it says so.
        has_fatal_level: whether its header, which is not quoted, has a level such as fatal, panic or critical.
    """

    source: Source
    time: str
    words: str
    weight: Weight
    duration: tuple[float, str] | None
    has_fatal_level: bool


@dataclass(slots=True)
class Quotation:
    """Lines of one origin that differ only in their numbers and names. The report lists the names that differ.

    Attributes:
        origin: where they come from.
        member: the id of their writer, if they state it themselves.
        level: how serious they are.
        wording: what they have in common.
        shown: the line to quote: the first of those with the most weight.
        first: the first of them in the file.
        last: the last of them.
        longest: the line with the longest duration.
        values: what fills each blank of the wording. Each list ends after one more than `MAX_NAMES`.
        count: how many lines there are.
    """

    origin: Origin
    member: str
    level: LogLevel
    wording: str
    shown: QuotedLine
    first: QuotedLine
    last: QuotedLine
    longest: QuotedLine
    values: list[tuple[str, ...]]
    count: int = 1

    def absorb(self, other: "Quotation") -> None:
        """Add more lines of the same kind."""
        self.count += other.count
        self.shown = min(self.shown, other.shown, key=lambda line: (-line.weight, line.source.line))
        self.first = min(self.first, other.first, key=lambda line: line.source.line)
        self.last = max(self.last, other.last, key=lambda line: line.source.line)
        self.longest = max(self.longest, other.longest, key=lambda line: line.duration or ())
        blanks = zip(self.values, other.values, strict=False)  # a line may have a "_" of its own
        self.values = [tuple(dict.fromkeys(own + more))[: MAX_NAMES + 1] for own, more in blanks]

    @property
    def differences(self) -> list[tuple[str, ...]]:
        """The names in which the lines differ, for each blank. Two blanks with the same names count once."""
        differing = (values for values in self.values if len(values) > 1 and not all(map(QUANTITY.fullmatch, values)))
        return list({frozenset(names): names for names in differing}.values())


class Candidate(NamedTuple):
    """A line that may be quoted, with its origin and the part of it that has its time."""

    source: Source
    origin: Origin
    time: str
    message: Complaint

    def as_quotation(self, weight: Weight) -> Quotation:
        """Return a quotation of this line alone."""
        level, text, fields, _ = self.message
        words = self.message.words or "…"  # a line of JSON may have only a level
        is_fatal = level is LogLevel.FATAL and level in (level_of_fields(fields), level_of_text(split_header(text)[0]))
        line = QuotedLine(self.source, self.time, shortened(words), weight, duration_in(words), is_fatal)
        values: list[tuple[str, ...]] = [(value,) for value in values_in(words)]
        member = writer_in(words, fields)
        return Quotation(self.origin, member, level, wording_of(words), line, line, line, line, values)


class Transcript:
    """Collects the candidates for quotations while the logs are read.

    Args:
        has_note: says whether a general note explains these words.

    Attributes:
        accepted: the lines that readers have accepted. Their writers and weights are known only at the end.
        ends: the last line of each origin, as far as it is known.
        others: all other candidates, by their origin, writer, level and wording.
        dropped: the number of warnings and errors that were not kept, because there were too many kinds.
    """

    def __init__(self, has_note: Callable[[str], object] = lambda _: False) -> None:
        self.accepted: list[Candidate] = []
        self.ends: dict[Origin, QuotedLine] = {}
        self.others: dict[tuple[Origin, str, LogLevel, str], Quotation] = {}
        self.dropped = 0
        self._has_note = has_note
        self._sizes: Counter[tuple[LogLevel, Weight]] = Counter()
        self._weights: dict[bytes, Weight] = {}

    def add(self, candidate: Candidate, weight: Weight) -> None:
        """Add a line that no reader has accepted."""
        new = candidate.as_quotation(weight)
        key = (new.origin, new.member, new.level, new.wording)
        if key in self.others:
            self.others[key].absorb(new)
        elif self._sizes[new.level, weight] < _MAX_QUOTATIONS:
            self._sizes[new.level, weight] += 1
            self.others[key] = new
        elif new.level:
            self.dropped += 1

    def weight_of(self, message: Complaint, source: Source) -> Weight:
        """Return the weight of a line that is no warning."""
        if weight := self._weight_of_words(message):
            return weight
        if source.line > MAX_EXCERPT_LINES or is_stack_frame(message.text):
            return Weight.NONE
        is_log_line = message.fields or CLOCK.search(message.prefix + message.text)
        return Weight.OTHER if is_log_line and message.text.strip() else Weight.NONE

    def _weight_of_words(self, message: Complaint) -> Weight:
        """Return the weight of a line's words, from a cache: most lines repeat an earlier one with other numbers."""
        error = error_in(message.fields)
        text = shortened(f"{message.text} error={error}" if error else message.text, _MAX_WEIGHED_CHARS)
        key = text.encode(errors="replace").translate(None, b"0123456789")
        if key not in self._weights:
            if len(self._weights) >= _MAX_CACHED_WEIGHTS:
                self._weights.clear()
            self._weights[key] = weight_of_words(text) or (Weight.FAILURE if self._has_note(text) else Weight.NONE)
        return self._weights[key]


def time_in(line: Part) -> str:
    """Return the part of a line that says when it was written. A time within its message may mean anything."""
    if line.inner and (inner := time_in(line.inner[0])):
        return inner
    for name in _TIME_FIELDS:
        if name in line.data:
            return str(line.data[name])[:_MAX_TIME_CHARS]
    bare = without_prefixes(line.text)
    header = line.text.removesuffix(bare) + split_header(bare)[0]
    return header[:_MAX_TIME_CHARS] if CLOCK.search(header) else ""


def with_times(lines: Iterable[QuotedLine]) -> dict[Source, Source]:
    """Return, for the source of each line, the same source with the time that the line shows."""
    timed = {line.source: LogLine("", {}, line.source, time_of(line.time), line.source.file) for line in lines}
    settle_times(timed.values())
    return {source: line.source for source, line in timed.items()}
