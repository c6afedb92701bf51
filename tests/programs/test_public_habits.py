"""Safe habits from public solutions pass, and the mistakes that resemble safe habits fail."""

import json
import sys
from pathlib import Path

import pytest

from raft_lab import program, replay
from raft_lab.tools.programs.levels import LEVELS, attempt
from raft_lab.tools.programs.scenarios.catalog import play, scenarios_of

SCENARIOS = {scenario.name: scenario for level in LEVELS for scenario in scenarios_of(level)}
COMBINATIONS = {  # habits that fit together, with the level at which they always run
    "wins-later starts-with-vote concedes steps-down-in-own-term": 1,
    "optimistic-match-index learns-commit-from-followers bare-heartbeats leader-recomputes-commit": 3,
    "candidate-rests compacts-later commit-below-snapshot refusal-without-term installs-applied-snapshot": 5,
}


def with_habits(habits, mistake="-", file="raft_with_public_habits.py"):
    return program(sys.executable, "-S", Path(__file__).with_name(file), mistake, *habits.split())


def violation_in(scenario, server):
    return play(SCENARIOS[scenario], server, shorten=False).counterexample.violation


def combinations_and_levels():
    for habits, usual_level in COMBINATIONS.items():
        yield pytest.param(habits, usual_level, 1, marks=pytest.mark.slow)
        for level in LEVELS:
            yield pytest.param(habits, level.number, 5, marks=pytest.mark.repetition)


@pytest.mark.parametrize(("habits", "level", "runs"), list(combinations_and_levels()))
def test_safe_habits_pass(habits, level, runs):
    done = attempt(with_habits(habits), LEVELS[level - 1], runs=runs)
    assert done.passed, str(done)


@pytest.mark.parametrize(
    ("habit", "scenario"),
    [
        ("learns-commit-from-followers", "A crash after a heartbeat"),
        ("candidate-rests", "An old leader returns"),
        ("compacts-later", "A snapshot is passed on"),
    ],
)
def test_a_scenario_is_played_to_its_end(habit, scenario):
    assert play(SCENARIOS[scenario], with_habits(habit), shorten=False).passed


def test_the_verdict_names_the_rule_that_a_candidate_reports_its_own_vote():
    violation = violation_in("A leader stays and is replaced", with_habits("no-vote-for-itself"))
    assert 'requires a candidate to write its own name in "vote"' in violation.reason


@pytest.mark.parametrize(
    ("habit", "mistake", "scenario", "rule"),
    [
        ("learns-commit-from-followers", "commits-old-terms", "Figure 8", "Commit Rule"),
        ("compacts-later", "snapshot-has-own-term", "A snapshot below entries that are lost", "Snapshot Is the Prefix"),
    ],
)
def test_a_habit_does_not_hide_a_similar_mistake(habit, mistake, scenario, rule):
    assert violation_in(scenario, with_habits(habit, mistake)).invariant == rule


@pytest.mark.parametrize(
    ("habit", "mistake", "scenario", "rule"),
    [
        ("vote-is-leader", "notes-old-leader", "A leader stays and is replaced", "Votes Stay"),
        ("refusal-keeps-old-vote", "trusts-leftover-vote", "A loser campaigns again", "Votes Go to Up-to-Date Logs"),
        ("reply-has-earlier-term", "allows-for-earlier-term", "Late and repeated votes", "Old Messages Change Nothing"),
        ("loser-clears-own-vote", "clears-own-vote-too-early", "A split vote", "Votes Stay"),
        ("two-phase-snapshot", "late-snapshot-drops-tail", "A snapshot of what the follower has", "Committed Stays"),
        ("", "learns-commit-from-match", "Figure 8", "Commit Rule"),
    ],
)
def test_an_unsafe_form_of_a_habit_fails(habit, mistake, scenario, rule):
    assert violation_in(scenario, with_habits(habit, mistake, "raft_with_unsafe_habits.py")).invariant == rule


@pytest.mark.parametrize(("committed_in_term_1", "broken_rules"), [(1, []), (0, ["Commit Rule"])])
def test_replay_lets_a_leader_repeat_only_an_earlier_commit(tmp_path, committed_in_term_1, broken_rules):
    start = {"term": 0, "role": "follower", "vote": None, "log": [], "commit": 0, "servers": 3}
    lines = [
        *({"server": server, **start} for server in ("S1", "S2", "S3")),
        {"server": "S1", "term": 1, "role": "candidate", "vote": "S1"},
        {"server": "S2", "term": 1, "vote": "S1"},
        {"server": "S1", "role": "leader", "log": [[1, "x=1"]]},
        {"server": "S2", "log": [[1, "x=1"]]},
        {"server": "S1", "commit": committed_in_term_1},
        {"server": "S2", "term": 2, "role": "candidate", "vote": "S2"},
        {"server": "S1", "term": 2, "role": "follower", "vote": "S2"},
        {"server": "S2", "role": "leader"},
        {"server": "S2", "commit": 1},
    ]
    path = tmp_path / "run.log"
    path.write_text("\n".join(json.dumps({"time": 100 * n, **line}) for n, line in enumerate(lines)), encoding="utf-8")
    assert [violation.invariant for violation in replay(path).violations] == broken_rules
