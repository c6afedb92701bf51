"""The scenes that only earlier editions of lesson 05 show."""

from raft_lab import Cluster, Shop
from raft_lab.course.questions import question
from raft_lab.course.scenes.clients import _ben_buys_behind_the_back_of_s1, _s1_crashes_with_dans_order, _s2_takes_over
from raft_lab.sim.scenarios.director import Director, from_now_on, led_by_s1
from raft_lab.sim.scenarios.elections import led
from raft_lab.view.lab import Lab

_SEED_AT_WHICH_S2_WINS = 4  # S2 also leads in the later scenes of Dan's story


def dan_orders_a_seat() -> Lab:
    """Ask what becomes of an order whose leader has crashed while the copies are on their way."""
    cluster = led(3, Shop)
    cluster.order("Dan", seat="any")
    cluster.crash("S1")
    cluster = Cluster.at(cluster.world, seed=_SEED_AT_WHICH_S2_WINS, timing=cluster.schedule.timing)
    return cluster.lab(ask=question("05-no-reply"), show="ring")


def ada_uses_the_numbers() -> Lab:
    """Ask where the shop should remember Dan's order. Then his app repeats it."""
    cluster = from_now_on(_s1_crashes_with_dans_order(Shop))
    _s2_takes_over(cluster)  # part of the lab's run, or the lab could not know that S1 never committed the order
    return cluster.lab(ask=question("05-remember"), show="large-logs")


def ada_adds_a_check() -> Lab:
    """Ask how a leader can know that it still leads. Then Mia asks both leaders."""
    return from_now_on(_ben_buys_behind_the_back_of_s1(Shop), expecting="Mia").lab(
        ask=question("05-confirm"), show="ring"
    )


def a_new_leader_takes_over() -> Lab:
    """Ask whether a leader may answer Mia right after its election."""
    cluster = led_by_s1(3, Shop)
    director = Director(cluster).heartbeat("S1")
    director.order("Ben", 14, "S1").ask("S1", "S2", "AppendEntries").lose_all()
    cluster.crash("S1")
    director.elect("S2", "S3").lose_all()
    return from_now_on(cluster, expecting="Mia").lab(ask=question("05-new-leader"), show="large-logs")
