"""Where nothing happens, the caption describes the situation."""

import pytest

from raft_lab import Cluster, Shop
from raft_lab.view import picture
from raft_lab.view.lab.encoding import frames
from sim.told import CLUSTER, S1

pytestmark = pytest.mark.slow


def caption(cluster):
    step = frames.encode_step(cluster.now)
    return f"{step['headline']} {step['reason']}"


def led_by_s1():
    cluster = Cluster(3, server=Shop)
    cluster.timeout("S1")
    cluster.deliver_all()
    return cluster


def test_before_the_first_election_it_does_not_name_the_winner():
    cluster = Cluster(5)
    cluster.wait(100)
    assert (
        caption(cluster)
        == CLUSTER.opens_fresh(servers="Five servers").headline + " No server is down, and no link is cut."
    )
    assert CLUSTER.wait(ms=100).headline not in picture.svg(cluster)


def test_it_says_who_leads_who_is_down_and_who_waits():
    cluster = led_by_s1()
    cluster.crash("S2")
    cluster.crash("S3")
    cluster.order("Ben", seat=14)
    cluster.run(30)
    expected = S1.opens_with_leader(term=1).headline + " S2 and S3 are down. Ben is waiting for an answer."
    assert caption(cluster) == caption(Cluster.at(cluster.world)) == expected


def test_a_crashed_leader_does_not_lead_and_a_served_customer_does_not_wait():
    cluster = led_by_s1()
    cluster.order("Ben", seat=14)
    cluster.deliver_all()
    cluster.crash("S1")
    assert caption(cluster).startswith(S1.crashes().headline)
    cluster.wait(1)
    assert caption(cluster) == CLUSTER.opens_without_leader(term=1).headline + " S1 is down."
