"""Put each line into one class while the logs are read: used, harmless, unexplained, damaged or other."""

import re
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace

from raft_lab.tools.replay.account.complaints import Complaint, searchable
from raft_lab.tools.replay.account.coverage import Coverage, FileCoverage, Wording
from raft_lab.tools.replay.account.levels import LogLevel
from raft_lab.tools.replay.account.mentions import Mentions
from raft_lab.tools.replay.account.messages import wording_of
from raft_lab.tools.replay.account.transcript import Transcript
from raft_lab.tools.replay.files.logs import Unread
from raft_lab.tools.replay.observation import Observation, Place, Source

_MAX_WORDINGS = 1000  # for each level, so that a flood of warnings leaves room for a fatal error
_MAX_HARMLESS_LINE_CHARS = 5000  # patterns are slow on longer lines


@dataclass
class FileTally:
    """The counts for a file that is being read. `FileCoverage` explains them."""

    series: str = ""  # as in `Log`
    lines: int = 0
    harmless: int = 0
    unexplained: int = 0
    damaged: int = 0
    first_damaged: int = 0
    hint: str = ""
    used: set[int] = field(default_factory=set)  # the numbers of the lines
    damaged_lines: set[int] = field(default_factory=set)  # their numbers; a reader may have used a part of one
    taken: set[int] = field(default_factory=set)  # the hashes of the lines that readers have taken
    ends_us: int | None = None  # the time of the last line that has one


class Ledger:
    """Counts the lines of all files. It keeps one example of each wording, and the complaints that readers have taken.

    Args:
        harmless: patterns for the warnings that do not count as unexplained.
        transcript: where the lines that the report may quote are kept.

    Attributes:
        files: the counts for each file, by its name.
        taken_in_vain: after `close`, the warnings that a reader has taken, and that are still unexplained.
        mentions: the members that the lines name.
        mentions_lease: whether a line is from the leader election of a Kubernetes controller.
        has_lost_lease: whether such a line reports the loss of the lease.
    """

    def __init__(self, harmless: Iterable[str] = (), transcript: Transcript | None = None) -> None:
        self.transcript = transcript or Transcript()
        self.taken_in_vain: set[Place] = set()
        self.files: dict[str, FileTally] = defaultdict(FileTally)
        self.mentions = Mentions()
        self.mentions_lease = False
        self.has_lost_lease = False
        self._harmless = [re.compile(pattern) for pattern in harmless]
        self._taken: list[tuple[Source, Complaint]] = []
        self._alarms: list[tuple[Source, Complaint]] = []
        self._ignored: set[Place] = set()  # taken lines that stay unexplained
        self._wordings: dict[LogLevel, dict[str, Wording]] = defaultdict(dict)

    def add_damaged(self, source: Source, hint: str) -> None:
        """Count a line that looks important, but cannot be read."""
        file = self.files[source.file]
        if not file.damaged:
            file.first_damaged, file.hint = source.line, hint
        file.damaged += 1
        file.damaged_lines.add(source.line)

    def add_alarm(self, source: Source, complaint: Complaint) -> None:
        """Keep a line that only sounds like trouble. It counts unless its file turns out to be no log at all."""
        self._alarms.append((source, complaint))

    def add_taken(self, source: Source, complaint: Complaint, *, may_be_explained: bool) -> None:
        """Keep a warning or an error that a reader has taken. Only `close` shows whether that has explained it."""
        self._taken.append((source, complaint))
        if not may_be_explained:
            self._ignored.add(source.place)

    def add_detail(self, text: str) -> None:
        """Append a text to the complaint that was taken last."""
        source, complaint = self._taken[-1]
        self._taken[-1] = (source, complaint._replace(text=f"{complaint.text} {text}"))

    def add_complaint(self, source: Source, complaint: Complaint) -> bool:
        """Count a warning or an error that no reader explains. Return whether it is unexplained, and not harmless."""
        file = self.files[source.file]
        if self.is_harmless(complaint):
            file.harmless += 1
            return False
        file.unexplained += 1
        wordings, key = self._wordings[complaint.level], wording_of(complaint.words)
        if key in wordings:
            wordings[key] = replace(wordings[key], count=wordings[key].count + 1)
        elif len(wordings) < _MAX_WORDINGS:
            wordings[key] = Wording(complaint.level, 1, complaint.quote, source)
        return True

    def is_harmless(self, complaint: Complaint) -> bool:
        """Return whether healthy servers write this warning, too."""
        if complaint.level is LogLevel.FATAL:
            return False
        text = searchable(complaint.text, complaint.fields)
        return len(text) <= _MAX_HARMLESS_LINE_CHARS and any(pattern.search(text) for pattern in self._harmless)

    def close(self, used: Iterable[Observation], ignored: Iterable[Observation], unread: Sequence[Unread]) -> Coverage:
        """Return the result.

        Args:
            used: all lines that the readers have returned.
            ignored: those of them whose warnings or errors the report neither mentions nor knows to be over.
            unread: what gave no text.
        """
        has_own_program = False
        for line in used:
            has_own_program |= line.reported.is_from_own_program
            self.files[line.source.file].used.add(line.source.line)
        gave_nothing = self._files_that_gave_nothing()
        self._ignored.update(line.source.place for line in ignored)
        self._settle_taken()
        for source, complaint in self._alarms:
            if source.file not in gave_nothing:
                self.add_complaint(source, complaint)
        wordings = [wording for of_level in self._wordings.values() for wording in of_level.values()]
        wordings.sort(key=lambda wording: (-wording.level, -wording.count, wording.source.file, wording.source.line))
        files = [_coverage_of(name, file, gave_nothing=name in gave_nothing) for name, file in self.files.items()]
        return Coverage(tuple(files), tuple(unread), tuple(wordings), has_own_program)

    def _files_that_gave_nothing(self) -> set[str]:
        """Return the files without used lines, except for quiet parts of rotated logs and repeats of other files."""
        useful = [file for file in self.files.values() if file.used]
        useful_series = {file.series for file in useful}
        useful_lines = set[int]().union(*(file.taken for file in useful))
        return {
            name
            for name, file in self.files.items()
            if file.series not in useful_series and file.taken.isdisjoint(useful_lines)
        }

    def _settle_taken(self) -> None:
        """Count the complaints that a reader has taken, but that have led to nothing."""
        explained = set()
        remaining = []
        for source, complaint in self._taken:
            if source.line in self.files[source.file].used and source.place not in self._ignored:
                explained.add(_identity(complaint))
            else:
                remaining.append((source, complaint))
        for source, complaint in remaining:
            used = self.files[source.file].used
            is_repeated = source.line not in used and _identity(complaint) in explained  # saved logs may overlap
            if is_repeated:
                used.add(source.line)
            else:
                used.discard(source.line)
                if self.add_complaint(source, complaint):
                    self.taken_in_vain.add(source.place)


def _identity(complaint: Complaint) -> tuple[str, str]:
    return complaint.text, str(complaint.fields.get("ts"))


def _coverage_of(name: str, file: FileTally, *, gave_nothing: bool) -> FileCoverage:
    used = len(file.used - file.damaged_lines)
    other = file.lines - used - file.harmless - file.unexplained - file.damaged
    hint = file.hint if file.damaged or gave_nothing else ""
    counts = (used, file.harmless, file.unexplained, file.damaged, other)
    return FileCoverage(name, *counts, gave_nothing, file.first_damaged, hint)
