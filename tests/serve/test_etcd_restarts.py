"""Elections, restarts and changes of members: the same stories on three real members of etcd, and on ours."""

import contextlib
import json
import time

import grpc
import pytest

from kv.quiet import QUIET
from kv.real_etcd import local_url
from raft_lab import Cluster
from raft_lab.kv import KV, KVServer
from raft_lab.kv.protocol import wire
from serve.clusters import LONG, OurCluster, RealCluster, wait_until

pytestmark = pytest.mark.external

NAMES = ("S1", "S2", "S3")
HASTY = ("--heartbeat-interval=30", "--election-timeout=300", "--strict-reconfig-check=false")
RECONNECTS_SOON = [("grpc.initial_reconnect_backoff_ms", 100), ("grpc.max_reconnect_backoff_ms", 100)]


@pytest.fixture(scope="module")
def real(tmp_path_factory):
    with RealCluster(tmp_path_factory.mktemp("etcd"), *HASTY) as members:
        yield members


@pytest.fixture(scope="module")
def served():
    with OurCluster() as members:
        yield members


@pytest.fixture(params=["real", "served"])
def members(request):
    members = request.getfixturevalue(request.param)
    wait_until(lambda: members.ctl("endpoint", "health").count("is healthy") == 3)
    return members


def client_of(*endpoints):
    return contextlib.closing(KV.connect(*endpoints, timeout=LONG))


def answer(endpoint, method, patience_s=LONG, **fields):
    """Return a member's response, or None if none comes in time."""
    request = wire.message_class(wire.METHOD[method].request)(**fields)
    with grpc.insecure_channel(endpoint, RECONNECTS_SOON) as channel:
        call = wire.callable_of(channel, method)
        try:
            if wire.METHOD[method].stream_in:
                return next(call(iter([request]), timeout=patience_s, wait_for_ready=True))
            return call(request, timeout=patience_s, wait_for_ready=True)
        except grpc.RpcError as error:
            if error.code() != grpc.StatusCode.DEADLINE_EXCEEDED:
                raise
            return None


def test_a_lease_starts_again_after_an_election(members):
    leader, _ = members.leader()
    name = NAMES[members.endpoints.index(leader)]
    with client_of(*(endpoint for endpoint in members.endpoints if endpoint != leader)) as store:
        lease = store.lease(600)
        first_deadline = time.monotonic() + 600
        wait_until(lambda: lease.time_to_live().ttl < 599)
        members.crash(name)
        wait_until(lambda: time.monotonic() + lease.time_to_live().ttl > first_deadline + 0.5, "a later deadline")
    members.restart(name)


def test_a_restarted_member_answers_nothing_until_it_has_a_quorum(members):
    first = members.endpoints[0]
    revision = answer(first, "KV/Put", key=b"seat", value=b"Ben").header.revision
    calls = {
        "KV/Range": {"key": b"seat", "serializable": True},
        "Maintenance/Status": {},
        "Watch/Watch": {"create_request": {"key": b"seat"}},
    }
    for name in NAMES:
        members.crash(name)
    members.restart("S1")
    alone = [answer(first, method, 0.3, **fields) for method, fields in calls.items()]
    members.restart("S2")
    members.restart("S3")
    assert alone == [None] * 3
    assert [answer(first, method, **fields).header.revision for method, fields in calls.items()] == [revision] * 3


def first_watched_value(store):
    store.put("door", "before")
    watch = store.watch("door")
    store.put("door", "after")
    wait_until(lambda: store.wait(0.05) or watch.events)
    return watch.events[0].kv.value


def test_a_watch_from_now_on_does_not_report_the_clients_earlier_put(members):
    with client_of(members.endpoints[0]) as store:
        assert first_watched_value(store) == first_watched_value(KV(Cluster(3, server=KVServer))) == b"after"


def progress_reports(endpoint, start_revision):
    """Return the revisions with which a member answers a request for progress."""
    watch = {"key": b"door", "start_revision": start_revision}
    messages = [{"create_request": watch}, {"progress_request": {}}, {"cancel_request": {"watch_id": 0}}]
    requests = (wire.message_class("WatchRequest")(**message) for message in messages)
    revisions = []
    with grpc.insecure_channel(endpoint) as channel:
        for response in wire.callable_of(channel, "Watch/Watch")(requests, timeout=LONG):
            if response.canceled:
                break
            if not response.created:
                revisions.append(response.header.revision)
    return revisions


def test_only_an_old_etcd_moves_a_watch_back_by_reporting_progress(members):
    first = members.endpoints[0]
    is_old = answer(first, "Maintenance/Status").version == "3.4.23"
    if isinstance(members, RealCluster) and not is_old:
        pytest.skip("departures.md describes etcd 3.4.23")
    revision = answer(first, "KV/Put", key=b"door").header.revision
    assert progress_reports(first, revision + 1) == [revision]
    assert progress_reports(first, revision + 5) == ([revision] if is_old else [])


def hand_over_to_a_new_member(real):
    peer = local_url()
    added = json.loads(real.ctl("member", "add", "S4", f"--peer-urls={peer}", "-w", "json"))
    real.joined("S4", peer)
    real.ctl("move-leader", f"{added['member']['ID']:x}")
    assert real.leader()[0] == real.endpoints[-1]


def simulated_client_after_a_change(voters):
    """Return a client that is older than S4, which now leads these voters."""
    cluster = Cluster(3, server=KVServer, timing=QUIET)
    cluster.elect("S1")
    store = KV(cluster)
    store.put("members", "old")
    cluster.boot("S4")
    cluster.reconfigure(NAMES, learners=["S4"])
    cluster.run(1000)
    cluster.reconfigure(voters)
    cluster.run(1000)
    if cluster.leader != "S4":
        cluster.elect("S4")
    return store


@pytest.mark.parametrize("members", ["real"], indirect=True)
def test_a_client_of_the_old_members_reaches_a_new_leader(members):
    with client_of(*members.endpoints) as real_store:
        real_store.put("members", "old")
        hand_over_to_a_new_member(members)
        for store in (real_store, simulated_client_after_a_change([*NAMES, "S4"])):
            assert store.put("members", "new", prev_kv=True).prev_kv.value == b"old"
    ids = members.members()
    members.ctl("move-leader", ids["S1"])
    members.ctl("member", "remove", ids["S4"], endpoints=members.endpoints[:1])
    members.left("S4")


@pytest.mark.nightly
def test_only_a_simulated_client_outlives_all_members_that_it_began_with(tmp_path):
    with RealCluster(tmp_path, *HASTY) as real:
        old_endpoints, ids = list(real.endpoints), real.members()
        hand_over_to_a_new_member(real)
        for name in NAMES:
            real.ctl("member", "remove", ids[name], endpoints=real.endpoints[-1:])
            real.left(name)
        assert real.ctl("put", "members", "new") == "OK\n"
        assert "deadline exceeded" in real.ctl("put", "a", "b", "--command-timeout=2s", endpoints=old_endpoints)
    assert simulated_client_after_a_change(["S4"]).put("members", "new").revision == 3
