"""A client's program means the same to all five hosts, in a notebook and in the grader's sandbox."""

import contextlib
import functools
import inspect
import os

import pytest

from course import instructions
from course.instructions import READING, WRITING
from raft_lab import Cluster, HandlerError
from raft_lab.course.challenges.agents import Contestant
from raft_lab.course.challenges.challenge import FaultScript
from raft_lab.course.challenges.transcript import HarmDone
from raft_lab.course.lessons.etcd.challenge import WebPageRun
from raft_lab.course.lessons.etcd.checks.race import Race
from raft_lab.course.lessons.kubernetes.challenge.run import HandoverRun
from raft_lab.course.lessons.kubernetes.scenes import two_pods_run
from raft_lab.course.proxies.protocol import ProxyRequest
from raft_lab.course.proxies.proxy import for_function
from raft_lab.kv import Clients, KVServer
from raft_lab.kv.store.store import Store

pytestmark = pytest.mark.slow

# No host takes a result from its programs, so an error reports that all assertions were true.
REACHED = "the program has reached its end"
AS_AN_ANSWER = """
def answer(pod=None):
    while getattr(pod, "name", "pod-a") != "pod-a":
        yield Pause(1_000_000)
    if {sells_the_seat}:
        yield Put("seat8", "Ben")
    yield from {row}()
    raise RuntimeError({reached!r})
answer
"""


def code_of(row, sells_the_seat=True):
    answer = AS_AN_ANSWER.format(row=row.__name__, sells_the_seat=sells_the_seat, reached=REACHED)
    return inspect.getsource(instructions) + answer


@contextlib.contextmanager
def in_a_notebook(code, task):
    names = {"__name__": "__main__"}
    exec(code, names)
    agent = {"web-page": WebPageRun.agent, "handover": HandoverRun.agent}.get(task)
    yield functools.partial(agent.converse, names["answer"]) if agent else names["answer"]


@contextlib.contextmanager
def in_the_grader(code, task):
    if os.name != "posix":
        pytest.skip("answers are graded on Linux or macOS")
    from raft_lab.tools.grading.sandbox.sandbox import Sandbox

    with Sandbox() as sandbox:
        yield for_function(sandbox.ask(ProxyRequest.LOAD_RECORDED, code, task, True), sandbox)


in_both_places = pytest.mark.parametrize("place", [in_a_notebook, pytest.param(in_the_grader, marks=pytest.mark.tools)])


@in_both_places
@pytest.mark.parametrize("row", READING + WRITING)
def test_clients(row, place):
    clients = Clients(Cluster(3, server=KVServer))
    with place(code_of(row), "increment") as answer, pytest.raises((RuntimeError, HandlerError), match=REACHED):
        clients.finish(clients.start(answer()))


@in_both_places
@pytest.mark.parametrize("row", READING + WRITING)
def test_increment(row, place):
    with place(code_of(row), "increment") as answer:
        race = Race(answer, "visits", Store())
        race.begin("c1")
        with pytest.raises(HandlerError, match=REACHED):
            race.finish()


@in_both_places
@pytest.mark.parametrize("row", READING)
def test_web_page(row, place):
    with place(code_of(row, sells_the_seat=False), "web-page") as converse:
        assert REACHED in str(WebPageRun(Contestant(converse), FaultScript(("sell",))).finished().failure)


@in_both_places
@pytest.mark.parametrize("row", WRITING)
def test_a_web_page_may_only_read(row, place):
    with place(code_of(row, sells_the_seat=False), "web-page") as converse:
        failure = WebPageRun(Contestant(converse), FaultScript(("sell",))).finished().failure
    assert isinstance(failure, HarmDone)
    assert "may only read" in str(failure)


@pytest.mark.parametrize("row", READING + WRITING)
def test_two_pods_run(row):
    with in_a_notebook(code_of(row), "") as answer, pytest.raises(HandlerError, match=REACHED):
        two_pods_run(answer)


@in_both_places
@pytest.mark.parametrize("row", READING + WRITING)
def test_handover(row, place):
    with place(code_of(row), "handover") as converse:
        assert REACHED in str(HandoverRun(Contestant(converse), FaultScript(())).finished().failure)
