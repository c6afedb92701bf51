"""The commands write UTF-8 even where cp1252 is the default, as on Windows, and name the encoding of each file."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from raft_lab import Cluster
from systems import REQUIRE_PORTABLE_CODE, WARN_OF_DEFAULT_ENCODING

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[2]
COMMAND = "from raft_lab.cli import main; raise SystemExit(main())"


def started(code: str, *arguments: str, folder: Path = ROOT) -> subprocess.Popen[str]:
    variables = {"PYTHONPATH": str(ROOT), "PYTHONIOENCODING": "cp1252", "JUPYTERLAB_WORKSPACES_DIR": "workspaces"}
    return subprocess.Popen(
        [sys.executable, "-X", "utf8=0", "-c", REQUIRE_PORTABLE_CODE + code, *arguments],  # as before Python 3.15
        env=os.environ | WARN_OF_DEFAULT_ENCODING | variables,
        cwd=folder,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        encoding="utf-8",
    )


@pytest.mark.parametrize("code", ["open('notes.txt', 'w')", "import pathlib; pathlib.Path('notes.txt').write_text('')"])
def test_these_tests_notice_a_file_without_an_encoding(code: str, tmp_path: Path) -> None:
    process = started(code, folder=tmp_path)
    _, errors = process.communicate(timeout=60)
    assert "EncodingWarning" in errors
    assert process.returncode == 1


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """A saved run, the log of an own Raft, and a history."""
    cluster = Cluster(3, seed=1)
    cluster.run_until(leader=True)
    cluster.save(tmp_path / "run.json")
    (tmp_path / "S1.log").write_text('{"server": "S1", "term": 1, "role": "leader"}\n', encoding="utf-8")
    (tmp_path / "history.edn").write_text(
        "{:type :invoke, :f :write, :value 1, :process 0}\n{:type :ok, :f :write, :value 1, :process 0}\n",
        encoding="utf-8",
    )
    return tmp_path


@pytest.mark.sample(2)
@pytest.mark.parametrize(
    ("command", "said"),
    [
        ("fuzz --seeds 4 --workers 2 --actions 50", "4 random runs"),
        ("export run.json", "The web page is run.html."),
        ("replay S1.log -o run.html", "The web page is run.html."),
        ("check-history history.edn --picture history.html", "Linearizable"),
        ("lessons mine -- --version", "Your lessons are in"),
    ],
)
def test_a_command_runs(command: str, said: str, folder: Path) -> None:
    process = started(COMMAND, *command.split(), folder=folder)
    output, errors = process.communicate(timeout=120)
    assert said in output + errors
    assert process.returncode == 0


def test_a_quiz_is_made_and_graded_with_file_names_that_windows_allows(folder: Path) -> None:
    (folder / "class.csv").write_text("Name\n?ukasz Núñez\n", encoding="utf-8")

    def check(command: str, said: str) -> None:
        output, errors = started(COMMAND, *command.split(), folder=folder).communicate(timeout=120)
        assert said in output, errors

    check("assign quiz --quiz --roster class.csv", "1, of which 1 is new")
    shutil.copytree(folder / "quiz/students", folder / "in")
    check("grade quiz in", "1 of 1 student handed in")

    assert list(folder.glob("quiz/reports/*ukasz*"))
    assert [file for file in folder.rglob("*") if "?" in file.name] == []


@pytest.mark.skipif(os.name == "nt", reason="Windows cannot send Ctrl-C to one process")
def test_a_cluster_is_served_until_ctrl_c() -> None:
    process = started(COMMAND, "serve", "etcd", "--port", "0", "--servers", "1")
    try:
        assert process.stdout is not None
        assert any("etcdctl --endpoints" in line for line in process.stdout)
    finally:
        process.send_signal(signal.SIGINT)
        _, errors = process.communicate(timeout=120)
    assert (errors, process.returncode) == ("", 0)
