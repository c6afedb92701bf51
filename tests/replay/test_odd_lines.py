"""Trouble in an unknown form gets no all-clear, and the everyday output of a correct program still gets one."""

import json

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Replay

pytestmark = pytest.mark.slow


def state(server: int, role: object = "follower", term: object = 1, **more: object) -> str:
    return json.dumps({"server": server, "term": term, "role": role, **more})


HEALTHY = [state(1, "leader"), state(2), state(3)]


@pytest.fixture
def replayed(tmp_path):
    def write_and_replay(*lines: str) -> Replay:
        (tmp_path / "run.log").write_text("\n".join(lines) + "\n", encoding="utf-8")
        run = replay(tmp_path)
        assert all(file.other >= 0 for file in run.coverage.files)
        return run

    return write_and_replay


@pytest.mark.parametrize(
    "line",
    [
        "2026/02/01 09:00:00 failed to save the state",
        "[S1] Error: disk full",
        "[W 260201 09:00:00 store:7] slow",
        "crit: Shop.Store[0]",
        "SCHWERWIEGEND: Platte voll",
        "#033[31mERROR#033[0m disk full",
        "./run.sh: line 3:  4242 Killed                  ./raft",
        "FAILED test_raft.py::test_vote",
        "Caused by: java.io.IOException: full",
        '{"record":{"level":{"name":"ERROR"}},"text":"disk full"}',
        '{"status":"error","message":"disk full"}',
        '{"log":{"level":"error"},"message":"disk full"}',
        '{"Action":"fail","Test":"TestVote"}',
        '{"PRIORITY":"6","MESSAGE":"Failed to open the store"}',
        "09:00:00 INFO sending 09:00:01 ERROR disk full",
        "09:00:00 INFO sendpanic: runtime error: index out of range",
        "09:00:00 W | auth: simple token is not cryptographically signed2026-02-01 09:00:01.0 E | wal: disk full",
        state(1, "leader") + "panic: disk full",
        state(1, "leader", error="disk full"),
        state(1, "leader", event="panic"),
    ],
)
def test_trouble_in_an_unknown_form_is_quoted(line, replayed):
    run = replayed(*HEALTHY, line)
    assert run.verdict == "unknown"
    assert [str(wording.source) for wording in run.coverage.unexplained] == ["run.log, line 4"]


@pytest.mark.parametrize(
    ("line", "hint"),
    [
        (state(2, "laeder"), 'It has "role": "laeder"'),
        (state(2, 2), 'It has "role": 2'),
        (state(2, term=1.5), "Its term is 1.5"),
        (state(2, comit=4), 'Did you mean "commit"?'),
        ('{"server": 2, "term": 1, "isLeader": true}', 'Write "role"'),
        ('{"server": 2, "state": {"term": 1, "role": "leader"}}', 'Write "role"'),
        ('{"applied":0,"com', "incomplete"),
        ('ver": 2, "term": 1, "role": "leader"}', "incomplete"),
        (state(3) + state(2, "leader")[:-5], "incomplete"),
    ],
)
def test_a_state_that_is_partly_lost_is_damaged(line, hint, replayed):
    run = replayed(*HEALTHY, line)
    assert run.verdict == "unknown"
    assert "The first is run.log, line 4." in str(run)
    assert hint in str(run)


@pytest.mark.parametrize(
    "lines",
    [
        ["S1: AppendEntries to S2 failed, trying again", "S2 was killed", "sent with err=<nil>, 0 errors"],
        ["Test (3B): agreement despite follower failure ...", "  ... Passed --   3.0  3", "PASS"],
        [state(2, vote="1"), state(3, vote=1)],
        ["09:00:00 INFO connection error, trying again"],
        [state(2, "dead"), state(3, votes=1, status="error"), state(1, "leader", log=[[1, "ERROR"]])],
        ["^CTraceback (most recent call last):", '  File "raft.py", line 9, in on_error', "KeyboardInterrupt"],
    ],
)
def test_everyday_output_keeps_its_all_clear(lines, replayed):
    assert replayed(*HEALTHY, *lines).verdict == "clear"


def test_the_report_says_how_to_earn_an_all_clear(replayed, tmp_path):
    (tmp_path / "notes.txt").write_text("Fix the error in the timer.\n")
    run = replayed(*HEALTHY, "ERROR: connection refused")
    assert len(run.coverage.unexplained) == 1
    assert "give them the level INFO" in str(run)
    assert "If a file is not a log, leave it out" in str(run)


def test_source_code_in_the_folder_is_no_log(replayed, tmp_path):
    for name in ("raft.py", "README.md", "go.mod"):
        (tmp_path / name).write_text('error: "term": self.term\n')
    run = replayed(*HEALTHY)
    assert run.verdict == "clear"
    assert len(run.coverage.unread) == 3


def test_a_test_without_a_result_gets_no_all_clear(replayed):
    run = replayed("=== RUN   TestA", *HEALTHY, "--- PASS: TestA (1s)", "=== RUN   TestB", *HEALTHY)
    assert "This is not an all-clear: TestB has no result." in str(run)


def test_the_json_of_go_test_is_read(replayed):
    assert replayed(*(json.dumps({"Action": "output", "Output": f"{line}\n"}) for line in HEALTHY)).verdict == "clear"


def test_a_server_that_falls_silent_in_a_shared_file_gets_no_all_clear(replayed):
    early, late = "2026-02-01T09:00:00Z", "2026-02-01T10:00:00Z"
    first_term = [state(1, "leader", time=early), state(2, time=early), state(3, time=early)]
    run = replayed(*first_term, state(2, "leader", 2, time=late), state(3, term=2, time=late))
    assert "no line of S1 about Raft was recognized after run.log, line 1" in str(run)


def test_a_long_line_in_the_console_format_is_read(replayed):
    assert replayed(*HEALTHY, f"2026-02-01T09:00:00Z\tinfo\ta.go:1\t{' ' * 30_000}x{{").verdict == "clear"


def test_a_damaged_line_proves_no_broken_rule(replayed):
    known = {"log": [], "commit": 0, "servers": 3}
    start = [state(server, term=0, vote=None, **known) for server in (1, 2, 3)]
    campaign, vote = state(1, "candidate", vote=1, **known), state(2, vote=1, **known)
    victory = state(1, "leader", vote=1, **known)
    assert replayed(*start, campaign, victory).verdict == "broken"
    run = replayed(*start, campaign, vote[:30], victory)
    assert run.verdict == "question"
    assert "Did the damaged line (run.log, line 5) show a change?" in str(run)
    assert replayed(*start, campaign, vote[:30], victory, state(3, "leader")).verdict == "broken"
