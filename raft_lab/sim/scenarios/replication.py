"""Logs that differ and how a leader repairs them, and what a commit waits for.

"The talk" is a talk on Raft and Kubernetes, whose demos are at github.com/mboye/raft-talk. Its figure and the paper's
Figure 7 keep their labels. In all other scenarios, a class that takes orders gets customers' orders; see `order_for`.
"""

from raft_lab.base.values import FrozenMap
from raft_lab.raft import Server
from raft_lab.raft.messages import RequestVote
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.scenarios.director import Director, order_for, starting_point
from raft_lab.sim.switches.switching import with_rules
from raft_lab.sim.timing import Timing

_Entries = list[tuple[int, str]]  # the term and the command of each entry

_OF_THE_TALK = [(1, "Command 1"), (2, "Command 2"), (2, "Command 3")]  # the log of S2 in the figure of the talk


def _terms(*terms: int) -> _Entries:
    """Return a log with entries of these terms. Each command names its index and term."""
    return [(term, f"{index}.{term}") for index, term in enumerate(terms, start=1)]


def _order(server: type[Server], customer: str, seat: int, *, otherwise: str) -> str:
    """Return the command of `order_for`, for the log of a cluster that does not exist yet."""
    return order_for(Cluster(3, server=server), customer, seat, otherwise=otherwise)


def _takes_orders(server: type[Server]) -> bool:
    return _order(server, "Ben", 14, otherwise="no order") != "no order"


def _logs_of_figure_8(server: type[Server]) -> tuple[_Entries, _Entries, _Entries]:
    """Return the log that all servers share, that log with Ben's order of term 2, and with Cleo's of term 3."""
    shared = [(1, _order(server, "Mia", 7, otherwise="first"))]
    with_ben = [*shared, (2, _order(server, "Ben", 14, otherwise="old"))]
    with_cleo = [*shared, (3, _order(server, "Cleo", 14, otherwise="other"))]
    return shared, with_ben, with_cleo


def figure_7(server: type[Server] = Server) -> Cluster:
    """Figure 7 of the paper: L has just become leader of term 8, and its six followers' logs differ from its own.

    Args:
        server: the class with the servers' handlers.

    Example:
        >>> from raft_lab.sim import scenarios
        >>> cluster = scenarios.figure_7()
        >>> cluster.leader, cluster["L"].current_term
        ('L', 8)
    """
    logs = {
        "L": _terms(1, 1, 1, 4, 4, 5, 5, 6, 6, 6),
        "a": _terms(1, 1, 1, 4, 4, 5, 5, 6, 6),
        "b": _terms(1, 1, 1, 4),
        "c": _terms(1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6),
        "d": _terms(1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7),
        "e": _terms(1, 1, 1, 4, 4, 4, 4),
        "f": _terms(1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3),
    }
    return Director(Cluster(list(logs), seed=8, server=server, logs=logs)).elect("L", "a", "b", "e", "f").cluster


def _figure_8_until_c(server: type[Server]) -> Director:
    """Figure 8 (a), (b) and the beginning of (c): S1 leads term 4, and S2 has its entry 2 from term 2.

    S5 is down and has another entry 2, from term 3. Messages carry one entry each.
    """
    server = with_rules(server, "one entry a message")
    if _takes_orders(server):
        shared, with_ben, with_cleo = _logs_of_figure_8(server)
        orders = {"S1": with_ben, "S2": with_ben, "S3": shared, "S4": shared, "S5": with_cleo}
        return Director(Cluster(5, seed=8, server=server, logs=orders)).attempt("crash", "S5").elect("S1", "S2", "S3")
    logs = {name: [(1, "first")] for name in ("S1", "S2", "S3", "S4", "S5")}
    cluster = Cluster(5, seed=8, server=server, logs=logs)
    director = Director(cluster)
    director.elect("S1", "S2", "S3")  # (a) S1 leads term 2; its entry 2 reaches S2
    director.ask("S1", "S2", "AppendEntries", times=2).lose_all()
    cluster.crash("S1")  # (b) S5 leads term 3 with the votes of S3 and S4, and appends another entry 2
    director.elect("S5", "S3", "S4").lose_all()
    cluster.crash("S5")
    cluster.restart("S1")  # (c) S1 leads term 4
    return director.elect("S1", "S2", "S3")


