"""For each kind of symptom that the user hears about: whom it concerns, how serious it is, and when it is over."""

import math
from enum import Enum, auto

from raft_lab.base.values import Value
from raft_lab.tools.replay.symptoms import SymptomKind


class Subject(Enum):
    """Whom a finding is about."""

    EACH_MEMBER = auto()  # each member that shows the symptom gets a finding of its own
    MEMBERS = auto()  # one finding lists all members that show the symptom
    CLUSTER = auto()  # one finding, which names no member


class Severity(Enum):
    """How serious a finding is."""

    DAMAGE = auto()  # someone must repair it
    NEWS = auto()  # it matters more than a change of leader, so the summary begins with it
    WARNING = auto()  # it deserves a look
    OVER = auto()  # nobody has to act


class FindingRule(Value):
    """When symptoms of one kind are reported.

    Attributes:
        subject: whom the finding is about.
        severity: how serious it is.
        until: later symptoms that show that the trouble is over. They must be about the same member, unless the
            subject is the cluster.
        until_it_leads: whether the trouble is also over when the member becomes leader.
        unless: symptoms that say more, so that this one adds nothing.
        usual_count: how often a member of a healthy cluster shows this symptom.
        afterwards: what is reported once the trouble is over.
        minor_below_s: symptoms with durations below this count as trouble that is over.
        tolerated_count: trouble that is over deserves a look if a member has it more often than this.
        is_member_failure: whether this is one of the ways in which a member fails. One failure causes several of these
            symptoms, so only the most important one is reported for each member.
    """

    subject: Subject
    severity: Severity = Severity.WARNING
    until: tuple[SymptomKind, ...] = ()
    until_it_leads: bool = False
    unless: tuple[SymptomKind, ...] = ()
    usual_count: int = 0
    afterwards: SymptomKind | None = None
    minor_below_s: float = 0
    tolerated_count: float = 3
    is_member_failure: bool = False


