"""A server that loses entries in a restart leads to a question: neither to an all-clear, nor to an accusation."""

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Replay

pytestmark = pytest.mark.slow

Line = dict[str, object]
Replayed = Callable[..., Replay]

A, B, C = [1, "a"], [1, "b"], [1, "c"]
ELECTION: list[Line] = [
    {"server": "S1", "term": 1, "role": "candidate", "vote": "S1", "log": [], "servers": 3},
    {"server": "S2", "term": 1, "role": "follower", "vote": "S1", "log": []},
    {"server": "S3", "term": 1, "role": "follower", "vote": "S1", "log": []},
    {"server": "S1", "role": "leader"},
]
COMMITTED: list[Line] = [
    {"server": "S1", "log": [A, B]},
    {"server": "S2", "log": [A, B]},
    {"server": "S3", "log": [A, B]},
    {"server": "S1", "commit": 2},
    {"server": "S2", "commit": 2},
    {"server": "S3", "commit": 2},
]


def s1(**fields: object) -> Line:
    return {"server": "S1", **fields}


def s2(**fields: object) -> Line:
    return {"server": "S2", **fields}


def s3(**fields: object) -> Line:
    return {"server": "S3", **fields}


@pytest.fixture(params=[{}, {"killed": False}], ids=["plain", "with killed"])
def after_election(request: pytest.FixtureRequest, tmp_path: Path) -> Replayed:
    def replayed(*lines: Line) -> Replay:
        timed = [{"time": 100 * number, **line, **request.param} for number, line in enumerate([*ELECTION, *lines])]
        (tmp_path / "run.log").write_text("\n".join(map(json.dumps, timed)), encoding="utf-8")
        return replay(tmp_path)

    return replayed


def test_the_question_names_both_lines(after_election: Replayed) -> None:
    question = str(after_election(*COMMITTED, s3(event="restart", log=[A], commit=0))).splitlines()[1]
    assert question.startswith(
        "? Did S3 lose entry 2 in a restart? Before it, its log reached entry 2 (run.log, line 7), and it had logged "
        "entry 2 as committed."
    )
    assert question.endswith("(run.log, line 11)")


LOSSES = {
    "all entries": [*COMMITTED, s3(event="restart", log=[], commit=0)],
    "no commit index in the line": [*COMMITTED, s3(event="restart", log=[]), s3(log=[A])],
    "no event": [*COMMITTED, s3(log=[A], commit=0)],
    "only the crash is logged": [*COMMITTED, s3(event="crash"), s3(log=[A])],
    "the log follows the event": [*COMMITTED, s3(event="restart"), s3(log=[], commit=0)],
    "only the end of the log": [*COMMITTED, s3(event="restart", commit=0), s3(entries=[], **{"from": 2})],
    "after a snapshot": [*COMMITTED, s3(event="restart", log=[], commit=1, **{"from": 2})],
    "the snapshot": [*COMMITTED, s3(log=[], **{"from": 3}), s3(event="restart", log=[], commit=0)],
    "in a second restart": [*COMMITTED, s3(event="restart", log=[A, B], commit=0), s3(event="restart", log=[A])],
    "loaded later": [*COMMITTED, s3(event="restart", log=[], commit=0), s3(log=[A, B])],
    "a leader's own copy": [*COMMITTED[:4], s1(event="restart", log=[], commit=0)],
    "a commit needed its copy": [s1(log=[A]), s3(log=[A]), s1(commit=1), s3(event="restart", log=[])],
    "not yet committed": [s1(log=[A, B]), s3(log=[A]), s3(log=[A, B]), s3(event="restart", log=[])],
    "shown after the event": [s1(log=[A, B]), s3(log=[A]), s3(log=[A, B]), s3(event="restart"), s3(log=[])],
    "its line was repeated": [s1(log=[A]), s3(log=[A]), s3(log=[A]), s3(event="restart", log=[])],
    "its reply arrived": [s1(log=[A]), s3(log=[A], sent="ok"), s1(received="ok"), s3(event="restart", log=[])],
    "all servers": [*COMMITTED, *(line(event="restart", term=1, log=[], commit=0) for line in (s3, s2, s1))],
}


@pytest.mark.parametrize("case", LOSSES)
def test_a_loss_is_a_question(case: str, after_election: Replayed) -> None:
    run = after_election(*LOSSES[case])
    assert run.verdict == "question"
    assert "in a restart?" in str(run)


