"""Read the bars of a strip's time axis from the records of an election."""

from collections.abc import Iterator
from itertools import pairwise

from raft_lab.course.clauses.panel_facts import Bar, BarKind
from raft_lab.kube import scenarios
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.pods.timeline import DOWN, PAUSED, WORKS

_INSTANT_S = 0.1  # a request takes less than this
_ROOM_FOR_WORDS_S = 5


def colour_of(pod: str) -> int:
    """Return the number of the colour that a pod has in every picture. It is negative, unlike that of a term."""
    return -1 - scenarios.PODS.index(pod)


def clock_s(electors: Electors, us: int) -> float:
    """Return a time of the cluster in seconds since the first pod took the Lease."""
    return (us - electors.leases[0].us) / SECOND


def life_of(electors: Electors, pod: str) -> list[Bar]:
    """Return when a pod has worked, was frozen or was down, and its latest wait on standby."""
    bars = [Bar(pod, "works", *span, BarKind.WORK, colour_of(pod)) for span in _spans(electors, WORKS, pod)]
    for what, words in ((PAUSED, "frozen"), (DOWN, "down")):
        bars += [Bar(pod, words, *span, BarKind.FAULT) for span in _spans(electors, what, pod)]
    bars += _latest_wait(electors, pod)
    bars.sort(key=lambda bar: (bar.start, bar.end))
    return [_without_cramped_words(bar, is_last=bar is bars[-1]) for bar in bars]


def _without_cramped_words(bar: Bar, *, is_last: bool) -> Bar:
    """Leave a short bar without words, unless it is a fault, whose words can follow it."""
    has_room = bar.end - bar.start >= _ROOM_FOR_WORDS_S or (is_last and bar.kind is BarKind.FAULT)
    return bar if has_room else bar._replace(words="")


def _spans(electors: Electors, what: str, pod: str = "") -> list[tuple[float, float]]:
    return [
        (clock_s(electors, interval.begin_us), clock_s(electors, interval.until_us(electors.now_us)))
        for interval in electors.timeline.intervals(what, pod)
    ]


def _latest_wait(electors: Electors, pod: str) -> Iterator[Bar]:
    """Yield the time since a pod on standby last saw another pod's record change, up to the end of that wait."""
    views = [view for _, views in electors.views for view in views if view.name == pod and not view.works]
    changes_us = [view.observed_us for view in views if view.observed_us and view.leader not in ("", pod)]
    if not changes_us:
        return
    start = clock_s(electors, changes_us[-1])
    begins = [begin for what in (WORKS, PAUSED, DOWN) for begin, _ in _spans(electors, what, pod)]
    end = min((begin for begin in begins if begin >= start), default=clock_s(electors, electors.now_us))
    if end - start > _INSTANT_S:
        yield Bar(pod, f"waited {end - start:.0f} s", start, end)


def last_steps_of(electors: Electors, pod: str) -> Iterator[Bar]:
    """Yield how long a leader that is cut off tries to renew, and why it works on after that."""
    lane, settings = "its timer", electors[pod].settings
    renewal_us = max(version.us for version in electors.leases if version.writer == pod)
    start = clock_s(electors, renewal_us) + settings.retry_period
    deadline = start + settings.renew_deadline
    yield Bar(lane, f"deadline: {settings.renew_deadline:g} s", start, deadline)
    _, work_end = _spans(electors, WORKS, pod)[-1]
    if work_end - deadline > _INSTANT_S:
        yield Bar(lane, "release" if settings.release_on_cancel else "stopping", deadline, work_end)


def handovers(electors: Electors) -> Iterator[Bar]:
    """Yield the gap or the overlap between the work of each leader and that of the next."""
    turns = _spans(electors, WORKS)
    for (_, first_end), (second_start, second_end) in pairwise(turns):
        if first_end < second_start:
            yield Bar("shop", "closed", first_end, second_start)
        else:
            yield Bar("shop", "overlap", second_start, min(first_end, second_end), BarKind.FAULT)
    if not electors.timeline.now(WORKS):
        yield Bar("shop", "closed", max(end for _, end in turns), clock_s(electors, electors.now_us))
