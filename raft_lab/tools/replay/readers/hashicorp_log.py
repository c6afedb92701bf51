"""Read the log of hashicorp/raft, which Consul, Nomad and Vault use. This works for its versions 0.x and 1.x."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import chain, groupby, pairwise

from raft_lab.tools.replay.observation import NOTHING, Clue, LoggedRole, MessageId, Observation, ReportedState
from raft_lab.tools.replay.readers.hashicorp_aliases import use_host_names
from raft_lab.tools.replay.readers.hashicorp_lines import PROGRAM_EVENTS, HashicorpLine, Reported, parse
from raft_lab.tools.replay.readers.hashicorp_names import Names, Streams
from raft_lab.tools.replay.readers.hashicorp_warnings import HARMLESS, Surroundings
from raft_lab.tools.replay.sorting.joined_files import by_stream, oldest_first, separate_writers
from raft_lab.tools.replay.sorting.order import by_clock
from raft_lab.tools.replay.symptoms import SymptomKind

__all__ = ["HARMLESS", "parse", "read_logs"]

_ELECTION_TIMEOUT_US = 1_000_000  # the minimum in Consul, Nomad and Vault
_MAX_LEAVE_US = 3_000_000
_TEMPORARY_ADDRESS = re.compile(r'storage\.raft: entering \w+ state: \w+="Node at [^\s:]+ \[')  # it has no port
_ABOUT_PRE_VOTES = (Reported.ABOUT_PRE_VOTE, Reported.WINS_PRE_VOTE)
_BEFORE_VICTORY = (Reported.STARTS, Reported.TIMES_OUT, Reported.CAMPAIGNS, Reported.WINS_PRE_VOTE, Reported.WINS)

_Symptoms = dict[SymptomKind, Clue]


def read_logs(lines: Sequence[HashicorpLine]) -> Iterator[list[Observation]]:
    """Yield what each stream says, in order."""
    use_host_names(lines)
    streams = _streams_of_servers(lines)
    names = Names(streams)
    surroundings = Surroundings(streams, names)
    for stream in streams.values():
        log = _HashicorpLog(names, _uses_pre_vote(stream))
        results = []
        for line, is_explained in zip(stream, surroundings.explains(stream), strict=True):
            if surroundings.repeats_a_victory(line):
                continue
            observation = log.observe(line) if is_explained else log.read(line)
            if observation:
                results.append(observation)
        _name_leaders_that_step_down(results)
        yield results


def _name_leaders_that_step_down(log: list[Observation]) -> None:
    """Name the leader in each step-down. The line itself does not, but its writer becomes a follower at once."""
    relevant = (line for line in log if line.reported or SymptomKind.CUT_OFF in line.symptoms)
    for line, next_line in pairwise(relevant):
        follows = next_line.reported.role is LoggedRole.FOLLOWER and not next_line.reported.asks_for_votes
        is_at_once = next_line.sort_time_us - line.sort_time_us < _ELECTION_TIMEOUT_US
        if SymptomKind.CUT_OFF in line.symptoms and follows and is_at_once and next_line.writer == line.writer:
            line.mentioned_leader = line.writer


def _streams_of_servers(lines: Sequence[HashicorpLine]) -> Streams:
    """Return the lines of each stream in order. Leave out agents that run no Raft, such as Nomad's clients."""
    _mark_temporary_rafts(lines)
    streams = by_stream(separate_writers(lines, lambda line: line.own_address, may_move=True))
    in_order = {name: list(_with_victories_last(by_clock(stream))) for name, stream in streams.items()}
    _mark_temporary_rafts(list(chain.from_iterable(in_order.values())))  # its lines may have been in different parts
    return {
        name: stream for name, stream in in_order.items() if any(line.event not in PROGRAM_EVENTS for line in stream)
    }


def _with_victories_last(stream: Sequence[HashicorpLine]) -> Iterator[HashicorpLine]:
    """Among lines with equal times, put a victory after its campaign. A leader must step down before it campaigns."""
    for time_us, group in groupby(stream, key=lambda line: line.time_us):
        lines = list(group)
        victories = [line for line in lines if line.event is Reported.LEADS]
        is_one_election = len(victories) == 1 and len({line.term for line in lines} - {None}) <= 1
        if time_us is not None and is_one_election and len({line.own_address for line in lines} - {""}) <= 1:
            won = lines.index(victories[0])
            has_started = any(line.event is Reported.STARTS for line in lines)  # a server starts as a follower
            before = (*_BEFORE_VICTORY, Reported.FOLLOWS) if has_started else _BEFORE_VICTORY
            last = max((index for index, line in enumerate(lines) if line.event in before), default=0)
            if last > won and all(line.event is not Reported.STEPS_DOWN for line in lines):
                lines.insert(last, lines.pop(won))
        yield from lines


