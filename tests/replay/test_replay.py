"""Runs of other programs, replayed from their logs."""

from __future__ import annotations

import io
import json
import re
from pathlib import Path

import pytest

from raft_lab import ActionRefused, Cluster, TraceError, replay
from raft_lab.tools.replay import ReplayError
from systems import no_such_file


def written(path: Path, *lines: object) -> Path:
    """Write lines of text, or of JSON."""
    text = "\n".join(line if isinstance(line, str) else json.dumps(line) for line in lines)
    path.write_text(f"{text}\n", encoding="utf-8")
    return path


def test_two_leaders_of_one_term_are_found_with_both_lines(tmp_path):
    one = written(tmp_path / "s1.log", {"time": 10, "server": "S1", "term": 4, "role": "leader"})
    three = written(
        tmp_path / "s3.log",
        {"time": 5, "server": "S3", "term": 3, "role": "follower"},
        {"time": 20, "server": "S3", "term": 4, "role": "leader"},
    )
    run = replay(one, three)
    [problem] = run.violations
    assert problem.what == "Election Safety is broken: S1 and S3 both became leader of term 4."
    assert problem.sources == ("s1.log, line 1", "s3.log, line 2")
    assert str(run).splitlines()[0] == "Term 4: S1 led (s1.log, line 1)."
    lab = run.lab()
    assert lab.cluster.now.id == problem.step
    assert lab.cluster.now.sentence.text == "S3 becomes leader of term 4."


PLAIN = {"time": 1, "server": "S1", "term": 2, "role": "leader", "vote": "S1", "log": [[1, "a"], [2, "b"]], "commit": 1}


@pytest.mark.parametrize(
    "line",
    [
        PLAIN,
        {**PLAIN, "log": [{"term": 1, "command": "a"}, {"Term": 2, "Cmd": "b"}]},
        {"ts": 1, "me": 1, "currentTerm": "2", "state": "StateLeader", "votedFor": 1, "log": [[0], [1, "a"], [2, "b"]],
         "commitIndex": 1},
        {"Timestamp": 1, "node_id": "S1", "Current_Term": 2, "ROLE": "LEADER", "voted_for": "S1",
         "entries": [[1, "a"], [2, "b"]], "commit_index": 1},
        "2026/01/02 10:00:00 raft.go:12: " + json.dumps(PLAIN) + " (debug)",
    ],
    ids=["as described", "objects", "Go", "other spellings", "text around it"],
)  # fmt: skip
def test_lines_are_read_however_they_are_spelled(line, tmp_path):
    cut_off = '{"server": "S1", "term": 3, "ro'
    state = replay(written(tmp_path / "run.log", "=== RUN", line, cut_off)).cluster["S1"]
    assert (state.current_term, state.voted_for, state.is_leader, state.commit_index) == (2, "S1", True, 1)
    assert [str(entry) for _, entry in state.log] == ["a (term 1)", "b (term 2)"]


def test_a_part_of_the_log_replaces_what_is_behind_it(tmp_path):
    lines = [{"server": "S1", "term": 3, "log": [1, 1, 2]}, {"server": "S1", "from": 3, "entries": [3, 3]}]
    run = replay(written(tmp_path / "run.log", *lines))
    assert [entry.term for _, entry in run.cluster["S1"].log] == [1, 1, 3, 3]
    assert run.cluster.now.sentence.text == "S1 deletes entry 3 and stores entries 3 and 4."


def test_a_vote_for_the_same_candidate_is_told_once_in_each_term(tmp_path):
    lines = [
        {"server": "S1", "term": 1, "role": "candidate", "vote": "S1"},
        {"server": "S2", "term": 1, "vote": "S1"},
        {"server": "S1", "term": 2, "role": "candidate", "vote": "S1"},
        {"server": "S2", "term": 2, "vote": "S1"},
        {"server": "S2", "term": 2, "vote": "S1", "log": [2]},
    ]
    _, *steps = replay(written(tmp_path / "run.log", *lines)).cluster.tape.steps
    assert [step.sentence.text for step in steps] == [
        "S1 starts an election for term 1.",
        "S2 moves to term 1 and votes for S1.",
        "S1 starts an election for term 2.",
        "S2 moves to term 2 and votes for S1.",
        "S2 stores entry 1.",
    ]


def test_clocks_are_moved_until_messages_arrive_after_they_left(tmp_path):
    early = written(tmp_path / "s2.log", {"time": 100, "server": "S2", "term": 1, "vote": "S1", "received": "m1"})
    late = written(tmp_path / "s1.log", {"time": 900, "server": "S1", "term": 1, "role": "candidate", "sent": ["m1"]})
    _, *steps = replay(early, late).cluster.tape.steps
    assert [(step.sentence.text, step.action.source) for step in steps] == [
        ("S1 starts an election for term 1.", "s1.log, line 1"),
        ("S2 receives “m1” from S1.", "s2.log, line 1"),
        ("S2 moves to term 1 and votes for S1.", "s2.log, line 1"),
    ]


