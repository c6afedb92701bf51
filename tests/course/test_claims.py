"""Each claim of lesson 09 has a run that refutes it, or else survives its best attack and a search."""

import pytest

from raft_lab import explore
from raft_lab.course import question
from raft_lab.course.claims import CLAIMS

TRUE = [name for name in CLAIMS if question(name).options[0].right]


def test_half_of_the_claims_are_true():
    assert (len(TRUE), len(CLAIMS)) == (5, 10)


@pytest.mark.parametrize("name", CLAIMS)
def test_the_run_of_the_right_answer_refutes_a_claim_only_if_it_is_false(name):
    claim = CLAIMS[name]
    cluster = claim.begin()
    assert claim.progress(cluster).summary == "The claim still stands."
    next(option for option in question(name).options if option.right).run(cluster)
    assert len(cluster.history) > 2
    assert claim.progress(cluster).solved == (name not in TRUE)
    assert not cluster.violations


@pytest.mark.parametrize("name", [*TRUE, "09-refund"])
def test_a_search_breaks_no_true_claim_but_a_false_one(name):
    cluster = CLAIMS[name].begin()
    for down in cluster.world.crashed:
        cluster.restart(down)
    faults = {"crashes": 1, "duplicates": 1} if name in TRUE[:3] else {}
    report = explore(cluster, until=CLAIMS[name].is_broken, term=3, states=8000, **faults)
    assert (report.found is None) == (name in TRUE)


def test_a_lost_disk_refutes_nothing():
    claim = CLAIMS["09-power"]
    cluster = claim.begin()
    cluster.follow_way("raft-lab-way:1;drop:S1>S3;crash:S1;crash:S2;wipe:S2;timeout:S3;step:10")
    assert claim.is_broken(cluster.world)
    assert claim.progress(cluster).summary == "Go back: the claim does not cover step 4."


def test_a_leader_that_was_voted_out_refutes_the_alarm_too():
    cluster = CLAIMS["09-health"].begin()
    cluster.timeout("S2")
    cluster.deliver("S2", "S3")
    assert CLAIMS["09-health"].progress(cluster).summary == "Refuted at step 2."