def _mark_temporary_rafts(lines: Sequence[HashicorpLine]) -> None:
    """Make the Raft that Vault runs during its initialization a part of that event. Its end is no crash."""
    since_start: dict[str, list[HashicorpLine]] = {}
    for line in chain.from_iterable(map(oldest_first, by_stream(lines).values())):
        if line.event is Reported.STARTS:
            since_start[line.stream] = [line]
        elif line.event is Reported.INITIALIZES:
            temporary = since_start.pop(line.stream, [])
            if temporary and len(temporary[0].listed) == 1:
                for earlier in temporary:
                    earlier.event = Reported.INITIALIZES
        elif _TEMPORARY_ADDRESS.search(line.text):  # this holds even if the line about the initialization is missing
            line.event = Reported.INITIALIZES
        elif line.stream in since_start and line.event not in PROGRAM_EVENTS:
            since_start[line.stream].append(line)


def _uses_pre_vote(stream: Sequence[HashicorpLine]) -> bool:
    """Return whether a stream mentions pre-votes, or has a candidate that names the same term twice in a row."""
    campaigns = [(line.own_address, line.term) for line in stream if line.event is Reported.CAMPAIGNS]
    repeats_a_term = any(first == second for first, second in pairwise(campaigns))
    return repeats_a_term or any(line.event in _ABOUT_PRE_VOTES for line in stream)


