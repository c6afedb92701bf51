"""Lesson 06: two workers each read a counter in etcd, add one, and write it back."""

from collections.abc import Generator, Iterator
from typing import Any, NamedTuple

from raft_lab.course.lessons.etcd.clauses.store_script import quiet_etcd
from raft_lab.course.pictures.handle import Side
from raft_lab.course.pictures.lanes.parts import Bar, Message, Part
from raft_lab.course.pictures.lanes.scene import Axis, Ending, Lane, Person, Run, Scene
from raft_lab.course.staging.race import EARLIER, LATER, Race
from raft_lab.kv import KV, Clients, KeyValue, KVServer, Pause, Put, Range, Txn, mod_revision

POSITIONS = range(40, 381, 20)
_DELAY_MS, _THINKING_MS, _BEN_STARTS_MS, _END_MS = 40, 116, 30, 910
_KEY, _VISITS = b"visits", 41


class Attempt(NamedTuple):
    """One get and one write of a worker. The times say when etcd answered each of them.

    Attributes:
        found: the counter as the worker read it.
        left: the counter after the write.
    """

    worker: str
    read_ms: float
    found: KeyValue
    written_ms: float
    has_succeeded: bool
    left: KeyValue


def scene() -> Scene:
    """Return the scene in which the reader drags the start of Cleo's worker."""
    plain, checked = ([draw(start, has_rule) for start in POSITIONS] for has_rule in (False, True))
    task = "Each reads the number, and adds one. *Drag Cleo’s start: can you lose a visit?*"
    second_task = "Now a put checks the revision that was read. *Can you still lose a visit?*"
    lanes = Lane("Cleo", "worker", is_person=True), Lane("etcd", "visits"), Lane("Ben", "worker", is_person=True)
    sides = Side("Plain put", task, plain), Side("Compare-and-swap", second_task, checked)
    title, axis = "Two workers count a visit each", Axis(0, _END_MS)
    return Scene(title, lanes, axis, sides, start=-1, invitation="Check the revision", guide_to="Cleo")


def play(start: float, has_rule: bool) -> tuple[KV, list[Attempt]]:
    """Let both workers count a visit. Return the store, and their attempts in the order of the writes."""
    cluster = quiet_etcd(KVServer)
    store, clients = KV(cluster), Clients(cluster)
    store.put(_KEY, str(_VISITS))
    race, attempts = Race(cluster), list[Attempt]()

    def count(worker: str, begin: float) -> Generator[Any, Any]:
        # The simulator delivers a client's requests at once, so the program pauses for the ways there and back.
        yield _pause(begin + _DELAY_MS)
        while True:
            [found] = (yield Range(_KEY)).kvs
            read_ms = race.now
            yield _pause(_DELAY_MS + _THINKING_MS + _DELAY_MS)
            check = (mod_revision(_KEY) == found.mod_revision,) if has_rule else ()
            put = Put(_KEY, b"%d" % (int(found.value) + 1))
            done = yield Txn(check, success=(put, Range(_KEY)), failure=(Range(_KEY),))
            attempts.append(Attempt(worker, read_ms, found, race.now, done.succeeded, done.responses[-1].kvs[0]))
            if done.succeeded:
                return
            yield _pause(_DELAY_MS + _THINKING_MS + _DELAY_MS)

    for process in [clients.start(count("Ben", _BEN_STARTS_MS)), clients.start(count("Cleo", start))]:
        clients.finish(process)
    return store, attempts


def _pause(ms: float) -> Pause:
    return Pause(round(ms * 1000))


def draw(start: float, has_rule: bool) -> Run:
    """Return what the picture shows if Cleo's worker starts at this time."""
    _, attempts = play(start, has_rule)
    writes = [attempt for attempt in attempts if attempt.has_succeeded]
    total = int(writes[-1].left.value)
    lost = writes[-1] if total < _VISITS + len(writes) else None
    parts: list[Part] = [_counter(EARLIER, writes[0].written_ms, writes[0].found, has_rule)]
    for write, end in zip(writes, [writes[1].written_ms, LATER], strict=True):
        if write is lost:
            should_be = f"should be {total + 1}"
            parts.append(Bar("etcd", write.written_ms, end, "harmful", str(total), note=should_be, is_large=True))
        else:
            parts.append(_counter(write.written_ms, end, write.left, has_rule))
    for attempt in attempts:
        parts += _parts_of(attempt, has_rule, does_harm=attempt is lost)
    return Run(start, "Cleo starts", parts, _ending(total, has_rule, has_retried=len(attempts) > len(writes)))


def _counter(begin: float, end: float, counter: KeyValue, has_rule: bool) -> Bar:
    note = f"rev. {counter.mod_revision}" if has_rule else ""
    return Bar("etcd", begin, end, "solid", counter.value.decode(), note=note, hue=0, is_large=True)


def _parts_of(attempt: Attempt, has_rule: bool, does_harm: bool) -> Iterator[Part]:
    worker, read, found, written, has_succeeded, _ = attempt
    old, revision = int(found.value), f"rev. {found.mod_revision}" if has_rule else ""
    put = f"put {old + 1} if {revision}" if has_rule else f"put {old + 1}"
    yield Message(worker, "etcd", read - _DELAY_MS, read, "get")
    yield Message("etcd", worker, read, read + _DELAY_MS)
    yield Bar(worker, read + _DELAY_MS, written - _DELAY_MS, "outline", f"{old}+1", note=revision)
    yield Message(worker, "etcd", written - _DELAY_MS, written, put, "harmful" if does_harm else "plain")
    if not has_succeeded:
        told = written + _DELAY_MS
        yield Message("etcd", worker, written, told, look="bold")
        yield Bar(worker, told, told + _THINKING_MS, "saving", "refused", note=f"not {revision}")


def _ending(total: int, has_rule: bool, has_retried: bool) -> Ending:
    result = f"{_VISITS} + 2 = {total}"
    if total < _VISITS + 2:
        people = Person("Ben", "shocked"), Person("Cleo", "shocked")
        reason = "Cleo’s worker read before Ben’s put arrived. Nothing tells it that its 41 is out of date."
        return Ending("harm", "VISIT LOST", people, "Both workers read 41, so both write 42.", reason, result)
    people = Person("Ben", "happy"), Person("Cleo", "happy")
    if has_retried:
        headline = "etcd refuses the second 42, so Cleo’s worker reads again."
        reason = "Ben’s put has changed the key’s revision, so the check fails. The next get finds 42."
        return Ending("saved", "BOTH COUNT", people, headline, reason, result)
    reason = "Both checks pass." if has_rule else "The workers take turns only by luck: neither knows of the other."
    return Ending("calm", "BOTH COUNT", people, "Cleo’s worker reads after Ben’s put, and writes 43.", reason, result)
