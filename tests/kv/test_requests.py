"""What a request is made of is looked at where it is made."""

import copy
import pickle
import sys

import numpy as np
import pytest

from raft_lab import Cluster
from raft_lab.base import browser
from raft_lab.base.showing import text_of
from raft_lab.kv import KV, KVServer
from raft_lab.kv.protocol import errors, requests as etcd
from raft_lab.kv.protocol.requests import (
    Compaction,
    Compare,
    DeleteRange,
    LeaseGrant,
    Put,
    Range,
    SortOrder,
    SortTarget,
    Txn,
    WatchCreate,
)
from raft_lab.kv.protocol.responses import KeyValue, WatchResponse
from raft_lab.kv.protocol.schemas import message_classes
from raft_lab.kv.protocol.wire import SCHEMA


@pytest.mark.parametrize(
    ("make", "says"),
    [
        (lambda: Range("a", limit="x"), "limit of Range is a whole number, not 'x'"),
        (lambda: Range("a", limit=True), "limit of Range is a whole number, not True"),
        (lambda: Range("a", revision=1.5), "revision of Range is a whole number, not 1.5"),
        (lambda: Range("a", sort_order="ascend"), "sort_order of Range is a whole number"),
        (lambda: Range(5), "keys and values are bytes or text, not 5"),
        (lambda: Put("a", None), "keys and values are bytes or text, not None"),
        (lambda: Put("a", prev_kv="yes"), "prev_kv of Put is True or False, not 'yes'"),
        (lambda: DeleteRange("a", prev_kv=1), "prev_kv of DeleteRange is True or False, not 1"),
        (lambda: Compare("a", value=None), "keys and values are bytes or text, not None"),
        (lambda: Txn([True]), r'compare of Txn is a list of conditions such as value\("x"\) == "1", not \[True\]'),
        (lambda: Txn((), Put("a")), r"success of Txn is a list of Range, Put, DeleteRange or Txn, not Put\("),
        (lambda: Txn((), (), ["put a 1"]), "failure of Txn is a list of Range, Put, DeleteRange or Txn"),
        (lambda: Txn((), [Put("a"), Compare("a")]), "success of Txn is a list of"),
        (lambda: Txn([Compare("a"), None]), "compare of Txn is a list of"),
        (lambda: Txn((), [Put("a"), etcd.PutResponse(2)]), "success of Txn contains a response"),
        (lambda: Compare("a", value=True), "keys and values are bytes or text, not True"),
        (lambda: Compaction("3"), "revision of Compaction is a whole number, not '3'"),
        (lambda: LeaseGrant(None), "ttl of LeaseGrant is a whole number, not None"),
        (lambda: WatchCreate("a", filters=1), "filters of WatchCreate is a list of whole numbers, not 1"),
        (lambda: WatchCreate("a", filters=["put"]), "filters of WatchCreate is a whole number, not 'put'"),
    ],
)
def test_what_is_of_another_type_is_refused_with_its_name(make, says):
    with pytest.raises(TypeError, match=says):
        make()


@pytest.mark.parametrize("sign", [1, -1])
@pytest.mark.parametrize(("kind", "field"), [(Put, "lease"), (Compare, "value")])
def test_numbers_have_64_bits(kind, field, sign):
    largest = sign * (2**63 - 1)
    assert getattr(kind("a", **{field: largest}), field) == largest
    with pytest.raises(ValueError, match=f"{field} of {kind.__name__} is a number of 64 bits"):
        kind("a", **{field: largest + sign})


def test_text_is_taken_as_bytes_and_lists_as_tuples():
    assert Put("ä", "1") == Put(b"\xc3\xa4", b"1")
    assert Txn([Compare("a")], [Put("b")]) == Txn((Compare(b"a"),), (Put(b"b"),))
    assert WatchCreate("a", filters=[0, 1]).filters == (0, 1)
    assert Range("a", sort_order=SortOrder.DESCEND, sort_target=SortTarget.MOD) == Range("a", "", 0, 0, 2, 3)


def test_who_asks_for_nonsense_hears_it_and_the_cluster_does_not():
    cluster = Cluster(3, server=KVServer)
    store = KV(cluster)
    for ask in (
        lambda: store.get("a", limit="x"),
        lambda: store.put("a", "1", lease="seven"),
        lambda: store.lease("ten"),
        lambda: store.txn("a", Put("a")),
    ):
        with pytest.raises(TypeError, match=r"is a (whole number|list)"):
            ask()
    assert cluster.now is cluster.tape.start


def test_what_is_nothing_is_not_printed():
    assert repr(KeyValue(b"a", b"1", 2, 3, 2)) == (
        "KeyValue(key=b'a', value=b'1', create_revision=2, mod_revision=3, version=2)"
    )
    assert repr(WatchResponse(canceled=True, compact_revision=5)) == "WatchResponse(canceled=True, compact_revision=5)"


