"""The verdicts about real clusters of etcd, and the lines that decide them.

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
from raft_lab.tools.replay import Replay
from replay.marked_lines import marked
from replay.record_etcd import CLUSTERS, ENDINGS
from replay.variants import Logs, one_file, recorded

pytestmark = pytest.mark.slow

RECORDINGS = {path.name.removesuffix(".log.gz"): path for path in sorted([*ENDINGS.iterdir(), *CLUSTERS.iterdir()])}
WITHOUT_MAJORITY = ("majority-killed.", "followers-killed.")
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


HEALTHY = named("quiet.", "rolling-restart.")


@pytest.mark.parametrize("name", HEALTHY)
def test_an_orderly_shutdown_and_a_rolling_restart_get_an_all_clear(name, tmp_path):
    run = replayed(name, tmp_path)
    assert (run.verdict, marked(run)) == ("clear", "")


@pytest.mark.parametrize("name", named("majority-returns.", "followers-paused.", *WITHOUT_MAJORITY))
def test_an_outage_is_trouble_even_after_it_has_ended(name, tmp_path):
    run = replayed(name, tmp_path)
    assert "lost leader" in marked(run)
    assert run.verdict == "trouble"


@pytest.mark.parametrize("name", [*HEALTHY, *named(*WITHOUT_MAJORITY)])
def test_one_file_for_all_members_gets_the_same_verdict(name, tmp_path):
    [lines] = one_file(logs_of(name), Random(0)).values()
    (tmp_path / "all.log").write_text("".join(f"{line.text}\n" for line in lines), encoding="utf-8")
    assert replay(tmp_path).verdict == ("clear" if name in HEALTHY else "trouble")


@pytest.mark.parametrize("name", named("disk-full."))
def test_a_leader_dies_of_a_full_disk(name, tmp_path):
    [file] = [file for file, log in logs_of(name).items() if any("no space left" in line.text for line in log)]
    for files in ((), (file,)):
        run = replayed(name, tmp_path, files)
        assert "no space left on device" in marked(run)
        assert run.verdict == "trouble"


@pytest.mark.parametrize("name", named("leader-killed."))
def test_a_new_leader_settles_the_election_but_not_the_missing_member(name, tmp_path):
    run = replayed(name, tmp_path)
    assert "became inactive" in marked(run)
    assert "lost leader" not in marked(run)
    assert run.verdict == "trouble"


def check_subsets(name: str, folder: Path) -> None:
    logs = logs_of(name)
    for files in (files for count in range(1, len(logs) + 1) for files in combinations(logs, count)):
        run = replayed(name, folder, files)
        if run.verdict == "clear":
            assert len(files) == len(logs), files
        if run.verdict == "trouble":
            assert marked(run), files
        if any(DEATH.search(line.text) for file in files for line in logs[file]):
            assert run.verdict in ("broken", "question", "trouble"), files


@pytest.mark.sample(5)
@pytest.mark.parametrize("name", [name for name in RECORDINGS if RECORDINGS[name].parent == ENDINGS])
def test_no_subset_hides_a_death_or_is_clear(name, tmp_path):
    check_subsets(name, tmp_path)


@pytest.mark.nightly
@pytest.mark.parametrize("name", [name for name in RECORDINGS if RECORDINGS[name].parent == CLUSTERS])
def test_no_subset_hides_a_death_or_is_clear_after_restarts_and_lost_data(name, tmp_path):
    check_subsets(name, tmp_path)
