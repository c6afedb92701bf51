"""Trying lease settings: how long two pods work at the same time after a pause."""

from __future__ import annotations

import pytest

from raft_lab.kube import lease_trial
from raft_lab.kube.election.elector import BadConfig


@pytest.mark.sample(2)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("settings", "seconds"),
    [
        ({}, 10),  # the renew deadline: client-go cancels the leader's work only then
        ({"lease_duration": 6, "renew_deadline": 4, "retry_period": 1}, 4),
        ({"lease_duration": 137, "renew_deadline": 107, "retry_period": 26, "pause": 300}, 107),  # OpenShift's
        ({"clock": 0.5}, 20),  # the leader takes 20 s for 10
        ({"pause": 5}, 0),  # the lease is still valid when the leader wakes
        ({"pause": 0}, 0),
    ],
)
def test_two_pods_work_for_the_renew_deadline_if_the_pause_outlasts_the_lease(
    settings: dict[str, float], seconds: float
) -> None:
    overlaps = [(overlap.end_us - overlap.begin_us) / 1e6 for overlap in lease_trial(**settings).overlaps()]
    assert sum(overlaps) == pytest.approx(seconds, abs=0.1)


def test_settings_that_client_go_refuses_are_refused() -> None:
    with pytest.raises(BadConfig, match="leaseDuration must be greater than renewDeadline"):
        lease_trial(lease_duration=10, renew_deadline=10)
    with pytest.raises(ValueError, match="pause is a number of seconds up to 3600, not 4000"):
        lease_trial(pause=4000)
