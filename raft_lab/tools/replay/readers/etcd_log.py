"""Read etcd's own log, and that of other programs that use its Raft: who started elections, and who led."""

from collections import defaultdict
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from raft_lab.tools.replay.grouping import grouped
from raft_lab.tools.replay.members import is_member_id
from raft_lab.tools.replay.observation import (
    NOTHING,
    Clue,
    LogExtent,
    LoggedRole,
    MessageId,
    Observation,
    ReportedState,
)
from raft_lab.tools.replay.readers.etcd_groups import by_group
from raft_lab.tools.replay.readers.etcd_harmless import HARMLESS
from raft_lab.tools.replay.readers.etcd_lines import EtcdLine, LineKind, parse
from raft_lab.tools.replay.readers.etcd_temporary import without_temporary_etcd
from raft_lab.tools.replay.sorting.joined_files import separate_writers
from raft_lab.tools.replay.sorting.order import by_clock
from raft_lab.tools.replay.symptoms import VOTE_REQUEST, SymptomKind

__all__ = ["HARMLESS", "parse", "read_logs"]

# Names in a `MessageId`. "leads" is no real message: it stands for whatever told a member about the new leader.
_VOTE = "vote"
_REFUSAL = "refusal"
_LEADS = "leads"
_EVERYONE = ""  # the receiver of "leads"

_SENT_BY_LEADERS = ("MsgApp", "MsgHeartbeat", "MsgSnap")
_SAME_TIME_US = 1_000_000  # some logs have whole seconds only
_SAVED_AFTER_US = 10_000_000  # a member that has run for this long in a term has the term on its disk


def read_logs(lines: Sequence[EtcdLine]) -> Iterator[list[Observation]]:
    """Yield what the log of each member says, in order. The parts of a log may come from several files."""
    lines = without_temporary_etcd(lines)
    groups = by_group(lines)
    if len(groups.keys() - {""}) <= 1:
        yield from _read_group(lines)
        return
    for group, in_group in groups.items():
        for log in _read_group(in_group):
            yield [replace(observation, group=group) for observation in log]


def _read_group(lines: Sequence[EtcdLine]) -> Iterator[list[Observation]]:
    lines = separate_writers(lines, lambda line: line.member)
    logs = _logs_by_member(lines)
    heard_of = _what_others_heard(lines)
    victories = {(line.member, line.term) for line in lines if line.parts.get("role") == "leader"}
    logs = {member: _in_written_order(log, member) for member, log in logs.items()}

    def read(member: str, first_run: int = 0, *, is_one_run: bool = False) -> list[Observation]:
        return _MemberLog(member, heard_of[member], victories, first_run, is_one_run=is_one_run).read(logs[member])

    # Only all logs together show to which run a line belongs, so some must be read again.
    drafts = {member: read(member) for member in logs}
    if any(map(_follows_two_leaders_of_one_term, drafts.values())):  # wiped members are then no separate cluster
        yield from (read(member, is_one_run=True) for member in logs)
        return
    ends_us = max(map(_ends_of_runs_us, drafts.values()), key=len, default=[])
    for member, draft in drafts.items():
        first_run = _count_missed_runs(draft, ends_us)
        yield read(member, first_run) if first_run else draft


def _ends_of_runs_us(log: list[Observation]) -> list[int]:
    """Return the time of the last state in each run of a member."""
    return list({line.run: line.sort_time_us for line in log if line.reported}.values())


def _count_missed_runs(log: list[Observation], ends_us: list[int]) -> int:
    """Count the runs of another member that had ended before this log shows its first state."""
    begins_us = next((line.sort_time_us for line in log if line.reported), 0)
    surplus = len(ends_us) - len(_ends_of_runs_us(log))
    return sum(end_us < begins_us for end_us in ends_us[:surplus])


def _follows_two_leaders_of_one_term(log: list[Observation]) -> bool:
    """Return whether a member restarts with its term, and then accepts another leader of that term than before."""
    leader: Observation | None = None
    term_at_start = None
    for line in log:
        if line.reported.restarts:
            term_at_start = line.reported.term
        elif any(message.name == _LEADS for message in (*line.sent, *line.received)):
            if leader and leader.run == line.run and leader.server != line.server:
                has_kept_term = term_at_start == leader.reported.term
                if has_kept_term and line.reported.term == term_at_start:
                    return True
            leader, term_at_start = line, None
    return False