ALL = {"members": ["S1", "S2", "S3"]}
LEADS = {"server": "S1", "term": 1, "role": "leader", "vote": "S1", "log": [[1, "a"]], "commit": 1}
FOLLOWS = {"server": "S2", "term": 1, "role": "follower", "vote": "S1", "log": [[1, "a"]], "commit": 0}


def test_lines_with_the_same_time_come_in_an_order_that_breaks_nothing(tmp_path):
    """S1 can commit only after S2 has stored the entry. The clocks do not show this, and S1's file comes first."""
    one, two = written(tmp_path / "s1.log", LEADS), written(tmp_path / "s2.log", FOLLOWS)
    assert not replay(one, two).violations
    begins = [{**line, "log": [], "commit": 0, "members": ["S1", "S2"]} for line in (FOLLOWS, LEADS)]
    later = [{**line, "time": time} for time, line in ((100, LEADS), (200, FOLLOWS))]
    [problem] = replay(written(tmp_path / "in-one-file.log", *begins, *later)).violations
    assert problem.invariant == "Commit Rule"


def test_programs_with_threads_may_write_two_records_into_one_line(tmp_path):
    glued = json.dumps(FOLLOWS) + json.dumps(LEADS)
    assert replay(written(tmp_path / "run.log", glued)).cluster.servers == ("S1", "S2")


def test_a_commit_index_beyond_the_log_is_reported(tmp_path):
    [problem] = replay(written(tmp_path / "run.log", FOLLOWS, LEADS, {**FOLLOWS, "commit": 3})).violations
    assert str(problem).startswith(
        "Index Order is broken: S2's last_applied is 0, its commit_index is 3, and its log ends at entry 1."
    )


def test_a_leader_needs_votes(tmp_path):
    rest = [{**FOLLOWS, "server": name, "vote": None, "log": []} for name in ("S2", "S3")]
    [problem] = replay(written(tmp_path / "run.log", *rest, {**LEADS, **ALL, "commit": 0})).violations
    assert problem.what == "Elected by a Majority is broken: S1 leads term 1 without a majority: it has votes from S1."


def test_a_log_may_begin_after_a_snapshot(tmp_path):
    behind = {**FOLLOWS, "log": []}
    installed = {"server": "S2", "from": 3, "entries": [[1, "c"]], "commit": 2}
    leads = {**LEADS, "log": [[1, "a"], [1, "b"], [1, "c"]], "commit": 2}
    follows = {**FOLLOWS, "server": "S3", "log": leads["log"]}
    run = replay(written(tmp_path / "run.log", behind, follows, leads, installed))
    assert not run.violations
    assert [str(entry) for _, entry in run.cluster["S2"].log] == ["a (term 1)", "b (term 1)", "c (term 1)"]


def test_a_recorded_run_can_only_be_looked_at(tmp_path):
    run = replay(written(tmp_path / "run.log", LEADS))
    with pytest.raises(ActionRefused, match="was recorded"):
        run.cluster.propose("b")
    page = run.lab().save_html(tmp_path / "run.html").read_text(encoding="utf-8")
    assert "Term 1: S1 led (run.log, line 1)." in page


def test_a_restart_may_forget_what_is_committed_but_not_the_vote(tmp_path):
    before = {"server": "S1", "term": 1, "vote": "S1", "log": [1], "commit": 1}
    after = {"server": "S1", "event": "restart", "commit": 0}
    assert not replay(written(tmp_path / "right.log", before, after)).violations
    [problem] = replay(written(tmp_path / "wrong.log", before, {**after, "vote": None})).violations
    assert problem.what == "Votes Stay is broken: In term 1, S1 forgot its vote for S1."


ETCD = """\
2026-02-01 09:00:00.100000 I | raft: 8e9e05c52164694d became candidate at term 7
2026-02-01 09:00:00.200000 I | raft: 8e9e05c52164694d became leader at term 7
Feb 01 09:00:03 node-1 etcd[812]: 91bc3c398fb3c146 [term: 7] received a MsgVote message with higher term from 1
{"level":"info","ts":"2026-02-01T09:00:04.5Z","caller":"raft/raft.go:765","msg":"91bc3c398fb3c146 became leader at \
term 8"}
{"level":"warn","ts":"2026-02-01T09:00:05Z","msg":"leader failed to send out heartbeat on time; took too long, leader \
is overloaded likely from slow disk","heartbeat-interval":"100ms","exceeded-duration":"1.2s"}
"""


