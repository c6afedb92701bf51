"""The reference lists exactly what the servers support, and the commands in the guide to real clients work."""

import contextlib
import os
import re
import shlex
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

import needs
from raft_lab import Cluster
from raft_lab.kube.api.kinds import KINDS
from raft_lab.kv import KV, KVServer
from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.tools import serve
from raft_lab.tools.serve.etcd_api import auth
from raft_lab.tools.serve.etcd_api.service import service_name
from raft_lab.tools.serve.kubernetes_api.discovery import VERBS
from raft_lab.tools.serve.kubernetes_api.rest import parse_path
from serve.clusters import output_of, wait_until
from serve.served import MAIN

pytestmark = pytest.mark.slow

MANUAL = Path(__file__).parents[2] / "lessons" / "manual"
PAGE = (MANUAL / "real-clients.md").read_text(encoding="utf-8")
REFERENCE = (MANUAL / "reference" / "served-apis.md").read_text(encoding="utf-8")
ADDRESS_ON_THE_PAGE = "127.0.0.1:23790"
EXPORT = re.compile(r" +export (ETCDCTL_ENDPOINTS|KUBECONFIG)=")


def table(heading: str) -> list[list[str]]:
    """Return the cells of the table that has this heading over one of its columns."""
    [text] = [part for part in REFERENCE.split("\n\n") if f"| {heading} |" in part.partition("\n")[0]]
    return [[cell.strip() for cell in row.strip("|").split("|")] for row in text.splitlines()[2:]]


def in_backticks(text: str) -> list[str]:
    return re.findall(r"`([^`]+)`", text)


def calls_in(heading: str) -> list[tuple[str, str]]:
    return [(service, call) for service, calls, *_ in table(heading) for call in in_backticks(calls)]


def test_each_call_of_etcd_is_listed_once():
    listed = calls_in("calls that work") + calls_in("calls that only answer")
    listed += calls_in("calls that fail with UNIMPLEMENTED")
    known = [(service_name(method), method.name) for method in wire.METHOD.values()]
    assert sorted(listed) == sorted([*known, ("Maintenance", "Downgrade")])


def test_the_calls_about_users_end_as_listed():
    def ending_of(answer):
        if not isinstance(answer, EtcdError):
            return "answer"
        return "UNIMPLEMENTED" if answer.code == "UNIMPLEMENTED" else "fail"

    listed = {call: "UNIMPLEMENTED" for _, call in calls_in("calls that fail with UNIMPLEMENTED")}
    del listed["Downgrade"]
    for service, calls, what_happens in table("calls that only answer"):
        if service == "Auth":
            listed |= dict.fromkeys(in_backticks(calls), what_happens.split()[1])
    assert listed == {call: ending_of(answer) for call, answer in auth._ANSWERS.items()}


def test_the_resources_and_verbs_are_those_of_the_api():
    listed = [tuple(in_backticks(" ".join(row))) for row in table("keys in etcd")]
    assert sorted(listed) == sorted((kind.plural, kind.api_version, kind.prefix) for kind in KINDS.values())
    [sentence] = re.findall(r"these verbs: .*", REFERENCE)
    assert in_backticks(sentence) == list(VERBS)


def test_the_unsupported_resources_are_missing():
    [(_, _, unsupported)] = [row for row in table("not supported") if row[0] == "resources"]
    assert in_backticks(unsupported)
    assert not KINDS.keys() & in_backticks(unsupported)
    assert parse_path("/api/v1/namespaces/default/configmaps/colors") is not None
    assert parse_path("/api/v1/namespaces/default/configmaps/colors/status") is None


def commands(beginning: str) -> list[str]:
    found = [line for line in PAGE.splitlines() if line.startswith(beginning)]
    assert found
    return found


@contextlib.contextmanager
def serving(command: str, folder: Path) -> Iterator[str]:
    """Run a command of the page on free ports, and yield the value that it exports."""
    _, *arguments = shlex.split(command.replace("--port 23790", "--port 0"))
    process = subprocess.Popen(
        [sys.executable, "-c", MAIN, *arguments], cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    )
    with output_of(process) as lines:
        wait_until(lambda: any(map(EXPORT.match, lines)) or process.poll() is not None, "serving")
        [export] = [line for line in lines if EXPORT.match(line)]
        yield export.partition("=")[2].strip()


def run(command: str, folder: Path) -> str:
    """Run a client without the user's own settings, and return its output."""
    settings = {"PATH": os.environ["PATH"], "HOME": str(folder), "ETCDCTL_API": "3"}
    done = subprocess.run(shlex.split(command), cwd=folder, env=settings, capture_output=True, text=True, timeout=120)
    assert done.returncode == 0, done.stderr
    return done.stdout


def test_the_commands_for_etcd_work(tmp_path):
    needs.program("etcdctl")
    with serving(commands("raft-lab serve etcd")[0], tmp_path) as endpoints:
        first, *others = endpoints.split(",")
        on_our_port = [line.replace(ADDRESS_ON_THE_PAGE, first) for line in commands("etcdctl --endpoints")]
        put, get, status = (run(f"{line} --command-timeout=60s --dial-timeout=60s", tmp_path) for line in on_our_port)
    assert (put, get) == ("OK\n", "greeting\nhello\n")
    assert len(others) == 2
    assert all(address in status for address in others)


def test_the_commands_for_kubernetes_work(tmp_path):
    needs.program("kubectl")
    with serving(commands("raft-lab serve kubernetes --kubeconfig")[0], tmp_path):
        created, shown, leases = (run(line, tmp_path) for line in commands("kubectl --kubeconfig"))
    assert (created, leases) == ("configmap/colors created\n", "")
    assert "sky: blue" in shown


def test_kubernetes_can_store_its_objects_in_a_served_etcd(tmp_path):
    [command] = commands("raft-lab serve kubernetes --etcd")
    with serve.etcd(Cluster(3, server=KVServer)) as endpoints:
        with serving(command.replace(ADDRESS_ON_THE_PAGE, endpoints[0]), tmp_path):
            pass
        with contextlib.closing(KV.connect(*endpoints, timeout=60)) as store:
            assert store.get("/registry/namespaces/default").kvs
