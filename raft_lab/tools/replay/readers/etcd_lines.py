"""Recognize the lines in etcd's log that say something about elections, in the wording of etcd 3.0 to 3.7."""

import re
from dataclasses import dataclass, field
from enum import Enum, auto

from raft_lab.tools.replay.members import MEMBER_ID, is_member_id
from raft_lab.tools.replay.observation import Clue, LogLine
from raft_lab.tools.replay.readers.symptom_patterns import symptoms_in
from raft_lab.tools.replay.sorting.order import ServerPosition
from raft_lab.tools.replay.symptoms import SymptomKind


class LineKind(Enum):
    """What the member that wrote a line reports in it."""

    BECAME = auto()
    ASKED_FOR_VOTE = auto()
    VOTED = auto()
    GOT_ANSWER = auto()
    FOUND_LEADER = auto()
    LOST_LEADER = auto()
    HEARD_OTHER_TERM = auto()
    REFUSED_VOTE = auto()
    STARTS = auto()
    HAS_NO_DATA = auto()
    WAS_REJECTED = auto()
    STARTS_ELECTION = auto()
    WAS_ASKED_TO_LEAD = auto()
    CLOSED = auto()  # it shows where the lines of a temporary etcd end
    TROUBLE = auto()  # nothing about elections, but symptoms


# The id of the member that wrote the line. Members of etcd have long ids. Other programs that use its Raft often choose
# 1, 2 and 3, and such short ids count only at the beginning of a message.
_MEMBER = (
    r'(?:\b(?=[0-9a-f]{6,16}\b)|^|(?<=\| )|(?<=INFO: )|(?<=raft\.node: )|(?<=newRaft )|(?<=msg="))'
    r"(?P<member>[0-9a-f]{1,16})\b"
)
_OTHER = r"\b(?P<other>[0-9a-f]{1,16})\b"  # the id of a second member
_TERM = r"(?P<term>\d+)"  # the term of the member that wrote the line

# If several patterns match a line, the first one counts.
_WORDINGS = {
    LineKind.BECAME: rf"{_MEMBER} became (?P<role>pre-candidate|candidate|follower|leader) at term {_TERM}",
    LineKind.ASKED_FOR_VOTE: rf"{_MEMBER} (?:\[.*\] )?sent (?:MsgVote|vote) request to {_OTHER} .*at term {_TERM}",
    LineKind.VOTED: rf"{_MEMBER} \[.*\] (?:cast MsgVote|voted) for {_OTHER} .*at term {_TERM}",
    LineKind.GOT_ANSWER: (
        rf"{_MEMBER} received (?:MsgVoteResp|vote) (?P<rejection>rejection )?from {_OTHER} at term {_TERM}"
    ),
    LineKind.FOUND_LEADER: rf"{_MEMBER} (?:elected leader|changed leader from \w+ to) {_OTHER} at term {_TERM}",
    LineKind.LOST_LEADER: rf"{_MEMBER} lost leader {_OTHER} at term {_TERM}",
    LineKind.HEARD_OTHER_TERM: (
        rf"{_MEMBER} \[term: {_TERM}\] \w+ a (?P<message>Msg\w+) message with (?P<higher_or_lower>\w+) term "
        rf"from {_OTHER} \[term: (?P<other_term>\d+)\]"
    ),
    LineKind.REFUSED_VOTE: rf"{_MEMBER} \[.*\] rejected (?:Msg(?:Pre)?Vote|vote) from {_OTHER} .*at term {_TERM}",
    LineKind.STARTS: (
        rf"newRaft {_MEMBER} \[peers: \[(?P<peers>.*)\], term: {_TERM}, commit: (?P<commit>\d+), applied: \d+, "
        r"lastindex: (?P<last_index>\d+)"
    ),
    LineKind.HAS_NO_DATA: rf"(?<!re)starting (?:local )?member {_MEMBER}",
    LineKind.WAS_REJECTED: rf"{_MEMBER} (?:\[q\S*:\d+\] )?has received \d+ .*votes and [1-9]\d* vote rejections",
    LineKind.STARTS_ELECTION: rf"{_MEMBER} is starting a new election at term {_TERM}",
    LineKind.WAS_ASKED_TO_LEAD: rf"{_MEMBER} \[term:? {_TERM}\] received MsgTimeoutNow from {_OTHER}",
}
_PATTERNS = {kind: re.compile(wording) for kind, wording in _WORDINGS.items()}

