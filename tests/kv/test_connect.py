"""The same calls over a cluster of the lab and over a real etcd."""

import contextlib
import signal
import socket
import subprocess
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import grpc
import pytest

import needs
from kv.real_etcd import Member, RealEtcd, local_url
from raft_lab import Cluster
from raft_lab.kv.client import KV
from raft_lab.kv.clients.call import Unknown
from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.conditions import create_revision, value
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.kv.protocol.requests import Put, Range
from raft_lab.kv.server import KVServer

pytestmark = pytest.mark.external


@pytest.fixture(scope="module")
def address(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    directory: Path = tmp_path_factory.mktemp("etcd")
    with RealEtcd(directory) as etcd:
        yield etcd.endpoint


def tour(store: KV) -> list[object]:
    """What lesson 06 does with a store, and everything that it is told."""
    colour = "app-config/background-color"
    watch = store.watch("app-config/", prefix=True, prev_kv=True)
    told: list[object] = [
        store.put(colour, "#ccc"),
        store.put(colour, "#fff", prev_kv=True),
        store.get("app-config/", prefix=True, serializable=True),
        store.get(colour, revision=2),
        store.txn(create_revision("once") == 0, Put("once", "1"), Range("once")),
        store.txn(create_revision("once") == 0, Put("once", "2"), Range("once")),
        store.txn([value("once") == "1", value(colour) == "#fff"], [Put("once", "3")]),
    ]
    lease = store.lease(30, id=7)
    told += [store.put("alive", "yes", lease=lease), lease.keep_alive_once(), lease.time_to_live(keys=True).keys]
    told += [lease.revoke(), store.get("alive")]
    with store.lock("door", store.lease(30, id=8)) as turn:
        told += [turn, store.get("door/", prefix=True)]
    election = store.election("boss", store.lease(30, id=9))
    told += [election.campaign("me"), election.leader(), election.proclaim("still me"), election.leader()]
    told += [election.resign(), election.leader(), store.delete("app-config/", prefix=True), store.compact(4)]
    told += [store.get("", prefix=True), store.get("", from_key=True), store.delete("", prefix=True)]
    for refused in (lambda: store.get(colour, revision=2), lambda: store.put(""), lambda: store.put("x", lease=99)):
        with pytest.raises(EtcdError) as error:
            refused()
        told.append(error.value)
    store.wait(0.5)
    told.append(watch.events)
    watch.cancel()
    return told


def test_a_tour_is_told_the_same_by_our_cluster_and_by_a_real_etcd(address: str) -> None:
    ours, theirs = tour(KV(Cluster(3, server=KVServer))), tour(KV.connect(address))

    assert ours == theirs


def test_the_members_say_the_same_of_themselves(address: str) -> None:
    ours, theirs = KV(Cluster(1, server=KVServer)), KV.connect(address)
    ours.put("a", "b")

    mine, real = ours.status(), theirs.status()

    assert list(mine.columns) == list(real.columns)
    assert (list(real.index), list(real["is leader"]), list(real["errors"])) == ([address], [True], [""])


def test_a_lease_is_kept_alive_until_it_is_let_go(address: str) -> None:
    store = KV.connect(address)
    lease = store.lease(2).keep_alive()
    store.put("heart", "beats", lease=lease)

    store.wait(3.5)
    alive = store.get("heart").count
    lease.let_go()
    store.wait(4)

    assert (alive, store.get("heart").count) == (1, 0)


def test_where_nobody_answers_it_says_so() -> None:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        port = unused.getsockname()[1]

        with pytest.raises(ConnectionError, match=f"no etcd answers at 127.0.0.1:{port}"):
            KV.connect(f"127.0.0.1:{port}", timeout=1)


class Mock(grpc.GenericRpcHandler):
    """A member that answers how it is, and refuses everything else with one error."""

    def __init__(self, code: grpc.StatusCode, text: str, after: float = 0) -> None:
        self.code, self.text, self.after = code, text, after

    def service(self, details: grpc.HandlerCallDetails) -> grpc.RpcMethodHandler:
        return grpc.unary_unary_rpc_method_handler(self.healthy if details.method.endswith("/Status") else self.refuse)

    def healthy(self, request: bytes, context: grpc.ServicerContext) -> bytes:
        return b""

    def refuse(self, request: bytes, context: grpc.ServicerContext) -> None:
        time.sleep(self.after)
        context.abort(self.code, self.text)

    @contextlib.contextmanager
    def running(self) -> Iterator[str]:
        """Its address."""
        server = grpc.server(ThreadPoolExecutor(2), handlers=[self])
        port = server.add_insecure_port("127.0.0.1:0")
        server.start()
        yield f"127.0.0.1:{port}"
        server.stop(None)


def test_it_says_how_long_it_waited_even_if_etcd_gives_up_first() -> None:
    gives_up = Mock(grpc.StatusCode.UNKNOWN, "context deadline exceeded", after=0.2)  # as etcd does without a leader
    with gives_up.running() as address:
        store = KV.connect(address, timeout=1)

        with pytest.raises(EtcdError, match=r"no answer within 1 s from any of 127\.0\.0\.1"):
            store.get("x")
        with pytest.raises(Unknown, match=r"put x 1 within 0\.\d s: it may have happened"):
            store.put("x", "1")
        store.close()


def test_the_first_write_goes_to_a_member_that_answers(address: str) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:  # it accepts connections, and says nothing
        store = KV.connect(f"127.0.0.1:{silent.getsockname()[1]}", address, timeout=1)

        store.put("x", "heard")

        assert store.get("x").kvs[0].value == b"heard"
        store.close()


@pytest.mark.parametrize("code", [grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.FAILED_PRECONDITION])
def test_a_learner_before_the_voters_is_passed_over(address: str, code: grpc.StatusCode) -> None:
    with Mock(code, "etcdserver: rpc not supported for learner").running() as learner:  # etcd 3.4, and 3.6
        store = KV.connect(learner, address)

        store.put("x", "1")

        assert store.get("x").kvs[0].value == b"1"
        store.close()


def test_who_is_interrupted_while_waiting_leaves_the_queue(address: str) -> None:
    holder, waiting = KV.connect(address), KV.connect(address)
    election = waiting.election("gate")
    here = threading.get_ident()

    def interrupt() -> None:
        while holder.get("gate/", prefix=True).count < 2:
            holder.wait(0.05)
        signal.pthread_kill(here, signal.SIGINT)

    with holder.lock("gate"):
        for wait in (waiting.lock("gate").__enter__, lambda: election.campaign("me")):
            threading.Thread(target=interrupt).start()
            with pytest.raises(KeyboardInterrupt):
                wait()
            assert holder.get("gate/", prefix=True).count == 1
    holder.close()
    waiting.close()


def test_the_server_decides_how_large_a_transaction_may_be(tmp_path: Path) -> None:
    puts = [Put(f"key{number}", "1") for number in range(200)]
    with RealEtcd(tmp_path, "--max-txn-ops=200") as etcd:
        store = KV.connect(etcd.endpoint)

        assert store.txn(success=puts).succeeded
        with pytest.raises(EtcdError, match="too many operations"):
            store.txn(success=[*puts, Put("more")])
        store.close()


def test_a_user_with_a_password_is_let_in(tmp_path: Path) -> None:
    with RealEtcd(tmp_path) as etcd:
        for name, fields in (
            ("UserAdd", {"name": "root", "password": "secret"}),
            ("UserGrantRole", {"user": "root", "role": "root"}),
            ("AuthEnable", {}),
        ):
            method = wire.METHOD[f"Auth/{name}"]
            etcd.method(f"Auth/{name}")(wire.message_class(method.request)(**fields), timeout=60)
        with pytest.raises(EtcdError, match="user name is empty"):
            KV.connect(etcd.endpoint).get("x")
        with pytest.raises(EtcdError, match="authentication failed, invalid user ID or password"):
            KV.connect(etcd.endpoint, user="root", password="wrong").get("x")

        store = KV.connect(etcd.endpoint, user="root", password="secret")
        watch = store.watch("x")
        with store.lock("door"):
            store.put("x", "1")
        store.connection.token = (("token", "expired.1"),)  # type: ignore[attr-defined]
        later = store.watch("x", revision=1)
        store.connection.token = (("token", "expired.1"),)  # type: ignore[attr-defined]

        assert store.get("x").count == 1
        store.wait(1)
        assert [len(watch.events), len(later.events)] == [1, 1]
        store.close()


def test_a_member_with_tls_is_reached_with_the_right_certificates(tmp_path: Path) -> None:
    needs.program("openssl")
    cert, key = tmp_path / "cert.pem", tmp_path / "key.pem"  # it signs itself: server, client and authority in one
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2",
         "-subj", "/CN=test", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", cert],
        check=True, capture_output=True,
    )  # fmt: skip
    client, peer = local_url().replace("http:", "https:"), local_url()
    files = ("--cert-file", str(cert), "--key-file", str(key), "--client-cert-auth", "--trusted-ca-file", str(cert))
    member = Member(tmp_path, "safe", client, peer, f"safe={peer}", *files)
    try:
        for attempt in range(60):
            try:
                store = KV.connect(client, cacert=cert, cert=cert, key=key, timeout=2)
                break
            except ConnectionError:
                assert attempt < 59

        assert store.put("x", "1").revision == 2
        with pytest.raises(ConnectionError, match="with TLS"):
            KV.connect(client, timeout=2)  # nobody trusts this certificate
        store.close()
    finally:
        member.end()
