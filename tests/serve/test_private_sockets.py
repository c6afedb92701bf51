"""etcd's API at Unix sockets, which other users of the machine cannot reach."""

import socket
import sys
from pathlib import Path

import grpc
import pytest

from raft_lab import Cluster
from raft_lab.kv import KVServer
from raft_lab.kv.protocol import wire
from raft_lab.tools import serve
from raft_lab.tools.serve.addresses import private_folder
from raft_lab.tools.serve.etcd_api import port, private_sockets
from serve.clusters import FAST, LONG, wait_until

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform == "win32", reason="it has no Unix sockets")]


@pytest.fixture
def cluster():
    return Cluster(3, server=KVServer, timing=FAST)


def ask_for_status(channel):
    request = wire.message_class(wire.METHOD["Maintenance/Status"].request)()
    return wire.callable_of(channel, "Maintenance/Status").future(request, timeout=LONG)


def crash_s1(cluster, endpoints):
    cluster.crash("S1")
    wait_until(lambda: not endpoints._ports["S1"].is_open)


@pytest.mark.parametrize("name", ["long" * 30, "a,b %20"], ids=["long", "odd"])
def test_sockets_work_with_any_temporary_folder(name, cluster, tmp_path, monkeypatch):
    (tmp_path / name).mkdir()
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path / name))
    with (
        private_folder() as folder,
        private_sockets.private_etcd(cluster, Path(folder)) as endpoints,
        grpc.insecure_channel(str(endpoints).split(",")[0]) as channel,
    ):
        assert ask_for_status(channel).result().version


@pytest.mark.parametrize("restarts", [True, False])
def test_a_client_of_a_crashed_server_is_held_and_then_asked_to_reconnect(restarts, cluster, monkeypatch):
    monkeypatch.setattr(private_sockets, "_HOLD_S", 10 * LONG if restarts else 0)
    with (
        private_folder() as folder,
        private_sockets.private_etcd(cluster, Path(folder)) as endpoints,
        socket.socket(socket.AF_UNIX) as client,
    ):
        crash_s1(cluster, endpoints)
        client.settimeout(LONG)
        client.connect(f"{folder}/S1.sock")
        if restarts:
            wait_until(lambda: endpoints._ports["S1"]._held)
            cluster.restart("S1")
        assert client.recv(100) == private_sockets._SETTINGS + private_sockets._GO_AWAY


def test_a_restarted_server_answers_at_its_old_socket(cluster):
    with private_folder() as folder, private_sockets.private_etcd(cluster, Path(folder)) as endpoints:
        crash_s1(cluster, endpoints)
        cluster.restart("S1")
        wait_until(lambda: endpoints._ports["S1"].is_open)
        with grpc.insecure_channel(f"unix://{folder}/S1.sock") as channel:
            assert ask_for_status(channel).result().version


def test_a_port_also_works_where_there_can_be_no_socket(cluster, monkeypatch):
    def read_only():
        raise PermissionError

    monkeypatch.setattr(port, "private_folder", read_only)
    with serve.etcd(cluster, all_users=True) as endpoints, grpc.insecure_channel(endpoints[0]) as channel:
        assert ask_for_status(channel).result().version
