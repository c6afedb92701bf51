"""How long the API server may be away, and how long a takeover takes. Both follow from client-go's loops.

The leader renews, waits for RetryPeriod, and then has RenewDeadline for the next renewal. It survives an outage if one
of its requests gets through in that time. So all depends on the time of its last request, counted from its first:

- An outage that begins just before the first request must end before the last one. Shorter ones are always survived.
- An outage that begins just after a renewal has one RetryPeriod more. Longer ones are never survived.

The figures leave out the time that a healthy API server needs to answer.
"""

from typing import NamedTuple

from raft_lab.kube.election.elector import JITTER_FACTOR, SECOND
from raft_lab.kube.election.settings import Settings, to_us


class Outage(NamedTuple):
    """The outages of one kind that a leader survives. Between the two figures, it depends on when they begin.

    Attributes:
        always_survived: it survives every outage that is shorter than this many seconds.
        never_survived: it survives none that is longer than this many seconds.
    """

    always_survived: float
    never_survived: float


class Takeover(NamedTuple):
    """How long the pods on standby need to take the lease.

    Attributes:
        shortest: the seconds with the most luck.
        longest: the seconds with the least luck.
    """

    shortest: float
    longest: float


def outages(settings: Settings) -> dict[str, Outage]:
    """Return the outages that a leader survives if the API server "refuses", "stalls" or "drops" its requests.

    A request that is refused fails at once. One that stalls is answered after the outage, unless it has timed out. One
    that is dropped always times out.
    """
    retry_us, deadline_us = to_us(settings.retry_period), to_us(settings.renew_deadline)
    timeout_us = settings.request_timeout_us or deadline_us

    def last_chances_us(limit_us: int) -> dict[str, int]:
        if limit_us <= 0:
            return {"refuses": 0, "stalls": 0, "drops": 0}
        last_slow_request_us = _last_slow_request_us(limit_us, retry_us, timeout_us)
        return {
            "refuses": _last_multiple(retry_us, below=limit_us),
            "stalls": min(limit_us, last_slow_request_us + timeout_us),
            "drops": last_slow_request_us,
        }

    # With a short lease, another pod may take over before the deadline. It may also be too slow to do so.
    certain_us = last_chances_us(min(deadline_us, _shortest_wait_us(settings) - retry_us))
    possible_us = last_chances_us(deadline_us)
    if timeout_us < retry_us and _recorded_lease_us(settings) < retry_us + deadline_us:
        # Once its lease has expired, the leader skips the write, which shifts its requests. Only the deadline is sure.
        possible_us |= {"stalls": deadline_us, "drops": deadline_us}
    return {how: Outage(certain_us[how] / SECOND, (possible_us[how] + retry_us) / SECOND) for how in certain_us}


def takeover_after_renewal(settings: Settings) -> Takeover:
    """Return the time from the last renewal to the next leader.

    A pod on standby needs one read to see that renewal, and after its wait another one to see that nothing has changed.
    """
    longest_us = _recorded_lease_us(settings) + 2 * _longest_pause_us(settings)
    return Takeover(_shortest_wait_us(settings) / SECOND, longest_us / SECOND)


def takeover_after_crash(settings: Settings) -> Takeover:
    """Return the time from a crash to the next leader. The last renewal was up to one RetryPeriod before the crash."""
    shortest_us = max(0, _shortest_wait_us(settings) - to_us(settings.retry_period))
    return Takeover(shortest_us / SECOND, takeover_after_renewal(settings).longest)


def takeover_after_release(settings: Settings) -> Takeover:
    """Return the time from a release of the lease to the next leader, which takes it with its next read."""
    return Takeover(0.0, _longest_pause_us(settings) / SECOND)


def _last_multiple(period_us: int, *, below: int) -> int:
    return (below - 1) // period_us * period_us


def _last_slow_request_us(limit_us: int, retry_us: int, timeout_us: int) -> int:
    """Return when the last request before a limit is sent, if all time out. Each attempt is a write, then a read."""
    if 2 * timeout_us >= retry_us:  # the next attempt is already due, so requests follow each other without a pause
        return _last_multiple(timeout_us, below=limit_us)
    write_us = _last_multiple(retry_us, below=limit_us)
    return write_us + timeout_us if write_us + timeout_us < limit_us else write_us


def _recorded_lease_us(settings: Settings) -> int:
    return to_us(settings.lease_duration) // SECOND * SECOND


def _shortest_wait_us(settings: Settings) -> int:
    """Return how soon after a renewal another pod can take over. It cannot tell renewals within one second apart."""
    return _recorded_lease_us(settings) - _last_multiple(to_us(settings.retry_period), below=SECOND)


def _longest_pause_us(settings: Settings) -> int:
    return round(to_us(settings.retry_period) * (1 + JITTER_FACTOR))
