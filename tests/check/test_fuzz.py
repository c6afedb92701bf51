"""Random runs are the same everywhere, find mistakes, and report truthfully what happened in them."""

import os
import subprocess
import sys
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor

import pytest

from check.broken import AnswersAtOnce, VotesTwice
from raft_lab import Candidate, Cluster, Follower, Leader, RaftLabError, Server, fuzz, with_rules, without
from raft_lab.check.fuzz import campaign as fuzzing
from raft_lab.check.fuzz.mixes import MIXES, Mix, RunSettings
from raft_lab.check.fuzz.recovery.liveness import ANSWERS, PROGRESS, can_make_progress, recover
from raft_lab.check.fuzz.stepper import LINEARIZABILITY, NO_HANDLER_FAILS, Stepper
from raft_lab.sim import scenarios
from raft_lab.sim.actions import Propose, Silence, Stall, Timeout
from raft_lab.sim.timing import Timing

# --- The same everywhere -----------------------------------------------------------------------------------------


def small_campaign(**options):
    return fuzz(without(Server, "current-term commit"), 12, 200, progress=False, **options)


@pytest.mark.nightly
def test_the_report_is_the_same_wherever_the_runs_are_made():
    here = small_campaign()
    assert here.findings
    with ProcessPoolExecutor(1) as one, ProcessPoolExecutor(2) as two, ThreadPoolExecutor(2) as threads:
        for executor in (one, two, threads):
            there = small_campaign(executor=executor)
            assert there == here
            assert str(there) == str(here)


CODE = """
from raft_lab import Server, fuzz, without
print(fuzz(without(Server, "current-term commit"), 12, 200, progress=False))
print(fuzz(Server, 4, 200, mix="leases", progress=False))
"""


@pytest.mark.nightly
def test_the_report_is_the_same_under_any_hash_seed():
    said = {
        subprocess.run(
            [sys.executable, "-c", CODE],
            env=os.environ | {"PYTHONHASHSEED": seed},
            capture_output=True,
            text=True,
            check=True,
        ).stdout
        for seed in ("1", "2")
    }
    assert len(said) == 1
    assert said.pop().startswith("Not safe")


@pytest.mark.slow
def test_a_run_alone_is_the_run_that_it_is_among_others():
    among = fuzz(VotesTwice, 8, findings=3, progress=False).findings
    for finding in among:
        mix = "lead" if finding.follows_lead else None
        assert fuzz(VotesTwice, [finding.seed], mix=mix, progress=False).findings == (finding,)
    assert among[0].code == "fuzz(VotesTwice, seeds=[-1], actions=400, mix='lead')"


def test_an_option_that_is_not_drawn_leaves_the_other_draws_alone():
    mix = MIXES["swarm"]
    fewer = Mix("swarm", {kind: w for kind, w in mix.weights.items() if kind != "boot"}, options=mix.options,
                sizes=mix.sizes)  # fmt: skip
    for seed in range(20):
        one, other = RunSettings.drawn(mix, seed), RunSettings.drawn(fewer, seed)
        assert {kind: w for kind, w in one.weights.items() if kind != "boot"} == dict(other.weights)
        assert (one.servers, one.rules, one.reordering) == (other.servers, other.rules, other.reordering)


# --- What it finds -----------------------------------------------------------------------------------------------

FOUND_WITHIN = {
    "election restriction": ("swarm", 10, 1),
    "later term before longer log": ("plain", 40, 28),
    "one vote per term": ("swarm", 10, 0),
    "durable vote": ("swarm", 10, 0),
    "step down on a higher term": ("swarm", 10, 0),
    "log consistency check": ("swarm", 20, 10),
    "truncate only at a conflict": ("swarm", 10, 0),
    "current-term commit": ("swarm", 10, 5),
    "a tail must fit the snapshot": ("small messages", 60, 42),
    "separate majorities": ("swarm", 20, 6),
    "one change at a time": ("swarm", 10, 1),
    "own-term commit before a single-server change": ("swarm", 40, 1),
    "own-term commit before a read": ("plain", 100, 72),
    "read-index round": ("plain", 200, 169),
    "session de-duplication": ("swarm", 20, 4),
    "disk before answer": ("swarm", 10, 2),
    "refuse older terms": ("swarm", 10, 5),
}
"""The mix, and the number of seeds, in which the fuzzer finds that a rule is missing; and the seed that finds it."""


@pytest.mark.sample(3)
@pytest.mark.slow
@pytest.mark.parametrize("rule", FOUND_WITHIN)
def test_that_a_rule_is_missing_is_found_within_so_many_seeds(rule):
    mix, count, known_seed = FOUND_WITHIN[rule]
    seeds = sorted(range(count), key=lambda seed: seed != known_seed)  # the others run only if that one misses
    report = fuzz(without(Server, rule), seeds, 300, mix=mix, findings=1, progress=False)
    assert report.findings, report
    assert report.findings[0].counterexample.minimal


class VotesForNobody(Server):
    def may_vote_for(self, candidate):
        return candidate == self.id


