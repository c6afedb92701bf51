"""A newcomer who follows the recipes gets no surprise: a new task is on the map, and a new field fails no answer."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

import raft_lab
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.folders import folder_of
from raft_lab.course.own_raft.sections import BY_TASK
from raft_lab.course.progress import outline

pytestmark = pytest.mark.slow

PACKAGE = Path(raft_lab.__file__).parent
WITH_THE_NEW_FIELD = """
from raft_lab import Candidate, Cluster, RequestVote, Shop, course

class Starts(course.START_ELECTION.base):
    def on_election_timeout(self):
        self.current_term += 1
        self.voted_for = self.id
        self.role = Candidate({self.id})
        self.reset_election_timer()
        for peer in self.peers:
            self.send(RequestVote(self.id, peer, self.current_term, self.log.last_index, self.log.last_term))

verdict = course.START_ELECTION.check(Starts)
assert verdict.passed, verdict
for server in (Shop, course.my_shop()):
    cluster = Cluster(3, server=server)
    cluster.elect("S1")
    cluster.run(200)
    cluster.timeout("S2")
    assert {m.candidate_commit for m in cluster.messages if type(m) is RequestVote} == {1}
"""


def test_a_task_that_the_order_omits_comes_last_on_the_map(monkeypatch):
    table = folder_of("03").outline
    monkeypatch.setitem(table, "order", [name for name in table["order"] if name != "persist"])
    assert outline.stop_of.__wrapped__("03").items[-1].name == "persist"


def test_each_task_with_handlers_has_its_section():
    for task in GRADED.values():
        if missing := getattr(task.exercise, "missing", ()):
            assert task.name in BY_TASK, f"add a row for {task.name} to course/own_raft/sections.py"
            assert set(BY_TASK[task.name].names) <= set(missing)


def test_a_new_field_of_a_message_fails_no_answer_and_the_students_raft_fills_it(tmp_path):
    copy = shutil.copytree(PACKAGE, tmp_path / "raft_lab")
    recipe = (PACKAGE / "CONTRIBUTING.md").read_text(encoding="utf-8")
    [field] = re.findall(r"`(candidate_commit: .+?)`", recipe)
    [send] = re.findall(r"^    def send.*\n(?:     .*\n)+", recipe, re.MULTILINE)
    changes = [
        ("messages.py", "    disrupt: bool = False\n", f"    disrupt: bool = False\n    {field}\n"),
        ("messages.py", "import LATER_BUT_HASHED", "import LATER, LATER_BUT_HASHED"),
        ("election.py", "import RequestVote", "import Message, RequestVote"),
        ("election.py", "    def may_campaign", f"{send}\n    def may_campaign"),
    ]
    for name, old, new in changes:
        path = copy / "raft" / name
        text = path.read_text(encoding="utf-8")
        assert old in text
        path.write_text(text.replace(old, new, 1), encoding="utf-8")
    (tmp_path / "try_it.py").write_text(WITH_THE_NEW_FIELD, encoding="utf-8")
    environment = os.environ | {"PYTHONPATH": str(tmp_path), "PYTHONUTF8": "1"}
    done = subprocess.run(
        [sys.executable, "try_it.py"], cwd=tmp_path, env=environment, capture_output=True, check=False
    )
    assert done.returncode == 0, done.stderr.decode()
