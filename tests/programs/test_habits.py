"""Safe habits of students' programs pass. If a habit breaks a rule of the protocol, the verdict names that rule."""

import sys
from pathlib import Path

import pytest

from raft_lab import Cluster, program
from raft_lab.tools.programs.levels import LEVELS, attempt
from raft_lab.tools.programs.scenarios.catalog import play, scenarios_of

pytestmark = pytest.mark.slow

SCENARIOS = {scenario.name: scenario for level in LEVELS for scenario in scenarios_of(level)}
COMBINATIONS = {  # habits that fit together, with the level that is most likely to accuse them
    "vote-is-leader refusal-keeps-old-vote reply-has-earlier-term two-phase-snapshot": 5,
    "loser-clears-own-vote reply-has-earlier-term long-timeouts": 1,
    "no-no-op only-heartbeats applies-later commits-at-heartbeat resets-timer-often vote-has-own-term": 3,
    "commit-goes-back indexes-go-back truncates-at-refusal retries-at-once sends-whole-tail": 2,
    "wins-later starts-with-vote concedes steps-down-in-own-term": 1,
    "optimistic-match-index learns-commit-from-followers bare-heartbeats leader-recomputes-commit": 3,
    "candidate-rests compacts-later commit-below-snapshot refusal-without-term installs-applied-snapshot": 5,
}


def with_habits(habits, mistake="-", file="raft_with_habits.py"):
    return program(sys.executable, "-S", Path(__file__).with_name(file), mistake, *habits.split())


def violation_in(scenario, server):
    return play(SCENARIOS[scenario], server, shorten=False).counterexample.violation


@pytest.mark.nightly
@pytest.mark.parametrize(("habits", "level"), COMBINATIONS.items())
def test_safe_habits_pass(habits, level):
    done = attempt(with_habits(habits), LEVELS[level - 1], runs=3)
    assert done.passed, str(done)


@pytest.mark.nightly
@pytest.mark.at_night(1, per="habits")
@pytest.mark.parametrize("level", range(1, len(LEVELS) + 1))
@pytest.mark.parametrize("habits", COMBINATIONS)
def test_safe_habits_pass_the_other_levels_too(habits, level):
    test_safe_habits_pass(habits, level)


@pytest.mark.sample(1)
@pytest.mark.parametrize(
    ("habit", "scenario"),
    [
        ("learns-commit-from-followers", "A crash after a heartbeat"),
        ("candidate-rests", "An old leader returns"),
        ("compacts-later", "A snapshot is passed on"),
        ("wins-later", "Figure 7"),
    ],
)
def test_a_scenario_is_played_to_its_end(habit, scenario):
    assert play(SCENARIOS[scenario], with_habits(habit), shorten=False).passed


def test_the_verdict_names_the_rule_that_a_candidate_reports_its_own_vote():
    violation = violation_in("A leader stays and is replaced", with_habits("no-vote-for-itself"))
    assert 'requires a candidate to write its own name in "vote"' in violation.reason


@pytest.mark.sample(1)
@pytest.mark.parametrize(
    ("habit", "scenario", "rule", "quoted_line"),
    [
        ("queues-requests", "Entries replicate", "did not append a write at once", '"type": "write"'),
        ("loser-stays-candidate", "Three candidates in one term", "must become a follower", '"role": "candidate"'),
        ("saves-term-before-sending", "A crash after a vote", "save its term before each `done`", '"type": "init"'),
        ("old-snapshot-resets-no-timer", "An old snapshot arrives late", "for every snapshot", '"install_snapshot"'),
    ],
)
def test_a_broken_rule_of_the_protocol_is_named(habit, scenario, rule, quoted_line):
    run = play(SCENARIOS[scenario], with_habits(habit), shorten=False).counterexample
    assert rule in run.violation.reason
    report = " ".join(str(run).split())
    assert quoted_line in report
    assert "stuck" not in report


@pytest.mark.sample(2)
@pytest.mark.parametrize(
    ("habit", "mistake", "scenario", "rule"),
    [
        ("vote-is-leader", "votes-twice", "A split vote", "Votes Stay"),
        ("loser-clears-own-vote", "heartbeat-clears-vote", "Three candidates in one term", "Votes Stay"),
        ("reply-has-earlier-term", "counts-old-votes", "Late and repeated votes", "Old Messages Change Nothing"),
        ("refusal-keeps-old-vote", "ignores-logs", "An outdated server campaigns", "Votes Go to Up-to-Date Logs"),
        ("learns-commit-from-followers", "commits-old-terms", "Figure 8", "Commit Rule"),
        ("compacts-later", "snapshot-has-own-term", "A snapshot below entries that are lost", "Snapshot Is the Prefix"),
    ],
)
def test_a_habit_does_not_hide_a_similar_mistake(habit, mistake, scenario, rule):
    assert violation_in(scenario, with_habits(habit, mistake)).invariant == rule


