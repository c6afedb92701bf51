"""Frames name the disaster that matters, say why a client waits, and draw no more than is known."""

from __future__ import annotations

import json
import sys
from pathlib import Path
from typing import Any

import pytest

from raft_lab import INVARIANTS, Cluster, Server, Shop
from raft_lab.kv import KV, KVServer, Unknown
from raft_lab.sim import scenarios
from raft_lab.sim.invariants import of_consensus, of_own_programs, of_the_shop  # noqa: F401  # they declare alarms
from raft_lab.sim.invariants.alarms import ALARMS
from raft_lab.sim.tape import Violation
from raft_lab.view.lab.client_requests.disasters import _TEXTS, _of_violation
from raft_lab.view.lab.encoding import frames
from sim.caption_reading import readings
from view.test_frame_clients import RAFT_PROGRAM, led, shown
from view.test_lab import merged


def unfolded(cluster: Cluster) -> list[dict[str, Any]]:
    """Return the frames that the browser makes of the patches, after comparing them with the whole frames."""
    all_frames: list[dict[str, Any]] = []
    for step in cluster.now.path():
        sent = frames.encode_step(step)
        all_frames.append(sent.get("frame") or merged(all_frames[-1], sent["patch"]))
        assert all_frames[-1] == frames.frame(step)
    return all_frames


# disasters


def test_the_order_of_disasters_names_only_invariants_that_exist():
    assert set(_TEXTS["most_telling_first"]) <= ALARMS.keys()


class VotesForEveryone(Server):
    def on_request_vote(self, m):
        self.voted_for = None
        super().on_request_vote(m)


def test_two_leaders_take_the_place_of_the_broken_vote_that_led_to_them():
    cluster = Cluster(3, server=VotesForEveryone)
    for candidate in ("S1", "S2"):
        cluster.timeout(candidate)
    for candidate in ("S1", "S2"):
        cluster.deliver(candidate, "S3")
    assert shown(cluster)["disaster"]["reason"].endswith("That can lead to two leaders in one term.")
    for candidate in ("S1", "S2"):
        cluster.deliver("S3", candidate)
    disaster = shown(cluster)["disaster"]
    assert (disaster["stamp"], disaster["servers"]) == ("TWO LEADERS", ["S1", "S2"])
    assert disaster["reason"].startswith("S1 and S2 both became leader of term 1.")


def test_every_invariant_of_raft_says_what_is_at_stake():
    world = Cluster(1).world
    for known in INVARIANTS:
        disaster = _of_violation(Violation(known.name, "It happened."), world)
        assert disaster.reason.removeprefix("It happened.").strip(), known.name


# crashed servers


def test_a_run_that_begins_after_a_crash_shows_the_entries_that_are_committed():
    cluster = led(server=Shop)
    cluster.order("Ben")
    cluster.deliver_all()
    cluster.order("Cleo")
    cluster.crash("S1")
    resumed = Cluster.at(cluster.world)
    server = shown(resumed)["servers"]["S1"]
    assert server["commit_index_before_crash"] == 2
    assert [entry.get("outcome") for entry in server["log"].values()] == [None, "sold", None]
    resumed.restart("S1")
    assert "commit_index_before_crash" not in unfolded(resumed)[-1]["servers"]["S1"]


# clients that wait


def test_a_client_whose_entry_is_committed_after_a_crash_has_not_been_told():
    cluster = led()
    cluster.propose("set x 1")
    cluster.deliver("S1", "S2")
    cluster.crash("S1")
    assert shown(cluster)["clients"]["client 1"]["copies"]["why"] == "S1 crashed before it could commit it."
    assert shown(cluster)["clients"]["client 1"]["words"] == "has no answer"
    cluster.timeout("S2")
    cluster.deliver_all()
    cluster.restart("S1")
    assert shown(cluster)["clients"]["client 1"]["copies"]["why"] == "Committed, but S1 crashed before it answered."


@pytest.mark.tools
def test_a_majority_is_not_enough_before_a_program_has_committed():
    from raft_lab.tools.programs import program

    cluster = led(server=program([sys.executable, str(RAFT_PROGRAM)]))
    cluster.propose("set x 1")
    cluster.deliver("S1", "S2")
    frame = shown(cluster)
    assert frame["clients"]["client 1"]["copies"]["why"].startswith("S1 has not")
    assert not any("unknown" in server for server in frame["servers"].values())


