"""The methods of `KV`: the request that each of them sends, what they refuse, and what members report."""

import numpy as np
import pytest

from kv.quiet import quiet_cluster, requests_in, settle
from raft_lab import ActionRefused
from raft_lab.kv import KV, NODELETE, DeleteRange, EtcdError, Put, Range, Txn, WatchCreate, version
from raft_lab.kv.protocol.requests import Compaction, LeaseGrant, SortOrder, SortTarget
from raft_lab.sim.errors import UnknownName


class Sent(Exception):
    """Carries a request that a client wanted to send."""


@pytest.fixture
def store():
    return KV(quiet_cluster(1))


def call(method, *arguments, **options):
    return lambda store: getattr(store, method)(*arguments, **options)


@pytest.mark.parametrize(
    ("use", "request_"),
    [
        (call("put", "k"), Put("k")),
        (call("put", "k", "v", lease=7, prev_kv=True), Put("k", "v", lease=7, prev_kv=True)),
        (call("put", "k", ignore_value=True), Put("k", ignore_value=True)),
        (call("put", "k", ignore_lease=True), Put("k", ignore_lease=True)),
        (call("get", "k"), Range("k")),
        (call("get", "k", "m", limit=2, revision=3), Range("k", "m", limit=2, revision=3)),
        (call("get", "k", prefix=True, keys_only=True), Range("k", "l", keys_only=True)),
        (call("get", "k", from_key=True, count_only=True), Range("k", b"\0", count_only=True)),
        (call("get", "k", serializable=True, min_mod_revision=4), Range("k", serializable=True, min_mod_revision=4)),
        (
            call("get", "k", sort_by="mod", order="Descend"),
            Range("k", sort_order=SortOrder.DESCEND, sort_target=SortTarget.MOD),
        ),
        (call("delete", "k"), DeleteRange("k")),
        (call("delete", "k", "m", prev_kv=True), DeleteRange("k", "m", prev_kv=True)),
        (call("delete", "k", prefix=True), DeleteRange("k", "l")),
        (call("delete", "k", from_key=True), DeleteRange("k", b"\0")),
        (call("txn", version("k") == 0, Put("k"), Range("k")), Txn([version("k") == 0], [Put("k")], [Range("k")])),
        (call("txn", success=map(Put, "ab")), Txn(success=[Put("a"), Put("b")])),
        (call("compact", 3), Compaction(3)),
        (call("compact", 3, physical=True), Compaction(3, physical=True)),
        (call("lease", 5), LeaseGrant(5)),
        (call("lease", 5, id=7), LeaseGrant(5, 7)),
    ],
    ids=lambda value: "" if callable(value) else str(value),
)
def test_each_option_reaches_the_request(store, monkeypatch, use, request_):
    def intercept(request):
        raise Sent(request)

    monkeypatch.setattr(store, "ask", intercept)

    with pytest.raises(Sent) as sent:
        use(store)
    assert sent.value.args == (request_,)


def test_each_option_reaches_the_watch(store):
    plain = store.watch("k")
    fancy = store.watch("k", prefix=True, revision=3, prev_kv=True, filters=[NODELETE])

    assert plain.request == WatchCreate("k")
    assert fancy.request == WatchCreate("k", "l", start_revision=3, prev_kv=True, filters=(NODELETE,))


def test_a_compaction_answers_with_the_present_revision(store):
    store.put("x")
    store.put("x")

    assert store.compact(2).revision == 3


@pytest.mark.parametrize(
    ("use", "error", "says"),
    [
        (call("get", "k", lmit=1), TypeError, "get has no option 'lmit'"),
        (call("get", "k", prefix="k"), TypeError, "the key comes first"),
        (call("get", "k", from_key=b"k"), TypeError, "the key comes first"),
        (call("get", "k", "m", prefix=True), ValueError, "give one of them"),
        (call("delete", "k", prefix=True, from_key=True), ValueError, "give one of them"),
        (call("watch", "k", "m", prefix=True, from_key=True), ValueError, "give one of them"),
        (call("get", "k", order="up"), ValueError, "one of 'none', 'ascend', 'descend', not 'up'"),
        (call("get", "k", sort_by=1), ValueError, "one of 'key', 'version', 'create', 'mod', 'value', not 1"),
        (call("ask", "get k"), TypeError, "ask takes a request"),
        (call("run", 5), TypeError, r"use store\.wait"),
        (call("get", ""), EtcdError, "key is not provided"),
        (call("txn", success=Put("")), EtcdError, "key is not provided"),
        *[(call("wait", wrong), ActionRefused, "wait takes a number") for wrong in (0, -1, "1")],
        *[(call("wait", wrong), ActionRefused, "fewer than 1,000,000 seconds") for wrong in (10**6, 10**6 + 1)],
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_a_mistake_is_refused_before_anything_happens(store, use, error, says):
    with pytest.raises(error, match=says):
        use(store)

    assert store.connection.cluster.now.id == 0


@pytest.mark.parametrize(("seconds", "ms"), [(0.25, 250), (1, 1000), (np.int64(1), 1000)], ids=repr)
def test_waiting_moves_the_clusters_clock(store, seconds, ms):
    store.wait(seconds)

    assert store.connection.cluster.time_ms == ms


def test_a_wait_may_last_for_almost_a_million_seconds():
    cluster = quiet_cluster(1)
    cluster.crash("S1")

    KV(cluster).wait(seconds=999_999)

    assert cluster.time_ms == 999_999_000


def test_a_client_needs_a_cluster_and_one_of_its_members():
    with pytest.raises(TypeError, match=r"for a real etcd: KV\.connect"):
        KV("127.0.0.1:2379")
    with pytest.raises(UnknownName, match="S9"):
        KV(quiet_cluster(), member="S9")


def test_a_client_of_a_cluster_shows_its_name_and_needs_no_closing():
    cluster = quiet_cluster(1)
    store = KV(cluster, name="mia")
    store.close()
    store.put("x")

    assert repr(store) == f"<KV: mia of {cluster!r}>"
    assert {request.client for request in requests_in(cluster)} == {"mia"}


def test_a_listener_follows_a_watch_until_it_is_removed(store):
    watch, seen = store.watch("x"), []
    stop = store.connection.follow(watch, lambda: seen.append(len(watch)))

    store.put("x")
    stop()
    store.put("x")

    assert seen[-1] == 1


def row(member, is_leader=False, is_learner=False, term=None, index=None, applied=None, revision=None, errors=""):
    return {
        "member": member,
        "is leader": is_leader,
        "is learner": is_learner,
        "raft term": term,
        "raft index": index,
        "raft applied index": applied,
        "revision": revision,
        "errors": errors,
    }


def test_each_member_reports_its_own_numbers():
    cluster = quiet_cluster()
    cluster.reconfigure({"S1", "S2", "S3"}, learners={"S4"})  # entry 2
    cluster.propose(Put("x"))
    settle(cluster)
    cluster.propose(Put("x"))  # entry 4, which only S1 has
    cluster.timeout("S2")
    cluster.crash("S3")

    assert KV(cluster).connection.members() == [
        row("S1", is_leader=True, term=1, index=4, applied=3, revision=2),
        row("S2", term=2, index=3, applied=3, revision=2, errors="etcdserver: no leader"),
        row("S3", errors="is down"),
        row("S4", is_learner=True, term=1, index=3, applied=3, revision=2),
    ]
