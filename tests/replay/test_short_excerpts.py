"""A few lines, as people paste them into a bug report. The answer says what they show, and no more."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from raft_lab import replay
from raft_lab.tools.replay import ReplayError

pytestmark = pytest.mark.slow

OLD, NEW = "aaaa1111bbbb2222", "cccc3333dddd4444"


def report(folder: Path, *lines: str) -> str:
    path = folder / "node.log"
    path.write_text("\n".join(lines), encoding="utf-8")
    return " ".join(str(replay(path)).split())


def etcd(seconds: str, message: str, **fields: str) -> str:
    return json.dumps({"level": "info", "ts": f"2025-03-04T10:00:{seconds}Z", "msg": message, **fields})


def test_a_handover_explains_the_end_of_a_reign_that_began_before_the_excerpt(tmp_path: Path):
    said = report(
        tmp_path,
        etcd("01.100", f"{OLD} [term 7] starts to transfer leadership to {NEW}"),
        etcd("01.104", f"{OLD} became follower at term 8"),
        etcd("01.105", f"raft.node: {OLD} lost leader {OLD} at term 8"),
        etcd("01.109", f"raft.node: {OLD} elected leader {NEW} at term 8"),
    )
    assert f"{OLD} [term 7] starts to transfer leadership to {NEW}" in said


def test_a_member_that_steps_down_was_the_leader(tmp_path: Path):
    said = report(
        tmp_path,
        etcd("01.100", f"{OLD} stepped down to follower since quorum is not active"),
        etcd("01.100", f"{OLD} became follower at term 7"),
        etcd("04.200", f"raft.node: {OLD} elected leader {NEW} at term 8"),
    )
    assert said.startswith(
        f"Unknown term: {OLD} led at some point (line 1, Mar 04 10:00:01). Term 8: {NEW} led (line 3,"
    )
    assert "since quorum is not active" in said


def test_a_tls_error_keeps_the_address_that_it_quotes(tmp_path: Path):
    error = 'tls: "10.9.0.4" does not match any of DNSNames ["db4"]'
    said = report(tmp_path, etcd("01.100", "rejected connection", error=error))
    assert error in said.replace("\\", "")


def test_a_symptom_at_the_end_of_a_very_long_line_is_found(tmp_path: Path):
    line = etcd("01.100", "request failed", request="rejected connection " * 10_000, error="etcdserver: no space")
    said = report(tmp_path, line)
    assert "etcdserver: no space" in said
    assert "can mean trouble" in said


def test_a_short_id_may_follow_a_column_of_a_log_viewer(tmp_path: Path):
    assert "Term 3: 2 led" in report(tmp_path, "| Mar 04 10:00:01.100 | db | 2 became leader at term 3")


def test_an_id_and_an_address_that_no_line_links_are_both_quoted(tmp_path: Path):
    said = report(
        tmp_path,
        "2025-03-04T10:00:01.100Z [WARN]  raft: failed to contact: server-id=5f1c time=2.5s",
        '2025-03-04T10:00:01.300Z [ERROR] raft: failed to heartbeat to: peer=10.9.0.2:8300 error="EOF"',
    )
    assert "server-id=5f1c time=2.5s" in said
    assert 'peer=10.9.0.2:8300 error="EOF"' in said


def test_a_server_that_never_names_its_role_still_has_a_log(tmp_path: Path):
    servers = "[{Suffrage:Voter ID:a Address:10.9.0.1:8300}]"
    said = report(tmp_path, f'2025-03-04T10:00:01.100Z [INFO]  raft: updating configuration: servers="{servers}"')
    assert "no role of the server in node.log was recognized" in said


def test_a_refusal_does_not_deny_that_lines_are_from_raft(tmp_path: Path):
    with pytest.raises(ReplayError, match="role or term was recognized"):
        report(tmp_path, "2025-03-04T10:00:01.100Z [INFO]  raft: copied to local snapshot: bytes=4096")


def test_a_campaign_that_is_listed_after_its_victory_breaks_no_rule(tmp_path: Path):
    said = report(
        tmp_path,
        "2025-03-04T10:00:01Z [INFO]  raft: pre-vote successful, starting election: term=5 tally=2",
        '2025-03-04T10:00:01Z [INFO]  raft: entering leader state: leader="Node at 10.9.0.1:8300 [Leader]"',
        '2025-03-04T10:00:01Z [INFO]  raft: entering candidate state: node="Node at 10.9.0.1:8300 [Candidate]" term=5',
    )
    assert "Term 5: 10.9.0.1:8300 led" in said
    assert "attempts to get elected" not in said
    assert "✗" not in said


def test_adding_a_peer_is_quoted_and_names_no_leader(tmp_path: Path):
    said = report(
        tmp_path,
        '2025-03-04T10:00:01Z [INFO]  raft: entering candidate state: node="Node at 10.9.0.1:8300 [Candidate]" term=5',
        "2025-03-04T10:00:02Z [INFO]  raft: added peer, starting replication: peer=5f1c",
    )
    assert " led " not in said
    assert "added peer, starting replication" in said
    assert "node.log (has lines of 10.9.0.1:8300)" in said
    assert "no leader" not in said.lower()
