"""The page and the engine take the same steps: the same state, messages, answers and timer. Each checks the other."""

import ast
from dataclasses import replace

import pytest

from one_page.written_pages import SOURCE, stormy_run
from raft_lab import AppendEntriesReply, Bounds, Cluster, Leader, Progress, Server, as_server, explore, with_rules
from raft_lab.one_page import Raft
from raft_lab.one_page.host import Hosted
from raft_lab.raft import FrozenMap
from raft_lab.sim import scenarios


class StepsBack(Server):
    """The engine, except that a refusal only repeats the request's index, and a leader then goes back by one entry."""

    def refuse_entries(self, m):
        self.send(AppendEntriesReply(self.id, m.src, self.current_term, False, prev_log_index=m.prev_log_index))

    refuse_term = refuse_entries

    def retry_from(self, m):
        return m.prev_log_index


def in_figure_2(state):
    """Leave out the page's fields from earlier roles, and the engine's rounds for learners."""
    role = state.role
    if state.is_leader:
        role = Leader({peer: Progress(known.next_index, known.match_index) for peer, known in role.progress.items()})
    return replace(state, role=role, extra=FrozenMap())


@pytest.fixture
def compared(monkeypatch):
    """Repeat every step of the page with the engine. Return the different steps so far."""
    steps = set()

    def step(cls, state, event, now=0):
        ours = Hosted.step.__func__(cls, state, event, now)
        theirs = with_rules(StepsBack, *cls.rules_on).step(state, event, now)
        assert replace(ours, state=in_figure_2(ours.state)) == replace(theirs, state=in_figure_2(theirs.state))
        assert in_figure_2(cls.crashed(state)) == Server.crashed(state)
        steps.add((state, event))
        return ours

    monkeypatch.setattr(as_server(Raft), "step", classmethod(step))
    return steps


@pytest.mark.slow
@pytest.mark.parametrize("runs", [6, pytest.param(40, marks=pytest.mark.nightly)])
def test_random_runs_take_the_same_steps(runs, compared):
    for seed in range(runs):
        list(stormy_run(as_server(Raft), seed).steps(200))
    assert len(compared) > 80 * runs


@pytest.mark.slow
@pytest.mark.parametrize("states", [300, pytest.param(10_000, marks=pytest.mark.nightly)])
@pytest.mark.parametrize("start", [lambda: Cluster(3), scenarios.log_conflict_start, scenarios.figure_8_of_three])
def test_searches_take_the_same_steps(start, states, compared):
    cluster = start()
    cluster.swap(as_server(Raft), rules=["one entry a message"])
    term = max(state.current_term for state in cluster.world.servers.values()) + 1
    report = explore(cluster, bounds=Bounds(term=term, log=6, commands=1, duplicates=1, messages=4, states=states))
    assert not report.counterexample
    assert not report.failure
    assert len(compared) > 10


def test_the_page_is_short_and_imports_nothing_from_us():
    imports = [node for node in ast.walk(ast.parse(SOURCE)) if isinstance(node, ast.Import | ast.ImportFrom)]
    assert list(map(ast.unparse, imports)) == ["from collections import namedtuple"]
    assert len(SOURCE.splitlines()) <= 185