def test_etcds_own_log_says_who_led_and_what_was_late(tmp_path):
    told = str(replay(written(tmp_path / "etcd.log", ETCD)))
    assert "Term 7: 8e9e05c52164694d led (line 2, Feb 01 09:00:00)." in told
    assert "Term 8: 91bc3c398fb3c146 led (line 4, Feb 01 09:00:04)." in told
    assert "✓" not in told
    assert "exceeded-duration=1.2s" in told
    assert "! line 5, 09:00:05  leader failed to send out heartbeat on time" in told


def test_json_that_names_a_place_in_the_code_is_still_json(tmp_path):
    leads = {"term": 2, "role": "leader", "why": "won in raft.go:52 (tick)"}
    run = replay(written(tmp_path / "run.log", {"server": "S1", **leads}, {"server": "S2", **leads}))
    assert [problem.invariant for problem in run.violations] == ["Election Safety"]


def test_an_id_that_was_cut_off_is_no_other_member(tmp_path):
    """`systemctl status` cuts long lines."""
    log = [
        "Dec 21 04:56:03 n1 etcd[812]: 3ea06e6502810bef [term 5] received MsgTimeoutNow from bf4326d5b8cc…",
        "Dec 21 04:56:03 n1 etcd[812]: raft.node: 3ea06e6502810bef lost leader bf4326d5b8cc33b1 at term 6",
    ]
    run = replay(written(tmp_path / "etcd.log", *log))
    assert run.violations == []
    assert "bf4326d5b8cc " not in str(run)


def etcd(*lines: str) -> list[str]:
    return [f"2026-02-01 09:00:{second:02}.000000 I | raft: {line}" for second, line in enumerate(lines)]


A, B = "aaaaaaaaaaaaaaa1", "bbbbbbbbbbbbbbb2"


def test_a_log_names_leaders_that_it_only_mentions(tmp_path):
    lost = etcd(f"{A} is starting a new election at term 2", f"{A} became candidate at term 3",
                f"raft.node: {A} lost leader {B} at term 3")  # fmt: skip
    assert replay(written(tmp_path / "lost.log", *lost)).reigns()[0][:2] == (2, B)
    old = f"{A} [term: 9] ignored a MsgHeartbeat message with lower term from {B} [term: 8]"
    assert replay(written(tmp_path / "old.log", *etcd(old))).reigns()[0][:2] == (8, B)


def test_leaders_of_different_clusters_are_not_compared(tmp_path):
    """After a restore, all ids may be new. In Kubernetes, there may be a second etcd for events."""
    run = replay(written(tmp_path / "etcd.log", *etcd(f"{A} became leader at term 2", f"{B} became leader at term 2")))
    assert run.violations == []
    assert [part.reigns()[0][:2] for part in (run, *run.others)] == [(2, B), (2, A)]
    asked = f"{A} [logterm: 1, index: 3] sent MsgVote request to {B} at term 2"
    run = replay(
        written(tmp_path / "one.log", *etcd(asked, f"{A} became leader at term 2", f"{B} became leader at term 2"))
    )
    assert [problem.invariant for problem in run.violations] == ["Election Safety"]


def test_late_news_about_a_server_do_not_change_it(tmp_path):
    """Its own log knows better."""
    own = written(tmp_path / "a.log", *etcd(f"{A} became leader at term 2", f"{A} became follower at term 3"))
    late = written(tmp_path / "b.log", *etcd("", "", "", f"raft.node: {B} elected leader {A} at term 2"))
    assert not replay(own, late).violations


@pytest.mark.parametrize(
    ("lines", "says"),
    [
        ([f"{A} is starting a new election at term {term}" for term in range(2, 8)], "(6 such lines;"),
        (["tocommit(13) is out of range [lastIndex(0)]"], "shorter than the leader expects"),
        (
            ["etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 11.8s, to 1)"],
            "In general",
        ),
    ],
    ids=["majority lost", "data deleted", "process paused"],
)
def test_an_incident_is_quoted(lines, says, tmp_path):
    run = replay(written(tmp_path / "etcd.log", *etcd(f"{A} became follower at term 2", *lines)))
    report = " ".join(str(run).split())
    assert f"line 2, 09:00:01 raft: {lines[0]}" in report
    assert says in report


def test_what_a_candidate_has_not_saved_may_be_lost(tmp_path):
    lines = etcd(
        f"{A} became candidate at term 3", f"{A} became follower at term 2", f"newRaft {A} [peers: [], term: 2"
    )
    assert not replay(written(tmp_path / "etcd.log", *lines)).violations


def test_the_lines_may_be_inside_those_of_docker_or_journald(tmp_path):
    for field in ("log", "MESSAGE"):
        wrapped = [{field: line, "stream": "stderr"} for line in etcd(f"{A} became leader at term 2")]
        assert replay(written(tmp_path / "wrapped.log", *wrapped)).reigns()[0][:2] == (2, A)


