"""The commands run in the imitated Windows. So do the lessons; see `lessons/test_notebooks.py`."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from raft_lab import Cluster

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[1]
COMMAND = "import like_windows; from raft_lab.cli import main; raise SystemExit(main())"


def started(code: str, *arguments: str, folder: Path = ROOT) -> subprocess.Popen[str]:
    paths = os.pathsep.join([str(ROOT / "tests"), str(ROOT)])
    return subprocess.Popen(
        [sys.executable, "-X", "utf8=0", "-c", code, *arguments],  # the default before Python 3.15
        env=os.environ | {"PYTHONPATH": paths, "PYTHONIOENCODING": "cp1252", "JUPYTERLAB_WORKSPACES_DIR": "workspaces"},
        cwd=folder,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        encoding="cp1252",
    )


@pytest.mark.parametrize(
    ("code", "trouble"),
    [
        ("open('notes.txt', 'w')", "notes.txt is opened without an encoding"),
        ("from pathlib import Path; Path('notes.txt').write_text('é')", "notes.txt is opened without an encoding"),
        ("import signal; signal.SIGKILL", "Windows has no signal.SIGKILL"),
        ("import os; os.fork()", "Windows has no os.fork"),
        ("import resource", "Windows has no module resource"),
    ],
)
def test_code_that_windows_cannot_run_fails(code: str, trouble: str, tmp_path: Path) -> None:
    _, errors = started(f"import like_windows\n{code}", folder=tmp_path).communicate(timeout=60)
    assert trouble in errors


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """A saved run, the log of an own Raft, a history, and a folder for submissions."""
    cluster = Cluster(3, seed=1)
    cluster.run_until(leader=True)
    cluster.save(tmp_path / "run.json")
    (tmp_path / "S1.log").write_text('{"server": "S1", "term": 1, "role": "leader"}\n', encoding="utf-8")
    (tmp_path / "history.edn").write_text(
        "{:type :invoke, :f :write, :value 1, :process 0}\n{:type :ok, :f :write, :value 1, :process 0}\n",
        encoding="utf-8",
    )
    (tmp_path / "submissions").mkdir()
    return tmp_path


@pytest.mark.sample(2)
@pytest.mark.parametrize(
    ("command", "said", "code"),
    [
        ("fuzz --seeds 4 --workers 2 --actions 50", "4 random runs", 0),
        ("export run.json", "The page is run.html.", 0),
        ("replay S1.log -o run.html", "The page is run.html.", 0),
        ("check-history history.edn --picture history.html", "Linearizable", 0),
        ("lessons mine -- --version", "Your lessons are in", 0),
        ("grade submissions --out grades.csv", "grading needs Linux or macOS; on Windows, use WSL", 1),
    ],
)
def test_a_command_runs(command: str, said: str, code: int, folder: Path) -> None:
    process = started(COMMAND, *command.split(), folder=folder)
    output, errors = process.communicate(timeout=120)
    assert said in output + errors
    assert process.returncode == code


def test_a_quiz_is_made_and_graded(folder: Path) -> None:
    (folder / "class.csv").write_text("Name\n?ukasz Núñez\n", encoding="utf-8")
    commands = {
        "assign quiz --quiz --roster class.csv": "1, of which 1 is new",
        "grade quiz/students --quiz quiz --roster class.csv --reports reports": "quiz-puzzle-3: 0 of 1 passed",
    }
    for command, said in commands.items():
        process = started(COMMAND, *command.split(), folder=folder)
        output, errors = process.communicate(timeout=120)
        assert said in output, errors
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
