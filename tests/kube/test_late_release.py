"""A frozen leader wakes up after a takeover, and releases. client-go 0.38 leaves its successor's name alone."""

import pytest

from raft_lab import Electors

pytestmark = pytest.mark.slow

SHARED_BY_2_0 = (
    "raft-lab:4;3;seed=7;election_timeout_us=1000000-2000000;heartbeat_us=250000;server=KVServer;step:6;instruct:el"
    "ectors:elect:%7B%22is%22%3A%22Arguments%22%2C%22by_place%22%3A%7B%22tuple%22%3A%5B%7B%22map%22%3A%5B%5B%22rest"
    "art_after%22%2C20.0%5D%2C%5B%22release_on_cancel%22%2Ctrue%5D%5D%7D%5D%7D%7D;instruct:electors:start:%7B%22is%"
    "22%3A%22Arguments%22%2C%22by_place%22%3A%7B%22tuple%22%3A%5B%22pod-a%22%5D%7D%7D;step:54;wait:77767;instruct:e"
    "lectors:start:%7B%22is%22%3A%22Arguments%22%2C%22by_place%22%3A%7B%22tuple%22%3A%5B%22pod-b%22%5D%7D%7D;step:1"
    "2;wait:130293;instruct:electors:start:%7B%22is%22%3A%22Arguments%22%2C%22by_place%22%3A%7B%22tuple%22%3A%5B%22"
    "pod-c%22%5D%7D%7D;step:12;wait:87339;instruct:electors:pause:%7B%22is%22%3A%22Arguments%22%2C%22by_place%22%3A"
    "%7B%22tuple%22%3A%5B%22pod-a%22%2C60%5D%7D%7D;instruct:electors:stop:%7B%22is%22%3A%22Arguments%22%2C%22by_pla"
    "ce%22%3A%7B%22tuple%22%3A%5B%22pod-a%22%5D%7D%7D;step:761;wait:80497;instruct:electors:resume:%7B%22is%22%3A%2"
    "2Arguments%22%2C%22by_place%22%3A%7B%22tuple%22%3A%5B%22pod-a%22%5D%7D%7D;step:19;wait:33995;end=458a2ede1415"
)
"""The run of `release_late`, as raft_lab 2.0 has shared it."""


def release_late(electors):
    electors.pause("pod-a", 60)
    electors.stop("pod-a")
    electors.run(seconds=25)
    assert electors.lease.holder_identity == "pod-c"
    electors.resume("pod-a")
    electors.run(seconds=0.1)
    return electors


@pytest.mark.parametrize(("version", "holder"), [({}, "pod-c"), ({"client_go": "0.37"}, "")])
def test_only_an_older_elector_erases_the_name_also_in_a_shared_run(version, holder):
    electors = release_late(Electors(3, release_on_cancel=True, **version))
    assert electors.lease.holder_identity == holder
    assert Electors.from_share(electors.share()).lease.holder_identity == holder


def test_a_run_of_raft_lab_2_0_ends_as_it_did_also_after_it_was_saved_again(tmp_path):
    Electors.from_share(SHARED_BY_2_0).save(tmp_path / "pods.json")
    electors = Electors.load(tmp_path / "pods.json")
    assert (electors.settings.client_go, electors.lease.holder_identity) == ("0.37", "")
