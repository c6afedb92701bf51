"""A saved mark does not outlive the facts behind it, and a timeout can be checked again."""

import os
import sys

import pytest

from grading.test_grade_command import CLASS, RIGHT, SETTINGS, answer, points, run, write
from raft_lab.base.errors import FailureKind
from raft_lab.course.proxies.protocol import ProxyRequest
from raft_lab.tools.grading.assignment.commands import updating
from raft_lab.tools.grading.own.loading import course_of
from raft_lab.tools.grading.result_keys import grader_version, hand_in_key
from raft_lab.tools.grading.sandbox.sandbox import Sandbox
from raft_lab.tools.grading.submissions.submission import Submission

pytestmark = pytest.mark.slow

TASKS = """\
from pathlib import Path
from raft_lab.course import Homework

right, option, why, points = Path(__file__).with_name("key.txt").read_text().split()
HOMEWORK = Homework("homework")
HOMEWORK.question("four", "Four", "How many?", options=["None", "One", option], right=right, explanation=why)
POINTS = {"may-write": int(points)}
"""


@pytest.fixture(autouse=True)
def in_own_folder(monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize("edited", ["None Two Why 1", "One Three Why 1", "One Two Because 1", "One Two Why 2"])
def test_marks_depend_on_the_files_that_own_tasks_read(edited):
    def key_with(text: str) -> str:
        write("key.txt", text)
        return hand_in_key(Submission("ada", ()), 0, course_of("tasks.py"))

    write("tasks.py", TASKS)
    assert key_with("One Two Why 1") == key_with("One Two Why 1\n") != key_with(edited)


def test_marks_depend_on_the_minor_version_of_python(monkeypatch):
    def version_with(*python: int) -> str:
        with monkeypatch.context() as patch:
            patch.setattr(sys, "version_info", python)
            return grader_version.__wrapped__()

    assert version_with(3, 11, 0) == version_with(3, 11, 9) != version_with(3, 12, 0)


@pytest.mark.sample(1)
@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
@pytest.mark.parametrize("slow_request", [ProxyRequest.FIND, ProxyRequest.LOAD])
def test_asking_about_a_student_checks_a_timeout_again(slow_request, monkeypatch):
    command = "grade hw1 --workers 1"
    exchange = Sandbox.exchange

    def on_a_busy_machine(sandbox, request):
        if request[0] is slow_request:
            raise sandbox.give_up("It takes too long.", FailureKind.TIMED_OUT)
        return exchange(sandbox, request)

    write("hw1/assignment.toml", SETTINGS)
    write("hw1/class.csv", CLASS)
    write("in/Ada/a.ipynb", answer(RIGHT))
    write("in/Ben/a.ipynb", answer(RIGHT))
    with monkeypatch.context() as busy:
        busy.setattr(Sandbox, "exchange", on_a_busy_machine)
        assert "Ada, Ben. If the computer was busy or asleep" in run(command.replace("hw1", "hw1 in"))

    assert "the answer was checked again" in run(f"{command} --student Ben")

    monkeypatch.setattr(updating, "start_workers", lambda *_, **__: pytest.fail("the marks were not saved"))
    run(f"{command} --student Ben")
    run(command)
    assert float(points()["Ada"]) == 0 < float(points()["Ben"])
