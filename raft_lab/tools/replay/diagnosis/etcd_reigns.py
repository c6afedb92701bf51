"""Find out who led a cluster of etcd, and why each reign ended. A reign is the time in which one leader leads."""

import math
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from itertools import zip_longest

from raft_lab.tools.replay.diagnosis.symptoms import Symptom
from raft_lab.tools.replay.members import is_anonymous, is_member_id
from raft_lab.tools.replay.observation import Observation
from raft_lab.tools.replay.symptoms import SymptomKind

_SECOND_US = 1_000_000
_TOLERANCE_US = _SECOND_US  # times may be in whole seconds, and clocks differ a little
_NOTICED_WITHIN_US = 10_000_000  # members check their connections every five seconds
_ELECTION_TIMEOUT_S = 1  # etcd's default

_REASONS = (
    SymptomKind.STOPS,
    SymptomKind.FATAL,
    SymptomKind.EXITED,
    SymptomKind.HANDOVER,
    SymptomKind.REMOVED,
    SymptomKind.PAUSED,
    SymptomKind.KILLED,
    SymptomKind.CUT_OFF,
    SymptomKind.OUTBID,
    SymptomKind.RESTARTED,
    SymptomKind.UNREACHED,
    SymptomKind.SILENT,
)
"""Why a reign can end. If the logs show several of these symptoms, the first one counts."""
_NAME_A_LEADER = (SymptomKind.LEADS, SymptomKind.LED, SymptomKind.LEADERLESS)
_NO_LONGER_LEADS = (SymptomKind.TIMES_OUT, SymptomKind.CUT_OFF)
_SHOW_THAT_WRITER_RUNS = (*_NAME_A_LEADER, SymptomKind.HEARS, SymptomKind.LATE)
_MAY_BE_WRITTEN_BY_OTHERS = (SymptomKind.UNREACHED, SymptomKind.LATE, SymptomKind.HANDOVER, SymptomKind.OUTBID)


@dataclass(slots=True)
class Reign:
    """The time in which a member led.

    Attributes:
        leader: the member's id.
        begins: the line in which it says that it was elected, or else the first line that calls it the leader.
        lost_by: for each member that lost this leader and did not find it again, the line that says so.
        reason: the symptom that proves why the reign ended, if there is one.
        term: its term, if a line names it.
        is_confirmed: whether a line shows that it leads, and not only that a member has lost it.
    """

    leader: str
    begins: Observation
    lost_by: dict[str, Observation] = field(default_factory=dict)
    reason: Symptom | None = None
    term: int | None = None
    is_confirmed: bool = False

    @property
    def is_exact(self) -> bool:
        """Whether the leader's own log says when it was elected. Others may learn it much later."""
        return _is_leaders_own_line(self.begins)


def _is_leaders_own_line(election: Observation) -> bool:
    """Return whether the new leader wrote this line. It sends the news of its election, and the others receive it."""
    return bool(election.sent)


def reigns_of(symptoms: Sequence[Symptom]) -> list[Reign]:
    """Return the reigns in the order of their beginnings. The symptoms are in the order of their times."""
    succession = _Succession()
    symptoms_about: dict[str, list[Symptom]] = defaultdict(list)
    for symptom in symptoms:
        succession.add(symptom)
        member = symptom.member if symptom.kind in _MAY_BE_WRITTEN_BY_OTHERS else symptom.writer
        symptoms_about[member].append(symptom)

    reigns = succession.reigns
    for reign, next_reign in zip_longest(reigns, reigns[1:]):
        reign.reason = _reason_for_end(reign, next_reign, symptoms_about[reign.leader])
    return reigns


