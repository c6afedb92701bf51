"""Real Kubernetes starts only if it can, says what is wrong, and leaves nothing behind.

`browser/test_lesson_14.py` plays its panel on a student's page, with both failures.
"""

import multiprocessing
import os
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
from raft_lab.kv import DeleteRange, KVServer, Put
from raft_lab.kv.clients.process import one_request
from raft_lab.kv.protocol import wire
from raft_lab.one_page import Raft
from raft_lab.tools import serve
from raft_lab.tools.serve.control_plane import programs
from raft_lab.tools.serve.control_plane.running import ControlPlane
from raft_lab.tools.serve.journal import Journal
from serve.clusters import FAST, output_of, wait_until
from serve.served import MAIN

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="the programs are made for Linux")]

STAND_INS = {
    "kube-apiserver": "exec sleep 600",
    "kube-scheduler": "echo successfully acquired lease; exec sleep 600",
    "kubectl": 'echo "$HOME $KUBECONFIG $KUBERNETES_SERVICE_HOST|$1|$2"',
}


@pytest.fixture
def install(tmp_path, monkeypatch):
    """Return a function that puts scripts in place of the three programs. None leaves one out."""
    monkeypatch.setattr("raft_lab.tools.serve.control_plane.running.AS_ETCD", FAST)
    monkeypatch.setattr("raft_lab.tools.serve.control_plane.running._POLL_S", 0.02)
    monkeypatch.setattr(programs, "_places", lambda: str(tmp_path))

    def write(**changes):
        for name, script in (STAND_INS | {name.replace("_", "-"): text for name, text in changes.items()}).items():
            if script is not None:
                (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n", encoding="utf-8")
                (tmp_path / name).chmod(0o755)

    return write


def running(name):
    return [child for child in psutil.Process().children(recursive=True) if child.name() == name]


def is_gone(process):
    try:
        return process.status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


def test_a_missing_program_gets_two_lines_and_no_error(install, capsys):
    install(kube_scheduler=None)
    assert serve.real_kubernetes() is None

    what, advice = capsys.readouterr().out.splitlines()
    assert ("kube-scheduler" in what, "kubectl" in what) == (True, False)
    assert "kubernetes-server" in advice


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


def test_an_error_in_the_page_names_its_line_and_its_prints_stay_hidden(install, capsys):
    install()
    page = page_of(PLAIN.replace("self.append(None)", "print('I lead'); self.apend(None)"))
    with pytest.raises(HandlerError, match=r"line \d+ of become_leader"):
        serve.real_kubernetes(as_server(page, KVServer))
    assert "I lead" not in capsys.readouterr().out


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


def test_the_panel_says_what_is_true_in_any_order(install):
    install()
    panel = serve.real_kubernetes(as_server(Raft, KVServer))
    key = b"/registry/configmaps/default/seat-14"

    def after(**request):
        panel._handle_custom_msg({**request, "n": 1}, [])
        return panel._seen["move"]["label"]

    panel._plane.live.run(one_request(Put(b"/registry/leases/one", "ÄRGER".encode())))
    assert (after(do="find", text="ärger"), len(panel._seen["found"])) == ("Run kubectl", 1)
    panel._plane.live.run(one_request(Put(key, b"Ben")))
    assert after(do="look") == "Find it"
    assert after(do="find", text="SEAT").startswith("Crash S")
    panel._plane.live.run(one_request(DeleteRange(key)))
    after(do="look")
    assert [write["verb"] for write in panel._seen["found"]] == ["puts", "deletes"]

    after(do="kill", name="scheduler-a")
    assert after(do="kill", name="scheduler-b") == "Start scheduler-a"
    panel.cluster.partition({"S1"})
    assert after(do="look") == "Mend the cables"
    after(do="crash", name="S1")
    assert after(do="crash", name="S2") == "Restart S1"
    panel._plane.live.pause()
    assert after(do="look") == "Resume"
    panel.close()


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
        [kubeconfig] = [Path(line.partition("=")[2].strip()) for line in lines if "export" in line]
        kubectl = [needs.program("kubectl"), f"--kubeconfig={kubeconfig}", "get", "leases", "-n", "kube-system"]
        assert "kube-scheduler" in subprocess.check_output(kubectl, env=os.environ | {"HOME": str(tmp_path)}, text=True)

        family = [psutil.Process(process.pid), *psutil.Process(process.pid).children(recursive=True)]
        listening = {member: [c.laddr for c in member.net_connections() if c.status == "LISTEN"] for member in family}
        assert {ip.removeprefix("::ffff:") for each in listening.values() for ip, _ in each} == {"127.0.0.1"}
        [[(_, port)]] = [each for member, each in listening.items() if member.name() == "kube-apiserver"]
        without_token = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=ssl._create_unverified_context())
        )
        with pytest.raises(urllib.error.HTTPError, match="401") as refusal:
            without_token.open(f"https://127.0.0.1:{port}/api/v1/secrets")
        refusal.value.close()

        process.send_signal(signal.Signals[how])
        wait_until(lambda: all(map(is_gone, family)))
    assert not kubeconfig.parent.exists()
