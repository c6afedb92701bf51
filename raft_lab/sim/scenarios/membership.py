"""Changes of the configuration, by joint consensus and one server at a time."""

from raft_lab.raft import Server
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.scenarios.director import Director, committed, continued_by, led_by_s1, order_for, starting_point
from raft_lab.sim.scenarios.elections import led
from raft_lab.sim.switches.lesson_04 import SwitchesAtOnce


def two_datacentres(server: type[Server] = Server) -> Cluster:
    """S4 to S6 replace S1 to S3 by joint consensus, without downtime.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = Cluster(3, seed=5, server=server)
    cluster.run_until(leader=True)
    cluster.propose(order_for(cluster, "Ben", 14, otherwise="set x 1"))
    cluster.reconfigure(learners={"S4", "S5", "S6"})
    cluster.run(300)
    cluster.reconfigure(voters={"S4", "S5", "S6"})
    cluster.run_until(lambda c: c._leader_to_ask in ("S4", "S5", "S6"))
    after_the_move = order_for(cluster, "Cleo", 15, otherwise="set x 2")
    cluster.propose(after_the_move)
    cluster.run_until(committed=after_the_move)
    return cluster


def joint_consensus_split(server: type[Server] = Server) -> Cluster:
    """Only S1, S4 and S5 have C_old,new when the network splits, and both sides try to elect a leader.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led_by_s1(3, server)
    cluster.reconfigure(learners={"S4", "S5"}, server="S1")
    director = _half_changed(committed(cluster), {"S1", "S4", "S5"})
    director.elect("S2", "S3", tries=1).lose_all()
    director.attempt("crash", "S1").attempt("restart", "S1").elect("S4", "S1", "S5", tries=1)
    return cluster


def _half_changed(cluster: Cluster, voters: set[str]) -> Director:
    """Send the configuration with these voters to S4 and S5 only, and cut off S2 and S3."""
    cluster.reconfigure(voters=voters, server="S1")
    director = Director(cluster)
    for follower in ("S4", "S5"):
        director.deliver("S1", follower, "AppendEntries")
    director.lose_all()
    cluster.partition({"S1", "S4", "S5"}, {"S2", "S3"})
    return director


def two_changes_at_once(server: type[Server] = Server) -> Cluster:
    """An administrator asks for a second change before the first is committed.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led_by_s1(3, server)
    cluster.reconfigure(learners={"S4"}, server="S1")
    Director(cluster).lose_all().attempt("reconfigure", learners={"S4", "S5"}, server="S1")
    return cluster


def single_server_bug(server: type[Server] = Server) -> Cluster:
    """The bug of single-server changes, as published in July 2015: two leaders, two changes, one lost commit.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = two_changes_meet(server)
    # S1 leads again, elected among the five servers of its configuration, and overwrites the committed change.
    director = Director(cluster).elect("S1", "S4", "S5", tries=4)
    for follower in ("S4", "S5", "S3"):
        director.ask("S1", follower, "AppendEntries", times=4)
    return cluster


def two_changes_meet(server: type[Server] = Server) -> Cluster:
    """S1 has added S5, but only S5 knows. S2 has won the next term, and tried to remove S1. Now S1 has restarted.

    Args:
        server: the class with the servers' handlers.
    """
    director = _only_s5_knows(server)
    # S2 removes S1 with the help of S3.
    director.attempt("reconfigure", remove={"S1"}, single=True, server="S2")
    director.ask("S2", "S3", "AppendEntries", times=4)
    return director.lose_all().attempt("crash", "S1").attempt("restart", "S1").cluster


def _only_s5_knows(server: type[Server]) -> Director:
    """S1 has added S5, but only S5 knows. S2 leads the next term without knowing this change."""
    cluster = led_by_s1(4, server)
    cluster.reconfigure(learners={"S5"}, server="S1")
    director = Director(committed(cluster)).lose_all()
    director.attempt("reconfigure", add={"S5"}, single=True, server="S1")
    director.deliver("S1", "S5", "AppendEntries").lose_all()
    return director.elect("S2", "S3", "S4").lose_all()


def disruptive_server(server: type[Server] = Server) -> Cluster:
    """S4 was removed but does not know it. It hears from no leader, so it starts elections in ever higher terms.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led_by_s1(4, server)
    cluster.cut("S1", "S4")
    cluster.reconfigure(remove={"S4"}, server="S1")
    director = Director(cluster).lose_to("S4")
    cluster.deliver_all()
    director.heartbeat("S1")
    for _ in range(2):
        director.attempt("silence", "S4")
        cluster.timeout("S4")
        for other in ("S1", "S2", "S3"):
            director.deliver("S4", other)
    return cluster


@starting_point
def half_switched(server: type[Server] = SwitchesAtOnce) -> Cluster:
    """S1 changes from three servers to five in one step. Only S1, S4 and S5 know this when the network splits.

    Args:
        server: the class with the servers' handlers. The default changes members without joint consensus.
    """
    director = _half_changed(ready_to_grow(server), {"S1", "S2", "S3", "S4", "S5"})
    return director.attempt("crash", "S1").attempt("restart", "S1").cluster


@starting_point
def half_joint(server: type[Server] = Server) -> Cluster:
    """S1 changes from S1, S2, S3 to S1, S4, S5. Only the new half has C_old,new when the network splits.

    Args:
        server: the class with the servers' handlers from now on. Standard Raft has handled all earlier steps.
    """
    director = _half_changed(ready_to_grow(), {"S1", "S4", "S5"})
    return continued_by(server, director.attempt("crash", "S1").attempt("restart", "S1").cluster)


@starting_point
def ready_to_grow(server: type[Server] = Server) -> Cluster:
    """S1 leads S2 and S3. The learners S4 and S5 have caught up.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led(3, server)
    cluster.reconfigure(learners={"S4", "S5"})
    return Director(committed(cluster)).heartbeat("S1").cluster


@starting_point
def two_single_changes(server: type[Server] = Server) -> Cluster:
    """S1 has added S5 by a single-server change, but only S5 knows. Then S3 and S4 elected S2.

    Args:
        server: the class with the servers' handlers.
    """
    return _only_s5_knows(server).cluster


@starting_point
def before_the_move(server: type[Server] = Server) -> Cluster:
    """S1 leads S2 and S3, and all have applied one command: "set x 1", or in a shop Ben's order for seat 14.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led(3, server)
    return committed(cluster, order_for(cluster, "Ben", 14, otherwise="set x 1"))
