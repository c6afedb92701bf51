"""Searches and caches take invariants about a user's fields, and tell apart all that a user's code can."""

from dataclasses import replace

import pytest

from raft_lab import INVARIANTS, Cluster, Server, explore, fuzz, invariant
from raft_lab.base.own_data import stored
from raft_lab.check.compare.situations.reached import reached
from raft_lab.check.directed_runs.harm_trial import HarmTrial
from raft_lab.check.directed_runs.trial import Trial
from raft_lab.course.proxies import encoding
from raft_lab.course.proxies.protocol import Rules, StepInput
from raft_lab.raft import Machine, Outcome
from raft_lab.raft.state import ElectionTimeout
from raft_lab.sim.actions import Timeout
from raft_lab.sim.saved.outcomes import pack_outcome, unpack_outcome


@pytest.fixture(autouse=True)
def _restores_the_invariants():
    before = list(INVARIANTS)
    yield
    INVARIANTS[:] = before


class Counting(Server):
    durable = {"elections": 0}

    def on_election_timeout(self):
        self.elections += 1
        super().on_election_timeout()


def demand_fewer_elections_than(limit):
    invariant("Few", lambda world: all(state.extra["elections"] < limit for state in world.servers.values()))


@pytest.mark.slow
def test_explore_takes_an_invariant_about_an_own_field():
    demand_fewer_elections_than(2)
    assert list(reached(Server))  # explore needs these situations, unless an earlier test has left them in a cache
    report = explore(Cluster(3, server=Counting), invariants=["Few"])
    assert report.counterexample.violation.invariant == "Few"


@pytest.mark.slow
@pytest.mark.nightly
def test_fuzz_does_not_ask_such_an_invariant_about_raft():
    demand_fewer_elections_than(10_000)
    assert not fuzz(Counting, seeds=1, progress=False).is_wrong


class Notes(Server):
    volatile = {"asked": {}, "first": ""}

    def on_request_vote(self, m):
        self.asked[m.src] = True

    def on_election_timeout(self):
        if len(self.asked) == 2:
            self.first = next(iter(self.asked))
        super().on_election_timeout()


@pytest.mark.slow
@pytest.mark.parametrize("first", ["S1", "S2"])
def test_explore_tries_both_orders_of_a_dict(first):
    cluster = Cluster(3, server=Notes)
    cluster.timeout("S1"), cluster.timeout("S2")
    cluster.drop("S1", "S2"), cluster.drop("S2", "S1")
    invariant("Order", lambda world: world.servers["S3"].extra["first"] != first)
    report = explore(cluster, invariants=["Order"], term=2, depth=3)
    assert (report.failure, len(report.counterexample.actions)) == ("", 3)


class Telling(Server):
    volatile = {"kept": None, "told": ""}

    def on_election_timeout(self):
        self.told = repr((self.kept, self.machine.data))


START = Cluster(1, server=Telling)["S1"]


def with_field(value):
    return replace(START, extra=stored({"kept": value, "told": ""}))


def with_data(value):
    return replace(START, machine=Machine(stored(value)))


EQUAL_STATES = {
    "the order of a field": (with_field({"a": 1, "b": 1}), with_field({"b": 1, "a": 1})),
    "1 and True": (with_field([1]), with_field([True])),
    "a list and a tuple": (with_field([1]), with_field((1,))),
    "the order of the data": (with_data({"a": "1", "b": "1"}), with_data({"b": "1", "a": "1"})),
}


@pytest.mark.parametrize("states", EQUAL_STATES.values(), ids=EQUAL_STATES)
@pytest.mark.parametrize("kind", [Trial, HarmTrial])
def test_directed_runs_tell_equal_states_apart(kind, states):
    trial = kind(Telling, 1)
    one, other = (trial._outcome(state, Timeout("S1")).state.extra["told"] for state in states)
    assert one != other


@pytest.mark.parametrize("states", EQUAL_STATES.values(), ids=EQUAL_STATES)
def test_the_grader_tells_equal_states_apart(states):
    assert len({StepInput(Rules((), ()), state, ElectionTimeout(), 0) for state in states * 2}) == 2
    for before, after in (states, states[::-1]):
        sent = pack_outcome(before, Outcome(after), encoding.write)
        received = unpack_outcome(before, sent, encoding.read).state
        assert repr((received.extra, received.machine.data)) == repr((after.extra, after.machine.data))
