"""Plan a random history: who leads each term, what it appends, and how far it gets with each follower.

Most histories make dull questions. A plan is far cheaper than a run, so a generator looks through many plans, and the
engine plays only the chosen one; see `runs.py`.
"""

from collections.abc import Iterable
from typing import NamedTuple

from raft_lab.course.problems.dice import Dice
from raft_lab.sim.given_logs.reigns import ReignWithLogs
from raft_lab.sim.given_logs.terms import Logs, Terms, electable, shared_length, voters_for

_FAILED_ELECTION = 0.15
_LOST_REPLY = 0.25


class Copy(NamedTuple):
    """A follower gets the entries from `first` to `last`, one in each message. Its last reply may be lost."""

    follower: str
    first: int
    last: int
    loses_reply: bool

    @property
    def match_index(self) -> int:
        """The last entry that the follower confirms to the leader, or 0."""
        if not self.loses_reply:
            return self.last
        return self.last - 1 if self.last > self.first else 0


class Reign(NamedTuple):
    """What happens under one leader, and the `logs` that it leaves behind."""

    leader: str
    term: int
    voters: list[str]
    copies: list[Copy]
    logs: Logs

    @property
    def log(self) -> Terms:
        """The leader's log at the end."""
        return self.logs[self.leader]

    @property
    def first_index(self) -> int:
        """The index of the leader's first own entry. If it has none, this is beyond its log."""
        return len(self.log) - self.log.count(self.term) + 1


def reigns_of(stages: Iterable[ReignWithLogs], logs: Logs) -> list[Reign]:
    """Return the plan for the `stages` that a search has found. They begin with these `logs`."""
    plan = []
    for term, leader, in_any_order in stages:
        after = {name: in_any_order[name] for name in logs}
        changed = [name for name in logs if name != leader and after[name] != logs[name]]
        copies = [Copy(name, shared_length(logs[name], after[name]) + 1, len(after[name]), False) for name in changed]
        plan.append(Reign(leader, term, voters_for(logs, leader), copies, after))
        logs = after
    return plan


def plan_history(dice: Dice, servers: int, leaders: int, longest: int = 6) -> list[Reign]:
    """Return the reigns of at most this many leaders. No log gets more than `longest` entries."""
    logs: Logs = {f"S{number}": () for number in range(1, servers + 1)}
    plan = []
    leader, term = "", 0
    for _ in range(leaders):
        candidates = [name for name in electable(logs) if name != leader and len(logs[name]) < longest]
        if not candidates:
            break
        leader = dice.choice(candidates)
        term += 2 if dice.happens(_FAILED_ELECTION) else 1
        voters = voters_for(logs, leader)
        appended = (term,) * dice.choice((1, 1, 2, 2, 3))
        log = (logs[leader] + appended)[:longest]
        copies = _plan_copies(dice, logs, leader, log)
        logs = {**logs, leader: log} | {copy.follower: log[: copy.last] for copy in copies}
        plan.append(Reign(leader, term, voters, copies, logs))
    return plan


def _plan_copies(dice: Dice, logs: Logs, leader: str, log: Terms) -> list[Copy]:
    reach = dice.choice((0.15, 0.5, 0.9))  # logs diverge only if some leaders reach hardly any followers
    copies = []
    for name in logs:
        if name != leader and dice.happens(reach):
            first = shared_length(logs[name], log) + 1
            copies.append(Copy(name, first, dice.between(first, len(log)), dice.happens(_LOST_REPLY)))
    return copies
