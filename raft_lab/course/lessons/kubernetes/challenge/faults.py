"""The faults that the pods meet in each run."""

import itertools
from collections.abc import Iterator
from enum import Enum, auto
from typing import NamedTuple

from raft_lab.course.challenges.challenge import FaultScript
from raft_lab.sim.choices import Choices

_DRAWN_RUNS = 8
_SIMILAR_NAMES = (  # the first pod leads
    ("pod-10", "pod-1"),
    ("pod-1", "pod-10"),
    ("new-pod-1", "pod-1"),
    ("pod-1", "new-pod-1"),
    ("pod-7d4b9c-x2", "pod-7d4b9c-y2"),
)


class Kind(Enum):
    """What can happen to a pod."""

    STOP = auto()
    CRASH = auto()
    CUT = auto()
    SLOW_TICKETS = auto()
    LATE_TICKET = auto()
    FREEZE = auto()
    FREEZE_BEFORE = auto()
    FREEZE_AFTER = auto()
    LOST_ANSWER = auto()
    LATE_REQUEST = auto()
    LOST_WRITES = auto()
    REFUSED_WRITES = auto()
    SLOW_WRITES = auto()
    OTHER_KEYS = auto()
    SIMILAR_NAMES = auto()


OF_A_REQUEST = (Kind.FREEZE_BEFORE, Kind.FREEZE_AFTER, Kind.LOST_ANSWER, Kind.LATE_REQUEST)
OF_WRITES = {
    Kind.LOST_WRITES: "will never reach etcd, and will raise Unknown",
    Kind.REFUSED_WRITES: "will fail with an EtcdError",
    Kind.SLOW_WRITES: "will take effect at once, but etcd will be slow to answer",
}
"""These hit all writes of a pod for a while, but no read. Only the task `elector` has them."""
OF_THE_CLUSTER = (Kind.OTHER_KEYS, Kind.SIMILAR_NAMES)
"""These hit no pod. They are normal in a real cluster, and last for the whole run."""
PLANNED = (Kind.STOP, Kind.SLOW_TICKETS)
"""If a run has only these, no customer may lose a ticket."""


class Fault(NamedTuple):
    """An event that hits the pod with the Lease, or the one on standby.

    A fault that hits a request first lets `spared` requests of that pod pass. If a freeze `delays_watches`,
    the pod's watches catch up only a moment after it has woken up. If `writes` is not 0, the fault hits that many of
    the pod's next writes, however late they come. `names` are those of the first two pods.
    """

    at_s: float
    kind: Kind
    spared: int = 0
    on_standby: bool = False
    delays_watches: bool = False
    writes: int = 0
    names: tuple[str, ...] = ()


def scripts(choices: Choices) -> Iterator[FaultScript]:
    """Yield the scripts for each role, and then drawn ones. A script's `start` delays the second pod, in seconds."""
    yield from _for_the_leader()
    yield from _for_the_standby()
    yield from _with_a_lost_race()
    kinds = [kind for kind in Kind if kind not in (*OF_WRITES, *OF_THE_CLUSTER)]
    for _ in range(_DRAWN_RUNS):
        times = sorted(choices.between(0, 250) / 10 for _ in range(3))
        drawn = tuple(
            Fault(at_s, choices.one_of(kinds), choices.between(0, 2), on_standby=choices.happens(0.3)) for at_s in times
        )
        yield FaultScript(drawn, start=choices.between(0, 19) / 10)
    yield from _in_a_real_cluster()


def _in_a_real_cluster() -> Iterator[FaultScript]:
    """Yield runs in which the store's revision is not the Lease's, and in which two names share a part."""
    yield FaultScript((Fault(0, Kind.OTHER_KEYS), Fault(5, Kind.CRASH)))
    for names in _SIMILAR_NAMES:
        yield FaultScript((Fault(0, Kind.SIMILAR_NAMES, names=names),), start=1.1)  # it reads between two renewals


