"""A served store belongs to its user. The servers and their clients run as different users here, which needs root."""

import contextlib
import os
import re
import socket
import subprocess
import sys
import tempfile
import urllib.request

import pytest

import needs
from raft_lab import KV, Cluster, KVServer, RaftLabError
from raft_lab.base import peers
from raft_lab.cli import main
from raft_lab.tools import serve
from raft_lab.tools.serve.admission import REFUSAL
from raft_lab.view.site import Site
from serve.clusters import LONG, output_of, wait_until
from serve.served import MAIN

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="only Linux tells who connects")]

ROOT, OWNER, NEIGHBOUR = 0, 61_001, 61_002
ADDRESS = re.compile(r"(127\.0\.0\.1|\[::1\]):\d+")
GET = """
import http.client, sys
connection = http.client.HTTPConnection(sys.argv[1])
connection.request("GET", sys.argv[2])
answer = connection.getresponse()
print(answer.status, answer.read().decode())
"""
PUT = "import sys, raft_lab; print('revision', raft_lab.KV.connect(sys.argv[1], timeout=60).put('x', '1').revision)"


def as_user(user):
    return {"user": user, "group": user, "extra_groups": [], "cwd": "/", "text": True, "env": {"HOME": "/nonexistent"}}


def run(user, *command):
    done = subprocess.run(command, capture_output=True, timeout=2 * LONG, check=False, **as_user(user))
    return done.stdout + done.stderr


def get(user, address, path):
    return run(user, sys.executable, "-c", GET, address, path)


@pytest.fixture(scope="module")
def _other_users():
    if os.geteuid() != ROOT:
        pytest.skip("only root can start programs as other users")
    with contextlib.suppress(PermissionError):
        if run(OWNER, sys.executable, "-c", "import raft_lab") == "":
            return
    pytest.skip("other users cannot run this Python")


@contextlib.contextmanager
def served(protocol):
    """Run the command as `OWNER`, and yield its address."""
    command = [sys.executable, "-c", MAIN, "serve", protocol, "--port", "0", "--servers", "1"]
    process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, **as_user(OWNER))
    with output_of(process) as lines:
        wait_until(lambda: any("Ctrl-C" in line for line in lines) or process.poll() is not None, "serving")
        yield ADDRESS.search("".join(lines))[0]
        process.terminate()
        assert process.wait(LONG) == 0


@pytest.fixture(scope="module")
def etcd(_other_users):
    with served("etcd") as address:
        yield address


@pytest.fixture(scope="module")
def kubernetes(_other_users):
    with served("kubernetes") as address:
        yield address


@pytest.fixture
def statuses_with(_other_users, monkeypatch, capsys):
    """Return a function that runs the command in this process, and returns what the neighbour and root get."""

    def statuses(*words):
        found = []

        def visit(*_, **__):
            if address := ADDRESS.search(capsys.readouterr().out):
                found.extend(get(user, address[0], "/version")[:3] for user in (NEIGHBOUR, ROOT))

        monkeypatch.setattr("raft_lab.cli.serve.wait", visit)
        assert main(["serve", *words, "--port", "0", "--servers", "1"]) == 0
        return found

    return statuses


def test_etcd_admits_only_its_owner_and_root(etcd):
    with contextlib.closing(KV.connect(etcd, timeout=LONG)) as of_root:
        next_revision = of_root.put("x", "0").revision + 1
    assert REFUSAL in run(NEIGHBOUR, sys.executable, "-c", PUT, etcd)
    for path in ("/metrics", "/v3/kv/range"):
        assert re.match(f"403 .*{REFUSAL}", get(NEIGHBOUR, etcd, path))
    assert run(OWNER, sys.executable, "-c", PUT, etcd) == f"revision {next_revision}\n"  # the neighbour wrote nothing
    assert get(OWNER, etcd, "/health").startswith("200")
    assert get(ROOT, etcd, "/health").startswith("200")


def test_kubernetes_admits_only_its_owner_and_root(kubernetes):
    statuses = [get(user, kubernetes, "/api/v1/namespaces")[:3] for user in (NEIGHBOUR, OWNER, ROOT)]
    assert statuses == ["403", "200", "200"]


@pytest.mark.parametrize("protocol", ["etcd", "kubernetes"])
def test_users_are_told_apart_over_ipv6_too(protocol, statuses_with):
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        pytest.skip("this machine has no IPv6")
    assert statuses_with(protocol, "--host", "::1") == ["403", "200"]


@pytest.mark.parametrize("protocol", ["etcd", "kubernetes"])
def test_an_option_admits_all_users(protocol, statuses_with):
    assert statuses_with(protocol, "--all-users") == ["200", "200"]


@pytest.mark.filterwarnings("ignore:.*0.0.0.0")
def test_a_public_address_admits_all_users(statuses_with):
    assert statuses_with("etcd", "--host", "0.0.0.0") == ["200", "200"]


@pytest.mark.external
def test_etcdctl_and_kubectl_show_why_they_are_refused(etcd, kubernetes):
    etcdctl = [needs.program("etcdctl"), "--endpoints", etcd, "--command-timeout=60s", "put", "x", "1"]
    assert REFUSAL in run(NEIGHBOUR, *etcdctl)
    assert run(OWNER, *etcdctl) == "OK\n"
    kubectl = [needs.program("kubectl"), "--kubeconfig", os.devnull, "--server", f"http://{kubernetes}"]
    assert REFUSAL in run(NEIGHBOUR, *kubectl, "get", "namespaces")
    assert "kube-system" in run(OWNER, *kubectl, "get", "namespaces")


@pytest.mark.usefixtures("_other_users")
def test_the_page_of_a_store_is_private():
    site = Site(KV(Cluster(1, server=KVServer)))
    with contextlib.closing(site):
        address = site.serve().removeprefix("http://").rstrip("/")
        assert [get(user, address, "/")[:3] for user in (NEIGHBOUR, ROOT)] == ["403", "200"]


def test_a_closed_socket_is_not_taken_for_one_of_root():
    with socket.create_server(("127.0.0.1", 0)) as listening:
        client = socket.create_connection(listening.getsockname())
        with listening.accept()[0] as connection:
            client.shutdown(socket.SHUT_WR)  # it still waits for an answer
            assert peers.is_from_owner(connection)
            client.close()
            assert not peers.is_from_owner(connection)


def test_a_system_that_cannot_tell_users_apart_serves_and_says_so(monkeypatch):
    monkeypatch.setattr(peers, "_NETLINK_SOCK_DIAG", 99)  # the kernel has no such protocol
    with (
        pytest.warns(UserWarning, match="all users of this machine are admitted"),
        serve.etcd(Cluster(1, server=KVServer)) as endpoints,
        urllib.request.urlopen(f"http://{endpoints[0]}/version", timeout=LONG) as answer,
    ):
        assert answer.status == 200


def test_without_a_temporary_folder_grpc_gets_no_open_port(monkeypatch):
    def no_folder(*_, **__):
        raise PermissionError

    monkeypatch.setattr(tempfile, "mkdtemp", no_folder)
    with pytest.raises(RaftLabError, match="TMPDIR"):
        serve.etcd(Cluster(1, server=KVServer)).__enter__()
