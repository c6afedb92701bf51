"""Keep track of the members of a cluster: who runs, who has a leader, and who reaches whom.

A log that simply ends proves nothing, because a healthy member rarely writes. Its member counts as missing only once
another member cannot reach it.
"""

from collections import Counter, defaultdict
from dataclasses import dataclass, field
from typing import NamedTuple

from raft_lab.tools.replay.diagnosis.symptoms import Symptom
from raft_lab.tools.replay.members import is_anonymous, is_member
from raft_lab.tools.replay.symptoms import DEATHS, FINAL_SYMPTOMS, SymptomKind

_SMALLEST_CLUSTER = 3  # assumed until a member asks for votes, which shows who the voters are
_TOLERANCE_US = 2_000_000  # times may be in whole seconds, and clocks differ a little
_REPEATED_WITHIN_US = 30_000_000  # hashicorp/raft logs each failed request, but not that they work again


@dataclass(slots=True)
class _View:
    """What the log of one member shows since it last started.

    Attributes:
        last_us: the time of its latest line.
        leaderless: the first symptom that it has no leader, if it has none now.
        asked: the members that it has asked for votes since it last had a leader.
        has_asked_twice: whether it has asked one of them again, so that `asked` has all other voters.
        waiting: for each member that has not answered, the first such request.
        unreached: the first symptom about each member that it cannot reach, or that has ignored two requests.
        last_failure_us: when a request to each member last failed.
        has_settled: whether it has stopped asking for votes without naming a leader.
        found_leader_us: when it last found a leader. With whole seconds, lines from that election may come later.
    """

    last_us: int = 0
    leaderless: Symptom | None = None
    asked: set[str] = field(default_factory=set)
    has_asked_twice: bool = False
    waiting: dict[str, Symptom] = field(default_factory=dict)
    unreached: dict[str, Symptom] = field(default_factory=dict)
    last_failure_us: dict[str, int] = field(default_factory=dict)
    has_settled: bool = False
    found_leader_us: int | None = None

    def finds_leader(self, leader: str) -> None:
        """Record that the member has a leader. Votes that it no longer needs show nothing about the voters."""
        self.leaderless = None
        self.unreached = {
            other: symptom for other, symptom in self.unreached.items() if symptom.kind is not SymptomKind.UNANSWERED
        }
        self.asked.clear()
        self.has_asked_twice = False
        self.waiting.clear()
        self.reaches(leader)

    def reaches(self, member: str) -> None:
        """Record that another member answers."""
        self.waiting.pop(member, None)
        self.unreached.pop(member, None)

    def forget_failures_before(self, time_us: int) -> None:
        """Forget the members to which no request has failed since that time."""
        for member, last_us in self.last_failure_us.items():
            if last_us < time_us:
                self.reaches(member)


class Minority(NamedTuple):
    """What shows that there is no majority.

    Attributes:
        left: the members that still run.
        absent: for each member that they lack, the first symptom of that.
        since: the symptom about the member without which there was no majority.
    """

    left: list[str]
    absent: dict[str, Symptom]
    since: Symptom


