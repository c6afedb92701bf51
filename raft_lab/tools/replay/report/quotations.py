"""Put the log's own words under their writers, each with its line and its time."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from math import ceil
from typing import NamedTuple

from raft_lab.base.words import names
from raft_lab.tools.layout import sections as layout
from raft_lab.tools.layout.text import MAX_WIDTH
from raft_lab.tools.replay.account.levels import LogLevel
from raft_lab.tools.replay.account.messages import term_in
from raft_lab.tools.replay.account.origins import Origin
from raft_lab.tools.replay.account.transcript import (
    MAX_EXCERPT_LINES,
    MAX_NAMES,
    Quotation,
    QuotedLine,
    Transcript,
    with_times,
)
from raft_lab.tools.replay.account.weights import Weight
from raft_lab.tools.replay.grouping import grouped
from raft_lab.tools.replay.observation import Source
from raft_lab.tools.replay.report.citing import Citer
from raft_lab.tools.replay.report.notes import note_paragraphs
from raft_lab.tools.replay.report.ranking import chosen
from raft_lab.tools.replay.report.writers import QuotedEntry, Writer, headings_of

MAX_LISTED = 200  # kinds of lines that --coverage adds
_MAX_DIFFERENCES = 3  # lists of names after one count
_USUAL_MARGIN = 30  # columns that a row loses to its line, its time and the wrapping
_MAX_MEMBERS = 5


class Quotations(NamedTuple):
    """What a report quotes.

    Attributes:
        sections: the quotations with their legend, and the general notes about their words.
        left_out: a clause that says that lines are not quoted. For a short log, it is '' unless some are warnings.
        others: the candidates that did not fit, for `--coverage`.
    """

    sections: Sequence[layout.Section] = ()
    left_out: str = ""
    others: layout.Section = layout.Section()


def quotations_of(
    entries: Sequence[QuotedEntry], transcript: Transcript, citer: Citer, *, is_clear: bool = False
) -> Quotations:
    """Choose among the entries, and arrange them."""
    shown = chosen(entries, _rows_needed, is_clear=is_clear)
    shown_ids = set(map(id, shown))
    others = [entry for entry in entries if id(entry) not in shown_ids]
    others.sort(key=lambda entry: (not entry.quotation.level, -entry.quotation.shown.weight, -entry.quotation.level))
    headings = headings_of((entry.writer for entry in entries), citer)
    unlisted = ["… and more."] if len(others) > MAX_LISTED else []
    table = _Table(shown).section(headings, below=legend(shown, entries, transcript.ends, citer))
    notes = [] if is_clear else note_paragraphs(_words_to_explain(shown))
    return Quotations(
        sections=(table, layout.Section(sentences=notes)),
        left_out=_about_left_out(shown, others, transcript),
        others=_Table(others[:MAX_LISTED]).section(headings, below=unlisted),
    )


def _rows_needed(entry: QuotedEntry) -> int:
    quotation, width = entry.quotation, MAX_WIDTH - _USUAL_MARGIN
    rows = ceil(len(quotation.shown.words) / width)
    has_remarks = quotation.count > 1 or quotation.shown.has_fatal_level
    if has_remarks:
        rows += 1 + round(len(_about_names(quotation)) / width)
    return rows


def _words_to_explain(shown: Sequence[QuotedEntry]) -> list[str]:
    """Return the words that may get a note. Advice about a settled warning would distract from known trouble."""
    quotations = [entry.quotation for entry in shown]
    if any(each.shown.weight is Weight.TROUBLE for each in quotations):
        quotations = [each for each in quotations if each.shown.weight > Weight.SETTLED or each.level is LogLevel.FATAL]
    return [quotation.shown.words for quotation in quotations]


def _about_left_out(shown: Sequence[QuotedEntry], left_out: Sequence[QuotedEntry], transcript: Transcript) -> str:
    if transcript.dropped or any(_is_open(entry.quotation) for entry in left_out):
        return "Some lines that can mean trouble are not quoted"
    covered = max(MAX_EXCERPT_LINES, sum(entry.quotation.count for entry in shown))
    has_more_lines = any(end.source.line > covered for end in transcript.ends.values())
    has_more_warnings = any(entry.quotation.level for entry in left_out)
    return "Some lines are not quoted" if has_more_lines or has_more_warnings else ""


def _is_open(quotation: Quotation) -> bool:
    return quotation.shown.weight >= Weight.UNEXPLAINED


class _Table:
    """Turns entries into rows. The times have dates only if the entries span several days."""

    def __init__(self, entries: Sequence[QuotedEntry]) -> None:
        self._entries = sorted(entries, key=lambda entry: entry.quotation.shown.source.place)
        quotations = [entry.quotation for entry in self._entries]
        self._timed = with_times(line for each in quotations for line in (each.first, each.shown, each.last))
        days = {f"{source.time:%m%d}" for source in self._timed.values() if source.time and source.style.has_date}
        self._has_dates = len(days) > 1

    def section(self, headings: dict[Writer, str], below: Iterable[str]) -> layout.Section:
        """Return each writer's heading, and its quotations in the order of the file."""
        by_heading = grouped(self._entries, lambda entry: headings[entry.writer])
        groups = [layout.Quotations(title, tuple(map(self._row, by_heading[title]))) for title in sorted(by_heading)]
        return layout.Section(quotations=groups, notes=list(below))

    def _row(self, entry: QuotedEntry) -> layout.Quotation:
        quotation, line = entry.quotation, entry.quotation.shown
        remarks = ["at a level such as fatal or panic"] if line.has_fatal_level else []
        if quotation.count > 1:
            remarks += self._about_repeats(quotation)
        return layout.Quotation(self._place(line), line.words, "; ".join(remarks), _is_open(quotation))

    def _place(self, line: QuotedLine) -> str:
        source = self._timed[line.source]
        if source.time is None:
            return f"line {source.line}"
        return f"line {source.line}, {source.date_and_time if self._has_dates else source.time_of_day}"

    def _about_repeats(self, quotation: Quotation) -> list[str]:
        differences = f", variously {_about_names(quotation)}" if quotation.differences else ""
        clauses = [f"{quotation.count:,} such lines{differences}"]
        times = [self._timed[line.source].time_us or 0 for line in (quotation.first, quotation.shown, quotation.last)]
        order = "" if times == sorted(times) else " in the file"
        for which, line in (("first", quotation.first), ("last", quotation.last)):
            if line != quotation.shown:
                term = term_in(line.words)
                other_term = f", with term {term}" if term and term != term_in(quotation.shown.words) else ""
                clauses.append(f"the {which}{order} is {self._place(line)}{other_term}")
        longest = quotation.longest
        if longest.duration and longest.duration != quotation.shown.duration:
            clauses.append(f"line {longest.source.line} reports {longest.duration[1]}")
        return clauses