_WRITER_OF_SYMPTOM = re.compile(
    rf"\b(?P<member>{MEMBER_ID.pattern}) (?:\[[^\]]*\] )?(?:(?:sent|received|ignored) Msg|stepped down to follower)"
)

_MAY_MATTER = re.compile(r"at term \d|\[term|newRaft|starting (?:local )?member|vote rejections")
"""A quick test that most lines fail, so that they need not be compared with each pattern."""
_ORDER_IN_TERM = {"candidate": 1, "leader": 2, "follower": 3}


@dataclass(slots=True)
class EtcdLine(LogLine):
    """A line of etcd, and what it reports.

    Attributes:
        kind: what it reports.
        member: the member that wrote it. Empty if the line does not name it.
        term: that member's term, if the line names it.
        parts: the named groups of the line's pattern.
        symptoms: its symptoms, if the kind is `TROUBLE`.
    """

    kind: LineKind
    member: str = ""
    term: int | None = None
    parts: dict[str, str] = field(default_factory=dict)
    symptoms: dict[SymptomKind, Clue] = field(default_factory=dict)

    @property
    def other(self) -> str:
        """The second member that the line names, such as the candidate that got the vote."""
        return self.parts["other"]

    @property
    def moment(self) -> ServerPosition | None:
        """Where the line belongs among the lines of its member. None if it does not name the term."""
        if self.term is None:
            return None
        progress = _ORDER_IN_TERM.get(self.parts.get("role", ""), 0)
        return ServerPosition(self.member, self.term, progress, starts=self.kind is LineKind.STARTS)


def parse(line: LogLine) -> EtcdLine | None:
    """Return what a line reports about elections or trouble, or None if it reports neither."""
    if about_elections := _parse_election_line(line):
        return about_elections
    if symptoms := symptoms_in(line):
        kind, member = LineKind.TROUBLE, _named_writer(line)
        return EtcdLine(line.text, line.fields, line.source, line.time_us, line.stream, kind, member, symptoms=symptoms)
    if line.text == "closed etcd server" and is_on_copy_of_data(line):
        return EtcdLine(line.text, line.fields, line.source, line.time_us, line.stream, LineKind.CLOSED)
    return None


def is_on_copy_of_data(line: LogLine) -> bool:
    """Return whether a line names the data directory of the temporary etcd of k3s."""
    return str(line.fields.get("data-dir")).endswith("/db/etcd-tmp")


def _named_writer(line: LogLine) -> str:
    """Return the id of the member that wrote a line with symptoms, or "" if the line does not name it."""
    if match := _WRITER_OF_SYMPTOM.search(line.text):
        return match["member"]
    local_id = str(line.fields.get("local-member-id"))
    return local_id if is_member_id(local_id) else ""  # it is 0 until the member has read its data


def _parse_election_line(line: LogLine) -> EtcdLine | None:
    if not _MAY_MATTER.search(line.text):
        return None
    text = line.text
    if text == "starting local member":  # in JSON, the id has a field of its own
        text += f" {line.fields.get('local-member-id')}"
    for kind, pattern in _PATTERNS.items():
        if match := pattern.search(text):
            parts = match.groupdict(default="")
            member = parts["member"]
            term = int(parts["term"]) if "term" in parts else None
            return EtcdLine(line.text, line.fields, line.source, line.time_us, line.stream, kind, member, term, parts)
    return None
