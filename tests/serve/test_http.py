"""HTTP on the client port: our member and a real one get the same requests and give the same answers."""

import contextlib
import gc
import http.client
import json
import re
import socket
import threading
import time

import grpc
import pytest

from kv.real_etcd import RealEtcd, real_cluster
from raft_lab import Cluster
from raft_lab.kv.protocol import wire
from raft_lab.kv.server import KVServer
from serve.clusters import OurCluster, wait_until

pytestmark = pytest.mark.external


CHANGING = ("cluster_id", "member_id", "raft_term", "leader", "raftIndex", "raftTerm", "raftAppliedIndex")
SIZES = ("version", "dbSize", "dbSizeInUse")


class Http:
    """HTTP requests to one member."""

    def __init__(self, endpoint):
        self.endpoint = endpoint.removeprefix("http://")

    def ask(self, path, body=None, method=None, **headers):
        """The status and the body of the answer."""
        connection = http.client.HTTPConnection(self.endpoint, timeout=20)
        try:
            connection.request(method or ("GET" if body is None else "POST"), path, body, headers)
            response = connection.getresponse()
            return response.status, response.read().decode()
        finally:
            connection.close()

    def call(self, path, **content):
        """The status and the JSON answer to a call, without what differs between any two clusters."""
        status, text = self.ask(f"/v3/{path}", json.dumps(content))
        return 400 if status == 412 else status, json.loads(text, object_hook=_masked)  # 412: Debian's build

    def lines(self, path, *contents, most, **headers):
        """The status of a stream and its first lines."""
        connection = http.client.HTTPConnection(self.endpoint, timeout=20)
        connection.request("POST", f"/v3/{path}", "".join(map(json.dumps, contents)), headers)
        response = connection.getresponse()
        found = [json.loads(response.readline(), object_hook=_masked) for _ in range(most)]
        connection.close()
        return response.status, *found


def _masked(content):
    return {key: "…" if key in CHANGING + SIZES else value for key, value in content.items()}


@pytest.fixture(scope="module")
def both(tmp_path_factory):
    with RealEtcd(tmp_path_factory.mktemp("etcd")) as real, OurCluster() as ours:
        ours.ctl("get", "nothing")  # there is a leader now
        yield Http(real.endpoint), Http(ours.endpoints[0])


FOO, BAR = "Zm9v", "YmFy"
CALLS = [
    ("kv/put", {"key": FOO, "value": BAR}),
    ("kv/range", {"key": FOO}),
    ("kv/range", {"key": FOO, "rangeEnd": "AA==", "sort_order": "DESCEND", "sortTarget": "MOD", "limit": "1"}),
    ("kv/range", {"key": FOO, "sort_order": 1}),
    ("kv/put", {}),
    ("kv/put", {"value": BAR, "unknown": 1}),
    (
        "kv/txn",
        {
            "compare": [{"result": "EQUAL", "target": "VERSION", "key": FOO, "version": "1"}],
            "success": [{"requestPut": {"key": FOO, "value": ""}}, {"request_range": {"key": FOO}}],
        },
    ),
    ("kv/deleterange", {"key": "YQ==", "prev_kv": True}),
    ("kv/txn", {"success": [{"request_txn": {"success": [{"request_put": {"key": "Yw=="}}]}}]}),
    ("kv/txn", {"success": [{}]}),
    ("kv/txn", {"success": [{"request_put": {"key": FOO}}, {"request_delete_range": {"key": FOO}}]}),
    ("kv/compaction", {"revision": "99"}),
    ("lease/grant", {"TTL": "60", "ID": "7"}),
    ("lease/grant", {"TTL": "60", "ID": 7}),
    ("kv/put", {"key": "ZA==", "lease": "7"}),
    ("kv/put", {"key": "ZA==", "lease": "8"}),
    ("lease/timetolive", {"ID": "8"}),
    ("kv/lease/leases", {}),
    ("lease/revoke", {"ID": "8"}),
    ("maintenance/status", {}),
    ("maintenance/alarm", {"action": "GET"}),
    ("auth/enable", {}),
    ("auth/authenticate", {"name": "root", "password": "secret"}),
    ("lock/lock", {"name": "ZG9vcg==", "lease": "7"}),
    ("lock/lock", {"name": "ZG9vcg==", "lease": "7"}),
    ("lock/lock", {"name": "ZG9vcg==", "lease": "8"}),
    ("lock/unlock", {"key": "ZG9vci83"}),
    ("election/leader", {"name": "Ym9zcw=="}),
    ("election/campaign", {"name": "Ym9zcw==", "lease": "7", "value": FOO}),
    ("election/leader", {"name": "Ym9zcw=="}),
    ("election/proclaim", {}),
    ("cluster/member/update", {"ID": "1", "peerURLs": ["http://127.0.0.1:1"]}),
    ("cluster/member/remove", {"ID": "1"}),
]


