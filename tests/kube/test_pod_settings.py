"""The settings of a pod: their defaults, their limits, and what follows from them."""

from dataclasses import asdict

import pytest

from raft_lab.kube import Settings
from raft_lab.kube.election.elector import BadConfig, LeaderElector
from raft_lab.kube.election.settings import check_durations, duration_us, to_us


def test_the_defaults_are_those_of_kubernetes_own_components():
    assert asdict(Settings()) == {
        "kind": "client-go",
        "client_go": "0.38",
        "lock": "leases",
        "elector": LeaderElector,
        "ttl": 10,
        "lease_duration": 15,
        "renew_deadline": 10,
        "retry_period": 2,
        "request_timeout": None,
        "jitter": None,
        "release_on_cancel": False,
        "unique_identity": False,
        "restart_after": None,
        "time_to_stop": 0,
        "speed": 1,
        "offset": 0,
        "work_every": 1,
    }


@pytest.mark.parametrize(
    ("name", "accepted", "refused"),
    [
        ("speed", [0.001, 999.9], [0, -0.5, 1000, 1001, "1"]),
        ("client_go", ["0.37", "0.38"], [0.37, "0.30", None]),
        ("jitter", [None, 0, 0.5, 1], [-0.1, 1.1, "0"]),
        ("work_every", [0, 0.5], [-0.000001]),
        ("restart_after", [None, 0, 0.5], [-0.000001]),
        ("request_timeout", [None, 0, 0.5, 999_999_999], [-0.1, True, "1", 1e9, 2e9]),
        ("time_to_stop", [0, 0.5, 999_999_999], [-0.1, True, None, 1e9]),
        *[(name, [3], ["3s"]) for name in ("lease_duration", "renew_deadline", "retry_period", "ttl", "offset")],
        *[(name, [True, False], ["false"]) for name in ("release_on_cancel", "unique_identity")],
    ],
)
def test_the_limits_of_each_setting(name, accepted, refused):
    for value in accepted:
        assert getattr(Settings().with_changes({name: value}), name) == value
    for value in refused:
        with pytest.raises(ValueError, match=name):
            Settings(**{name: value})


def test_the_first_unknown_setting_is_named():
    with pytest.raises(TypeError, match="there is no setting 'lease'; there are kind, lock, "):
        Settings().with_changes({"timeout": 1, "lease": 2, "ttl": 3})


@pytest.mark.parametrize(
    ("deadline", "timeout", "timeout_us"),
    [(10, None, 5_000_000), (1.5, None, 1_000_000), (10, 0.25, 250_000), (10, 0, None)],
)
def test_a_request_may_take_half_of_the_renew_deadline_but_at_least_a_second(deadline, timeout, timeout_us):
    assert Settings(renew_deadline=deadline, request_timeout=timeout).request_timeout_us == timeout_us


def test_which_object_has_the_record():
    locks = ("leases", "endpoints", "configmaps", "endpointsleases", "configmapsleases")
    assert [Settings(lock=lock).resource for lock in locks] == ["leases", "endpoints", "configmaps", "leases", "leases"]
    assert Settings(kind="sidecar", lock="configmaps").resource == "endpoints"


@pytest.mark.parametrize(
    ("lease", "deadline", "retry", "words"),
    [
        (0, 10, 2, "the lease duration must be more than 0 s, not 0 s"),
        (15, -1, 2, "the renew deadline must be more than 0 s, not -1 s"),
        (15, 10, 0, "the retry period must be more than 0 s, not 0 s"),
        (10, 10, 0.000001, "a lease of 10 s needs a renew deadline of less than that, not 10 s"),
        (9, 10, 2, "a lease of 9 s needs a renew deadline of less than that, not 10 s"),
        (15, 6, 5, "with a retry period of 5 s, the deadline must be more than 6 s"),
    ],
)
def test_durations_that_client_go_refuses_are_explained(lease, deadline, retry, words):
    with pytest.raises(BadConfig, match=f"{words}.* .client-go says"):
        check_durations(Settings(lease_duration=lease, renew_deadline=deadline, retry_period=retry))


def test_seconds_are_rounded_to_microseconds():
    assert [to_us(seconds) for seconds in (1.0000006, -2, 999_999_999)] == [1_000_001, -2_000_000, 999_999_999_000_000]
    assert duration_us(0.000001, "a nap") == 1
    with pytest.raises(ValueError, match="a nap must last for more than 0 seconds"):
        duration_us(0.0000004, "a nap")
    for wrong in (1e9, -1e9, True, None):
        with pytest.raises(ValueError, match="is no number of seconds"):
            to_us(wrong)
