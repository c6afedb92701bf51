"""If the programs of Kubernetes are missing, the advice fits the reader's machine, and works."""

import shlex
import sys

import pytest

from raft_lab.tools.serve.control_plane import download, programs

FOUR_PROGRAMS = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubectl"]
MICROMAMBA = f"""#!/bin/sh
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/bin" && cd "$2/bin" && touch kubelet {" ".join(FOUR_PROGRAMS)} && chmod +x *
"""
needs_sh = pytest.mark.skipif(sys.platform == "win32", reason="the stand-in for micromamba is a shell script")


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    """Return Python's folder on a Linux that has no Kubernetes."""
    folder = tmp_path / "my course"
    folder.mkdir()
    monkeypatch.setattr(sys, "executable", str(folder / "python"))
    monkeypatch.setattr(programs, "_places", lambda: str(folder))
    monkeypatch.setattr("platform.system", lambda: "Linux")
    monkeypatch.setattr("platform.machine", lambda: "x86_64")
    return folder


def advice():
    with pytest.raises(programs.CannotStart, match="Binder") as refusal:
        programs.find_programs()
    return str(refusal.value)


@pytest.mark.parametrize(
    ("system", "processor", "advised"),
    [
        ("Linux", "x86_64", [download.__name__]),
        ("Darwin", "arm64", [download.__name__, "untested"]),
        ("Darwin", "x86_64", ["virtual machine"]),
        ("Windows", "ARM64", ["WSL"]),
        ("Linux", "armv7l", []),
    ],
)
def test_the_download_is_advised_only_where_the_programs_exist(system, processor, advised, monkeypatch):
    monkeypatch.setattr("platform.system", lambda: system)
    monkeypatch.setattr("platform.machine", lambda: processor)
    assert [way for way in (download.__name__, "untested", "virtual machine", "WSL") if way in advice()] == advised


def test_it_is_not_advised_in_an_environment_that_the_reader_cannot_change(monkeypatch):
    monkeypatch.setattr("os.access", lambda *_: False)
    assert download.__name__ not in advice()


@needs_sh
def test_the_download_adds_only_the_missing_programs_where_we_search(folder, monkeypatch):
    monkeypatch.setattr(download, "_fetch_micromamba", MICROMAMBA.encode)
    (folder / "kubectl").write_bytes(b"the reader's own")
    (folder / "kubectl").chmod(0o755)
    assert shlex.split(advice().splitlines()[2]) == [sys.executable, "-m", download.__name__]

    download.main()

    assert sorted(programs.find_programs()) == sorted(path.name for path in folder.iterdir()) == FOUR_PROGRAMS
    assert (folder / "kubectl").read_bytes() == b"the reader's own"


@needs_sh
def test_a_failed_download_leaves_nothing_behind(folder, monkeypatch):
    monkeypatch.setattr(download, "_fetch_micromamba", lambda: b"#!/bin/sh\nexit 1")
    with pytest.raises(SystemExit, match="Binder"):
        download.main()
    assert list(folder.iterdir()) == []