class Roster:
    """Takes symptoms in the order of their times, and knows the state of the members after the latest one.

    Attributes:
        down: for each member that was shut down or has died, the symptom of that. If a log does not show whose it is,
            the key is its stream.
        deaths: how often each member has died since it last found a leader.
        removed: the members that have left the cluster.
        nameless_shutdowns: how many lines about a shutdown do not show their member, since the last start of any.
    """

    def __init__(self) -> None:
        self.down: dict[str, Symptom] = {}
        self.deaths: Counter[str] = Counter()
        self.removed: set[str] = set()
        self.nameless_shutdowns = 0
        self._mentioned: set[str] = set()
        self._stated_size = 0
        self._views: dict[str, _View] = defaultdict(_View)

    def add(self, symptom: Symptom) -> None:
        """Take the next symptom."""
        self._mentioned.update(filter(is_member, (symptom.writer, symptom.member)))
        self._update_processes(symptom)
        if is_member(symptom.writer):
            self._update_view(self._views[symptom.writer], symptom)
            self._add_hashicorp_symptom(self._views[symptom.writer], symptom)

    def _update_processes(self, symptom: Symptom) -> None:
        match symptom.kind:
            case SymptomKind.BEGINS | SymptomKind.STARTS:
                self._note_start(symptom)
            case SymptomKind.LEADS:  # the lines about its start may be missing
                self.down.pop(symptom.writer, None)
                del self.deaths[symptom.writer]
            case SymptomKind.GONE | SymptomKind.REMOVED:
                if is_member(symptom.member):  # other members may go on writing to the same stream
                    self.removed.add(symptom.member)
                    self.down.pop(symptom.member, None)
            case SymptomKind.REACHED | SymptomKind.FOLLOWED if (
                symptom.member in self.down
            ):  # its log ends before its next start
                end = self.down[symptom.member]
                if end.line.source.time is not None and symptom.time_us > end.time_us + _TOLERANCE_US:
                    del self.down[symptom.member]
                    self._views.pop(symptom.member, None)
            case kind if kind in FINAL_SYMPTOMS and symptom.writer not in self.removed:
                if kind is SymptomKind.STOPS and not is_member(symptom.writer):
                    self.nameless_shutdowns += 1
                earlier = self.down.get(symptom.writer)
                if earlier is None or earlier.kind is SymptomKind.STOPS:
                    self.down[symptom.writer] = symptom
                    self.deaths[symptom.writer] += kind in DEATHS

    def _note_start(self, start: Symptom) -> None:
        self._views.pop(start.writer, None)
        self.nameless_shutdowns = 0
        for name, end in list(self.down.items()):
            may_be_same_member = not is_member(name) and end.line.source.file == start.line.source.file
            if name == start.writer or may_be_same_member:
                del self.down[name]

    def _update_view(self, view: _View, symptom: Symptom) -> None:
        view.last_us = symptom.time_us
        match symptom.kind:
            case SymptomKind.LEADS:
                view.finds_leader(symptom.detail)
                view.found_leader_us = symptom.line.time_us
                self._mentioned.update(filter(is_member, [symptom.detail]))
            case SymptomKind.LEADERLESS if SymptomKind.TIMES_OUT in symptom.line.symptoms:  # it had a leader until now
                view.leaderless = symptom
            case SymptomKind.LEADERLESS | SymptomKind.TRIES | SymptomKind.CUT_OFF | SymptomKind.STEPS_DOWN:
                view.leaderless = view.leaderless or symptom
            case SymptomKind.BEGINS | SymptomKind.STARTS:
                view.leaderless = symptom
            case SymptomKind.UNANSWERED if symptom.time_us != view.found_leader_us:
                view.leaderless = view.leaderless or symptom
                view.has_asked_twice |= symptom.detail in view.asked
                view.asked.add(symptom.detail)
                first_request = view.waiting.setdefault(symptom.detail, symptom)
                if symptom.time_us > first_request.time_us:
                    view.unreached.setdefault(symptom.detail, first_request)
            case SymptomKind.UNREACHED | SymptomKind.CERTIFICATE:
                view.unreached.setdefault(symptom.member, symptom)
                view.last_failure_us[symptom.member] = symptom.time_us
            case SymptomKind.REACHED:
                view.reaches(symptom.member)
            case SymptomKind.HEARS:
                view.reaches(symptom.detail)

    def _add_hashicorp_symptom(self, view: _View, symptom: Symptom) -> None:
        """Take a symptom that only hashicorp/raft gives. Its followers do not log that they have found a leader."""
        match symptom.kind:
            case SymptomKind.TIMES_OUT:
                view.leaderless = view.leaderless or symptom
                view.has_settled = False
                view.forget_failures_before(symptom.time_us - _REPEATED_WITHIN_US)
            case SymptomKind.SETTLES | SymptomKind.GOES_QUIET:  # without a leader, it would soon time out again
                view.leaderless = None
                view.has_settled = True
            case SymptomKind.FOLLOWED if (
                symptom.line.source.time is None
            ):  # other logs may be from before or after this
                view.reaches(symptom.member)
            case SymptomKind.FOLLOWED:
                self._note_follower(symptom.member, leader=symptom.writer)
            case SymptomKind.SIZE:
                self._stated_size = int(symptom.detail)

    def _note_follower(self, member: str, leader: str) -> None:
        """Record that a leader reaches a member. Followers send no requests, so their own logs never show that."""
        self.removed.discard(member)  # unlike etcd's ids, an address can join again
        for view in self._views.values():
            view.reaches(member)
        if member in self._views:
            self._views[member].finds_leader(leader)
        self._views[leader].leaderless = None  # the line about its victory may be missing

    # --- Questions ---

    def running(self) -> list[str]:
        """Return the members that have a log, and of which nothing shows that they have stopped."""
        return [member for member in self._views if not self.is_absent(member)]

    def have_all_stopped(self) -> bool:
        """Return whether each log shows the end of its member, or the logs show as many ends as there are members."""
        if 0 < self._known_size() <= len(self.down):  # any other log is a stray part of one of theirs
            return True
        return all(member in self.down or member in self.removed for member in self._views)

    def with_logs(self) -> set[str]:
        """Return the members that have written lines so far."""
        return set(self._views)

    def is_absent(self, member: str) -> bool:
        """Return whether a member has stopped, or has been silent since another one lost contact with it."""
        if member in self.down or member in self.removed:
            return True
        own = self._views.get(member, _View())
        for other, view in self._views.items():
            loss = view.unreached.get(member)
            if is_anonymous(member) and other != member:
                loss = self._loss_of_a_stranger(view, own)
            # If both have lost each other, both still run.
            if loss and other not in own.unreached and own.last_us <= loss.time_us + _TOLERANCE_US:
                return True
        return False

    def _loss_of_a_stranger(self, view: _View, own: _View) -> Symptom | None:
        """Return the latest loss in a view that may be about the anonymous member whose view is `own`."""
        known = self._views.keys() | own.last_failure_us.keys()
        losses = [symptom for member, symptom in view.unreached.items() if member not in known]
        return max(losses, key=lambda symptom: symptom.time_us, default=None)

    def has_written_since(self, member: str, time_us: int) -> bool:
        """Return whether the log of a member goes on well after this time."""
        return self._views.get(member, _View()).last_us > time_us + _TOLERANCE_US

    def may_have_stopped(self, member: str) -> bool:
        """Return whether an unknown member has stopped since the last line of this one."""
        last_us = self._views.get(member, _View()).last_us
        return any(not is_member(name) and end.time_us >= last_us for name, end in self.down.items())

    def leaderless(self) -> dict[str, Symptom]:
        """Return the running members that have no leader, each with the first symptom of that."""
        return {member: symptom for member in self.running() if (symptom := self._views[member].leaderless)}

    def cut_off_from(self, leader: str) -> dict[str, Symptom]:
        """Return the running members that cannot reach this member, each with the first symptom of that."""
        views = {member: self._views[member] for member in self.running() if not self._views[member].has_settled}
        return {member: symptom for member, view in views.items() if (symptom := view.unreached.get(leader))}

    def minority(self) -> Minority | None:
        """Return what shows that there is no majority, or None if there may be one."""
        running = self.running()
        if not running:
            stopped = {member: end for member, end in self.down.items() if is_member(member)}
            since = _loss_of_majority(stopped, self._assumed_size())
            return Minority([], stopped, since) if since else None

        absent: dict[str, Symptom] = {}
        losses = []
        for member in running:
            view = self._views[member]
            lacks, size = self._lacked_by(view)
            loss = _loss_of_majority(lacks, size)
            if loss is None:
                return None
            losses.append(loss)
            absent = lacks | absent
        # The majority was lost only when the last member had lost it.
        return Minority(running, absent, max(losses, key=lambda symptom: symptom.time_us))

    def _lacked_by(self, view: _View) -> tuple[dict[str, Symptom], int]:
        """Return the voters that a member lacks, and how many voters there are."""
        voters = (view.asked if view.has_asked_twice else self._mentioned | view.asked) - self.removed
        lacks = {}
        if view.leaderless:  # otherwise it may have a majority that the logs do not mention
            lacks = {member: symptom for member, symptom in view.unreached.items() if member in voters}
        for member, end in self.down.items():
            # A panic has no time of its own, so the others' lines show better when it happened.
            if member in voters and (member not in lacks or end.line.source.time is not None):
                lacks[member] = end
        if view.has_asked_twice:
            return lacks, len(voters) + 1  # a candidate does not ask itself
        return lacks, self._known_size() or max(len(voters - self._doubles()), self._assumed_size())

    def _known_size(self) -> int:
        """Return the size that a line has stated, or 0. If the logs name more addresses, that line is out of date."""
        addresses = [name for name in self._mentioned - self.removed if ":" in name and not is_anonymous(name)]
        return self._stated_size and max(self._stated_size, len(addresses))

    def _assumed_size(self) -> int:
        return self._known_size() or max(len(self._mentioned - self.removed - self._doubles()), _SMALLEST_CLUSTER)

    def _doubles(self) -> set[str]:
        """Return the anonymous members that are probably also counted under an address that nobody reaches."""
        return {name for name in self._views if is_anonymous(name) and name not in self.down and self.is_absent(name)}


def _loss_of_majority(absent: dict[str, Symptom], size: int) -> Symptom | None:
    """Return the symptom after which at most half of the members were left, if there is one."""
    in_order = sorted(absent.values(), key=lambda symptom: symptom.time_us)
    can_be_spared = (size - 1) // 2
    return in_order[can_be_spared] if len(in_order) > can_be_spared else None
