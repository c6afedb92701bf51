"""How real clusters of etcd end: who leads, who has died, and whether there is a majority.

`record_etcd.py` says what happened in each recording. People rarely have all logs, so each subset is replayed, too.
"""

from __future__ import annotations

import re
from functools import cache
from itertools import combinations
from pathlib import Path
from random import Random

import pytest

from raft_lab import replay
from raft_lab.recordings import Replay
from raft_lab.tools.replay.diagnosis.ending import Ending
from recordings.record_etcd import CLUSTERS, ENDINGS
from recordings.variants import Logs, one_file, recorded

RECORDINGS = {path.name.removesuffix(".log.gz"): path for path in sorted([*ENDINGS.iterdir(), *CLUSTERS.iterdir()])}
WITHOUT_MAJORITY = ("majority-killed.", "followers-killed.")
OWN_ID = re.compile(r"newRaft (\w+)")
DEATH = re.compile(r'"level":"(?:fatal|panic)"| C \| |^panic: ')


def named(*beginnings: str) -> list[str]:
    return [name for name in RECORDINGS if name.startswith(beginnings)]


@cache
def logs_of(name: str) -> Logs:
    return recorded(RECORDINGS[name])


def replayed(name: str, folder: Path, files: tuple[str, ...] = ()) -> Replay:
    logs = logs_of(name)
    paths = [folder / file for file in files or logs]
    for path in paths:
        path.write_text("".join(f"{line.text}\n" for line in logs[path.name]), encoding="utf-8")
    return replay(paths)


def ending(run: Replay) -> Ending:
    return run._incidents.ending


def summary(run: Replay) -> str:
    return str(run).splitlines()[0]


@pytest.mark.parametrize("name", named("quiet."))
def test_a_healthy_cluster_that_is_shut_down_in_order_gets_an_all_clear(name, tmp_path):
    run = replayed(name, tmp_path)
    assert run.verdict == "clear", run.coverage
    assert summary(run).startswith("etcd-0, etcd-1 and etcd-2 were shut down by ")


@pytest.mark.parametrize("name", named("rolling-restart."))
def test_a_rolling_restart_needs_no_repair(name, tmp_path):
    run = replayed(name, tmp_path)
    assert run.verdict == "clear", run.coverage
    assert summary(run).endswith("These logs show nothing that needs repair.")


@pytest.mark.parametrize("name", named("majority-returns.", "followers-paused."))
def test_an_outage_is_reported_after_it_has_ended(name, tmp_path):
    run = replayed(name, tmp_path)
    [outage] = ending(run).outages
    # The members were away for about 10 s. A pause shows only after the leader has stepped down, which takes up to 4 s.
    assert 6e6 < outage.until.time_us - outage.minority.since.time_us < 12e6
    assert "these logs show no majority" in summary(run)
    assert run.verdict == "trouble"


@pytest.mark.parametrize("name", named("elections.", "members."))
def test_restarts_and_changes_of_members_are_no_outage(name, tmp_path):
    end = ending(replayed(name, tmp_path))
    assert end.outages == []
    # In one recording, a member was stopped so soon after its start that it did not log this.
    assert end.is_all_shut_down == (name != "elections.3.4-json")


@pytest.mark.parametrize("name", named("quiet.", "members.", *WITHOUT_MAJORITY))
def test_one_file_for_all_members_shows_the_same_outages(name, tmp_path):
    [lines] = one_file(logs_of(name), Random(0)).values()
    (tmp_path / "all.log").write_text("".join(f"{line.text}\n" for line in lines), encoding="utf-8")
    assert bool(ending(replay(tmp_path)).outages) == name.startswith(WITHOUT_MAJORITY)