class NeverCommits(Server):
    def may_commit(self, index):
        return False


class NeverGoesBack(Server):
    """Send nothing more to a follower whose log did not match."""

    def on_append_entries_reply(self, m):
        if m.success:
            super().on_append_entries_reply(m)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("server", "reason"), [(VotesForNobody, "no leader is elected"), (NeverCommits, "commits nothing new")]
)
def test_a_cluster_that_cannot_go_on_is_found_without_any_fault(server, reason):
    finding = fuzz(server, 10, 100, mix="plain", findings=1, progress=False).findings[0]
    assert finding.violation.invariant == PROGRESS
    assert reason in finding.violation.reason
    small = finding.counterexample
    assert len(small.actions) <= 2, "it needs no fault, and ends with the first wrong step"
    assert "differs from Raft" in small.sentences()[-1]
    assert "and its commit_index is 0." in small.ending
    assert str(small).endswith(small.ending)
    cluster = small.cluster()
    cluster.step(500)
    assert cluster.world.ghosts.committed.last_index == 0


@pytest.mark.slow
def test_a_cluster_that_faults_have_brought_to_a_halt_is_found():
    finding = fuzz(NeverGoesBack, 40, 60, mix="plain", findings=1, progress=False).findings[0]
    assert finding.violation.invariant == PROGRESS
    assert finding.counterexample.actions


def test_who_leads_without_a_quorum_is_not_asked_to_go_on():
    """S1 wants to be the only voter. Until that is committed, it needs a majority of the old configuration as well."""
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.deliver_all()
    cluster.reconfigure(voters={"S1"})
    assert can_make_progress(cluster.world, frozenset({"S1", "S2", "S3"}))
    assert not can_make_progress(cluster.world, frozenset({"S1"})), "C_old,new needs a majority of the old three, too"


def test_a_configuration_in_flight_counts_only_if_it_can_still_arrive():
    def can_go_on(receiver):
        cluster = scenarios.led(5)
        cluster.reconfigure(voters={"S1", "S2"})
        for message in cluster.messages:
            if message.dst != receiver:
                cluster.drop(message)
        return can_make_progress(cluster.world, frozenset({"S3", "S4", "S5"}))

    assert can_go_on(receiver="S2")
    assert not can_go_on(receiver="S3")


def test_nor_is_who_will_get_a_configuration_that_needs_others():
    cluster = Cluster(5)
    cluster.timeout("S5")
    for voter in ("S1", "S2"):
        cluster.deliver("S5", voter)
        cluster.deliver(voter, "S5")
    cluster.reconfigure({"S1", "S2"}, learners={"S3", "S4", "S5"})
    cluster.crash("S5")
    cluster.crash("S1")
    rest = frozenset({"S2", "S3", "S4"})
    assert not can_make_progress(cluster.world, rest), "C_old,new is on its way to them, and needs S1"
    for message in cluster.messages:
        cluster.drop(message)
    assert can_make_progress(cluster.world, rest)


@pytest.mark.slow
def test_a_handler_that_raises_is_a_finding():
    class Falling(Server):
        def on_append_entries(self, m):
            raise ValueError("no thanks")

    finding = fuzz(Falling, 10, findings=1, progress=False).findings[0]
    assert finding.violation.invariant == NO_HANDLER_FAILS
    assert "no thanks" in str(finding)


@pytest.mark.slow
def test_only_the_invariants_asked_for_count():
    report = fuzz(VotesTwice, 40, invariants={"Election Safety"}, findings=1, progress=False)
    assert {finding.violation.invariant for finding in report.findings} == {"Election Safety"}
    assert "invariants=['Election Safety']" in report.findings[0].code


# --- Time --------------------------------------------------------------------------------------------------------


@pytest.mark.slow
def test_what_no_order_of_the_clients_operations_explains_is_found_and_made_small():
    """Other invariants break much earlier, but the campaign asks only about linearizability."""
    (finding,) = fuzz(AnswersAtOnce, [3], invariants={LINEARIZABILITY}, progress=False).findings
    assert finding.violation.invariant == LINEARIZABILITY
    small = finding.counterexample
    assert small.minimal
    assert isinstance(small.actions[-1], Propose)
    assert len(small.actions) < 30 < finding.actions


def test_where_time_passes_a_timer_does_not_run_out_early():
    world = Cluster(3, rules=["leader stickiness"]).world
    stepper = Stepper(world, Timing())
    assert "has not run that long" in stepper.refusal(Timeout("S1"))
    stepper.perform(Stall(149_999))
    assert stepper.refusal(Timeout("S1")) is not None
    stepper.perform(Stall(1))
    assert stepper.refusal(Timeout("S1")) is None
    assert Stepper(world).refusal(Timeout("S1")) is None, "where it stands still, it may"
    assert "needs the rule 'leader stickiness'" in stepper.refusal(Silence("S1"))


