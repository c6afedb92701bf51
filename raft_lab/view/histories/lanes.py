"""Lay out the picture of a history: a lane per client, and a bar per operation from its call to its return.

Events are drawn in order, as far apart as their texts need. Only the labels at the bottom show the time.
"""

from collections import Counter
from collections.abc import Iterator, Sequence

from raft_lab.base.values import Value
from raft_lab.histories.history import History, Mark, Operation, value_text
from raft_lab.histories.linearizability import Linearizability
from raft_lab.histories.recorder import EARLIER
from raft_lab.view.picture import clip

MOST, AROUND = 40, 16  # up to 40 operations are drawn in full; of more, the last 16 up to the error
BAR = 27  # the height of a bar

_ROW, _GAP, _DOT, _CHARACTER = 46, 14, 22, 6.8
_LONGEST = 40  # the most characters in a bar
_SILENT = ("set", "write", "put", "append")  # operations whose results need not be shown

Places = dict[int, float]  # the x of every event: slot 2m has the calls of moment m, and slot 2m + 1 its returns
Dots = dict[Operation, tuple[float, int]]  # the x at which each operation takes effect, and its number in the order


class Bar(Value):
    """The position of an operation in the picture, in pixels."""

    operation: Operation
    x: float  # its call
    end: float  # its return, or the right edge of the picture if it never returned
    y: float  # its upper edge
    point: float | None  # where it takes effect in the order that was found; None if it is not part of that order
    number: int | None  # its number in that order, from 1


class Layout(Value):
    """The positions of everything in the picture."""

    bars: tuple[Bar, ...]
    lanes: tuple[tuple[str, float, float], ...]  # each client with the upper and lower edge of its lane
    marks: tuple[tuple[Mark, float, float], ...]
    ticks: tuple[tuple[float, str], ...]
    left: float
    width: float
    height: float
    hidden: int


def arrange(history: History, verdict: Linearizability | None = None) -> Layout:
    """Lay out a history, and the order that was found for it."""
    everyone = [o for o in history.operations if o.client != EARLIER]
    shown = _window(everyone, verdict)
    first = min((o.called for o in shown), default=0)
    last = max((o.called if o.returned is None else o.returned for o in shown), default=0)
    marks = [m for m in history.marks if len(shown) == len(everyone) or first <= m.at <= last]
    points = dict(zip(verdict.order, verdict.points, strict=True)) if verdict is not None else {}
    left = 16 + _CHARACTER * max([len(o.client) for o in shown] + [7 if marks else 0])
    impossible = verdict.impossible if verdict is not None else None
    places = _places(shown, marks, [points[o] for o in shown if o in points], left, impossible)
    right = max(places.values(), default=left) + 30
    right = max([right, *(places[2 * o.called] + _needs(o) + 20 for o in shown if o.unknown)])
    mark_rows, top = _mark_rows(marks, places)
    bars, lanes = _lanes(shown, places, _dots(shown, points, places), right, top)
    width = max([right + 16, 420, *(x + 20 + _CHARACTER * len(mark.text) for mark, x, _ in mark_rows)])
    height, hidden = (lanes[-1][2] if lanes else top) + 30, len(everyone) - len(shown)
    ticks = tuple(_ticks(shown, places, history))
    return Layout(tuple(bars), tuple(lanes), tuple(mark_rows), ticks, left, width, height, hidden)


def _window(operations: Sequence[Operation], verdict: Linearizability | None) -> list[Operation]:
    """Return the operations to draw: all, or the last ones up to the error (only those on its key, if it has one)."""
    if len(operations) <= MOST:
        return list(operations)
    end = operations[-1].called
    if verdict is not None and verdict.impossible is not None:
        wrong = verdict.impossible
        end = wrong.returned or end
        operations = [o for o in operations if wrong.key is None or o.key in (wrong.key, None)]
    elif verdict is not None and verdict.linearizable is None and verdict.points:
        end = verdict.points[-1]
    return [operation for operation in operations if operation.called <= end][-AROUND:]


