"""The command line for etcdctl that a lesson prints."""

import subprocess
from pathlib import Path
from subprocess import CompletedProcess

import pytest

from raft_lab.tools.serve import etcdctl


@pytest.mark.parametrize(
    ("answer", "is_new"),
    [(b"etcdctl version: 3.4.23\nAPI version: 3.4\n", True), (b"No help topic for 'version'", False)],
)
def test_who_has_an_old_etcdctl_is_told_what_it_needs(
    monkeypatch: pytest.MonkeyPatch, answer: bytes, is_new: bool
) -> None:
    monkeypatch.setattr(subprocess, "run", lambda *_, **__: CompletedProcess([], 0, answer))
    command, *remark = etcdctl("http://127.0.0.1:20000", "put", "colour", "#ccc").splitlines()
    assert command == 'etcdctl --endpoints http://127.0.0.1:20000 put colour "#ccc"'
    assert ("    In PowerShell: $env:ETCDCTL_API=3" in remark) is not is_new
    assert bool(remark) is not is_new


def test_without_etcdctl_it_is_told_too(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("PATH", str(tmp_path))
    assert "ETCDCTL_API=3" in etcdctl("http://127.0.0.1:20000", "put", "colour", "red")