def _replicate(director: Director, index: int, *followers: str) -> None:
    """Let S1 replicate its log up to `index` to these followers, as far as the handlers allow."""
    cluster = director.cluster
    for follower in followers:
        while cluster[follower].log.last_index < index:
            if not cluster["S1"].is_leader or not cluster.messages:
                break
            before = cluster.now
            director.ask("S1", follower, "AppendEntries")
            if cluster.now is before:  # there was nothing to deliver
                break


def figure_8(server: type[Server] = Server) -> Cluster:
    """Figure 8 of the paper, (a) to (d): a majority has stored an entry from an old term, but it is overwritten.

    The two entries are Ben's and Cleo's orders in a `Shop`, and otherwise the leaders' no-ops. Messages carry one each.

    Args:
        server: the class with the servers' handlers.

    Example:
        >>> from raft_lab.sim import scenarios
        >>> from raft_lab import Server, without
        >>> scenarios.figure_8().violations
        []
        >>> step, violation = scenarios.figure_8(without(Server, "current-term commit")).violations[0]
        >>> violation.invariant
        'Commit Rule'
    """
    director = _figure_8_until_c(server)
    cluster = director.cluster
    _replicate(director, 2, "S3", "S2")  # (c) the old entry 2 reaches S3, so a majority has it
    director.lose_all()
    cluster.crash("S1")  # (d) S5 leads term 5 and overwrites entry 2
    cluster.restart("S5")
    director.elect("S5", "S2", "S3", "S4")
    for follower in ("S2", "S3"):
        director.ask("S5", follower, "AppendEntries", times=3)
    return cluster


def figure_8_committed(server: type[Server] = Server) -> Cluster:
    """Figure 8 (e) of the paper: S1 first gets an entry of its own term to a majority, so S5 can no longer win.

    Args:
        server: the class with the servers' handlers.
    """
    director = _figure_8_until_c(server)
    _replicate(director, 3, "S2", "S3")  # entry 3 is S1's no-op of term 4
    director.cluster.restart("S5")
    return director.elect("S5", "S2", "S3", "S4").cluster


def log_conflict(server: type[Server] = Server) -> Cluster:
    """The figure of the talk: S2 has Commands 2 and 3 from term 2, but S1, leading term 3, has Command 2X there.

    Args:
        server: the class with the servers' handlers.
    """
    logs = {"S1": _OF_THE_TALK[:1], "S2": _OF_THE_TALK, "S3": _OF_THE_TALK[:1]}
    cluster = Cluster(3, seed=1, server=server, logs=logs)
    director = Director(cluster).elect("S1", "S3")
    cluster.propose("Command 2X", "S1")
    director.ask("S1", "S2", "AppendEntries", times=4)
    return cluster


def divergent_logs(server: type[Server] = Server) -> Cluster:
    """S1 leads term 4 and replicates its log to S2, which has a conflicting entry, and to S3.

    Args:
        server: the class with the servers' handlers.
    """
    shared = (1, _order(server, "Mia", 7, otherwise="a"))
    of_term_2 = (2, _order(server, "Ben", 14, otherwise="b"))
    of_term_3 = (3, _order(server, "Cleo", 14, otherwise="c"))
    logs = {"S1": [shared, of_term_3], "S2": [shared, of_term_2], "S3": [shared, of_term_3]}
    cluster = Cluster(3, seed=1, server=server, logs=logs)
    director = Director(cluster).elect("S1", "S2", "S3")
    for follower in ("S2", "S3"):
        director.ask("S1", follower, "AppendEntries", times=3)
    cluster.heartbeat("S1")
    director.deliver("S1", "S2")
    return cluster


