"""Try lease settings: how long can two pods work at the same time if the leader is paused at the worst moment?"""

from contextlib import suppress
from numbers import Real
from typing import Any

from raft_lab.kube import scenarios
from raft_lab.kube.election.settings import duration_us, to_us
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.pods.guarded import NONE
from raft_lab.sim import ActionRefused, Timing

LONGEST_S = 3600  # the longest duration that can be tried; OpenShift's components use leases of 137 s
_JUST_BEFORE_S = 0.05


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

    Durations that client-go refuses raise `BadConfig`.

    Args:
        lease_duration: how long the others wait after the last change that they saw, in seconds.
        renew_deadline: how long a leader tries to renew.
        retry_period: the pause between attempts.
        clock: how fast the leader's clock runs; 1 is correct.
        pause: how long the leader's process is paused; 0 for not at all.
        fencing: see `Electors`.
    """
    for name, seconds in {"lease_duration": lease_duration, "pause": pause}.items():
        if not 0 <= to_us(seconds) <= LONGEST_S * 1_000_000:
            raise ValueError(f"{name} is a number of seconds up to {LONGEST_S}, not {seconds!r}")
    if not (isinstance(clock, Real) and 0.01 <= clock <= 100):
        raise ValueError(f"clock is a number from 0.01 to 100, not {clock!r}")
    slow = max(1, lease_duration / 15)  # servers and pods do as much in a long trial as in a short one
    timing = Timing(heartbeat_us=round(250_000 * slow), election_timeout_us=(round(1e6 * slow), round(2e6 * slow)))
    durations = {"lease_duration": lease_duration, "renew_deadline": renew_deadline, "retry_period": retry_period}
    settings: dict[str, Any] = {**durations, "restart_after": None, "work_every": slow}
    electors = scenarios.three_pods(timing=timing, fencing=fencing, **settings)
    electors.run_until(lambda now: now.leader is not None, 10 * lease_duration)
    leader = str(electors.leader)
    if clock != 1:
        electors.set_clock(leader, speed=clock)
    if pause:
        count = len(electors.leases)
        electors.run_until(lambda now: len(now.leases) > count, 4 * retry_period / min(1, clock))
        electors.run(max(_JUST_BEFORE_S, retry_period / clock - _JUST_BEFORE_S))
        electors.pause(leader, pause)
        electors.run(pause)
    else:
        electors.run(2 * lease_duration)
    began_us = electors.now_us
    longest = 2 * (renew_deadline + retry_period) / min(1, clock) + lease_duration

    def has_ended(now: Electors) -> bool:
        latest = now.leases[-1]
        return leader not in now.workers or (latest.writer == leader and latest.us >= began_us)

    with suppress(ActionRefused):  # it still works then
        electors.run_until(has_ended, longest)
    electors.run(duration_us(retry_period) / 1e6)
    return electors
