"""Decide how a run ends: who leads, who has stopped, and whether there is a majority. This works for any program."""

from collections.abc import Sequence
from dataclasses import dataclass, field

from raft_lab.base.values import Value
from raft_lab.tools.replay.diagnosis.etcd_reigns import Reign
from raft_lab.tools.replay.diagnosis.roster import Minority, Roster
from raft_lab.tools.replay.diagnosis.symptoms import Symptom
from raft_lab.tools.replay.members import is_member, is_member_id
from raft_lab.tools.replay.observation import LoggedRole, Observation, Source
from raft_lab.tools.replay.symptoms import DEATHS, START_SYMPTOMS, SymptomKind

_ORDERLY_WITHIN_US = 60_000_000  # members that are shut down or started together need at most this long
_BEFORE_ANY_LEADER = (*START_SYMPTOMS, SymptomKind.TIMES_OUT)
_NOTICED_WITHIN_US = 15_000_000  # a member that runs writes about a lost connection by then
_SHORTEST_OUTAGE_US = 3_000_000  # a member that wakes from a pause needs less time to connect again
_SLOWEST_SHUTDOWN_US = 8_000_000  # etcd's leader tries for 7 s to hand over, and starts elections in that time


@dataclass(slots=True)
class Outage:
    """A time in which the logs show no majority.

    Attributes:
        minority: who was left, who was absent, and since when.
        until: the symptom that ended it. None if the logs show no end.
        start: the start of the member that was left, if it had not had a leader since then.
        includes_leader: whether the last leader was among those that were left. Had the others run and had a majority,
            they would have logged an election.
        restarted: the members that have started during this time.
        candidates: the members that have asked for votes during this time.
        is_witnessed: whether a member that was left shows that it went on running without a majority. Otherwise, it may
            have been shut down with the others, or the lines about their return may be missing.
        is_one_sided: whether all logs are from the members that were left. The others may have had a majority.
    """

    minority: Minority
    until: Symptom | None = None
    start: Symptom | None = None
    includes_leader: bool = False
    restarted: set[str] = field(default_factory=set)
    candidates: set[str] = field(default_factory=set)
    is_witnessed: bool = False
    is_one_sided: bool = False


class Ending(Value):
    """The state of a cluster when its logs end.

    Attributes:
        reign: the reign of the member that leads. None if the logs show no such member.
        leaderless: the running members that have no leader, each with the first symptom of that.
        shut_down: the symptoms about the members that were shut down, and not started again.
        dead: the symptoms about the members that have died, and were not started again.
        is_all_shut_down: whether all members with logs were shut down, and had a majority until then.
        may_lack_majority: whether too few members seem to be left, even if the logs end too soon to prove an outage.
        outages: the times without a majority. Only the last one can be without an end.
        deaths: how often each member has died since it last found a leader.
        unread_stops: the writers that may have stopped, each with the line that suggests it and was not understood.
        final_stops: those of them whose log ends soon after that line.
    """

    reign: Reign | None
    leaderless: dict[str, Symptom]
    shut_down: list[Symptom]
    dead: list[Symptom]
    is_all_shut_down: bool
    may_lack_majority: bool
    outages: list[Outage]
    deaths: dict[str, int]
    unread_stops: dict[str, Source]
    final_stops: dict[str, Source]

    @property
    def open_outage(self) -> Outage | None:
        """The time without a majority that lasts until the logs end, if there is one."""
        return next((outage for outage in self.outages if outage.until is None), None)

    @property
    def has_trouble(self) -> bool:
        """Whether a member has died or has lost its leader, or whether a majority was or may be lost."""
        return bool(self.dead or self.outages) or self.may_lack_majority or self.has_lost_leader

    @property
    def has_lost_leader(self) -> bool:
        """Whether a member has no leader, and is not just waiting for the first one after its start."""
        return any(symptom.kind not in _BEFORE_ANY_LEADER for symptom in self.leaderless.values())

    @property
    def is_good(self) -> bool:
        """Whether all members run and have a leader, or all were shut down."""
        all_run = self.reign is not None and not (self.leaderless or self.shut_down or self.dead or self.unread_stops)
        return all_run or self.is_all_shut_down