def _logs_by_member(lines: Sequence[EtcdLine]) -> dict[str, list[EtcdLine]]:
    """Sort the lines by their writers. If a line's writer is unknown, the name of its stream is used instead."""
    writers: dict[str, set[str]] = defaultdict(set)
    for line in lines:
        if line.member:
            writers[line.stream].add(line.member)
    only_writer = {stream: members.pop() for stream, members in writers.items() if len(members) == 1}
    return grouped(lines, lambda line: line.member or only_writer.get(line.stream, line.stream))


def _in_written_order(log: list[EtcdLine], writer: str) -> list[EtcdLine]:
    """Return the lines of one member in order, and each only once: saved parts of a log may overlap."""
    distinct = {_identity(line, is_joined=not is_member_id(writer)): line for line in log}
    lines = by_clock(list(distinct.values()), lambda line: line.moment)
    # etcd logs "became follower" just before the start that causes it.
    for index in range(1, len(lines)):
        before, line = lines[index - 1], lines[index]
        is_same_step = before.term == line.term and (line.time_us or 0) - (before.time_us or 0) <= _SAME_TIME_US
        if line.kind is LineKind.STARTS and before.parts.get("role") == "follower" and is_same_step:
            lines[index - 1], lines[index] = line, before
    return lines


def _identity(line: EtcdLine, *, is_joined: bool) -> Hashable:
    """Return what two copies of a line have in common. Members that are shut down together write equal lines."""
    if is_joined and SymptomKind.STOPS in line.symptoms:
        return line.source
    return line.time_us, line.text, tuple(line.symptoms.items())


@dataclass
class _HeardByOthers:
    """What others have heard from a member. This was on its disk: it saves its term and vote before it sends anything.

    Attributes:
        first_heard_us: for each of its terms, when another member first heard of it.
        elections: the terms in which its requests for votes arrived.
    """

    first_heard_us: dict[int, int] = field(default_factory=dict)
    elections: set[int] = field(default_factory=set)

    def add(self, term: int, line: EtcdLine, *, asked_for_votes: bool = False) -> None:
        """Record a line that shows the member in this term."""
        time_us = line.time_us or 0
        self.first_heard_us[term] = min(time_us, self.first_heard_us.get(term, time_us))
        if asked_for_votes:
            self.elections.add(term)


def _what_others_heard(lines: Sequence[EtcdLine]) -> dict[str, _HeardByOthers]:
    """Return, for each member, in which of its terms its messages have reached another member."""
    heard_of: dict[str, _HeardByOthers] = defaultdict(_HeardByOthers)
    for line in lines:
        if line.term is None:
            continue
        match line.kind:
            case LineKind.GOT_ANSWER if line.other != line.member:  # both the request and the answer have arrived
                heard_of[line.member].add(line.term, line, asked_for_votes=True)
                heard_of[line.other].add(line.term, line)
            case LineKind.VOTED:
                heard_of[line.other].add(line.term, line, asked_for_votes=True)
            case LineKind.FOUND_LEADER if line.other != line.member:
                heard_of[line.other].add(line.term, line)
            case LineKind.HEARD_OTHER_TERM:
                is_vote_request = line.parts["message"] == "MsgVote"
                heard_of[line.other].add(int(line.parts["other_term"]), line, asked_for_votes=is_vote_request)
    return heard_of


class _TermChange(NamedTuple):
    """A step in which a member gives up its leader, which led `old_term`. For a pre-vote, both terms are the same."""

    old_term: int
    new_term: int
    time_us: int


_NO_CHANGE = _TermChange(0, 0, 0)


