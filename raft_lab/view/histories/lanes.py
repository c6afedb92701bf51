"""Lay out the picture of a history: a lane per client, and a bar per operation from its call to its return.

Events are drawn in order, as far apart as their texts need. Only the labels at the bottom show the time. If the check
for linearizability has found an order, a numbered dot on each bar shows where the operation takes effect. Marks above
the lanes show what happened to the servers. All lengths are in pixels.
"""

import math
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from raft_lab.base.values import Value
from raft_lab.histories.history import History
from raft_lab.histories.linearizability import Linearizability
from raft_lab.histories.operation import Mark, Operation
from raft_lab.histories.recorder import EARLIER
from raft_lab.histories.shop_operations import order_in, reply_words, request_words
from raft_lab.histories.texts import value_text
from raft_lab.view.picture import clip

MAX_OPERATIONS_DRAWN = 40  # a history with up to this many operations is drawn in full, or up to its error
AROUND = 16  # of a longer one, this many are drawn: the last ones up to the error
BAR_HEIGHT = 32
LANE_GAP = 5  # the empty strip at the bottom of a lane
AXIS_HEIGHT = 24
MARKS_LABEL = "servers"  # the name beside the marks, which show what happened to the servers

_FEW_UNANSWERED = 2  # each needs a row of its own, so any more are only listed
_FEW_OPERATIONS = 8  # with any more, the picture ends at the error, so that it can open there
_FEW_LANES = 3  # these fit on the first screen in any order
_ROW_HEIGHT = 59
_MARK_ROW_HEIGHT = 20
_SMALLEST_GAP = 14
_DOT_WIDTH = 24
_CHARACTER_WIDTH = 7.3  # of the font for code
_MAX_LABEL_CHARS = 40
_WITHOUT_RESULT = ("set", "write", "put", "append")  # operations whose results need not be shown


class Bar(Value):
    """The position of an operation in the picture.

    Attributes:
        operation: the operation that the bar stands for.
        x: the place of its call.
        end: the place of its return, or the right edge of the picture if it never returned.
        y: the bar's upper edge.
        point: where it takes effect in the order that was found; None if it is not part of that order.
        number: its number in that order, from 1; None if it is not part of that order.
    """

    operation: Operation
    x: float
    end: float
    y: float
    point: float | None
    number: int | None


class Lane(NamedTuple):
    """The part of the picture that has the bars of one client."""

    client: str
    top: float
    bottom: float


class PlacedMark(NamedTuple):
    """Something that happened to the servers, and the position of its sign."""

    mark: Mark
    x: float
    y: float


class Tick(NamedTuple):
    """A time at the bottom of the picture."""

    x: float
    text: str


class Layout(Value):
    """The positions of everything in the picture.

    Attributes:
        bars: the operations that are drawn.
        lanes: one for each client, from top to bottom.
        marks: what happened to the servers, above the lanes.
        ticks: the times below the lanes.
        left: the width of the clients' names.
        width: the width of the whole picture, with the names.
        height: its height.
        hidden: how many operations are not drawn.
        unanswered: those among them that got no answer, and that the table lists anyway.
    """

    bars: tuple[Bar, ...]
    lanes: tuple[Lane, ...]
    marks: tuple[PlacedMark, ...]
    ticks: tuple[Tick, ...]
    left: float
    width: float
    height: float
    hidden: int
    unanswered: tuple[Operation, ...] = ()


class _Slot(NamedTuple):
    """A place on the axis. Each moment has two: the first for calls, marks and dots, and the second for returns."""

    moment: int
    is_for_returns: bool = False


class _Dot(NamedTuple):
    """Where an operation takes effect, and its number in the order that was found."""

    x: float
    number: int


_Places = dict[_Slot, float]  # the x of every slot in use
_Effects = dict[Operation, int]  # the moment at which each operation takes effect, in the order that was found


def _call_slot(operation: Operation) -> _Slot:
    return _Slot(operation.called)


def _return_slot(operation: Operation) -> _Slot | None:
    return None if operation.returned is None else _Slot(operation.returned, is_for_returns=True)