def test_calls_answer_like_a_real_member(both):
    for path, content in CALLS:
        real, ours = (one.call(path, **content) for one in both)
        assert ours == real, (path, content)


DIFFERENT = {
    "what follows the request is not ignored": ("kv/range", '{"key": "Zm9v"} x', 200, 400),
    "an invalid stream is the client's mistake": ("watch", "{", 500, 400),
    "checksums are there, as in newer versions": ("maintenance/hashkv", "{}", 404, 200),
}


@pytest.mark.parametrize("why", DIFFERENT)
def test_some_answers_differ_on_purpose(both, why):
    path, body, *expected = DIFFERENT[why]
    assert [one.ask(f"/v3/{path}", body)[0] for one in both] == expected


def test_a_failed_precondition_gets_the_status_of_official_builds(both):
    real, ours = (one.ask("/v3/auth/enable", "{}")[0] for one in both)
    assert ours == 400
    assert real in (400, 412)  # Debian's etcd has an older gateway


@pytest.mark.parametrize(
    "body",
    [
        *("{", "[1]", "5", '{"key": 5}', '{"key": "%"}', '{"key": "foo"}', '{"limit": "x"}', "[" * 100_000),
        *('{"sort_order": "DESCENDING"}', '{"sort_order": "descend"}', '{"sort_order": 1.5}', '{"sort_order": []}'),
    ],
)
def test_a_body_that_is_no_message_gets_the_real_members_status(both, body):
    (real, _), (ours, text) = (one.ask("/v3/kv/range", body) for one in both)
    assert ours == real == 400
    assert json.loads(text)["code"] == 3
    assert "RangeRequest" in json.loads(text)["error"]


def test_base64_may_contain_line_breaks(both):
    """Python's `base64.encodebytes` writes one."""
    assert [one.ask("/v3/kv/range", json.dumps({"key": FOO + "\n"}))[0] for one in both] == [200, 200]


def test_null_is_an_empty_message(both):
    (real, told), (ours, text) = (one.ask("/v3/kv/range", "null") for one in both)
    assert ours == real
    assert json.loads(text)["error"] == json.loads(told)["error"] == "etcdserver: key is not provided"


@pytest.mark.parametrize("condition", [{"result": "GREATR"}, {"target": "VERSIN"}])
def test_a_misspelled_condition_writes_nothing(both, condition):
    txn = {"compare": [{"key": "bm8=", **condition}], "success": [{"request_put": {"key": "bm8="}}]}
    for one in both:
        assert one.call("kv/txn", **txn)[0] == 400
        assert "kvs" not in one.call("kv/range", key="bm8=")[1]


STREAMS = [
    ("watch", [{"create_request": {"key": "dw==", "start_revision": "FIRST"}}], 2),
    ("watch", [{"create_request": {"key": "dw==", "start_revision": "FIRST", "filters": ["NOPUT"], "watch_id": 5}}], 2),
    ("watch", [{"create_request": {"key": "dw==", "start_revision": "1"}}], 2),
    ("watch", [{"create_request": {"key": "dw==", "range_end": "YQ=="}}], 1),
    ("watch", [{"create_request": {"key": "dw=="}}, {"cancel_request": {"watch_id": "0"}}], 2),
    ("lease/keepalive", [{"ID": "5"}, {"ID": "6"}], 2),
]


