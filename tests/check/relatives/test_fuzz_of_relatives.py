"""`fuzz` finds the mistakes of Paxos and of flexible quorums at its default settings, and accuses no correct class.

`RAFT_LAB_FUZZ_RUNS=2000` makes that many runs of each correct class, instead of a few.
"""

import os
import pickle

import pytest

from bugs.paxos import MISTAKES
from raft_lab import Cluster, Paxos, PaxosShop, Server, Shop, fuzz, with_quorums
from raft_lab.check.fuzz import FuzzReport, play
from raft_lab.check.fuzz.arguments import DEFAULT_ACTIONS, DEFAULT_SEEDS, make_plan
from raft_lab.check.fuzz.mixes import MIXES, Mix
from raft_lab.check.fuzz.recovery.liveness import can_make_progress

RUNS = int(os.environ.get("RAFT_LAB_FUZZ_RUNS", "6"))

CORRECT = {
    "Paxos": Paxos,
    "PaxosShop": PaxosShop,
    "Raft-4-2": with_quorums(Server, elect=4, commit=2),
    "Shop-3-2": with_quorums(Shop, elect=3, commit=2),
    "Raft-3-1": with_quorums(Server, elect=3, commit=1),
    "Paxos-2-3": with_quorums(Paxos, elect=2, commit=3),
    "PaxosShop-1-3": with_quorums(PaxosShop, elect=1, commit=3),
}


@pytest.mark.sample(2)
@pytest.mark.slow
@pytest.mark.parametrize("name", CORRECT)
def test_a_correct_relative_keeps_its_promises(name):
    report = fuzz(CORRECT[name], range(RUNS), progress=False)
    assert not report.is_wrong, report
    assert report.runs == RUNS
    assert report.seen["committed"] >= RUNS


