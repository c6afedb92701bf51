"""Search for a history that ends with some logs, or prove that there is none.

Each question gets two searches. The first has `GenerousReigns`: if even that finds nothing, there is no history. The
second has Raft's own rules, and looks for a history that the engine can play. If neither succeeds, the answer is None.
"""

import heapq
import itertools
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from typing import Any, NamedTuple

from raft_lab.sim.given_logs.contradictions import why_impossible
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
from raft_lab.sim.given_logs.terms import Terms, holders

MAX_SERVERS = 9
MAX_ENTRIES = 40  # in one log
MAX_TERM = 200
MAX_WORK = 20_000  # for one search, in victories that it considers. Counting them gives the same answer everywhere.

_WORK_FOR_A_GUESS = 1_000
_ANY_NUMBER = 1_000_000  # of leaders after the last term of the logs
_COMPARISONS_PER_VICTORY = 40  # this many comparisons of two states take about as long as one victory

PartialLogs = Mapping[str, Terms | None]
"""The log of each server, or None if it may be any."""
Leaders = Mapping[int, str]
"""The leaders of some terms."""

_NO_LEADERS: Leaders = {}


class Past(NamedTuple):
    """Whether some logs can occur.

    Attributes:
        is_possible: True if there is a history, False if there is a proof that there is none, and otherwise None.
        history: the history, or an empty list.
    """

    is_possible: bool | None
    history: list[ReignWithLogs]


def known_logs(logs: PartialLogs) -> dict[str, Terms]:
    """Return the logs without the unknown ones."""
    return {name: log for name, log in logs.items() if log is not None}


def is_too_large(logs: PartialLogs) -> bool:
    """Return whether the logs are beyond the limits of the search."""
    known = known_logs(logs).values()
    return len(logs) > MAX_SERVERS or any(len(log) > MAX_ENTRIES or max(log, default=0) > MAX_TERM for log in known)


def past_of(logs: PartialLogs, *, no_ops: bool, leaders: Leaders = _NO_LEADERS) -> Past:
    """Return whether some logs can occur.

    Args:
        logs: the logs.
        no_ops: whether each leader appends an entry. Otherwise, it need not.
        leaders: the servers that must have won some of the terms.
    """
    if why_impossible(known_logs(logs)):
        return Past(is_possible=False, history=[])
    if is_too_large(logs) or (no_ops and _needs_a_lone_loser(logs, leaders)):
        return Past(None, [])
    if _Search(logs, leaders, no_ops=no_ops, is_generous=True).run(MAX_WORK) is False:
        return Past(is_possible=False, history=[])
    for premises, work in (({**_likely_leaders(logs), **leaders}, _WORK_FOR_A_GUESS), (leaders, MAX_WORK)):
        search = _Search(logs, premises, no_ops=no_ops, is_generous=False)
        if search.run(work):
            return Past(is_possible=True, history=search.history())
    return Past(None, [])


def _needs_a_lone_loser(logs: PartialLogs, leaders: Leaders) -> bool:
    """Return whether a cluster's only server has skipped a term. In the engine, it wins each election at once."""
    terms = set(leaders).union(*known_logs(logs).values())
    return len(logs) == 1 and len(terms) < max(terms, default=0)


def _likely_leaders(logs: PartialLogs) -> dict[int, str]:
    """Return the leaders that readers expect: for each term, the first server that has most of its entries."""
    return {term: holders(known_logs(logs), log)[0] for term, log in leaders_logs(logs).items()}


class _Node(NamedTuple):
    """A point in the search.

    Attributes:
        position: how many terms are over, of those that have entries in the logs or a given leader.
        spare_terms: how many hidden leaders can still come before the next of those terms.
        options: the logs that the servers may have.
        last: the latest victory, or None.
    """

    position: int
    spare_terms: int
    options: Options
    last: Victory | None


