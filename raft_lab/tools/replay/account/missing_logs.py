"""Find what the input lacks for the whole picture: a member's log, the end of a log, or the reason for a new start.

Each clause is about the input, and never about the cluster.
"""

import re
from collections.abc import Collection, Iterator, Sequence

from raft_lab.base.words import names
from raft_lab.tools.replay.account.mentions import Family, Mentions
from raft_lab.tools.replay.grouping import grouped
from raft_lab.tools.replay.members import is_anonymous, is_hashicorp_server, is_member
from raft_lab.tools.replay.observation import LoggedRole, Observation, Source
from raft_lab.tools.replay.rules.checkable import in_natural_order
from raft_lab.tools.replay.sorting.settling import time_after
from raft_lab.tools.replay.sorting.times import MINUTE_US
from raft_lab.tools.replay.symptoms import FINAL_SYMPTOMS, SymptomKind

_MAX_MEMBERS_NAMED = 5
_USUAL_SIZE = 3
_HEXADECIMAL = re.compile("[0-9a-f]+")  # other programs with etcd's library have ids as short as 1
_HEARS_OF_LEADER_US = 10_000_000  # a running member hears of a new leader much sooner
_MAX_SILENCE_US = 30 * MINUTE_US  # a healthy member may write nothing for a while


class MemberLogs:
    """Which members of a cluster have written which lines.

    Args:
        lines: the lines of one run, in order.

    Attributes:
        all_lines: the lines of all runs in the same logs.
        mentions: the members that any line of these logs names, even one that no reader understands.
        file_ends_us: the time of the last line of each file, whether that line is about Raft or not.
        new_start: a line in which the servers begin again, although no test begins there.
        unfinished_test: the name of this run, if it is a test whose result is missing.
    """

    def __init__(self, lines: Sequence[Observation]) -> None:
        self.all_lines = lines
        self.mentions = Mentions()
        self.file_ends_us: dict[str, int] = {}
        self.new_start: Source | None = None
        self.unfinished_test = ""
        self._lines = lines
        self._own_lines = grouped(lines, lambda line: line.writer or line.server)
        self._servers = {line.server for line in lines if line.reported}
        self._families = set(filter(None, map(_family_of, lines)))
        self._removed = _removed(lines)
        with_logs = (self._servers - self._removed) & self._own_lines.keys()
        self._running = [member for member in in_natural_order(with_logs) if not _has_stopped(self._own_lines[member])]

    def gaps(self) -> list[str]:
        """Return a clause for each way in which the lines cover only a part of the cluster."""
        early_ends = dict(self._before_last_election()) | dict(self._before_other_files())
        if len(early_ends) > _MAX_MEMBERS_NAMED:
            early_ends = {"": f"the logs of {len(early_ends)} members seem to end early"}
        unfinished = [f"{self.unfinished_test} has no result"] if self.unfinished_test else []
        without_logs = [*self._without_logs()] or [*self._too_few_logs()]
        return [*without_logs, *self._without_roles(), *early_ends.values(), *self._new_starts(), *unfinished]

    def _name(self, member: str) -> str:
        """Name a member that has a log, without relying on a guess about its address."""
        return self._own_lines[member][0].certain_writer or member

    def _without_logs(self) -> Iterator[str]:
        """Yield a clause about the members that a line names, and whose logs were not found."""
        mentions = self.mentions
        # A removed member needs a log only if it takes part in an election: etcd repeats old removals at each start.
        excused = mentions.with_aliases(_with_logs(self.all_lines) | mentions.writers | _removed(self.all_lines))
        missing = {
            address: source
            for name, source in self._mentioned().items()
            for address in mentions.addresses_of(name) - excused
        }
        here = mentions.with_aliases(_with_logs(self._lines) | mentions.writers)
        missing |= {member: source for member, source in _participants(self._lines).items() if member not in here}
        if missing and not self._may_be_anonymous(set(missing)):
            # Beside addresses, an id without one may be another name for one of them, or for a writer.
            missing = {member: source for member, source in missing.items() if ":" in member} or missing
            first = in_natural_order(missing)[0]
            where = "" if _with_logs(self.all_lines).isdisjoint(missing) else " in this run"
            named = "named" if len(missing) == 1 else f"{first} is named"
            yield f"no log was recognized{where} for {_listed(missing)} ({named} in {missing[first]})"

    def _mentioned(self) -> dict[str, Source]:
        mentioned = {member: line.source for line in reversed(self._lines) for member in _peers_in(line)}
        for family in self._families:
            mentioned |= self.mentions.named[family]
        return mentioned

    def _may_be_anonymous(self, members: set[str]) -> bool:
        """Return whether each of these members may have written one of the logs that do not name their writer."""
        candidates = [
            members - self.mentions.with_aliases({peer for line in log for peer in _peers_in(line)})
            for writer, log in self._own_lines.items()
            if is_anonymous(writer)
        ]
        return sum(map(bool, candidates)) >= len(members) and set[str]().union(*candidates) == members

    def _too_few_logs(self) -> Iterator[str]:
        """Yield a clause if the cluster has more members than logs, or if so few logs are probably an excerpt."""
        with_logs = _with_logs(self._lines)
        count = len(with_logs)
        stated = max((line.reported.cluster_size or 0 for line in self._lines), default=0)
        implied = max(self.mentions.sizes, default=0)
        is_product = Family.ETCD in self._families or Family.HASHICORP in self._families
        if stated > count:
            yield f"these logs show the state of only {count} of {stated} servers"
        elif implied > len(with_logs | self._removed):
            yield f"one line implies more members than have recognized logs ({self.mentions.sizes[implied]})"
        elif is_product and count < _USUAL_SIZE and not self.mentions.has_list:
            yield "no list of members was recognized, so logs may be missing"
        elif not is_product and any(line.written and line.server == line.written.stream for line in self._lines):
            yield "the writers of these lines were not recognized, so logs may be missing"

    def _new_starts(self) -> Iterator[str]:
        """Yield a clause if servers begin again with nothing. They may have forgotten their terms and votes."""
        if self.new_start:
            yield f"servers seem to begin again without their earlier state ({self.new_start})"
        elif restart := next(filter(None, map(_restart_without_state, self._own_lines.values())), None):
            yield f"a start without saved state follows the lines of a running server ({restart.source})"

    def _without_roles(self) -> Iterator[str]:
        """Yield a clause about servers whose lines have no role in a form that we know. They may have led."""
        unclear = {line.server for line in self._lines if line.reported.unknown_role}
        unclear -= {line.server for line in self._lines if line.reported.role}
        if unclear:
            yield f"no line calls {_listed(unclear)} leader, candidate or follower"
        if without_role := set(filter(is_hashicorp_server, self._own_lines)) - self._servers:
            yield f"no role of {_listed({self._name(member) for member in without_role})} was recognized"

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
                end = f"{log[-1].source}, long before a line about the leader of term {election.reported.term}"
                yield member, f"no line of {self._name(member)} about Raft was recognized after {end}"

    def _shares_file(self, last: Observation) -> bool:
        """Return whether other servers of the same program write to this file. Then no part of its log is missing."""
        in_file = (line for line in self._lines if line.clock == last.clock)
        return any(line.reported.is_from_own_program and line.server != last.server for line in in_file)

    def _before_other_files(self) -> Iterator[tuple[str, str]]:
        """Yield each member whose files end long before those of another member, and a clause about it."""
        ends_us = {}
        for member in self._servers & self._own_lines.keys():
            last_lines = {line.source.file: line.source for line in self._own_lines[member] if line.source.time}
            if last_lines and last_lines.keys() <= self.file_ends_us.keys():
                ends_us[member] = max(
                    time_after(source, self.file_ends_us[file]) for file, source in last_lines.items()
                )
        for member in self._running:
            early_us = max(ends_us.values()) - ends_us[member] if member in ends_us else 0
            if early_us > _MAX_SILENCE_US:
                name = self._name(member)
                yield member, f"the log of {name} seems to end {_in_words(early_us)} before the latest log"


