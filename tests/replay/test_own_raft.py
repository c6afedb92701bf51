"""Logs as students write them: correct runs raise no false alarm."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Replay, ReplayError


def written(path: Path, *lines: str | dict[str, object]) -> Path:
    """Write lines of text, or of JSON. Those without a time are 100 ms apart."""
    timed = ({"time": 100 * number, **line} if isinstance(line, dict) else line for number, line in enumerate(lines))
    text = "\n".join(line if isinstance(line, str) else json.dumps(line) for line in timed)
    path.write_text(f"{text}\n", encoding="utf-8")
    return path


@pytest.fixture
def replayed(tmp_path: Path) -> Callable[..., Replay]:
    """Replay these lines as one file."""
    return lambda *lines: replay(written(tmp_path / "run.log", *lines))


def told(term: int, role: str, vote: str | None, log: list[object], commit: int = 0) -> dict[str, object]:
    """Return what a server says about itself."""
    return {"term": term, "role": role, "vote": vote, "log": log, "commit": commit}


def test_a_snapshot_may_replace_a_log_that_differs(replayed):
    """S1 was cut off with two entries of its own. It throws them away, and its log now begins after the snapshot."""
    run = replayed(
        {"server": "S1", **told(1, "follower", "S1", [[1, "a"], [1, "b"]])},
        {"server": "S3", **told(2, "follower", "S2", [[2, "x"]])},
        {"server": "S2", **told(2, "follower", "S2", [[2, "x"]])},
        {"server": "S2", **told(2, "leader", "S2", [[2, "x"]], 1)},
        {"server": "S1", **told(2, "follower", None, [], 1), "from": 2},
    )
    assert run.violations == []
    assert [str(entry) for _, entry in run.cluster["S1"].log] == ["x (term 2)"]


@pytest.mark.parametrize("dummy", [{"Term": 1, "Command": None}, {"Term": 0, "Command": None}, [1, None]])
def test_the_first_entry_may_stand_for_the_snapshot(dummy, replayed):
    """Solutions of MIT's labs have a dummy entry at index 0. After a snapshot, it has the index of the last entry."""
    start = {"Term": 0, "Command": None}
    entries = [{"Term": 1, "Command": command} for command in "abc"]
    run = replayed(
        {"server": 0, "from": 0, **told(1, "candidate", "S0", [start, *entries])},
        {"server": 1, "from": 0, **told(1, "follower", "S0", [start, *entries])},
        {"server": 0, "from": 0, **told(1, "leader", "S0", [start, *entries], 3)},
        {"server": 0, "from": 2, **told(1, "leader", "S0", [dummy, entries[2]], 3)},
    )
    assert run.violations == []
    assert [str(entry) for _, entry in run.cluster["S0"].log] == ["a (term 1)", "b (term 1)", "c (term 1)"]


def test_the_fields_may_be_one_level_deeper(replayed):
    """Rust's `tracing` puts them under `fields`."""
    fields = {"server": 1, **told(3, "leader", "S1", [])}
    assert replayed({"timestamp": "2026-03-02T10:00:01.1Z", "level": "INFO", "fields": fields}).reigns()[0][:2] == (
        3,
        "S1",
    )


def test_entries_without_terms_are_refused(replayed):
    """Go's `json.Marshal` writes such entries if the names of their fields begin with small letters."""
    with pytest.raises(ReplayError, match="line 1: the entries in this log have no terms"):
        replayed({"server": 1, **told(1, "leader", "S1", [{}, {}], 1)})


def test_a_snapshot_needs_the_index_of_the_first_entry(replayed):
    before = {"server": 1, **told(1, "leader", "S1", [[1, "a"], [1, "b"]], 2)}
    with pytest.raises(ReplayError, match="line 2: the log of S1 no longer begins at index 1"):
        replayed(before, {**before, "log": [[1, "b"]]})


ALONE = [
    {"server": "S1", **told(2, "candidate", "S1", [])},
    {"server": "S2", **told(2, "follower", "S3", [])},
    {"server": "S1", **told(2, "leader", "S1", [])},
    {"server": "S1", **told(2, "leader", "S1", [[2, "a"]], 1)},
]
"""The votes and the entry of S3 would make this right."""


