"""Votes, terms, and who can become leader."""

from dataclasses import replace

from raft_lab.raft import Server
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.scenarios.director import Director, committed, continued_by, led_by_s1, order_for, starting_point
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.switches.switching import with_rules
from raft_lab.sim.traits import ServerTraits


@starting_point
def voting_criteria(server: type[Server] = Server) -> Cluster:
    """S1 and S2 have Commands 1 to 3, the last from term 2. S3 only has Command 1, from term 1. Who can win?

    S1 led term 2, with the votes of all three. It has restarted since, so nobody leads.

    Args:
        server: the class with the servers' handlers.
    """
    long = [(1, "Command 1"), (1, "Command 2"), (2, "Command 3")]
    world = Cluster(3, server=server, logs={"S1": long, "S2": long, "S3": long[:1]}).world
    for state in world.servers.values():
        world = world.with_state(replace(state, voted_for="S1"))
    return Cluster.at(world)


def split_vote(server: type[Server] = Server) -> Cluster:
    """S1 and S2 have both just started an election for term 1. S3 and S4 have not voted yet.

    Args:
        server: the class with the servers' handlers.

    Example:
        >>> from raft_lab.sim import scenarios
        >>> cluster = scenarios.split_vote()
        >>> [cluster[name].voted_for for name in cluster.servers]
        ['S1', 'S2', None, None]
    """
    cluster = Cluster(4, seed=1, server=server)
    cluster.timeout("S1")
    cluster.timeout("S2")
    return cluster


def two_candidates(server: type[Server] = Server) -> Cluster:
    """S1 and S3 are both candidates in term 1, and both ask S2 for its vote.

    Args:
        server: the class with the servers' handlers.
    """
    return Director(Cluster(3, seed=1, server=server)).elect("S1", "S2", tries=1).elect("S3", "S2", tries=1).cluster


def vote_crash_vote(server: type[Server] = Server) -> Cluster:
    """S2 votes for S1, crashes and restarts. Then S3 asks for its vote in the same term.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = Cluster(3, seed=1, server=server)
    director = Director(cluster)
    cluster.timeout("S1")
    director.write()
    cluster.deliver("S1", "S2")  # if its disk is slow, S2 crashes before the vote is written
    cluster.crash("S2")
    cluster.restart("S2")
    cluster.timeout("S3")
    director.write().deliver("S3", "S2", "RequestVote")
    director.deliver("S2", "S1", "RequestVoteReply").deliver("S2", "S3", "RequestVoteReply")
    return cluster


def unsynced_vote(server: type[Server] = Server) -> Cluster:
    """Writes take time, and S2 crashes after it has voted but before the vote is on its disk.

    Args:
        server: the class with the servers' handlers.
    """
    return vote_crash_vote(with_rules(server, "slow disk"))


def stale_leader(server: type[Server] = Server) -> Cluster:
    """S1 leads five servers in term 1. Then a partition cuts it off from all servers but S2, and no server notices.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = Cluster(5, seed=1, server=server)
    cluster.timeout("S1")
    committed(cluster)
    cluster.partition({"S1", "S2"}, {"S3", "S4", "S5"})
    return cluster


def returning_server(server: type[Server] = Server) -> Cluster:
    """S5 returns after 1.5 seconds alone. Its term has increased, and it lacks what S1 has committed since.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led_by_s1(5, server)
    cluster.partition({"S5"}, {"S1", "S2", "S3", "S4"})
    Director(cluster).order("Ben", 14, "S1", otherwise="set x 1")
    cluster.run(1500)
    cluster.heal()
    return cluster


def old_leader_meets_new_term(server: type[Server] = Server) -> Cluster:
    """S1 leads term 1 and only now learns that S3 has won the election of term 2.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = stale_leader(server)
    Director(cluster).elect("S3", "S4", "S5").lose_all()
    cluster.heal()
    cluster.heartbeat("S1")
    return Director(cluster).ask("S1", "S4").cluster


def committed_without_s3(server: type[Server] = Server) -> Cluster:
    """S1 leads term 1 and has committed a command with S2. S3 knows the leader, but does not have the command.

    Args:
        server: the class with the servers' handlers from now on. Standard Raft has handled all earlier steps.
    """
    cluster = Cluster(3, seed=1, server=_standard_raft_for(server))
    cluster.timeout("S1")
    cluster.deliver_all()
    cluster.propose(_command_for(server, "Ben", 14, otherwise="set x 1"))
    cluster.drop("S1", "S3")
    cluster.deliver_all()
    return continued_by(server, cluster)