@pytest.mark.parametrize("name", named(*WITHOUT_MAJORITY))
def test_a_lost_majority_comes_first_with_its_time(name, tmp_path):
    survivor = max(logs_of(name).values(), key=lambda log: log[-1].time)
    losses = [line for line in survivor if "became inactive" in line.text]
    others = " and ".join(sorted({"etcd-0", "etcd-1", "etcd-2"} - {survivor[0].member}))
    run = replayed(name, tmp_path)
    assert run.verdict == "trouble"
    assert summary(run).startswith(f"Since {losses[-1].time:%H:%M:%S}")
    assert summary(run).endswith(f"these logs show no majority: {survivor[0].member} got no answer from {others}.")


@pytest.mark.parametrize("name", named("disk-full."))
def test_a_leader_dies_of_a_full_disk(name, tmp_path):
    [file] = [file for file, log in logs_of(name).items() if any("no space left" in line.text for line in log)]
    victim = file.removesuffix(".log")
    for files in ((), (file,)):
        text = summary(replayed(name, tmp_path, files))
        assert f"The disk of {victim} is full." in text
        assert f"{victim} died" in text
        assert f"{victim} leads" not in text
        assert ("leads" in text) == (not files)


@pytest.mark.parametrize("name", named("leader-killed.", "disk-full."))
def test_two_of_three_members_are_a_majority(name, tmp_path):
    run = replayed(name, tmp_path)
    assert run.verdict == "trouble"
    assert ending(run).reign is not None
    assert ending(run).outages == []


def false_statements(run: Replay, logs: Logs, files: tuple[str, ...]) -> list[str]:
    """Compare the end of a replay with the last lines of each member, and with the last election in its files."""
    last_lives: dict[str, str] = {}  # what each member wrote since its last start
    for file, log in logs.items():
        if file in files:
            *_, member, text = OWN_ID.split("\n".join(line.text for line in log))
            last_lives[member] = text
    shut_down = {member for member, text in last_lives.items() if "shutting down" in text}
    dead = {member for member, text in last_lives.items() if any(map(DEATH.search, text.splitlines()))}

    end = ending(run)
    wrong = [f"{symptom.writer} was shut down" for symptom in end.shut_down if symptom.writer not in shut_down]
    wrong += [
        f"{symptom.writer} died"
        for symptom in end.dead
        if symptom.kind != "bootstrapped" and symptom.writer not in dead
    ]
    if end.reign and end.reign.leader in shut_down | dead:
        wrong.append(f"{end.reign.leader} leads")
    if end.reign and end.reign.leader not in {leader for part in (run, *run.others) for _, leader, _ in part.reigns()}:
        wrong.append(f"{end.reign.leader} leads")
    if run.verdict == "clear" and len(files) < len(logs):
        wrong.append("an all-clear")
    return wrong


def check_subsets(name: str, folder: Path) -> None:
    logs = logs_of(name)
    subsets = [files for count in range(1, len(logs) + 1) for files in combinations(logs, count)]
    runs = {files: replayed(name, folder, files) for files in subsets}
    for files, run in runs.items():
        assert false_statements(run, logs, files) == [], files
        if name.startswith(("leader-killed.", "disk-full.", "rolling-restart.")):
            assert ending(run).outages == [], files
        for more_files, better in runs.items():
            if ending(run).outages and set(files) < set(more_files):
                # Only the logs of the others can show that they were shut down together with this member.
                is_explained = ending(run).open_outage and ending(better).is_all_shut_down
                assert ending(better).outages or is_explained, (files, more_files)
            if run._incidents.needs_repair and set(files) < set(more_files):
                assert better.verdict in ("broken", "question", "trouble"), (files, more_files)


@pytest.mark.slow
@pytest.mark.parametrize("name", [name for name in RECORDINGS if RECORDINGS[name].parent == ENDINGS])
def test_more_logs_never_give_a_worse_answer(name, tmp_path):
    check_subsets(name, tmp_path)


@pytest.mark.repetition
@pytest.mark.parametrize("name", [name for name in RECORDINGS if RECORDINGS[name].parent == CLUSTERS])
def test_more_logs_never_give_a_worse_answer_about_restarts_and_lost_data(name, tmp_path):
    check_subsets(name, tmp_path)
