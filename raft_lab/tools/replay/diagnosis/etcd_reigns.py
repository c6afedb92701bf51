"""Find out who led a cluster of etcd, and why each reign ended. A reign is the time in which one leader leads."""

import math
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from itertools import zip_longest

from raft_lab.tools.replay.diagnosis.hashicorp_servers import is_anonymous
from raft_lab.tools.replay.diagnosis.symptom_kinds import SignKind
from raft_lab.tools.replay.diagnosis.symptoms import Sign, is_member_id
from raft_lab.tools.replay.observation import Seen

_SECOND_US = 1_000_000
_TOLERANCE_US = _SECOND_US  # times may be in whole seconds, and clocks differ a little
_NOTICED_WITHIN_US = 10_000_000  # members check their connections every five seconds
_ELECTION_TIMEOUT_S = 1  # etcd's default

_REASONS = (
    SignKind.STOPS,
    SignKind.FATAL,
    SignKind.EXITED,
    SignKind.HANDOVER,
    SignKind.REMOVED,
    SignKind.PAUSED,
    SignKind.KILLED,
    SignKind.CUT_OFF,
    SignKind.OUTBID,
    SignKind.RESTARTED,
    SignKind.UNREACHED,
    SignKind.SILENT,
)
"""Why a reign can end. If the logs show several of these signs, the first one counts."""
_NAME_A_LEADER = (SignKind.LEADS, SignKind.LED, SignKind.LEADERLESS)
_NO_LONGER_LEADS = (SignKind.TIMES_OUT, SignKind.CUT_OFF)
_SHOW_THAT_WRITER_RUNS = (*_NAME_A_LEADER, SignKind.HEARS, SignKind.LATE)
_MAY_BE_WRITTEN_BY_OTHERS = (SignKind.UNREACHED, SignKind.LATE, SignKind.HANDOVER, SignKind.OUTBID)


@dataclass(slots=True)
class Reign:
    """The time in which a member led.

    Attributes:
        leader: the member's id.
        begins: the line in which it says that it was elected, or else the first line that calls it the leader.
        lost_by: for each member that lost this leader and did not find it again, the line that says so.
        reason: the sign that proves why the reign ended, if there is one.
        term: its term, if a line names it.
        is_confirmed: whether a line shows that it leads, and not only that a member has lost it.
    """

    leader: str
    begins: Seen
    lost_by: dict[str, Seen] = field(default_factory=dict)
    reason: Sign | None = None
    term: int | None = None
    is_confirmed: bool = False

    @property
    def is_exact(self) -> bool:
        """Whether the leader's own log says when it was elected. Others may learn it much later."""
        return _is_leaders_own_line(self.begins)


def _is_leaders_own_line(election: Seen) -> bool:
    """Return whether the new leader wrote this line. It sends the news of its election, and the others receive it."""
    return bool(election.sent)


def reigns_of(signs: Sequence[Sign]) -> list[Reign]:
    """Return the reigns in the order of their beginnings. The signs are in the order of their times."""
    succession = _Succession()
    signs_about: dict[str, list[Sign]] = defaultdict(list)
    for sign in signs:
        succession.add(sign)
        member = sign.member if sign.kind in _MAY_BE_WRITTEN_BY_OTHERS else sign.writer
        signs_about[member].append(sign)

    reigns = succession.reigns
    for reign, next_reign in zip_longest(reigns, reigns[1:]):
        reign.reason = _reason_for_end(reign, next_reign, signs_about[reign.leader])
    return reigns


