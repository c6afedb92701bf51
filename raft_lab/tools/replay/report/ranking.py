"""Choose the quotations that fit into a report. How often a line occurs does not count, so a rare one survives a flood."""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence

from raft_lab.tools.replay.account.levels import Level
from raft_lab.tools.replay.account.weights import Weight
from raft_lab.tools.replay.report.notes import note_for
from raft_lab.tools.replay.report.writers import Entry

MAX_ROWS = 40  # of quotations, without their headings
_MAX_ROWS_WITH_CONTEXT = 18  # lines that are neither trouble nor unexplained fill a report only this far
_MAX_RANKED = 500  # entries of each level and weight

_CITED = Weight.TROUBLE + 1
_DECISIVE = Weight.TROUBLE + 2
_WORDS_COMPARED = 3


def chosen(entries: Sequence[Entry], rows_of: Callable[[Entry], int], *, is_clear: bool) -> list[Entry]:
    """Return the entries to show, the most important first. After an all-clear, only the turning points matter."""
    ranked = sorted(_scored(entries), key=lambda scored: -scored[0])
    if not is_clear and len(entries) <= MAX_ROWS and sum(map(rows_of, entries)) <= MAX_ROWS:
        return [entry for _, entry in ranked]
    shown = []
    rows = 0
    for score, entry in ranked:
        if is_clear and _importance(entry) < _CITED:
            continue
        is_urgent = score >= Weight.NOTABLE and _importance(entry) >= Weight.UNEXPLAINED
        if rows + rows_of(entry) <= (MAX_ROWS if is_urgent else _MAX_ROWS_WITH_CONTEXT):
            shown.append(entry)
            rows += rows_of(entry)
    return shown


def _scored(entries: Sequence[Entry]) -> Iterator[tuple[float, Entry]]:
    """Yield each entry with its importance, less a penalty for each better entry that begins or ends like it."""
    seen: Counter[tuple[str, ...]] = Counter()
    for entry in sorted(_without_floods(entries), key=_importance, reverse=True):
        words = entry.quotation.wording.split()
        traits = (tuple(words[:_WORDS_COMPARED]), tuple(words[-_WORDS_COMPARED:]), tuple(words))
        penalty = sum(seen[trait] for trait in traits) / 2
        seen.update(traits)
        yield _importance(entry) - (penalty / 3 if entry.is_cited else penalty), entry


def _without_floods(entries: Sequence[Entry]) -> Iterator[Entry]:
    """Leave out entries that begin like so many others that they cannot be chosen."""
    seen: Counter[tuple[object, ...]] = Counter()
    for entry in entries:
        quotation = entry.quotation
        kind = (quotation.level, quotation.shown.weight, *quotation.wording.split()[:1])
        seen[kind] += 1
        if seen[kind] <= _MAX_RANKED:
            yield entry


def _importance(entry: Entry) -> float:
    """Return a number on the scale of `Weight`. Within one weight, errors and lines with a note come first."""
    quotation = entry.quotation
    note = note_for(quotation.shown.words)
    if quotation.level is Level.FATAL or (note and note.repair):
        return _DECISIVE
    if entry.is_cited:
        return _CITED
    return quotation.shown.weight + quotation.level / 10 + (0.5 if note else 0)