NEW_LEADER = [s2(term=2, role="candidate", vote="S2"), s3(term=2, vote="S2"), s2(role="leader", log=[[2, "x"]])]
HARMLESS = {
    "same log": [*COMMITTED, s3(event="crash"), s3(event="restart", log=[A, B], commit=0)],
    "no log in the line": [*COMMITTED, s3(event="restart", commit=0), s3(commit=2)],
    "new snapshot": [*COMMITTED, s3(event="restart", log=[], commit=2, **{"from": 3})],
    "older snapshot": [*COMMITTED, s3(log=[], **{"from": 3}), s3(event="restart", log=[A, B], commit=0)],
    "only the end of the log": [*COMMITTED, s3(event="restart", commit=0, entries=[], **{"from": 3})],
    "unfinished write": [*COMMITTED, s1(log=[A, B, C]), s1(event="crash"), s1(event="restart", log=[A, B], commit=0)],
    "unfinished spare copy": [*COMMITTED[:4], s3(event="restart", log=[])],
    "overwritten": [s1(log=[A]), s1(log=[A, B]), *NEW_LEADER, s1(event="restart", term=2, log=[[2, "x"]])],
    "only deleted so far": [s1(log=[A]), s1(log=[A, B]), *NEW_LEADER, s1(event="restart", term=2, log=[])],
    "its reply never arrived": [s1(log=[A]), s3(log=[A], sent="ok"), s3(event="restart", log=[])],
}


@pytest.mark.parametrize("case", HARMLESS)
def test_a_restart_that_a_correct_server_can_have_keeps_the_all_clear(case: str, after_election: Replayed) -> None:
    assert after_election(*HARMLESS[case]).verdict == "clear"


def test_a_second_run_whose_first_lines_name_no_term_is_not_accused(after_election: Replayed) -> None:
    starts = [line(event="restart", log=[], commit=0) for line in (s1, s2, s3)]
    election = [s2(term=1, role="candidate", vote="S2"), s1(term=1, vote="S2"), s3(term=1, vote="S2")]
    assert after_election(*COMMITTED, *starts, *election, s2(role="leader")).verdict == "unknown"


BLANK = s3(event="restart", term=0, vote=None, log=[], commit=0)


@pytest.mark.parametrize("loaded", [s3(term=1, vote="S1", log=[A, B]), s3(term=2, vote="S3", log=[A, B])])
def test_a_blank_state_is_a_question_if_the_next_line_has_the_old_one(loaded: Line, after_election: Replayed) -> None:
    run = after_election(*COMMITTED, BLANK, loaded)
    assert run.verdict == "question"
    assert "? Did S3 write this line before it had loaded its state?" in str(run)


@pytest.mark.parametrize("term", [1, 2])
def test_a_blank_state_that_stays_breaks_a_rule(term: int, after_election: Replayed) -> None:
    run = after_election(*COMMITTED, BLANK, s3(term=term, vote=None, log=[]))
    assert run.violations[0].invariant == "Terms Only Grow"


@pytest.mark.parametrize(("last_index", "verdict"), [(9, "clear"), (7, "question")])
def test_an_etcd_that_starts_with_a_shorter_log(last_index: int, verdict: str, tmp_path: Path) -> None:
    member = "aaaaaaaaaaaaaaa1"
    start = "newRaft {0} [peers: [{0}], term: {1}, commit: {2}, applied: 0, lastindex: {3}, lastterm: 2]"
    lines = [
        start.format(member, 2, 9, 12),
        f"{member} became leader at term 3",
        start.format(member, 3, 7, last_index),
        f"{member} became leader at term 4",
    ]
    log = "".join(f"2026-02-01 09:00:0{second}.000000 I | raft: {line}\n" for second, line in enumerate(lines))
    (tmp_path / "etcd.log").write_text(log, encoding="utf-8")
    run = replay(tmp_path)
    assert run.verdict == verdict
    assert ("It had logged entry 9 as committed (line 1" in str(run)) == (verdict == "question")


@pytest.mark.parametrize(("last_index", "verdict"), [(5, "clear"), (4, "question")])
def test_a_state_trace_whose_log_gets_shorter(last_index: int, verdict: str, tmp_path: Path) -> None:
    def event(role: str, commit: int, log: int) -> str:
        state = {"term": 2, "vote": "1", "commit": commit}
        return json.dumps({"event": {"name": "Ready", "nid": "1", "state": state, "role": role, "log": log}})

    lines = [event("StateLeader", 5, 6), event("StateFollower", 3, last_index)]
    (tmp_path / "trace.ndjson").write_text("\n".join(lines), encoding="utf-8")
    run = replay(tmp_path)
    assert run.verdict == verdict
    assert ("before they are saved" in str(run)) == (verdict == "question")
