"""The table that says which lines are trouble, and which other lines settle them.

For example, `Kind.DROPPED: (Later((Kind.FOLLOWED,)),)` means: a line in which a leader drops a server is trouble,
unless a later line shows that the same server follows a leader. Nothing settles a kind without partners.
"""

import math
from enum import Enum, auto

from raft_lab.base.values import Value
from raft_lab.tools.replay.symptoms import SymptomKind as Kind
from raft_lab.tools.replay.trouble.collecting import MAX_CLUSTER_SHUTDOWN_S


class Scope(Enum):
    """What the two lines of a pair must have in common."""

    MEMBER = auto()
    CONNECTION = auto()  # the member that they are about, and their writer
    FILE = auto()
    CLUSTER = auto()


class Partner(Value):
    """A line that settles a symptom.

    Attributes:
        kinds: it has one of these symptoms.
        within_s: how far apart the two lines may be.
        at_most: how many such lines count for one member and writer. Trouble that keeps returning is not settled.
        scope: what the two lines must have in common.
    """

    kinds: tuple[Kind, ...]
    within_s: float = math.inf
    at_most: float = math.inf
    scope: Scope = Scope.MEMBER


class Later(Partner):
    """A line after the symptom, which shows that it is over."""


class Earlier(Partner):
    """A line before the symptom, after which it is to be expected.

    Attributes:
        until: it no longer counts after one of these symptoms.
    """

    until: tuple[Kind, ...] = ()


_IS_BACK = (Kind.STARTS, Kind.FOLLOWED, Kind.REACHED)
_LEAVES = (Kind.STOPS, Kind.REMOVED, Kind.GONE)
_GOES_AWAY = (*_LEAVES, Kind.FATAL, Kind.EXITED, Kind.UNREACHED, Kind.PROBE_FAILS)
_COMES = (*_IS_BACK, Kind.BEGINS, Kind.ADDRESS)
HAS_LEADER = (Kind.LEADS, Kind.FOLLOWED, Kind.SETTLES)

_WAS_REMOVED = Earlier((Kind.GONE,), until=(Kind.FOLLOWED,))  # unlike etcd's ids, an address can join again
_SHUT_DOWN_TOGETHER = Earlier(
    (Kind.ALL_STOP,), within_s=MAX_CLUSTER_SHUTDOWN_S, scope=Scope.CLUSTER, until=(Kind.STARTS,)
)
_END_OF_ELECTION = (Later((*HAS_LEADER, *_LEAVES), within_s=5), _SHUT_DOWN_TOGETHER)
_END_OF_ABSENCE = (
    _WAS_REMOVED,
    Earlier(_LEAVES, until=_IS_BACK),
    Later(_IS_BACK, within_s=2),  # members that start together lose each other for a moment
    Later((*_IS_BACK, Kind.GONE), at_most=3),
    Later(_LEAVES, within_s=5),
    _SHUT_DOWN_TOGETHER,
)

TROUBLE: dict[Kind, tuple[Partner, ...]] = {
    Kind.FAULT: (),
    Kind.FATAL: (),
    Kind.EXITED: (),
    Kind.ERROR: (),
    Kind.DISK_FULL: (),
    Kind.REMOVED: (),
    Kind.CLIENT_FAILS: (),
    Kind.SLOW: (),
    Kind.LATE: (),
    Kind.PAUSED: (),
    Kind.FULL: (Later((Kind.DISARMED,), at_most=3, scope=Scope.CLUSTER),),
    # Members
    Kind.UNREACHED: _END_OF_ABSENCE,
    Kind.PROBE_FAILS: (Earlier((Kind.REACHED,), within_s=5), *_END_OF_ABSENCE),  # etcd may log a result this late
    Kind.REJECTED: (Later(_LEAVES), _WAS_REMOVED),
    Kind.DROPPED: (Later((Kind.FOLLOWED,)),),
    Kind.NOT_A_MEMBER: (Later((Kind.FOLLOWED, Kind.TRIES)),),
    # Elections
    Kind.CUT_OFF: (Later(_LEAVES, within_s=5), _SHUT_DOWN_TOGETHER),
    Kind.LEADERLESS: _END_OF_ELECTION,
    Kind.TRIES: _END_OF_ELECTION,
    Kind.UNANSWERED: (*_END_OF_ELECTION, Earlier((Kind.LEADS,), within_s=0)),  # equal times may be in any order
    Kind.TIMES_OUT: _END_OF_ELECTION,
    Kind.DISTURBS: (Later((Kind.ELECTED,)), Earlier((Kind.ELECTED,), until=(Kind.REPLACED,))),
    Kind.LOST: (Later((Kind.ELECTED,)),),
    Kind.REPLACED: (  # some line about the old leader must go with a change of leader
        _WAS_REMOVED,
        Earlier(_GOES_AWAY, until=_IS_BACK),
        Earlier((Kind.HANDOVER, Kind.CUT_OFF, Kind.STARTS), within_s=60),
        Later((Kind.HANDOVER, Kind.UNREACHED, Kind.PROBE_FAILS), within_s=10),
        Earlier((Kind.OUTBID,), within_s=10, at_most=3),
        Later((Kind.OUTBID, Kind.PAUSED, Kind.STARTS), at_most=3),
    ),
}
"""Each kind of trouble, and the lines that settle it. The first partner that is found decides."""

USUAL_COUNTS = {Kind.SLOW: 10, Kind.LATE: 10, Kind.PAUSED: 1, Kind.LOST: 2, Kind.TIMES_OUT: 3}
"""How often a member may show a symptom that nothing settles before it counts as trouble."""

SIDE_EFFECTS: dict[Kind, tuple[Partner, ...]] = {
    Kind.NO_CONNECTION: (
        Earlier(_GOES_AWAY, until=_IS_BACK),
        Earlier(_COMES, within_s=10),  # members check their connections every five seconds
        Later((*_COMES, *_GOES_AWAY), within_s=10),
    ),
    Kind.CLOSES: (  # gRPC's lines name no member, and have whole seconds
        Earlier((Kind.STOPS, Kind.REMOVED, Kind.FATAL), within_s=10, scope=Scope.FILE),
        Later((Kind.STOPS, Kind.REMOVED, Kind.FATAL), within_s=1, scope=Scope.FILE),
    ),
    Kind.OVERLOADED: (Earlier((Kind.LATE, Kind.PAUSED, Kind.FAULT), scope=Scope.FILE),),
}
"""Warnings that are no trouble themselves. Without a partner, they count as unexplained."""

LEFT_OPEN = {
    Kind.CAMPAIGNS: (
        *_END_OF_ELECTION,
        Earlier((Kind.LEADS,), within_s=5, until=(Kind.TRIES,)),  # a request for a vote may arrive after the election
    )
}
"""Without a partner, these lines prevent an all-clear, but get no "!"."""

USUAL_IN_SHUTDOWN = frozenset(
    (Kind.UNREACHED, Kind.PROBE_FAILS, Kind.NO_CONNECTION, Kind.CLOSES, Kind.CUT_OFF, Kind.LEADERLESS, Kind.TIMES_OUT)
)
"""Any other warning that a member writes during its shutdown counts as unexplained."""
