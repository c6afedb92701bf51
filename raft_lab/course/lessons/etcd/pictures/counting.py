"""Draw clients that count visits on lanes, one request after another, as in part 1."""

import ast
from collections.abc import Iterator, Sequence
from typing import Any

from raft_lab.course.lessons.etcd.checks.race import Exchange
from raft_lab.course.pictures.lanes.parts import Bar, Mark, Message, Part
from raft_lab.course.pictures.lanes.scene import Axis, Lane
from raft_lab.course.pictures.programs.causes import why_it_ran
from raft_lab.course.pictures.programs.run import Lanes, ProgramRun, ProgramStep, step_with
from raft_lab.course.pictures.programs.turns import Turn
from raft_lab.kv import KeyValue, Put, Range, Txn
from raft_lab.kv.protocol.responses import RangeResponse, TxnResponse
from raft_lab.kv.store.store import Store
from raft_lab.sim.why.cause import Cause

_MAX_REQUESTS = 40
_IN_VIEW = 7  # requests
_WAY = 0.22  # how long a message takes. Each request has the time 1 to itself.


def counting_run(key: str, store: Store, exchanges: Sequence[Exchange], *, is_wrong: bool) -> ProgramRun:
    """Return a race for the workbench. `store` is the one at its end."""
    shown = exchanges[:_MAX_REQUESTS]
    end = len(shown) + 1.4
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
    cause = _cause_of(key, store, shown, steps) if is_wrong else None
    picture = Lanes(lanes, Axis(0, end), parts, _IN_VIEW)
    return ProgramRun(f"The counter “{key}”", steps, picture, start=start, cause=cause)


def _cause_of(key: str, store: Store, exchanges: Sequence[Exchange], steps: Sequence[ProgramStep]) -> Cause | None:
    """Explain the first write that does not add 1, a client that ends after a refusal, or else the last request."""
    recorded = [each for each in exchanges if each.turn and each.turn.waiting]
    miscount = next((each for each in recorded if _miscounts(key, store, each)), None)
    refused = (each for each in recorded if isinstance(each.outcome, TxnResponse) and not each.outcome.succeeded)
    if not miscount and (last := next((each for each in refused if each.last_turn), None)):
        words = f"the function of {last.client} ends, although its transaction has failed"
        index, line = step_with(steps, last.last_turn), last.last_turn.visits[-1]
        return why_it_ran(steps, index, line, words, begins_with_the_condition=isinstance(line.node, ast.Return))
    if not recorded:
        return None
    exchange = miscount or recorded[-1]
    words = f"{exchange.client} yields `{exchange.turn.request}`"
    index, line = step_with(steps, exchange.turn), exchange.turn.waiting[0]
    return why_it_ran(steps, index, line, words, begins_with_the_condition=not miscount)


def _miscounts(key: str, store: Store, exchange: Exchange) -> bool:
    """Return whether a request has written the counter, but not the number after the one that it had."""
    has_written = isinstance(exchange.request, Put) or getattr(exchange.outcome, "succeeded", False)
    revision = getattr(exchange.outcome, "revision", 0)
    after = store.at(revision).get(key.encode()) if has_written and revision else None
    if after is None or after.mod_revision != revision or exchange.outcome is None:
        return False
    before = store.at(revision - 1).get(key.encode()) if after.version > 1 else None
    count = before.value if before else b"0"
    return not count.isdigit() or after.value != b"%d" % (int(count) + 1)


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
