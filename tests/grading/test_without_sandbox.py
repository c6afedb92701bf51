"""No student's code runs where the sandbox is incomplete, unless the instructor has accepted that."""

import platform
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from grading.handed_in import hand_in
from grading.term_files import RIGHT, raft_lab, succeed, write_assignment
from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading import grade, workers
from raft_lab.tools.grading.levels.confined import unprotected_programs
from raft_lab.tools.grading.marks import sharing
from raft_lab.tools.grading.sandbox import consent
from raft_lab.tools.grading.submissions.submission import submissions
from systems import needs_a_sandbox

pytestmark = needs_a_sandbox

OPTION = "--without-sandbox"


@pytest.fixture(autouse=True)
def missing(tmp_path, monkeypatch):
    """What this machine seems not to protect. Ada has handed in a right answer and a program."""
    gaps = ["files"]
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv(consent.FOR_OUR_TESTS, raising=False)
    for module in (workers, sharing):
        monkeypatch.setattr(module, "unprotected", lambda: gaps)
        monkeypatch.setattr(module, "unprotected_programs", lambda: gaps)
    hand_in(Path("in"), "ada", {"may-write": RIGHT["may-write"]})
    Path("in/ada/raft.py").write_text("print()", encoding="utf-8")
    write_assignment(exercises=["may-write"])
    return gaps


@pytest.fixture
def nothing_may_run(monkeypatch):
    monkeypatch.setattr(sharing, "run_job", lambda *_: pytest.fail("a student's code has run"))


@pytest.mark.usefixtures("nothing_may_run")
@pytest.mark.parametrize("gap", ["files", "network", "processes"])
def test_the_command_refuses_and_names_the_safe_ways_first(missing, gap):
    missing[:] = [gap]
    exit_code, text = raft_lab("grade", "hw1", "in")
    assert exit_code == 1
    assert text.index(gap) < text.index("virtual machine") < text.index(OPTION)
    assert not Path("hw1/grades.csv").exists()


@pytest.mark.usefixtures("nothing_may_run")
def test_programs_and_autograders_are_refused_too():
    write_assignment("project", program=["raft.py"], levels=[1])
    assert OPTION in raft_lab("grade", "project", "in").text
    assert OPTION in raft_lab("grade", "hw1", "in/ada", "--student", "me", "--gradescope", "results").text


@pytest.mark.usefixtures("nothing_may_run")
@pytest.mark.parametrize(("task", "programs"), [("may-write", []), ("level-1", ["raft.py"])])
def test_each_worker_checks_its_own_machine(task, programs):
    with ThreadPoolExecutor(1) as pool, pytest.raises(RaftLabError, match="without_sandbox=True"):
        grade(submissions("in", programs=programs), exercises=[task], executor=pool, progress=False)


@pytest.mark.slow
def test_python_and_an_autograder_can_accept_the_risk():
    assert grade("in", exercises=["may-write"], progress=False, without_sandbox=True).results[0].points == 3
    succeed("grade", "hw1", "in/ada", "--student", "me", "--gradescope", "results", OPTION)
    assert not Path("hw1/.saved").exists()


@pytest.mark.slow
def test_the_risk_is_accepted_once_for_a_folder_on_a_machine(monkeypatch):
    succeed("grade", "hw1", "in", OPTION)
    write_assignment(exercises=["may-write"], seed=1)
    assert "without limits on: files" in succeed("grade", "hw1")

    write_assignment(exercises=["may-write"], seed=2)
    shutil.copytree("hw1", "copy")
    assert OPTION in raft_lab("grade", "copy").text
    assert not consent.has_consent(Path("hw1/.saved"), dask="tcp://127.0.0.1:8786")
    monkeypatch.setattr(platform, "node", lambda: "another machine")
    assert OPTION in raft_lab("grade", "hw1").text


def test_only_lasting_harm_is_a_reason_to_refuse():
    with pytest.raises(RaftLabError, match=r": network\."):
        consent.refuse_unprotected(["memory", "network", "time"])


IN_A_CONTAINER = """
import os
from raft_lab.tools.grading.sandbox import confinement, linux
linux.leave_the_network = lambda: False
held = confinement.confine(os.dup(1))
os._exit(0 if "network" in held and linux.LIBC.socket(2, 1, 0) == -1 else 1)
"""


@pytest.mark.slow
def test_a_container_that_forbids_namespaces_still_protects_the_network():
    if "network" in unprotected_programs():
        pytest.skip("this system does not filter system calls")
    subprocess.run([sys.executable, "-c", IN_A_CONTAINER], timeout=60, check=True)
