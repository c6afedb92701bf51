"""Real Kubernetes starts only if it can, says what is wrong, and leaves nothing behind.

`browser/test_panel_of_kubernetes.py` plays its panel, with both failures.
"""

import contextlib
import multiprocessing
import os
import shlex
import signal
import ssl
import subprocess
import sys
import urllib.error
import urllib.request
from pathlib import Path

import grpc
import psutil
import pytest

import needs
from course.pages import PLAIN, page_of
from raft_lab import Cluster, HandlerError, RaftLabError, Shop, as_server
from raft_lab.kv import KV, KVServer, Put
from raft_lab.kv.clients.process import one_request
from raft_lab.kv.protocol import wire
from raft_lab.one_page import Raft
from raft_lab.tools import serve
from raft_lab.tools.serve.control_plane import programs
from raft_lab.tools.serve.control_plane.kubectl_notes import NO_NODE, note_on
from raft_lab.tools.serve.control_plane.running import ControlPlane
from raft_lab.tools.serve.journal import Journal
from serve.clusters import FAST, SELDOM_S, output_of, wait_until
from serve.served import MAIN

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="the programs are made for Linux")]

STAND_INS = {
    "kube-apiserver": "exec sleep 600",
    "kube-scheduler": "echo successfully acquired lease; exec sleep 600",
    "kubectl": 'echo "$HOME $KUBECONFIG $KUBERNETES_SERVICE_HOST|$1|$2"',
}


