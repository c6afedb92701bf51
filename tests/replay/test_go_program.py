"""A Raft in the style of MIT 6.5840: each of its bugs is found, and its correct version raises no false alarm."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path
from typing import Any

import pytest

from raft_lab import replay
from raft_lab.sim.recording import Arrive
from raft_lab.tools.replay import Replay

pytestmark = pytest.mark.slow

Line = dict[str, Any]


def run_of(program: Path, folder: Path, seed: int, servers: int, bug: str = "", *more: str) -> Replay:
    log = folder / "run.log"
    with log.open("wb") as output:
        arguments = ["-seed", str(seed), "-servers", str(servers), "-bug", bug, *more]
        subprocess.run([program, *arguments], stdout=output, stderr=subprocess.DEVNULL, check=not bug)
    return replay(log)


@pytest.mark.sample(4)
@pytest.mark.parametrize(
    ("bug", "servers", "seed", "found"),
    [
        ("forgets-vote", 3, 0, "Votes Stay"),
        ("votes-for-all", 3, 1, "Leader Completeness"),
        ("votes-by-length", 3, 7, "Leader Completeness"),
        ("counts-old-votes", 3, 116, "Elected by a Majority"),
        ("counts-old", 5, 2, "Commit Rule"),
        ("counts-replies", 5, 1, "Commit Rule"),
        ("acks-last", 3, 17, "Commit Rule"),
        ("always-deletes", 3, 2, "Committed Stays"),
        ("never-deletes", 3, 3, "Log Matching"),
        ("skips-check", 5, 8, "Log Matching"),
        ("commits-all", 3, 0, "Index Order"),
        ("applies-twice", 3, 1, "Index Order"),
        ("snapshot-shifts", 3, 1, "Leader Append-Only"),
    ],
)
def test_each_bug_is_found(program, tmp_path, bug, servers, seed, found):
    first = run_of(program, tmp_path, seed, servers, bug).violations[0]
    assert first.invariant == found


@pytest.mark.parametrize("servers", [3, 5])
def test_the_correct_program_breaks_nothing(program, tmp_path, servers):
    """It takes snapshots, crashes and restarts, and loses its connections. Killed servers may wake up once more."""
    for seed in range(int(os.environ.get("RAFT_LAB_RUNS", "3"))):
        run = run_of(program, tmp_path, seed, servers, "wakes-late" if seed % 2 else "")
        assert run.reigns()
        assert run.violations == []


def only_changes(lines: list[Line]) -> list[Line]:
    """Leave out fields that are as before. A change of the log is written as `from` and `entries`."""
    latest: dict[int, Line] = {}
    short = []
    for line in lines:
        old = latest.get(line["server"], {})
        latest[line["server"]] = line
        new = {name: value for name, value in line.items() if name in ("time", "server") or old.get(name) != value}
        log, before = new.pop("log", None), old.get("log", [])
        if "from" in new:
            new["log"] = line["log"]
        elif log:
            same = next(
                (at for at, (a, b) in enumerate(zip(log, before, strict=False)) if a != b), min(len(log), len(before))
            )
            new |= {"from": line["from"] + same, "entries": log[same:]}
        short.append(new)
    return short


def without_restarts(lines: list[Line]) -> list[Line]:
    return [{name: value for name, value in line.items() if name != "event"} for line in lines]


def in_whole_milliseconds(lines: list[Line]) -> list[Line]:
    return [{**line, "time": int(line["time"])} for line in lines]


def out_of_order(lines: list[Line]) -> list[Line]:
    """Swap neighbours, as threads do that take the time first and print later."""
    return [line for pair in zip(lines[1::2], lines[::2], strict=False) for line in pair]


@pytest.mark.sample(3)
@pytest.mark.parametrize("also", [only_changes, without_restarts, in_whole_milliseconds, out_of_order])
@pytest.mark.parametrize(("bug", "seed", "found"), [("", 1, []), ("never-deletes", 3, ["Log Matching"])])
def test_other_ways_to_log_a_run_lead_to_the_same_verdict(program, tmp_path, also, bug, seed, found):
    run_of(program, tmp_path, seed, 3, bug, "-lasts", "800")
    lines = also([json.loads(line) for line in (tmp_path / "run.log").read_text().splitlines()])
    files = [tmp_path / f"s{server}.log" for server in range(3)]
    for server, file in enumerate(files):
        file.write_text("".join(json.dumps(line) + "\n" for line in lines if line["server"] == server))
    together = tmp_path / "together.log"
    together.write_text("".join(json.dumps(line) + "\n" for line in lines))
    for run in (replay(files), replay(together)):
        assert [problem.invariant for problem in run.violations[:1]] == found


def test_messages_are_drawn_from_their_sender_to_their_receiver(program, tmp_path):
    run = run_of(program, tmp_path, 1, 3, "", "-messages", "-lasts", "200")
    assert run.violations == []
    arrived = [step.sentence.text for step in run.cluster.tape.steps if isinstance(step.action, Arrive)]
    assert arrived[0] == "S2 receives “RequestVote” from S1."


def lines_of_run(program: Path, folder: Path, seed: int, bug: str = "") -> list[Line]:
    run_of(program, folder, seed, 3, bug, "-lasts", "2000" if bug else "800")
    return [json.loads(line) for line in (folder / "run.log").read_text().splitlines()]


def replay_lines(lines: list[Line], folder: Path) -> Replay:
    (folder / "run.log").write_text("".join(json.dumps(line) + "\n" for line in lines))
    return replay(folder / "run.log")


def test_a_server_may_write_its_number_as_text_in_some_lines(program, tmp_path):
    lines = lines_of_run(program, tmp_path, 1)
    mixed = [{**line, "server": str(line["server"])} if number % 2 else line for number, line in enumerate(lines)]
    assert str(replay_lines(mixed, tmp_path)) == str(replay_lines(lines, tmp_path))


def test_a_run_that_is_appended_to_another_is_told_apart_without_restarts_or_logs(tmp_path):
    def election(time, term, leader, voter):
        return [
            {"time": time, "server": leader, "term": term, "role": "candidate", "vote": leader},
            {"time": time + 5, "server": voter, "term": term, "role": "follower", "vote": leader},
            {"time": time + 10, "server": leader, "term": term, "role": "leader", "vote": leader},
        ]

    lines = [*election(200, 1, "S1", "S2"), *election(900, 2, "S2", "S1"), *election(9000, 1, "S2", "S1")]
    run = replay_lines(lines, tmp_path)
    assert run.violations == []
    assert "These logs contain 2 runs." in run.test


@pytest.mark.parametrize(("bug", "seed", "needs_clock"), [("acks-last", 17, True), ("forgets-vote", 0, False)])
def test_a_proof_that_compares_the_times_of_servers_names_its_assumption(program, tmp_path, bug, seed, needs_clock):
    assert ("share a clock" in str(run_of(program, tmp_path, seed, 3, bug))) is needs_clock
