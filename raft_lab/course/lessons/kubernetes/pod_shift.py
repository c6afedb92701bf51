"""The shift of lesson 07: the reader is a pod on standby, and has read the Lease again."""

import time
from collections.abc import Callable, Iterator
from functools import partial
from typing import NamedTuple

from raft_lab.course.problems.dice import Dice
from raft_lab.course.shifts.role import Consequence, Option, Role, Trap
from raft_lab.course.shifts.sight import Letter, Note, Sight
from raft_lab.kube import scenarios
from raft_lab.kube.election.elector import SECOND, LeaderElector
from raft_lab.kube.records import LeaderElectionRecord

_YOU, _LEADER = "pod-b", "pod-a"
_CLOCK_ERRORS_S = (0, -40, -3600, 40, 300, 3600)


class Read(NamedTuple):
    """What a pod has read, when that was by its own clock, and whether its elector then takes the Lease."""

    time_s: int
    holder: str
    renew_time_s: int
    duration_s: int
    takes: bool

    def is_like(self, other: "Read") -> bool:
        """Return whether both have found the same record."""
        return (self.holder, self.renew_time_s) == (other.holder, other.renew_time_s)


Reads = tuple[Read, ...]


def _silence_s(reads: Reads) -> int:
    """Return for how long the pod has seen the latest record."""
    return reads[-1].time_s - next(read for read in reads if read.is_like(reads[-1])).time_s


def _compares_two_clocks(reads: Reads) -> bool:
    now = reads[-1]
    return not now.holder or now.time_s - now.renew_time_s > now.duration_s


def _watches_only_the_name(reads: Reads) -> bool:
    now = reads[-1]
    return not now.holder or now.time_s - reads[0].time_s > now.duration_s


_TWO_CLOCKS = "I compare renewTime with my own clock."

_TRAPS: tuple[Trap[Reads], ...] = (
    Trap(
        id="clock-behind",
        name="a leader whose clock is behind",
        belief=_TWO_CLOCKS,
        believer=_compares_two_clocks,
        lesson="renewTime comes from another clock, so use your own stopwatch. "
        "The formula in Kubernetes’ documentation is for its coordinated election.",
        fits=lambda reads: not reads[-1].takes,
    ),
    Trap(
        id="clock-ahead",
        name="a leader whose clock is ahead",
        belief=_TWO_CLOCKS,
        believer=_compares_two_clocks,
        lesson="If a leader’s clock was ahead, its last renewTime looks fresh. Only your own stopwatch counts.",
        fits=lambda reads: reads[-1].takes,
        overlaps=("long-silence",),
    ),
    Trap(
        id="changed-record",
        name="a record that has just changed",
        belief="The Lease runs out when one pod has held it for its duration.",
        believer=_watches_only_the_name,
        lesson="Each change of the record starts your stopwatch again, even if the holder stays the same.",
        fits=lambda reads: not reads[-1].is_like(reads[-2]),
    ),
    Trap(
        id="short-silence",
        name="a short silence",
        belief="If the Lease has not changed since my last read, its holder is dead.",
        believer=lambda reads: reads[-1].takes or reads[-1].is_like(reads[-2]),
        lesson="The holder may be slow, and still at work. Wait for the whole duration that the Lease names.",
        fits=lambda reads: _silence_s(reads) >= 10 and _watches_only_the_name(reads),
        overlaps=("changed-record",),
    ),
    Trap(
        id="long-silence",
        name="a long silence",
        belief="I must wait until the holder’s name is gone.",
        believer=lambda reads: not reads[-1].holder,
        lesson="A crashed pod cannot erase its name. If you have seen no change for the whole duration, take over.",
    ),
    Trap(
        id="no-holder",
        name="no holder",
        belief="I must always see a silence before I take the Lease.",
        believer=lambda reads: reads[-1].takes and _silence_s(reads) > 0,
        lesson="A leader may erase its name only after its work has stopped. So you need not wait.",
    ),
)