def test_flags_can_come_from_numpy_like_numbers():
    request = Range("a", limit=np.int64(3), keys_only=np.True_)
    assert request == Range("a", limit=3, keys_only=True)
    assert request.keys_only is True


def test_responses_whose_zeros_matter_print_all_their_fields():
    assert repr(Txn()) == "Txn(compare=(), success=(), failure=())"
    assert repr(etcd.TxnResponse(2)) == "TxnResponse(revision=2, succeeded=False, responses=())"
    kinds = [kind for name, kind in vars(etcd).items() if name.endswith("Response")]
    brief = {kind for kind in kinds if "revision=0" not in repr(kind())}
    assert brief == {etcd.Response, etcd.RangeResponse, etcd.PutResponse, WatchResponse}


def test_a_notebook_shows_the_details_of_a_response_only_if_they_are_set():
    assert text_of(etcd.PutResponse(2)) == "PutResponse(revision=2)"
    assert text_of(etcd.RangeResponse(2)) == "RangeResponse(revision=2, kvs=(), count=0)"
    assert "more=True" in text_of(etcd.RangeResponse(2, more=True))
    assert "blue" in etcd.RangeResponse(2, (KeyValue(b"color", b"blue"),), count=1)._repr_html_()


def test_an_event_prints_its_value_unless_it_is_a_deletion():
    kv = KeyValue(b"a key", b"1")
    assert [str(etcd.Event(kind, kv)) for kind in ("PUT", "DELETE")] == ["PUT 'a key' = 1", "DELETE 'a key'"]


def test_a_range_response_is_true_if_it_has_keys_or_a_count():
    responses = [etcd.RangeResponse(2), etcd.RangeResponse(2, count=1), etcd.RangeResponse(2, (KeyValue(b"a"),))]
    assert [bool(response) for response in responses] == [False, True, True]


X_IS_1 = KeyValue(b"x", b"1")
RESULTS = [
    *(X_IS_1, etcd.Event("PUT", X_IS_1), etcd.RangeResponse(2, (X_IS_1,))),
    *(etcd.PutResponse(2), etcd.DeleteRangeResponse(2, 1), etcd.TxnResponse(2, True), etcd.LeaseGrantResponse(2)),
]


@pytest.mark.parametrize("result", RESULTS, ids=lambda result: type(result).__name__)
def test_comparing_a_result_with_a_plain_value_is_refused(result):
    for plain in ("1", b"1", 1, True, [], {"x": "1"}):
        with pytest.raises(TypeError, match="can never equal"):
            assert result != plain
        with pytest.raises(TypeError, match="can never equal"):
            assert plain == result


def test_results_can_be_compared_with_each_other_and_with_none():
    assert [RESULTS.index(copy.copy(result)) for result in RESULTS] == list(range(len(RESULTS)))
    assert None not in RESULTS
    assert len(set(RESULTS)) == len(RESULTS)


@pytest.mark.parametrize("op", [Put("a"), Range("a"), DeleteRange("a"), Txn()], ids=str)
def test_an_operation_is_neither_true_nor_false(op):
    with pytest.raises(TypeError, match=type(op).__name__):
        bool(op)


def test_only_ranges_and_questions_about_leases_need_no_log_entry():
    reads = [Range("a"), etcd.LeaseTimeToLive(1), etcd.LeaseLeases(), Txn(), Txn((), [Range("a")], [Range("b")])]
    writes = [Put("a"), DeleteRange("a"), Compaction(1), LeaseGrant(5), etcd.LeaseKeepAlive(1), etcd.Barrier()]
    mixed = [Txn((), [Range("a"), Put("a")]), Txn((), [Range("a")], [DeleteRange("a")]), Txn((), [Txn()])]
    assert [str(request) for request in reads + writes + mixed if etcd.only_reads(request)] == list(map(str, reads))


@pytest.mark.parametrize(
    ("prefix", "end"),
    [("a", b"b"), ("abc", b"abd"), (b"a\xfe", b"a\xff"), (b"ab\xff\xff", b"ac"), (b"\xff", b"\0"), ("", b"\0")],
)
def test_a_prefix_ends_where_its_last_byte_below_255_is_one_higher(prefix, end):
    assert etcd.prefix_end(prefix) == end


def test_errors_are_values_that_can_be_sent_to_another_process():
    copy = pickle.loads(pickle.dumps(errors.NO_LEADER))
    assert (copy.code, str(copy)) == ("UNAVAILABLE", "etcdserver: no leader")
    assert len({copy, errors.NO_LEADER, errors.TIMED_OUT}) == 2


def test_without_protobuf_the_error_says_what_to_install(monkeypatch):
    monkeypatch.setitem(sys.modules, "google.protobuf", None)
    with pytest.raises(errors.MissingLibrary, match=r"(?s)needs grpcio and protobuf: .*pip install.*grpcio"):
        message_classes(SCHEMA)
    monkeypatch.setattr(browser, "IN_BROWSER", True)
    with pytest.raises(browser.NotInBrowser):
        message_classes(SCHEMA)
