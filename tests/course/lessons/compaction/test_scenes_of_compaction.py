"""Lesson 03: its pictures, its puzzle with the lab's buttons, and what a snapshot's slip says."""

import pytest

from raft_lab import Server, Shop
from raft_lab.course import LEFT_BEHIND_RUN
from raft_lab.course.scenes import compaction
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios.director import committed
from raft_lab.view.lab import requests
from raft_lab.view.lab.encoding.slips import encode_snapshot

pytestmark = pytest.mark.slow


def slip_after(server: type[Server], *commands: str) -> list[str] | None:
    cluster = committed(scenarios.led(3, server), *commands)
    cluster.compact("S1")
    return encode_snapshot(cluster["S1"].log.snapshot, server).get("contents")


def test_a_shops_snapshot_names_its_seats_in_ever_fewer_words() -> None:
    contents = slip_after(Shop, "buy 14 Ben", "buy 7 Mia", "buy 14 Cleo")

    assert contents == ["seat 7: Mia, seat 14: Ben", "7: Mia, 14: Ben", "2 seats sold"]


def test_many_seats_are_only_counted() -> None:
    assert slip_after(Shop, *(f"buy {seat} Ben" for seat in range(1, 6))) == ["5 seats sold"]


def test_a_snapshot_without_the_seats_says_so() -> None:
    assert slip_after(compaction.MosShop, "buy 14 Ben") == ["no seats"]


def test_other_snapshots_name_their_keys() -> None:
    assert slip_after(Server, "set x 1", "set y 2", "set x 3") == ["x = 3, y = 2", "x = 3, …"]
    assert slip_after(Server) is None


@pytest.mark.parametrize("server", [Server, Shop])
def test_a_class_that_only_sets_compact_above_is_still_raft(server: type[Server]) -> None:
    thrifty = type("Thrifty", (server,), {"compact_above": 5})

    assert scenarios.led(3, thrifty).modified == ""


def test_next_event_stops_at_the_snapshot_that_solves_the_puzzle() -> None:
    puzzle = LEFT_BEHIND_RUN.puzzle
    cluster = puzzle.begin()
    cluster.crash("S3")
    cluster.order("Ben", seat=14)
    requests.run_until(cluster, "event")
    cluster.compact("S1")
    cluster.restart("S3")
    assert puzzle.check(cluster).reached == (True, True, False)

    requests.run_until(cluster, "event")

    assert puzzle.check(cluster).solved


def test_the_puzzle_stays_open_if_s3_receives_the_order() -> None:
    puzzle = LEFT_BEHIND_RUN.puzzle
    cluster = committed(puzzle.begin(), "buy 14 Ben")
    cluster.compact("S1")
    cluster.run(300)

    assert not puzzle.check(cluster).solved


def test_every_cut_leads_to_the_same_seats() -> None:
    endings = [run[-1] for run in compaction.ada_cuts_the_log().runs]

    assert [ending["snapshot"]["index"] for ending in endings] == [0, 1, 2, 3, 4]
    assert [len(ending["snapshot"]["table"]) for ending in endings] == [0, 0, 1, 1, 2]
    for ending in endings:
        assert ending["memory"] == {"last_applied": 5, "table": {"14": "Ben", "7": "Mia", "15": "Dan"}}


def test_a_restarted_server_has_its_entries_but_no_seats() -> None:
    [[before, crashed, restarted]] = compaction.a_server_restarts().runs

    assert [slip.get("outcome") for slip in before["slips"]] == [None, "sold", "too late", "sold", None]
    assert crashed["memory"] is None
    assert restarted["memory"] == {"last_applied": 0, "table": {}}
    assert [slip.get("outcome") for slip in restarted["slips"]] == [None] * 5


def test_mos_snapshot_looks_harmless_until_the_restart() -> None:
    [[_, compacted, _, restarted, at_the_door]] = compaction.mo_cuts_the_log().runs

    assert compacted["snapshot"] == {"index": 3, "term": 1, "table": {}}
    assert compacted["memory"]["table"] == {"14": "Ben", "7": "Mia"}
    assert restarted["memory"]["table"] == {}
    assert at_the_door["slips"][-1]["outcome"] == "refused"


def test_entry_4_follows_the_snapshot_of_the_talk() -> None:
    [[*_, ending]] = compaction.the_snapshot_of_the_talk().runs

    assert ending["snapshot"] == {"index": 3, "term": 2, "table": {"x": "3", "y": "2"}}
    assert [slip["index"] for slip in ending["slips"]] == [4]
