"""Two stories that reach the rare steps of Paxos and of flexible quorums."""

from raft_lab import Cluster, Server, Shop, with_rules
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.relatives import _ONE_ENTRY, _all_follow_s1, _announce, _named
from raft_lab.sim.traits import ServerTraits


def half_proposed_again(server: type[Server] = Shop) -> Cluster:
    """A Paxos leader proposes two committed entries again, but crashes when it has sent only the first.

    The second is Ben's order. The followers must keep it, although its term is older than that of the entry before it.
    Otherwise, Cleo gets his seat. In Raft, that leader is never elected.
    """
    cluster = Cluster(3, seed=1, server=with_rules(server, _ONE_ENTRY))
    director = Director(cluster).elect("S1", "S2").lose_to("S3").ask("S1", "S2")
    director.order("Ben", 14, "S1").lose_to("S3").ask("S1", "S2").lose_all()
    for name in ("S1", "S2"):  # they forget which entries are committed
        director.attempt("crash", name).attempt("restart", name)
    _named(director, "Ben has his ticket, and S1 and S2 have restarted")

    director.elect("S3", "S2", tries=1).deliver("S3", "S1", "AppendEntries").deliver("S3", "S2", "AppendEntries")
    _named(director.attempt("crash", "S3").lose_all(), "S3 has campaigned, and has crashed")

    _announce(director.elect("S2", "S1"), "S2")
    director.order("Cleo", 14, "S2")
    return _named(_announce(director, "S2"), "Cleo has ordered the same seat")


def ben_loses_his_seat(server: type[Server], servers: int = 4) -> Cluster:
    """Ben and Cleo order seat 14 from leaders whose quorums overlap as little as the sizes allow.

    If the sizes are unsafe for this class, both get a ticket. If they are safe, only one of them does.
    """
    names = Cluster(servers, server=server).servers
    quorums = ServerTraits(server).quorums
    elect, commit = quorums.votes_needed(names), quorums.copies_needed(names)
    elections_meet_commits = elect + commit > servers
    elections_meet_elections = 2 * elect > servers
    if elections_meet_commits and not elections_meet_elections:
        return _two_elections_at_once(Director(Cluster(servers, seed=1, server=server)), elect, commit)
    return _election_after_a_commit(_all_follow_s1(servers, server), elect, commit)


def _election_after_a_commit(director: Director, elect: int, commit: int) -> Cluster:
    """The first servers store Ben's order, and the last servers elect another leader."""
    cluster = director.cluster
    rival = cluster.servers[-1]
    _sell_to_ben(director, commit)
    director.elect(rival, *cluster.servers[-elect:-1], tries=1).lose_all()
    if not cluster[rival].is_leader:  # a voter had Ben's order, and refused
        _announce(director, "S1").elect("S1", *cluster.servers[1:])
    leader = cluster._leader_to_ask or rival
    _announce(director, leader).order("Cleo", 14, leader)
    return _announce(director, leader).cluster


def _two_elections_at_once(director: Director, elect: int, commit: int) -> Cluster:
    """The first servers elect S1, and the last servers elect a rival. In Raft, both lead term 1."""
    cluster = director.cluster
    rival = cluster.servers[-1]
    director.elect("S1", *cluster.servers[1:elect], tries=1).lose_all()
    director.elect(rival, *cluster.servers[-elect:-1], tries=1).lose_all()
    director.order("Cleo", 14, rival).lose_all()
    _sell_to_ben(director, commit)
    if not cluster[rival].is_leader:  # it has followed S1, but has kept Cleo's order, which has the same term as Ben's
        _announce(director.elect(rival, *cluster.servers[:-1]), rival)
        director.order("Cleo", 14, rival)
    return _announce(director, rival).cluster


def _sell_to_ben(director: Director, copies: int) -> None:
    """Let Ben order from S1, and let only the first servers store his order."""
    director.order("Ben", 14, "S1")
    for follower in director.cluster.servers[1:copies]:
        director.ask("S1", follower, "AppendEntries")
    director.lose_all()
