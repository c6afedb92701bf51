"""A result that is true although it reports a failure warns in a truth test, and names what to test instead."""

import pytest

from raft_lab import KV, Cluster, Server, examine, explore, fuzz
from raft_lab.course import TALLY
from raft_lab.kube import can_two_work, lease_trial

pytestmark = pytest.mark.slow


def revoked_lease():
    lease = KV(1).lease(5)
    lease.revoke()
    return lease


RESULTS = {
    "is_wrong": lambda: fuzz(Server, seeds=1, actions=10, progress=False),
    "counterexample": lambda: explore(Cluster(1)),
    "can_occur": lambda: examine("2 1 / 1 / 1"),
    "passed": lambda: TALLY.check(type("Empty", (Server,), {})),
    "possible": lambda: can_two_work(pauses=0),
    "overlaps": lambda: lease_trial(3, 2, 1, pause=1),
    "status": lambda: Cluster(3).propose("set x 1", "S1"),
    "deleted": lambda: KV(1).delete("missing"),
    "ttl": lambda: revoked_lease().time_to_live(),
}


@pytest.mark.parametrize("attribute", RESULTS)
def test_it_stays_true_and_names_the_attribute_to_test(attribute):
    result = RESULTS[attribute]()

    with pytest.warns(UserWarning, match=rf"\.{attribute}\b") as warnings:
        assert result

    assert warnings[0].filename == __file__
    assert hasattr(result, attribute)


def test_a_truth_value_that_is_right_gives_no_warning():
    store = KV(1)
    store.put("x", "1")

    assert store.delete("x")
    assert not store.get("x")
    assert examine("1 / 1 / 1")
