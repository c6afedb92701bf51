"""Claim 3: can a seat that Mia has seen as sold look free again?"""

from dataclasses import replace
from typing import ClassVar

import pytest

from course.lessons.design.repairs.searching import can_happen, corrected_plan
from raft_lab import Shop
from raft_lab.course.lessons.design.pictures.claim_harms import seat_free_again
from raft_lab.raft.state import Rejected
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.shop.orders import ASKER, SOLD

pytestmark = pytest.mark.slow

WORDS = (
    "Each map carries the last index that its server has *applied*. The browser keeps the highest one across "
    "reloads, and refuses maps with a lower one."
)


class AppliedIndex(Shop):
    """A shop in which S2 answers from its own data. The rejection stands for a map that Mia's browser refuses."""

    durable: ClassVar = {"highest_seen": 0}

    def index_of_map(self):
        return self.last_applied

    def on_read_request(self, read):
        if self.id != "S2" or self.index_of_map() < self.highest_seen:
            self.answer(Rejected(None, "Mia does not see this map"))
            return
        self.highest_seen = self.index_of_map()
        super().on_read_request(replace(read, how="local"))


class StoredIndex(AppliedIndex):
    """Maps carry the last index of the log."""

    def index_of_map(self):
        return self.log.last_index


class NoIndex(AppliedIndex):
    """Theo's design: the browser shows every map. So does one that forgets the index when it reloads."""

    def index_of_map(self):
        return 0


def looks_free_again(shop, bounds):
    """Return whether Mia can see "sold" and then "free". At first, Ben's order is on its way to the followers."""
    cluster = Director(scenarios.led(3, shop)).order("Ben", 14, "S1").cluster

    def sold_twice(world):
        return [visit.answer for visit in world.customers.visits.get(ASKER, ())] == [SOLD, SOLD]

    return can_happen(cluster, lambda world: any(seat_free_again(world)), passing=sold_twice, reads=2, **bounds)


def test_the_lesson_states_this_repair():
    assert WORDS in corrected_plan()


@pytest.mark.parametrize(
    "bounds",
    [
        pytest.param({"term": 1, "crashes": 1, "heartbeats": 2, "messages": 3}, id="a crash"),
        pytest.param(
            {"term": 2, "crashes": 1, "heartbeats": 1, "messages": 2}, id="an election", marks=pytest.mark.nightly
        ),
        pytest.param(
            {"term": 1, "crashes": 2, "heartbeats": 1, "messages": 3, "compactions": 1},
            id="two crashes and a snapshot",
            marks=pytest.mark.nightly,
        ),
    ],
)
def test_only_the_applied_index_keeps_a_sold_seat_sold(bounds):
    assert looks_free_again(NoIndex, bounds)
    assert looks_free_again(StoredIndex, bounds)
    assert not looks_free_again(AppliedIndex, bounds)
