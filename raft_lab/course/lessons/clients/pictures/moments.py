"""A history in which the reader drags a point along each request, while one imagined server replays them in order.

Every order of the requests is replayed here in advance. The browser only looks up the order of the points, so the
picture works without a kernel. Positions run from 0 to 1, and show the order of events, not their times.
"""

from collections.abc import Sequence
from itertools import permutations
from typing import NamedTuple

from raft_lab.histories.history import History
from raft_lab.histories.models.choosing import model_for
from raft_lab.histories.operation import Operation
from raft_lab.histories.shop_operations import order_in, reply_words, request_words
from raft_lab.sim.shop.orders import Order, owners
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture

MAX_REQUESTS = 4  # the replay of more does not fit side by side on a phone
_MARGIN = 0.25  # between a point and the end of its bar, as a share of the distance between two events

_Sequence = tuple[int, ...]  # the numbers of the requests, in the order in which the imagined server gets them


class _Bar(NamedTuple):
    """A customer's request, and the numbers of the events at which it begins and ends."""

    operation: Operation
    order: Order
    begin: int
    end: int

    @property
    def name(self) -> str:
        """The request as a noun, such as "Ben's order"."""
        return f"{self.order.customer}'s {'question' if self.order.kind == 'ask' else 'order'}"


def moments_puzzle(history: History, title: str = "") -> Picture:
    """Return a puzzle: choose a moment for each request, so that a single server would give the same replies.

    Args:
        history: the history of a `Shop`, with two to four requests of customers, all answered.
        title: a quiet line above the task.

    Raises:
        ValueError: if the history is not of that kind.
    """
    puzzle = {"title": title, **encode_puzzle(history)}
    lines = [f"{request['words']} → {request['reply']}" for request in puzzle["requests"]]
    text = "\n".join(["Could a single server have given these replies?", *lines])
    return Picture("course/lessons/clients/static/moments/moments.js", {"puzzle": puzzle}, text)


def encode_puzzle(history: History) -> Json:
    """Return the requests of a history, the replay of each order that their bars allow, and what rules out the rest."""
    bars = _bars_of(history)
    last_event = max(bar.end for bar in bars)
    replays = {sequence: _replay(history, bars, sequence) for sequence in permutations(range(len(bars)))}
    fitting = [sequence for sequence, turns in replays.items() if all(turn["fits"] for turn in turns)]
    orders = [
        {
            "turns": turns,
            "points": [point / last_event for point in _points_for(bars, sequence)],
            "fits": sequence in fitting,
        }
        for sequence, turns in replays.items()
        if _is_allowed(bars, sequence)
    ]
    return {
        "requests": [_encode_request(bar, last_event) for bar in bars],
        "orders": orders,
        "obstacle": _obstacle(bars, fitting),
    }


def _bars_of(history: History) -> list[_Bar]:
    operations = history.operations
    if not 2 <= len(operations) <= MAX_REQUESTS:
        raise ValueError(f"the history needs 2 to {MAX_REQUESTS} requests, but it has {len(operations)}")
    answered = []
    for operation in operations:
        order = order_in(operation)
        if order is None or operation.returned is None or operation.failed:
            raise ValueError(f"{operation.client}'s {operation} is not an answered request of a shop's customer")
        # Within one moment, requests come before replies.
        answered.append((operation, order, (operation.called, "request"), (operation.returned, "response")))
    events = sorted({event for _, _, begin, end in answered for event in (begin, end)})
    return [_Bar(operation, order, events.index(begin), events.index(end)) for operation, order, begin, end in answered]


def _encode_request(bar: _Bar, last_event: int) -> Json:
    return {
        "customer": bar.order.customer,
        "seat": bar.order.seat,
        "title": f"{bar.order.customer} {'asks' if bar.order.kind == 'ask' else 'orders'}",
        "words": request_words(bar.order),
        "reply": reply_words(bar.order, bar.operation.result),
        "begin": bar.begin / last_event,
        "end": bar.end / last_event,
    }


def _replay(history: History, bars: Sequence[_Bar], sequence: _Sequence) -> list[Json]:
    """Let one server carry out the requests. Return its reply to each, and who owns the seat afterwards."""
    model = model_for(history)
    assert model.reply is not None
    data = model.initial
    turns: list[Json] = []
    for number in sequence:
        bar = bars[number]
        reply = reply_words(bar.order, model.reply(data, bar.operation))
        fits, data = model.step(data, bar.operation)
        turns.append({"request": number, "reply": reply, "fits": fits, "owner": owners(data).get(bar.order.seat, "")})
    return turns


def _is_allowed(bars: Sequence[_Bar], sequence: _Sequence) -> bool:
    """Return whether no request comes before one that was answered before it began."""
    return not any(
        bars[later].end < bars[earlier].begin
        for position, earlier in enumerate(sequence)
        for later in sequence[position + 1 :]
    )


def _points_for(bars: Sequence[_Bar], sequence: _Sequence) -> list[float]:
    """Return a point in each bar, as early as an allowed sequence permits."""
    gap = (1 - _MARGIN) / len(bars)  # all points fit between two events
    points = [0.0] * len(bars)
    previous = 0.0
    for number in sequence:
        previous = points[number] = max(previous + gap, bars[number].begin + _MARGIN)
    return points


def _obstacle(bars: Sequence[_Bar], fitting: Sequence[_Sequence]) -> Json | None:
    """Return two requests that the replies need in one order and time puts in the other, if there are such."""
    for first, second in permutations(range(len(bars)), 2):
        needs_second_first = all(sequence.index(second) < sequence.index(first) for sequence in fitting)
        if fitting and needs_second_first and bars[first].end < bars[second].begin:
            early, late = bars[first], bars[second]
            reason = (
                f"The replies fit only if {late.name} comes before {early.name}. "
                f"But {early.name} was answered before {late.name} began."
            )
            return {"first": first, "second": second, "reason": reason}
    return None