def _for_the_leader() -> Iterator[FaultScript]:
    """Yield no fault, single faults, and faults at each request of a takeover and of a shutdown."""
    stop = Fault(5, Kind.STOP)
    yield FaultScript(())
    for kind in (Kind.CRASH, Kind.CUT):
        yield FaultScript((Fault(3, Kind.LATE_TICKET), Fault(5, kind)))
    for at_s in (5, 4.05, 4.09, 0.03):
        yield FaultScript((Fault(at_s, Kind.STOP), Fault(20, Kind.STOP)))
    for at_s in (3.5, 5, 5.5):
        yield FaultScript((Fault(at_s, Kind.SLOW_TICKETS), stop))
    yield FaultScript((Fault(3, Kind.CUT), Fault(32, Kind.STOP)))  # the first leader may get a second turn
    yield FaultScript((Fault(3, Kind.CUT), stop))
    yield FaultScript((Fault(5, Kind.CUT), Fault(13, Kind.LATE_TICKET)))
    yield FaultScript((stop, Fault(14, Kind.FREEZE_AFTER)))
    for kind, spared in itertools.product(OF_A_REQUEST, range(3)):
        yield FaultScript((Fault(0, kind, spared, delays_watches=kind is Kind.FREEZE_AFTER),))
        yield FaultScript((Fault(3, kind, spared), stop))
        yield FaultScript((stop, Fault(5, kind, spared)))
    for kind, spared in itertools.product((Kind.FREEZE_BEFORE, Kind.FREEZE_AFTER), range(2)):
        yield FaultScript((Fault(3, kind, spared), Fault(22.5, Kind.STOP)))  # it wakes up, and finds the Lease free
    yield FaultScript((Fault(3, Kind.FREEZE),))  # between two requests
    for spared in range(3):  # the write that wins may be its first request, or a later one
        yield FaultScript((Fault(0, Kind.LOST_ANSWER, spared), Fault(1, Kind.STOP)))  # it does not know that it has won


def _for_the_standby() -> Iterator[FaultScript]:
    """Yield faults that tempt the pod on standby to take over too early."""
    yield FaultScript((Fault(5, Kind.STOP, on_standby=True),))
    for delay_s in (0.2, 1.1):  # it reads just after a renewal, or halfway between two
        yield FaultScript((Fault(5, Kind.CRASH),), start=delay_s)
    # The leader renews while the standby sees nothing, and falls silent just before the standby looks again.
    for kind in (Kind.FREEZE_BEFORE, Kind.FREEZE_AFTER, Kind.CUT):
        yield FaultScript((Fault(3, kind, on_standby=True), Fault(25, Kind.CUT)))
    for kind in (Kind.LOST_ANSWER, Kind.LATE_REQUEST):
        yield FaultScript((Fault(3, kind, on_standby=True), Fault(9, Kind.CRASH)))
    for kind in (Kind.FREEZE_BEFORE, Kind.CUT):  # its first look is late
        yield FaultScript((Fault(0, kind, on_standby=True), Fault(23, Kind.CRASH)))


def _with_a_lost_race() -> Iterator[FaultScript]:
    """Yield faults after which the Lease changes between a pod's read and its write, so that the write must fail."""
    # The standby has seen the leader miss a renewal, and freezes. The leader goes on, under the same name.
    yield FaultScript((Fault(3, Kind.LOST_ANSWER), Fault(5, Kind.FREEZE_AFTER, on_standby=True)))
    # A pod has read its own name, and freezes before its first renewal. The other one takes over.
    yield FaultScript((Fault(0, Kind.LOST_ANSWER, spared=1), Fault(1, Kind.FREEZE_BEFORE, spared=1)))
    # The standby freezes just before it takes over. A new pod is faster, and then misses a renewal.
    yield FaultScript((Fault(3, Kind.CRASH), Fault(18.5, Kind.FREEZE_BEFORE, spared=1), Fault(38, Kind.LOST_ANSWER)))