def leader_completeness(server: type[Server] = Server) -> Cluster:
    """S3, which lacks a committed command, tries to become leader.

    Args:
        server: the class with the servers' handlers in this election. Standard Raft has handled all earlier steps.
    """
    return Director(committed_without_s3(server)).elect("S3", "S1", "S2").cluster


def longer_but_older(server: type[Server] = Server) -> Cluster:
    """S1 has the longest log, but all of it is from term 1. S2 leads term 3 and has committed later entries with S3.

    Args:
        server: the class with the servers' handlers from now on. Standard Raft has handled all earlier steps.
    """
    orders = (("Mia", 7, "a"), ("Ben", 14, "b"), ("Mia", 8, "c"), ("Ben", 15, "d"), ("Mia", 9, "e"))
    longer = [(1, _command_for(server, name, seat, otherwise=label)) for name, seat, label in orders]
    later = [longer[0], (2, _command_for(server, "Cleo", 14, otherwise="f"))]
    cluster = Cluster(3, seed=1, server=_standard_raft_for(server), logs={"S1": longer, "S2": later, "S3": later})
    cluster.partition({"S1"})
    cluster.timeout("S2")
    cluster.drop("S2", "S1")
    cluster.deliver_all()
    cluster.drop("S2", "S1")
    cluster.heal()
    return continued_by(server, cluster)


def long_old_log_campaigns(server: type[Server] = Server) -> Cluster:
    """S1, which has the longest but oldest log, tries to become leader.

    Args:
        server: the class with the servers' handlers in this election. Standard Raft has handled all earlier steps.
    """
    return Director(longer_but_older(server)).elect("S1", "S2", "S3").cluster


def asymmetric_partition(server: type[Server] = Server) -> Cluster:
    """S1 leads. S3 can send but not receive, so its election timer runs out again and again.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led_by_s1(3, server)
    director = Director(cluster).heartbeat("S1")
    cluster.cut("S1", "S3")
    cluster.cut("S2", "S3")
    for _ in range(3):
        director.attempt("silence", "S3")
        cluster.timeout("S3")
        director.deliver("S3", "S1").deliver("S3", "S2")
    return cluster


def deaf_leader(server: type[Server] = Server) -> Cluster:
    """S1 leads and can send but not receive. Its heartbeats prevent elections, but it cannot commit anything.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led_by_s1(3, server, seed=2)
    director = Director(cluster).heartbeat("S1")
    cluster.cut("S2", "S1")
    cluster.cut("S3", "S1")
    director.attempt("propose", order_for(cluster, "Ben", 14, otherwise="set x 1"), "S1")
    cluster.run(2000)
    return cluster


def quorum_loss(server: type[Server] = Server) -> Cluster:
    """Three of five servers crash, so nothing can be committed until one of them restarts.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = Cluster(5, seed=3, server=server)
    cluster.run_until(leader=True)
    followers = [name for name in cluster.servers if name != cluster._leader_to_ask]
    for name in followers[:3]:
        cluster.crash(name)
    order = order_for(cluster, "Ben", 14, otherwise="set x 1")
    cluster.propose(order)
    cluster.run(400)
    cluster.restart(followers[0])
    cluster.run_until(committed=order)
    return cluster


@starting_point
def led(servers: int = 5, server: type[Server] = Server) -> Cluster:
    """S1 leads term 1, all servers know it, and its first entry, a no-op, is committed everywhere.

    Args:
        servers: how many servers there are.
        server: the class with the servers' handlers.

    Example:
        >>> from raft_lab.sim import scenarios
        >>> scenarios.led(3).leader
        'S1'
    """
    cluster = Cluster(servers, seed=1, server=server)
    cluster.timeout("S1")
    return committed(cluster)


def _standard_raft_for(server: type[Server]) -> type[Server]:
    """Return the class with Raft's own handlers whose states `server` can take over."""
    return Shop if isinstance(server, type) and issubclass(server, Shop) else Server


def _command_for(server: type[Server], customer: str, seat: int, *, otherwise: str) -> str:
    """Return what `order_for` would return for a cluster of this class, without running any of its handlers."""
    if ServerTraits(server).takes_orders:
        otherwise = ""
    return order_for(Cluster(1, server=_standard_raft_for(server)), customer, seat, otherwise=otherwise)