FINDING_RULES = {
    SymptomKind.WIPED: FindingRule(
        Subject.EACH_MEMBER, Severity.DAMAGE, until=(SymptomKind.GONE,), is_member_failure=True
    ),
    SymptomKind.BACKWARDS: FindingRule(
        Subject.EACH_MEMBER, Severity.DAMAGE, until=(SymptomKind.GONE,), is_member_failure=True
    ),
    SymptomKind.BOOTSTRAPPED: FindingRule(
        Subject.EACH_MEMBER, Severity.DAMAGE, until=(SymptomKind.GONE, SymptomKind.LEADS), is_member_failure=True
    ),
    SymptomKind.ALONE: FindingRule(
        Subject.EACH_MEMBER, Severity.DAMAGE, until=(SymptomKind.GONE,), is_member_failure=True
    ),
    SymptomKind.MISMATCH: FindingRule(Subject.CLUSTER, Severity.DAMAGE, until=(SymptomKind.GONE,)),
    SymptomKind.UNINVITED: FindingRule(
        Subject.EACH_MEMBER, Severity.DAMAGE, until=(SymptomKind.LEADS,), is_member_failure=True
    ),
    SymptomKind.CORRUPT: FindingRule(Subject.CLUSTER, Severity.DAMAGE),
    SymptomKind.FORCED: FindingRule(Subject.EACH_MEMBER, Severity.DAMAGE),
    SymptomKind.DISK_FULL: FindingRule(
        Subject.EACH_MEMBER, Severity.DAMAGE, until=(SymptomKind.STARTS,), is_member_failure=True
    ),
    SymptomKind.FATAL: FindingRule(
        Subject.EACH_MEMBER,
        Severity.DAMAGE,
        until=(SymptomKind.LEADS,),
        afterwards=SymptomKind.CRASHED,
        is_member_failure=True,
    ),
    SymptomKind.FULL: FindingRule(
        Subject.CLUSTER, Severity.DAMAGE, until=(SymptomKind.DISARMED,), afterwards=SymptomKind.WAS_FULL
    ),
    SymptomKind.LOST_LEASE: FindingRule(Subject.EACH_MEMBER, Severity.NEWS),
    SymptomKind.EXITED: FindingRule(Subject.EACH_MEMBER, is_member_failure=True),
    SymptomKind.CRASHED: FindingRule(Subject.EACH_MEMBER),
    SymptomKind.STARTED_EMPTY: FindingRule(Subject.EACH_MEMBER, Severity.NEWS),
    SymptomKind.RESTORED: FindingRule(Subject.CLUSTER, Severity.NEWS),
    SymptomKind.REPAIRED: FindingRule(Subject.EACH_MEMBER, Severity.NEWS),
    SymptomKind.OUTAGE: FindingRule(Subject.MEMBERS, Severity.NEWS),
    SymptomKind.REMOVED: FindingRule(Subject.EACH_MEMBER, unless=(SymptomKind.FORCED,)),
    SymptomKind.REJECTED: FindingRule(
        Subject.EACH_MEMBER, until=(SymptomKind.REMOVED, SymptomKind.STOPS, SymptomKind.GONE)
    ),
    SymptomKind.CERTIFICATE: FindingRule(Subject.MEMBERS, Severity.DAMAGE),
    SymptomKind.CERTIFICATES: FindingRule(Subject.CLUSTER, unless=(SymptomKind.CERTIFICATE,)),
    SymptomKind.LOOPBACK: FindingRule(Subject.MEMBERS, Severity.NEWS, until=(SymptomKind.GONE,)),
    SymptomKind.MOVED: FindingRule(Subject.MEMBERS, Severity.NEWS, until=(SymptomKind.FOLLOWED, SymptomKind.LEADS)),
    SymptomKind.DROPPED: FindingRule(Subject.MEMBERS, Severity.NEWS, until=(SymptomKind.FOLLOWED,)),
    SymptomKind.NOT_A_MEMBER: FindingRule(Subject.MEMBERS, until=(SymptomKind.FOLLOWED, SymptomKind.TRIES)),
    SymptomKind.NO_MAJORITY: FindingRule(
        Subject.CLUSTER, unless=(SymptomKind.UNANSWERED, SymptomKind.ALONE, SymptomKind.MISMATCH, SymptomKind.MOVED)
    ),
    SymptomKind.UNANSWERED: FindingRule(
        Subject.EACH_MEMBER,
        until=(SymptomKind.LEADS, SymptomKind.STARTS, SymptomKind.STOPS, SymptomKind.HEARS),
        unless=(SymptomKind.ALONE, SymptomKind.MISMATCH),
    ),
    SymptomKind.PAUSED: FindingRule(Subject.EACH_MEMBER, Severity.OVER, tolerated_count=1),
    SymptomKind.KILLED: FindingRule(Subject.EACH_MEMBER, Severity.OVER, tolerated_count=1, is_member_failure=True),
    SymptomKind.RESTARTED: FindingRule(Subject.MEMBERS, Severity.OVER, is_member_failure=True),
    SymptomKind.LATE: FindingRule(Subject.EACH_MEMBER, minor_below_s=0.2, tolerated_count=10),
    SymptomKind.DISK: FindingRule(Subject.MEMBERS),
    SymptomKind.SLOW: FindingRule(Subject.MEMBERS, minor_below_s=1, tolerated_count=10),
    SymptomKind.READS_WAIT: FindingRule(Subject.MEMBERS),
    SymptomKind.BEHIND: FindingRule(Subject.EACH_MEMBER, until=(SymptomKind.LEADS,), until_it_leads=True),
    SymptomKind.TRIES: FindingRule(
        Subject.EACH_MEMBER,
        until=(SymptomKind.LEADS, SymptomKind.STARTS, SymptomKind.STOPS, SymptomKind.FOLLOWED),
        unless=(
            SymptomKind.UNANSWERED,
            SymptomKind.NO_MAJORITY,
            SymptomKind.ALONE,
            SymptomKind.MISMATCH,
            SymptomKind.MOVED,
        ),
        usual_count=3,
    ),
    SymptomKind.LOST: FindingRule(Subject.EACH_MEMBER, until_it_leads=True, usual_count=2),
    SymptomKind.DISTURBS: FindingRule(Subject.EACH_MEMBER, until_it_leads=True),
    SymptomKind.STEPS_DOWN: FindingRule(Subject.MEMBERS),
    SymptomKind.CUT_OFF: FindingRule(Subject.EACH_MEMBER, unless=(SymptomKind.STEPS_DOWN,)),
    SymptomKind.UNREACHED: FindingRule(
        Subject.MEMBERS,
        until=(
            SymptomKind.REACHED,
            SymptomKind.FOLLOWED,
            SymptomKind.STARTS,
            SymptomKind.STOPS,
            SymptomKind.REMOVED,
            SymptomKind.GONE,
        ),
        afterwards=SymptomKind.WAS_UNREACHED,
        is_member_failure=True,
    ),
    SymptomKind.TIMED_OUT: FindingRule(Subject.CLUSTER),
    SymptomKind.CLOCKS: FindingRule(Subject.CLUSTER),
    SymptomKind.LEARNER: FindingRule(Subject.CLUSTER),
    SymptomKind.FULL_BUFFERS: FindingRule(Subject.EACH_MEMBER),
    SymptomKind.UNHEARD: FindingRule(Subject.EACH_MEMBER),
    SymptomKind.UNEXPLAINED: FindingRule(Subject.EACH_MEMBER),
    SymptomKind.SILENT: FindingRule(Subject.EACH_MEMBER, Severity.OVER),
    SymptomKind.OUTBID: FindingRule(Subject.EACH_MEMBER, Severity.OVER),
    SymptomKind.STOPS: FindingRule(Subject.MEMBERS, Severity.OVER, tolerated_count=math.inf),
    SymptomKind.HANDOVER: FindingRule(Subject.EACH_MEMBER, Severity.OVER, tolerated_count=math.inf),
    SymptomKind.WAS_FULL: FindingRule(Subject.CLUSTER, Severity.OVER, unless=(SymptomKind.FULL,)),
    SymptomKind.WAS_UNREACHED: FindingRule(Subject.MEMBERS, Severity.OVER, is_member_failure=True),
}
"""Findings are shown in this order, the most important first. `incidents.toml` has a text for each of these kinds."""