class _Succession:
    """Takes symptoms in the order of their times, and lists the reigns."""

    def __init__(self) -> None:
        self.reigns: list[Reign] = []
        # Terms begin again at 1 when a member begins without its data, so both are kept for each `Observation.run`.
        self._current: dict[int, Reign] = {}
        self._highest_term: dict[int, int] = defaultdict(int)

    def add(self, symptom: Symptom) -> None:
        """Take the next symptom."""
        line = symptom.line
        if symptom.kind is SymptomKind.STARTS and line.run in self._current:
            self._current[line.run].lost_by.setdefault(line.writer, line)  # until it finds the leader again
        if symptom.kind is SymptomKind.CUT_OFF and is_member_id(line.writer) and not self.reigns:
            self._advance(line.writer, line)  # only a leader steps down
        reign = self._current.get(line.run)
        if symptom.kind in _NO_LONGER_LEADS and reign and reign.leader == line.writer:
            reign.lost_by.setdefault(line.writer, line)  # the line in which it lost itself as the leader may be missing
        if symptom.kind is SymptomKind.FOLLOWED and reign and reign.leader == line.writer != symptom.member:
            reign.lost_by.pop(symptom.member, None)
        if symptom.kind in _NAME_A_LEADER:
            self._add_news_of_leader(symptom)

    def _add_news_of_leader(self, symptom: Symptom) -> None:
        line = symptom.line
        leader = symptom.detail
        reign = self._advance(leader, line)
        if symptom.kind is SymptomKind.LEADS:
            reign.lost_by.pop(line.writer, None)  # the writer has a leader again
        if reign.leader != leader:
            return  # the line is about an earlier reign
        reign.term = max(reign.term or 0, line.reported.term_or(0)) or None
        reign.is_confirmed |= symptom.kind is not SymptomKind.LEADERLESS
        if symptom.kind is SymptomKind.LEADERLESS:
            reign.lost_by.setdefault(line.writer, line)
        elif _is_leaders_own_line(line) and not reign.is_exact:
            reign.begins = line  # this is more exact than the line of a follower

    def _advance(self, leader: str, line: Observation) -> Reign:
        """Begin a new reign if the line shows one, and return the current reign."""
        term = line.reported.term_or(0)
        if line.run not in self._current:  # this is the first news of a leader in this run
            reign = self.reigns[-1] if self._joins_last_reign(leader, line) else self._begin_reign(leader, line)
        elif self._is_new_reign(leader, line):
            reign = self._begin_reign(leader, line)
        else:
            reign = self._current[line.run]
        self._current[line.run] = reign
        self._highest_term[line.run] = max(term, self._highest_term[line.run])
        return reign

    def _is_new_reign(self, leader: str, line: Observation) -> bool:
        """Return whether a line is about a later reign than the current one. hashicorp/raft often omits the term."""
        current = self._current[line.run]
        is_recent = line.sort_time_us - current.begins.sort_time_us <= _NOTICED_WITHIN_US
        if line.reported.term is None and not _is_leaders_own_line(line):
            may_be_old_news = is_recent and any(reign.leader == leader for reign in self.reigns[-2:])
            return leader != current.leader and not may_be_old_news and not is_anonymous(current.leader)
        if current.begins.reported.term is None and current.leader == leader and not current.is_exact:
            return not is_recent or bool(current.lost_by)  # otherwise, a follower's line only came first
        return line.reported.term is None or line.reported.term > self._highest_term[line.run]

    def _begin_reign(self, leader: str, line: Observation) -> Reign:
        reign = Reign(leader, line)
        self.reigns.append(reign)
        return reign

    def _joins_last_reign(self, leader: str, line: Observation) -> bool:
        """Return whether a member without its old data has found the leader that the others already have."""
        if not self.reigns or _is_leaders_own_line(line):
            return False
        last = self.reigns[-1]
        return last.leader == leader and last.begins.reported.term_or(0) == line.reported.term_or(0)


def _reason_for_end(reign: Reign, next_reign: Reign | None, leaders_symptoms: list[Symptom]) -> Symptom | None:
    """Return the symptom that proves why a reign ended, if there is one."""
    # The reign ends when the next one begins, or earlier if the leader itself says that it no longer leads.
    end_us = math.inf
    if next_reign:
        end_us = next_reign.begins.sort_time_us
    if reign.leader in reign.lost_by:
        end_us = min(end_us, reign.lost_by[reign.leader].sort_time_us)

    evidence = _Evidence(reign.leader, end_us)
    begin_us = reign.begins.sort_time_us
    if not reign.is_confirmed:  # an excerpt shows only its end, and the reason comes just before that
        begin_us -= _TOLERANCE_US
    first = bisect_left(leaders_symptoms, begin_us, key=lambda symptom: symptom.time_us)
    for index in range(first, len(leaders_symptoms)):  # a slice would copy the symptoms once for each reign
        symptom = leaders_symptoms[index]
        if evidence.comes_too_late(symptom):
            break
        evidence.add(symptom)
    return evidence.best_reason()


