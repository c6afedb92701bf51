"""A step of our own servers finds its violations when they are first read. They are the same at any time."""

import pickle

import pytest

from raft_lab import INVARIANTS, Cluster, Server, Shop, as_server, broken_by, without
from raft_lab.one_page import Raft
from raft_lab.sim import scenarios
from raft_lab.sim.cluster import checking


@pytest.fixture
def checks(monkeypatch):
    """The actions whose effects have been checked so far."""
    actions = []
    check = checking.broken_among

    def noting(invariants, before, action, done):
        actions.append(action)
        return check(invariants, before, action, done)

    monkeypatch.setattr(checking, "broken_among", noting)
    return actions


def figure_8_gone_wrong():
    return scenarios.figure_8(without(Server, "current-term commit"))


def test_a_step_is_checked_once_and_only_if_someone_asks(checks):
    cluster = Cluster(3, server=Shop)
    step = cluster.step(20)
    assert checks == []

    assert step.violations == step.violations == ()
    assert checks == [step.action]


class Mine(Server):
    pass


@pytest.mark.parametrize("server", [Mine, as_server(Raft)])
def test_a_users_class_is_checked_at_once_because_its_code_may_change(server, checks):
    Cluster(3, server=server).step(20)
    assert len(checks) == 20


def test_reading_the_last_step_first_finds_the_same():
    steps = figure_8_gone_wrong().history[1:]
    late = [list(step.violations) for step in reversed(steps)][::-1]

    assert late == [broken_by(step.parent.world, step.action, step.transition) for step in steps]
    assert any(late)


def test_an_invariant_that_is_removed_later_still_counts_for_earlier_steps():
    expected = [violation for _, violation in figure_8_gone_wrong().violations]
    cluster, all_invariants = figure_8_gone_wrong(), list(INVARIANTS)
    try:
        INVARIANTS.clear()
        assert [violation for _, violation in cluster.violations] == expected != []
    finally:
        INVARIANTS[:] = all_invariants


def test_a_step_keeps_its_violations_when_the_steps_before_it_are_deleted():
    first_broken, violation = figure_8_gone_wrong().violations[0]
    cluster = figure_8_gone_wrong()

    assert cluster.tape.let_go(cluster.tape[first_broken.id], cluster.now)
    assert cluster.tape.start.violations[0] == violation


def test_a_change_to_one_of_our_classes_concerns_only_the_steps_that_are_made_meanwhile(monkeypatch):
    def with_a_write():
        cluster = scenarios.led(3)
        cluster.propose("set x 1")
        cluster.run(100)
        return cluster

    before = with_a_write()
    with monkeypatch.context() as changed:
        changed.setattr(Server, "apply", lambda self, data, op: (data, "mine"))
        meanwhile = with_a_write()
        assert before.violations == []
    assert meanwhile.violations == []


def test_promises_that_are_withdrawn_later_still_count_for_earlier_steps(monkeypatch):
    cluster = figure_8_gone_wrong()
    monkeypatch.setattr(cluster.world.behaviour, "promises", frozenset(), raising=False)
    assert cluster.violations != []


def test_a_pickled_step_has_its_violations():
    step = Cluster(3).step()
    assert pickle.loads(pickle.dumps(step)).violations == ()


def test_a_schedule_shares_what_a_step_has_not_changed():
    cluster = Cluster(3)
    before, after = cluster.schedule, cluster.cut("S1", "S2").schedule
    assert after.timers is before.timers
    assert after.drawn is before.drawn
