"""The story that ends the capstone: five servers sell tickets through a partition and a power cut."""

from raft_lab.course.staging.directing import answer_to, catch_up, elect, run_until, sell, settle, try_in_vain
from raft_lab.sim import Cluster
from raft_lab.sim.shop.orders import SOLD_OUT
from raft_lab.view.tours import Detour, Move

SERVERS = 5


def _open_the_shop(cluster: Cluster) -> None:
    elect(cluster, "S1")
    sell(cluster, "Ben", 14, "S1")


def _cut_the_cables(cluster: Cluster) -> None:
    settle(cluster)
    cluster.partition(["S1", "S2"], ["S3", "S4", "S5"])
    cluster.order("Cleo", 15, "S1")
    try_in_vain(cluster, "S1")


def _let_s2_try(cluster: Cluster) -> None:
    cluster.timeout("S2")
    settle(cluster)


def _let_s3_try(cluster: Cluster) -> None:
    elect(cluster, "S3")
    sell(cluster, "Mia", 15, "S3")


def _mend_the_network(cluster: Cluster) -> None:
    settle(cluster)
    cluster.heal()
    for follower in ("S1", "S2"):
        catch_up(cluster, follower, "S3")


def _cut_the_power(cluster: Cluster) -> None:
    settle(cluster)
    for server in cluster.world.servers:
        cluster.crash(server)


def _start_two(cluster: Cluster) -> None:
    for server in ("S1", "S2"):
        cluster.restart(server)
    _let_s2_try(cluster)


def _start_three(cluster: Cluster) -> None:
    for server in ("S1", "S2", "S5"):
        cluster.restart(server)
    elect(cluster, "S2")


def _order_bens_seat(cluster: Cluster) -> None:
    cluster.order("Cleo", 14, "S2")
    run_until(cluster, "S2", lambda: answer_to("Cleo", cluster) == SOLD_OUT, "Cleo does not hear that seat 14 is sold")


def _sell_the_last_ticket(cluster: Cluster) -> None:
    sell(cluster, "Cleo", 16, "S2")


MOVES = (
    Move(
        "Five servers have just started, and Ben is first in line.",
        "Open the shop",
        _open_the_shop,
        watch="S1 asks for votes. Then Ben orders seat 14.",
    ),
    Move(
        "Ben has seat 14. Cleo wants the seat next to him, but Noor is quicker.",
        "Cut off S1 and S2",
        _cut_the_cables,
        watch="How many servers does Cleo’s order reach?",
    ),
    Move(
        "Cleo is waiting, and now Mia wants seat 15, too. *Who can sell it?*",
        "Let S3 try",
        _let_s3_try,
        watch="S3 needs three votes.",
        detours=(Detour("Let S2 try", _let_s2_try, "S2’s log is up-to-date, but *it cannot reach a majority*."),),
    ),
    Move(
        "Mia has seat 15. But S1 still wears a crown, and *it has Cleo’s order for the same seat*.",
        "Mend the network",
        _mend_the_network,
        watch="Watch Cleo’s order on S1.",
    ),
    Move(
        "S1 has stepped down, and Cleo’s order is gone. Noor puts down her scissors, and finds the fuse box.",
        "Cut the power",
        _cut_the_power,
        watch="Only the disks survive.",
    ),
    Move(
        "All five servers have lost their table of seats. *How many must Ada start?*",
        "Start 3",
        _start_three,
        watch="They restart as followers.",
        detours=(Detour("Start 2", _start_two, "Two of five servers are *not a majority*, so nobody leads."),),
    ),
    Move(
        "S2 leads. Noor whispers to Cleo: “They have forgotten everything. *Ask for Ben’s seat.*”",
        "Order seat 14",
        _order_bens_seat,
        watch="Does the shop remember Ben?",
    ),
    Move(
        "*Sold out.* The shop remembers Ben. Cleo has been very patient.",
        "Order seat 16",
        _sell_the_last_ticket,
        watch="All three running servers must store it.",
    ),
)
