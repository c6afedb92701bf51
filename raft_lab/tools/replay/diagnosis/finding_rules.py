"""For each kind of sign that the user hears about: whom it concerns, how serious it is, and when it is over."""

import math
from enum import Enum, auto

from raft_lab.base.values import Value
from raft_lab.tools.replay.diagnosis.symptom_kinds import SignKind


class Subject(Enum):
    """Whom a finding is about."""

    EACH_MEMBER = auto()  # each member that shows the sign gets a finding of its own
    MEMBERS = auto()  # one finding lists all members that show the sign
    CLUSTER = auto()  # one finding, which names no member


class Severity(Enum):
    """How serious a finding is."""

    DAMAGE = auto()  # someone must repair it
    NEWS = auto()  # it matters more than a change of leader, so the summary begins with it
    WARNING = auto()  # it deserves a look
    OVER = auto()  # nobody has to act


class FindingRule(Value):
    """When signs of one kind are reported.

    Attributes:
        subject: whom the finding is about.
        severity: how serious it is.
        until: later signs that show that the trouble is over. They must be about the same member, unless the subject is
            the cluster.
        until_it_leads: whether the trouble is also over when the member becomes leader.
        unless: signs that say more, so that this one adds nothing.
        usual_count: how often a member of a healthy cluster shows this sign.
        afterwards: what is reported once the trouble is over.
        minor_below_s: signs with durations below this count as trouble that is over.
        tolerated_count: trouble that is over deserves a look if a member has it more often than this.
        is_member_failure: whether this is one of the ways in which a member fails. One failure causes several of these
            signs, so only the most important one is reported for each member.
    """

    subject: Subject
    severity: Severity = Severity.WARNING
    until: tuple[SignKind, ...] = ()
    until_it_leads: bool = False
    unless: tuple[SignKind, ...] = ()
    usual_count: int = 0
    afterwards: SignKind | None = None
    minor_below_s: float = 0
    tolerated_count: float = 3
    is_member_failure: bool = False