@pytest.mark.sample(2)
@pytest.mark.slow
@pytest.mark.parametrize("mistake", MISTAKES)
def test_one_of_the_first_default_runs_shows_a_mistake_in_paxos(mistake):
    plan = make_plan(mistake, DEFAULT_ACTIONS, None, None)
    assert any(play(plan, seed).found for seed in range(DEFAULT_SEEDS // 2))


@pytest.mark.parametrize("mistake", MISTAKES)
@pytest.mark.nightly
def test_a_mistake_in_paxos_is_found_and_its_small_run_shows_it(mistake):
    report = fuzz(mistake, progress=False)
    assert str(report).startswith("Not safe"), report
    assert report.difference is None
    run = report.counterexample
    assert run.violation.invariant in {violation.invariant for violation in run.cluster().now.violations}


@pytest.mark.slow
def test_another_correct_choice_is_not_compared_with_raft():
    class Mine(Paxos):
        def choose(self, entries):
            return super().choose(entries[::-1])

    report = fuzz(Mine, 2, progress=False)
    assert not report.is_wrong, report
    assert not report.lead


@pytest.mark.nightly
def test_a_later_leader_that_commits_nothing_makes_no_progress():
    class CommitsOnlyAtFirst(Paxos):
        def may_commit(self, _index):
            return self.noop_index == 1

    report = fuzz(CommitsOnlyAtFirst, range(5), 60, invariants=["Progress"], findings=1, progress=False)
    assert "commits nothing new" in report.counterexample.violation.reason


@pytest.mark.slow
def test_quorums_are_tried_in_the_largest_cluster_in_which_they_overlap_unless_a_size_is_given():
    server = with_quorums(Paxos, elect=2, commit=2)
    usual = fuzz(server, range(3), progress=False)
    assert not usual.is_wrong
    assert "with 3 servers" in str(usual)
    assert "Cluster size: 3." in usual.summary()

    larger = fuzz(server, range(20), size=4, findings=1, progress=False)
    assert len(larger.counterexample.start.servers) == 4
    assert larger.findings[0].code.startswith("fuzz(with_quorums(Paxos, elect=2, commit=2), seeds=[")
    assert larger.findings[0].code.endswith(", size=4)")


@pytest.mark.slow
def test_raft_needs_a_majority_for_elections_even_if_the_quorums_overlap():
    names = ["Election Safety"]
    report = fuzz(with_quorums(Server, elect=2, commit=3), range(20), invariants=names, findings=1, progress=False)
    assert report.counterexample.violation.invariant == "Election Safety"


@pytest.mark.parametrize(("elect", "commit"), [(4, 2), (2, 4)])
def test_progress_is_expected_only_of_servers_that_have_both_quorums(elect, commit):
    world = Cluster(5, server=with_quorums(Paxos, elect=elect, commit=commit)).world
    assert not can_make_progress(world, frozenset({"S1", "S2", "S3"}))
    assert can_make_progress(world, frozenset({"S1", "S2", "S3", "S4"}))


@pytest.mark.slow
@pytest.mark.parametrize("mix", MIXES)
def test_a_mix_for_raft_leaves_out_what_paxos_cannot_do(mix):
    report = fuzz(Paxos, [0], 100, mix=mix, progress=False)
    assert not report._has_noticed, report  # one short run may commit nothing, and then decides nothing
    assert not {"compact", "boot", "reconfigure"} & set(report.seen)
    assert "snapshot installed" not in report.missing


def test_a_mix_of_your_own_keeps_the_sizes_that_fit():
    plan = make_plan(with_quorums(Server, elect=3, commit=2), 10, Mix("mine", sizes=(1, 3, 5)), None)
    assert plan.mix_of(0).sizes == (3, 5)


def test_a_plan_with_quorums_can_be_sent_to_a_worker():
    plan = make_plan(CORRECT["Paxos-2-3"], 10, None, None)
    assert pickle.loads(pickle.dumps(plan)) == plan


def line_of(report: FuzzReport, beginning: str) -> str:
    (line,) = (line for line in report.summary().splitlines() if line.startswith(beginning))
    return line


def test_the_report_says_which_promises_were_checked():
    report = fuzz(PaxosShop, [0], 20, progress=False)
    checked = line_of(report, "Checked:")
    assert all(name in checked for name in ("Same Commands", "One Ticket per Seat"))
    assert "Checked at the end of each run: Progress, Linearizability." in report.extent
    assert "Log Matching" not in checked
    assert "Log Matching" in line_of(report, "Not checked")

    chosen = fuzz(Paxos, [0], 20, invariants=["Same Commands"], progress=False)
    assert line_of(chosen, "Checked:") == "Checked: Same Commands."
    assert "Progress," not in chosen.extent
    assert not fuzz(Server, [0], 20, progress=False).extent


def test_the_report_says_that_a_class_without_promises_was_not_checked():
    class Careless(Server):
        promises = frozenset()

    assert line_of(fuzz(Careless, [0], 20, mix="plain", progress=False), "Checked:") == "Checked: nothing."


@pytest.mark.parametrize(
    ("server", "options", "complaint"),
    [
        (CORRECT["Raft-4-2"], {"size": 3}, "size must be a whole number of at least 4"),
        (Paxos, {"size": 26}, "size must be at most 25"),
    ],
)
def test_impossible_arguments_are_refused(server, options, complaint):
    with pytest.raises(ValueError, match=complaint):
        fuzz(server, **options)


@pytest.mark.slow
def test_raft_can_be_asked_for_a_promise_of_consensus():
    server = with_quorums(Server, elect=1, commit=1)
    report = fuzz(server, range(10), invariants=["Same Commands"], size=2, findings=1, progress=False)
    assert report.counterexample.violation.invariant == "Same Commands"


@pytest.mark.nightly
def test_a_mistake_that_three_servers_cannot_show_is_found():
    class CountsTheCopies(Paxos):
        def choose(self, entries):
            commands = [entry.value for entry in entries]
            most = max(map(commands.count, commands))
            return super().choose([entry for entry in entries if commands.count(entry.value) == most])

    plan = make_plan(CountsTheCopies, DEFAULT_ACTIONS, None, None)
    assert any(play(plan, seed).found for seed in range(DEFAULT_SEEDS))
