"""Lesson 07: leader election in Kubernetes."""

import functools
import itertools
from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING, Any

from raft_lab.course.exercises.function import Case, FunctionExercise, is_truth_value
from raft_lab.course.lessons.declaration import Lesson
from raft_lab.kube import scenarios
from raft_lab.kube.election.elector import MayTakeOver, elector_with as elector_with
from raft_lab.kube.records import LeaderElectionRecord
from raft_lab.sim.schedule import draw

if TYPE_CHECKING:
    import pandas as pd

LESSON = Lesson("07-kubernetes")
_SECOND = 1_000_000


# --- A slow clock ---
def overlap_by_clock(speeds: tuple[float, ...] = (1.0, 0.8, 0.6, 0.4), runs: int = 2) -> "pd.DataFrame":
    """Measure how long two pods work at the same time when the leader has a slow clock and is cut off.

    There is a row for each of the clock's `speeds`, from `runs` runs with the seeds 0, 1, 2 … It says when the old
    leader stops and the next one begins, in seconds after the last renewal, and how long both work at most.
    """
    import pandas as pd

    rows = {}
    for speed in speeds:
        found = [_cut_with_a_slow_clock(speed, seed) for seed in range(runs)]
        rows[f"{speed:g}×"] = {
            "old leader stops after (s)": max(stops for stops, _, _ in found),
            "next one begins after (s)": min(begins for _, begins, _ in found),
            "two work for (s)": max(both for _, _, both in found),
        }
    return pd.DataFrame.from_dict(rows, orient="index").rename_axis("leader's clock").round(1)


def _cut_with_a_slow_clock(speed: float, seed: int) -> tuple[float, float, float]:
    electors = scenarios.three_pods(servers=1, seed=seed, restart_after=None, work_every=0)
    electors.run(5)
    old = str(electors.leader)
    electors.set_clock(old, speed=speed)
    electors.run(10)
    renewed = electors.leases[-1].us
    electors.cut(old)
    electors.run(15 + 15 / speed)
    works = electors.timeline.intervals("works")
    stops = next((i.end_us for i in works if i.who == old), None) or electors.now_us
    begins = next((i.begin_us for i in works if i.who != old), electors.now_us)
    return (stops - renewed) / _SECOND, (begins - renewed) / _SECOND, max(0.0, (stops - begins) / _SECOND)


# --- A fencing token ---
def _writes(seed: int) -> Iterator[Case]:
    for length in range(1, 6):
        for tokens in itertools.product((1, 2, 3), repeat=length):
            yield functools.partial(_write_by_write, tokens)
    for number in range(40):
        tokens = tuple(1 + draw("tokens", seed, number, n) % 40 for n in range(12))
        yield functools.partial(_write_by_write, tokens)


def _write_by_write(tokens: tuple[int, ...], write: Callable[..., Any]) -> str:
    """Return what is wrong when writes arrive with these tokens, or ''."""
    seen: Any = None
    for number, token in enumerate(tokens):
        given = write(seen, token)
        if not (isinstance(given, tuple) and len(given) == 2 and is_truth_value(given[0])):
            return f"may_write must return True or False, and what to remember, but yours returned {given!r:.60}."
        allowed, seen = given
        highest = max(tokens[: number + 1])
        if allowed == (token >= highest):
            continue
        arrived = ", ".join(map(str, tokens[: number + 1]))
        if allowed:
            return (
                f"Writes arrive with the tokens {arrived}. Token {token} is from a former leader, because "
                f"{highest} is newer. You must refuse its write, but your function allows it."
            )
        return f"Writes arrive with the tokens {arrived}. The last one is not outdated, but yours refuses it."
    return ""


MAY_WRITE = FunctionExercise("may_write", _writes, "A replaced leader can no longer write, but the current leader can.")
LESSON.exercise("may-write", "Keep out who was replaced", MAY_WRITE, cell="l7-fence-answer", defines="may_write")

