"""Short excerpts from the logs of Consul and Nomad, which show only one side of a change of leader."""

from __future__ import annotations

from pathlib import Path

import pytest

from raft_lab import replay
from replay.hashicorp_samples import words

pytestmark = pytest.mark.slow

OLD, NEW = "192.0.2.1:8300", "192.0.2.2:8300"
TIMES_OUT = f"heartbeat timeout reached, starting election: last-leader={OLD}"
CAMPAIGNS = f'entering candidate state: node="Node at {NEW} [Candidate]" term=7'
STEPS_DOWN = "failed to contact quorum of nodes, stepping down"
FOLLOWS = f'entering follower state: follower="Node at {OLD} [Follower]" leader='


def report(folder: Path, **logs: list[str]) -> str:
    for name, messages in logs.items():
        lines = [f"2026-02-01T09:00:05.{index:03}Z [INFO]  raft: {text}\n" for index, text in enumerate(messages)]
        (folder / f"{name}.log").write_text("".join(lines), encoding="utf-8")
    return words(replay(folder))


def test_a_successor_shows_that_heartbeats_were_missing(tmp_path):
    leads = f'entering leader state: leader="Node at {NEW} [Leader]"'
    said = report(tmp_path, new=[TIMES_OUT, CAMPAIGNS, leads])
    assert said.startswith(
        f"Unknown term: {OLD} led at some point (line 1, Feb 01 09:00:05). Term 7: {NEW} led (line 3,"
    )
    assert TIMES_OUT in said


def test_a_server_that_steps_down_has_led(tmp_path):
    said = report(tmp_path, old=[STEPS_DOWN, FOLLOWS])
    assert f"{OLD} led at some point (line 1," in said
    assert STEPS_DOWN in said


def test_a_step_down_that_is_pasted_before_another_log_names_no_leader(tmp_path):
    assert f"{NEW} led" not in report(tmp_path, both=[STEPS_DOWN, TIMES_OUT, CAMPAIGNS])


def test_servers_that_are_known_only_by_their_ids_are_named(tmp_path):
    misses = [f"failed to contact: server-id={server_id} time=510ms" for server_id in ("node-b", "node-c")]
    said = report(tmp_path, old=[*misses, STEPS_DOWN, FOLLOWS])
    assert misses[0] in said
    assert "node-c" in said
