"""A rule counts as broken only if it is broken in every order that the logs allow. Their form changes no fact."""

from __future__ import annotations

import json
import subprocess
from datetime import UTC, datetime
from pathlib import Path
from random import Random
from typing import Any

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Replay, ReplayError
from raft_lab.tools.replay.rules import run as building
from replay.hashicorp_samples import samples
from replay.reshaping import Files, facts, joined, joined_with_headings, overlapping, redated, rotated, write
from replay.variants import recorded

Line = dict[str, Any]
SEEDS = [*range(3), *(pytest.param(seed, marks=pytest.mark.nightly) for seed in range(3, 12))]


def replayed(folder: Path, **files: list[Line]) -> Replay:
    return replay(write({f"{name}.log": [*map(json.dumps, lines)] for name, lines in files.items()}, folder))


def state(time: object, server: str, term: int, role: str, log: list[int], commit: int = 0, vote: str = "S1") -> Line:
    fields = {"term": term, "role": role, "vote": vote if term else None, "log": log, "commit": commit, "servers": 3}
    return {"time": time, "server": server, **fields}


# --- The order between servers ---

STARTED = [state(0, server, 0, "follower", []) for server in ("S1", "S2", "S3")]
EARLY_COMMIT = [
    *STARTED,
    state(101, "S1", 1, "candidate", []),
    state(102, "S2", 1, "follower", []),
    state(103, "S1", 1, "leader", [1]),
    state(104, "S1", 1, "leader", [1], commit=1),
]
STORED_LATER = state(300, "S2", 1, "follower", [1])


def by_server(lines: list[Line]) -> dict[str, list[Line]]:
    return {server: [line for line in lines if line["server"] == server] for server in ("S1", "S2", "S3")}


def test_one_clock_proves_that_a_commit_came_too_early(tmp_path):
    [problem] = replayed(tmp_path, run=[*EARLY_COMMIT, STORED_LATER]).violations
    assert problem.invariant == "Commit Rule"


@pytest.mark.parametrize("is_joined", [False, True])
def test_with_several_clocks_an_early_commit_is_a_question(is_joined, tmp_path):
    files = by_server([*EARLY_COMMIT, STORED_LATER])
    run = replayed(tmp_path, **({"run": files["S2"] + files["S1"] + files["S3"]} if is_joined else files))
    assert run.verdict == "question"
    assert "line 3 really written after this line? If so, Commit Rule is broken" in str(run)
    assert "To settle it, let all servers write to one file" in str(run)


def test_an_entry_that_nobody_else_ever_stores_needs_no_clock(tmp_path):
    [problem] = replayed(tmp_path, **by_server(EARLY_COMMIT)).violations
    assert problem.invariant == "Commit Rule"


@pytest.mark.parametrize("has_times", [True, False])
def test_terms_prove_that_a_leader_lacks_a_committed_entry(has_times, tmp_path):
    committed = [state(1 if has_times else None, "S1", 1, "leader", [1], commit=1)]
    elected = [state(2 if has_times else None, "S2", 2, "leader", [], vote="S2")]
    run = replayed(tmp_path, s1=committed, s2=elected)
    assert [problem.invariant for problem in run.violations] == ["Leader Completeness"]
    assert ("so the order between the servers is a guess" in str(run)) is not has_times


def test_a_vote_before_its_candidate_shows_that_the_clocks_in_one_file_differ(tmp_path):
    too_early = state(50, "S3", 1, "follower", [])
    lines = sorted([*EARLY_COMMIT, too_early, STORED_LATER], key=lambda line: line["time"])
    assert replayed(tmp_path, run=lines).verdict == "question"


# --- The order of one server's lines ---


@pytest.mark.parametrize(
    ("first", "second", "settles"),
    [
        ("2025-03-04 10:00:00", "2025-04-03 10:00:00", ""),
        ("03/04/2025 10:00:00", "04/03/2025 10:00:00", "Times with a full date"),
        (None, None, "Times in the lines would settle it."),
        (7, 7, "One file for each server would settle it."),
    ],
)
def test_a_lost_vote_is_proven_only_if_the_order_of_the_files_is(first, second, settles, tmp_path):
    voted = {"time": first, "server": "S1", "term": 1, "vote": "S2", "log": []}
    run = replayed(tmp_path, a=[voted], b=[{**voted, "time": second, "vote": None}])
    assert run.verdict == ("question" if settles else "broken")
    assert settles in str(run)


