"""Why a cluster needs a leader: a price on one server, on three servers without a leader, and on three with one."""

from raft_lab.raft.server import Server
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.copies import Copy


def only_copy(server: type[Server] = Copy) -> Cluster:
    """One server has the only copy of a price. In the next steps, it crashes and restarts without the price.

    Args:
        server: the class with the servers' handlers. The default, `Copy`, is not Raft: it has no leader and no log.
    """
    cluster = Cluster(1, server=server)
    cluster.propose("set price 10", "S1")
    begin = cluster.now
    cluster.crash("S1")
    cluster.restart("S1")
    cluster.goto(begin)
    return cluster


def three_copies(server: type[Server] = Copy) -> Cluster:
    """Two clients have just changed the price at the same time, at two servers. Next, all servers hear of both.

    Args:
        server: the class with the servers' handlers. The default, `Copy`, is not Raft: it has no leader and no log.
    """
    cluster = Cluster(3, seed=1, server=server)
    cluster.propose("set price 10", "S1")
    cluster.step(2)
    cluster.propose("set price 12", "S1")
    cluster.propose("set price 15", "S2")
    begin = cluster.now
    cluster.step(4)
    cluster.goto(begin)
    return cluster


def copies_with_leader(server: type[Server] = Server) -> Cluster:
    """S1 leads. Two clients have just asked it to change the price, and the other servers still have the old one.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = Cluster(3, seed=1790, server=server)  # with this seed, one message brings both changes to S2
    cluster.run_until(leader=True)
    cluster.propose("set price 10")
    cluster.run_until(lambda c: not c.messages and all(state.last_applied == 2 for state in c.world.servers.values()))
    cluster.propose("set price 12")
    cluster.propose("set price 15")
    return cluster
