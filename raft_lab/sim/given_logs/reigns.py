"""What one more leader can do to some logs. The searches in past.py and future.py consist of such steps.

A server handles messages in the order of their terms, so any run can be sorted by term. In each term, one server wins
or none does. The winner appends entries, and each follower keeps its log or gets a prefix of the winner's. Followers
do not affect each other. So a search keeps a set of possible logs for each server, and branches only on the winner,
its log and its voters.
"""

import functools
import math
from collections.abc import Callable, Iterable, Iterator
from itertools import combinations
from typing import NamedTuple

from raft_lab.sim.given_logs.terms import Logs, Terms, end_of, shared_length

Options = tuple[frozenset[Terms], ...]
"""For each server, the logs that it may have. Every combination of them is possible."""


class Victory(NamedTuple):
    """One leader in a search.

    Attributes:
        term: its term.
        leader: its position among the servers.
        log: its log after it has appended all its entries.
        voting: the logs that the servers may have had when it won.
        options: the logs that they may have at the end of its term.
        earlier: the victory before this one, or None.
    """

    term: int
    leader: int
    log: Terms
    voting: Options
    options: Options
    earlier: "Victory | None"


class ReignWithLogs(NamedTuple):
    """One leader in a history, and the logs at the end of its term."""

    term: int
    leader: str
    logs: Logs


class Reigns:
    """Raft's rules for votes and copies, applied to `Options`. Whatever they allow, the engine can play."""

    def __init__(self) -> None:
        self.willing = functools.cache(self._willing)
        self.after_copies = functools.cache(self._after_copies)

    def end_of(self, log: Terms) -> tuple[int, float]:
        """Return what voters compare."""
        return end_of(log)

    def can_overwrite(self, log: Terms, sent: Terms) -> bool:
        """Return whether a follower with this `log` ends with exactly `sent`, if it gets that much of a leader's."""
        return log[: len(sent)] != sent

    def _willing(self, logs: frozenset[Terms], candidate: Terms) -> frozenset[Terms]:
        """Return those of a server's possible logs with which it may vote for a candidate."""
        end = self.end_of(candidate)
        return frozenset(log for log in logs if self.end_of(log) <= end)

    def _after_copies(self, logs: frozenset[Terms], leaders_log: Terms) -> frozenset[Terms]:
        """Return a follower's possible logs after a leader has sent it anything or nothing."""
        prefixes = (leaders_log[:length] for length in range(1, len(leaders_log) + 1))
        return logs | {sent for sent in prefixes if any(self.can_overwrite(log, sent) for log in logs)}

    def victories(
        self,
        earlier: Victory | None,
        options: Options,
        term: int,
        appended: Callable[[Terms], Iterable[Terms]],
        candidates: Iterable[int],
    ) -> Iterator[Victory]:
        """Yield every way to win a term.

        Args:
            earlier: the victory that has led to these options, or None.
            options: the logs that the servers may have.
            term: the term.
            appended: returns the logs that a winner with a given log may end with.
            candidates: the positions of the servers that may win.
        """
        for leader in candidates:
            for before in sorted(options[leader]):
                for log in appended(before):
                    for voting in self._elections(options, leader, before):
                        after = [self.after_copies(logs, log) for logs in voting]
                        after[leader] = frozenset({log})
                        yield Victory(term, leader, log, voting, tuple(after), earlier)

    def _elections(self, options: Options, leader: int, log: Terms) -> Iterator[Options]:
        """Yield what is left of the options if a server wins with this log, for each choice of voters."""
        willing = {server: self.willing(logs, log) for server, logs in enumerate(options) if server != leader}
        certain = [server for server, logs in willing.items() if logs == options[server]]
        possible = [server for server, logs in willing.items() if logs and server not in certain]
        for voters in combinations(possible, max(0, len(options) // 2 - len(certain))):
            voting = [willing[server] if server in voters else logs for server, logs in enumerate(options)]
            voting[leader] = frozenset({log})
            yield tuple(voting)


class GenerousReigns(Reigns):
    """Rules that allow everything that Raft allows, and a little more. What they do not allow is impossible.

    Leaders can append any number of entries that the given logs do not show, in any number of terms. To keep a search
    finite, one such hidden entry stands for all of its term, and one term for all between two terms of the given logs.
    That forgets details, and these rules decide each of them in favour of the run.
    """

    def __init__(self, given: Iterable[Terms]) -> None:
        super().__init__()
        self._shown = {log[:length] for log in given for length in range(len(log) + 1)}

    def end_of(self, log: Terms) -> tuple[int, float]:
        """Let all logs that end with a hidden entry of one term vote for each other."""
        return end_of(log) if log in self._shown else (log[-1], math.inf)

    def can_overwrite(self, log: Terms, sent: Terms) -> bool:
        """Let a hidden entry conflict even with itself, because it may stand for two different ones."""
        return sent not in self._shown or super().can_overwrite(log, sent)

    def after_any_leaders(self, options: Options, term: int) -> tuple[Options, set[Terms]]:
        """Return the options after any number of hidden leaders of this term, and the logs with which they may win.

        This is quick, because it forgets even the order: it adds logs to the options until there is nothing to add.
        """
        winners: set[Terms] = set()
        earlier = None
        while options != earlier:
            earlier = options
            for log in frozenset().union(*options) - winners:
                if sum(bool(self.willing(logs, log)) for logs in options) > len(options) // 2:
                    winners.add(log)
            for winner in winners:
                appended = winner if winner[-1:] == (term,) else (*winner, term)
                options = tuple(self.after_copies(logs, appended) for logs in options)
        return options, winners


def different_servers(options: Options, named: int = 0) -> list[int]:
    """Return the first `named` positions, and of the others only one for each set of options. The rest do the same."""
    return [server for server, logs in enumerate(options) if logs not in options[named:server]]


def hidden_endings(term: int, no_ops: bool, log: Terms) -> list[Terms]:
    """Return the logs that a winner may end with in a term that the given logs do not have."""
    return [(*log, term)] if no_ops else [log, (*log, term)]


def history_to(last: Victory | None, final: Logs) -> list[ReignWithLogs]:
    """Return a history that ends with the `final` logs, which must be among the options after the `last` victory."""
    history = []
    logs = final
    while last is not None:
        history.append(ReignWithLogs(last.term, list(logs)[last.leader], logs))
        earlier_logs = {}
        for position, (name, log) in enumerate(logs.items()):
            options = last.voting[position]
            earlier_logs[name] = min(options) if position == last.leader else _log_before(log, options)
        logs, last = earlier_logs, last.earlier
    return history[::-1]


def _log_before(log: Terms, options: frozenset[Terms]) -> Terms:
    """Return the option from which a follower gets to `log` with the least change."""
    if log in options:
        return log
    sources = sorted(option for option in options if option[: len(log)] != log)
    return max(sources, key=lambda source: (shared_length(source, log), -len(source)))
