"""Print the log's own words under their writers, each with its line and its time."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from math import ceil
from typing import NamedTuple

from raft_lab.base.words import counted, names
from raft_lab.tools.replay.account.levels import Level
from raft_lab.tools.replay.account.messages import term_in
from raft_lab.tools.replay.account.transcript import MAX_NAMES, Quotation, QuotedLine, Transcript, with_times
from raft_lab.tools.replay.account.weights import Weight
from raft_lab.tools.replay.report.citing import Citer
from raft_lab.tools.replay.report.layout import WIDTH, prose, wrapped
from raft_lab.tools.replay.report.legend import legend
from raft_lab.tools.replay.report.notes import note_paragraphs
from raft_lab.tools.replay.report.ranking import chosen
from raft_lab.tools.replay.report.writers import Entry, Writer, headings_of

MAX_LISTED = 200  # kinds of lines that --coverage adds
_MAX_DIFFERENCES = 3  # lists of names after one count
_USUAL_MARGIN = 30  # columns that a row loses to its line, its time and the wrapping


class Quotations(NamedTuple):
    """What a report quotes.

    Attributes:
        rows: the headings, the quotations and the legend.
        notes: the general notes about their words.
        left_out: a phrase that counts the warnings and errors that are not quoted, or ''.
        other_rows: the candidates that did not fit, for `--coverage`.
    """

    rows: Sequence[str] = ()
    notes: Sequence[str] = ()
    left_out: str = ""
    other_rows: Sequence[str] = ()


def quotations_of(
    entries: Sequence[Entry], transcript: Transcript, citer: Citer, *, is_clear: bool = False
) -> Quotations:
    """Choose among the entries, and print them."""
    shown = chosen(entries, _rows_needed, is_clear=is_clear)
    shown_ids = set(map(id, shown))
    others = [entry for entry in entries if id(entry) not in shown_ids]
    others.sort(key=lambda entry: (not entry.quotation.level, -entry.quotation.shown.weight, -entry.quotation.level))
    headings = headings_of((entry.writer for entry in entries), citer)
    other_rows = list(_Table(others[:MAX_LISTED]).rows(headings))
    if len(others) > MAX_LISTED:
        other_rows.append(f"… and {counted(len(others) - MAX_LISTED, 'more kind')}.")
    notes = [] if is_clear else note_paragraphs(_words_to_explain(shown))
    rows = [*_Table(shown).rows(headings), *prose(legend(shown, entries, transcript.ends, citer))]
    return Quotations(rows, notes, _about_left_out(others, shown, transcript.dropped), other_rows)


def _rows_needed(entry: Entry) -> int:
    quotation, width = entry.quotation, WIDTH - _USUAL_MARGIN
    rows = ceil(len(quotation.shown.words) / width)
    return rows + 1 + round(len(_about_names(quotation)) / width) if quotation.count > 1 else rows


def _words_to_explain(shown: Sequence[Entry]) -> list[str]:
    """Return the words that may get a note. Advice about a settled warning would distract from an open one."""
    quotations = [entry.quotation for entry in shown]
    if any(map(_is_open, quotations)):
        quotations = [quotation for quotation in quotations if _may_matter(quotation)]
    return [quotation.shown.words for quotation in quotations]


def _may_matter(quotation: Quotation) -> bool:
    return quotation.shown.weight > Weight.SETTLED or quotation.level is Level.FATAL


def _about_left_out(left_out: Sequence[Entry], shown: Sequence[Entry], dropped: int) -> str:
    shown_kinds = {entry.quotation.wording for entry in shown}
    open_ones = [entry.quotation for entry in left_out if _is_open(entry.quotation)]
    settled = [entry.quotation for entry in left_out if entry.quotation.level and not _is_open(entry.quotation)]
    parts = []
    if kinds := {quotation.wording for quotation in open_ones} - shown_kinds:
        parts.append(f"{counted(len(kinds), 'more kind')} of warning or trouble")
    if repeats := sum(quotation.count for quotation in open_ones if quotation.wording in shown_kinds):
        parts.append(f"{counted(repeats, 'more line')} like those above")
    if dropped:
        parts.append(f"{counted(dropped, 'warning')} beyond the limit on kinds")
    if settled:
        parts.append(counted(sum(quotation.count for quotation in settled), "routine or temporary warning"))
    return ", and ".join(parts)


def _is_open(quotation: Quotation) -> bool:
    return quotation.shown.weight >= Weight.UNEXPLAINED


class _Table:
    """Prints entries in two columns. The times have dates only if the entries span several days."""

    def __init__(self, entries: Sequence[Entry]) -> None:
        self._entries = sorted(entries, key=lambda entry: entry.quotation.shown.source.place)
        quotations = [entry.quotation for entry in self._entries]
        self._timed = with_times(line for each in quotations for line in (each.first, each.shown, each.last))
        days = {f"{source.time:%m%d}" for source in self._timed.values() if source.time and source.style.has_date}
        self._has_dates = len(days) > 1
        self._width = max((len(self._place(each.shown)) for each in quotations), default=0)

    def rows(self, headings: dict[Writer, str]) -> Iterator[str]:
        """Yield each writer's heading, and its quotations in the order of the file."""
        by_heading: dict[str, list[Quotation]] = defaultdict(list)
        for entry in self._entries:
            by_heading[headings[entry.writer]].append(entry.quotation)
        for heading, quotations in sorted(by_heading.items()):
            yield heading
            for quotation in quotations:
                mark = "!" if _is_open(quotation) else " "
                margin = f"{mark} {self._place(quotation.shown):{self._width}}  "
                indent = " " * len(margin)
                yield from wrapped(quotation.shown.words, margin, indent)
                if quotation.count > 1:
                    yield from wrapped(f"({self._about_repeats(quotation)})", indent, indent)

    def _place(self, line: QuotedLine) -> str:
        source = self._timed[line.source]
        if source.time is None:
            return f"line {source.line}"
        return f"line {source.line}, {source.date_and_time if self._has_dates else source.time_of_day}"

    def _about_repeats(self, quotation: Quotation) -> str:
        clauses = [f"{quotation.count:,} such lines{_about_names(quotation)}"]
        times = [self._timed[line.source].time_us or 0 for line in (quotation.first, quotation.shown, quotation.last)]
        order = "" if times == sorted(times) else " in the file"
        for which, line in (("first", quotation.first), ("last", quotation.last)):
            if line != quotation.shown:
                clauses.append(f"the {which}{order} is {self._place(line)}{_about_other_term(line, quotation.shown)}")
        longest = quotation.longest
        if longest.duration and longest.duration != quotation.shown.duration:
            clauses.append(f"the longest time is {longest.duration[1]}, in line {longest.source.line}")
        return "; ".join(clauses)


def _about_other_term(line: QuotedLine, shown: QuotedLine) -> str:
    term = term_in(line.words)
    return f", with term {term}" if term and term != term_in(shown.words) else ""


def _about_names(quotation: Quotation) -> str:
    lists = [names(each if len(each) <= MAX_NAMES else (*each[:2], "others")) for each in quotation.differences]
    if len(lists) > _MAX_DIFFERENCES:
        lists[_MAX_DIFFERENCES:] = ["others"]
    return ", about " + ", and about ".join(lists) if lists else ""
