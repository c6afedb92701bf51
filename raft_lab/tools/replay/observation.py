"""What one line of a log says about a Raft server. Every reader of logs produces these values."""

from dataclasses import dataclass, field
from datetime import datetime
from enum import Enum
from typing import Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.raft import Entry
from raft_lab.tools.replay.symptoms import SymptomKind

NOBODY = ""
"""The vote of a server whose line says that it has not voted. None means that the line does not mention the vote."""

Place = tuple[str, int]
"""The file and the number of a line."""


class ReplayError(RaftLabError):
    """These logs cannot be replayed. The message says why, and names the file or the line."""

    exit_code = 2  # 1 means that a rule of Raft was broken


class Guess(NamedTuple):
    """Something about a line's time that the logs leave open.

    Attributes:
        assumed: sentences that say what is open, and what was assumed.
        remedy: a sentence that says what would settle it. Empty if the order of the lines does not depend on it.
    """

    assumed: str
    remedy: str = ""


class TimeStyle(NamedTuple):
    """How to print a time, so that the user can find it in the log.

    Attributes:
        has_date: whether the line shows a date.
        has_am_or_pm: whether it uses a twelve-hour clock.
        names_zone: whether the zone must be printed: the logs differ in it, or the line has only a number.
    """

    has_date: bool = True
    has_am_or_pm: bool = False
    names_zone: bool = False


class Source(NamedTuple):
    """Where a line is, so that the user can find it.

    Attributes:
        file: the name of the file.
        line: the number of the line, from 1.
        time: the date and time that the line shows, if any, in the zone in which it was written.
        style: how to print that time.
        time_us: the line's time before clocks that differ were corrected.
        guesses: what had to be assumed to get that time.
    """

    file: str
    line: int
    time: datetime | None = None
    style: TimeStyle = TimeStyle()
    time_us: int | None = None
    guesses: tuple[Guess, ...] = ()

    def __str__(self) -> str:
        if self.time is None:
            return f"{self.file}, line {self.line}"
        return f"{self.file}, line {self.line}, {self.date_and_time}"

    @property
    def place(self) -> Place:
        """The file and the number, which identify the line."""
        return self.file, self.line

    @property
    def date_and_time(self) -> str:
        """The time of day, after the date if the line shows one."""
        date = f"{self.time:%b %d} " if self.time and self.style.has_date else ""
        return f"{date}{self.time_of_day}"

    @property
    def time_of_day(self) -> str:
        """When the line was written. If it shows no time of day, where it is."""
        time = self.time
        if time is None:
            return str(self)
        clock = f"{time:%H:%M:%S}"
        if self.style.has_am_or_pm:
            clock = f"{time.hour % 12 or 12}:{time:%M:%S} {'AM' if time.hour < 12 else 'PM'}"
        return f"{clock} {time.tzname()}" if self.style.names_zone else clock


@dataclass(slots=True)
class LogLine:
    """A line that a program wrote for people to read.

    Attributes:
        text: its message if the line is JSON, or else the whole line.
        fields: all fields of the line, if it is JSON.
        source: the file and the number of the line.
        time_us: when it was written, by that machine's clock. None if the line has no time.
        stream: the file, plus the prefix before the time, such as a container's name. One process writes a stream.
    """

    text: str
    fields: dict[str, Any]
    source: Source
    time_us: int | None
    stream: str


class LoggedRole(Enum):
    """The role that a line gives a server. A pre-candidate counts as a follower, because it has begun no new term."""

    FOLLOWER = "follower"
    CANDIDATE = "candidate"
    LEADER = "leader"


class LoggedEntries(NamedTuple):
    """The entries of a server's Raft log that a line shows.

    Attributes:
        first_index: the index of the first of these entries.
        entries: the entries, up to the end of the log.
        keeps_earlier: whether the server still has the entries before them. If not, they are in a snapshot.
        has_terms: whether the line gives the term of each entry. If not, the run cannot be replayed.
    """

    first_index: int
    entries: list[Entry]
    keeps_earlier: bool = False
    has_terms: bool = True

    @property
    def is_empty_log(self) -> bool:
        """Whether the server has no entries at all, not even in a snapshot."""
        return self.first_index == 1 and not self.entries


class LogExtent(NamedTuple):
    """How far a server's Raft log reaches, in a line that does not show the entries.

    Attributes:
        commit_index: the index of the last entry that it knows to be committed.
        last_index: the index of its last entry.
    """

    commit_index: int
    last_index: int