class _Search:
    """One search. It first tries histories with few hidden leaders, which are those whose entries are all gone.

    All servers begin alike, so the search gives them their names only at the end. Only the given `leaders` have theirs
    from the start, and take the first positions.
    """

    def __init__(self, logs: PartialLogs, leaders: Leaders, *, no_ops: bool, is_generous: bool) -> None:
        self._logs = {name: logs[name] for name in (*leaders.values(), *logs)}
        self._wanted = list(self._logs.values())
        self._named = len(set(leaders.values()))
        self._leaders = {term: list(self._logs).index(name) for term, name in leaders.items()}
        self._no_ops = no_ops
        self._is_generous = is_generous
        known = known_logs(logs).values()
        self._reigns = GenerousReigns(known) if is_generous else Reigns()
        self._leaders_logs = leaders_logs(logs)
        self._terms = sorted({*self._leaders_logs, *leaders})
        self._visited: defaultdict[int, list[tuple[int, list[frozenset[Terms]]]]] = defaultdict(list)
        self._work = 0.0
        self._found: _Node | None = None

    def run(self, max_work: int) -> bool | None:
        """Return whether there is a history, or None if the search takes too long."""
        first = _Node(0, self._terms_before(0), tuple(frozenset({()}) for _ in self._wanted), None)
        order = itertools.count()
        waiting = [(0, 0, 0, next(order), first)]
        seen = set()
        while waiting:
            hidden_leaders, *_, node = heapq.heappop(waiting)
            if node.position == len(self._terms) and len(self._matching(node)) == len(self._wanted):
                self._found = node
                return True
            if self._is_covered(node):
                continue
            for following in self._after(node):
                self._work += 1
                if self._work > max_work:
                    return None
                key = (following.position, following.spare_terms, *self._in_order(following.options, hash))
                if key in seen or self._has_lost_a_log(following):
                    continue
                seen.add(key)
                hidden = hidden_leaders + (following.position == node.position)
                promise = len(self._matching(following))
                heapq.heappush(waiting, (hidden, -following.position, -promise, next(order), following))
        return False

    def history(self) -> list[ReignWithLogs]:
        """Return the history that `run` has found. An unknown log is as short as it can be."""
        assert self._found is not None
        names, final = list(self._logs), {}
        for server, wanted in sorted(self._matching(self._found).items()):
            log = self._wanted[wanted]
            final[names[wanted]] = min(sorted(self._found.options[server]), key=len) if log is None else log
        return history_to(self._found.last, final)

    def _matching(self, node: _Node) -> dict[int, int]:
        """Give as many servers as possible one of the wanted logs, each from its own options. Both are positions."""
        matching: dict[int, int] = {}

        def place(wanted: int, tried: set[int]) -> bool:
            log = self._wanted[wanted]
            for server, options in enumerate(node.options):
                has_fitting_name = server == wanted or min(server, wanted) >= self._named
                if has_fitting_name and server not in tried and (log is None or log in options):
                    tried.add(server)
                    if server not in matching or place(matching[server], tried):
                        matching[server] = wanted
                        return True
            return False

        for wanted in range(len(self._wanted)):
            place(wanted, set())
        return matching

    def _has_lost_a_log(self, node: _Node) -> bool:
        """Return whether no server has an entry any more that is needed later. Its term is over, so it is gone."""
        existing = frozenset().union(*node.options)
        needed = (self._leaders_logs.get(term, ()) for term in self._terms[: node.position])
        return not all(any(log[: len(prefix)] == prefix for log in existing) for prefix in needed)

    def _is_covered(self, node: _Node) -> bool:
        """Return whether the search has been at a point that allows everything that this one does. If not, note it."""
        options = self._in_order(node.options, lambda logs: (min(logs), len(logs)))  # so that similar servers line up
        visited = self._visited[node.position]
        self._work += len(visited) / _COMPARISONS_PER_VICTORY
        for spare_terms, other in visited:
            if spare_terms >= node.spare_terms and all(map(frozenset.issubset, options, other)):
                return True
        visited.append((node.spare_terms, options))
        return False

    def _in_order(self, options: Options, key: Callable[[frozenset[Terms]], Any]) -> list[frozenset[Terms]]:
        """Sort the options of the servers that have no names yet."""
        return [*options[: self._named], *sorted(options[self._named :], key=key)]

    def _terms_before(self, position: int) -> int:
        """Return how many terms there are between the previous term of the logs and the one at this position."""
        if position < len(self._terms):
            return self._terms[position] - self._previous_term(position) - 1
        keeps_its_no_op = self._no_ops and None not in self._wanted  # so the last leader cannot be hidden
        return 0 if keeps_its_no_op else _ANY_NUMBER

    def _previous_term(self, position: int) -> int:
        return self._terms[position - 1] if position else 0

    def _after(self, node: _Node) -> Iterator[_Node]:
        """Yield the points after one more leader: that of the next term in the logs, or a hidden one."""
        position = node.position
        if position < len(self._terms):
            for victory in self._victories_in(self._terms[position], node):
                yield _Node(position + 1, self._terms_before(position + 1), victory.options, victory)
        if node.spare_terms > 1 and isinstance(self._reigns, GenerousReigns):
            options, _ = self._reigns.after_any_leaders(node.options, self._previous_term(position) + 1)
            yield _Node(position, 0, options, None)
        elif node.spare_terms:
            for victory in self._victories_in(node.last.term + 1 if node.last else 1, node):
                yield _Node(position, node.spare_terms - 1, victory.options, victory)

    def _victories_in(self, term: int, node: _Node) -> Iterator[Victory]:
        """Yield the ways to win a term. If the logs have entries of it, they show the winner's log."""
        candidates = [self._leaders[term]] if term in self._leaders else different_servers(node.options, self._named)

        def endings(own: Terms) -> list[Terms]:
            log = self._leaders_logs.get(term)
            if log is None:
                return hidden_endings(term, self._no_ops, own)
            if own != log[: log.index(term)]:
                return []
            return [log, (*log, term)] if self._is_generous else [log]

        return self._reigns.victories(node.last, node.options, term, endings, candidates)


def leaders_logs(logs: PartialLogs) -> dict[int, Terms]:
    """Return for each term in the logs as much of its leader's log as they show."""
    longest: dict[int, Terms] = {}
    for log in known_logs(logs).values():
        for term, length in {term: index for index, term in enumerate(log, start=1)}.items():
            longest[term] = max(longest.get(term, ()), log[:length], key=len)
    return longest
