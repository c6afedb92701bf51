"""The faults that the pods meet in each run."""

import itertools
from collections.abc import Iterator
from enum import Enum, auto
from typing import NamedTuple

from raft_lab.course.challenges.challenge import Script
from raft_lab.sim.choices import Choices

_DRAWN_RUNS = 8


class Kind(Enum):
    """What can happen to the pod that holds the Lease. Only `STOP_STANDBY` hits another pod."""

    STOP = auto()
    STOP_STANDBY = auto()
    CRASH = auto()
    CUT = auto()
    SLOW_TICKETS = auto()
    LATE_TICKET = auto()
    FREEZE_BEFORE = auto()
    FREEZE_AFTER = auto()
    LOST_ANSWER = auto()
    LATE_REQUEST = auto()


OF_A_REQUEST = (Kind.FREEZE_BEFORE, Kind.FREEZE_AFTER, Kind.LOST_ANSWER, Kind.LATE_REQUEST)
PLANNED = (Kind.STOP, Kind.STOP_STANDBY, Kind.SLOW_TICKETS)
"""If a run has only these, no customer may lose a ticket."""


class Fault(NamedTuple):
    """An event. One that hits a request first lets `spared` requests of that pod pass."""

    at_s: float
    kind: Kind
    spared: int = 0


def scripts(choices: Choices) -> Iterator[Script]:
    """Yield no fault, single faults, faults at each request of a takeover and of a shutdown, and then drawn ones."""
    stop = Fault(5, Kind.STOP)
    yield Script(())
    for kind in (Kind.CRASH, Kind.CUT):
        yield Script((Fault(3, Kind.LATE_TICKET), Fault(5, kind)))
    for at_s in (5, 4.05, 4.09, 0.03):
        yield Script((Fault(at_s, Kind.STOP), Fault(20, Kind.STOP)))
    yield Script((Fault(5, Kind.STOP_STANDBY),))
    for at_s in (3.5, 5, 5.5):
        yield Script((Fault(at_s, Kind.SLOW_TICKETS), stop))
    yield Script((Fault(3, Kind.CUT), Fault(32, Kind.STOP)))  # the first leader may get a second turn
    yield Script((Fault(3, Kind.CUT), stop))
    yield Script((Fault(5, Kind.CUT), Fault(13, Kind.LATE_TICKET)))
    yield Script((stop, Fault(14, Kind.FREEZE_AFTER)))
    for kind, spared in itertools.product(OF_A_REQUEST, range(3)):
        yield Script((Fault(0, kind, spared),))
        yield Script((Fault(3, kind, spared), stop))
        yield Script((stop, Fault(5, kind, spared)))
    for kind, spared in itertools.product((Kind.FREEZE_BEFORE, Kind.FREEZE_AFTER), range(2)):
        yield Script((Fault(3, kind, spared), Fault(22.5, Kind.STOP)))  # it wakes up, and finds the Lease free
    yield Script((Fault(0, Kind.LOST_ANSWER, spared=1), Fault(1, Kind.STOP)))  # it does not know that it has won
    for _ in range(_DRAWN_RUNS):
        times = sorted(choices.between(0, 250) / 10 for _ in range(3))
        yield Script(tuple(Fault(at_s, choices.one_of(list(Kind)), choices.between(0, 2)) for at_s in times))
