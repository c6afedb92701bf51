"""Draw clients that count visits on lanes, one request after another, as in part 1."""

from collections.abc import Iterator, Sequence
from typing import Any

from raft_lab.course.lessons.etcd.checks.race import Exchange
from raft_lab.course.pictures.lanes.parts import Bar, Mark, Message, Part
from raft_lab.course.pictures.lanes.programs import ProgramStep, Turn, programs_picture
from raft_lab.course.pictures.lanes.scene import Axis, Lane
from raft_lab.kv import KeyValue, Put, Range, Txn
from raft_lab.kv.protocol.responses import RangeResponse, TxnResponse
from raft_lab.kv.store.store import Store
from raft_lab.view.widget import Picture

_MAX_REQUESTS = 40
_IN_VIEW = 7  # requests
_WAY = 0.22  # how long a message takes. Each request has the time 1 to itself.


def counting_picture(key: str, store: Store, exchanges: Sequence[Exchange], *, is_wrong: bool) -> Picture:
    """Return the picture of a race. `store` is the one at its end. A wrong race opens at its last request."""
    shown = exchanges[:_MAX_REQUESTS]
    end = len(shown) + 0.9
    parts: list[Part] = list(_counter(key, store, shown, end, is_wrong and len(shown) == len(exchanges)))
    steps, timed_out_at = [], 0
    for time, exchange in enumerate(shown, start=1):
        timed_out_at = time if exchange.outcome is None else timed_out_at
        parts += _messages(exchange, timed_out_at if exchange.is_late else time, time)
        turn = exchange.turn or Turn(str(exchange.request))
        steps.append(ProgramStep(exchange.client, time - _WAY, exchange.in_words(key), turn))
        if exchange.last_turn:
            parts.append(Mark(exchange.client, time + _WAY, "ends"))
            ending = f"The function of {exchange.client} ends."
            steps.append(ProgramStep(exchange.client, time + _WAY, ending, exchange.last_turn))
    first, *others = sorted({exchange.client for exchange in shown})
    lanes = [Lane(name, height=56 if name == "etcd" else 40, gap=62) for name in (first, "etcd", *others)]
    start = max(index for index, step in enumerate(steps) if step.turn.request) if is_wrong else 0
    return programs_picture(f"The counter “{key}”", lanes, Axis(0, end), parts, steps, start=start, span=_IN_VIEW)


def _counter(key: str, store: Store, exchanges: Sequence[Exchange], end: float, ends_badly: bool) -> Iterator[Bar]:
    """Yield a bar for each state of the counter."""
    states: dict[KeyValue | None, float] = {store.base.get(key.encode()): 0}
    for time, exchange in enumerate(exchanges, start=1):
        if revision := getattr(exchange.outcome, "revision", 0):
            states.setdefault(store.at(revision).get(key.encode()), time)
    for (kv, begin), until in zip(states.items(), [*list(states.values())[1:], end], strict=True):
        words, note = (kv.value.decode(errors="replace"), f"rev. {kv.mod_revision}") if kv else ("no key", "")
        look: Any = "solid" if kv else "off"
        if ends_badly and until == end:
            look = "harmful"
        yield Bar("etcd", begin, until, look, words, note=note, hue=0)


def _messages(exchange: Exchange, sent: float, time: float) -> Iterator[Part]:
    """Draw a request and its response. One that has timed out is drawn only if it arrives later."""
    client, outcome = exchange.client, exchange.outcome
    if outcome is None:
        yield Mark(client, time - _WAY, "timeout")
        return
    yield Message(client, "etcd", sent - _WAY, time, _briefly(exchange.request))
    if exchange.is_late:
        return
    is_refused = isinstance(outcome, TxnResponse) and not outcome.succeeded
    yield Message("etcd", client, time, time + _WAY, look="bold" if is_refused else "faint")
    if is_refused:
        yield Mark(client, time + _WAY, "refused", anchor="end" if exchange.last_turn else "middle")
    elif isinstance(outcome, RangeResponse):
        found = outcome.kvs[0].value.decode(errors="replace") if outcome.kvs else "–"
        yield Bar(client, time + _WAY, time + 3.4 * _WAY, "outline", found)


def _briefly(request: object) -> str:
    match request:
        case Range():
            return "get"
        case Put(value=value):
            return f"put {value.decode(errors='replace'):.12}"
        case Txn(compare=conditions, success=[Put() as put, *_]):
            return _briefly(put) + (" if…" if conditions else "")
    return str(request).partition(" ")[0]