def test_streams_send_a_line_for_each_message(both):
    for one in both:
        first = one.call("kv/put", key="dw==", value="MQ==")[1]["header"]["revision"]
        one.call("kv/deleterange", key="dw==")
        one.call("kv/compaction", revision=first, physical=True)
    for path, requests, most in STREAMS:
        requests = json.loads(json.dumps(requests).replace("FIRST", first))
        real, ours = (one.lines(path, *requests, most=most) for one in both)
        assert ours == real, requests


@pytest.mark.slow
def test_a_member_that_the_others_need_cannot_be_removed(tmp_path):
    with real_cluster(tmp_path, 3) as members, OurCluster() as ours:
        members[2].kill()
        ours.ctl("get", "nothing")
        ours.cluster.crash("S3")
        told = []
        for one in (Http(members[0].endpoint), Http(ours.endpoints[0])):
            listed = {member["name"]: member["ID"] for member in one.call("cluster/member/list")[1]["members"]}
            name = sorted(listed)[1]
            told.append(one.call("cluster/member/remove", ID=listed[name])[1]["error"])
    assert told == ["etcdserver: unhealthy cluster"] * 2


@pytest.mark.slow
def test_a_stream_without_a_leader_ends_with_the_real_error(tmp_path):
    watch = {"create_request": {"key": FOO}}
    with real_cluster(tmp_path, 2) as members, OurCluster(Cluster(2, server=KVServer)) as ours:
        ours.ctl("get", "nothing")
        told = []
        for endpoint, stop in (
            (members[0].endpoint, members[1].kill),
            (ours.endpoints[0], lambda: ours.cluster.crash("S2")),
        ):
            threading.Timer(1, stop).start()
            one = Http(endpoint)
            told.append(
                [one.lines("watch", watch, most=most, **{"Grpc-Metadata-hasleader": "true"}) for most in (2, 1)]
            )
    assert told[0] == told[1]
    assert told[0][1][0] == 503


@pytest.mark.parametrize(
    ("path", "method"),
    [
        *(("/health", "GET"), ("/health", "HEAD"), ("/health", "POST"), ("/version", "HEAD"), ("/", "GET")),
        *(("/v3/kv/range", "GET"), ("/v3alpha/kv/range", "POST"), ("/health/", "GET")),
    ],
)
def test_pages_answer_like_a_real_member(both, path, method):
    real, ours = (one.ask(path, method=method) for one in both)
    assert ours == real


def test_a_slash_at_the_end_is_another_path(both):
    assert [one.ask("/v3/kv/range/", "{}")[0] for one in both] == [404, 404]


LOCK, NODE = "L3NlcnZpY2UvZGVtby9sZWFkZXI=", "bm9kZTE="


def test_patroni_can_hold_its_lock(both):
    for one in both:
        for version in json.loads(one.ask("/version")[1]).values():
            assert len([int(number) for number in version.split(".")]) == 3  # Patroni compares versions as numbers
        _, listed = one.call("cluster/member/list")
        other = Http(listed["members"][-1]["clientURLs"][0])
        lease = one.call("lease/grant", TTL=20)[1]["ID"]
        put = {"request_put": {"key": LOCK, "value": NODE, "lease": lease}}
        free = {"target": "CREATE", "create_revision": "0", "key": LOCK}
        taken, refused = (one.call("kv/txn", compare=[free], success=[put])[1] for _ in range(2))
        assert (taken.get("succeeded"), refused.get("succeeded")) == (True, None)
        assert one.call("lease/keepalive", ID=lease)[1]["result"]["TTL"] == "20"

        one.call("lease/revoke", ID=lease)

        watch = {"create_request": {"key": LOCK, "start_revision": taken["header"]["revision"], "filters": []}}
        _, _, *changes = other.lines("watch", watch, most=2)
        told = [event for line in changes for event in line["result"]["events"]]
        assert [(event.get("type"), event["kv"].get("lease")) for event in told] == [(None, lease), ("DELETE", None)]