class _MemberLog:
    """Reads the log of one member.

    `victories` has each member and term for which a log says "became leader". With `is_one_run`, a start without data
    does not begin a new run, but a restore still does.
    """

    def __init__(
        self,
        member: str,
        heard_by_others: _HeardByOthers,
        victories: set[tuple[str, int | None]],
        first_run: int,
        *,
        is_one_run: bool,
    ) -> None:
        self._victories = victories
        self._is_one_run = is_one_run
        self._member = member
        self._heard_by_others = heard_by_others
        self._observations: list[Observation] = []
        self._stops: list[EtcdLine] = []
        self._run = first_run  # grows when the member begins again without its data
        self._term = 0
        self._term_began_us = 0
        self._last_change = _NO_CHANGE
        self._higher_reply: EtcdLine | None = None  # the latest reply that raised its term
        self._supposed_leader = ""  # old versions at once call the sender of such a reply their leader
        self._rejected_in: int | None = None  # the last term in which another member refused to vote for it
        self._starts_without_data = False  # whether its log has said so since its last start

    def read(self, lines: list[EtcdLine]) -> list[Observation]:
        """Return what the lines say. They are in the order in which they were written."""
        self._stops = [line for line in lines if SymptomKind.STOPS in line.symptoms]
        for index, line in enumerate(lines):
            if line.kind is LineKind.STARTS:
                self._read_start(line, next_lines=lines[index + 1 : index + 3])
            elif observation := self._read_line(line):
                if line.term is not None and line.term < self._term:
                    # The lines about a restart are missing, or the clock was set back. So this line proves nothing.
                    observation = replace(observation, server=self._member, reported=NOTHING, symptoms={})
                self._observations.append(observation)
            if line.term is not None and line.term > self._term:
                self._enter_term(line.term, line)
        return self._observations

    def _enter_term(self, term: int, line: EtcdLine) -> None:
        self._term = term
        self._term_began_us = line.time_us or 0

    # --- Starts ---

    def _read_start(self, start: EtcdLine, next_lines: list[EtcdLine]) -> None:
        """Read the line in which the member starts, and says which term is on its disk.

        `next_lines` are the two lines after it, which show whether it founds a new cluster.
        """
        assert start.term is not None
        has_run_before = any(
            observation.reported and observation.run == self._run for observation in self._observations
        )
        is_wiped = self._is_one_run and start.term == 0
        begins_new_run = has_run_before and not is_wiped and _begins_new_cluster(start, next_lines)
        symptoms = {SymptomKind.STARTS: Clue()}
        if begins_new_run:
            self._run += 1
        elif start.term < self._term:  # either its disk has lost a term, or the term never reached the disk
            if self._had_saved_term_after(start.term, start):
                symptoms[SymptomKind.BACKWARDS] = Clue()
            else:
                self._forget_terms_after(start.term)
        restarts = has_run_before and not begins_new_run
        observation = self._about(
            self._member, start, ReportedState(term=start.term, restarts=restarts), symptoms=symptoms
        )
        if SymptomKind.BACKWARDS not in symptoms:  # that symptom already says that data was lost
            observation.extent = LogExtent(
                commit_index=int(start.parts["commit"]), last_index=int(start.parts["last_index"])
            )
        self._observations.append(observation)
        self._enter_term(start.term, start)
        self._starts_without_data = False

    def _had_saved_term_after(self, term: int, start: EtcdLine) -> bool:
        """Return whether a later term was certainly on the disk before this start, and not only in a log line."""
        if self._starts_without_data:
            return True  # it has lost its whole disk
        # Only these lines are certainly from before the start. Other lines may be from the new process.
        states = [observation for observation in self._observations if observation.reported]
        stops = [stop for stop in self._stops if states and _is_before(stop, start, earlier=states[-1])]
        ran_until_us = max([state.sort_time_us for state in states] + [stop.time_us or 0 for stop in stops], default=0)
        if ran_until_us - self._term_began_us >= _SAVED_AFTER_US:
            return True
        # Otherwise, another member must have heard of such a term before the start.
        start_us = start.time_us or 0
        first_heard_us = self._heard_by_others.first_heard_us
        lost_terms = range(term + 1, self._term + 1)
        return any(heard_us < start_us for heard_term, heard_us in first_heard_us.items() if heard_term in lost_terms)

    def _forget_terms_after(self, term: int) -> None:
        """Discard what the member logged about later terms. It had not saved them, so they never had an effect."""
        for observation in self._observations:
            if (
                observation.run == self._run
                and observation.server == self._member
                and observation.reported.term_or(0) > term
            ):
                observation.reported = NOTHING

    # --- All other lines ---

    def _read_line(self, line: EtcdLine) -> Observation | None:
        """Return what a line says, or None if it adds nothing to the run."""
        member = self._member
        match line.kind:
            case LineKind.TROUBLE:
                return self._about(server="", line=line, symptoms=line.symptoms)
            case LineKind.HAS_NO_DATA:
                self._starts_without_data = True
                return None
            case LineKind.WAS_REJECTED:
                self._rejected_in = self._term
                return self._about(member, line, symptoms={SymptomKind.LOST: Clue()})
            case LineKind.STARTS_ELECTION:
                return self._about(member, line, symptoms={SymptomKind.TRIES: Clue()})
        assert line.term is not None  # all other kinds of lines name the term
        match line.kind:
            case LineKind.BECAME:
                return self._read_new_role(line, line.term)
            case LineKind.ASKED_FOR_VOTE | LineKind.VOTED | LineKind.REFUSED_VOTE | LineKind.GOT_ANSWER:
                return self._read_voting(line, line.term)
            case LineKind.HEARD_OTHER_TERM if line.parts["message"] in _SENT_BY_LEADERS:
                return self._read_message_from_leader(line)
            case LineKind.HEARD_OTHER_TERM:
                return self._read_other_term(line, line.term)
            case LineKind.FOUND_LEADER:
                return self._read_new_leader(line, line.term)
            case LineKind.LOST_LEADER:
                return self._read_lost_leader(line)
            case LineKind.WAS_ASKED_TO_LEAD:
                return self._read_handover(line, line.term)
        return None

    def _read_new_role(self, line: EtcdLine, term: int) -> Observation:
        member = self._member
        match line.parts["role"]:
            case "leader":
                return self._about(member, line, _leads(term), sent=self._message(_LEADS, member, _EVERYONE, term))
            case "candidate":
                self._last_change = _TermChange(term - 1, term, line.time_us or 0)
                has_saved_vote = term in self._heard_by_others.elections
                reported = ReportedState(term=term, role=LoggedRole.CANDIDATE, vote=member if has_saved_vote else None)
            case "pre-candidate":
                self._last_change = _TermChange(term, term, line.time_us or 0)
                reported = ReportedState(term=term, role=LoggedRole.FOLLOWER, asks_for_votes=True)
            case _:
                reported = ReportedState(term=term, role=LoggedRole.FOLLOWER)
        return self._about(member, line, reported)

    def _read_voting(self, line: EtcdLine, term: int) -> Observation:
        """Read a line in which the member sends or receives a request for a vote, or the answer to one."""
        member, other = self._member, line.other
        if line.kind is LineKind.ASKED_FOR_VOTE:
            return self._about(member, line, sent=self._message(VOTE_REQUEST, member, other, term))
        if line.kind is LineKind.GOT_ANSWER:
            answer = _REFUSAL if line.parts["rejection"] else _VOTE
            return self._about(member, line, received=self._message(answer, other, member, term))

        request = self._message(VOTE_REQUEST, other, member, term)
        if line.kind is LineKind.VOTED:
            vote = self._message(_VOTE, member, other, term)
            return self._about(member, line, ReportedState(term=term, vote=other), received=request, sent=vote)
        refusal = self._message(_REFUSAL, member, other, term)
        symptoms = {SymptomKind.CAMPAIGNS: Clue(other)}
        return self._about(member, line, symptoms=symptoms, received=request, sent=refusal)

    def _read_message_from_leader(self, line: EtcdLine) -> Observation:
        """Read a line about a message from the leader of another term, which may be higher or lower."""
        symptoms = {}
        if line.parts["higher_or_lower"] == "higher":
            symptoms[SymptomKind.OUTBID] = Clue()
        elif line.term == self._rejected_in:
            symptoms[SymptomKind.DISTURBS] = Clue()
        return self._about(line.other, line, _leads(int(line.parts["other_term"])), symptoms=symptoms, is_hearsay=True)

    def _read_other_term(self, line: EtcdLine, own_term: int) -> Observation | None:
        """Read a line about any other message from another term. Only a higher term matters: the member adopts it."""
        if line.parts["higher_or_lower"] != "higher":
            return None

        sender = line.other
        senders_term = int(line.parts["other_term"])
        self._last_change = _TermChange(own_term, senders_term, line.time_us or 0)
        symptoms = {SymptomKind.OUTBID: Clue()}
        if line.parts["message"] in ("MsgAppResp", "MsgHeartbeatResp", "MsgVoteResp"):
            self._higher_reply = line
        if line.parts["message"] == "MsgVote":
            reported = ReportedState(term=senders_term, role=LoggedRole.CANDIDATE, vote=sender)
            return self._about(sender, line, reported, symptoms=symptoms, is_hearsay=True)
        return self._about(sender, line, symptoms=symptoms)

    def _read_new_leader(self, line: EtcdLine, term: int) -> Observation | None:
        reply, has_won = self._higher_reply, (line.other, term) in self._victories
        if reply and (reply.other, int(reply.parts["other_term"])) == (line.other, term) and not has_won:
            self._supposed_leader = line.other
            return None
        self._supposed_leader = ""
        self._last_change = _NO_CHANGE
        news = self._message(_LEADS, line.other, _EVERYONE, term)
        return self._about(line.other, line, _leads(term), received=news, is_hearsay=True)

    def _read_lost_leader(self, line: EtcdLine) -> Observation:
        """Read that the leader is lost. The line names only the term after the loss, not the leader's term.

        If the member has just changed to that term, we know the term before, and so the term in which the leader led.
        """
        leader = line.other
        self._higher_reply = None  # only newer versions lose their leader after such a reply
        if leader == self._supposed_leader:
            return self._about(leader, line, symptoms={SymptomKind.LEADERLESS: Clue()})
        symptoms = {SymptomKind.LEADERLESS: Clue(detail=leader)}
        change = self._last_change
        if change.new_term == line.term and (line.time_us or 0) - change.time_us <= _SAME_TIME_US:
            return self._about(leader, line, _leads(change.old_term), symptoms=symptoms, is_hearsay=True)
        return self._about(leader, line, symptoms=symptoms)

    def _read_handover(self, line: EtcdLine, term: int) -> Observation:
        leader = line.other
        self._last_change = _TermChange(term, term + 1, line.time_us or 0)
        symptoms = {SymptomKind.HANDOVER: Clue(leader)}
        return self._about(leader, line, _leads(term), symptoms=symptoms, is_hearsay=True)

    def _message(self, name: str, sender: str, receiver: str, term: int) -> MessageId:
        return MessageId(name, sender, receiver, term, self._run)

    def _about(
        self,
        server: str,
        line: EtcdLine,
        reported: ReportedState = NOTHING,
        *,
        sent: MessageId | None = None,
        received: MessageId | None = None,
        symptoms: dict[SymptomKind, Clue] | None = None,
        is_hearsay: bool = False,
    ) -> Observation:
        """Return what a line in this member's log shows. `server` is the member whose state it describes, or ""."""
        return Observation(
            server,
            line.source,
            line.time_us,
            reported,
            sent=(sent,) if sent else (),
            received=(received,) if received else (),
            symptoms=symptoms or {},
            is_hearsay=is_hearsay,
            writer=self._member,
            run=self._run,
        )


def _is_before(stop: EtcdLine, start: EtcdLine, earlier: Observation) -> bool:
    """Return whether a shutdown comes before a start, whose line may have whole seconds only."""
    stop_us, start_us = stop.time_us or 0, start.time_us or 0
    if stop_us - stop_us % _SAME_TIME_US == start_us:
        first, last = sorted((earlier.source.line, start.source.line))  # the file may have its newest line first
        return earlier.source.file == stop.source.file == start.source.file and first < stop.source.line < last
    return stop_us < start_us


def _leads(term: int) -> ReportedState:
    return ReportedState(term=term, role=LoggedRole.LEADER)


def _begins_new_cluster(start: EtcdLine, next_lines: list[EtcdLine]) -> bool:
    """Return whether a member starts in a cluster that was just created, or restored from a snapshot."""
    # A restored member is in term 1, and its log has one committed entry for each member.
    peers = start.parts["peers"]
    if start.term == 1 and peers and int(start.parts["commit"]) == len(peers.split(",")):
        return True
    # A founding member has an empty log, and moves to term 1 at once. Lines of one second may have changed places.
    has_empty_log = start.parts["last_index"] == "0"
    return has_empty_log and any(line.term == 1 for line in next_lines)
