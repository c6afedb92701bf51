"""Find out which entries later leaders can erase. A leader erases whatever it lacks, so this is about who can ever win.

That is more than who can win next: a leader can shorten another server's log, which then votes for a third one.
Everything here assumes that no messages are in flight, that no replaced leader still acts, and that no disk fails.
"""

from collections.abc import Iterator
from functools import partial
from typing import NamedTuple

from raft_lab.sim.given_logs.reigns import (
    GenerousReigns,
    Options,
    Reigns,
    ReignWithLogs,
    Victory,
    different_servers,
    hidden_endings,
    history_to,
)
from raft_lab.sim.given_logs.terms import Logs, Terms, shared_length

MAX_ELECTIONS = 5  # in a run that erases an entry
MAX_VICTORIES = 20_000  # that one search considers


class Takeover(NamedTuple):
    """A run in which the last leader replaces all logs with its own.

    Attributes:
        log: the log with which that leader wins.
        stages: all leaders of the run.
        no_ops: whether each of them appends an entry.
    """

    log: Terms
    stages: list[ReignWithLogs]
    no_ops: bool


def lengths_in_leaders(logs: Logs) -> tuple[dict[str, int], dict[str, int]]:
    """Return how many of each server's entries a future leader has at least, and how many at most.

    Both are proofs, with and without no-ops.
    """
    options = tuple(frozenset({log}) for log in logs.values())
    new_term = max(max(log, default=0) for log in logs.values()) + 1
    _, winners = GenerousReigns(logs.values()).after_any_leaders(options, new_term)
    shared = {name: [shared_length(log, winner) for winner in winners] for name, log in logs.items()}
    return {name: min(shared[name]) for name in logs}, {name: max(shared[name]) for name in logs}


def takeovers(logs: Logs, safe: dict[str, int], term: int, *, no_ops: bool) -> list[Takeover]:
    """Return runs that erase as much as possible, the shorter ones first.

    Args:
        logs: the logs of all servers.
        safe: how many entries of each server are safe. The search ends when it has erased everything else.
        term: the highest term that any server is in.
        no_ops: whether to prefer runs in which each leader appends an entry.
    """
    found: list[Takeover] = []
    kept = {name: len(log) for name, log in logs.items()}
    for with_no_ops in (True, False) if no_ops else (False,):
        for victory in _victories(logs, term, no_ops=with_no_ops):
            if kept == safe:
                return found
            [log] = victory.voting[victory.leader]
            still_kept = {name: min(kept[name], shared_length(own, log)) for name, own in logs.items()}
            if still_kept != kept:
                kept = still_kept
                found.append(Takeover(log, _stages(logs, victory), with_no_ops))
    return found


def _victories(logs: Logs, last_term: int, *, no_ops: bool) -> Iterator[Victory]:
    """Yield the ways to win the next election, then those to win the one after it, and so on."""
    reigns = Reigns()
    frontier: dict[Options, Victory | None] = {tuple(frozenset({log}) for log in logs.values()): None}
    count = 0
    for term in range(last_term + 1, last_term + 1 + MAX_ELECTIONS):
        endings = partial(hidden_endings, term, no_ops)
        following: dict[Options, Victory | None] = {}
        for options, earlier in frontier.items():
            for victory in reigns.victories(earlier, options, term, endings, different_servers(options)):
                count += 1
                if count > MAX_VICTORIES:
                    return
                following.setdefault(victory.options, victory)
                yield victory
        frontier = following


def _stages(logs: Logs, last: Victory) -> list[ReignWithLogs]:
    """Return the run up to the `last` victory, whose leader then appends an entry and sends its log to all."""
    [log] = last.voting[last.leader]
    return history_to(last, dict.fromkeys(logs, (*log, last.term)))
