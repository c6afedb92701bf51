"""Saved runs of Paxos and of flexible quorums still open."""

import json

import pytest

from compatibility.facts import facts
from compatibility.releases import release
from raft_lab import Cluster

pytestmark = pytest.mark.slow

FOLDER = release("1.0.0") / "saved" / "relatives"
SHARED = json.loads((FOLDER / "shared.json").read_text(encoding="utf-8"))


@pytest.mark.parametrize("name", SHARED)
def test_a_run_has_the_same_steps_and_states(name):
    cluster = Cluster.load(FOLDER / f"{name}.json")
    assert list(facts(cluster)) == (FOLDER / f"{name}.txt").read_text(encoding="utf-8").splitlines()


@pytest.mark.parametrize("name", SHARED)
@pytest.mark.parametrize("form", ["line", "link"])
def test_a_shared_run_leads_to_the_same_state_as_its_file(name, form):
    cluster = Cluster.from_share(SHARED[name][form])
    assert (cluster.world, cluster.differs) == (Cluster.load(FOLDER / f"{name}.json").world, "")
