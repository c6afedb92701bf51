"""Give hints about a user's own Raft: times without a known leader, and errors of the program.

Silence proves nothing, because many programs write only about changes. So a time without a leader counts only from an
election on. Even then, a line that we cannot read may name a leader, so the report says only that none is known.
A hint states what the lines show. It names a cause only as a question.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from raft_lab.base.words import counted, names
from raft_lab.tools.replay.masking import masked
from raft_lab.tools.replay.observation import LoggedRole, Observation
from raft_lab.tools.replay.trouble.collecting import MANY_ELECTIONS
from raft_lab.tools.replay.trouble.lost_majority import lost_majority

_LONG_US = 5_000_000
_SHORTEST_TIMEOUT_US = 100_000  # usual election timeouts are longer
_MAX_ERRORS = 3
_SMALLEST_CLUSTER = 3
_ASK_ABOUT_DEADLOCK = "is there a deadlock, such as a lock that is held during an RPC?"


def pauses(lines: Sequence[Observation]) -> Iterator[str]:
    """Yield the hints, which rest only on states in JSON. The lines are in the order of their times."""
    own_lines = [line for line in lines if line.error or not line.written]
    if not any(line.reported for line in own_lines):
        return
    yield from _errors(lines)
    yield from lost_majority(own_lines)
    outages = list(_outages(own_lines))
    if len(outages) == 1:
        yield f"! {outages[0].description}"
    elif outages:
        yield f"! {max(outages).description} This was the longest of {len(outages)} such times in these logs."


def first_errors(lines: Sequence[Observation]) -> dict[str, Observation]:
    """Return the few errors of the program that get a hint, each with the first line that has it."""
    first_lines: dict[str, Observation] = {}
    for line in sorted(lines, key=lambda line: line.source.line):
        if line.error and len(first_lines) < _MAX_ERRORS:
            first_lines.setdefault(line.error, line)
    return first_lines


def _errors(lines: Sequence[Observation]) -> Iterator[str]:
    """Describe a few errors of the program, each with the first line that has it."""
    by_number = sorted(lines, key=lambda line: line.source.line)
    last_about_raft = {line.source.file: line.source.line for line in by_number if line.reported}
    for error, line in first_errors(lines).items():
        words = masked(error)
        sentence = words if words.endswith((".", "?", "!")) else f"{words}."
        if line.source.line > last_about_raft.get(line.source.file, 0):
            yield f"! {line.source}: {sentence} After that, we recognize no line about Raft in this file."
        else:
            yield f"! {line.source}: {sentence}"


class _Servers:
    """What the lines so far show about the servers.

    Attributes:
        with_logs: the servers whose own lines we have.
        named: all servers that any line names.
        size: how many servers the cluster has at least.
        terms: the term of each server.
        votes: for each term, whom each server voted for.
        commit_index: the highest commit index of any server.
        has_leader: whether there is a leader that most servers accept.
    """

    def __init__(self, lines: Sequence[Observation]) -> None:
        self.with_logs = {line.server for line in lines if line.reported}
        self.named = {line.server for line in lines}
        self.named |= {line.reported.vote for line in lines if line.reported.vote}  # also servers that only get votes
        self.named.update(*(line.reported.members for line in lines if line.reported.members))
        self.named.discard("")  # from lines that are about no server
        self.size = max(len(self.named), *(line.reported.cluster_size or 0 for line in lines))
        self.terms: Counter[str] = Counter()
        self.votes: defaultdict[int, dict[str, str]] = defaultdict(dict)
        self.commit_index = 0
        self.has_leader = False
        self._roles: dict[str, LoggedRole] = {}

    def candidates(self) -> list[str]:
        """Return the servers that are waiting for votes."""
        return [server for server, role in self._roles.items() if role is LoggedRole.CANDIDATE]

    def add(self, line: Observation) -> None:
        """Take the next line."""
        reported, server = line.reported, line.server
        if not reported:
            return
        self._update_role_and_term(line)
        if self._roles.get(server) is LoggedRole.LEADER:
            self._note_leader(server)
        if reported.vote:
            self.votes[self.terms[server]][server] = reported.vote
        self.commit_index = max(self.commit_index, reported.commit_index_or(0))
        self.has_leader = any(map(self._is_accepted_leader, self._roles))

    def _update_role_and_term(self, line: Observation) -> None:
        reported, server = line.reported, line.server
        term = reported.term_or(self.terms[server])
        if reported.restarts or reported.is_down:
            self._roles[server] = LoggedRole.FOLLOWER
        elif reported.role is not None or term != self.terms[server]:
            self._roles[server] = reported.role or LoggedRole.FOLLOWER
        self.terms[server] = term

    def _note_leader(self, leader: str) -> None:
        """Record a leader. Candidates of its term or of older ones have lost, even if they do not say so."""
        for candidate in self.candidates():
            if self.terms[candidate] <= self.terms[leader]:
                self._roles[candidate] = LoggedRole.FOLLOWER

    def _is_accepted_leader(self, server: str) -> bool:
        """Return whether a server leads, and no majority of the servers with logs is in a later term."""
        if self._roles[server] is not LoggedRole.LEADER:
            return False
        in_later_terms = [other for other in self.with_logs if self.terms[other] > self.terms[server]]
        return len(in_later_terms) <= len(self.with_logs) / 2


class _Silence(NamedTuple):
    """A time in which no server reported its state, although `candidate` was waiting for votes."""

    length_us: int
    after: str  # the source of the line before it
    candidate: str


@dataclass(slots=True)
class _LeaderlessTime:
    """A time in which servers asked for votes and nobody led.

    Attributes:
        begin: its first line.
        end: the last line before which a server was still waiting for votes.
        terms: the terms of its elections.
        longest_silence: the longest time between two of its lines.
    """

    begin: Observation
    end: Observation
    terms: set[int] = field(default_factory=set)
    longest_silence: _Silence = field(default=_Silence(0, "", ""))

    @property
    def length_us(self) -> int:
        return _between_us(self.begin, self.end)

    def extend(self, previous: Observation, line: Observation, candidate: str) -> None:
        """Record that a candidate was still waiting between two lines."""
        silence = _Silence(_between_us(previous, line), str(previous.source), candidate)
        self.longest_silence = max(self.longest_silence, silence)
        self.end = line


def _leaderless_times(lines: Sequence[Observation], servers: _Servers) -> Iterator[_LeaderlessTime]:
    """Add each line to `servers`, and yield each time without a leader when it ends."""
    current: _LeaderlessTime | None = None
    previous = lines[0]
    for line in lines:
        # First, the time since the previous line: it counts only if a candidate was waiting all along.
        if current:
            if candidates := servers.candidates():
                current.extend(previous, line, candidates[0])
            elif _between_us(current.end, line) >= _LONG_US:  # there may have been a leader since then
                yield current
                current = None

        # Then the line itself: a leader ends the time, and an election begins or continues it.
        old_commit_index = servers.commit_index
        servers.add(line)
        has_committed = servers.commit_index > old_commit_index  # this proves a leader, even if its log is missing
        if servers.has_leader or has_committed:
            if current:
                yield current
            current = None
        elif line.reported.role is LoggedRole.CANDIDATE:
            current = current or _LeaderlessTime(line, line)
            current.terms.add(servers.terms[line.server])
        previous = line
    if current:
        yield current


class _Outage(NamedTuple):
    """A time without a leader that is worth a report."""

    length_us: int
    description: str


def _outages(lines: Sequence[Observation]) -> Iterator[_Outage]:
    """Yield the times without a leader that were long, had many elections, or made a test fail."""
    servers = _Servers(lines)
    had_leader = any(line.reported.role is LoggedRole.LEADER for line in lines)
    test_failed = any("FAIL" in line.test_marker or "timed out" in line.error for line in lines)
    has_all_logs = len(servers.with_logs) == servers.size
    for time in _leaderless_times(lines, servers):  # `servers` then knows the votes up to the end of this time
        if time.length_us >= _LONG_US or len(time.terms) >= MANY_ELECTIONS:
            yield _Outage(time.length_us, " ".join(_describe(time, servers)))
        elif test_failed and has_all_logs and not had_leader:
            description = f"The test failed, and no leader is known after {time.begin.source}: {_ASK_ABOUT_DEADLOCK}"
            yield _Outage(time.length_us, description)


def _describe(time: _LeaderlessTime, servers: _Servers) -> Iterator[str]:
    """Yield sentences about a time without a leader, and questions about its cause."""
    elections = f"the lines show candidates in {counted(len(time.terms), 'term')}"
    if split_votes := _split_votes(time, servers):
        elections += f", and {split_votes}"
    if time.length_us:
        yield f"No leader is known for {_duration(time.length_us)} after {time.begin.source}: {elections}."
    else:  # the lines have no times
        yield f"No leader is known after {time.begin.source}: {elections}."
    if winner := _winner(time, servers):
        yield winner

    are_elections_hasty = 0 < time.length_us < len(time.terms) * _SHORTEST_TIMEOUT_US
    if len(time.terms) >= MANY_ELECTIONS and are_elections_hasty:
        yield "Is the election timeout shorter than a round trip?"
    silence = time.longest_silence
    if time.begin.reported.is_from_own_program and silence.length_us >= _LONG_US:
        yield (
            f"{silence.candidate} was a candidate, and then these logs show no state for "
            f"{_duration(silence.length_us)} ({silence.after}): {_ASK_ABOUT_DEADLOCK}"
        )
    if without_logs := servers.named - servers.with_logs:
        yield f"No log was recognized for {names(sorted(without_logs))}. A missing log may show a leader."
    elif len(servers.with_logs) < max(servers.size, _SMALLEST_CLUSTER):
        yield "Logs of other servers may show one."


def _winner(time: _LeaderlessTime, servers: _Servers) -> str:
    """Say who got a majority of the votes in this time, if a server did. The votes may not have reached it."""
    for term in sorted(time.terms, reverse=True):
        for candidate, votes in Counter(servers.votes[term].values()).items():
            if 2 * votes > max(servers.size, _SMALLEST_CLUSTER):
                return f"Most of these servers voted for {candidate} in term {term}, so it may have led."
    return ""


def _split_votes(time: _LeaderlessTime, servers: _Servers) -> str:
    """Say how often all servers voted and nobody got a majority, and the most common result, such as 2-2-1."""
    results: Counter[str] = Counter()
    for term in time.terms:
        counts = sorted(Counter(servers.votes[term].values()).values(), reverse=True)  # the votes for each candidate
        if not counts:
            continue  # the lines show no votes in this term
        have_all_voted = sum(counts) == servers.size
        has_winner = counts[0] > servers.size / 2
        if have_all_voted and not has_winner:
            results["-".join(map(str, counts))] += 1
    if not results:
        return ""
    [(most_common, _)] = results.most_common(1)
    if results.total() == len(time.terms):
        return f"the logged votes are split each time ({most_common})"
    return f"the logged votes are split in {counted(results.total(), 'term')} ({most_common})"


def _between_us(earlier: Observation, later: Observation) -> int:
    return later.sort_time_us - earlier.sort_time_us


def _duration(time_us: int) -> str:
    return f"{time_us / 1e6:.0f} s" if time_us >= 2_000_000 else f"{time_us / 1000:.0f} ms"
