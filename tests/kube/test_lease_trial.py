"""Trying lease settings: how long two pods work at the same time after a pause."""

from __future__ import annotations

import pytest

from raft_lab.kube import lease_trial, scenarios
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


@pytest.fixture
def one_server(monkeypatch):
    """Let trials use an etcd of one server, which is much faster. Return the arguments that they give to their pods."""
    three_pods, given = scenarios.three_pods, {}

    def on_one_server(**options):
        given.update(options)
        return three_pods(servers=1, **options)

    monkeypatch.setattr(scenarios, "three_pods", on_one_server)
    return given


@pytest.mark.parametrize("clock", [1, 0.5, 2])
def test_the_leader_is_paused_just_before_a_renewal_and_works_on_for_its_renew_deadline(one_server, clock) -> None:
    electors = lease_trial(3, 1.5, 1, clock=clock, pause=7.5, fencing="resourceVersion")
    [paused], [overlap] = electors.timeline.intervals("paused"), electors.overlaps()
    renewed_us = max(version.us for version in electors.leases if version.writer == "pod-a")

    assert (paused.who, paused.end_us - paused.begin_us) == ("pod-a", 7_500_000)
    assert paused.begin_us - renewed_us == 1_000_000 / clock - 50_000
    assert overlap.begin_us == paused.end_us
    assert overlap.end_us - overlap.begin_us == pytest.approx(1_500_000 / clock, abs=1)
    assert electors.now_us == overlap.end_us + 1_000_000  # one more retry period
    assert (electors.guarded.fencing, electors.settings.restart_after) == ("resourceVersion", None)
    assert (electors.settings.work_every, one_server["timing"]) == (1, scenarios.CALM)


@pytest.mark.parametrize("pause", [0.5, 0])
def test_a_trial_that_the_leader_survives_ends_a_retry_period_after_its_next_renewal(one_server, pause) -> None:
    electors = lease_trial(3, 1.5, 1, pause=pause)
    pauses = electors.timeline.intervals("paused")
    began_us = electors.timeline.events[0].us + 600_000  # all three pods have started
    since_us = pauses[0].end_us if pause else began_us + 2 * 3_000_000  # without a pause, it watches for two leases
    renewed_us = next(version.us for version in electors.leases if version.us >= since_us)

    assert (len(pauses), electors.overlaps(), electors.leader) == (bool(pause), [], "pod-a")
    assert electors.now_us == renewed_us + 1_000_000


def test_a_long_lease_gets_slower_heartbeats_and_writes(one_server) -> None:
    electors = lease_trial(60, 40, 30, pause=1)
    timing = one_server["timing"]
    assert (timing.heartbeat_us, timing.election_timeout_us) == (1_000_000, (4_000_000, 8_000_000))
    assert electors.settings.work_every == 4


@pytest.mark.parametrize(
    ("name", "accepted", "refused"),
    [
        ("pause", [0, 3600], [-0.000001, 3600.000001]),
        ("lease_duration", [3600], [3601]),
        ("clock", [0.01, 100], [0.009, 100.5, "1"]),
    ],
)
def test_the_limits_of_a_trial(name, accepted, refused) -> None:
    for value in accepted:
        with pytest.raises(ValueError, match="fencing must be"):  # this is checked next, and saves us the trial
            lease_trial(fencing="hope", **{name: value})
    for value in refused:
        with pytest.raises(ValueError, match=f"{name} is a number"):
            lease_trial(**{name: value})
