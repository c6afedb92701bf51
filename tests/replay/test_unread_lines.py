"""A report quotes the lines about stops and starts, and concludes nothing from lines that are missing."""

from __future__ import annotations

import json

import pytest

pytestmark = pytest.mark.slow

MEMBER = "abcdef0123456789"
ADDRESS = "10.4.0.1:7000"


def etcd(second: int, message: str, level: str = "info") -> str:
    time = f"2026-02-01T09:{second // 60:02}:{second % 60:02}.500Z"
    return json.dumps({"level": level, "ts": time, "caller": "etcdserver/server.go:1", "msg": message})


def starts(second: int, term: int = 2) -> str:
    return etcd(second, f"newRaft {MEMBER} [peers: [], term: {term}, commit: 9, applied: 0, lastindex: 9]")


def leads(second: int, term: int = 2) -> list[str]:
    return [etcd(second, f"{MEMBER} {words} at term {term}") for words in ("became leader", f"elected leader {MEMBER}")]


def panics(second: int) -> list[str]:
    return [etcd(second, "a page is missing", "panic"), "panic: a page is missing"]


def library_runs(minute: int, term: int) -> list[str]:
    """Return what hashicorp/raft writes from its start to its victory."""
    lines = [
        f'00Z [INFO]  raft: initial configuration: index=1 servers="[{{Suffrage:Voter ID:a Address:{ADDRESS}}}]"',
        f'00Z [INFO]  raft: entering follower state: follower="Node at {ADDRESS} [Follower]" leader-address=',
        f'03Z [INFO]  raft: entering candidate state: node="Node at {ADDRESS} [Candidate]" term={term}',
        f"03Z [INFO]  raft: election won: term={term} tally=1",
        f'03Z [INFO]  raft: entering leader state: leader="Node at {ADDRESS} [Leader]"',
    ]
    return [f"2026-02-01T09:{minute:02}:{line}" for line in lines]


@pytest.mark.parametrize("words", ["closed etcd server", "got signal 15", "Shutting down", "the store has stopped"])
def test_a_leaders_last_words_are_quoted_even_in_a_long_log(report, words):
    text = report(*leads(1), *[etcd(50, "compacted the store")] * 70, etcd(90, words))
    assert text.startswith(f"Term 2: {MEMBER} led (line 1, Feb 01 09:00:01).\n\n")
    assert f"  line 73, 09:01:30  {words}\n" in text


@pytest.mark.parametrize("last_words", [[], [etcd(90, "closed etcd server")]])
def test_a_restart_is_quoted_and_not_called_a_kill(report, last_words):
    text = report(*leads(1), *last_words, starts(100), *leads(102, term=3))
    assert f"09:01:40  newRaft {MEMBER}" in text
    assert f"Term 3: {MEMBER} led" in text
    assert "killed" not in text
    assert "✓" not in text


def test_a_library_in_an_unknown_program_shows_a_restart_and_no_kill(report):
    text = report(*library_runs(0, term=2), *library_runs(5, term=3))
    assert f"Term 3: {ADDRESS} led" in text
    assert "line 6, 09:05:00" in text
    assert "killed" not in text


def test_each_crash_of_a_loop_counts_once(report):
    text = report(*leads(1), *panics(20), starts(80), *panics(81), starts(140), *panics(141))
    assert text.count("a page is missing") == 1
    remarks = "at a level such as fatal or panic; 3 such lines; the last is line 9, 09:02:21"
    quotation = f"! line 3, 09:00:20 a page is missing ({remarks})"
    assert quotation in " ".join(text.split())


def test_a_panic_of_the_library_is_quoted_apart_from_its_server(report):
    text = report(*library_runs(0, term=2), "panic: an entry is missing", *library_runs(5, term=3))
    assert f"a.log (has lines of {ADDRESS})" in text
    assert "Other lines in a.log ! line 6 panic: an entry is missing" in " ".join(text.split())