def test_dates_without_a_year_go_on_after_new_year(tmp_path):
    lines = [
        f"Dec 31 23:59:59 n1 etcd[1]: {A} became leader at term 2",
        f"Jan 01 00:00:01 n1 etcd[1]: {B} became leader at term 3",
    ]
    files = [written(tmp_path / f"{number}.log", line) for number, line in enumerate(lines)]
    steps = replay(*reversed(files)).cluster.tape.steps[1:]
    assert [step.action.actor for step in steps] == [A, B]


def test_a_state_trace_of_etcds_raft_ends_with_its_members(tmp_path):
    def event(term, role, log, voters):
        state = {"term": term, "vote": "0", "commit": log}
        return {"event": {"name": "Ready", "nid": "1", "state": state, "role": role, "log": log, "conf": [voters, []]}}

    lines = [event(1, "StateFollower", 3, ["1", "2", "3"]), event(2, "StateLeader", 5, ["1", "2"])]
    run = replay(written(tmp_path / "trace.ndjson", *lines))
    assert run.members == {"1", "2"}
    assert not run.violations


def test_what_cannot_be_replayed_is_named(tmp_path):
    with pytest.raises(ReplayError, match=r"no Raft server's role or term was recognized in notes\.txt"):
        replay(written(tmp_path / "notes.txt", "milk", "eggs"))
    with pytest.raises(ReplayError, match="line 1: the role is '2'; write leader, candidate or follower"):
        replay(written(tmp_path / "numbers.log", {**LEADS, "role": 2}))
    with pytest.raises(ReplayError, match="line 3: S1 starts again with an empty log"):
        replay(written(tmp_path / "two-runs.log", FOLLOWS, LEADS, {**LEADS, "log": [], "commit": 0}))
    with pytest.raises(ReplayError, match=re.escape(no_such_file())):
        replay(tmp_path / "missing.log")
    with pytest.raises(TraceError, match="this run was read from logs"):
        replay(written(tmp_path / "run.log", PLAIN)).cluster.save(tmp_path / "run.json")
    with pytest.raises(TraceError, match="this run was read from logs"):
        replay(tmp_path / "run.log").cluster.share()


@pytest.mark.parametrize(
    "times",
    [("23:59:59", "00:00:01"), ("12:59:59 PM", "1:00:01 PM"), ("2026-10-25 02:59:59", "2026-10-25 02:00:01")],
    ids=["midnight", "noon", "end of summer time"],
)
def test_a_clock_that_jumps_back_does_not_turn_a_run_around(times, tmp_path):
    lines = [f'{{"time": "{time}", "server": "S1", "term": {term}}}' for term, time in enumerate(times, 1)]
    (tmp_path / "run.log").write_text("\n".join(lines))
    assert replay(tmp_path / "run.log").violations == []


def test_the_times_of_each_test_may_begin_at_0(tmp_path):
    test = ["=== RUN   Test", '{"time": 1, "server": "S1", "term": 0}', '{"time": 9, "server": "S1", "term": 1}']
    (tmp_path / "run.log").write_text("\n".join([*test, "--- PASS: Test (0.01s)", *test, "--- PASS: Test (0.01s)"]))
    assert replay(tmp_path / "run.log").violations == []


@pytest.mark.parametrize(
    ("given", "named", "advice"),
    [
        (json.dumps(PLAIN), "the text of a log", "write_text(text)"),
        ("S1 became leader\nS2 became leader\n", "the text of a log", "write_text(text)"),
        ("S1 became leader. " * 500, "the text of a log", "write_text(text)"),
        ([json.dumps(PLAIN)] * 2, "the text of a log", "write_text(text)"),
        ([PLAIN, PLAIN], "dicts", "json.dumps"),
        (PLAIN, "dicts", "json.dumps"),
        (Cluster(3), "a cluster", "cluster.lab()"),
        (io.StringIO("S1 became leader"), "an open file", "Pass its name"),
        (b"S1 became leader", "bytes", "Write them to a file"),
        (None, "a value of the type NoneType", "s1.log"),
    ],
    ids=lambda value: f"{value!s:.20}",
)
def test_what_is_not_the_name_of_a_file_is_refused_with_advice(given, named, advice):
    with pytest.raises(ReplayError, match=f"^replay takes the names of log files, not {named}") as refused:
        replay(given)
    assert advice in str(refused.value)


def test_a_file_that_is_missing_is_not_taken_for_the_text_of_a_log(tmp_path):
    with pytest.raises(ReplayError, match=re.escape(no_such_file())):
        replay(str(tmp_path / "s1 {old}.log"))