def test_version_and_metrics_have_the_real_names(both):
    versions = [json.loads(one.ask("/version")[1]) for one in both]
    assert versions[0].keys() == versions[1].keys()
    real, ours = (set(re.findall(r"^(\w+)", one.ask("/metrics")[1], re.MULTILINE)) for one in both)
    assert ours - real <= {"process_max_fds"}
    assert {"etcd_server_has_leader", "etcd_mvcc_put_total", "grpc_server_handled_total"} <= ours


def test_metrics_count_what_the_member_applied(both):
    _, ours = both

    def put_total():
        return float(re.search(r"^etcd_mvcc_put_total (\S+)", ours.ask("/metrics")[1], re.MULTILINE)[1])

    before = put_total()
    ours.call("kv/put", key=FOO)
    wait_until(lambda: put_total() == before + 1, "the put")


def test_pages_of_other_sites_are_refused(both):
    _, ours = both
    assert ours.ask("/v3/kv/put", '{"key": "YQ=="}', Origin="http://site.example")[0] == 403
    assert ours.ask("/health", Host="site.example")[0] == 403
    assert ours.ask("/health", Origin="http://localhost:8888")[0] == 200


def test_grpc_has_its_health_check(both):
    for one in both:
        with grpc.insecure_channel(one.endpoint) as channel:
            check = wire.callable_of(channel, "Health/Check")
            assert check(wire.message_class("HealthCheckRequest")()).status == 1
            with pytest.raises(grpc.RpcError) as refused:
                check(wire.message_class("HealthCheckRequest")(service="nothing"))
            assert refused.value.code() == grpc.StatusCode.NOT_FOUND


KLINGON = {"Content-Type": "application/json; charset=klingon"}


@pytest.mark.parametrize(
    ("body", "headers"), [(b'{"key": "\xff"}', {}), (b"{}", KLINGON), (b"no gzip", {"Content-Encoding": "gzip"})]
)
def test_a_body_in_an_unexpected_encoding_gets_the_real_members_status(both, body, headers):
    real, ours = (one.ask("/v3/kv/range", body, **headers)[0] for one in both)
    assert ours == real == 400


def test_mistakes_of_clients_leave_nothing_in_the_log(both, caplog):
    _, ours = both
    host, _, port = ours.endpoint.rpartition(":")
    for junk in (b"hello\r\n\r\n", b"GET /version HTTP/1.1\r\n\r\n", b"GET /%s HTTP/1.1\r\n\r\n" % (b"a" * 9000)):
        with socket.create_connection((host, int(port)), timeout=20) as connection:
            connection.sendall(junk)
            assert connection.recv(12) == b"HTTP/1.0 400"
    assert caplog.records == []


def test_a_crash_closes_connections_of_every_kind():
    with OurCluster() as ours:
        ours.ctl("get", "nothing")
        host, _, port = ours.endpoints[0].removeprefix("http://").rpartition(":")
        silent, idle = (socket.create_connection((host, int(port)), timeout=20) for _ in range(2))
        idle.sendall(b"GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n")
        assert idle.recv(15) == b"HTTP/1.1 200 OK"
        ours.cluster.crash("S1")
        for connection in (silent, idle):
            began = time.monotonic()
            while _is_open(connection):
                assert time.monotonic() < began + 20
            connection.close()


def _is_open(connection):
    try:
        return bool(connection.recv(1000))
    except ConnectionError:
        return False


def test_many_clients_fit_under_a_low_limit_for_open_files(caplog):
    resource = pytest.importorskip("resource", reason="Windows has no limit on open sockets")
    usual = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (256, usual[1]))
    try:
        with OurCluster() as ours, contextlib.ExitStack() as clients:
            host, _, port = ours.endpoints[0].rpartition(":")
            for _ in range(200):
                client = clients.enter_context(socket.create_connection((host, int(port)), timeout=20))
                client.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
                assert client.recv(1)
            assert Http(ours.endpoints[0]).ask("/version")[0] == 200
    finally:
        resource.setrlimit(resource.RLIMIT_NOFILE, usual)
    assert caplog.records == []


def test_full_garbage_collections_are_rare_while_a_cluster_is_served():
    usual = gc.get_threshold()
    with OurCluster():
        assert gc.get_threshold()[2] >= 1000
    assert gc.get_threshold() == usual