FINDING_RULES = {
    SignKind.WIPED: FindingRule(Subject.EACH_MEMBER, Severity.DAMAGE, until=(SignKind.GONE,), is_member_failure=True),
    SignKind.BACKWARDS: FindingRule(
        Subject.EACH_MEMBER, Severity.DAMAGE, until=(SignKind.GONE,), is_member_failure=True
    ),
    SignKind.BOOTSTRAPPED: FindingRule(
        Subject.EACH_MEMBER, Severity.DAMAGE, until=(SignKind.GONE, SignKind.LEADS), is_member_failure=True
    ),
    SignKind.ALONE: FindingRule(Subject.EACH_MEMBER, Severity.DAMAGE, until=(SignKind.GONE,), is_member_failure=True),
    SignKind.MISMATCH: FindingRule(Subject.CLUSTER, Severity.DAMAGE, until=(SignKind.GONE,)),
    SignKind.UNINVITED: FindingRule(
        Subject.EACH_MEMBER, Severity.DAMAGE, until=(SignKind.LEADS,), is_member_failure=True
    ),
    SignKind.CORRUPT: FindingRule(Subject.CLUSTER, Severity.DAMAGE),
    SignKind.FORCED: FindingRule(Subject.EACH_MEMBER, Severity.DAMAGE),
    SignKind.DISK_FULL: FindingRule(
        Subject.EACH_MEMBER, Severity.DAMAGE, until=(SignKind.STARTS,), is_member_failure=True
    ),
    SignKind.FATAL: FindingRule(
        Subject.EACH_MEMBER,
        Severity.DAMAGE,
        until=(SignKind.LEADS,),
        afterwards=SignKind.CRASHED,
        is_member_failure=True,
    ),
    SignKind.FULL: FindingRule(
        Subject.CLUSTER, Severity.DAMAGE, until=(SignKind.DISARMED,), afterwards=SignKind.WAS_FULL
    ),
    SignKind.LOST_LEASE: FindingRule(Subject.EACH_MEMBER, Severity.NEWS),
    SignKind.EXITED: FindingRule(Subject.EACH_MEMBER, is_member_failure=True),
    SignKind.CRASHED: FindingRule(Subject.EACH_MEMBER),
    SignKind.STARTED_EMPTY: FindingRule(Subject.EACH_MEMBER, Severity.NEWS),
    SignKind.RESTORED: FindingRule(Subject.CLUSTER, Severity.NEWS),
    SignKind.REPAIRED: FindingRule(Subject.EACH_MEMBER, Severity.NEWS),
    SignKind.OUTAGE: FindingRule(Subject.MEMBERS, Severity.NEWS),
    SignKind.REMOVED: FindingRule(Subject.EACH_MEMBER, unless=(SignKind.FORCED,)),
    SignKind.REJECTED: FindingRule(Subject.EACH_MEMBER, until=(SignKind.REMOVED, SignKind.STOPS, SignKind.GONE)),
    SignKind.CERTIFICATE: FindingRule(Subject.MEMBERS, Severity.DAMAGE),
    SignKind.CERTIFICATES: FindingRule(Subject.CLUSTER, unless=(SignKind.CERTIFICATE,)),
    SignKind.LOOPBACK: FindingRule(Subject.MEMBERS, Severity.NEWS, until=(SignKind.GONE,)),
    SignKind.MOVED: FindingRule(Subject.MEMBERS, Severity.NEWS, until=(SignKind.FOLLOWED, SignKind.LEADS)),
    SignKind.DROPPED: FindingRule(Subject.MEMBERS, Severity.NEWS, until=(SignKind.FOLLOWED,)),
    SignKind.NOT_A_MEMBER: FindingRule(Subject.MEMBERS, until=(SignKind.FOLLOWED, SignKind.TRIES)),
    SignKind.NO_MAJORITY: FindingRule(
        Subject.CLUSTER, unless=(SignKind.UNANSWERED, SignKind.ALONE, SignKind.MISMATCH, SignKind.MOVED)
    ),
    SignKind.UNANSWERED: FindingRule(
        Subject.EACH_MEMBER,
        until=(SignKind.LEADS, SignKind.STARTS, SignKind.STOPS, SignKind.HEARS),
        unless=(SignKind.ALONE, SignKind.MISMATCH),
    ),
    SignKind.PAUSED: FindingRule(Subject.EACH_MEMBER, Severity.OVER, tolerated_count=1),
    SignKind.KILLED: FindingRule(Subject.EACH_MEMBER, Severity.OVER, tolerated_count=1, is_member_failure=True),
    SignKind.RESTARTED: FindingRule(Subject.MEMBERS, Severity.OVER, is_member_failure=True),
    SignKind.LATE: FindingRule(Subject.EACH_MEMBER, minor_below_s=0.2, tolerated_count=10),
    SignKind.DISK: FindingRule(Subject.MEMBERS),
    SignKind.SLOW: FindingRule(Subject.MEMBERS, minor_below_s=1, tolerated_count=10),
    SignKind.READS_WAIT: FindingRule(Subject.MEMBERS),
    SignKind.BEHIND: FindingRule(Subject.EACH_MEMBER, until=(SignKind.LEADS,), until_it_leads=True),
    SignKind.TRIES: FindingRule(
        Subject.EACH_MEMBER,
        until=(SignKind.LEADS, SignKind.STARTS, SignKind.STOPS, SignKind.FOLLOWED),
        unless=(SignKind.UNANSWERED, SignKind.NO_MAJORITY, SignKind.ALONE, SignKind.MISMATCH, SignKind.MOVED),
        usual_count=3,
    ),
    SignKind.LOST: FindingRule(Subject.EACH_MEMBER, until_it_leads=True, usual_count=2),
    SignKind.DISTURBS: FindingRule(Subject.EACH_MEMBER, until_it_leads=True),
    SignKind.STEPS_DOWN: FindingRule(Subject.MEMBERS),
    SignKind.CUT_OFF: FindingRule(Subject.EACH_MEMBER, unless=(SignKind.STEPS_DOWN,)),
    SignKind.UNREACHED: FindingRule(
        Subject.MEMBERS,
        until=(SignKind.REACHED, SignKind.FOLLOWED, SignKind.STARTS, SignKind.STOPS, SignKind.REMOVED, SignKind.GONE),
        afterwards=SignKind.WAS_UNREACHED,
        is_member_failure=True,
    ),
    SignKind.TIMED_OUT: FindingRule(Subject.CLUSTER),
    SignKind.CLOCKS: FindingRule(Subject.CLUSTER),
    SignKind.LEARNER: FindingRule(Subject.CLUSTER),
    SignKind.FULL_BUFFERS: FindingRule(Subject.EACH_MEMBER),
    SignKind.UNHEARD: FindingRule(Subject.EACH_MEMBER),
    SignKind.UNEXPLAINED: FindingRule(Subject.EACH_MEMBER),
    SignKind.SILENT: FindingRule(Subject.EACH_MEMBER, Severity.OVER),
    SignKind.OUTBID: FindingRule(Subject.EACH_MEMBER, Severity.OVER),
    SignKind.STOPS: FindingRule(Subject.MEMBERS, Severity.OVER, tolerated_count=math.inf),
    SignKind.HANDOVER: FindingRule(Subject.EACH_MEMBER, Severity.OVER, tolerated_count=math.inf),
    SignKind.WAS_FULL: FindingRule(Subject.CLUSTER, Severity.OVER, unless=(SignKind.FULL,)),
    SignKind.WAS_UNREACHED: FindingRule(Subject.MEMBERS, Severity.OVER, is_member_failure=True),
}
"""Findings are shown in this order, the most important first. `incidents.toml` has a text for each of these kinds."""
