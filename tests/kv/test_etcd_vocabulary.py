"""The words with which the lab shows etcd's requests in a log, and etcd's answers to a client."""

import pytest

from raft_lab.kv import KVServer
from raft_lab.kv.protocol import errors, requests as etcd
from raft_lab.kv.protocol.requests import Compare, DeleteRange, KeyValue, Put, Range, Txn

A, B = KeyValue(b"a", b"1"), KeyValue(b"b", b"2")


@pytest.mark.parametrize(
    ("op", "lines"),
    [
        (Put("a", "x y"), ("a", "= 'x y'")),
        ("set a 1", ("a", "= 1")),
        (Put("a", ignore_value=True), ("put", "a --ignore-value")),
        (DeleteRange("a", "c"), ("del", "a c")),
        (etcd.Barrier(), ("barrier", "")),
        (Txn([Compare("a")], [Put("b")], [Put("c")]), ("txn", "a")),
        (Txn((), [None, Txn(), Range("b")], [Put("c")]), ("txn", "b")),
        (Txn((), (), [Put("c")]), ("txn", "c")),
        (Txn(), ("txn", "")),
        ("not a command", ("not", "a command")),
        (" indented", (" indented", "indented")),
    ],
    ids=str,
)
def test_a_request_fits_into_two_short_lines(op, lines):
    assert KVServer.vocabulary.slip(op) == lines


ANSWERS = [
    (etcd.PutResponse(2), "OK"),
    (etcd.CompactionResponse(2), "OK"),
    (etcd.LeaseRevokeResponse(2), "OK"),
    (etcd.Response(2), "OK"),
    (etcd.RangeResponse(2), "no keys"),
    (etcd.RangeResponse(2, (A,), count=1), "a = 1"),
    (etcd.RangeResponse(2, count=1), "1 key"),
    (etcd.RangeResponse(2, (A, B), more=True, count=3), "3 keys"),
    (etcd.DeleteRangeResponse(2, deleted=0), "no keys deleted"),
    (etcd.DeleteRangeResponse(2, deleted=1), "1 key deleted"),
    (etcd.TxnResponse(2, succeeded=True), "SUCCESS"),
    (etcd.TxnResponse(2, succeeded=False), "FAILURE"),
    (etcd.LeaseGrantResponse(2, id=31, ttl=5), "lease 1f granted"),
    (etcd.LeaseKeepAliveResponse(2, id=31, ttl=5), "5 s left"),
    (etcd.LeaseKeepAliveResponse(2, id=31, ttl=0), "no time left"),
    (etcd.LeaseTimeToLiveResponse(2, id=31, ttl=1), "1 s left"),
    (etcd.LeaseTimeToLiveResponse(2, id=31, ttl=-1), "no time left"),
    (etcd.LeaseLeasesResponse(2, (7, 8)), "2 leases"),
    (etcd.LeaseExpireResponse(2, (7,)), "1 lease ended"),
    (errors.LEASE_NOT_FOUND, "etcdserver: requested lease not found"),
    (None, "nothing"),
]


def test_an_answer_takes_a_few_words():
    assert [(reply, KVServer.vocabulary.answer("a request", reply)) for reply, _ in ANSWERS] == ANSWERS
