"""What the runs of lesson 05 must show."""

from raft_lab import Cluster, Shop
from raft_lab.sim.scenarios.director import Director, led_by_s1
from raft_lab.sim.shop.harms import harms
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture


def _told(cluster: Cluster, customer: str) -> object:
    return cluster.world.customers.visits[customer][-1].answer


def _broken(cluster: Cluster) -> list[str]:
    return [harm.invariant for harm in harms(cluster.world)]


def _with_a_new_leader() -> Cluster:
    """S2 has just won, and does not know that Ben's order is committed."""
    director = Director(led_by_s1(3, Shop)).heartbeat("S1")
    director.order("Ben", 14, "S1").ask("S1", "S2", "AppendEntries").lose_all()
    return director.attempt("crash", "S1").elect("S2", "S3").lose_all().cluster


def _at_the_end(picture: Picture, words: str) -> Json:
    """Return the lane of a timeline's last frame whose label has these words."""
    [lane] = (lane for lane in picture.steps[-1]["lanes"] if words in lane["words"])
    return lane


LAST_FRAME_ANSWERS = {
    "05-reply": lambda p: (
        _at_the_end(p, "heartbeat")["begin"] >= _at_the_end(p, "Mia")["begin"] and not _at_the_end(p, "Mia")["result"]
    ),
    "05-new-leader": lambda p: (
        _at_the_end(p, "no-op")["end"] <= _at_the_end(p, "Mia")["end"] and _at_the_end(p, "Mia")["result"] == "sold"
    ),
}

SHOWS_THE_ANSWER = {"05-mia": lambda c: _told(c, "Mia") == "free" and _broken(c) == ["Sold Means Sold"]}

WHAT_IT_LEADS_TO = {"read_before_the_no_op": (_with_a_new_leader, lambda c: _broken(c) == ["Sold Means Sold"])}

WITHOUT_A_RUN: set[str] = set()