def arrange(history: History, verdict: Linearizability | None = None) -> Layout:
    """Lay out a history, and the order that was found for it."""
    operations = [operation for operation in history.operations if operation.client != EARLIER]
    shown = _operations_to_draw(operations, verdict)
    unanswered = _unanswered_to_list(shown, verdict)
    shown = [operation for operation in shown if operation not in unanswered]
    hidden = len(operations) - len(shown)
    marks = _marks_during(shown, history.marks) if hidden else list(history.marks)
    effects = {} if verdict is None else dict(zip(verdict.order, verdict.points, strict=True))
    impossible = None if verdict is None else verdict.impossible

    left = _names_width(shown, marks)
    places = _place_slots(shown, marks, effects, left, impossible)
    right = _right_edge(shown, places, left)
    placed_marks, top = _place_marks(marks, places)
    bars, lanes = _place_bars(_by_client(shown, verdict), places, _place_dots(shown, effects, places), right, top)

    ends_of_marks = [placed.x + 20 + _text_width(placed.mark.text) for placed in placed_marks]
    bottom = lanes[-1].bottom if lanes else top
    return Layout(
        bars=tuple(bars),
        lanes=tuple(lanes),
        marks=tuple(placed_marks),
        ticks=tuple(_ticks(shown, places, history)),
        left=left,
        width=max(right + 16, 420, *ends_of_marks),
        height=bottom + AXIS_HEIGHT,
        hidden=hidden,
        unanswered=unanswered,
    )


def label(operation: Operation) -> str:
    """Return the text of a bar: the request and its result."""
    order = order_in(operation)
    request = request_words(order) if order else str(operation)
    if operation.unknown:
        return clip(f"{request} …?", _MAX_LABEL_CHARS)
    if operation.failed or operation.kind in _WITHOUT_RESULT:
        return clip(request, _MAX_LABEL_CHARS)
    result = reply_words(order, operation.result) if order else value_text(operation.result)
    return clip(f"{request} → {result}", _MAX_LABEL_CHARS)


# --- What to draw ---
def _operations_to_draw(operations: list[Operation], verdict: Linearizability | None) -> list[Operation]:
    """Return all operations, or the last ones up to the error (only those on its key, if it has one)."""
    impossible = None if verdict is None else verdict.impossible
    if len(operations) <= (MAX_OPERATIONS_DRAWN if impossible is None else _FEW_OPERATIONS):
        return operations
    room = AROUND if len(operations) > MAX_OPERATIONS_DRAWN else MAX_OPERATIONS_DRAWN
    last_moment = _moment_of_trouble(verdict)
    if last_moment is None:
        last_moment = operations[-1].called
    if impossible is not None and impossible.key is not None:
        keys = (impossible.key, None)  # an operation without a key may concern any key
        operations = [operation for operation in operations if operation.key in keys]
    latest = [operation for operation in operations if operation.called <= last_moment][-room:]
    return latest if impossible is None or impossible in latest else [impossible, *latest[1:]]


def _unanswered_to_list(shown: Sequence[Operation], verdict: Linearizability | None) -> tuple[Operation, ...]:
    """Return the unanswered operations that the verdict's order does not need, if they would hide the others."""
    needed = set(verdict.order) if verdict is not None else set()
    unanswered = tuple(operation for operation in shown if operation.unknown and operation not in needed)
    if len(unanswered) == len(shown):
        return unanswered[_FEW_UNANSWERED:]
    return unanswered if len(unanswered) > _FEW_UNANSWERED else ()


def _moment_of_trouble(verdict: Linearizability | None) -> int | None:
    """Return when the impossible operation returned, or where the search gave up. Otherwise return None."""
    if verdict is None:
        return None
    if verdict.impossible is not None:
        return verdict.impossible.returned or None
    has_given_up = verdict.linearizable is None
    return verdict.points[-1] if has_given_up and verdict.points else None


def _marks_during(shown: Sequence[Operation], marks: Sequence[Mark]) -> list[Mark]:
    moments = [slot.moment for slot in _slots_of(shown)]
    first, last = min(moments, default=0), max(moments, default=0)
    return [mark for mark in marks if first <= mark.at <= last]


def _slots_of(operations: Sequence[Operation]) -> set[_Slot]:
    """Return the slots in which these operations are called or return."""
    returns = {slot for slot in map(_return_slot, operations) if slot is not None}
    return returns | set(map(_call_slot, operations))


# --- From left to right ---
def _text_width(text: str) -> float:
    return _CHARACTER_WIDTH * len(text)


def _label_width(operation: Operation) -> float:
    return 22 + _text_width(label(operation))


def _sign_width(operation: Operation, impossible: Operation | None) -> int:
    """Return the room that a bar needs for a ✗ before its label."""
    return 18 if operation is impossible or operation.failed else 0


def _names_width(shown: Sequence[Operation], marks: Sequence[Mark]) -> float:
    names = [operation.client for operation in shown]
    if marks:
        names.append(MARKS_LABEL)
    return 36 + max(map(_text_width, names), default=0.0)


