"""The scenes of lesson 05: Mia gets a stale answer, and Dan pays twice."""

from functools import partial

from raft_lab import Cluster, Shop, history_of, without
from raft_lab.course import read_stories
from raft_lab.course.leases import lease_picture
from raft_lab.course.questions import question
from raft_lab.course.scenes import outcomes
from raft_lab.raft import Server
from raft_lab.sim.scenarios.director import Director, from_now_on
from raft_lab.sim.scenarios.elections import led
from raft_lab.view.histories.moments import moments_puzzle
from raft_lab.view.histories.timeline import timeline_picture
from raft_lab.view.lab import Lab
from raft_lab.view.tours import Detour, Move, Tour
from raft_lab.view.widget import Picture

_ANSWERS_FROM_MEMORY = without(Shop, "read-index round")
_IGNORES_NUMBERS = without(Shop, "session de-duplication")


# --- Mia ---
def mia_asks_first() -> Lab:
    """Ask what Mia hears from a leader that has been replaced, and that answers from memory."""
    cluster = from_now_on(_ben_buys_behind_the_back_of_s1(_ANSWERS_FROM_MEMORY), expecting="Mia")
    return cluster.lab(title="Ada's shop, with the rules so far", ask=question("05-mia"), show="ring")


def monday() -> Picture:
    """Show four overlapping requests to a healthy shop. One server could have given their replies."""
    cluster = led(3, Shop)
    cluster.ask("Noor", seat=14)
    Director(cluster).lose_all()  # so S1 cannot confirm her read until Ben's order has reached the others
    cluster.order("Ben", seat=14)
    cluster.ask("Dan", seat=14, how="local")
    cluster.order("Cleo", seat=14)
    cluster.deliver_all()
    return moments_puzzle(history_of(cluster), title="Monday")


def mias_evening() -> Picture:
    """Show the requests around Mia's stale read. No single server could have given their replies."""
    cluster = _with_two_leaders(_ANSWERS_FROM_MEMORY)
    director = Director(cluster)
    cluster.order("Ben", seat=14, server="S3")
    director.deliver("S3", "S4").deliver("S3", "S5")
    cluster.order("Cleo", seat=14, server="S3")
    director.deliver("S4", "S3").deliver("S5", "S3")
    cluster.ask("Mia", seat=14, server="S1")
    cluster.deliver_all()
    return moments_puzzle(history_of(cluster), title="Mia's evening")


def a_reply_reaches_s1() -> Picture:
    """Ask whether a reply that arrives while Mia waits allows S1 to answer her."""
    return timeline_picture(read_stories.of_an_old_leader(), question("05-reply"))


def mia_asks_the_new_leader() -> Picture:
    """Ask whether a leader may answer Mia right after its election."""
    return timeline_picture(read_stories.of_a_new_leader(), question("05-new-leader"))


def noor_attacks_the_lease() -> Picture:
    """Let you try three faults on a leader's lease. Only one of them makes it unsafe."""
    return lease_picture()


def _with_two_leaders(server: type[Server]) -> Cluster:
    """Return a shop in which S1 is cut off with S2, and does not know that the others have elected S3."""
    cluster = led(5, server)
    cluster.partition({"S1", "S2"}, {"S3", "S4", "S5"})
    director = Director(cluster).elect("S3", "S4", "S5")
    cluster.deliver_all()
    return director.lose_all().cluster


def _ben_buys_behind_the_back_of_s1(server: type[Server]) -> Cluster:
    cluster = _with_two_leaders(server)
    cluster.order("Ben", seat=14, server="S3")
    cluster.deliver_all()
    return Director(cluster).heartbeat("S3").lose_all().cluster


# --- Dan ---


def dans_app_tries_again() -> Lab:
    """Lead you through Dan's retry, in a shop that ignores the numbers of orders."""
    waits = Detour(
        "Keep waiting", _heartbeats_go_by, "Heartbeats come and go, but *no reply comes*. Only S1 was connected to Dan."
    )
    moves = (
        Move(
            text="S2 has taken over, and seat 14 is Dan's. But he cannot see these logs. *What should his app do?*",
            label="Try again at S2",
            run=lambda cluster: cluster.order("Dan", seat="any", server="S2", client="Dan", seq=1),
            watch="Watch Dan, and the log of S2.",
            detours=(waits,),
        ),
        Move(
            text="S2 now has *Dan's order twice*, as entries 3 and 5. The retry needs one more copy.",
            label="Let S3 store it",
            run=lambda cluster: Director(cluster).lose_to("S1").ask("S2", "S3"),
            watch="Which seat does Dan get?",
        ),
    )
    ending = "Dan has a ticket for seat 15, but *he paid for seat 14, too*. To Raft, a retry is just another command."
    cluster = from_now_on(_s1_crashes_with_dans_order(_IGNORES_NUMBERS))
    _s2_takes_over(cluster)
    tour = Tour("Get Dan his ticket", moves, ending, outcome=partial(outcomes.customer_has_a_ticket, "Dan"))
    return cluster.lab(show="large-logs", goal=tour)


def _s1_crashes_with_dans_order(server: type[Server]) -> Cluster:
    """Return a shop in which all servers have Dan's order number 1, but S1 has crashed before it could commit it."""
    cluster = led(3, server)
    cluster.propose("hello", "S1", client="Dan", seq=0)  # number 0 opens the session
    cluster.deliver_all()
    cluster.order("Dan", seat="any", client="Dan", seq=1)
    cluster.crash("S1")
    cluster.deliver_all()
    return Director(cluster).lose_all().cluster


def _s2_takes_over(cluster: Cluster) -> None:
    Director(cluster).elect("S2", "S3").lose_to("S1").ask("S2", "S3")


def _heartbeats_go_by(cluster: Cluster) -> None:
    for _ in range(2):
        cluster.heartbeat("S2")
        Director(cluster).lose_to("S1").ask("S2", "S3")
