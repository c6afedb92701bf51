"""Reads that may be stale, and commands that are sent twice."""

from raft_lab.base.values import FrozenMap
from raft_lab.raft import Server, with_rules
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.scenarios.director import Director, committed, led_by_s1, starting_point
from raft_lab.sim.scenarios.elections import led
from raft_lab.sim.timing import Timing


def stale_read(server: type[Server] = Server) -> Cluster:
    """S3 has replaced S1 as leader and changed x. S1 does not know that yet, and a client reads x from S1.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = old_reign(server)
    cluster.read("S1")
    return Director(cluster).ask("S1", "S2").cluster


def old_reign(server: type[Server] = Server) -> Cluster:
    """S1 leads term 1 in a partition with S2. S3 leads term 2 and has committed a newer value of x.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led_by_s1(5, server)
    cluster.propose("set x old", "S1")
    cluster.deliver_all()
    cluster.partition({"S1", "S2"}, {"S3", "S4", "S5"})
    director = Director(cluster).elect("S3", "S4", "S5")
    cluster.propose("set x new", "S3")
    for follower in ("S4", "S5", "S4", "S5"):  # first S3's no-op, and then the command
        director.ask("S3", follower, "AppendEntries")
    return cluster


def read_of_a_new_leader(server: type[Server] = Server) -> Cluster:
    """A client reads from S2, which has just won an election and does not know yet that its command is committed.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = new_leader(server)
    cluster.read("S2")
    return Director(cluster).ask("S2", "S3").cluster


def new_leader(server: type[Server] = Server) -> Cluster:
    """S2 has just won an election. It has a committed command, but does not know yet that it is committed.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led_by_s1(3, server)
    director = Director(cluster).heartbeat("S1")
    cluster.propose("set x 1", "S1")
    director.ask("S1", "S2", "AppendEntries").lose_all()
    return director.elect("S2", "S3").lose_all().cluster


def duplicate_command(server: type[Server] = Server) -> Cluster:
    """A client gets no answer to "add x 1" and sends it again, but the first one was applied.

    Args:
        server: the class with the servers' handlers.

    Example:
        >>> from raft_lab.sim import scenarios
        >>> scenarios.duplicate_command()["S1"].machine.data
        {'x': '1'}
    """
    cluster = led_by_s1(3, server)
    cluster.propose("hello", "S1", client="alice", seq=0)  # number 0 opens the session
    cluster.propose("add x 1", "S1", client="alice", seq=1)
    cluster.deliver_all()
    cluster.propose("add x 1", "S1", client="alice", seq=1)
    cluster.deliver_all()
    return cluster


def stale_lease_read(server: type[Server] = Server, speed: float = 0.4) -> Cluster:
    """S1's clock is slow, so it still trusts its lease long after the others have elected a new leader.

    Args:
        server: the class with the servers' handlers. The rule "leader stickiness" is turned on in it.
        speed: how fast S1's clock runs, where 1 is the right speed.

    Example:
        >>> from raft_lab.sim import scenarios
        >>> [violation.invariant for step, violation in scenarios.stale_lease_read().violations]
        ['Fresh Reads', 'Lease']
    """
    timing = Timing(speeds=FrozenMap({"S1": speed}))
    cluster = Cluster(3, seed=2, timing=timing, server=with_rules(server, "leader stickiness"))
    director = Director(cluster).elect("S1", "S2", "S3")
    cluster.deliver_all()
    cluster.propose("set x old", "S1")
    cluster.deliver_all()
    cluster.run(100)
    cluster.partition({"S1"})
    cluster.run_until(lambda c: any(c[name].is_leader for name in ("S2", "S3")))
    cluster.propose("set x new", cluster.leader)
    cluster.run_until(committed="set x new")
    director.attempt("read", "S1", how="lease")
    return cluster


@starting_point
def x_is_old(server: type[Server] = Server) -> Cluster:
    """S1 leads five servers, and x is "old" on all of them.

    Args:
        server: the class with the servers' handlers.
    """
    return committed(led(5, server), "set x old")


@starting_point
def deposed(server: type[Server] = Server) -> Cluster:
    """S1 still believes that it is the leader, in a partition with S2. S3 leads term 2 and has set x to "new".

    Args:
        server: the class with the servers' handlers.

    Example:
        >>> from raft_lab.sim import scenarios
        >>> cluster = scenarios.deposed()
        >>> cluster["S1"].machine.data, cluster["S3"].machine.data
        ({'x': 'old'}, {'x': 'new'})
    """
    cluster = x_is_old(server)
    cluster.partition({"S1", "S2"}, {"S3", "S4", "S5"})
    director = Director(cluster).elect("S3", "S4", "S5")
    cluster.deliver_all()
    cluster.propose("set x new", "S3")
    cluster.deliver_all()
    director.lose_all().heartbeat("S3")
    return cluster


@starting_point
def just_elected(server: type[Server] = Server) -> Cluster:
    """S3 has just elected S2, which has "set x 1". S1 had committed it, but S2 cannot know that yet.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = new_leader(server)
    cluster.crash("S1")
    return cluster


@starting_point
def answer_lost(server: type[Server] = Server) -> Cluster:
    """S1 has committed alice's "add x 1", but crashed before it could answer her. S2 leads now.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led(3, server)
    cluster.propose("hello", "S1", client="alice", seq=0)  # number 0 opens the session
    cluster.deliver_all()
    cluster.propose("add x 1", "S1", client="alice", seq=1)
    cluster.deliver_all()
    cluster.crash("S1")
    director = Director(cluster).elect("S2", "S3")
    cluster.deliver_all()
    director.heartbeat("S2")
    return cluster


@starting_point
def accepted_and_gone(server: type[Server] = Server) -> Cluster:
    """S1 leads five servers and is cut off from all the others. No server has noticed yet.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = x_is_old(server)
    cluster.partition({"S1"})
    return cluster


@starting_point
def with_a_session(server: type[Server] = Server) -> Cluster:
    """S1 leads three servers, which have all applied alice's first command, "add x 1".

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led(3, server)
    cluster.propose("hello", "S1", client="alice", seq=0)  # number 0 opens the session
    cluster.propose("add x 1", "S1", client="alice", seq=1)
    return committed(cluster)
