"""What one line of a log says about a Raft server."""

from dataclasses import dataclass, field
from typing import Any

from raft_lab.base.errors import RaftLabError


class ReplayError(RaftLabError):
    """These logs cannot be replayed."""

    exit_code = 2  # 1 means that a rule of Raft was broken


@dataclass(slots=True)
class LogLine:
    """A line that a program wrote for people."""

    text: str  # its message, or the whole line
    fields: dict[str, Any]  # the other fields, if it is JSON
    source: str  # the file and the number of the line
    time_us: int | None  # when it was written, by that machine's clock; None if the line has no time
    stream: str  # the file, and what stands before the time, such as a container's name; it has one writer


@dataclass(slots=True)
class Seen:
    """What a line says about one server.

    `says` has the fields that the line mentions: term, role, vote, last, commit, members, restarts, is_down; log (the
    index of the first entry, and the entries), keeps_earlier (whether the entries before them stay), asks (whether the
    server asks for votes, perhaps several times in one term), and leader (who leads, in a term that no line names).
    """

    server: str  # its name
    source: str  # the file and the number of the line
    time_us: int | None  # when it was written, by that machine's clock; None if the line has no time
    says: dict[str, Any] = field(default_factory=dict)
    sent: tuple[str, ...] = ()  # names of messages that were sent before this line, and of other causes
    received: tuple[str, ...] = ()  # names of messages that had arrived
    signs: dict[str, str] = field(default_factory=dict)  # signs of trouble; see `incidents.toml`
    is_hearsay: bool = False  # whether another server's log says this, perhaps too late: the server's own lines win
    writer: str = ""  # the server whose log has the line, or its stream if the line does not name the server
    run: int = 0  # grows when the servers begin again without their data

    @property
    def file(self) -> str:
        return self.source.partition(", line ")[0]

    @property
    def clock(self) -> str:
        """The server or file whose clock its time is from."""
        return self.writer or self.file
