"""A fault of the grader's machine stops the grading. It never becomes a grade, and nothing remembers it."""

import errno
import os
import shutil
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from grading.handed_in import RIGHT, hand_in
from grading.term_files import write_assignment
from raft_lab.cli.dispatch import main
from raft_lab.course.proxies.protocol import ProxyRequest
from raft_lab.tools.grading.grader import grade
from raft_lab.tools.grading.sandbox import fork_server
from raft_lab.tools.grading.sandbox.sandbox import Sandbox
from raft_lab.tools.programs.processes import input_history, process
from raft_lab.tools.programs.processes.machine import MachineFault
from systems import needs_a_sandbox

pytestmark = needs_a_sandbox

RAFT = Path(__file__).parents[1] / "programs" / "raft.py"
BROKEN_WORKER = """
import os, socket, sys
from raft_lab.tools.grading.sandbox import confinement, worker

def fail(**_):
    raise OSError("the real cause")

{} = fail
worker._load_everything = lambda judges: None
worker.serve(socket.socket(fileno=int(sys.argv[1])), judges=False)
"""


@pytest.fixture
def grade_program(tmp_path):
    """A function that grades a right program, and returns the command's exit code."""
    (tmp_path / "in" / "ada").mkdir(parents=True)
    shutil.copy(RAFT, tmp_path / "in" / "ada")
    hw1 = write_assignment(tmp_path / "hw1", program=["raft.py"], levels=[1])
    return lambda: main(["grade", str(hw1), str(tmp_path / "in"), "--workers", "1"])


def written(folder: Path) -> list[Path]:
    return [*folder.rglob("*.json"), *folder.rglob("*.csv")]


@pytest.mark.slow
def test_a_disk_that_fills_up_while_a_program_runs_stops_the_command(grade_program, tmp_path, monkeypatch, capsys):
    def fills_the_disk(self, line):
        monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=4096))
        raise process.Failed("ended with exit code 1")

    monkeypatch.setattr(process.Process, "read", fills_the_disk)
    assert grade_program() == 1
    said = capsys.readouterr().err
    assert "is full: 4 KiB are free" in said
    assert "Grading stopped at level-1 of ada" in said
    assert written(tmp_path) == []


@pytest.mark.slow
@pytest.mark.parametrize("number", [errno.EMFILE, errno.ENOMEM, errno.EAGAIN, errno.EDQUOT], ids=errno.errorcode.get)
def test_a_program_is_not_blamed_if_the_system_cannot_start_it(grade_program, tmp_path, monkeypatch, capsys, number):
    def refuses(*_):
        raise OSError(number, os.strerror(number))

    monkeypatch.setattr(input_history, "Process", refuses)
    assert grade_program() == 1
    assert "this machine has run out of" in capsys.readouterr().err
    assert written(tmp_path) == []


def killed(box, *request):
    box.server.process.kill()
    box.server.process.wait()
    raise box.give_up("")


def out_of_memory(*_):
    raise MemoryError


@pytest.mark.sample(1)
@pytest.mark.slow
@pytest.mark.parametrize(("fault", "said"), [(killed, "something else ended"), (out_of_memory, "run out of memory")])
def test_an_answer_is_graded_once_the_machine_works_again(tmp_path, monkeypatch, fault, said):
    hand_in(tmp_path / "in", "ada", {"increment": RIGHT["increment"]})
    options = {"exercises": ["increment"], "keep": tmp_path / "kept", "progress": False}
    with monkeypatch.context() as broken:
        broken.setattr(Sandbox, "ask", fault)
        with pytest.raises(MachineFault, match=said):
            grade(tmp_path / "in", **options)
    assert written(tmp_path) == []
    assert grade(tmp_path / "in", **options).results[0].points == 5


def test_a_worker_that_cannot_start_shows_its_own_error(tmp_path, monkeypatch):
    (tmp_path / "raft_lab.py").write_text("raise ImportError('a stale name')", encoding="utf-8")
    monkeypatch.setattr(fork_server, "PACKAGE", tmp_path / "raft_lab")
    with pytest.raises(MachineFault, match="a stale name"):
        fork_server.ForkServer()


@pytest.mark.slow
@pytest.mark.parametrize("broken", ["os.fork", "confinement.confine"])
def test_a_worker_that_fails_later_shows_its_own_error(tmp_path, monkeypatch, broken):
    python = tmp_path / "python"
    (tmp_path / "broken.py").write_text(BROKEN_WORKER.format(broken), encoding="utf-8")
    python.write_text(f'#!/bin/sh\nexec "{sys.executable}" "{tmp_path}/broken.py" "$4"\n', encoding="utf-8")
    python.chmod(0o700)
    monkeypatch.setattr(sys, "executable", str(python))
    monkeypatch.setattr(fork_server, "_idle", {})
    with pytest.raises(MachineFault, match="the real cause"), Sandbox() as box:
        box.ask(ProxyRequest.PROTECTIONS)
    fork_server.close_fork_servers()
