"""Play histories and elections in the engine, and take pictures of them."""

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from raft_lab.base.words import counted, inflected, names
from raft_lab.course.problems.plans import Copy, Reign
from raft_lab.course.problems.problem import LogRow, Slide
from raft_lab.raft import Log
from raft_lab.sim import Cluster
from raft_lab.sim.given_logs.terms import Logs, Terms, end_of, entries, indexes, majority_of, shared_length
from raft_lab.sim.scenarios.director import Director

SMALL_STEPS = "one entry a message"  # with this rule, a follower can get any part of a leader's log


class Played(NamedTuple):
    """A cluster at the end of a history, a picture of each reign, and the leader's last log in each term."""

    cluster: Cluster
    slides: tuple[Slide, ...]
    leaders_logs: dict[int, Log]


def terms_in(log: Log) -> Terms:
    """Return the term of each entry."""
    return tuple(entry.term for _, entry in log)


def plain_rows(logs: Logs) -> tuple[LogRow, ...]:
    """Return the logs without notes or highlights."""
    return tuple(LogRow(name, log) for name, log in logs.items())


def _logs_of(cluster: Cluster) -> Logs:
    return {name: terms_in(cluster[name].log) for name in cluster.servers}


def restart(cluster: Cluster, name: str) -> None:
    """Let a server forget its role and its commit index."""
    cluster.crash(name)
    cluster.restart(name)


def play(plan: Sequence[Reign], cluster: Cluster | None = None) -> Played:
    """Play a history. Afterwards, all servers are in the last leader's term, and no messages are in flight.

    Args:
        plan: the history.
        cluster: where to play it, if not in a new cluster. It needs the rule `SMALL_STEPS`.
    """
    if cluster is None:
        cluster = Cluster(len(plan[0].logs), rules=[SMALL_STEPS])
    leaders_logs = {}
    for reign in plan:
        _play_reign(Director(cluster), reign)
        assert _logs_of(cluster) == reign.logs, "the engine must confirm the plan"
        leaders_logs[reign.term] = cluster[reign.leader].log
    return Played(cluster, tuple(map(picture_of, plan)), leaders_logs)


def _play_reign(director: Director, reign: Reign) -> None:
    cluster, leader = director.cluster, reign.leader
    if (
        cluster[leader].commit_index or cluster[leader].is_leader
    ):  # what a leader commits then depends on its own reign alone
        restart(cluster, leader)
    while cluster[leader].current_term < reign.term - 1:
        cluster.timeout(leader)
        director.lose_all()
        if cluster[leader].is_leader:  # a cluster's only server needs no votes
            restart(cluster, leader)
    _campaign(cluster, leader)
    while cluster[leader].log.last_index < len(reign.log):
        cluster.propose(f"set x {cluster[leader].log.last_index}", leader)
    director.lose_all()
    if reign.copies:
        cluster.heartbeat(leader)
    for copy in reign.copies:
        _play_copy(director, reign, copy)
    director.lose_all()


def _play_copy(director: Director, reign: Reign, copy: Copy) -> None:
    for _ in range(2 * len(reign.log)):  # at worst, the leader goes all the way back, and then forward again
        director.deliver(reign.leader, copy.follower)
        if terms_in(director.cluster[copy.follower].log) == reign.logs[copy.follower]:
            break
        director.deliver(copy.follower, reign.leader)
    if not copy.loses_reply:
        director.deliver(copy.follower, reign.leader)


def _campaign(cluster: Cluster, candidate: str) -> None:
    Director(cluster).elect(candidate, *(name for name in cluster.servers if name != candidate), tries=1)


def picture_of(reign: Reign) -> Slide:
    """Return the logs at the end of a reign, with what each server has appended or got."""
    rows = {row.name: row for row in plain_rows(reign.logs)}
    own = (reign.first_index, len(reign.log))
    rows[reign.leader] = LogRow(
        reign.leader, reign.log, leads=True, note=f"appends {entries(*own)}", marked=indexes(*own)
    )
    for name, first, last, _ in reign.copies:
        rows[name] = replace(rows[name], note=f"gets {entries(first, last)}", marked=indexes(first, last))
    reached = names([copy.follower for copy in reign.copies]) or "no other server"
    headline = f"{reign.leader} wins term {reign.term}, and appends {entries(*own)}."
    voters = f"{names(reign.voters)} {inflected(len(reign.voters), 'votes', 'vote')} for it."
    return Slide(tuple(rows.values()), headline, f"{voters} It copies entries to {reached}.")


def election(cluster: Cluster, candidate: str) -> Slide:
    """Let a server ask all others for their votes. Return their answers, beside the logs that they compared."""
    logs = _logs_of(cluster)
    _campaign(cluster, candidate)
    has_won = cluster[candidate].is_leader
    rows = []
    for name, log in logs.items():
        if name in cluster.world.crashed:
            rows.append(LogRow(name, log, note="is down", is_down=True))
        elif name == candidate:
            detail = f"its last term is {log[-1]}" if log else "its log is empty"
            rows.append(LogRow(name, log, leads=has_won, note="votes for itself", detail=detail, sign="yes"))
        elif cluster[name].voted_for == candidate:
            rows.append(LogRow(name, log, note="votes", detail=_compared(log, logs[candidate]), sign="yes"))
        else:
            rows.append(LogRow(name, log, note="refuses", detail=_compared(log, logs[candidate]), sign="no"))
    votes = counted(sum(row.sign == "yes" for row in rows), "vote")
    headline = f"{candidate} wins with {votes}." if has_won else f"{candidate} gets only {votes}."
    return Slide(tuple(rows), headline, f"A majority of {len(logs)} servers is {majority_of(logs)}.")


def _compared(log: Terms, candidates_log: Terms) -> str:
    """Say how a voter's log compares with the candidate's."""
    if not log:
        return "its log is empty"
    if log == candidates_log:
        return "its log is the same"
    candidates_term, _ = end_of(candidates_log)
    if log[-1] < candidates_term:
        return f"its last term, {log[-1]}, is lower"
    if log[-1] > candidates_term:
        return f"its last term, {log[-1]}, is higher"
    return "same last term, shorter log" if len(log) < len(candidates_log) else "same last term, longer log"


def takeover(cluster: Cluster, rival: str) -> tuple[Slide, Slide]:
    """Let a server win and repair all logs. Return its election, and the same picture with deleted entries torn."""
    votes = election(cluster, rival)
    cluster.deliver_all()
    after = _logs_of(cluster)
    rows = []
    for row in votes.rows:
        kept = shared_length(row.log, after[row.name])
        rows.append(replace(row, torn=indexes(kept + 1, len(row.log))))
    return votes, Slide(tuple(rows))