class PodOnStandby(Role[Reads]):
    """Takes the Lease, or waits."""

    name = "pod"
    title = "a pod on standby"
    lesson = 7
    arrival = (
        "You have read the Lease again.",
        "Nobody knows whether the clocks agree. Decide as client-go does: Kubernetes’ documentation has another rule.",
    )
    traps = _TRAPS

    def situations(self, dice: Dice) -> Iterator[Reads]:
        """Let client-go's elector watch a leader that pauses, crashes or shuts down, and yield what it has read."""
        reads: list[Read] = []

        class Noting(LeaderElector):
            def may_take(self, record: LeaderElectionRecord, now_us: int) -> bool:
                takes = super().may_take(record, now_us)
                if self.lock.identity == _YOU:
                    time_s, renew_time_s = self.clock.wall_us() // SECOND, (record.renew_time_us or 0) // SECOND
                    reads.append(
                        Read(time_s, record.holder_identity, renew_time_s, record.lease_duration_seconds, takes)
                    )
                return takes

        pods = scenarios.three_pods(
            servers=1,
            elector=Noting,
            jitter=dice.between(1, 9) / 10,
            work_every=0,
            restart_after=None,
            release_on_cancel=True,
        )
        pods.crash("pod-c")
        pods.set_clock(_LEADER, step=dice.choice(_CLOCK_ERRORS_S))
        pods.run(3)  # until the leader has written the time of its wrong clock
        reads.clear()
        pods.run(dice.between(4, 9))
        pause = partial(pods.pause, seconds=dice.between(11, 13))
        troubles: list[Callable[[str], None]] = [pods.crash, pods.crash, pods.crash, pods.stop, pause]
        dice.choice(troubles)(_LEADER)
        end_us = pods.now_us + 24 * SECOND
        pods.run_until(lambda: reads[-1].takes or pods.now_us >= end_us)
        for count in range(2, len(reads) + 1):
            shown = _deciding(reads[:count])
            if not shown[-1].holder or abs(_silence_s(shown) - shown[-1].duration_s) > 1:  # the picture rounds
                yield shown

    def decide(self, situation: Reads) -> bool:
        """Return whether the elector has tried to take the Lease."""
        return situation[-1].takes

    def sight(self, situation: Reads) -> Sight:
        """Return the Lease, and the pod's earlier reads."""
        now = situation[-1]
        fields = (
            ("holderIdentity", now.holder or "(empty)"),
            ("renewTime", _time_of_day(now.renew_time_s)),
            ("leaseDurationSeconds", str(now.duration_s)),
        )
        notes = tuple(Note(_time_of_day(read.time_s), _time_of_day(read.renew_time_s)) for read in situation)
        return Sight(
            _YOU,
            None,
            ("on standby", f"clock: {_time_of_day(now.time_s)}"),
            letter=Letter("You read the Lease", fields=fields),
            heading="Some of your reads. Above: your clock. Below: renewTime, bold if new.",
            notes=notes,
            unseen=(_LEADER,),
        )

    def question(self, _situation: Reads) -> str:
        """Ask about the Lease."""
        return "Do you take the Lease?"

    def options(self, _situation: Reads) -> list[Option]:
        """Return the takeover and the wait."""
        return [Option(True, "Take it", "You took the Lease."), Option(False, "Wait", "You waited.", 1)]

    def consequence(self, situation: Reads, wrong: Option) -> Consequence:
        """Return the harm of a takeover, or the cost of a wait."""
        if wrong.result:
            words = f"{_LEADER} may still work, so two customers can get one seat."
            return Consequence(words, "Taking over: its own clock" if _compares_two_clocks(situation) else "")
        clause = "Taking over: after a silence" if situation[-1].holder else ""
        return Consequence("Safe, but nobody prints tickets.", clause)

    def reason(self, situation: Reads) -> str:
        """Read the pod's stopwatch."""
        now, silence_s = situation[-1], _silence_s(situation)
        if not now.holder:
            return "The Lease has no holder, so it is free at once. Its duration no longer matters."
        if not situation[-2].is_like(now):
            return "The record has changed since your last read. So your stopwatch starts again."
        verdict = "more" if now.takes else "less"
        since = f"You have seen this record since {_time_of_day(now.time_s - silence_s)}, for {silence_s} s."
        return f"{since} That is {verdict} than its {now.duration_s} s."


def _deciding(reads: list[Read]) -> Reads:
    """Return the very first read, and the first and the last one of each of the two latest records."""
    latest = [read for read in reads if read.is_like(reads[-1])]
    earlier = [read for read in reads if read not in latest]
    before = [read for read in earlier if read.is_like(earlier[-1])]
    return tuple(dict.fromkeys([*earlier[:1], *before[:1], *before[-1:], latest[0], latest[-1]]))


def _time_of_day(seconds: int) -> str:
    return time.strftime("%H:%M:%S", time.gmtime(seconds))


ROLE = PodOnStandby()
