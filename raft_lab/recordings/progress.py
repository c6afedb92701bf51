"""Say why nothing happens: times without a leader, and errors of the program.

Silence proves nothing: many programs write only about changes. So a time without a leader begins with an election.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from itertools import islice

from raft_lab.base.words import names
from raft_lab.recordings.seen import Seen
from raft_lab.recordings.tests_in_one_file import line_number

_LONG_US = 5_000_000
_GAP_US = 60_000_000  # candidates of etcd and Consul write more often; if they do not, lines are missing
_MANY = 20  # elections without a leader; a working Raft rarely needs more than three
_SHORT_US = 100_000  # between two elections; usual election timeouts are longer
_ASKING = ("cand", "asks")  # "asks" is for programs that ask for votes before they begin a new term
_DEADLOCK = "is there a deadlock, such as a lock that is held during an RPC?"

ERROR = re.compile(
    r"^(panic: .+|fatal error: .+|WARNING: DATA RACE|thread '.*' panicked at .+"
    r"|(?:Exception in thread \"[^\"]*\" )?(?:\w+\.)*[A-Z]\w*(?:Error|Exception)(?:: .*)?)\s*$"
)
"""What Go, Rust, Python and Java print when a program fails."""


def pauses(seen: Sequence[Seen]) -> Iterator[str]:
    """Yield the reasons why the cluster made no progress. The lines are in the order of their times."""
    yield from _errors(seen)
    if found := [*_without_leader(seen)]:
        more = f" This was the longest of {len(found)} such times." if len(found) > 1 else ""
        yield f"! {max(found)[1]}{more}"


def _errors(seen: Sequence[Seen]) -> Iterator[str]:
    ends = {one.file: line_number(one) for one in sorted(seen, key=line_number) if one.says}
    first = {one.signs["error"]: one for one in sorted(seen, key=line_number, reverse=True) if "error" in one.signs}
    for text, one in islice(reversed(first.items()), 3):
        is_last = line_number(one) > ends.get(one.file, 0)
        end = "" if text.endswith((".", "?", "!")) else "."
        yield f"! {one.source}: {text}{end}" + (" After that, this file says nothing about Raft." if is_last else "")


class _Servers:
    """What the lines so far show about the servers."""

    def __init__(self, seen: Sequence[Seen]) -> None:
        self.writers = {one.server for one in seen if one.says and not one.is_hearsay}
        self.named = {one.server for one in seen if one.says} | {one.says.get("vote") or one.server for one in seen}
        self.named.discard("")
        self.roles: dict[str, str] = {}
        self.terms: Counter[str] = Counter()
        self.votes: defaultdict[int, dict[str, str]] = defaultdict(dict)
        self.commit = 0
        self.leader: str | None = None

    def add(self, one: Seen) -> None:
        says, server = one.says, one.server
        if not says or "leaderless" in one.signs or (one.is_hearsay and server in self.writers):
            return
        if leader := says.get("leader"):
            self.terms[leader] = max(self.terms.values(), default=0)
            self._elect(leader)
        term = says.get("term", self.terms[server])
        if "asks" in says:
            self.roles[server] = "asks"
        elif says.get("restarts") or says.get("is_down"):
            self.roles[server] = "foll"
        elif "role" in says or term != self.terms[server]:
            self.roles[server] = says.get("role", "foll")
        self.terms[server] = term
        if self.roles.get(server) == "lead":
            self._elect(server)
        if vote := says.get("vote"):
            self.votes[term][server] = vote
        self.commit = max(self.commit, says.get("commit", 0))
        self.leader = next(filter(self._leads, self.roles), None)

    def _elect(self, leader: str) -> None:
        """Note a leader. Candidates of its term or older ones have lost, even if they do not say so."""
        lost = {name for name, role in self.roles.items() if role in _ASKING and self.terms[name] <= self.terms[leader]}
        self.roles |= dict.fromkeys(lost, "foll") | {leader: "lead"}

    def _leads(self, server: str) -> bool:
        """Return whether a server leads, and most servers whose logs we have are not looking for another leader."""
        term = self.terms[server]
        left = [name for name in self.writers if self.roles.get(name) == "asks" or self.terms[name] > term]
        return self.roles[server] == "lead" and 2 * len(left) <= len(self.writers)


@dataclass(slots=True)
class _Search:
    """A time without a leader."""

    begin: Seen  # its first line
    end: Seen  # the last line before which a server was still asking for votes
    terms: set[int] = field(default_factory=set)  # those of its elections
    requests: int = 0  # how often servers asked for votes, if the program can do so several times in one term
    # The longest time in which no server wrote anything, the line before it, and who had asked for votes.
    silence: tuple[int, str, str] = (0, "", "")

    @property
    def elections(self) -> int:
        return self.requests or len(self.terms)


def _searches(seen: Sequence[Seen], servers: _Servers) -> Iterator[_Search]:
    """Yield each time in which servers asked for votes and nobody led."""
    search, before = None, seen[0]
    for one in seen:
        asked = [name for name, role in servers.roles.items() if role in _ASKING]
        if search and asked and (_is_own(one) or _us(before, one) < _GAP_US):
            search.silence = max(search.silence, (_us(before, one), before.source, asked[0]))
            search.end = one
        elif search and _us(search.end, one) >= _LONG_US:  # somebody must have led since then, or lines are missing
            yield search
            search = None
        commit = servers.commit
        servers.add(one)
        if servers.leader or servers.commit > commit:  # the leader's own log may be missing
            if search:
                yield search
            search = None
        elif one.says.get("role") == "cand" or "asks" in one.says:
            search = search or _Search(one, one)
            search.terms.add(servers.terms[one.server])
            search.requests += "asks" in one.says
        before = one
    if search:
        yield search


def _without_leader(seen: Sequence[Seen]) -> Iterator[tuple[int, str]]:
    """Yield the length of each long time without a leader, and what happened in it."""
    servers = _Servers(seen)
    has_led = any(one.says.get("role") == "lead" for one in seen)
    has_failed = any("FAIL" in one.signs.get("test", "") or "timed out" in one.signs.get("error", "") for one in seen)
    for search in _searches(seen, servers):
        length_us = _us(search.begin, search.end)
        if length_us >= _LONG_US or search.elections >= _MANY:
            yield length_us, _describe(search, length_us, servers)
        elif has_failed and not has_led and servers.named == servers.writers:
            yield length_us, f"The test failed during an election, and these logs show no leader: {_DEADLOCK}"


def _describe(search: _Search, length_us: int, servers: _Servers) -> str:
    count = search.elections
    span = f" for {_span(length_us)}" if length_us else ""  # lines may have no times
    said = f"These logs show no leader{span} after {search.begin.source}: "
    said += f"{count} election{'s' * (count > 1)}{_split(search, servers)}."
    if count >= _MANY and 0 < length_us < count * _SHORT_US:
        said += " Is the election timeout shorter than a round trip?"
    silent_us, source, candidate = search.silence
    if _is_own(search.begin) and silent_us >= _LONG_US:
        said += f" {candidate} had asked for votes, and then nobody wrote anything for {_span(silent_us)} ({source}):"
        said += f" {_DEADLOCK}"
    if missing := servers.named - servers.writers:
        said += f" The log of {names(sorted(missing))} is missing, and may show a leader."
    elif len(servers.writers) < 3:
        said += " Logs of other servers may show one."
    return said


def _split(search: _Search, servers: _Servers) -> str:
    """Say how the votes were split, if these logs show every vote."""
    shapes: Counter[str] = Counter()
    for term in search.terms:
        votes = Counter(servers.votes[term].values()).most_common()
        if votes and sum(count for _, count in votes) == len(servers.named) >= 2 * votes[0][1]:
            shapes["-".join(str(count) for _, count in votes)] += 1
    times = "each time" if shapes.total() == search.elections else f"in {shapes.total()} of them"
    return f", and the votes were split {times} ({shapes.most_common(1)[0][0]})" if shapes else ""


def _is_own(one: Seen) -> bool:
    """Return whether a line is from somebody's own program, not from etcd or Consul."""
    return "is_down" in one.says


def _us(begin: Seen, end: Seen) -> int:
    return (end.time_us or 0) - (begin.time_us or 0)


def _span(time_us: int) -> str:
    return f"{time_us / 1e6:.0f} s" if time_us >= 2_000_000 else f"{time_us / 1000:.0f} ms"
