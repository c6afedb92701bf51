"""An election that decides the fate of an order for seat 14, and the sale that follows it."""

import copy
from collections.abc import Callable
from dataclasses import dataclass

from raft_lab import Cluster, RequestVoteReply
from raft_lab.base.words import counted
from raft_lab.course.pictures.handle import Tone
from raft_lab.course.pictures.log_rows.scene import SEAT, Shot, rows_of, ticket_holders
from raft_lab.raft import Log
from raft_lab.sim import World
from raft_lab.sim.scenarios import Director
from raft_lab.view.payload import Json


@dataclass(frozen=True)
class Scale:
    """What voters compare, laid out from left to right. They refuse a candidate that lies to their left.

    Attributes:
        columns: how many places the scale has.
        column_of: returns the place of a log, from 0.
        sides: the words on the left and on the right of the candidate's line.
        shows_term: whether a log's mark names the term of its last entry.
        shows_length: whether it names the number of entries.
    """

    columns: int
    column_of: Callable[[Log], int]
    sides: tuple[str, str]
    shows_term: bool = True
    shows_length: bool = False


def by_last_term(terms: int) -> Scale:
    """Return the scale for logs whose last entries are from different terms, or are the same entry."""
    return Scale(terms, lambda log: log.last_term - 1, ("older: yes", "newer: no"))


@dataclass(frozen=True)
class Contest:
    """A run in which a candidate has asked all servers for their votes, and a rival has then ordered seat 14.

    Attributes:
        before: the moment whose logs the voters compare.
        run: the whole run.
        candidate: the server that asked.
        votes: each server's answer.
        has_won: whether the candidate became the leader.
        owner: the customer whose order is at stake.
        rival: the other customer.
    """

    before: World
    run: Cluster
    candidate: str
    votes: dict[str, bool]
    has_won: bool
    owner: str
    rival: str

    @property
    def is_sold_twice(self) -> bool:
        """Whether both customers have a ticket in the end."""
        return len(ticket_holders(self.run.world)) > 1

    def shot(self, headline: str, reason: str, scale: Scale | None, **parts: object) -> Shot:
        """Return the logs, the votes and the sale. Without a scale, the voters compare nothing."""
        rows = rows_of(self.before, {self.candidate: "candidate"})
        drawn = {"rows": rows, "ballot": self._ballot(scale), "sale": self._sale()} | parts
        return Shot(headline, reason, drawn, self.before, self.run, self._tone())

    def _tone(self) -> Tone:
        if self.is_sold_twice:
            return "harm"
        return "calm" if self.has_won else "saved"

    def _ballot(self, scale: Scale | None) -> Json:
        ballot = {"candidate": self.candidate, "votes": self.votes}
        if scale is None:
            return ballot | {"remarks": {name: self._remarks(name) for name in self.votes}}
        marks = {
            name: {
                "column": scale.column_of(state.log),
                "term": state.log.last_term if scale.shows_term else 0,
                "length": state.log.last_index if scale.shows_length else 0,
            }
            for name, state in self.before.servers.items()
        }
        drawn = {"columns": scale.columns, "sides": list(scale.sides), "marks": marks}
        return ballot | {"scale": drawn}

    def _remarks(self, voter: str) -> list[str]:
        """Return why a voter that ignores the logs says yes, and which of its entries the winner then erases."""
        if voter == self.candidate:
            return ["votes for itself"]
        kept = list(self.run[voter].log)
        lost = sum(entry not in kept for entry in self.before.servers[voter].log)
        return ["its vote is free", f"loses {counted(lost, 'entry', 'entries')}" if lost else "keeps its log"]

    def _sale(self) -> Json:
        rows = rows_of(self.before, {})
        order = next(entry for row in rows for entry in row["entries"] if entry.get("customer") == self.owner)
        is_kept = any(f"buy {SEAT} {self.owner}" in str(state.log) for state in self.run.world.servers.values())
        tickets = ticket_holders(self.run.world)
        return {"has_won": self.has_won, "order": order, "is_kept": is_kept, "tickets": tickets}


def contest(start: Cluster, candidate: str, *, owner: str, rival: str) -> Contest:
    """Play on from a copy: the leaders restart, the candidate asks for votes, and the rival orders from the winner.

    If the candidate loses, S2 takes over.
    """
    cluster = copy.copy(start)
    director = Director(cluster).lose_all()
    for leader in [name for name in cluster if cluster[name].is_leader]:
        cluster.crash(leader)
        cluster.restart(leader)
    votes = _ask_for_votes(cluster, candidate)
    has_won = cluster[candidate].is_leader
    if not has_won:
        _ask_for_votes(cluster, "S2")
    cluster.deliver_all()
    director.order(rival, SEAT, candidate if has_won else "S2")
    cluster.deliver_all()
    return Contest(start.world, cluster, candidate, votes, has_won, owner, rival)


def _ask_for_votes(cluster: Cluster, candidate: str) -> dict[str, bool]:
    """Hold an election in a term in which nobody has voted yet, and return each server's answer."""
    director = Director(cluster)
    newest_term = max(cluster[name].current_term for name in cluster)
    while cluster[candidate].current_term <= newest_term:
        director.lose_all().attempt("timeout", candidate)
    for voter in cluster:
        director.deliver(candidate, voter, "RequestVote")
    answers = {reply.src: reply.vote_granted for reply in cluster.messages if isinstance(reply, RequestVoteReply)}
    for voter in answers:
        director.deliver(voter, candidate, "RequestVoteReply")
    return {candidate: True} | answers