@pytest.fixture
def install(tmp_path, monkeypatch):
    """Return a function that puts scripts in place of the programs. None leaves one out."""
    monkeypatch.setattr("raft_lab.tools.serve.control_plane.running.AS_ETCD", FAST)
    monkeypatch.setattr("raft_lab.tools.serve.control_plane.running._POLL_S", 0.02)
    monkeypatch.setattr(programs, "_places", lambda: str(tmp_path))

    def write(**changes):
        for name, script in (STAND_INS | {name.replace("_", "-"): text for name, text in changes.items()}).items():
            if script is not None:
                (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n", encoding="utf-8")
                (tmp_path / name).chmod(0o755)

    return write


@contextlib.contextmanager
def started(**options):
    with contextlib.closing(ControlPlane(KVServer, **options)) as control_plane:
        control_plane.start(lambda step: None)
        yield control_plane


def tcp_ports(process):
    return {f"{each.laddr.ip}:{each.laddr.port}" for each in process.net_connections() if each.status == "LISTEN"}


def running(name):
    return [child for child in psutil.Process().children(recursive=True) if child.name() == name]


def is_gone(process):
    try:
        return process.status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


def test_a_missing_program_gets_advice_and_no_error(install, capsys):
    install(kube_scheduler=None)
    assert serve.real_kubernetes() is None

    what, advice = capsys.readouterr().out.split("\n", 1)
    assert ("kube-scheduler" in what, "kubectl" in what) == (True, False)
    assert advice.strip() == programs.how_to_get_them()


def test_the_engine_does_not_stand_in_for_an_unfinished_page(install, capsys):
    install()
    assert serve.real_kubernetes(as_server(page_of(PLAIN, stages=3), KVServer)) is None
    assert "on_election_timeout" in capsys.readouterr().out


@pytest.mark.parametrize("server", [Raft, Shop, as_server(Raft), None])
def test_other_servers_are_refused(server):
    with pytest.raises(TypeError, match=r"as_server\(Raft, KVServer\)"):
        serve.real_kubernetes(server)


def test_a_second_call_replaces_the_first_and_nothing_is_left(install):
    install()
    first = serve.real_kubernetes()
    secret = first.kubeconfig.read_text(encoding="utf-8")
    assert first.kubeconfig.parent.stat().st_mode & 0o077 == 0

    second = serve.real_kubernetes()
    wait_until(lambda: len(running("sleep")) == 3)
    assert not first.kubeconfig.parent.exists()
    assert first._seen["is_stopped"]
    assert secret.partition('"token"')[2] != second.kubeconfig.read_text(encoding="utf-8").partition('"token"')[2]

    second.close()
    assert (running("sleep"), second.kubeconfig.parent.exists(), second.cluster.driver) == ([], False, None)


def test_kubectl_gets_its_words_without_a_shell_and_none_of_the_users_settings(install, monkeypatch):
    monkeypatch.setenv("KUBECONFIG", "/home/ada/production")
    monkeypatch.setenv("KUBERNETES_SERVICE_HOST", "production")
    install()
    panel = serve.real_kubernetes()
    answer = panel._plane.kubectl("kubectl get '$(date) ;'")
    unreadable = panel._plane.kubectl("get 'pods")
    panel.close()

    assert answer.text == f"{panel.kubeconfig.parent} {panel.kubeconfig} |get|$(date) ;"
    assert not unreadable.succeeded


@pytest.mark.filterwarnings("ignore:.*fork")
def test_a_pool_of_forked_workers_does_not_keep_the_programs_alive(tmp_path):
    program = programs.Program("sleep", ["sleep", "600"], tmp_path)
    with multiprocessing.get_context("fork").Pool(1):
        program.kill()
        assert running("sleep") == []


def test_a_program_that_fails_is_quoted(install):
    install(kube_apiserver="echo unknown flag; exit 1", kubectl="exit 1")
    with pytest.raises(RaftLabError, match=r"kube-apiserver has ended\. It said: unknown flag"):
        serve.real_kubernetes()


def test_an_error_in_the_page_names_its_line(install):
    install()
    page = page_of(PLAIN.replace("self.append(None)", "self.apend(None)"))
    with pytest.raises(HandlerError, match=r"line \d+ of become_leader"):
        serve.real_kubernetes(as_server(page, KVServer))


@pytest.mark.parametrize(
    ("line", "lack"), [("self.votes.add(voter)", "no leader"), ("self.commit_index = index", "no entry")]
)
def test_a_raft_that_does_not_work_is_named_before_kubernetes_starts(line, lack, install, monkeypatch):
    install(kube_apiserver="exit 1")
    monkeypatch.setattr("raft_lab.tools.serve.control_plane.running.MAX_ELECTION_S", 0)
    control_plane = ControlPlane(as_server(page_of(PLAIN.replace(line, "pass")), KVServer))
    control_plane.cluster.run(2000)
    with pytest.raises(RaftLabError, match=lack):
        control_plane.start(print)


def test_output_arrives_while_a_command_runs_until_it_is_interrupted(install):
    install(kubectl='echo "$1"; if [ "$1" = watch ]; then exec sleep 600; fi')
    seen = []

    def run_another_and_interrupt(text):
        seen.extend([text, control_plane.kubectl("get").text])
        control_plane.interrupt_kubectl()

    with started() as control_plane:
        answer = control_plane.kubectl("watch", run_another_and_interrupt)
        control_plane.check()
    assert (seen, answer.text, answer.succeeded) == (["watch\n", "get"], "watch", False)


def test_a_controller_manager_that_has_ended_comes_back(install, monkeypatch):
    monkeypatch.setattr("raft_lab.tools.serve.control_plane.running._REVIVE_S", 0.02)
    install(kube_controller_manager='if mkdir "$HOME/first-start"; then exit 1; fi; exec tail -f /dev/null')
    with started() as control_plane:
        assert control_plane.has_controllers
        wait_until(lambda: control_plane._programs["kube-controller-manager"].has_printed(b"first-start"))
        wait_until(lambda: running("tail"))
    assert running("tail") == []


def test_without_a_controller_manager_a_deployment_gets_advice(install):
    install(kubectl="echo deployment.apps/web created")
    with started() as control_plane:
        assert not control_plane.has_controllers
        assert programs.how_to_get_them() in control_plane.kubectl("create deployment web --image=nginx").note


@pytest.mark.parametrize(
    ("output", "note"),
    [
        ("deployment.apps/web created", NO_NODE),
        ("web-64c966cf88-bjqk9   0/1     Pending   0          13s", NO_NODE),
        ("my-volume-claim   Pending   ", ""),
        ("configmap/seat-14 created", ""),
        ('namespace "shop" deleted', ""),
    ],
)
def test_only_pods_that_wait_get_a_note(output, note):
    assert note_on(output, why_no_controllers="") == note


def test_etcd_has_no_tcp_port_by_default(install):
    install()
    before = tcp_ports(psutil.Process())
    with started():
        assert tcp_ports(psutil.Process()) - before == set()


def test_the_owner_can_ask_for_ports_and_gets_no_hidden_ones(install):
    install()
    before = tcp_ports(psutil.Process())
    with started(etcd_port=0) as control_plane:
        addresses = shlex.split(control_plane.etcdctl_command())[2].split(",")
        assert tcp_ports(psutil.Process()) - before == set(addresses)
        control_plane.live.run(one_request(Put(b"seat", b"Ben")))
        with contextlib.closing(KV.connect(*addresses, timeout=60)) as client:
            assert client.get("seat").kvs[0].value == b"Ben"
    with pytest.raises(ValueError, match="port"):
        serve.real_kubernetes(etcd_port=True)


@pytest.mark.external
def test_etcdctl_works_in_the_line_for_kubectl_and_in_a_terminal(install, tmp_path):
    install()
    with started() as control_plane:
        assert "not installed" in control_plane.kubectl("etcdctl get seat").text
        (tmp_path / "etcdctl").symlink_to(needs.program("etcdctl"))
        assert control_plane.kubectl("etcdctl put seat Ben").succeeded
        command = shlex.split(control_plane.etcdctl_command("get", "seat"))
        assert subprocess.check_output(command, text=True).split() == ["seat", "Ben"]


@pytest.mark.external
def test_after_a_lost_majority_a_deployment_gets_pods_and_its_namespace_can_be_deleted():
    needs.program("kube-controller-manager")
    with started() as control_plane:
        kubectl, cluster = control_plane.kubectl, control_plane.cluster
        assert kubectl("create namespace shop").succeeded
        cluster.crash("S1")
        cluster.crash("S2")
        assert not kubectl("get namespace shop --request-timeout=1s").succeeded
        cluster.restart("S1")
        wait_until(lambda: kubectl("get namespace shop").succeeded, pause_s=SELDOM_S)

        assert kubectl("create deployment web -n shop --image=nginx --replicas=3").succeeded
        wait_until(lambda: kubectl("get pods -n shop").text.count("Pending") == 3, pause_s=SELDOM_S)
        assert kubectl("get pods -n shop").note == NO_NODE
        kubectl("delete namespace shop")
        wait_until(lambda: "NotFound" in kubectl("get namespace shop").text, pause_s=SELDOM_S)


def test_a_served_page_refuses_what_it_cannot_do():
    cluster = Cluster(3, server=as_server(Raft, KVServer))
    with serve.etcd(cluster) as endpoints, grpc.insecure_channel(endpoints[0]) as channel:
        for name in ("Cluster/MemberAdd", "Cluster/MemberRemove", "Cluster/MemberPromote", "Maintenance/MoveLeader"):
            with pytest.raises(grpc.RpcError) as refusal:
                wire.callable_of(channel, name)(wire.message_class(wire.METHOD[name].request)(), timeout=60)
            assert refusal.value.code() == grpc.StatusCode.UNIMPLEMENTED
            assert "Raft on one page has" in refusal.value.details()


def test_a_page_gets_no_journal(tmp_path):
    cluster = Cluster(3, server=as_server(Raft, KVServer))
    with Journal(tmp_path) as journal, pytest.raises(RaftLabError, match="a page"):
        serve.etcd(cluster, journal=journal).__enter__()


@pytest.mark.external
@pytest.mark.nightly
@pytest.mark.parametrize("how", ["SIGINT", "SIGKILL"])
def test_the_command_serves_kubectl_until_it_is_killed(how, tmp_path):
    needs.program("kube-apiserver")
    command = [sys.executable, "-c", MAIN, "serve", "real-kubernetes"]
    process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    with output_of(process) as lines:
        wait_until(lambda: any("export KUBECONFIG=" in line for line in lines))
        [kubeconfig] = [Path(line.partition("=")[2].strip()) for line in lines if "export KUBECONFIG=" in line]
        kubectl = [needs.program("kubectl"), f"--kubeconfig={kubeconfig}", "get", "leases", "-n", "kube-system"]
        assert "kube-scheduler" in subprocess.check_output(kubectl, env=os.environ | {"HOME": str(tmp_path)}, text=True)

        family = [psutil.Process(process.pid), *psutil.Process(process.pid).children(recursive=True)]
        [(listener, address)] = [(member.name(), address) for member in family for address in tcp_ports(member)]
        assert (listener, address.rpartition(":")[0]) == ("kube-apiserver", "127.0.0.1")
        without_token = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=ssl._create_unverified_context())
        )
        with pytest.raises(urllib.error.HTTPError, match="401") as refusal:
            without_token.open(f"https://{address}/api/v1/secrets")
        refusal.value.close()

        process.send_signal(signal.Signals[how])
        wait_until(lambda: all(map(is_gone, family)))
    assert not kubeconfig.parent.exists()