def ending_of(lines: Sequence[Observation], symptoms: Sequence[Symptom], reigns: Sequence[Reign]) -> Ending:
    """Return the state after these lines and their symptoms, which are in the order of their times."""
    roster = Roster()
    outages = _Outages()
    for symptom in symptoms:
        roster.add(symptom)
        outages.add(symptom, roster)

    shut_down = [end for end in roster.down.values() if end.kind is SymptomKind.STOPS]
    dead = [end for end in roster.down.values() if end.kind is not SymptomKind.STOPS]
    lacks_majority = outages.is_open
    leaderless = roster.leaderless()
    reign = reigns[-1] if reigns else None
    if reign and roster.is_absent(reign.leader):
        leaderless = roster.cut_off_from(reign.leader) | leaderless
    if reign and (lacks_majority or _is_over(reign, lines) or not _still_leads(reign.leader, roster)):
        reign = None
    is_all_shut_down = bool(shut_down) and roster.have_all_stopped() and not (dead or lacks_majority)
    stops = _unread_stops(lines, roster)
    at_end_of_log = {line.unread_stop for line in lines if line.ends_with_unread_stop}
    return Ending(
        reign,
        leaderless,
        shut_down,
        dead,
        is_all_shut_down,
        may_lack_majority=lacks_majority,
        outages=outages.found,
        deaths=roster.deaths,
        unread_stops=stops,
        final_stops={writer: stop for writer, stop in stops.items() if stop in at_end_of_log},
    )


def _unread_stops(lines: Sequence[Observation], roster: Roster) -> dict[str, Source]:
    """Return the writers that seem to run, but whose last lines may be about a shutdown."""
    stops: dict[str, Source] = {}
    for line in lines:
        if SymptomKind.STARTS in line.symptoms:  # a log that names no member may be from the one that starts
            stops = {writer: stop for writer, stop in stops.items() if writer != line.writer and is_member(writer)}
        if line.unread_stop and line.writer not in roster.down and line.writer not in roster.removed:
            stops[line.writer] = line.unread_stop
    return stops


def _is_over(reign: Reign, lines: Sequence[Observation]) -> bool:
    """Return whether a leader has stepped down, is known only as a lost one, or has been overtaken by a later term."""
    if reign.leader in reign.lost_by or not reign.is_confirmed:
        return True
    return reign.term is not None and any(
        line.reported.term_or(0) > reign.term and (line.server == reign.leader or _has_joined_term(line))
        for line in lines
        if line.run == reign.begins.run
    )


def _has_joined_term(line: Observation) -> bool:
    """Return whether a member has its term from another one. A candidate that is cut off raises its term alone."""
    return line.reported.role is LoggedRole.FOLLOWER and not line.reported.asks_for_votes


def _still_leads(leader: str, roster: Roster) -> bool:
    """Return whether the last leader runs, has not stepped down, and has not lost all followers that have a log."""
    leaderless = roster.leaderless()
    if roster.is_absent(leader) or roster.may_have_stopped(leader) or leader in leaderless:
        return False
    if leaderless and roster.has_written_since(leader, max(symptom.time_us for symptom in leaderless.values())):
        return True  # without a majority, it would have stepped down
    running = set(roster.running())
    if running == {leader}:
        return True
    return bool(running - {leader} - leaderless.keys())  # without such a follower, no log shows that it still leads


class _Outages:
    """Follows a roster symptom by symptom, and lists the times without a majority."""

    def __init__(self) -> None:
        self._over: list[Outage] = []
        self._current: Outage | None = None  # it stays current until a member finds a leader
        self._last_leader = ""
        self._majority_returned: Symptom | None = None  # the first symptom since which there may have been a majority

    @property
    def found(self) -> list[Outage]:
        """The outages so far that are worth a report."""
        outages = [*self._over, self._current] if self._current else self._over
        return [outage for outage in outages if _is_worth_a_report(outage)]

    @property
    def is_open(self) -> bool:
        """Whether the latest symptoms show no majority."""
        return self._current is not None

    def add(self, symptom: Symptom, roster: Roster) -> None:
        """Take the next symptom, which the roster already knows."""
        current = self._current
        minority = roster.minority()
        if symptom.kind is SymptomKind.LEADS:
            self._last_leader = symptom.detail
        if current and not symptom.line.symptoms.keys().isdisjoint(START_SYMPTOMS):
            current.restarted.add(symptom.writer)
        if minority and _is_orderly_shutdown(minority, roster):
            if current and symptom.time_us - current.minority.since.time_us <= _ORDERLY_WITHIN_US:
                self._current = None
        elif current is None:
            self._current = _new_outage(minority, roster, self._last_leader) if minority else None
        elif minority:
            if current.restarted.isdisjoint(current.minority.absent) or not minority.left:
                current.minority = current.minority._replace(absent=minority.absent | current.minority.absent)
            else:  # members are back, and something else is the reason now
                current.minority = minority._replace(since=current.minority.since)
        elif _shows_a_mistake(symptom, current):
            self._current = None
        elif symptom.kind in (SymptomKind.LEADS, SymptomKind.GOES_QUIET):
            current.until = self._majority_returned or symptom
            current.is_witnessed |= _has_survivor(current)
            self._over.append(current)
            self._current = None
        if self._current and minority:
            _add_evidence(self._current, symptom, roster)
        self._majority_returned = None if minority else self._majority_returned or symptom


