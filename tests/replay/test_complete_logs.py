"""A bug in the complete log of a student's own Raft is not mistaken for missing lines."""

import json

import pytest

from raft_lab import replay

pytestmark = pytest.mark.slow

START = {"event": "restart", "term": 0, "role": "follower", "vote": None, "log": [], "commit": 0, "applied": 0}
TWO_ENTRIES_APPLIED = [
    *((server, START) for server in ("S1", "S2", "S3")),
    ("S1", {"term": 1, "role": "candidate", "vote": "S1"}),
    ("S2", {"term": 1, "vote": "S1"}),
    ("S1", {"role": "leader"}),
    ("S1", {"log": [1, 1], "servers": 3}),
    ("S2", {"log": [1, 1]}),
    ("S1", {"commit": 2, "applied": 2}),
    ("S2", {"commit": 2, "applied": 2}),
]
S3_CAMPAIGNS = ("S3", {"term": 2, "role": "candidate", "vote": "S3"})


@pytest.fixture(params=["whole states", "only changes"])
def report_after(request, tmp_path):
    """Return a function that reports on a healthy beginning, followed by some changes."""

    def report(*changes):
        states, rows = {}, []
        for number, (server, change) in enumerate([*TWO_ENTRIES_APPLIED, *changes]):
            states[server] = {**states.get(server, {}), "event": "", **change}
            fields = states[server] if request.param == "whole states" else change
            rows.append(json.dumps({"time": 20 * number, "server": server, **fields}) + "\n")
        (tmp_path / "run.log").write_text("".join(rows), encoding="utf-8")
        return str(replay(tmp_path / "run.log"))

    return report


def test_a_candidate_that_tries_again_is_no_sign_of_a_hole(report_after):
    commits_alone = ("S1", {"log": [1, 1, 1], "commit": 3})
    steps_down = ("S1", {"term": 3, "role": "follower", "vote": None})
    assert "✗ Commit Rule" in report_after(commits_alone, S3_CAMPAIGNS, ("S3", {"term": 3}), steps_down)


def test_a_leader_that_does_not_step_down_is_no_sign_of_a_hole(report_after):
    stays_leader = ("S1", {"term": 2, "role": "leader", "vote": None})
    assert "✗ Commit Rule" in report_after(S3_CAMPAIGNS, stays_leader, ("S1", {"log": [1, 1, 2], "commit": 3}))


def test_a_win_without_a_campaign_is_a_sign_of_a_hole(report_after):
    report = report_after(S3_CAMPAIGNS, ("S2", {"term": 2, "role": "leader", "vote": "S2"}))
    assert "lines seem to be missing before run.log, line 12" in report


@pytest.mark.parametrize("change", [{"applied": 1}, {"commit": 1, "applied": 1}], ids=str)
def test_applied_must_not_go_back(report_after, change):
    assert "✗ Committed Stays is broken: S2's last_applied went back from 2 to 1" in report_after(("S2", change))


def test_an_old_snapshot_is_not_taken_for_a_restart(report_after):
    assert "? Did S2 restart" in report_after(("S2", {"from": 2, "log": [1], "commit": 1, "applied": 1}))


def test_the_line_after_a_crash_needs_no_event(report_after):
    assert "✓" in report_after(("S2", {"event": "crash"}), ("S2", {"commit": 0, "applied": 0}))


def test_the_commit_index_may_fall_to_zero(report_after):
    assert "✓" in report_after(("S2", {"commit": 0}))


def test_a_slow_clock_is_no_sign_of_a_hole(tmp_path):
    copies = [("S1", {"log": [1, 1, 1]}), ("S2", {"role": "follower", "log": [1, 1, 1]})]
    commits_alone = ("S1", {"log": [1, 1, 1, 1], "commit": 4})
    for number, (server, change) in enumerate([*TWO_ENTRIES_APPLIED, *copies, commits_alone]):
        time_ms = 20 * number + (0 if server == "S2" else 30)
        with (tmp_path / f"{server}.log").open("a", encoding="utf-8") as file:
            print(json.dumps({"time": time_ms, "server": server, **change}), file=file)
    assert "✗ Commit Rule" in str(replay(tmp_path))


def test_a_snapshot_may_appear_before_its_commit(report_after):
    snapshot = {"from": 4, "log": [], "commit": 3, "applied": 3}
    assert "✗" not in report_after(("S1", {"log": [1, 1, 1]}), ("S2", snapshot), ("S1", snapshot))


def test_a_question_about_one_rule_does_not_hide_a_question_about_another(report_after):
    wins_alone = ("S3", {"term": 2, "role": "leader", "vote": "S3", "log": [1, 1]})
    report = report_after(wins_alone, ("S2", {"commit": 1, "applied": 1}))
    assert "? Do these logs show every change" in report
    assert "? Did S2 restart" in report