def _place_slots(
    shown: Sequence[Operation], marks: Sequence[Mark], effects: _Effects, left: float, impossible: Operation | None
) -> _Places:
    """Place each slot as far left as possible: bars need room for their labels, and dots must not overlap."""
    dots_in = Counter(_Slot(effects[operation]) for operation in shown if operation in effects)
    slots = _slots_of(shown) | {_Slot(mark.at) for mark in marks} | set(dots_in)
    places: _Places = {}
    x = left + 28
    for slot in sorted(slots):
        for operation in shown:
            if _return_slot(operation) == slot:  # its bar ends here, so its label must fit before this slot
                begin = places[_call_slot(operation)]
                x = max(x, begin + _label_width(operation) + _sign_width(operation, impossible))
        places[slot] = x
        if slot in dots_in:
            x += _DOT_WIDTH * (dots_in[slot] + 0.6)
        else:
            x += _SMALLEST_GAP
    return places


def _right_edge(shown: Sequence[Operation], places: _Places, left: float) -> float:
    """Return where the bars end that have no answer. They need room for their labels, too."""
    right = max(places.values(), default=left) + 30
    for operation in shown:
        if operation.unknown:
            right = max(right, places[_call_slot(operation)] + _label_width(operation) + 20)
    return right


def _place_dots(shown: Sequence[Operation], effects: _Effects, places: _Places) -> dict[Operation, _Dot]:
    """Place the dots. Those of one moment are side by side."""
    dots_so_far: Counter[int] = Counter()  # by moment
    dots = {}
    for number, (operation, moment) in enumerate(effects.items(), start=1):
        if operation in shown:
            dots[operation] = _Dot(places[_Slot(moment)] + _DOT_WIDTH * (dots_so_far[moment] + 0.8), number)
            dots_so_far[moment] += 1
    return dots


def _ticks(shown: Sequence[Operation], places: _Places, history: History) -> Iterator[Tick]:
    """Yield the times at the bottom of the picture, as many as fit. Of events at the same time, the first gets it."""
    free_from = 0.0
    previous_text = None
    for slot in sorted(_slots_of(shown)):
        tick = Tick(places[slot], history.when(slot.moment))
        if tick.x >= free_from and tick.text != previous_text:
            free_from = tick.x + 22 + _text_width(tick.text)
            previous_text = tick.text
            yield tick


# --- From top to bottom ---
def _take_row(row_ends: list[float], begin: float, end: float) -> int:
    """Put something into the first row that is free at `begin`, or into a new one. Return the row's number.

    `row_ends` says how far each row is filled. This function updates it.
    """
    for row, row_end in enumerate(row_ends):
        if row_end <= begin:
            row_ends[row] = end
            return row
    row_ends.append(end)
    return len(row_ends) - 1


def _place_marks(marks: Sequence[Mark], places: _Places) -> tuple[list[PlacedMark], float]:
    """Place the marks in as few rows as their texts allow. Also return where the lanes begin."""
    if not marks:
        return [], 0.0
    row_ends: list[float] = []
    placed = []
    for mark in marks:
        x = places[_Slot(mark.at)]
        end = x + 30 + _text_width(mark.text)
        row = _take_row(row_ends, x, math.nextafter(end, math.inf))  # unlike bars, marks must not touch
        placed.append(PlacedMark(mark, x, 10.0 + _MARK_ROW_HEIGHT * row))
    return placed, 6.0 + _MARK_ROW_HEIGHT * len(row_ends)


def _by_client(shown: Sequence[Operation], verdict: Linearizability | None) -> dict[str, list[Operation]]:
    """Sort operations into lanes. Of many lanes, the first have the impossible operation, and those just before it."""
    clients = [operation.client for operation in shown]
    if verdict is not None and verdict.impossible is not None and len(set(clients)) > _FEW_LANES:
        nearest = (verdict.impossible, *reversed(verdict.order))
        clients = [operation.client for operation in nearest if operation in shown] + clients
    return {client: [operation for operation in shown if operation.client == client] for client in clients}


def _place_bars(
    by_client: dict[str, list[Operation]], places: _Places, dots: dict[Operation, _Dot], right: float, top: float
) -> tuple[list[Bar], list[Lane]]:
    """Place the bars lane by lane. If operations of one client overlap, its lane gets further rows."""
    bars, lanes = [], []
    for client, operations in by_client.items():
        row_ends: list[float] = []
        for operation in operations:
            return_slot = _return_slot(operation)
            begin = places[_call_slot(operation)]
            end = right if return_slot is None else places[return_slot]
            row = _take_row(row_ends, begin, end)
            point, number = dots.get(operation, (None, None))
            bars.append(Bar(operation, begin, end, top + 8 + _ROW_HEIGHT * row, point, number))
        bottom = top + _ROW_HEIGHT * len(row_ends)
        lanes.append(Lane(client, top, bottom))
        top = bottom
    return bars, lanes