@pytest.mark.slow
def test_a_lease_that_never_ends_is_found():
    class TrustsForEver(with_rules(Server, "leader stickiness")):
        def has_lease(self):
            return isinstance(self.role, Leader)

    report = fuzz(TrustsForEver, 60, 300, mix="leases", findings=1, progress=False)
    assert report.findings[0].violation.invariant in ("Lease", "Fresh Reads")
    small = report.findings[0].counterexample
    assert small.minimal
    assert small.violation in small.cluster().now.violations


# --- What it says ------------------------------------------------------------------------------------------------


def test_what_never_happened_is_said():
    report = fuzz(Server, 1, 5, mix="leases", progress=False)
    assert "lease read answered at once" in report.missing
    assert "Never happened, and therefore not tested: " in report.summary()
    assert "verified" not in str(report)


@pytest.mark.nightly
def test_a_campaign_of_some_size_misses_nothing():
    report = fuzz(Server, 80, 250, mix="swarm", progress=False)
    assert not report.missing
    assert not report.findings
    assert report.runs == 80
    assert report.seen["leader elected"] > 80


def test_it_stops_when_enough_went_wrong():
    report = fuzz(VotesTwice, 1000, findings=3, progress=False)
    assert len(report.findings) == 3
    assert report.stopped
    assert report.runs == report.findings[-1].seed + 1
    shortest, *others = sorted(report.findings, key=lambda finding: finding.actions)
    assert shortest.counterexample
    assert not any(finding.counterexample for finding in others)
    with pytest.raises(RaftLabError, match="only the shortest finding of each kind"):
        others[0].lab()


@pytest.mark.slow
def test_interrupted_it_says_what_it_has_seen_so_far(monkeypatch):
    play = fuzzing.play

    def until_the_eighth(plan, seed):
        if seed == 8:
            raise KeyboardInterrupt
        return play(plan, seed)

    monkeypatch.setattr(fuzzing, "play", until_the_eighth)
    report = fuzz(VotesTwice, 100, findings=100, progress=False)
    assert report.interrupted
    assert report.runs == 8
    assert report.findings
    assert "(interrupted)" in report.summary()
    assert "before the interruption" in str(report)


def test_interrupted_while_it_shrinks_it_still_lists_its_findings(monkeypatch):
    def interrupt(*_arguments, **_options):
        raise KeyboardInterrupt

    monkeypatch.setattr("raft_lab.check.fuzz.report.shrink", interrupt)
    report = fuzz(VotesTwice, range(8), findings=1, progress=False)
    assert report.interrupted
    assert report.findings


@pytest.mark.parametrize(
    ("options", "sentence"),
    [
        ({"server": dict}, "server must be a subclass of Server"),
        ({"seeds": 0}, "at least one run is needed"),
        ({"seeds": "7"}, "seeds must be whole numbers"),
        ({"seeds": [1, "2"]}, "seeds must be whole numbers"),
        ({"actions": -1}, "actions must be a whole number of at least 0"),
        ({"findings": 0}, "findings must be a whole number of at least 1"),
        ({"mix": "rain"}, "there is no mix 'rain'; the mixes are: swarm"),
        ({"mix": 3}, "mix must be a Mix"),
        ({"invariants": {"Luck"}}, "there is no invariant called 'Luck'"),
    ],
    ids=str,
)
def test_arguments_that_make_no_sense_are_refused_in_one_sentence(options, sentence):
    with pytest.raises(ValueError, match=sentence) as caught:
        fuzz(**options)
    assert "\n" not in str(caught.value)


@pytest.mark.nightly
def test_a_class_that_workers_cannot_find_is_refused_in_one_sentence():
    class InACell(Server):
        pass

    with ProcessPoolExecutor(1) as executor, pytest.raises(RaftLabError, match="workers cannot run InACell"):
        fuzz(InACell, 3, executor=executor, progress=False)


# --- A cluster without a leader ----------------------------------------------------------------------------------


class LearnersCountInElections(Server):
    def tally(self):
        members = self.configuration.voters | self.configuration.learners
        if isinstance(self.role, Candidate) and len(self.role.votes) > len(members) / 2:
            super().tally()


@pytest.mark.parametrize("goal", [PROGRESS, ANSWERS])
def test_a_leader_that_has_stepped_down_is_not_blamed_for_a_standstill(goal):
    cluster = scenarios.led(2, LearnersCountInElections)
    cluster.reconfigure({"S2"}, learners={"S1"})
    cluster.deliver("S1", "S2")
    cluster.deliver("S2", "S1")
    violation = recover(Stepper(cluster.world), goal, patience=300).violation
    assert violation.kind == "no_leader"
    assert "the leader" not in violation.reason


class LeadsBriefly(Server):
    def on_append_entries_reply(self, m):
        if isinstance(self.role, Leader):
            self.role = Follower()


@pytest.mark.parametrize("patience", range(300, 308))
def test_a_gap_between_leaders_that_come_and_go_is_not_called_a_lack_of_leaders(patience):
    stepper = Stepper(Cluster(3, server=LeadsBriefly).world)
    violation = recover(stepper, PROGRESS, patience).violation
    assert violation.kind == "no_commit"
    assert ("the leader," in violation.reason) == any(state.is_leader for state in stepper.world.servers.values())