def _family_of(line: Observation) -> Family | None:
    if line.reported.is_from_own_program:
        return Family.OWN if line.server.startswith("S") else None
    if is_hashicorp_server(line.writer):
        return Family.HASHICORP
    return Family.ETCD if line.written and _HEXADECIMAL.fullmatch(line.writer) else None


def _with_logs(lines: Sequence[Observation]) -> set[str]:
    """Return the members that have written at least one of these lines."""
    with_states = {line.server for line in lines if line.reported and not line.is_hearsay}
    return with_states | set(filter(is_member, {line.writer for line in lines}))


def _participants(lines: Sequence[Observation]) -> dict[str, Source]:
    """Return the members that have a state, get a vote, lead, exchange messages or are in the latest list."""
    found: dict[str, Source] = {}
    listed: dict[str, Source] = {}
    for line in lines:
        members = [line.server if line.reported else "", line.reported.vote, line.reported.leader]
        for message in (*line.sent, *line.received):
            members += [message.sender, message.receiver]
        for member in filter(None, members):
            found.setdefault(member, line.source)
        if line.reported.members:
            listed = dict.fromkeys(line.reported.members, line.source)
    return listed | found


def _peers_in(line: Observation) -> set[str]:
    return {line.mentioned_leader, *(clue.member for clue in line.symptoms.values())} - {"", line.writer}


def _removed(lines: Sequence[Observation]) -> set[str]:
    """Return the members that were removed, and have not come back. Unlike an id of etcd, an address can do that."""
    removed = set()
    for line in lines:
        if clue := line.symptoms.get(SymptomKind.GONE):
            removed.add(clue.member)
        elif clue := line.symptoms.get(SymptomKind.FOLLOWED):
            removed.discard(clue.member)
    return removed


def _restart_without_state(log: list[Observation]) -> Observation | None:
    """Return the line in which a member that has run before starts in term 0, or with no list of servers."""
    has_run = False
    for index, line in enumerate(log):
        if has_run and SymptomKind.STARTS in line.symptoms and _is_blank(line):
            has_shown_term = any(old.reported.term and not old.is_hearsay for old in log[:index])
            is_judged_by_rules = has_shown_term and line.reported.term == 0
            return None if is_judged_by_rules else line
        has_run = has_run or SymptomKind.STOPS in line.symptoms or bool(line.reported or line.sent)
    return None


def _is_blank(start: Observation) -> bool:
    written = start.written
    return start.reported.term == 0 or (written is not None and "servers=[]" in written.text)


def _has_stopped(log: list[Observation]) -> bool:
    for line in reversed(log):
        if line.reported.is_down or not FINAL_SYMPTOMS.isdisjoint(line.symptoms):
            return True
        if line.reported.restarts or SymptomKind.STARTS in line.symptoms:
            return False
    return False


def _listed(members: Collection[str]) -> str:
    return names(in_natural_order(members)) if len(members) <= _MAX_MEMBERS_NAMED else f"{len(members)} members"


def _in_words(span_us: int) -> str:
    minutes = span_us // MINUTE_US
    return f"{minutes} minutes" if minutes < 120 else f"{minutes // 60:,} hours"