def late_short_request(server: type[Server] = Server) -> Cluster:
    """S2 has acknowledged two entries, which are committed. Then an old request with only the first arrives again.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = Cluster(3, seed=1, server=server)
    director = Director(cluster).elect("S1", "S2")
    short_request = next(m for m in cluster.messages if (m.src, m.dst) == ("S1", "S2"))  # it has only the no-op
    cluster.duplicate(short_request)
    director.ask("S1", "S2")  # one copy arrives now, and the other stays in flight
    director.order("Ben", 14, "S1", otherwise="set x 1")
    # With other handlers, the next messages may not exist.
    if newer := [m for m in cluster.messages if (m.src, m.dst) == ("S1", "S2") and m != short_request]:
        cluster.deliver(newer[-1])
        director.deliver("S2", "S1")
    if short_request in cluster.world.network:
        cluster.deliver(short_request)
    return cluster


def far_leader(server: type[Server] = Server) -> Cluster:
    """S1 leads from Sydney, so a commit waits 260 ms for London. Then S2 leads from Frankfurt, and 17 ms are enough.

    Args:
        server: the class with the servers' handlers.
    """
    regions = {"S1": "Sydney", "S2": "Frankfurt", "S3": "Frankfurt", "S4": "London", "S5": "London"}
    timing = Timing(election_timeout_us=(1_000_000, 2_000_000), heartbeat_us=100_000, regions=FrozenMap(regions))
    cluster = Cluster(5, seed=1, timing=timing, server=server)
    cluster.timeout("S1")
    cluster.run_until(leader="S1")
    first = order_for(cluster, "Ben", 14, otherwise="set x 1")
    cluster.propose(first, "S1")
    cluster.run_until(committed=first)
    cluster.transfer_leadership("S2")
    cluster.run_until(leader="S2")
    second = order_for(cluster, "Cleo", 15, otherwise="set x 2")
    cluster.propose(second, "S2")
    cluster.run_until(committed=second)
    return cluster


@starting_point
def log_conflict_start(server: type[Server] = Server) -> Cluster:
    """The figure of the talk: S2 has Commands 2 and 3 from term 2, but S1, just elected, has Command 2X from term 3.

    Messages carry one entry at a time, as in the figure.

    Args:
        server: the class with the servers' handlers.
    """
    logs = {"S1": [(1, "Command 1"), (3, "Command 2X")], "S2": _OF_THE_TALK, "S3": _OF_THE_TALK[:1]}
    cluster = Cluster(3, seed=1, server=with_rules(server, "one entry a message"), logs=logs)
    Director(cluster).elect("S1", "S3")
    cluster.drop("S1", "S2", "RequestVote")
    return cluster


@starting_point
def figure_7_start(server: type[Server] = Server) -> Cluster:
    """Figure 7 of the paper: L has just become leader of term 8, and its six followers' logs differ from its own.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = figure_7(server)
    Director(cluster).lose_all()
    cluster.heartbeat("L")
    return cluster


@starting_point
def figure_8_start(server: type[Server] = Server) -> Cluster:
    """Figure 8 of the paper, just after (b): S2 has S1's entry 2 from term 2, and S5 has its own entry 2 from term 3.

    S5 is down, and S1 has just been elected for term 4. The two entries are Ben's and Cleo's orders in a `Shop`, and
    otherwise the leaders' no-ops. Messages carry one each.

    Args:
        server: the class with the servers' handlers.
    """
    return _figure_8_until_c(server).lose_all(lambda m: isinstance(m, RequestVote) or m.dst == "S5").cluster


@starting_point
def figure_8_of_three(server: type[Server] = Server) -> Cluster:
    """Figure 8 with three servers, which is small enough to explore completely.

    S1 leads term 4. Its entry from term 2 is on its way to S2, and S3 has an entry from term 3 in that place.

    Args:
        server: the class with the servers' handlers.
    """
    shared, with_ben, with_cleo = _logs_of_figure_8(server)
    logs = {"S1": with_ben, "S2": shared, "S3": with_cleo}
    cluster = Cluster(3, seed=8, server=with_rules(server, "one entry a message"), logs=logs)
    return Director(cluster).elect("S1", "S2", tries=1).lose_to("S3").ask("S1", "S2", "AppendEntries").cluster


@starting_point
def two_commands_on_their_way(server: type[Server] = Server) -> Cluster:
    """S1 leads five servers. Two commands are on their way to S2, and the first of them to S3.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = Cluster(5, server=server)
    cluster.timeout("S1")
    cluster.deliver_all()
    director = Director(cluster).order("Ben", 14, "S1", otherwise="set x 1")
    with_first_command = next(m for m in cluster.messages if m.dst == "S3")
    director.order("Cleo", 15, "S1", otherwise="set x 2")
    with_both_commands = [m for m in cluster.messages if m.dst == "S2"][-1]
    return director.lose_all(lambda m: m not in (with_first_command, with_both_commands)).cluster
