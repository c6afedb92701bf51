"""A claim of earlier editions: can a check pass while Ben waits at a leader that cannot commit?

The search covers one check, which begins after the links have failed. The check may time out at any step. Unless a
test says otherwise, the monitor reaches all servers, because a silent one raises the alarm anyway.
"""

from itertools import combinations, permutations
from typing import ClassVar

import pytest

from course.repairs.searching import can_happen
from raft_lab import Shop
from raft_lab.check.search import shoppers
from raft_lab.course import question
from raft_lab.course.claim_harms import waiting_without_alarm
from raft_lab.raft.state import Applied
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director

pytestmark = pytest.mark.slow

WORDS = "The monitor must check that every server that says “leader” can commit a small write."
PROBE = "probe"
LINKS = list(permutations(["S1", "S2", "S3"], 2))
TOWARDS_S1 = [("S2", "S1"), ("S3", "S1")]
FROM_S1 = [("S1", "S2"), ("S1", "S3")]


class Monitored(Shop):
    """A shop whose leader tells the monitor that it has committed the small write."""

    durable: ClassVar = {"has_confirmed": False}

    def answer(self, answer):
        if isinstance(answer, Applied) and answer.command.op == PROBE:
            self.has_confirmed = True
        super().answer(answer)


@pytest.fixture(autouse=True)
def _every_command_is_a_probe(monkeypatch):
    monkeypatch.setattr(shoppers, "orders", lambda *_: [PROBE])


def confirmations(world):
    return [state.extra["has_confirmed"] for state in world.servers.values() if state.is_leader]


# --- The designs: does the check pass? ---
def one_says_leader(world):
    return bool(confirmations(world))


def one_leader_confirms(world):
    return any(confirmations(world))


def every_leader_confirms(world):
    return one_says_leader(world) and all(confirmations(world))


def ben_waits_at_s1(cuts):
    cluster = scenarios.led(3, Monitored)
    for link in cuts:
        cluster.cut(*link)
    return Director(cluster).order("Ben", 14, "S1").lose_all(lambda message: (message.src, message.dst) in cuts).cluster


def misses_the_fault(check_passes, cuts, passing=one_leader_confirms):
    """Return whether the check can pass although Ben waits in vain."""

    def is_fooled(world):
        return check_passes(world) and any(waiting_without_alarm(world))

    return can_happen(ben_waits_at_s1(cuts), is_fooled, passing=passing, term=2, commands=2, messages=8)


def test_the_right_answer_states_this_repair():
    assert any(option.right and WORDS in option.because for option in question("09-health").options)


@pytest.mark.parametrize("cuts", [TOWARDS_S1, TOWARDS_S1 + FROM_S1], ids=["S1 is deaf", "S1 is cut off"])
def test_only_a_write_to_every_leader_exposes_a_deposed_one(cuts):
    assert misses_the_fault(one_says_leader, cuts)
    assert misses_the_fault(one_leader_confirms, cuts)
    assert not misses_the_fault(every_leader_confirms, cuts)


def test_a_monitor_that_skips_a_silent_server_is_fooled():
    def the_others_confirm(world):
        leaders = [state for name, state in world.servers.items() if name != "S1" and state.is_leader]
        return bool(leaders) and all(state.extra["has_confirmed"] for state in leaders)

    assert misses_the_fault(the_others_confirm, TOWARDS_S1 + FROM_S1)


def test_a_healthy_shop_passes_the_check():
    assert can_happen(ben_waits_at_s1([]), every_leader_confirms, passing=one_says_leader, term=1, commands=1)


@pytest.mark.nightly
@pytest.mark.parametrize("count", range(2, len(LINKS) + 1))
def test_no_way_to_keep_s1_from_a_majority_fools_the_monitor(count):
    for cuts in combinations(LINKS, count):
        if all(("S1", peer) in cuts or (peer, "S1") in cuts for peer in ("S2", "S3")):
            assert not misses_the_fault(every_leader_confirms, cuts, passing=one_says_leader)
