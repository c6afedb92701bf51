"""Count the requests with which a leader finds the place where a follower's log agrees with its own."""

import functools
from collections.abc import Sequence
from dataclasses import replace
from itertools import product
from typing import NamedTuple

from raft_lab import AppendEntries, AppendEntriesReply, Cluster, RequestVote, RequestVoteReply, Server
from raft_lab.check.compare.situations.situation import make_state
from raft_lab.check.counterexample import played
from raft_lab.course.lessons.replication.checks.repair_picture import Walk, repair_picture
from raft_lab.raft.state import ElectionTimeout, Receive
from raft_lab.sim.actions import Deliver
from raft_lab.sim.choices import Choices
from raft_lab.sim.scenarios import Director

_OWN_TERMS = ("L", "LL", "FL", "LF", "FFL", "LFF", "FLFL", "LFLFF", "FFFFFL")
"""Whose entries follow the common ones, term by term: the leader's or the follower's."""


class Logs(NamedTuple):
    """The terms of the entries in the leader's log and in a follower's, and how many both know to be committed."""

    leader: tuple[int, ...]
    follower: tuple[int, ...]
    committed: int = 0

    def common_length(self) -> int:
        """Return how many entries at the beginning of both logs are the same."""
        shorter = min(len(self.leader), len(self.follower))
        return next((place for place in range(shorter) if self.leader[place] != self.follower[place]), shorter)

    def refusals_allowed(self) -> int:
        """Return how often the follower may refuse a leader that skips a whole term with each refusal."""
        conflicting_terms = len(set(self.follower[self.common_length() :]))
        for_missing_entries = 1 if len(self.follower) < len(self.leader) else 0
        spare = 1
        return conflicting_terms + for_missing_entries + spare

    def resends_needed(self) -> int:
        """Return how many common entries the leader may send again: those of the last term that the logs share."""
        common = self.follower[: self.common_length()]
        return common.count(common[-1]) if common else 0

    def one_by_one(self) -> Walk:
        """Return the requests of a leader that goes back by one entry after each refusal."""
        return Walk(range(len(self.leader) + 1, self.common_length(), -1), is_accepted=True)

    def picture(self, walks: dict[str, Walk]) -> str:
        """Return the HTML of both logs, with these walks and their labels."""
        return repair_picture(self.leader, self.follower, walks)


def _from_digits(leader: str, follower: str) -> Logs:
    return Logs(tuple(map(int, leader)), tuple(map(int, follower)))


L_AND_F = _from_digits("1114455666", "11122233333")  # from the paper's Figure 7, which the reader has just seen
_HANDMADE = (
    L_AND_F,
    _from_digits("12", "1"),
    _from_digits("1113", "1222"),
    _from_digits("113333", "112222"),
    _from_digits("11114", "112233"),
    _from_digits("144444", "1111"),
    _from_digits("1114455666", "1114444"),  # L and e in Figure 7
    _from_digits("111111111111111111114", "11111111"),
    _from_digits("111122223333444455559", "1111222233334444666"),
    _from_digits("111111111111111111114", "11112222222233333333"),
)


@functools.lru_cache(maxsize=4)
def logs_to_repair(seed: int) -> tuple[Logs, ...]:
    """Return the pairs of logs that students know, and then drawn ones of the seeds 0 and `seed`, short ones first."""
    shapes = list(product(_OWN_TERMS, (0, 1, 3), (False, True)))
    drawn = []
    for choices in (Choices("logs", number) for number in sorted({0, seed})):
        drawn += [_drawn_pair(choices, *shape, lengths=range(4, 8)) for shape in shapes]
        drawn += [_drawn_pair(choices, *choices.one_of(shapes), lengths=range(1, 4)) for _ in range(20)]
        drawn += [_drawn_pair(choices, *choices.one_of(shapes), lengths=(1, 2, 40)) for _ in range(8)]
        for own_terms, common_terms in product(("L", "FL"), (0, 1)):
            drawn.append(_drawn_pair(choices, own_terms, common_terms, False, lengths=range(210, 270)))
    return (*_HANDMADE, *sorted(dict.fromkeys(drawn), key=lambda logs: len(logs.leader) + len(logs.follower)))