class _Succession:
    """Takes signs in the order of their times, and lists the reigns."""

    def __init__(self) -> None:
        self.reigns: list[Reign] = []
        # Terms begin again at 1 when a member begins without its data, so both of these are kept for each `Seen.run`.
        self._current: dict[int, Reign] = {}
        self._highest_term: dict[int, int] = defaultdict(int)

    def add(self, sign: Sign) -> None:
        """Take the next sign."""
        line = sign.line
        if sign.kind is SignKind.STARTS and line.run in self._current:
            self._current[line.run].lost_by.setdefault(line.writer, line)  # until it finds the leader again
        if sign.kind is SignKind.CUT_OFF and is_member_id(line.writer) and not self.reigns:
            self._advance(line.writer, line)  # only a leader steps down
        reign = self._current.get(line.run)
        if sign.kind in _NO_LONGER_LEADS and reign and reign.leader == line.writer:
            reign.lost_by.setdefault(line.writer, line)  # the line in which it lost itself as the leader may be missing
        if sign.kind is SignKind.FOLLOWED and reign and reign.leader == line.writer != sign.member:
            reign.lost_by.pop(sign.member, None)
        if sign.kind in _NAME_A_LEADER:
            self._add_news_of_leader(sign)

    def _add_news_of_leader(self, sign: Sign) -> None:
        line = sign.line
        leader = sign.detail
        reign = self._advance(leader, line)
        if sign.kind is SignKind.LEADS:
            reign.lost_by.pop(line.writer, None)  # the writer has a leader again
        if reign.leader != leader:
            return  # the line is about an earlier reign
        reign.term = max(reign.term or 0, line.says.term_or(0)) or None
        reign.is_confirmed |= sign.kind is not SignKind.LEADERLESS
        if sign.kind is SignKind.LEADERLESS:
            reign.lost_by.setdefault(line.writer, line)
        elif _is_leaders_own_line(line) and not reign.is_exact:
            reign.begins = line  # this is more exact than the line of a follower

    def _advance(self, leader: str, line: Seen) -> Reign:
        """Begin a new reign if the line shows one, and return the current reign."""
        term = line.says.term_or(0)
        if line.run not in self._current:  # this is the first news of a leader in this run
            reign = self.reigns[-1] if self._joins_last_reign(leader, line) else self._begin_reign(leader, line)
        elif self._is_new_reign(leader, line):
            reign = self._begin_reign(leader, line)
        else:
            reign = self._current[line.run]
        self._current[line.run] = reign
        self._highest_term[line.run] = max(term, self._highest_term[line.run])
        return reign

    def _is_new_reign(self, leader: str, line: Seen) -> bool:
        """Return whether a line is about a later reign than the current one. hashicorp/raft often omits the term."""
        current = self._current[line.run]
        is_recent = line.sort_time_us - current.begins.sort_time_us <= _NOTICED_WITHIN_US
        if line.says.term is None and not _is_leaders_own_line(line):
            may_be_old_news = is_recent and any(reign.leader == leader for reign in self.reigns[-2:])
            return leader != current.leader and not may_be_old_news and not is_anonymous(current.leader)
        if current.begins.says.term is None and current.leader == leader and not current.is_exact:
            return not is_recent or bool(current.lost_by)  # otherwise, a follower's line only came first
        return line.says.term is None or line.says.term > self._highest_term[line.run]

    def _begin_reign(self, leader: str, line: Seen) -> Reign:
        reign = Reign(leader, line)
        self.reigns.append(reign)
        return reign

    def _joins_last_reign(self, leader: str, line: Seen) -> bool:
        """Return whether a member without its old data has found the leader that the others already have."""
        if not self.reigns or _is_leaders_own_line(line):
            return False
        last = self.reigns[-1]
        return last.leader == leader and last.begins.says.term_or(0) == line.says.term_or(0)


def _reason_for_end(reign: Reign, next_reign: Reign | None, leaders_signs: list[Sign]) -> Sign | None:
    """Return the sign that proves why a reign ended, if there is one."""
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
    first = bisect_left(leaders_signs, begin_us, key=lambda sign: sign.time_us)
    for index in range(first, len(leaders_signs)):  # a slice would copy the signs once for each reign
        sign = leaders_signs[index]
        if evidence.comes_too_late(sign):
            break
        evidence.add(sign)
    return evidence.best_reason()


