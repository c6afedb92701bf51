"""Scenes from Ada's shop, in which Ben and Cleo want the same seat.

With a class that is not a `Shop`, the same orders are commands of the standard state machine: "set seat14 Ben".
"""

from raft_lab.raft.server import Server
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.scenarios.director import Director, led_by_s1
from raft_lab.sim.shop.backup import PrimaryAndBackup
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.traits import ServerTraits

_ONE_ENTRY = "one entry a message"


def cable_start(server: type[Server] = PrimaryAndBackup) -> Cluster:
    """S1 is the primary, and S2 its backup. One cable connects them, and nothing has been sold yet.

    Args:
        server: the class with the servers' handlers. The default, `PrimaryAndBackup`, is not Raft.
    """
    return Cluster(2, seed=1, server=server)


def sold_twice(server: type[Server] = PrimaryAndBackup) -> Cluster:
    """The cable is cut. S1 sells seat 14 to Ben. S2 hears nothing, takes over, and sells the same seat to Cleo.

    Args:
        server: the class with the servers' handlers. The default, `PrimaryAndBackup`, is not Raft.
    """
    cluster = cable_start(server)
    director = Director(cluster)
    cluster.partition({"S1"}, {"S2"})
    director.order("Ben", 14, "S1")
    director.lose_all().attempt("timeout", "S2").lose_all()
    director.order("Cleo", 14, "S2")
    return cluster


def two_leaders_one_ticket(server: type[Server] = Shop) -> Cluster:
    """Ben waits at S1, which reaches only S2. On the other side of the partition, S3 has sold seat 14 to Cleo.

    Args:
        server: the class with the servers' handlers.
    """
    director = _cleo_was_faster(server)
    # Both leaders send heartbeats. Those of S1 repeat Ben's order, and cannot cross the partition.
    director.attempt("heartbeat", "S1").ask("S1", "S2").attempt("heartbeat", "S3")
    director.lose_to("S1").lose_to("S2").lose_all(lambda m: m.src == "S1" and m.dst != "S3")
    _let_messages_get_halfway(director.cluster)
    return director.cluster


def healed_partition(server: type[Server] = Shop) -> Cluster:
    """The partition of `two_leaders_one_ticket` has just healed. S1 and S2 still have Ben's order, but not for long.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = _cleo_was_faster(server).cluster
    cluster.heal()
    return cluster


def _cleo_was_faster(server: type[Server]) -> Director:
    """S1 and S2 have Ben's order. S3, S4 and S5 know that Cleo's order is committed. No message is in flight."""
    cluster = led_by_s1(5, server)
    director = Director(cluster)
    cluster.partition({"S1", "S2"}, {"S3", "S4", "S5"})
    director.order("Ben", 14, "S1")
    _settle(director)
    _settle(director.elect("S3", "S4", "S5"))
    director.order("Cleo", 14, "S3")
    _settle(director)
    return _settle(director.attempt("heartbeat", "S3"))


def figure_8_with_orders(server: type[Server] = Shop) -> Cluster:
    """Figure 8 of the paper: Ben's order is on three of five servers, and Cleo's is about to overwrite it on S3.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led_by_s1(5, server)
    director = Director(cluster)
    director.order("Mia", 7, "S1")
    _settle(director).heartbeat("S1")

    # Term 2: S1 leads again, but only S2 gets Ben's order.
    director.attempt("crash", "S1").attempt("restart", "S1").elect("S1", "S2", "S3", "S4", "S5")
    cluster.partition({"S1", "S2"}, {"S3", "S4", "S5"})
    director.order("Ben", 20, "S1")
    _settle(director)

    # Term 3: S5 leads, but only S4 gets Cleo's order.
    director.elect("S5", "S3", "S4")
    cluster.partition({"S1", "S2", "S3"}, {"S4", "S5"})
    director.order("Cleo", 20, "S5")
    _settle(director)

    # Term 4: S1 copies Ben's order to S3, and crashes before it can send the no-op that would commit it.
    _learn_of_later_term(director, "S1")
    _copy_old_entries_only(director)
    director.attempt("crash", "S1").lose_all()
    cluster.heal()

    # Term 5: S5 wins, because its log ends in a later term. S3 refuses its no-op, so it sends the entries before it.
    _learn_of_later_term(director, "S5")
    director.elect("S5", "S2", "S3", "S4").lose_all(lambda m: m.dst != "S3")
    return director.ask("S5", "S3", "AppendEntries").cluster


def _learn_of_later_term(director: Director, leader: str) -> None:
    """Let an old leader send heartbeats, and hear from S3 that its term is over."""
    director.attempt("heartbeat", leader).lose_all(lambda m: m.dst != "S3").ask(leader, "S3")


def _copy_old_entries_only(director: Director) -> None:
    """Let S1 win term 4, and give S3 its entries of term 2. One message with all entries would bring the no-op, too."""
    cluster = director.cluster
    needs_rule = _ONE_ENTRY not in ServerTraits(cluster.world.behaviour).rules_on
    if needs_rule:
        cluster.switch(_ONE_ENTRY, on=True)
    director.elect("S1", "S2", "S3").lose_all(lambda m: m.dst != "S3")
    director.ask("S1", "S3", "AppendEntries", times=3)  # one refusal, and two entries
    if needs_rule:
        cluster.switch(_ONE_ENTRY, on=False)


def moving_house(server: type[Server] = Shop) -> Cluster:
    """The shop moves from S1, S2, S3 to S3, S4, S5. Ben's order is on all old members, but only on one new member.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = Cluster(3, seed=1, server=server)
    director = _settle(Director(cluster).elect("S3", "S1", "S2"))
    _settle(director.attempt("reconfigure", learners={"S4", "S5"}, server="S3"))

    # All five get the joint configuration. It stays in force, because the answers of S4 and S5 are lost.
    director.attempt("reconfigure", voters={"S3", "S4", "S5"}, server="S3")
    director.ask("S3", "S1").ask("S3", "S2").deliver("S3", "S4").deliver("S3", "S5").lose_all()

    director.order("Ben", 14, "S3")
    director.lose_to("S4").ask("S3", "S1").deliver("S3", "S2")
    _let_messages_get_halfway(cluster)
    return director.deliver("S2", "S3").cluster


def _settle(director: Director) -> Director:
    """Deliver all messages that can arrive, and lose the others."""
    director.cluster.deliver_all()
    return director.lose_all()


def _let_messages_get_halfway(cluster: Cluster) -> None:
    """Let half of the time pass until the next thing is due."""
    due = cluster.next_due()
    if due is not None and (whole_ms := (due.at_us - cluster.schedule.now_us) // 2000) > 0:
        cluster.wait(whole_ms)