def _drawn_pair(choices: Choices, own_terms: str, common_terms: int, goes_on: bool, lengths: Sequence[int]) -> Logs:
    """Return logs with a common beginning. After it, the two servers take turns to lead, but reach no other server.

    Args:
        choices: decides the numbers of terms and of entries.
        own_terms: one of `_OWN_TERMS`.
        common_terms: how many terms the common beginning has.
        goes_on: whether the last of these is also the first of `own_terms`.
        lengths: how many entries a term may have.
    """
    term = 0
    common: list[int] = []
    for _ in range(common_terms):
        term += choices.between(1, 3)
        common += [term] * choices.one_of(lengths)
    logs = {"L": list(common), "F": list(common)}
    for number, owner in enumerate(own_terms):
        if number or not (common and goes_on):
            term += choices.between(1, 3)
        logs[owner] += [term] * choices.one_of(lengths)
    leader, follower = logs.values()
    if choices.happens(0.7):  # otherwise, the leader's first request may skip the follower's later terms
        leader += leader[-1:] * (len(follower) - len(leader) + choices.one_of([0, 0, 1, 5]))
    if "F" in own_terms and choices.happens(0.3):  # the follower's last term may also go far beyond the leader's log
        follower += follower[-1:] * len(leader)
    return Logs(tuple(leader), tuple(follower), committed=choices.one_of([0, choices.between(0, min(len(common), 20))]))


def repair(server: type[Server], logs: Logs) -> Walk:
    """Elect S1, and deliver its requests until S2 accepts one, or has refused more than any leader needs."""
    term = max((*logs.leader, *logs.follower), default=0)
    follower = replace(make_state(term, logs.follower, commit=logs.committed), id="S2")
    has_newest_term = logs.leader[-1:] > logs.follower[-1:]  # then it may have committed its whole log with S3
    committed = len(logs.leader) if logs.committed and has_newest_term else logs.committed
    candidate = Server.step(make_state(term, logs.leader, commit=committed), ElectionTimeout()).state
    leader = Server.step(candidate, Receive(RequestVoteReply("S3", "S1", term + 1, vote_granted=True)))
    next_indexes = []
    for _ in range(len(logs.leader) + 1):
        request = next((m for m in leader.messages if isinstance(m, AppendEntries) and m.dst == "S2"), None)
        if request is None:
            break  # the leader has stopped trying
        next_indexes.append(request.prev_log_index + 1)
        answered = server.step(follower, Receive(request))
        follower = answered.state
        reply = next((m for m in answered.messages if isinstance(m, AppendEntriesReply)), None)
        if reply is None or reply.success:
            return Walk(next_indexes, is_accepted=reply is not None)
        leader = server.step(leader.state, Receive(reply))
    return Walk(next_indexes, is_accepted=False)


def run_of_repair(logs: Logs, server: type[Server]) -> Cluster:
    """Return such a repair as a run for the workbench. S3 has the leader's log."""
    term = max((*logs.leader, *logs.follower), default=0)
    terms = {"S1": logs.leader, "S2": logs.follower, "S3": logs.leader}
    states = {name: replace(make_state(term, log, commit=logs.committed), id=name) for name, log in terms.items()}
    world = Cluster(3, server=server).world
    for state in states.values():
        world = world.with_state(state)
    director = Director(Cluster.at(world)).elect("S1", "S3").lose_all(lambda m: isinstance(m, RequestVote))
    cluster = Cluster.at(director.cluster.world)
    for _ in range(2 * len(repair(server, logs).next_indexes)):
        if message := next((m for m in cluster.messages if "S2" in (m.src, m.dst)), None):
            cluster.perform(Deliver(message))
    return played(cluster)


def shortened(server: type[Server], logs: Logs) -> Logs:
    """Leave out one index after another from drawn logs, as long as their repair still wastes something."""
    if logs in _HANDMADE:
        return logs
    for place in reversed(range(max(len(logs.leader), len(logs.follower)))):
        leader, follower = (log[:place] + log[place + 1 :] for log in (logs.leader, logs.follower))
        shorter = Logs(leader, follower, logs.committed - (place < logs.committed))
        if waste_in(repair(server, shorter), shorter):
            logs = shorter
    return logs


def waste_in(walk: Walk, logs: Logs) -> str:
    """Say what takes too many requests or entries. Return '' if nothing does."""
    if not walk.is_accepted:
        return "With your methods, the follower never receives the entries that it is missing."
    if walk.refusals > logs.refusals_allowed():
        return f"It works, but the follower refuses {walk.refusals} requests. {logs.refusals_allowed()} are enough."
    resent = logs.common_length() + 1 - walk.next_indexes[-1]
    if resent > logs.resends_needed():
        return (
            f"It works, but the leader resends {resent} entries that the follower already has. Going back term by term "
            f"would resend at most {logs.resends_needed()}."
        )
    return ""
