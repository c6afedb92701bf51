"""Find members whose logs are missing or end early. Nothing can be claimed about what they did."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence

from raft_lab.base.words import names
from raft_lab.tools.replay.members import is_hashicorp_server
from raft_lab.tools.replay.observation import LoggedRole, Observation
from raft_lab.tools.replay.rules.checkable import in_natural_order
from raft_lab.tools.replay.sorting.settling import time_after
from raft_lab.tools.replay.symptoms import FINAL_SYMPTOMS, SymptomKind

_MAX_MEMBERS_NAMED = 5
_MINUTE_US = 60_000_000
_HEARS_OF_LEADER_US = 10_000_000  # a running member hears of a new leader much sooner
_MAX_SILENCE_US = 30 * _MINUTE_US  # a healthy member may write nothing for a while


class MemberLogs:
    """Which members of a cluster have written which lines.

    Args:
        lines: the lines of one run, in order.

    Attributes:
        in_other_runs: the members that have written lines in other runs of the same logs.
        unfinished_test: the name of this run, if it is a test whose result is missing.
    """

    def __init__(self, lines: Sequence[Observation]) -> None:
        self.in_other_runs: set[str] = set()
        self.unfinished_test = ""
        self._lines = lines
        self._own_lines: dict[str, list[Observation]] = defaultdict(list)
        for line in lines:
            self._own_lines[line.writer or line.server].append(line)
        self._servers = {line.server for line in lines if line.reported}
        self._removed = {line.symptoms[SymptomKind.GONE].member for line in lines if SymptomKind.GONE in line.symptoms}
        with_logs = (self._servers - self._removed) & self._own_lines.keys()
        self._running = [member for member in in_natural_order(with_logs) if not _has_stopped(self._own_lines[member])]

    def gaps(self, file_ends_us: Mapping[str, int]) -> list[str]:
        """Return a clause for each way in which the lines cover only a part of the cluster.

        Args:
            file_ends_us: the time of the last line of each file, whether that line is about Raft or not.
        """
        early_ends = dict(self._before_last_election()) | dict(self._before_other_files(file_ends_us))
        if len(early_ends) > _MAX_MEMBERS_NAMED:
            early_ends = {"": f"the logs of {len(early_ends)} members end early"}
        unfinished = [f"{self.unfinished_test} has no result"] if self.unfinished_test else []
        return [*self._without_logs(), *self._without_roles(), *early_ends.values(), *unfinished]

    def _without_logs(self) -> Iterator[str]:
        with_logs = self._own_lines.keys() | {
            line.server for line in self._lines if line.reported and not line.is_hearsay
        }
        size = max((line.reported.cluster_size or 0 for line in self._lines), default=0)
        size = size or _size_in_symptoms(self._lines, self._removed)
        if missing := _members_named(self._lines) - with_logs - self._removed:
            which = "these logs have" if missing.isdisjoint(self.in_other_runs) else "this run has"
            yield f"{which} no lines from {_listed(missing)}"
        elif size > len(self._servers):
            without_role = set(filter(is_hashicorp_server, self._own_lines)) - self._servers
            count = len(self._servers | without_role)
            if size > count:
                yield f"these logs have lines from only {count} of {size} servers"
            else:
                yield f"no line shows the role of {_listed(without_role)}"

    def _without_roles(self) -> Iterator[str]:
        """Yield the servers that write their roles only in a form that we do not know. They may have led."""
        unclear = {line.server for line in self._lines if line.reported.unknown_role}
        unclear -= {line.server for line in self._lines if line.reported.role}
        if unclear:
            yield f"no line calls {_listed(unclear)} leader, candidate or follower"

    def _before_last_election(self) -> Iterator[tuple[str, str]]:
        """Yield each member whose log ends long before the last election, and a clause about it."""
        elections = [line for line in self._lines if line.reported.role is LoggedRole.LEADER and line.reported.term]
        if not elections:
            return
        election = max(elections, key=lambda line: line.reported.term_or(0))
        for member in self._running:
            log = self._own_lines[member]
            early_us = election.sort_time_us - log[-1].sort_time_us
            if early_us > _MAX_SILENCE_US or (early_us > _HEARS_OF_LEADER_US and not self._shares_file(log[-1])):
                end = f"{log[-1].source}, although term {election.reported.term} begins {_in_words(early_us)} later"
                yield member, f"the log of {member} says nothing about Raft after {end}"

    def _shares_file(self, last: Observation) -> bool:
        """Return whether other servers of the same program write to this file. Then no part of its log is missing."""
        in_file = (line for line in self._lines if line.clock == last.clock)
        return any(line.reported.is_from_own_program and line.server != last.server for line in in_file)

    def _before_other_files(self, file_ends_us: Mapping[str, int]) -> Iterator[tuple[str, str]]:
        """Yield each member whose files end long before those of another member, and a clause about it."""
        ends_us = {}
        for member in self._servers & self._own_lines.keys():
            last_lines = {line.source.file: line.source for line in self._own_lines[member] if line.source.time}
            if last_lines and last_lines.keys() <= file_ends_us.keys():
                ends_us[member] = max(time_after(source, file_ends_us[file]) for file, source in last_lines.items())
        for member in self._running:
            early_us = max(ends_us.values()) - ends_us[member] if member in ends_us else 0
            if early_us > _MAX_SILENCE_US:
                yield member, f"the log of {member} ends {_in_words(early_us)} before the latest log"


def _size_in_symptoms(lines: Sequence[Observation], removed: set[str]) -> int:
    """Return how many servers of hashicorp/raft there are: as the last list says, or else as leaders have reached."""
    sizes = [line.symptoms[SymptomKind.SIZE].detail for line in lines if SymptomKind.SIZE in line.symptoms]
    reached = {line.symptoms[SymptomKind.FOLLOWED].member for line in lines if SymptomKind.FOLLOWED in line.symptoms}
    return int(sizes[-1]) if sizes else len(reached - removed)


def _members_named(lines: Sequence[Observation]) -> set[str]:
    named: set[str | None] = set()
    latest_members: frozenset[str] = frozenset()
    for line in lines:
        named.update((line.server if line.reported else "", line.reported.vote))
        for message in (*line.sent, *line.received):
            named.update((message.sender, message.receiver))
        latest_members = line.reported.members or latest_members
    return {member for member in named | latest_members if member}


def _has_stopped(log: list[Observation]) -> bool:
    for line in reversed(log):
        if line.reported.is_down or not FINAL_SYMPTOMS.isdisjoint(line.symptoms):
            return True
        if line.reported.restarts or SymptomKind.STARTS in line.symptoms:
            return False
    return False


def _listed(members: set[str]) -> str:
    return names(in_natural_order(members)) if len(members) <= _MAX_MEMBERS_NAMED else f"{len(members)} members"


def _in_words(span_us: int) -> str:
    minutes = span_us // _MINUTE_US
    if minutes < 2:
        return f"{span_us // 1_000_000} seconds"
    return f"{minutes} minutes" if minutes < 120 else f"{minutes // 60:,} hours"
