"""The exercise of lesson 06: answers that are right, and answers that lose counts."""

import pytest

from raft_lab.course import INCREMENT
from raft_lab.kv import Pause, Put, Range, Txn, Unknown, mod_revision


def number_at(response):
    return int(response.kvs[0].value) if response.kvs else 0


def since(response):
    return response.kvs[0].mod_revision if response.kvs else 0


def in_a_transaction(key):
    while True:
        found = yield Range(key)
        put = Put(key, str(number_at(found) + 1))
        response = yield Txn((mod_revision(key) == since(found),), (put,))
        if response.succeeded:
            return


def reads_then_writes(key):
    found = yield Range(key)
    yield Put(key, str(number_at(found) + 1))


def tries_once(key):
    found = yield Range(key)
    yield Txn((mod_revision(key) == since(found),), (Put(key, str(number_at(found) + 1)),))


def reads_what_is_stale(key):
    found = yield Range(key, serializable=True)
    while True:
        response = yield Txn((mod_revision(key) == since(found),), (Put(key, str(number_at(found) + 1)),))
        if response.succeeded:
            return
        yield Pause(1_000)


@pytest.mark.slow
def test_a_transaction_that_is_tried_again_is_right():
    verdict = INCREMENT.check(in_a_transaction)

    assert (verdict.passed, verdict.points) == (True, 5)


def test_reading_and_then_writing_loses_counts_and_says_who_asked_what():
    verdict = INCREMENT.check(reads_then_writes)

    assert "2 clients counted once each, but the counter says 1, not 2." in verdict.summary
    assert "Client c1 finds no key. Client c2 finds no key. Client c1 writes 1. Client c2 writes 1." in verdict.looked


def test_a_transaction_that_is_not_tried_again_loses_counts():
    assert ", not 2." in INCREMENT.check(tries_once).summary


@pytest.mark.slow
def test_a_transaction_that_never_reads_again_does_not_come_to_an_end():
    assert "takes too long" in INCREMENT.check(reads_what_is_stale).summary


def test_what_is_no_program_is_refused():
    assert "yield" in INCREMENT.check(lambda key: None).summary


def test_an_error_of_the_program_is_told():
    def wrong(key):
        found = yield Range(key)
        yield Put(key, found.kvs[0].value + 1)

    assert "IndexError" in INCREMENT.check(wrong).summary


def after_a_timeout(recover):
    """Return an answer that runs `recover` after a timeout. If that returns False, it starts again."""

    def increment(key):
        while True:
            found = yield Range(key)
            write = Txn((mod_revision(key) == since(found),), (Put(key, str(number_at(found) + 1)),))
            try:
                is_done = (yield write).succeeded
            except Unknown:
                is_done = yield from recover(key, found, write)
            if is_done:
                return

    return increment


def starts_again(key, found, write):
    yield Pause(1_000)
    return False


def trusts_a_repeat(key, found, write):
    return (yield write).succeeded


def trusts_the_value(key, found, write):
    return number_at((yield Range(key))) == number_at(found) + 1


def trusts_an_unchanged_key(key, found, write):
    return since((yield Range(key))) != since(found)


def repeats_once(key, found, write):
    yield write
    return True


def reports_its_doubt(key, found, write):
    if not (yield write).succeeded:
        raise RuntimeError("the visit may not have been counted")
    return True


@pytest.mark.slow
@pytest.mark.parametrize("recover", [starts_again, trusts_a_repeat, trusts_the_value, trusts_an_unchanged_key])
def test_counting_again_after_a_timeout_fails(recover):
    verdict = INCREMENT.check(after_a_timeout(recover))

    assert verdict.summary.startswith("A write timed out.")
    assert "etcd still applies c1's unanswered request." in verdict.looked
    assert "its outcome is unknown" in verdict.rule


@pytest.mark.slow
@pytest.mark.parametrize("recover", [repeats_once, reports_its_doubt])
def test_sending_the_same_transaction_again_passes(recover):
    assert INCREMENT.check(after_a_timeout(recover)).passed


@pytest.mark.slow
def test_a_missing_name_does_not_count_as_giving_up():
    assert "NameError" in INCREMENT.check(after_a_timeout(lambda *_: retry)).summary  # noqa: F821
