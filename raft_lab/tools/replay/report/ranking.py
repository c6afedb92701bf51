"""Choose the quotations that fit into a report. A high count is no advantage, so a rare line survives a flood."""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence

from raft_lab.tools.replay.account.levels import LogLevel
from raft_lab.tools.replay.account.transcript import MAX_EXCERPT_LINES
from raft_lab.tools.replay.account.weights import Weight, weight_of_words
from raft_lab.tools.replay.report.notes import note_for
from raft_lab.tools.replay.report.writers import QuotedEntry

MAX_ROWS = 40  # of quotations, without their headings
_MAX_WRITERS = 12  # each needs a row for its heading
_MAX_ROWS_WITH_CONTEXT = 18  # lines that are neither trouble nor unexplained fill a report only this far
_MAX_CLUES = 3  # kinds of each weight that come before the unexplained warnings

_CITED = Weight.TROUBLE + 1
_DECISIVE = Weight.TROUBLE + 2
_WORDS_COMPARED = 3


def chosen(
    entries: Sequence[QuotedEntry], rows_of: Callable[[QuotedEntry], int], *, is_clear: bool
) -> list[QuotedEntry]:
    """Return the entries to show, the most important first. After an all-clear, only the turning points matter."""
    is_excerpt = sum(entry.quotation.count for entry in entries) <= MAX_EXCERPT_LINES
    shown: list[QuotedEntry] = []
    rows = 0
    for score, entry in sorted(_scored(entries), key=lambda scored: -scored[0]):
        if is_clear:
            room = _MAX_ROWS_WITH_CONTEXT if _importance(entry) >= _CITED else 0
        else:
            room = MAX_ROWS if is_excerpt else _room_for(entry, score, shown)
        if rows + rows_of(entry) <= room and len({each.writer for each in (*shown, entry)}) <= _MAX_WRITERS:
            shown.append(entry)
            rows += rows_of(entry)
    return shown


def _room_for(entry: QuotedEntry, score: float, shown: Sequence[QuotedEntry]) -> int:
    """Return up to how many rows this entry may fill the report about a long log."""
    is_warning_with_note = entry.quotation.level and score >= Weight.SETTLED and note_for(entry.quotation.shown.words)
    if max(score, _importance(entry)) < Weight.UNEXPLAINED and not is_warning_with_note:
        return _MAX_ROWS_WITH_CONTEXT if score >= Weight.LEADER else 0
    is_new = all(other.quotation.wording != entry.quotation.wording for other in shown)
    return MAX_ROWS if is_new or score >= Weight.CHANGE else _MAX_ROWS_WITH_CONTEXT


def _scored(entries: Sequence[QuotedEntry]) -> Iterator[tuple[float, QuotedEntry]]:
    """Yield each entry with its importance, less a penalty for each better entry that begins or ends like it."""
    seen: Counter[tuple[str, ...]] = Counter()
    clues: Counter[int] = Counter()
    for entry in sorted(entries, key=_importance, reverse=True):
        words = entry.quotation.wording.replace("_", " ").removesuffix("…").split()
        traits = (tuple(words[:_WORDS_COMPARED]), tuple(words[-_WORDS_COMPARED:]), tuple(words))
        penalty = sum(seen[trait] for trait in traits) / 2
        importance = _importance(entry)
        is_clue = Weight.FAILURE < importance < Weight.UNEXPLAINED  # a change, or a failure that a note explains
        if is_clue and tuple(words) not in seen and clues[int(importance)] < _MAX_CLUES:
            clues[int(importance)] += 1
            importance, penalty = Weight.TROUBLE, 0
        seen.update(traits)
        if entry.is_cited or _is_single_change(entry):
            penalty /= 3
        yield importance - penalty, entry


def _is_single_change(entry: QuotedEntry) -> bool:
    """Return whether an entry is one line of trouble such as a step-down. Another member's is no mere repeat of it."""
    line = entry.quotation.shown
    return entry.quotation.count == 1 and line.weight is Weight.TROUBLE and weight_of_words(line.words) is Weight.CHANGE


def _importance(entry: QuotedEntry) -> float:
    """Return a number on the scale of `Weight`. Within one weight, errors and lines with a note come first."""
    quotation = entry.quotation
    note = note_for(quotation.shown.words)
    if quotation.level is LogLevel.FATAL or (note and note.repair):
        return _DECISIVE
    if entry.is_cited:
        return _CITED
    if entry.is_in_shutdown and quotation.shown.weight < Weight.UNEXPLAINED:
        return min(quotation.shown.weight, Weight.ROUTINE)
    return quotation.shown.weight + quotation.level / 10 + (0.5 if note else 0)
