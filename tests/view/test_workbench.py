"""What the workbench's kernel sends: when it traces, and what it keeps to itself."""

import base64
import json
import zlib

import pytest

from raft_lab import Cluster
from raft_lab.guard.tracing.disclosure import NO_ANSWERS_VARIABLE
from raft_lab.view.assets import entry_of
from view.workbench_runs import VOTER, class_in, elect

pytestmark = pytest.mark.slow


class Browser:
    """Talks to a workbench, and keeps all that it gets."""

    def __init__(self, cluster):
        self.lab = cluster.lab(show="code")
        self.messages = []
        self.lab.send = self.messages.append
        [self.opening] = json.loads(zlib.decompress(base64.b64decode(self.lab.get_state()["tape"]["code"])))

    def ask(self, **request):
        self.lab._handle_custom_msg({"ticket": "1", **request}, [])
        assert self.messages[-1]["type"] == "steps", self.messages[-1]["text"]
        return self.messages[-1]

    def run_to(self, function, line):
        [number] = (int(number) for number, each in self.opening["functions"].items() if each["name"] == function)
        answer = self.ask(do="find", function=number, line=line, last=self.lab.cluster.now.id)["answer"]
        while "searched" in answer:
            answer = self.ask(do="find")["answer"]
        return answer


def test_only_a_lab_that_shows_code_gets_the_workbench():
    assert entry_of(Cluster(3).lab(show=["logs", "code"])._esm) == "workbench/workbench.js"
    assert entry_of(Cluster(3).lab(show="everything")._esm) == "lab/lab.js"


def test_the_code_of_a_likely_step_is_sent_once_and_before_it_happens():
    browser = Browser(Cluster(3))
    answers = [browser.ask(do="hello", have=1), browser.ask(do="step", count=1), browser.ask(do="step", count=1)]
    assert [[code["step"] for code in answer["code"]["steps"]] for answer in answers] == [[1, 2], [3], [4]]
    functions = [number for answer in answers for number in answer["code"]["functions"]]
    assert len(functions) == len(set(functions))


def test_a_step_that_was_not_the_likely_one_gets_its_own_code():
    browser = Browser(Cluster(3))
    browser.ask(do="hello", have=1)
    code = browser.ask(do="act", verb="timeout", args=["S1"])["code"]["steps"][0]
    assert (code["step"], code["actor"]) == (1, "S1")


def test_a_long_run_opens_with_the_code_of_only_its_last_steps():
    cluster = Cluster(3)
    cluster.step(200)
    assert sorted(code["step"] for code in Browser(cluster).opening["steps"]) == list(range(189, 201))


def test_a_search_runs_the_cluster_to_a_line():
    cluster = Cluster(3, server=class_in(VOTER))
    assert Browser(cluster).run_to("on_request_vote_reply", 27)["has_run"]
    assert cluster.leader
    assert not cluster.now.parent.world.server(cluster.leader).is_leader


def test_a_search_in_vain_names_the_condition_and_adds_no_steps():
    cluster = Cluster(3, server=class_in(VOTER))
    elect(cluster, "S1", "S2")
    steps = len(cluster.tape)
    hop = Browser(cluster).run_to("log_is_up_to_date", 18)["hop"]
    assert (hop["place"], hop["words"]) == ("log_is_up_to_date:17", "the condition was false")
    assert len(cluster.tape) == steps


def test_a_withheld_answer_shows_only_its_name_and_its_effects(monkeypatch):
    monkeypatch.setenv(NO_ANSWERS_VARIABLE, "1")
    cluster = Cluster(3)
    elect(cluster, "S1", "S2")
    browser = Browser(cluster)
    question = {"about": "received", "key": "vote_granted", "step": 3}
    [*_, block] = browser.ask(do="why", question=question, visited=[])["answer"]["hop"]["code"]["blocks"]
    assert browser.opening["functions"][str(block["function"])] == {
        "name": "on_request_vote",
        "file": "figure_2.py",
        "rows": [],
    }
    assert (block["is_marked"], block["lines"], block["effects"][0]["key"]) == (True, {}, "voted_for")
    everything = json.dumps([browser.opening, browser.messages])
    assert [name for name in ("may_vote_for", "log_is_up_to_date") if name in everything] == []