def _places(
    shown: Sequence[Operation], marks: Sequence[Mark], points: Sequence[int], left: float, impossible: Operation | None
) -> Places:
    slots = {2 * o.called for o in shown} | {2 * o.returned + 1 for o in shown if o.returned is not None}
    slots |= {2 * mark.at for mark in marks} | {2 * point for point in points}
    dots = Counter(2 * point for point in points)
    places: Places = {}
    x = left + 32
    for slot in sorted(slots):
        for operation in (o for o in shown if o.returned is not None and 2 * o.returned + 1 == slot):
            sign = 34 if operation is impossible else 16 if operation.failed else 0
            x = max(x, places[2 * operation.called] + _needs(operation) + sign)
        places[slot] = x
        x += max(_GAP, _DOT * (dots[slot] + 0.6) if dots[slot] else 0)
    return places


def _needs(operation: Operation) -> float:
    """Return the width that a bar needs for its text."""
    return 20 + _CHARACTER * len(label(operation))


def label(operation: Operation) -> str:
    """Return the text of a bar: the request and its result."""
    asked = str(operation)
    if operation.unknown:
        return clip(f"{asked} …?", _LONGEST)
    if operation.failed or operation.kind in _SILENT:
        return clip(asked, _LONGEST)
    return clip(f"{asked} → {value_text(operation.result)}", _LONGEST)


def _dots(shown: Sequence[Operation], points: dict[Operation, int], places: Places) -> Dots:
    """Place the dots, those of one moment side by side."""
    seen: Counter[int] = Counter()
    dots = {}
    for number, (operation, point) in enumerate(points.items(), start=1):
        if operation in shown:
            dots[operation] = (places[2 * point] + _DOT * (seen[point] + 0.8), number)
            seen[point] += 1
    return dots


def _mark_rows(marks: Sequence[Mark], places: Places) -> tuple[list[tuple[Mark, float, float]], float]:
    """Place the marks in as few rows as their texts allow. Also return where the lanes begin."""
    ends: list[float] = []
    placed = []
    for mark in marks:
        x = places[2 * mark.at]
        row = next((n for n, end in enumerate(ends) if end < x), len(ends))
        ends[row : row + 1] = [x + 30 + _CHARACTER * len(mark.text)]
        placed.append((mark, x, 20.0 + 20 * row))
    return placed, 14.0 + 20 * len(ends) + (8 if ends else 0)


def _lanes(
    shown: Sequence[Operation], places: Places, dots: Dots, right: float, top: float
) -> tuple[list[Bar], list[tuple[str, float, float]]]:
    """Place the bars lane by lane. If operations of one client overlap, its lane gets further rows."""
    bars, lanes = [], []
    for client in dict.fromkeys(o.client for o in shown):
        ends: list[float] = []
        for operation in (o for o in shown if o.client == client):
            x = places[2 * operation.called]
            end = right if operation.returned is None else places[2 * operation.returned + 1]
            row = next((n for n, until in enumerate(ends) if until <= x), len(ends))
            ends[row : row + 1] = [end]
            bars.append(Bar(operation, x, end, top + 6 + _ROW * row, *dots.get(operation, (None, None))))
        lanes.append((client, top, top + _ROW * len(ends)))
        top = lanes[-1][2]
    return bars, lanes


def _ticks(shown: Sequence[Operation], places: Places, history: History) -> Iterator[tuple[float, str]]:
    """Yield the times at the bottom of the picture, as many as fit."""
    moments = {2 * o.called: o.called for o in shown}
    moments |= {2 * o.returned + 1: o.returned for o in shown if o.returned is not None}
    free = 0.0
    for slot in sorted(moments):
        if places[slot] >= free:
            said = history.when(moments[slot])
            yield places[slot], said
            free = places[slot] + 22 + _CHARACTER * len(said)