# --- When an elector may take over -------------------------------------------------------------------

"""Decides whether to take over another pod's lease. It gets the record, the time at which the pod last saw it
change, and the time now, both by the pod's own clock."""


def in_a_run(seed: int, may_take_over: MayTakeOver) -> str:
    """Return what goes wrong when three pods elect with it, or ''. One leader crashes, the next releases its lease."""
    elector = elector_with(may_take_over)
    electors = scenarios.three_pods(seed=seed, elector=elector, restart_after=None, release_on_cancel=True)
    for pod, step in (("pod-a", 90.0), ("pod-b", -90.0), ("pod-c", 3600.0)):
        electors.set_clock(pod, step=step)
    electors.run(20)
    electors.crash(str(electors.leader))  # it created the lease, so `may_take_over` was not called
    electors.run(22)
    if electors.leader is None:
        return "In a run with three pods, the leader crashed, and 22 s later there was still no new leader."
    electors.stop(electors.leader)
    electors.run(6)
    if electors.leader is None:
        return "In a run with three pods, the leader released the lease, and 6 s later no pod had taken it."
    overlaps = electors.overlaps("believes")
    return f"In a run with three pods, two led at the same time: {overlaps[0]}." if overlaps else ""


_RUNS = 3  # how many runs of three pods are tried with the answer


def _records(seed: int) -> Iterator[Case]:
    wrong_by = (0, -3600, 3600, 1 + draw("clocks", seed) % 86_400)
    for led, holder, skew, duration, waited in itertools.product(
        (100, 0), ("alice", ""), wrong_by, (15, 10, 60), (0, 9, 14, 16, 59, 61)
    ):  # cases about whose clock counts come first, since the lesson is about that
        yield functools.partial(_decision, led, holder, skew, duration, waited)
    for run in range(_RUNS):
        yield functools.partial(in_a_run, seed * _RUNS + run)


def _decision(led: int, holder: str, skew: int, duration: int, waited: int, may: Callable[..., Any]) -> str:
    """Return what is wrong with one decision, or ''.

    The holder had led for `led` seconds at its last renewal. Its clock is `skew` seconds ahead of the pod's own.
    """
    now = 1_000_000 * _SECOND
    observed_at = now - waited * _SECOND
    renewed = observed_at + skew * _SECOND
    record = LeaderElectionRecord(holder, duration, renewed - led * _SECOND, renewed, 3)
    given = may(record, observed_at, now)
    wanted = not holder or waited > duration
    if not is_truth_value(given):
        return f"may_take_over must return True or False, but yours returned {given!r:.60}."
    if given == wanted:
        return ""
    seen = f"You saw the record change {f'{waited} s ago' if waited else 'just now'}."
    scene = f"The record names no holder: the last one released the lease. {seen}"
    if holder:
        off = f", and its clock is {abs(skew):,} s {'ahead of' if skew > 0 else 'behind'} yours" if skew else ""
        scene = f"{holder} {'holds' if led else 'has just taken'} the lease for {duration} s{off}. {seen}"
    if wanted:
        why = "An empty name means that the lease is free."
        if holder:
            why = f"The lease was not renewed in all that time. {_OWN_CLOCK if skew else ''}".strip()
        return f"{scene} You may take over, but your function waits. {why}"
    return f"{scene} You must wait, but your function takes over, and then there are two leaders. {_OWN_CLOCK}"


_OWN_CLOCK = (
    "Use your own clock: compare the time since you saw the record change with the lease duration. "
    "The times in the record come from another pod's clock (client-go, isLeaseValid)."
)

MAY_TAKE_OVER = FunctionExercise(
    "may_take_over", _records, "Your pod takes over only if the lease is free, or has not been renewed for long enough."
)
LESSON.exercise(
    "may-take-over", "When an elector may take over", MAY_TAKE_OVER, cell="l7-build-answer", defines="may_take_over"
)
