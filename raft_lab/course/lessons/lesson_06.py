"""Lesson 06: transactions and revisions of etcd."""

import functools
import itertools
from collections.abc import Callable, Generator, Iterator
from typing import Any

from raft_lab import ActionRefused, Cluster
from raft_lab.base.errors import HandlerError
from raft_lab.course.exercises.function import Case, FunctionExercise
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import Lesson
from raft_lab.kv.clients.clients import Clients, Pause, Program
from raft_lab.kv.protocol.requests import DeleteRange, KeyValue, Put, Range, RangeResponse, Txn, TxnResponse
from raft_lab.kv.server import KVServer, apply
from raft_lab.kv.store.store import Store
from raft_lab.raft.guard.step import where_it_failed
from raft_lab.sim.schedule import draw

LESSON = Lesson("06-etcd")

# --- Revisions ---------------------------------------------------------------------------------------

_Op = Put | DeleteRange
_TRANSACTIONS: tuple[tuple[_Op, ...], ...] = (
    (Put(b"a", b"1"),),
    (Put(b"a", b"2"),),
    (Put(b"b", b"1"),),
    (Put(b"a", b"1"), Put(b"b", b"1")),
    (DeleteRange(b"a"),),
    (Put(b"b", b"2"), DeleteRange(b"a")),
    (),
)


def _sequences(seed: int) -> Iterator[Case]:
    """Yield all short sequences of transactions, and some longer ones drawn by the seed."""
    for length in (1, 2, 3):
        for run in itertools.product(_TRANSACTIONS, repeat=length):
            yield functools.partial(_wrong, run)
    for number in range(50):
        run = tuple(_TRANSACTIONS[draw("revisions", seed, number, n) % len(_TRANSACTIONS)] for n in range(8))
        yield functools.partial(_wrong, run)


def _wrong(run: tuple[tuple[_Op, ...], ...], change: Callable[..., Any]) -> str:
    """Do some transactions with `change`, and return what is wrong compared with the store, or ''."""
    store = Store()
    keys: dict[Any, Any] = {}
    revision = store.revision
    for number, ops in enumerate(run, start=1):
        store, _ = apply(store, Txn(success=ops))
        given = dict(keys)
        done = "After " + ", then ".join(map(_words, run[:number]))
        changed = change(keys, revision, ops)
        if keys != given:
            return f"{done}: change() modified the keys that it was given. Work on a copy: dict(keys)."
        if not (isinstance(changed, tuple) and len(changed) == 2 and isinstance(changed[0], dict)):
            return f"change() must return the new keys and the new revision, but yours returned {changed!r:.80}."
        keys, revision = changed
        if revision != store.revision:
            return f"{done}: the store is at revision {store.revision}, but yours is at {revision!r:.40}. {_REVISION}"
        if wrong := _differs(done, {kv.key: kv for kv in store.keys}, keys):
            return wrong
    return ""


def _differs(done: str, right: dict[bytes, KeyValue], keys: dict[bytes, Any]) -> str:
    for key in sorted(right.keys() | keys.keys(), key=str):
        one, other = right.get(key), keys.get(key)
        name = key.decode() if isinstance(key, bytes) else repr(key)
        if one is None or other is None:
            return f"{done}: {name} should {'not ' if one is None else ''}be in the keys that you return."
        for field, rule in _FIELDS.items():
            if getattr(one, field) != (said := getattr(other, field, None)):
                return f"{done}: {field} of {name} is {getattr(one, field)}, but yours is {said!r:.40}. {rule}"
    return ""


_REVISION = "A transaction creates one new revision if it changes any keys, and none if it changes nothing."
_FIELDS = {
    "value": "A put stores the value.",
    "create_revision": "create_revision is the revision of the put that last created the key.",
    "mod_revision": "mod_revision is the revision of the key's last put.",
    "version": "version counts the puts since the key was created, starting at 1.",
}


def _words(ops: tuple[_Op, ...]) -> str:
    words = [f"put {o.key.decode()} {o.value.decode()}" if isinstance(o, Put) else f"del {o.key.decode()}" for o in ops]
    return " and ".join(words) or "an empty transaction"