def test_a_customer_whom_the_course_does_not_know_has_a_ticket():
    cluster = led(1, Shop)
    cluster.order("Hana")
    assert shown(cluster)["clients"]["Hana"]["words"] == "has a ticket"
    assert cluster.now.sentence.headline == "Hana gets a ticket for seat 14."


def test_a_ticket_check_is_not_called_an_order():
    cluster = scenarios.led(3, Shop)
    cluster.propose("show 14 Ben")
    assert shown(cluster)["clients"]["Ben"]["copies"]["about"] == "Ben’s ticket check is on"


# clients of etcd


@pytest.mark.slow
def test_a_client_of_one_member_keeps_its_name_and_stays_at_that_member():
    cluster = led(server=KVServer)
    first = len(cluster.history)
    store = KV(cluster, member="S2")
    store.put("x", "1")
    store.get("x")
    for frame in unfolded(cluster)[first:]:
        assert {name: client["server"] for name, client in frame["clients"].items()} == {"kv": "S2"}
        if frame["clients"]["kv"]["answer"] == "OK":
            assert frame["servers"]["S2"]["last_applied"] == 2
    assert shown(cluster)["clients"]["kv"]["state"] == "served"
    for step in cluster.history[first:]:  # no caption says that the leader itself talks to the client
        assert not readings(step.sentence, "headline", "appends_command: appends_command:opens_session takes_read:")
        assert not any("answer" in gaps for gaps in readings(step.sentence, "reason", "commits"))


@pytest.mark.slow
def test_a_client_of_etcd_does_not_wait_after_its_deadline():
    cluster = led(server=KVServer)
    cluster.partition({"S2"})
    with pytest.raises(Unknown):
        KV(cluster, member="S2").put("x", "1")
    assert shown(cluster)["clients"]["kv"]["words"] == "has given up"
    assert shown(cluster)["clients"]["kv"]["state"] == "lost"


# recorded logs


def unknown_in(folder: Path, *lines: str) -> list[dict[str, list[str]]]:
    """Return what is unknown about each server at each step of the run in these lines."""
    from raft_lab import replay

    path = folder / "run.log"
    path.write_text("\n".join(lines), encoding="utf-8")
    return [
        {name: server["unknown"] for name, server in frame["servers"].items()}
        for frame in unfolded(replay(path).cluster)
    ]


@pytest.mark.tools
def test_our_own_format_tells_everything_about_a_server_from_its_first_line_on(tmp_path):
    line = {"term": 1, "vote": "S1", "log": [], "commit": 0}
    lines = [
        {**line, "time": 1, "server": "S1", "role": "candidate"},
        {**line, "time": 2, "server": "S2", "role": "follower"},
        {**line, "time": 3, "server": "S1", "role": "leader"},
    ]
    nothing_told = ["role", "votes", "log"]
    assert unknown_in(tmp_path, *map(json.dumps, lines)) == [
        {"S1": nothing_told, "S2": nothing_told},
        {"S1": ["votes"], "S2": nothing_told},
        {"S1": ["votes"], "S2": []},
        {"S1": [], "S2": []},
    ]


@pytest.mark.tools
def test_the_role_of_a_member_of_etcd_without_lines_is_unknown_once_a_later_term_begins(tmp_path):
    own, other = "8e9e05c52164694d", "91bc3c398fb3c146"
    texts = [
        f"{own} became follower at term 2",
        f"raft.node: {own} elected leader {other} at term 2",
        f"{own} became candidate at term 3",
    ]
    steps = unknown_in(tmp_path, *(f"raft2024/03/02 10:00:0{n} INFO: {text}" for n, text in enumerate(texts)))
    assert [unknown[other] for unknown in steps[-2:]] == [["votes", "log"], ["role", "votes", "log"]]
    assert steps[-1][own] == ["votes", "log"]


@pytest.mark.tools
def test_hashicorps_logs_tell_only_roles(tmp_path):
    text = 'agent.server.raft: entering candidate state: node="Node at 10.9.0.1:8300 [Candidate]" term=2'
    steps = unknown_in(tmp_path, f"2024-03-02T10:00:00.102Z [INFO]  {text}")
    assert list(steps[-1].values()) == [["votes", "log"]]
