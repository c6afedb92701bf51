"""Claim 2: does the backup have every sale that was confirmed before it began? A read stands for its beginning."""

from typing import ClassVar

import pytest

from course.lessons.design.repairs.searching import can_happen, corrected_plan
from raft_lab import Shop, without
from raft_lab.raft.state import Follower, ReadDone
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.shop.orders import ASKER

pytestmark = pytest.mark.slow

WORDS = (
    "Ask the leader for a read index that a majority confirms (ReadIndex, lesson 05). Copy a follower's data "
    "together with its last *applied* index. Keep the copy only if that is at least the read index. "
    "It then has every sale that was confirmed before you asked."
)


class NamesReadIndex(Shop):
    """A shop whose leader tells the backup job the read index that it has confirmed."""

    durable: ClassVar = {"read_index": 0}

    def answer(self, answer):
        if isinstance(answer, ReadDone):
            self.read_index = next(read.index for read in self.role.reads if read.id == answer.id)
        super().answer(answer)


# --- The designs: may the job keep this follower's copy? ---
def any_follower(follower, leader):
    return True


def caught_up(follower, leader):
    is_its_leader = leader.is_leader and follower.current_term == leader.current_term
    return is_its_leader and (follower.log, follower.last_applied) == (leader.log, leader.last_applied)


def stored_the_read_index(follower, leader):
    return 0 < leader.extra["read_index"] <= follower.log.last_index


def applied_the_read_index(follower, leader):
    return 0 < leader.extra["read_index"] <= follower.last_applied


# --- Where the searches begin, and their bounds ---
def deposed_leader(shop):
    """S1 and S2 are cut off. The other three have elected S3, and Ben's order is on its way to S4 and S5."""
    cluster = scenarios.led(5, shop)
    cluster.partition(["S1", "S2"], ["S3", "S4", "S5"])
    Director(cluster).elect("S3", "S4", "S5").heartbeat("S3").order("Ben", 14, "S3").lose_to("S1").lose_to("S2")
    return cluster, {"term": 1, "messages": 10}


def crashed_leader(shop):
    """S1 has confirmed Ben's sale, and has crashed. S2 has just won, and does not know that the sale is committed."""
    director = Director(scenarios.led(3, shop)).order("Ben", 14, "S1").ask("S1", "S2").lose_all()
    director.attempt("crash", "S1").elect("S2", "S3").lose_to("S1")
    return director.cluster, {"term": 2, "messages": 4, "crashes": 1}


def order_in_flight(shop):
    """Ben's order is on its way to both followers, and either may start an election."""
    cluster = Director(scenarios.led(3, shop)).order("Ben", 14, "S1").cluster
    return cluster, {"term": 2, "messages": 4}


def misses_a_sale(design, scenario, shop=NamesReadIndex):
    """Return whether a backup that begins after Ben has his ticket can lack his seat."""

    def copies(world):
        job = world.customers.latest(ASKER)
        if job is None or not job.after_sale:
            return []
        running = [state for state in world.servers.values() if state.id not in world.crashed]
        followers = [state for state in running if isinstance(state.role, Follower)]
        return [follower.machine.data for follower in followers if design(follower, world.servers[job.server])]

    def lacks_the_seat(world):
        return any("seat14" not in copy for copy in copies(world))

    cluster, bounds = scenario(shop)
    return can_happen(cluster, lacks_the_seat, passing=lambda world: bool(copies(world)), reads=1, **bounds)


def test_the_lesson_states_this_repair():
    assert WORDS in corrected_plan()


@pytest.mark.parametrize(
    "scenario", [deposed_leader, crashed_leader, pytest.param(order_in_flight, marks=pytest.mark.nightly)]
)
def test_only_a_follower_that_has_applied_the_read_index_is_sure_to_have_the_sale(scenario):
    assert misses_a_sale(any_follower, scenario)
    assert misses_a_sale(caught_up, scenario)
    assert not misses_a_sale(applied_the_read_index, scenario)


def test_every_part_of_the_repair_is_needed():
    unconfirmed = without(NamesReadIndex, "read-index round")
    too_early = without(NamesReadIndex, "own-term commit before a read")

    assert misses_a_sale(applied_the_read_index, deposed_leader, unconfirmed)
    assert misses_a_sale(applied_the_read_index, crashed_leader, too_early)
    assert misses_a_sale(stored_the_read_index, crashed_leader)
