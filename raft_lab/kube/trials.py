"""Try lease settings: how long can two pods work at the same time if the leader is paused at the worst moment?"""

from contextlib import suppress
from numbers import Real

from raft_lab.kube import scenarios
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.election.settings import duration_us, to_us
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.pods.guarded import NONE
from raft_lab.sim import ActionRefused, Timing

MAX_DURATION_S = 3600  # the longest duration that can be tried; OpenShift's components use leases of 137 s
_JUST_BEFORE_S = 0.05  # how long before its next renewal the leader is paused
_USUAL_LEASE_S = 15


def lease_trial(
    lease_duration: float = 15,
    renew_deadline: float = 10,
    retry_period: float = 2,
    *,
    clock: float = 1,
    pause: float = 30,
    fencing: str = NONE,
) -> Electors:
    """Pause a leader just before it renews its lease, and let time pass until it has renewed it or stopped working.

    Args:
        lease_duration: how long the others wait after the last change that they saw, in seconds; at most 3600.
        renew_deadline: how long a leader tries to renew, in seconds.
        retry_period: the pause between attempts, in seconds.
        clock: how fast the leader's clock runs, from 0.01 to 100; 1 is correct.
        pause: how long the leader's process is paused, in seconds; 0 for not at all, and at most 3600.
        fencing: "none", "resourceVersion" or "leaseTransitions"; see `Electors`.

    Returns:
        The three pods at the end of the trial. Their `overlaps()` say when two of them worked, and `lab()` shows it.

    Raises:
        BadConfig: client-go refuses these durations.
        ValueError: a number is out of range, or `fencing` is unknown.

    Example:
        >>> from raft_lab.kube import lease_trial
        >>> print(*lease_trial(6, 4, 1, pause=10).overlaps())
        pod-c and pod-a from 13.35 s to 17.35 s (4.00 s)
        >>> lease_trial(6, 4, 1, pause=2).overlaps()
        []
    """
    for name, seconds in {"lease_duration": lease_duration, "pause": pause}.items():
        if not 0 <= to_us(seconds) <= MAX_DURATION_S * SECOND:
            raise ValueError(f"{name} is a number of seconds up to {MAX_DURATION_S}, not {seconds!r}")
    if not (isinstance(clock, Real) and 0.01 <= clock <= 100):
        raise ValueError(f"clock is a number from 0.01 to 100, not {clock!r}")

    stretch = max(1, lease_duration / _USUAL_LEASE_S)  # so that a long trial takes as many steps as a short one
    electors = scenarios.three_pods(
        timing=_stretched(scenarios.CALM, stretch),
        fencing=fencing,
        lease_duration=lease_duration,
        renew_deadline=renew_deadline,
        retry_period=retry_period,
        restart_after=None,
        work_every=stretch,
    )
    electors._is_a_trial = True
    electors.run_until(lambda: electors.leader is not None, 10 * lease_duration)
    leader = str(electors.leader)
    if clock != 1:
        electors.set_clock(leader, speed=clock)

    if pause:
        _run_to_just_before_a_renewal(electors, retry_period, clock)
        electors.pause(leader, pause)
        electors.run(pause)
    else:
        electors.run(2 * lease_duration)

    gives_up_after_s = (renew_deadline + retry_period) / min(1, clock)  # a slow clock makes this longer
    _run_until_it_renews_or_stops(electors, leader, patience_s=2 * gives_up_after_s + lease_duration)
    electors.run(duration_us(retry_period, "the retry period") / SECOND)  # to show a little of what follows
    return electors


def _stretched(timing: Timing, factor: float) -> Timing:
    shortest_us, longest_us = timing.election_timeout_us
    election_timeout_us = (round(shortest_us * factor), round(longest_us * factor))
    return Timing(heartbeat_us=round(timing.heartbeat_us * factor), election_timeout_us=election_timeout_us)


def _run_to_just_before_a_renewal(electors: Electors, retry_period: float, clock: float) -> None:
    """Wait for the next renewal, and then for almost one retry period by the leader's clock."""
    versions = len(electors.leases)
    electors.run_until(lambda: len(electors.leases) > versions, 4 * retry_period / min(1, clock))
    electors.run(max(_JUST_BEFORE_S, retry_period / clock - _JUST_BEFORE_S))


def _run_until_it_renews_or_stops(electors: Electors, leader: str, patience_s: float) -> None:
    began_us = electors.now_us

    def has_renewed_or_stopped() -> bool:
        latest = electors.leases[-1]
        has_renewed = latest.writer == leader and latest.us >= began_us
        return has_renewed or leader not in electors.workers

    with suppress(ActionRefused):  # the leader may do neither, and the trial then ends while it still works
        electors.run_until(has_renewed_or_stopped, patience_s)
