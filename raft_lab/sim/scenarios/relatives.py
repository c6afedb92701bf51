"""Stories for Raft and its relatives. Each plays the same faults, whichever class it gets, so two runs can be compared.

    from raft_lab.sim.scenarios import relatives
    relatives.stale_candidate(Shop), relatives.stale_candidate(PaxosShop)

The key steps have names, which are the same for all classes. With a class that is not a shop, the orders are commands
of the standard state machine: "set seat14 Ben".
"""

from raft_lab.raft import Server
from raft_lab.sim.actions import Drop
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.scenarios.director import Director, led_by_s1, order_for
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.switches.switching import with_rules

_ONE_ENTRY = "one entry a message"
_MS_BETWEEN_ORDERS = 100


def stale_candidate_start(server: type[Server] = Shop) -> Cluster:
    """S1 has sold seat 14 to Ben, and has crashed. S2 has Ben's order, but S3 does not.

    Args:
        server: the class with the servers' handlers.
    """
    director = _all_follow_s1(3, server)
    director.order("Ben", 14, "S1").lose_to("S3").ask("S1", "S2")
    return _named(director.attempt("crash", "S1"), "S1 has sold seat 14, and has crashed")


def stale_candidate(server: type[Server] = Shop) -> Cluster:
    """S3 lacks Ben's committed order, and asks S2 for its vote. Raft refuses. In Paxos, the vote brings the order.

    Args:
        server: the class with the servers' handlers.
    """
    director = Director(stale_candidate_start(server))
    director.attempt("timeout", "S3").write().ask("S3", "S2", "PreVote")
    _named(director.deliver("S3", "S2", "RequestVote"), "S2 answers S3")
    return _named(director.deliver("S2", "S3"), "S3 has the answer")


def rivals(server: type[Server] = Shop) -> Cluster:
    """S1 has Ben's order from term 1, and S3 has Cleo's from term 3 at the same index. No server leads.

    Searches from here reach the mistakes of a new leader in a few actions.

    Args:
        server: the class with the servers' handlers.
    """
    empty = Cluster(3, server=server)
    logs = {"S1": [(1, order_for(empty, "Ben", 14))], "S3": [(3, order_for(empty, "Cleo", 14))]}
    return Cluster(3, server=server, logs=logs)


def figure_8_halfway(server: type[Server] = Shop) -> Cluster:
    """S1 leads again, and has copied Ben's old order to S2, so a majority has it. S3 has a later entry at that index.

    Args:
        server: the class with the servers' handlers.
    """
    director = _all_follow_s1(3, with_rules(server, _ONE_ENTRY))
    director.order("Ben", 14, "S1").lose_all()
    director.elect("S3", "S2").lose_all()
    director.order("Cleo", 14, "S3").lose_all()
    _named(director, "Only S1 has Ben's order, and only S3 has Cleo's")

    _hear_of_later_term(director, "S1")
    _named(director.elect("S1", "S2").lose_to("S3"), "S1 leads again")
    bens_index = 2
    for _ in range(2):  # S2 may refuse the first message, because it lacks the entry before it
        if director.cluster["S2"].log.last_index < bens_index:
            director.ask("S1", "S2", "AppendEntries")
    return _named(director.lose_all(), "A majority has Ben's order")


def figure_8_of_three(server: type[Server] = Shop) -> Cluster:
    """After `figure_8_halfway`, S1 crashes and S3 leads. Raft overwrites Ben's order, and Paxos keeps it.

    Both are right. Raft had not committed the order, so Ben had no ticket. Paxos had committed it.

    Args:
        server: the class with the servers' handlers.
    """
    director = Director(figure_8_halfway(server)).attempt("crash", "S1")
    _hear_of_later_term(director, "S3")
    _named(director.elect("S3", "S2"), "S1 has crashed, and S3 leads")
    cluster = _announce(director, "S3").cluster
    with_last_log = (step for step in cluster.now.path() if step.world.servers["S2"].log == cluster["S2"].log)
    cluster.name("S2 has the log of S3", next(with_last_log))
    return cluster


def one_cut_link(server: type[Server] = Shop, *, orders: int = 20, seed: int = 1) -> Cluster:
    """S1 and the leader S3 cannot reach each other, but both reach S2. Ben and Cleo keep ordering seats.

    In Raft, S1's log falls behind, so S2 wins and stays leader. In Paxos, S1 and S3 keep replacing each other.

    Args:
        server: the class with the servers' handlers.
        orders: how many seats the customers try to order, one every 100 ms. They skip a turn if no server leads.
        seed: chooses the timeouts and latencies.
    """
    cluster = Cluster(3, seed=seed, server=server)
    director = _announce(Director(cluster).elect("S3", "S1", "S2"), "S3")
    cluster.cut("S1", "S3")
    cluster.cut("S3", "S1")
    cluster.name("The link is cut")
    for seat in range(1, orders + 1):
        if cluster.leaders:
            director.order("Ben" if seat % 2 else "Cleo", seat, cluster._leader_to_ask)
        cluster.run(_MS_BETWEEN_ORDERS)
    return _named(director, "The customers have stopped ordering")


def _all_follow_s1(servers: int, server: type[Server]) -> Director:
    """Return a director of servers that have elected S1, and know that its no-op is committed."""
    return Director(led_by_s1(servers, server)).heartbeat("S1")


def _hear_of_later_term(director: Director, leader: str) -> None:
    """Let an old leader send heartbeats, and hear from S2 that its term is over."""
    director.attempt("heartbeat", leader).ask(leader, "S2").lose_all()


def _announce(director: Director, leader: str) -> Director:
    """Let a leader commit its whole log, and tell the others. Lose the messages that cannot arrive."""
    return director.heartbeat(leader).heartbeat(leader).lose_all()


def _named(director: Director, name: str) -> Cluster:
    """Name the latest step that did more than lose a message, and return the cluster. Readers see its sentence."""
    telling = [step for step in director.cluster.now.path() if not isinstance(step.action, Drop)]
    director.cluster.name(name, telling[-1])
    return director.cluster