@pytest.mark.parametrize(
    ("lines", "said"),
    [
        (ALONE, "No lines were recognized from S3"),
        (
            [{"server": name, **told(0, "follower", None, [])} for name in (0, 3, 4)],
            "No lines were recognized from S1 and S2",
        ),
        (ALONE[::2], "These logs name only S1"),
        (
            [{"server": name, "servers": 5, "vote": None, "log": []} for name in (1, 2, 3)],
            "These logs name only S1, S2 and S3",
        ),
    ],
)
def test_without_a_servers_log_majorities_are_unknown(lines, said, replayed):
    run = replayed(*lines)
    assert run.violations == []
    assert f"{said}. Majorities were not checked" in str(run)


def test_what_is_in_a_snapshot_may_be_unknown(replayed):
    """S3 sent the snapshot, but its log is missing."""
    log: list[object] = [[1, str(index)] for index in range(1, 5)]
    run = replayed(
        {"server": "S1", "from": 3, **told(1, "follower", "S3", [], 2)},
        {"server": "S2", **told(1, "follower", "S3", log, 2)},
        {"server": "S2", **told(2, "leader", "S2", log, 4)},
    )
    assert run.violations == []


def test_a_verdict_on_majorities_needs_the_number_of_servers(replayed):
    third = {"server": "S3", **told(1, "follower", None, [])}
    unknown = replayed(third, *ALONE)
    assert unknown.violations == []
    assert "? Does the cluster have only 3 servers? If so, Elected by a Majority is broken" in str(unknown)
    known = replayed({**third, "servers": 3}, *ALONE)
    assert [problem.invariant for problem in known.violations] == ["Elected by a Majority", "Commit Rule"]


@pytest.mark.parametrize(
    ("lines", "first", "last"),
    [
        ([{"term": 1, "vote": 0}, {"term": 2, "vote": 0, "role": "leader"}, {"vote": None}, {"vote": 1}], 2, 4),
        ([{"term": 1, "log": [1, 1]}, {"commit": 2}, {"commit": 1, "log": [1]}], 2, 3),
        ([{"term": 1, "log": [1, 1], "applied": 2, "commit": 2}, {"vote": 1}, {"term": 1, "applied": 1}], 1, 3),
    ],
    ids=["vote", "commit", "applied"],
)
def test_a_broken_rule_names_the_lines_that_show_it(lines, first, last, replayed):
    [problem] = replayed(*({"server": 0, **line} for line in lines)).violations
    assert problem.sources == (f"run.log, line {first}", f"run.log, line {last}")


def test_a_line_may_come_a_moment_too_late(replayed):
    """The servers write their lines after their messages. So the vote follows the leader that it has elected."""
    run = replayed(
        *({"server": name, **told(0, "follower", None, [])} for name in (1, 2, 3)),
        {"time": 400, "server": 1, **told(1, "leader", "S1", [])},
        {"time": 400.1, "server": 2, **told(1, "follower", "S1", [])},
    )
    assert run.violations == []
    assert "? Elected by a Majority may be broken" in str(run)
    assert "line 5, which was written at almost the same time, would make it right" in str(run)


@pytest.mark.parametrize(
    ("killed", "said"),
    [
        ({}, "? Do two instances of S1 run at once? If not, Terms Only Grow is broken"),
        ({"killed": True}, "No broken rule of Raft was found"),
        ({"killed": False}, "✗ Terms Only Grow is broken"),
    ],
)
def test_a_killed_server_may_start_one_last_election(killed, said, replayed):
    """S1 was killed and started again. Then the first instance wakes up, and writes a line."""
    new = {"server": "S1", **told(1, "follower", "S2", [])}
    old = {"server": "S1", **told(2, "candidate", "S1", []), **killed}
    assert said in str(replayed(new, {**new, "event": "restart"}, old, new))


def run_with(term: int, *leaders: int) -> list[dict[str, object]]:
    """Return what three servers write during a test in which these servers become leader in the same term."""
    started = [{"server": name, **told(0, "follower", None, [])} for name in (1, 2, 3)]
    votes = [{"server": name, **told(term, "follower", f"S{leaders[0]}", [])} for name in (1, 2, 3)]
    return [*started, *votes, *({"server": name, **told(term, "leader", f"S{leaders[0]}", [])} for name in leaders)]