class ReportedState(Value):
    """What a line says about a server's state. A field is None if the line does not mention it.

    A `ReportedState` is false if the line says nothing at all.

    Attributes:
        term: the server's current term.
        role: its role.
        vote: the candidate that it voted for in this term, or `NOBODY`.
        log: entries of its log.
        last_index: the index of its last entry, for lines that do not show the entries.
        commit_index: the index of the last entry that it knows to be committed.
        last_applied: the index of the last entry that it has applied.
        members: the voting members of the cluster.
        cluster_size: how many servers the cluster has.
        leader: who leads, for logs that do not name the leader's term.
        unknown_role: a role that the reader did not understand, as the line spells it.
        asks_for_votes: whether the server asks for votes now, in programs that can do so several times in one term.
        restarts: whether the server has just restarted.
        is_down: whether the server has just crashed or stopped.
        is_alive: whether the line states that it is not from a killed instance of the server.
        is_from_own_program: whether the line is from the user's own Raft, and not from a product such as etcd.

    Raises:
        TypeError: `role` is not a `LoggedRole`.
    """

    term: int | None = None
    role: LoggedRole | None = None
    vote: str | None = None
    log: LoggedEntries | None = None
    last_index: int | None = None
    commit_index: int | None = None
    last_applied: int | None = None
    members: frozenset[str] | None = None
    cluster_size: int | None = None
    leader: str | None = None
    unknown_role: str | None = None
    asks_for_votes: bool = False
    restarts: bool = False
    is_down: bool = False
    is_alive: bool = False
    is_from_own_program: bool = False

    def __post_init__(self) -> None:
        # If an unknown role were ignored, a log with two leaders would look correct.
        if self.role is not None and not isinstance(self.role, LoggedRole):
            raise TypeError(f"the role must be a LoggedRole, such as LoggedRole.LEADER, not {self.role!r}")

    def __bool__(self) -> bool:
        return self is not NOTHING and self != NOTHING

    def term_or(self, default: int) -> int:
        """Return the term, or `default` if the line does not mention it."""
        return default if self.term is None else self.term

    def commit_index_or(self, default: int) -> int:
        """Return the commit index, or `default` if the line does not mention it."""
        return default if self.commit_index is None else self.commit_index


NOTHING = ReportedState()


class MessageId(NamedTuple):
    """Identifies a message. The lines of its sender and of its receiver have equal ids, which shows their order.

    The lab shows `name`. The other fields only make the id unique: users' own programs may add a `suffix`, and the
    reader of etcd's log fills in the rest.
    """

    name: str
    sender: str = ""
    receiver: str = ""
    term: int = 0
    run: int = 0
    suffix: str = ""


class Clue(NamedTuple):
    """What a line says about a symptom, besides its kind.

    Attributes:
        member: the member that the symptom is about. Empty if it is about the writer of the line.
        detail: for example a duration, an error message or the id of a second member.
    """

    member: str = ""
    detail: str = ""


@dataclass(slots=True)
class Observation:
    """What one line of a log shows about one server.

    Attributes:
        server: the server's name. Empty if the line is not about a server's state.
        source: the file and the number of the line.
        time_us: when it was written, by that machine's clock. None if the line has no time.
        reported: what it says about the server's state.
        sent: the messages that the server had sent before this line.
        received: the messages that it had received.
        symptoms: the symptoms in the line.
        is_hearsay: whether the line is from another server's log. It may be out of date, so the server's own lines win.
        writer: the server whose log has the line, or the line's stream if that server is unknown.
        run: a number that grows when the servers begin again without their data.
        group: the Raft group that the line names, such as "shard 3", if the logs name several.
        test_marker: the text of the line, if it reports the start or the result of a test.
        own_clock: the name of the line's clock, if neither its writer nor its file tells it.
        after_damage: a damaged line since the previous state in this file. It may have shown a change.
        extent: how far the server's Raft log reaches, if the line says so without showing the entries.
        writer_label: what the report calls the writer, if `writer` is only a guess.
        mentioned_leader: a leader that the line names in passing, such as in the refusal of a vote.
        stays_unexplained: whether a warning in the line counts as unexplained, although a reader has used the line.
        written: the line's text, fields and stream, if it is from a program that writes for people.

    Raises:
        TypeError: `reported` is not a `ReportedState`.
    """

    server: str
    source: Source
    time_us: int | None
    reported: ReportedState = NOTHING
    sent: tuple[MessageId, ...] = ()
    received: tuple[MessageId, ...] = ()
    symptoms: dict[SymptomKind, Clue] = field(default_factory=dict)
    is_hearsay: bool = False
    writer: str = ""
    run: int = 0
    test_marker: str = ""
    own_clock: str = ""
    after_damage: Source | None = None
    group: str = ""
    extent: LogExtent | None = None
    writer_label: str = ""
    mentioned_leader: str = ""
    stays_unexplained: bool = False
    written: LogLine | None = field(default=None, repr=False, compare=False)

    def __post_init__(self) -> None:
        if not isinstance(self.reported, ReportedState):
            raise TypeError(
                "reported must be a ReportedState, such as ReportedState(term=1, role=LoggedRole.LEADER), "
                f"not {self.reported!r}"
            )

    @property
    def certain_writer(self) -> str:
        """The writer under a name that the report may print."""
        return self.writer_label or self.writer

    @property
    def has_known_writer(self) -> bool:
        """Whether the line is from one particular server of a product, and not from any server in a shared stream."""
        return self.written is not None and self.certain_writer not in ("", self.written.stream)

    @property
    def clock(self) -> str:
        """The server or file whose clock gave the line its time."""
        return self.own_clock or self.writer or self.source.file

    @property
    def sort_time_us(self) -> int:
        """The time, or 0 if the line has none."""
        return self.time_us or 0

    @property
    def error(self) -> str:
        """The error that the program reports in this line, such as a panic. Empty if there is none."""
        clue = self.symptoms.get(SymptomKind.ERROR)
        return clue.detail if clue else ""