@pytest.mark.parametrize(
    ("lines", "said"),
    [
        ([(0, 1), (500, 2), (900, 3), (0, 1, "restart"), (400, 2)], "✗ Terms Only Grow"),
        ([(500, 3), (900, 4), (0, 1, "restart"), (400, 2)], "No broken rule"),
        ([(None, 1), (None, 2), (None, 3), (None, 2), (None, 3)], "? Was run.log, line 3 written before this line?"),
        ([(None, 1), (None, 3), (None, 2, "restart")], "✗ Terms Only Grow"),
        ([("10:05:00", 2), ("10:05:01", 3), ("10:00:00", 3), ("10:00:01", 4)], "? Was the clock set back"),
    ],
    ids=["time begins again", "older part last", "excerpts without times", "restart without times", "clock set back"],
)
def test_a_term_that_goes_back_is_neither_hidden_nor_invented(lines, said, tmp_path):
    fields = ("time", "term", "event")
    log = [{"server": "S1", "killed": False, **dict(zip(fields, line, strict=False))} for line in lines]
    assert said in str(replayed(tmp_path, run=log))


def test_two_leaders_of_one_term_need_no_order(tmp_path):
    one = [{"time": "03/04/2025 10:00:00", "server": "S1", "term": 1, "role": "leader"}]
    two = [{"time": "04/03/2025 10:00:00", "server": "S2", "term": 1, "role": "leader"}]
    assert replayed(tmp_path, s1=one, s2=two).verdict == "broken"


def test_too_many_steps_are_refused_before_any_is_built(tmp_path, monkeypatch):
    monkeypatch.setattr(building, "MAX_STEPS", 5)
    monkeypatch.delattr(building, "_RunBuilder")
    with pytest.raises(ReplayError, match="more than 5 steps"):
        replayed(tmp_path, run=[{"server": "S1", "term": term} for term in range(1, 9)])


# --- Real logs in other forms ---


def check_other_forms(files: Files, random: Random, folder: Path) -> None:
    expected = facts(replay(write(files, folder)))
    with_other_times = redated(files, random)
    for change in (joined, joined_with_headings, rotated, overlapping):
        changed = change(random.choice((files, with_other_times)), random)
        assert facts(replay(write(changed, folder))) == expected, change.__name__


@pytest.mark.sample(1)
@pytest.mark.slow
@pytest.mark.parametrize("seed", SEEDS)
def test_the_form_of_etcds_logs_changes_no_fact(seed, tmp_path):
    random = Random(seed)
    logs = recorded(random.choice(sorted(Path(__file__).with_name("etcd_clusters").glob("*.log.gz"))))
    check_other_forms({name: [line.text for line in log] for name, log in logs.items()}, random, tmp_path)


@pytest.mark.slow
@pytest.mark.parametrize("seed", SEEDS)
def test_the_form_of_hashicorps_logs_changes_no_fact(seed, tmp_path):
    random = Random(seed)
    logs = random.choice(sorted(samples().values())).logs()
    check_other_forms({f"{name}.log": text.splitlines() for name, text in logs.items()}, random, tmp_path)


def lines_of(program: Path, seed: int, bug: str = "") -> list[Line]:
    arguments = ["-seed", str(seed), "-servers", "3", "-bug", bug, "-lasts", "1500"]
    output = subprocess.run([program, *arguments], capture_output=True, check=not bug).stdout
    return [json.loads(line) for line in output.splitlines()]


def files_of(lines: list[Line], times: list[Any]) -> Files:
    files: Files = {}
    for line, time in zip(lines, times, strict=True):
        files.setdefault(f"s{line['server']}.log", []).append(json.dumps({**line, "time": time}))
    return files


@pytest.mark.sample(1)
@pytest.mark.parametrize("seed", SEEDS)
def test_the_form_of_a_students_logs_changes_no_fact(program, seed, tmp_path):
    random = Random(seed)
    lines = lines_of(program, seed, "commits-all" if seed % 3 == 1 else "")
    dates = [datetime.fromtimestamp(line["time"] / 1000, UTC).isoformat(timespec="microseconds") for line in lines]
    files = files_of(lines, dates)
    check_other_forms(files, random, tmp_path)

    per_millisecond = (1e6, 1e3, 1e-3, 1)[seed % 4]
    since_start = files_of(lines, [round((line["time"] - lines[0]["time"]) * per_millisecond, 6) for line in lines])
    assert facts(replay(write(joined(since_start, random), tmp_path))) == facts(replay(write(files, tmp_path)))


@pytest.mark.sample(1)
@pytest.mark.parametrize("seed", SEEDS)
def test_clocks_that_differ_never_accuse_a_correct_program(program, seed, tmp_path):
    random = Random(seed)
    lines = lines_of(program, seed)
    ahead_ms = [random.uniform(0, 800) for _ in range(3)]
    times = [line["time"] + ahead_ms[line["server"]] for line in lines]
    assert replay(write(files_of(lines, times), tmp_path)).violations == []

    skewed = [{**line, "time": time} for line, time in zip(lines, times, strict=True)]
    assert replayed(tmp_path, as_written=skewed).violations == []
    assert replayed(tmp_path, by_time=sorted(skewed, key=lambda line: line["time"])).violations == []