class _HashicorpLog:
    """Reads the lines of one stream in order.

    The line of a new leader does not name its term, and earlier lines may be missing. So the term is taken only from
    lines of the same election: those within one election timeout, in which no other election can begin.
    """

    def __init__(self, names: Names, uses_pre_vote: bool) -> None:
        self._names = names
        self._uses_pre_vote = uses_pre_vote
        self._campaigns: dict[str, HashicorpLine] = {}  # the latest one of each server that names a term
        self._last_with_votes: HashicorpLine | None = None  # lines about votes do not name the candidate
        self._leaders: set[str] = set()  # those of the stream's writers that lead
        self._has_started_since_campaign = False
        self._first_failures: dict[str, HashicorpLine] = {}  # by server, since it last confirmed entries
        self._highest_terms: dict[tuple[str, int], int] = {}  # by server and run
        self._run = 0

    def read(self, line: HashicorpLine) -> Observation | None:
        """Return what a line says, or None if it says nothing that we understand."""
        match line.event:
            case Reported.FOLLOWS:
                return self._read_follower(line)
            case Reported.CAMPAIGNS:
                return self._read_candidate(line)
            case Reported.WINS_PRE_VOTE if line.term and self._names.has_one_writer(line.stream):
                self._last_with_votes = line
                return self.observe(line, ReportedState(term=line.term, role=LoggedRole.CANDIDATE))
            case Reported.GETS_VOTE | Reported.WINS if line.term is not None:
                self._last_with_votes = line
                return None
            case Reported.LEADS:
                return self._read_leader(line)
            case Reported.KEEPS_LEADER | Reported.HEARS_OF_LEADER:
                return replace(self.observe(line), stays_unexplained=True)
        symptoms = self._symptoms_in(line)
        return self.observe(line, symptoms=symptoms) if symptoms else None

    def observe(
        self, line: HashicorpLine, reported: ReportedState = NOTHING, symptoms: _Symptoms | None = None
    ) -> Observation:
        """Return what a line shows. Without a state or symptoms, this says only that the line was understood."""
        writer = self._names.of_writer(line)
        reported = self._without_old_term(writer, reported)
        mentions_leader = line.event in (Reported.KEEPS_LEADER, Reported.HEARS_OF_LEADER)
        return Observation(
            writer if reported else "",
            line.source,
            line.time_us,
            reported,
            symptoms=symptoms or {},
            writer=writer,
            run=self._run,
            writer_label=self._names.label_of_writer(line),
            mentioned_leader=self._names.of_leader(line) if mentions_leader else "",
        )

    def _without_old_term(self, server: str, reported: ReportedState) -> ReportedState:
        """Leave out a state that the server has already left. Log stores do not keep the order of equal times."""
        if reported.term is None:
            return reported
        if reported.term < self._highest_terms.get((server, self._run), 0):
            return replace(reported, term=None, role=None)
        self._highest_terms[server, self._run] = reported.term
        return reported

    # --- Roles ---

    def _read_follower(self, line: HashicorpLine) -> Observation:
        server = self._names.of_writer(line)
        leader = self._names.of_leader(line)
        if leader:
            symptoms = {SymptomKind.LEADS: Clue()}
        elif server in self._leaders:
            symptoms = {SymptomKind.LEADERLESS: Clue(detail=server)}
        else:
            symptoms = {SymptomKind.SETTLES: Clue()}
        self._leaders.discard(server)
        return self.observe(line, ReportedState(role=LoggedRole.FOLLOWER, leader=leader or None), symptoms)

    def _read_candidate(self, line: HashicorpLine) -> Observation:
        server, term = self._names.of_writer(line), line.term
        symptoms = {SymptomKind.TRIES: Clue()}
        self._leaders.discard(server)
        previous = self._campaigns.pop(server, None)
        if term and previous and term < (previous.term or 0):
            if line.time_us is not None and line.time_us == previous.time_us:
                term = None  # the two lines may have changed places
            elif not (line.own_address or self._has_started_since_campaign):
                term = None  # several servers may write to this stream, and JSON does not tell them apart
            else:
                self._run += 1  # it began again without its data, as `consul agent -dev` always does
        if not term:
            return self.observe(line, ReportedState(asks_for_votes=True), symptoms)

        self._campaigns[server] = line
        self._has_started_since_campaign = False
        if self._uses_pre_vote:  # the line names the term that the server will begin if it wins the pre-vote
            return self.observe(
                line, ReportedState(term=term - 1, role=LoggedRole.FOLLOWER, asks_for_votes=True), symptoms
            )
        return self.observe(line, ReportedState(term=term, role=LoggedRole.CANDIDATE, asks_for_votes=True), symptoms)

    def _read_leader(self, line: HashicorpLine) -> Observation:
        """Return that a server leads: in which term, if the recent lines agree on one, and otherwise without a term."""
        server = self._names.of_writer(line)
        earlier_lines = (self._campaigns.get(server), self._last_with_votes)
        terms = {earlier.term for earlier in earlier_lines if earlier and _is_same_election(earlier, line)}
        self._last_with_votes = None
        term = terms.pop() if len(terms) == 1 else None
        self._leaders.add(server)
        if term:
            observation = self.observe(line, ReportedState(term=term, role=LoggedRole.LEADER))
        else:
            observation = self.observe(line, ReportedState(leader=server), {SymptomKind.LEADS: Clue()})
        observation.symptoms[SymptomKind.FOLLOWED] = Clue(server)
        observation.sent = (MessageId("leads", server, term=term or 0, run=self._run),)
        return observation

    # --- Symptoms ---

    def _symptoms_in(self, line: HashicorpLine) -> _Symptoms:
        match line.event:
            case Reported.STARTS:
                self._has_started_since_campaign = True
                self._leaders.discard(self._names.of_writer(line))
                return {SymptomKind.STARTS: Clue()}
            case Reported.LISTS if line.listed:
                return {SymptomKind.CLUSTER: Clue()}
            case Reported.STOPS:
                return {SymptomKind.STOPS: Clue()}
            case Reported.TIMES_OUT | Reported.TRIES_AGAIN:
                return self._symptoms_of_timeout(line)
            case Reported.STEPS_DOWN:
                return {SymptomKind.CUT_OFF: Clue()}
            case Reported.MAY_NOT_VOTE:
                return {SymptomKind.NOT_A_MEMBER: Clue()}
        return self._symptoms_about_peer(line)

    def _symptoms_of_timeout(self, line: HashicorpLine) -> _Symptoms:
        symptoms = {}
        if leader := self._names.of_leader(line):
            symptoms[SymptomKind.LEADERLESS] = Clue(detail=leader)
        return symptoms | {SymptomKind.TIMES_OUT: Clue()}

    def _symptoms_about_peer(self, line: HashicorpLine) -> _Symptoms:
        peer = line.peer
        if peer is None:
            return {}
        server = self._names.of_peer(peer)
        match line.event:
            case Reported.FAILS:
                self._first_failures.setdefault(server, line)
                return {SymptomKind.UNREACHED: Clue(server)}
            case Reported.MISSES:
                return {SymptomKind.UNREACHED: Clue(server)}
            case Reported.REACHES:
                self._first_failures.pop(server, None)
                return {SymptomKind.FOLLOWED: Clue(server)}
            case Reported.REMOVES_PEER:
                return self._symptoms_of_removal(server, line)
        return {}

    def _symptoms_of_removal(self, server: str, line: HashicorpLine) -> _Symptoms:
        """Return that a server is removed, and whether it had failed. One that leaves may miss a few last requests."""
        failure = self._first_failures.pop(server, None)
        if failure is None or 0 < (line.time_us or 0) - (failure.time_us or 0) < _MAX_LEAVE_US:
            return {SymptomKind.GONE: Clue(server)}
        return {SymptomKind.DROPPED: Clue(server), SymptomKind.GONE: Clue(server)}


def _is_same_election(earlier: HashicorpLine, victory: HashicorpLine) -> bool:
    if earlier.time_us is None or victory.time_us is None:
        # Without times, any number of elections may be missing between two lines. But these two always come together.
        return earlier.event is Reported.WINS and earlier.source.line == victory.source.line - 1
    return 0 <= victory.time_us - earlier.time_us < _ELECTION_TIMEOUT_US