@pytest.mark.sample(3)
@pytest.mark.parametrize(
    ("habit", "mistake", "scenario", "rule"),
    [
        ("vote-is-leader", "notes-old-leader", "A leader stays and is replaced", "Votes Stay"),
        ("refusal-keeps-old-vote", "trusts-leftover-vote", "A loser campaigns again", "Votes Go to Up-to-Date Logs"),
        ("reply-has-earlier-term", "allows-for-earlier-term", "Late and repeated votes", "Old Messages Change Nothing"),
        ("loser-clears-own-vote", "clears-own-vote-too-early", "A split vote", "Votes Stay"),
        ("two-phase-snapshot", "late-snapshot-drops-tail", "A snapshot of what the follower has", "Committed Stays"),
        ("", "learns-commit-from-match", "Figure 8", "Commit Rule"),
        ("loser-clears-own-vote", "restart-clears-own-vote", "All servers restart", "Votes Stay"),
        ("refusal-keeps-old-vote", "refusal-overwrites-vote", "A split vote", "Votes Stay"),
        ("two-phase-snapshot", "sends-latest-data", "A snapshot that is sent later", "Linearizability"),
        ("no-no-op", "commits-previous-term", "An old entry below a new one", "Commit Rule"),
    ],
)
def test_an_unsafe_form_of_a_habit_fails(habit, mistake, scenario, rule):
    assert violation_in(scenario, with_habits(habit, mistake, "raft_with_unsafe_habits.py")).invariant == rule


def deliver(cluster, *links):
    """Deliver the latest message on each link. "12" is the link from S1 to S2."""
    for src, dst in links:
        cluster.deliver([m for m in cluster.messages if (m.src, m.dst) == (f"S{src}", f"S{dst}")][-1])


def after_two_candidates(habit):
    """S2 has voted for S1, but hears that S3 has won."""
    cluster = Cluster(5, server=with_habits(habit))
    cluster.timeout("S1")
    cluster.timeout("S3")
    deliver(cluster, "12", "34", "35", "43", "53", "32")
    return cluster


def test_noting_the_leader_is_no_vote():
    cluster = after_two_candidates("vote-is-leader")
    assert not cluster.violations
    assert 'S2 sets "vote" to S3' in str(cluster.now.sentence)


def test_a_refusal_is_no_vote():
    cluster = after_two_candidates("refusal-keeps-old-vote")
    cluster.timeout("S1")
    deliver(cluster, "12")
    assert not cluster.violations
    assert "still reports a vote for S1" in str(cluster.now.sentence)


def test_a_reply_belongs_to_the_term_of_its_request():
    cluster = Cluster(3, server=with_habits("reply-has-earlier-term"))
    cluster.timeout("S1")
    deliver(cluster, "12", "21")
    assert not cluster.violations
    assert "for term 1 (the reply says term 0). S1 becomes leader of term 1 with votes" in str(cluster.now.sentence)


def test_a_run_with_habits_can_be_saved(tmp_path):
    cluster = after_two_candidates("vote-is-leader reply-has-earlier-term")
    cluster.save(tmp_path / "run.json")
    assert Cluster.load(tmp_path / "run.json").world.servers == cluster.world.servers


def with_snapshots_for_s3(count):
    """S3 gets some snapshots, and has not installed the last one yet."""
    cluster = Cluster(3, server=with_habits("two-phase-snapshot"))
    cluster.timeout("S1")
    cluster.deliver_all()
    cluster.heartbeat("S1")
    cluster.deliver_all()
    for value in range(1, count + 1):
        cluster.propose(f"set x {value}")
        deliver(cluster, "12", "21")
        cluster.compact("S1")
        cluster.heartbeat("S1")
        deliver(cluster, "13")
    return cluster


def test_a_snapshot_is_not_compared_with_the_data_of_the_next():
    assert not with_snapshots_for_s3(count=2).violations


def test_compact_is_not_blamed_for_a_snapshot_that_arrived_earlier():
    cluster = with_snapshots_for_s3(count=1)
    cluster.compact("S3")
    assert not cluster.violations
    assert "S3 now has a snapshot up to entry 2" in str(cluster.now.sentence)


def test_a_snapshot_that_is_installed_later_keeps_its_members():
    assert play(SCENARIOS["A new server gets a snapshot"], with_habits("two-phase-snapshot"), shorten=False).passed
