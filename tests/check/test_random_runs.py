"""Raft keeps its promises in random runs, each with its own mixture of faults, and goes on after them.

Half as many draw the rules that Raft leaves open as well; test_mixes.py has long runs of named mixes.
With `--nightly`, `RAFT_LAB_FUZZ_RUNS=10000` makes more, which is worth it after a change of the engine.
"""

import os

import pytest

from raft_lab import INVARIANTS, Cluster, Server, fuzz
from raft_lab.check.fuzz.generation.random_run import scenario
from raft_lab.raft.log import Entry, Noop
from raft_lab.raft.state import Leader
from raft_lab.sim import scenarios
from repetitions import batches

pytestmark = pytest.mark.slow

RUNS = int(os.environ.get("RAFT_LAB_FUZZ_RUNS", "500"))
CHUNK = 125
ACTIONS = 200


@pytest.mark.parametrize("seeds", batches(RUNS, CHUNK))
def test_no_invariant_breaks_whatever_the_network_does_and_once_healed_the_cluster_goes_on(seeds):
    nothing_goes_wrong(seeds, "plain")


@pytest.mark.nightly
@pytest.mark.parametrize("seeds", batches(RUNS // 2, CHUNK))
def test_nor_with_any_of_the_rules_that_raft_leaves_open(seeds):
    nothing_goes_wrong(seeds, "swarm")


def nothing_goes_wrong(seeds, mix):
    report = fuzz(Server, seeds, ACTIONS, mix=mix, progress=False)
    assert not report.findings, report
    if 0 in seeds:  # one batch shows that the mix reaches every event; another may lack a rare one by chance
        assert not report.missing, report
    assert report.runs == CHUNK
    assert report.actions >= CHUNK * ACTIONS


def test_the_invariants_are_asked_in_every_step_that_a_cluster_takes():
    assert Cluster(3).checks_invariants
    assert len(INVARIANTS) >= 18


class CompactsAlways(Server):
    compact_above = 0


class CampaignsOnRestart(Server):
    """As in TiKV, a server that is the only voter does not wait for its election timer."""

    def on_restart(self):
        super().on_restart()
        if self.configuration.voters == {self.id} and not self.configuration.old:
            self.on_election_timeout()


class AppendsItsNoopBeforeAChange(Server):
    """One step appends a no-op, commits it with the old configuration, and appends the new one."""

    def on_change_configuration(self, wanted):
        if isinstance(self.role, Leader):
            self.log = self.log.append(Entry(self.current_term, Noop()))
            self.replicate()
        super().on_change_configuration(wanted)


@pytest.mark.sample(1)
@pytest.mark.parametrize("server", [CompactsAlways, CampaignsOnRestart, AppendsItsNoopBeforeAChange])
@pytest.mark.parametrize("seeds", batches(60, 20))
def test_a_server_may_do_several_things_in_one_step(server, seeds):
    report = fuzz(server, seeds, mix="members", progress=False)
    assert not report.findings, report


def test_a_run_that_begins_in_a_scenario_can_draw_from_all_of_its_actions():
    first, *later = scenarios.figure_8(Server).history
    assert later
    assert scenario("figure_8", Server) == (first.world, tuple(step.action for step in later))
