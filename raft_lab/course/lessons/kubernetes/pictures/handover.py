"""A leader that is cut off, and the pod that takes over, on one time axis. Each pause is a run of its own."""

from dataclasses import asdict, dataclass
from functools import cache

from raft_lab.kube import Electors
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.starting import CALM, running_etcd
from raft_lab.kube.pods.timeline import WORKS
from raft_lab.view.widget import Picture

RETRY_PERIOD_S = 2
RENEW_DEADLINE_S = 10
USUAL_LEASE_S = 15
PAUSES_S = {USUAL_LEASE_S: range(11), 30: range(0, 25, 2)}
"""For each LeaseDuration, the pauses that the reader can choose."""

_SEED = 55  # pod-b happens to read soon after either LeaseDuration has ended, which keeps the picture simple
_MOMENT_S = 0.02  # long enough for a reply to arrive


@dataclass(frozen=True)
class Handover:
    """The facts of one run. Times are seconds since etcd stored pod-a's last renewal.

    Attributes:
        lease: LeaseDuration.
        pause: how long pod-a is paused.
        stops_at: when pod-a stops printing for good.
        seen_at: when pod-b first reads the last renewal.
        starts_at: when pod-b has taken the Lease, and starts printing.
        tokens: of pod-a and of pod-b. Each is the number of leaders that the Lease has had by then.
    """

    lease: int
    pause: int
    stops_at: float
    seen_at: float
    starts_at: float
    tokens: tuple[int, int]


@cache
def handover(lease: int, pause: int) -> Handover:
    """Cut pod-a off just after a renewal, and pause it just before its next attempt.

    A later pause would not move RenewDeadline, because a paused pod's clock keeps running.
    """
    electors = _just_renewed(lease)
    renewed_us = electors.leases[-1].us
    first_token = _token(electors)
    electors.run(_MOMENT_S)
    electors.cut("pod-a")
    electors.run(RETRY_PERIOD_S - 2 * _MOMENT_S)
    if pause:
        electors.pause("pod-a", pause)
    electors.run(max(lease, pause + RENEW_DEADLINE_S) + 1)

    def since_renewal(time_us: int | None) -> float:
        assert time_us is not None
        return round((time_us - renewed_us) / SECOND, 1)

    read = next(call for call in electors.network.calls if call.pod == "pod-b" and call.sent_us > renewed_us)
    return Handover(
        lease,
        pause,
        stops_at=since_renewal(electors.timeline.intervals(WORKS, "pod-a")[-1].end_us),
        seen_at=since_renewal(read.received_us),
        starts_at=since_renewal(electors.timeline.intervals(WORKS, "pod-b")[0].begin_us),
        tokens=(first_token, _token(electors)),
    )


def _token(electors: Electors) -> int:
    assert electors.lease is not None
    return electors.lease.leader_transitions + 1


def _just_renewed(lease: int) -> Electors:
    """Return two pods, of which pod-a leads. For speed, etcd has one server, and the pods' work writes nothing."""
    etcd = running_etcd(_SEED, 1, CALM)
    electors = Electors(
        etcd, lease_duration=lease, renew_deadline=RENEW_DEADLINE_S, retry_period=RETRY_PERIOD_S, work_every=0
    )
    electors.start("pod-a")
    electors.run(0.2)
    electors.start("pod-b")
    electors.run(1)
    writes = len(electors.leases)
    electors.run_until(lambda: len(electors.leases) > writes)
    return electors


def handover_picture(*, has_pause: bool) -> Picture:
    """Return the picture in which the durations arrive one at a time, or the one in which the reader drags a pause."""
    text = "A timeline of two pods. pod-a leads, but is cut off from the Lease in etcd. pod-b waits to take over."
    if has_pause:
        runs = [handover(lease, pause) for lease, pauses in PAUSES_S.items() for pause in pauses]
        text += " Can a pause of pod-a make both pods print?"
    else:
        runs = [handover(USUAL_LEASE_S, 0)]
        text += " When does pod-a stop printing, and when does pod-b start?"
    data = {"retry_period": RETRY_PERIOD_S, "renew_deadline": RENEW_DEADLINE_S, "runs": [asdict(run) for run in runs]}
    return Picture("course/lessons/kubernetes/static/handover/handover.js", data, text)
