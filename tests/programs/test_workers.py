"""Workers share a level, and only make it quicker."""

import os
import signal
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path
from types import SimpleNamespace

import pytest

import raft_lab
from raft_lab import program
from raft_lab.base.errors import FailureKind
from raft_lab.cli.dispatch import main
from raft_lab.sim import Violation
from raft_lab.tools.programs import workers
from raft_lab.tools.programs.levels import LEVELS, attempt
from raft_lab.tools.programs.processes.input_history import NotRepeatable
from raft_lab.tools.programs.workers import Workers, available_cores

pytestmark = pytest.mark.slow


def wait_until(holds):
    for _ in range(6000):
        if holds():
            return
        time.sleep(0.02)
    pytest.fail("it never happened")


@dataclass(frozen=True)
class Meeting:
    """A task that waits until two processes have begun such a task. In the other worker, it then does `elsewhere`."""

    folder: Path
    number: int
    first_worker: int
    elsewhere: str

    def perform(self, _server):
        (self.folder / str(os.getpid())).touch()
        wait_until(lambda: len(list(self.folder.iterdir())) == 2)
        run = None
        if os.getpid() != self.first_worker and self.elsewhere == "die":
            os._exit(1)
        if os.getpid() != self.first_worker and self.elsewhere == "go wrong":
            run = SimpleNamespace(violation=Violation("Election Safety", "S1 and S2 lead term 1."))
        if os.getpid() != self.first_worker and self.elsewhere == "hang":
            run = SimpleNamespace(
                violation=Violation("No Handler Fails", "It hangs.", failure_kind=FailureKind.TIMED_OUT)
            )
        return SimpleNamespace(number=self.number, worker=os.getpid(), counterexample=run)


@pytest.fixture
def meet(python, tmp_path):
    """Return a function that lets two workers do one task each, and returns the results."""

    def results(elsewhere):
        with Workers(program(*python), 2) as team:
            return list(team.results(Meeting(tmp_path, number, os.getpid(), elsewhere) for number in range(2)))

    return results


def test_tasks_are_done_side_by_side_and_their_results_come_in_order(meet):
    first, second = meet(elsewhere="succeed")
    assert (first.number, second.number) == (0, 1)
    assert first.worker != second.worker


def test_the_task_of_a_worker_that_dies_is_not_lost(meet):
    assert [(result.number, result.worker) for result in meet(elsewhere="die")] == [(0, os.getpid()), (1, os.getpid())]


def test_a_run_that_goes_wrong_only_once_is_not_passed(meet):
    with pytest.raises(NotRepeatable, match=r"not when it was repeated.*S1 and S2 lead term 1"):
        meet(elsewhere="go wrong")


def test_a_hang_that_does_not_come_again_is_blamed_on_the_machine(meet):
    assert [result.counterexample for result in meet(elsewhere="hang")] == [None, None]


@pytest.mark.usefixtures("one_scenario")
def test_a_level_is_passed_even_if_no_other_worker_starts(go, monkeypatch):
    monkeypatch.setattr(workers, "_START_WORKER", "raise SystemExit(1)")
    done = attempt(program(*go), LEVELS[0], runs=3, workers=2)
    assert (done.passed, done.runs) == (True, 3)


@pytest.mark.nightly
@pytest.mark.parametrize("has_scenarios", [True, False])
def test_any_number_of_workers_finds_the_same_run(go, has_scenarios, request):
    if not has_scenarios:  # they would find the mistake before any random run
        request.getfixturevalue("without_scenarios")
    server = program(*go, "always-truncates")
    alone, together = (attempt(server, LEVELS[1], workers=count) for count in (1, 2))
    assert not alone.passed
    assert together == alone


@pytest.mark.parametrize("count", [0, -1, 1.5, "2"])
def test_the_number_of_workers_must_make_sense(python, count):
    with pytest.raises(ValueError, match="workers must be a whole number of at least 1"):
        attempt(program(*python), LEVELS[0], workers=count)


@pytest.mark.parametrize(("quota", "cores"), [("max 100000", 8), ("200000 100000", 2), ("10000 100000", 1)])
def test_a_container_gets_only_as_many_workers_as_its_quota_allows(quota, cores, tmp_path, monkeypatch):
    (tmp_path / "cpu.max").write_text(quota, encoding="ascii")
    monkeypatch.setattr(workers, "_CPU_QUOTA", tmp_path / "cpu.max")
    monkeypatch.setattr(os, "process_cpu_count", lambda: 8)
    assert available_cores() == cores


@pytest.mark.parametrize("is_terminal", [True, False])
@pytest.mark.usefixtures("one_scenario")
def test_only_a_terminal_gets_a_progress_bar(go, is_terminal, capsys, monkeypatch):
    monkeypatch.setattr(sys.stderr, "isatty", lambda: is_terminal)
    assert main(["fuzz", "--server", go[0], "--level", "1", "--seeds", "1", "--workers", "1"]) == 0
    assert ("Level 1, elections:   0%" in capsys.readouterr().err) is is_terminal


@pytest.mark.skipif(sys.platform != "linux", reason="it looks into /proc")
def test_ctrl_c_leaves_no_process_and_no_folder_behind(script, tmp_path):
    """Each process of this program notes its number and its worker's, and hangs after `init`."""
    hanging, temporary = tmp_path / "hanging", tmp_path / "temporary"
    hanging.mkdir()
    temporary.mkdir()
    hangs = script(
        "if 'init' in line: print(done, flush=True); continue\n"
        f"    open(f'{hanging}/{{os.getpid()}} {{os.getppid()}}', 'w').close(); time.sleep(600)"
    )
    patient_lab = (  # on a busy machine, the first worker would otherwise give up before the second has started
        "import runpy; from raft_lab.tools.programs.processes import process; process.PATIENCE_S = 600; "
        "runpy.run_module('raft_lab', run_name='__main__')"
    )
    command = [sys.executable, "-c", patient_lab, "fuzz", "--server", hangs, "--workers", "2"]
    environment = os.environ | {"TMPDIR": str(temporary), "PYTHONPATH": str(Path(raft_lab.__file__).parents[1])}

    def hear_ctrl_c():  # tests that run in the background ignore it
        signal.signal(signal.SIGINT, signal.SIG_DFL)

    def started():
        return [path.name.split() for path in hanging.iterdir()]

    with subprocess.Popen(command, env=environment, stderr=subprocess.PIPE, preexec_fn=hear_ctrl_c) as lab:
        wait_until(lambda: len({worker for _, worker in started()}) == 2)
        lab.send_signal(signal.SIGINT)
        _, complaint = lab.communicate()
    assert lab.returncode == 130
    assert b"Traceback" not in complaint
    assert not list(temporary.iterdir())
    assert not [pid for pids in started() for pid in pids if Path(f"/proc/{pid}/cwd").exists()]
