"""Reads that may be stale, and commands that are sent twice.

In a `Shop`, Ben buys seat 14, Mia asks about it, and Dan repeats an order. The standard state machine works on x.
"""

from raft_lab.base.values import FrozenMap
from raft_lab.raft import Server
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.scenarios.director import Director, committed, led_by_s1, order_for, starting_point
from raft_lab.sim.scenarios.elections import led
from raft_lab.sim.switches.switching import with_rules
from raft_lab.sim.timing import Timing
from raft_lab.sim.traits import ServerTraits


def _first_order(cluster: Cluster) -> str:
    """Return the command that all servers know of."""
    return order_for(cluster, "Cleo", 15, otherwise="set x old")


def _later_order(cluster: Cluster) -> str:
    """Return the command that a stale read misses."""
    return order_for(cluster, "Ben", 14, otherwise="set x new")


def _read(cluster: Cluster, server: str) -> None:
    if cluster.world.is_shop:
        cluster.ask("Mia", 14, server)
    else:
        cluster.read(server)


def _session_of(cluster: Cluster) -> tuple[str, str]:
    """Return the name of a session, and a command of it that does harm if it is applied twice."""
    if cluster.world.is_shop:
        return "Dan", "buy any Dan"
    if ServerTraits(cluster.world.behaviour).takes_orders:
        return "Dan", "add bill +€40"  # the standard state machine has no "buy", and "set" can be repeated safely
    return "alice", "add x 1"


def _open_session(cluster: Cluster) -> None:
    client, _ = _session_of(cluster)
    cluster.propose("hello", "S1", client=client, seq=0)  # number 0 opens the session


def _send_first_command(cluster: Cluster) -> None:
    client, command = _session_of(cluster)
    cluster.propose(command, "S1", client=client, seq=1)


def stale_read(server: type[Server] = Server) -> Cluster:
    """S3 has replaced S1 as leader and committed a command. S1 does not know that yet, and a client reads from S1.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = old_reign(server)
    _read(cluster, "S1")
    return Director(cluster).ask("S1", "S2").cluster


def old_reign(server: type[Server] = Server) -> Cluster:
    """S1 leads term 1 in a partition with S2. S3 leads term 2 and has committed a command that S1 lacks.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led_by_s1(5, server)
    cluster.propose(_first_order(cluster), "S1")
    cluster.deliver_all()
    cluster.partition({"S1", "S2"}, {"S3", "S4", "S5"})
    director = Director(cluster).elect("S3", "S4", "S5")
    cluster.propose(_later_order(cluster), "S3")
    for follower in ("S4", "S5", "S4", "S5"):  # first S3's no-op, and then the command
        director.ask("S3", follower, "AppendEntries")
    return cluster


def read_of_a_new_leader(server: type[Server] = Server) -> Cluster:
    """A client reads from S2, which has just won an election and does not know yet that its command is committed.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = new_leader(server)
    _read(cluster, "S2")
    return Director(cluster).ask("S2", "S3").cluster


def new_leader(server: type[Server] = Server) -> Cluster:
    """S2 has just won an election. It has a committed command, but does not know yet that it is committed.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led_by_s1(3, server)
    director = Director(cluster).heartbeat("S1")
    director.order("Ben", 14, "S1", otherwise="set x 1")
    director.ask("S1", "S2", "AppendEntries").lose_all()
    return director.elect("S2", "S3").lose_all().cluster


def duplicate_command(server: type[Server] = Server) -> Cluster:
    """A client gets no answer to a command and sends it again, but the first one was applied.

    Args:
        server: the class with the servers' handlers.

    Example:
        >>> from raft_lab.sim import scenarios
        >>> scenarios.duplicate_command()["S1"].machine.data
        {'x': '1'}
    """
    cluster = led_by_s1(3, server)
    _open_session(cluster)
    _send_first_command(cluster)
    cluster.deliver_all()
    _send_first_command(cluster)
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
    cluster.propose(_first_order(cluster), "S1")
    cluster.deliver_all()
    cluster.run(100)
    cluster.partition({"S1"})
    cluster.run_until(lambda c: any(c[name].is_leader for name in ("S2", "S3")))
    cluster.propose(_later_order(cluster), cluster._leader_to_ask)
    cluster.run_until(committed=_later_order(cluster))
    if cluster.world.is_shop:
        director.attempt("ask", "Mia", 14, "S1", how="lease")
    else:
        director.attempt("read", "S1", how="lease")
    return cluster


@starting_point
def x_is_old(server: type[Server] = Server) -> Cluster:
    """S1 leads five servers, and x is "old" on all of them. In a shop, they have sold seat 15 to Cleo.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led(5, server)
    return committed(cluster, _first_order(cluster))


@starting_point
def deposed(server: type[Server] = Server) -> Cluster:
    """S1 still believes that it is the leader, in a partition with S2. S3 leads term 2 and has set x to "new".

    In a shop, S3 has sold seat 14 to Ben.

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
    cluster.propose(_later_order(cluster), "S3")
    cluster.deliver_all()
    director.lose_all().heartbeat("S3")
    return cluster


@starting_point
def just_elected(server: type[Server] = Server) -> Cluster:
    """S3 has just elected S2, which has S1's last command. S1 had committed it, but S2 cannot know that yet.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = new_leader(server)
    cluster.crash("S1")
    return cluster


@starting_point
def answer_lost(server: type[Server] = Server) -> Cluster:
    """S1 has committed the first command of a session, and crashed. S2 leads now, and the client may try again.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led(3, server)
    _open_session(cluster)
    cluster.deliver_all()
    _send_first_command(cluster)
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
    """S1 leads three servers, which have all applied the first command of a session.

    That is alice's "add x 1". In a shop, it is Dan's order for any seat.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led(3, server)
    _open_session(cluster)
    _send_first_command(cluster)
    return committed(cluster)
