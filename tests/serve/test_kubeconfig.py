"""The file for kubectl replaces only an empty file, or one that raft_lab has written."""

import json
import os
from pathlib import Path

import pytest

from raft_lab import Cluster, RaftLabError
from raft_lab.cli import main
from raft_lab.kv import KVServer
from raft_lab.tools import serve
from raft_lab.tools.serve.kubernetes_api import apiserver
from raft_lab.tools.serve.kubernetes_api.kubeconfig import write_kubeconfig

pytestmark = pytest.mark.slow

URL = "http://127.0.0.1:4001"
OURS = {
    "apiVersion": "v1",
    "kind": "Config",
    "clusters": [{"name": "raft-lab", "cluster": {"server": "http://[::1]:4000"}}],
    "users": [{"name": "raft-lab", "user": {}}],
    "contexts": [{"name": "raft-lab", "context": {"cluster": "raft-lab", "user": "raft-lab", "namespace": "default"}}],
    "current-context": "raft-lab",
}
OURS_AS_YAML = """\
apiVersion: v1
kind: Config
clusters:
- name: raft-lab
  cluster:
    server: http://127.0.0.1:4000
users:
- name: raft-lab
  user: {}
contexts:
- name: raft-lab
  context:
    cluster: raft-lab
    user: raft-lab
    namespace: default
current-context: raft-lab
"""
REPLACEABLE = {
    "empty": "",
    "blank": "\n",
    "earlier JSON": json.dumps(OURS, indent=2),
    "earlier YAML": OURS_AS_YAML,
    "Windows": OURS_AS_YAML.replace("\n", "\r\n"),
}
PRECIOUS = {
    "another cluster": OURS_AS_YAML.replace("raft-lab", "production").encode(),
    "added token": OURS_AS_YAML.replace("user: {}", "user: {token: made-up}").encode(),
    "added user": json.dumps(OURS | {"users": [*OURS["users"], {"name": "admin"}]}).encode(),
    "TLS": json.dumps(OURS).replace("http:", "https:").encode(),
    "not text": b"\xff\x00",
    "deep": b"[" * 4000,
}


def server_in(file: Path) -> object:
    return json.loads(file.read_text(encoding="utf-8"))["clusters"][0]["cluster"]["server"]


@pytest.fixture
def precious(tmp_path: Path) -> Path:
    file = tmp_path / "config"
    file.write_bytes(PRECIOUS["another cluster"])
    return file


@pytest.mark.parametrize("name", REPLACEABLE)
def test_an_empty_file_or_one_of_ours_is_replaced(name: str, tmp_path: Path) -> None:
    file = tmp_path / "config"
    file.write_bytes(REPLACEABLE[name].encode())
    assert server_in(write_kubeconfig(file, URL)) == URL


@pytest.mark.parametrize("name", PRECIOUS)
def test_any_other_file_stays_as_it_is(name: str, tmp_path: Path) -> None:
    file = tmp_path / "config"
    file.write_bytes(PRECIOUS[name])
    with pytest.raises(RaftLabError, match="already exists, and is not a kubeconfig"):
        write_kubeconfig(file, URL)
    assert file.read_bytes() == PRECIOUS[name]


def test_the_same_file_serves_a_second_time(tmp_path: Path) -> None:
    for _ in range(2):
        with serve.kubernetes(Cluster(1, server=KVServer), kubeconfig=tmp_path / "config") as k8s:
            assert server_in(tmp_path / "config") == k8s.url


def test_a_tilde_stands_for_the_home_folder(precious: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for variable in ("HOME", "USERPROFILE"):
        monkeypatch.setenv(variable, str(precious.parent))
    with pytest.raises(RaftLabError, match="already exists"):
        write_kubeconfig(Path("~/config"), URL)
    assert write_kubeconfig(Path("~/new"), URL) == precious.with_name("new").resolve()


def test_python_refuses_before_it_opens_a_port(precious: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(apiserver, "listen", lambda *_: pytest.fail("a port was opened"))
    with pytest.raises(RaftLabError, match="already exists"):
        serve.kubernetes(Cluster(1, server=KVServer), kubeconfig=str(precious)).start()


@pytest.mark.parametrize("more", [[], ["--etcd", "never-contacted"]])
def test_the_command_refuses_before_anything_starts(
    more: list[str], precious: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    for function in ("_new_cluster", "_connect"):
        monkeypatch.setattr(f"raft_lab.cli.serve.{function}", lambda _: pytest.fail("something was started"))
    assert main(["serve", "kubernetes", "--kubeconfig", str(precious), *more]) != 0
    assert f"{precious} already exists" in capsys.readouterr().err
    assert precious.read_bytes() == PRECIOUS["another cluster"]


@pytest.mark.skipif(os.name == "nt", reason="Windows has no such modes")
def test_only_its_owner_may_read_it(tmp_path: Path) -> None:
    file = tmp_path / "config"
    for _ in range(2):  # the second time, it replaces one that all could read
        assert write_kubeconfig(file, URL).stat().st_mode & 0o777 == 0o600
        file.chmod(0o644)