def _about_names(quotation: Quotation) -> str:
    lists = [names(each if len(each) <= MAX_NAMES else (*each[:2], "others")) for each in quotation.differences]
    return ", and ".join(f"with {listed}" for listed in lists[:_MAX_DIFFERENCES])


# --- Who the members without a heading are, and where their logs are ---


def legend(
    shown: Sequence[QuotedEntry], entries: Sequence[QuotedEntry], ends: Mapping[Origin, QuotedLine], citer: Citer
) -> Iterator[str]:
    """Yield a paragraph for each such member. `ends` has the last line of each origin."""
    listed = [name for entry in shown for names in entry.quotation.differences for name in names]
    words = " ".join([entry.quotation.shown.words for entry in shown] + listed)
    known = {*citer.names, *(entry.writer.member for entry in entries)}
    without_heading = known - {"", *(entry.writer.member for entry in shown)}
    mentioned = sorted(member for member in without_heading if re.search(rf"\b{re.escape(member)}\b", words))
    for member in mentioned[:_MAX_MEMBERS]:
        origins = {entry.writer.origin for entry in entries if entry.writer.member == member}
        log = [entry for entry in entries if entry.writer.origin in origins]
        has_own_log = len({entry.writer for entry in log}) == 1
        name = citer.member(member)
        sentences = [f"{member} is {name}."] if name != member else []
        if has_own_log and (end := _end_of(log[0], ends)):
            sentences.append(f"The last line that was attributed to {name} is {citer.line_and_time(end)}.")
        yield " ".join(sentences)


def _end_of(entry: QuotedEntry, ends: Mapping[Origin, QuotedLine]) -> Source | None:
    """Return the last line of an entry's origin, unless it has no time, or the newest lines come first."""
    last = ends.get(entry.writer.origin)
    if last is None:
        return None
    timed = with_times((entry.quotation.first, last))
    earlier, end = timed[entry.quotation.first.source], timed[last.source]
    return end if end.time_us and end.time_us >= (earlier.time_us or 0) else None
