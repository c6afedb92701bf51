"""Claim 5: does the shop still sell when a city loses power?

Here the harm is that *no* run sells. A search shows that a sale is possible, and runs with timers show that it happens.
"""

from itertools import combinations

import pytest

from course.lessons.design.repairs.searching import can_happen, corrected_plan
from raft_lab import Cluster, Shop
from raft_lab.course.lessons.design.pictures.claim_harms import CITIES
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director

pytestmark = pytest.mark.slow

WORDS = (
    "Use three cities, with at most two of the five servers in each. Any one city may then fail, "
    "if all other servers run and reach each other."
)
THREE_CITIES = {**CITIES, "S3": "Dublin"}


def servers_in(city, cities):
    return [server for server in cities if cities[server] == city]


def can_sell_without(lost):
    """Return whether a run sells a seat without these servers. If the leader is lost, a survivor times out."""
    cluster = scenarios.led(5, Shop)
    survivors = [server for server in cluster.servers if server not in lost]
    cluster.partition(survivors, *([server] for server in lost))  # a search would restart crashed servers
    if "S1" in lost:
        cluster.timeout(survivors[0])
    Director(cluster).lose_all(lambda message: message.dst in lost)

    def sells(world):
        return bool(world.customers.tickets())

    def all_survivors_voted(world):
        return all(world.servers[server].voted_for == survivors[0] for server in survivors)

    return can_happen(cluster, sells, passing=all_survivors_voted, term=1, commands=1, messages=30)


def test_the_lesson_states_this_repair():
    assert WORDS in corrected_plan()


@pytest.mark.parametrize(("cities", "vital"), [(CITIES, {"Frankfurt"}), (THREE_CITIES, set())])
def test_only_three_cities_can_lose_any_one(cities, vital):
    assert {city for city in set(cities.values()) if not can_sell_without(servers_in(city, cities))} == vital


def test_three_cities_cannot_lose_a_large_one_while_another_server_is_down():
    assert not can_sell_without([*servers_in("Frankfurt", THREE_CITIES), "S5"])


@pytest.mark.nightly
@pytest.mark.parametrize("lost", [*combinations(CITIES, 1), *combinations(CITIES, 2)], ids="+".join)
def test_sales_resume_if_any_city_fails_at_any_step_of_a_sale(lost):
    sale = Director(scenarios.led(5, Shop)).order("Ben", 14, "S1").cluster
    sale.deliver_all()
    for seed, step in enumerate(sale.history):
        cluster = Cluster.at(step.world, seed=seed)
        for server in lost:
            cluster.crash(server)
        cluster.run(1500)
        cluster.order("Cleo", seat=15)
        cluster.run(200)

        assert cluster.world.customers.tickets("Cleo")
        assert not cluster.violations
