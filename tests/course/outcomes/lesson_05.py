"""What the runs of lesson 05 must show."""

from raft_lab import Cluster, Leader, check_linearizable
from raft_lab.course.scenes import clients
from raft_lab.sim import scenarios
from raft_lab.sim.shop.harms import harms
from raft_lab.sim.shop.orders import Ticket
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture


def _told(cluster: Cluster, customer: str) -> object:
    return cluster.world.customers.visits[customer][-1].answer


def _broken(cluster: Cluster) -> list[str]:
    return [harm.invariant for harm in harms(cluster.world)]


def _is_sold_to_dan(cluster: Cluster) -> bool:
    return any(cluster[server].machine.data == {"seat14": "Dan"} for server in cluster)


def _s2_has_taken_over(cluster: Cluster) -> bool:
    """Check the leader that the next scene of Dan's story names."""
    return isinstance(cluster["S2"].role, Leader)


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

SHOWS_THE_ANSWER = {
    "05-mia": lambda c: _told(c, "Mia") == "free" and _broken(c) == ["Sold Means Sold"],
    "05-confirm": lambda c: _told(c, "Mia") is None and _told(c, "Cleo") == "sold",
    "05-new-leader": lambda c: _told(c, "Mia") == "sold" and c["S2"].commit_index == c["S2"].log.last_index,
    "05-no-reply": lambda c: _is_sold_to_dan(c) and _told(c, "Dan") is None and _s2_has_taken_over(c),
    "05-remember": lambda c: _told(c, "Dan") == Ticket("14", "Dan", 1) and not c.violations,
}

WHAT_IT_LEADS_TO = {
    "no_round_of_heartbeats": (lambda: clients.ada_adds_a_check().cluster, lambda c: _broken(c) == ["Sold Means Sold"]),
    "read_before_the_no_op": (
        lambda: clients.a_new_leader_takes_over().cluster,
        lambda c: _broken(c) == ["Sold Means Sold"],
    ),
    "copies_are_lost": (
        lambda: clients.dan_orders_a_seat().cluster,
        lambda c: not _is_sold_to_dan(c) and _told(c, "Dan") is None,
    ),
    "s2_has_no_record": (
        lambda: clients.ada_uses_the_numbers().cluster,
        lambda c: _broken(c) == ["One Payment per Order"],
    ),
    "answers_from_memory": (scenarios.deposed, lambda c: check_linearizable(c).linearizable is False),
    "commands_twice": (scenarios.answer_lost, lambda c: c["S2"].machine.data["x"] == "11"),
}

WITHOUT_A_RUN: set[str] = set()