class _Evidence:
    """Collects the symptoms about a leader that may explain why its reign ended at `end_us`."""

    def __init__(self, leader: str, end_us: float) -> None:
        self._leader = leader
        self._end_us = end_us
        self._back_us = math.inf  # when the leader's own log continues after the end of its reign
        self._reasons: dict[SymptomKind, Symptom] = {}

    def comes_too_late(self, symptom: Symptom) -> bool:
        """Return whether a symptom is too long after the end to explain it."""
        if symptom.kind in (SymptomKind.KILLED, SymptomKind.RESTARTED):
            return False  # only the next start shows a crash, however late that is
        is_after_leaders_return = symptom.time_us > self._back_us + _TOLERANCE_US
        is_long_after_end = symptom.time_us > self._end_us + _NOTICED_WITHIN_US + _TOLERANCE_US
        return is_after_leaders_return or is_long_after_end

    def add(self, symptom: Symptom) -> None:
        """Take the next symptom about the leader."""
        if symptom.kind in (SymptomKind.LATE, SymptomKind.LEADS):
            self._add_indirect_reason(symptom)
        elif self._is_best_of_its_kind(symptom):
            self._reasons[symptom.kind] = symptom
        shows_that_leader_runs = symptom.writer == self._leader and symptom.kind in _SHOW_THAT_WRITER_RUNS
        if shows_that_leader_runs and symptom.time_us > self._end_us:
            self._back_us = min(self._back_us, symptom.time_us)

    def _is_best_of_its_kind(self, symptom: Symptom) -> bool:
        """Return whether a symptom can explain the end, and does so better than earlier symptoms of its kind."""
        is_first = symptom.kind not in self._reasons
        match symptom.kind:
            case (
                SymptomKind.STOPS | SymptomKind.FATAL | SymptomKind.EXITED | SymptomKind.HANDOVER | SymptomKind.REMOVED
            ):
                return is_first and symptom.member == self._leader and not self._is_well_after_end(symptom)
            case SymptomKind.CUT_OFF:
                return is_first
            case SymptomKind.OUTBID:
                return symptom.time_us <= self._end_us  # the last one before the end counts
            case SymptomKind.UNREACHED:
                return is_first or bool(symptom.detail)  # prefer a line that names the error
            case SymptomKind.KILLED | SymptomKind.RESTARTED:
                return self._back_us == math.inf  # if it still ran after the end, it was killed only later
        return False

    def _add_indirect_reason(self, symptom: Symptom) -> None:
        """Conclude from late heartbeats that the leader was paused, or from late news that it had noticed nothing."""
        if symptom.kind is SymptomKind.LATE:
            if self._ended_during(symptom):
                self._reasons.setdefault(SymptomKind.PAUSED, replace(symptom, kind=SymptomKind.PAUSED))
            return
        learns_of_successor = symptom.writer == self._leader and symptom.detail != self._leader
        if learns_of_successor and self._is_well_after_end(symptom):
            silence_s = (symptom.time_us - self._end_us) / 1e6
            silent = Symptom(SymptomKind.SILENT, self._leader, f"{silence_s:.1f}s", symptom.line)
            self._reasons.setdefault(SymptomKind.SILENT, silent)

    def _is_well_after_end(self, symptom: Symptom) -> bool:
        return symptom.time_us > self._end_us + _TOLERANCE_US

    def _ended_during(self, delay: Symptom) -> bool:
        """Return whether the reign ended during a delay of heartbeats that was long enough to cause an election."""
        if delay.seconds < _ELECTION_TIMEOUT_S:
            return False
        delay_began_us = delay.time_us - delay.seconds * 1e6
        return delay_began_us - _TOLERANCE_US <= self._end_us <= delay.time_us + _TOLERANCE_US

    def best_reason(self) -> Symptom | None:
        """Return the symptom that explains the end best, if there is one."""
        if self._handed_over_before_shutdown():
            return self._reasons[SymptomKind.HANDOVER]
        return next((self._reasons[kind] for kind in _REASONS if kind in self._reasons), None)

    def _handed_over_before_shutdown(self) -> bool:
        """Return whether the handover came first. Otherwise, it was only a part of the shutdown."""
        handover = self._reasons.get(SymptomKind.HANDOVER)
        shutdown = self._reasons.get(SymptomKind.STOPS)
        if handover is None or shutdown is None:
            return False
        # etcd 3.4 writes whole seconds in some lines, and those do not show what came first.
        has_precise_time = handover.time_us % _SECOND_US != 0
        return has_precise_time and handover.time_us < shutdown.time_us