def _new_outage(minority: Minority, roster: Roster, last_leader: str) -> Outage:
    reasons = list(roster.leaderless().values())
    have_just_started = bool(reasons) and all(symptom.kind in START_SYMPTOMS for symptom in reasons)
    return Outage(
        minority, start=reasons[0] if have_just_started else None, includes_leader=last_leader in minority.left
    )


def _add_evidence(outage: Outage, symptom: Symptom, roster: Roster) -> None:
    """Record what a symptom from the time without a majority proves."""
    outage.is_one_sided = roster.with_logs() == set(outage.minority.left)
    if symptom.kind in (SymptomKind.TRIES, SymptomKind.UNANSWERED):
        outage.candidates.add(symptom.writer)
    are_all_candidates = outage.candidates.issuperset(outage.minority.absent)  # they run, and cannot reach each other
    outage.is_witnessed |= are_all_candidates or _is_witness(symptom, outage)


def _is_witness(symptom: Symptom, outage: Outage) -> bool:
    """Return whether a member that was left still writes, and for longer than its shutdown could take."""
    if symptom.writer not in outage.minority.left:
        return False
    if not is_member_id(symptom.writer):
        return True  # hashicorp/raft stops at once
    has_only_restarted = symptom.writer in outage.restarted - outage.candidates
    alone_since_us = max(outage.minority.since.time_us, outage.start.time_us if outage.start else 0)
    return not has_only_restarted and symptom.time_us - alone_since_us >= _SLOWEST_SHUTDOWN_US


def _has_survivor(outage: Outage) -> bool:
    """Return whether a member has asked for votes and run until the end of an outage that no shutdown had begun."""
    has_shutdown = any(symptom.kind is SymptomKind.STOPS for symptom in outage.minority.absent.values())
    return bool(outage.candidates - outage.restarted) and not has_shutdown


def _is_orderly_shutdown(minority: Minority, roster: Roster) -> bool:
    """Return whether all members with logs were shut down. In a joined log, we may only be able to count them."""
    if any(end.kind is not SymptomKind.STOPS for end in roster.down.values()):
        return False
    not_known_to_be_down = {*minority.left, *minority.absent} - roster.down.keys()
    return not minority.left or roster.have_all_stopped() or roster.nameless_shutdowns >= len(not_known_to_be_down)


def _shows_a_mistake(symptom: Symptom, outage: Outage) -> bool:
    """Return whether the majority was never lost: another member has run all along, and had only not written yet."""
    if outage.includes_leader:
        return False
    has_restarted = symptom.writer in outage.restarted
    if symptom.kind is SymptomKind.SETTLES and not has_restarted and symptom.writer in outage.minority.left:
        return symptom.time_us - outage.minority.since.time_us < _SHORTEST_OUTAGE_US  # an unknown member has answered
    is_soon = symptom.time_us - outage.minority.since.time_us <= _NOTICED_WITHIN_US
    absence = outage.minority.absent.get(symptom.writer)
    return absence is not None and absence.writer != symptom.writer and is_soon and not has_restarted


def _is_worth_a_report(outage: Outage) -> bool:
    has_death = any(symptom.kind in DEATHS for symptom in outage.minority.absent.values())
    if not outage.is_witnessed and not has_death:
        return False
    if outage.until is None:
        return True
    if outage.start:  # the first member of a cluster always waits for the second
        return outage.until.time_us - outage.start.time_us > _ORDERLY_WITHIN_US
    return outage.until.time_us - outage.minority.since.time_us >= _SHORTEST_OUTAGE_US