CHANGE = FunctionExercise("change", _sequences, "Your keys and revisions match etcd's.", points=4.0)
LESSON.exercise("revisions", "What a transaction makes of revisions", CHANGE, cell="l6-change-answer", defines="change")

# --- A counter ---------------------------------------------------------------------------------------

_Increment = Callable[[str], Program]  # a program (see `raft_lab.kv.clients`) that adds 1 to the number at a key
_RUNS = 5  # how many runs are tried with each number of clients
_MOST_STEPS = 6_000  # give up on programs that are not done after this many steps of the cluster


def _loads(seed: int) -> Iterator[Case]:
    """Yield runs with more and more clients. In the last ones, the leader crashes meanwhile."""
    for people, times, crash in ((1, 2, False), (2, 1, False), (3, 4, False), (3, 4, True)):
        for run in range(_RUNS):
            yield functools.partial(_count, people, times, crash, seed * _RUNS + run)


def _count(people: int, times: int, crash: bool, seed: int, increment: _Increment) -> str:
    """Let clients count at the same time on three servers. Return what is wrong, and their requests, or ''."""
    if not isinstance(increment("visits"), Generator):
        return "increment must be a generator function: it yields each request."
    cluster = Cluster(3, server=KVServer, seed=seed)
    cluster.run_until(leader=True)
    clients = Clients(cluster)

    def counting(number: int) -> Program:
        for count in range(times):
            try:
                yield from increment("visits")
            except Exception as error:  # in the grader, the answer's process has already put it into these words
                raise error if isinstance(error, HandlerError) else HandlerError(where_it_failed(error)) from None
            yield Pause(1 + draw("counting", seed, number, count) % 40_000)

    running = [clients.start(counting(number)) for number in range(people)]
    if crash:
        clients.run(150)
        cluster.crash(cluster.leader or "S1")
    try:
        clients.run_until(lambda: all(process.done for process in running), _MOST_STEPS)
    except ActionRefused:
        return f"It takes too long. Return after a success. After a failure, read again and retry.\n{_told(clients)}"
    told = _told(clients)
    failed = next((process.error for process in running if process.error is not None), None)
    if failed is not None:
        return f"It fails: {failed}\n{told}"
    found, wanted = clients.finish(clients.start(_read("visits"))), people * times
    if found == str(wanted):
        return ""
    who = "One client" if people == 1 else f"{people} clients"
    often = {1: "once", 2: "twice"}.get(times, f"{times} times")
    each = "" if people == 1 else " each"
    return f"{who} counted {often}{each}, but the counter says {found or 'nothing'}, not {wanted}.\n{told}"


def _read(key: str) -> Program:
    response = yield Range(key.encode())
    return response.kvs[0].value.decode(errors="replace") if response.kvs else ""


def _told(clients: Clients) -> str:
    """Return the first dozen requests with their results."""
    lines = [f"{asked.client}: {asked.call.request} got {_short(asked.call.outcome)}" for asked in clients.asked[:12]]
    more = f"; and {len(clients.asked) - 12} more" if len(clients.asked) > 12 else ""
    return "; ".join(lines) + more


def _short(outcome: Any) -> str:
    match outcome:
        case RangeResponse(_, kvs):
            return kvs[0].value.decode(errors="replace") if kvs else "nothing"
        case TxnResponse():
            return "yes" if outcome.succeeded else "no"
        case None:
            return "no answer"
        case _:
            return f"revision {outcome.revision}" if hasattr(outcome, "revision") else str(outcome)


class _Counting(FunctionExercise):
    """Write `increment(key)` so that no count is lost."""

    def check(self, increment: _Increment, *, seed: int = 0) -> Verdict:
        """Let clients count at the same time on three servers, and compare the counter with what they counted."""
        return super().check(increment, seed=seed)


INCREMENT = _Counting(
    "increment", _loads, "No count was lost: not by three clients at once, and not when the leader crashed.", points=5.0
)
LESSON.exercise("increment", "A counter that loses no count", INCREMENT, cell="l6-build-answer", defines="increment")