@pytest.mark.parametrize(
    ("begins", "ends", "also_begins", "also_ends", "shown"),
    [
        ("=== RUN   TestA", "--- FAIL: TestA (3.1s)", "=== RUN   TestB", "--- PASS: TestB (4.1s)", "TestB (passed)"),
        ("=== RUN   TestA", "--- PASS: TestA (3.1s)", "=== RUN   TestB", "", "TestB"),
        ("Test (3A): a ...", "  ... Passed -- 3.1", "Test (3A): b ...", "  ... Passed -- 4.1", "(3A): b (passed)"),
        ("", "", "", "", "the run that begins in run.log, line 11"),
    ],
    ids=["passed", "did not end", "broke a rule", "no marks"],
)
def test_of_several_tests_the_most_telling_is_replayed(begins, ends, also_begins, also_ends, shown, replayed):
    """In the second test, two servers lead the same term."""
    lines = [begins, *run_with(5, 1), ends, also_begins, *run_with(1, 2, 3), also_ends]
    run = replayed(*lines)
    assert str(run).startswith(f"These logs contain 2 runs. This is {shown}. The others: ")
    assert [problem.invariant for problem in run.violations] == ["Election Safety"]


def test_a_panic_belongs_to_the_test_that_it_ended(replayed):
    tests = ["=== RUN   TestA", *run_with(5, 1), "--- PASS: TestA (3.1s)", "=== RUN   TestB", *run_with(2, 1)]
    run = replayed(*tests, "panic: test timed out after 1m0s")
    assert "This is TestB (failed)." in str(run)
    assert "! run.log, line 18: panic: test timed out after 1m0s." in str(run)


def test_each_run_may_have_its_own_file(tmp_path):
    run = replay(written(tmp_path / f"run{term}.log", "Test (3A): a ...", *run_with(term, 1)) for term in (5, 3))
    assert run.violations == []
    assert "This is (3A): a in run3.log. The others: (3A): a in run5.log." in str(run)


def test_each_server_may_write_all_tests_to_a_file_of_its_own(tmp_path):
    """Here, the times begin again with each test."""
    lines = []
    for term in (5, 3):
        test = [*run_with(term, 1), *run_with(term + 1, 1)[3:]]
        lines += [{"time": 1000 * number, **line} for number, line in enumerate(test)]
    files = [
        written(tmp_path / f"s{server}.log", *(line for line in lines if line["server"] == server))
        for server in (1, 2, 3)
    ]
    run = replay(files)
    assert run.violations == []
    assert [term for term, _, _ in run.reigns()] == [3, 4]


def test_a_leader_keeps_the_term_of_its_candidacy(replayed):
    run = replayed({"server": "S1", "term": 1, "role": "candidate"}, {"server": "S1", "role": "leader"})
    assert run.reigns() == [(1, "S1", "run.log, line 2")]


def test_files_without_times_are_judged_in_any_order(tmp_path):
    entry = {"log": [[1, "x"]], "term": 1}
    one = written(tmp_path / "s1.log", {"server": "S1", **entry}, {"server": "S1", **entry, "commit": 1})
    three = written(
        tmp_path / "s3.log", {"server": "S3", "term": 1, "role": "leader", "log": []}, {"server": "S3", **entry}
    )
    assert replay(one, three).violations == replay(three, one).violations == []


@pytest.mark.parametrize("nobody", [None, -1, 0, "nil", 2**64 - 1])
def test_there_are_many_ways_to_write_that_there_is_no_vote(nobody, tmp_path):
    lines = [{"server": name, "term": 1, "vote": vote} for name in (1, 2, 3) for vote in (nobody, 2)]
    assert replay(written(tmp_path / "run.log", *lines)).violations == []


def test_servers_of_different_groups_do_not_elect_one_leader(tmp_path):
    leaders = [{"gid": gid, "server": gid % 3, "term": 1, "role": "leader"} for gid in (100, 101)]
    run = replay(written(tmp_path / "sharded.log", *leaders))
    assert run.violations == run.others[0].violations == []
