"""`fuzz` shows the mistakes of libraries. Each test makes only a run that is known to show one, to save time."""

import pytest

from bugs import libraries
from raft_lab import Cluster, Server, fuzz, with_rules
from raft_lab.check.compare.differences import differences
from raft_lab.check.directed_runs import directed, restarts
from raft_lab.check.fuzz.arguments import make_plan
from raft_lab.check.fuzz.playing import play
from raft_lab.raft.state import Rejected


@pytest.mark.slow
@pytest.mark.parametrize(
    ("server", "story"),
    [
        (libraries.LeaseWithoutPromise, restarts.busy_readers),
        (libraries.CommitsTail, directed.stray_tail),
        (libraries.ForgetsVoteWithinTerm, directed.second_campaign),
    ],
)
def test_a_story_shows_the_harm(server, story, only_directed_runs):
    only_directed_runs(story)
    assert str(fuzz(server, 1, 0, progress=False)).startswith("Not safe")


@pytest.mark.nightly
def test_a_learner_that_campaigns_breaks_an_inner_rule():
    report = fuzz(libraries.LearnerCampaigns, progress=False)
    assert "Only Voters Lead" in [finding.violation.invariant for finding in report.findings]


def test_a_compacted_entry_that_counts_as_a_conflict_is_found_by_a_random_run():
    plan = make_plan(libraries.CompactedIsConflict, 400, None, None)
    assert play(plan, 15).violation.invariant == "Commit Rule"


@pytest.mark.slow
def test_counting_learners_is_explained_with_check_quorum():
    difference = differences(with_rules(libraries.CountsLearners, "check-quorum"), ["QuorumTimeout"])
    assert "S1 heard from S4." in difference.situation
    assert difference.rule.startswith("A leader steps down if no majority")


@pytest.mark.nightly
def test_a_deadlock_among_seven_servers_is_shown_with_three_and_described():
    (finding,) = fuzz(with_rules(libraries.DropsOldPreVote, "pre-vote"), [78], progress=False).findings
    run = finding.counterexample
    assert len(run.start.servers) == 3
    assert len(run.actions) < 25
    assert not any(isinstance(step.transition.reply, Rejected) for step in run.cluster().history[1:])
    stuck = [run.cluster()[name] for name in ("S1", "S2")]
    assert [(state.current_term, state.log.last_index) for state in stuck] == [(2, 2), (3, 1)]
    assert "S1 is a pre-candidate in term 2" in run.ending
    assert run.ending.endswith("It keeps sending PreVote to S1.")  # but no reply


@pytest.mark.parametrize(
    ("server", "rules", "is_harmful"),
    [
        (libraries.CommitsTail, ["one entry a message", "back up a whole term"], True),
        (libraries.CommitsTail, ["one entry a message"], False),  # the first entry that arrives replaces the tail
        (Server, ["one entry a message", "back up a whole term"], False),
    ],
)
def test_a_stale_tail_is_committed_only_if_the_leader_resends_from_before_the_conflict(server, rules, is_harmful):
    shared = [(1, "set x 1"), (1, "set x 2")]
    logs = {"S1": [*shared, (2, "set x 4")], "S2": [*shared, (2, "set x 4")], "S3": [*shared, (1, "set x 3")]}
    cluster = Cluster(3, server=server, rules=rules, logs=logs)
    cluster.timeout("S1")
    cluster.run(300)
    assert bool(cluster.violations) == is_harmful