class _Evidence:
    """Collects the signs about a leader that may explain why its reign ended at `end_us`."""

    def __init__(self, leader: str, end_us: float) -> None:
        self._leader = leader
        self._end_us = end_us
        self._back_us = math.inf  # when the leader's own log continues after the end of its reign
        self._reasons: dict[SignKind, Sign] = {}

    def comes_too_late(self, sign: Sign) -> bool:
        """Return whether a sign is too long after the end to explain it."""
        if sign.kind in (SignKind.KILLED, SignKind.RESTARTED):
            return False  # only the next start shows a crash, however late that is
        is_after_leaders_return = sign.time_us > self._back_us + _TOLERANCE_US
        is_long_after_end = sign.time_us > self._end_us + _NOTICED_WITHIN_US + _TOLERANCE_US
        return is_after_leaders_return or is_long_after_end

    def add(self, sign: Sign) -> None:
        """Take the next sign about the leader."""
        if sign.kind in (SignKind.LATE, SignKind.LEADS):
            self._add_indirect_reason(sign)
        elif self._is_best_of_its_kind(sign):
            self._reasons[sign.kind] = sign
        shows_that_leader_runs = sign.writer == self._leader and sign.kind in _SHOW_THAT_WRITER_RUNS
        if shows_that_leader_runs and sign.time_us > self._end_us:
            self._back_us = min(self._back_us, sign.time_us)

    def _is_best_of_its_kind(self, sign: Sign) -> bool:
        """Return whether a sign can explain the end, and does so better than earlier signs of its kind."""
        is_first = sign.kind not in self._reasons
        match sign.kind:
            case SignKind.STOPS | SignKind.FATAL | SignKind.EXITED | SignKind.HANDOVER | SignKind.REMOVED:
                return is_first and sign.member == self._leader and not self._is_well_after_end(sign)
            case SignKind.CUT_OFF:
                return is_first
            case SignKind.OUTBID:
                return sign.time_us <= self._end_us  # the last one before the end counts
            case SignKind.UNREACHED:
                return is_first or bool(sign.detail)  # prefer a line that names the error
            case SignKind.KILLED | SignKind.RESTARTED:
                return self._back_us == math.inf  # if it still ran after the end, it was killed only later
        return False

    def _add_indirect_reason(self, sign: Sign) -> None:
        """Conclude from late heartbeats that the leader was paused, or from late news that it had noticed nothing."""
        if sign.kind is SignKind.LATE:
            if self._ended_during(sign):
                self._reasons.setdefault(SignKind.PAUSED, replace(sign, kind=SignKind.PAUSED))
            return
        learns_of_successor = sign.writer == self._leader and sign.detail != self._leader
        if learns_of_successor and self._is_well_after_end(sign):
            silence_s = (sign.time_us - self._end_us) / 1e6
            silent = Sign(SignKind.SILENT, self._leader, f"{silence_s:.1f}s", sign.line)
            self._reasons.setdefault(SignKind.SILENT, silent)

    def _is_well_after_end(self, sign: Sign) -> bool:
        return sign.time_us > self._end_us + _TOLERANCE_US

    def _ended_during(self, delay: Sign) -> bool:
        """Return whether the reign ended during a delay of heartbeats that was long enough to cause an election."""
        if delay.seconds < _ELECTION_TIMEOUT_S:
            return False
        delay_began_us = delay.time_us - delay.seconds * 1e6
        return delay_began_us - _TOLERANCE_US <= self._end_us <= delay.time_us + _TOLERANCE_US

    def best_reason(self) -> Sign | None:
        """Return the sign that explains the end best, if there is one."""
        if self._handed_over_before_shutdown():
            return self._reasons[SignKind.HANDOVER]
        return next((self._reasons[kind] for kind in _REASONS if kind in self._reasons), None)

    def _handed_over_before_shutdown(self) -> bool:
        """Return whether the handover came first. Otherwise, it was only a part of the shutdown."""
        handover = self._reasons.get(SignKind.HANDOVER)
        shutdown = self._reasons.get(SignKind.STOPS)
        if handover is None or shutdown is None:
            return False
        # etcd 3.4 writes whole seconds in some lines, and those do not show what came first.
        has_precise_time = handover.time_us % _SECOND_US != 0
        return has_precise_time and handover.time_us < shutdown.time_us
