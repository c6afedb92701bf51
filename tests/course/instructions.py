"""One small program for each instruction that the manual and the docstrings teach, with what it must get back.

When a program starts, the key seat8 has just been created, with the value Ben. `test_instructions.py` runs the table.
"""

from datetime import timedelta

import numpy as np

from raft_lab.kv import DeleteRange, EtcdError, Pause, Put, Range, Txn, WatchCreate, value, version
from raft_lab.kv.clients import concurrency
from raft_lab.kv.clients.process import ReadClock, Until, Within
from raft_lab.kv.protocol.requests import Compaction, LeaseGrant, LeaseKeepAlive, LeaseRevoke, LeaseTimeToLive


def error_of(instruction):
    try:
        yield instruction
    except (EtcdError, TypeError) as error:
        return error
    return None


# Programs that only read


def a_read():
    [found] = (yield Range("seat8")).kvs
    assert (found.value, found.version) == (b"Ben", 1)
    assert (yield Range("seat", "seat~", count_only=True)).count == 1


def a_refused_read():
    assert (yield from error_of(Range("seat8", revision=99))).code == "OUT_OF_RANGE"


def a_line_of_etcdctl():
    assert (yield "get seat --prefix").kvs[0].value == b"Ben"


def a_line_that_etcdctl_refuses():
    assert (yield from error_of("fetch seat8")).code == "INVALID_ARGUMENT"


def a_transaction_that_reads():
    response = yield Txn([value("seat8") == "Mia"], [Range("seat7")], [Range("seat8")])
    assert not response.succeeded
    assert response.responses[0].kvs[0].value == b"Ben"


def a_question_about_a_lease():
    assert (yield LeaseTimeToLive(7)).ttl == -1


def a_request_with_a_time_limit():
    assert (yield Within(1_000_000, Range("seat8"))).count == 1


def pauses():
    began_us = yield ReadClock()
    assert (yield Pause(200_000)) is None
    assert (yield Pause(0.3 * 1e6)) is None
    assert round((yield ReadClock()) - began_us, -4) == 500_000
    yield Until(began_us + 1_000_000)
    assert round((yield ReadClock()) - began_us, -4) == 1_000_000


def values_of_numpy():
    assert (yield Pause(np.int64(1000))) is None
    assert (yield Range(np.str_("seat8"), limit=np.int64(1))).count == 1


def values_that_are_no_instructions():
    for no_instruction in (None, 2, [Range("seat8")], Pause(float("inf")), Within(1000, 2)):
        assert isinstance((yield from error_of(no_instruction)), TypeError)


def values_that_cannot_be_pickled():
    assert "yields <generator object a_read>. To call" in str((yield from error_of(a_read())))
    assert "`yield from`" in str((yield from error_of(a_read())))
    for no_instruction in (lambda: 1, [a_read()], Within(1000, a_read())):
        assert "Yield a request" in str((yield from error_of(no_instruction)))


def values_that_are_no_times():
    for no_time in ("2", None, timedelta(seconds=2), 10**400, -(10**400), a_read()):
        for instruction in (Pause(no_time), Until(no_time), Within(no_time, Range("seat8"))):
            assert "a number of microseconds" in str((yield from error_of(instruction)))


def a_watch_and_its_attributes():
    [found] = (yield Range("seat8")).kvs
    request = WatchCreate("seat", "seat~", start_revision=found.mod_revision)
    watch = yield request
    [response] = yield watch
    [event] = response.events
    assert (event.type, event.kv, response.canceled) == ("PUT", found, False)
    assert (watch.request, watch.responses, watch.events, watch.ended) == (request, [response], (event,), False)
    assert (len(watch), list(watch), watch.taken) == (1, [event], 1)
    assert (watch.revision, watch.next_revision) == (found.mod_revision, found.mod_revision + 1)
    assert watch.server in watch.servers
    assert "1 event" in str(watch)


def a_canceled_watch():
    watch = yield WatchCreate("seat8")
    watch.cancel()
    yield Pause(1000)
    assert watch.ended
    assert "canceled" in str(watch)


def a_refused_watch():
    watch = yield WatchCreate("z", "a")
    [response] = yield watch
    assert response.canceled
    assert watch.ended


# Programs that write


def writes():
    assert (yield Put("seat8", "Mia", prev_kv=True)).prev_kv.value == b"Ben"
    assert (yield Txn([version("seat9") == 0], [Put("seat9", "Dan")])).succeeded
    assert (yield DeleteRange("seat", "seat~")).deleted == 2


def a_line_that_writes():
    yield "put seat8 Mia"
    assert (yield Range("seat8")).kvs[0].value == b"Mia"


def a_watch_that_collects_until_it_is_canceled():
    watch = yield WatchCreate("seat8", prev_kv=True)
    yield Put("seat8", "Mia")
    yield Pause(500_000)
    assert [(event.prev_kv.value, event.kv.value) for event in watch] == [(b"Ben", b"Mia")]
    watch.cancel()
    yield Put("seat8", "Dan")
    yield Pause(500_000)
    assert len(watch) == 1
    assert (yield watch) == tuple(watch.responses)


def a_compaction():
    revision = (yield Put("seat8", "Mia")).revision
    yield Compaction(revision)
    yield Pause(500_000)  # every member hears of it
    [response] = yield (yield WatchCreate("seat8", start_revision=revision - 1))
    assert (response.canceled, response.compact_revision) == (True, revision)


def a_lease_that_expires():
    lease = yield LeaseGrant(2)
    yield Put("seat9", "Dan", lease=lease.id)
    watch = yield WatchCreate("seat9")
    yield Pause(1_500_000)
    assert (yield LeaseKeepAlive(lease.id)).ttl == 2
    yield Pause(1_500_000)
    assert (yield Range("seat9")).count == 1
    yield Pause(1_000_000)
    [response] = yield watch
    assert response.events[0].type == "DELETE"


def a_lock():
    lease = yield LeaseGrant(10)
    turn = yield from concurrency.acquire("door", lease.id)
    assert (yield Range(turn.key)).count == 1
    yield LeaseRevoke(lease.id)
    assert not (yield from concurrency.release(turn))


READING = (
    a_read,
    a_refused_read,
    a_line_of_etcdctl,
    a_line_that_etcdctl_refuses,
    a_transaction_that_reads,
    a_question_about_a_lease,
    a_request_with_a_time_limit,
    pauses,
    values_of_numpy,
    values_that_are_no_instructions,
    values_that_cannot_be_pickled,
    values_that_are_no_times,
    a_watch_and_its_attributes,
    a_canceled_watch,
    a_refused_watch,
)
WRITING = (
    writes,
    a_line_that_writes,
    a_watch_that_collects_until_it_is_canceled,
    a_compaction,
    a_lease_that_expires,
    a_lock,
)
