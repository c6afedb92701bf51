"""What the guides say in tables and sentences, where no example shows it."""

import re
import subprocess
import sys
from pathlib import Path

import pandas as pd
import pytest

from manual.examples import examples_of
from manual.prepared import logs
from raft_lab import KV, Cluster, Electors, RaftLabError, check_linearizable, kv, replay
from raft_lab.sim import scenarios
from raft_lab.view.tables import Tables

MANUAL = Path(__file__).parents[2] / "lessons" / "manual"


def text_of(page: str) -> str:
    return (MANUAL / page).read_text(encoding="utf-8")


def test_the_guide_to_experiments_lists_every_table_with_its_columns() -> None:
    section = text_of("experiments.md").partition("## The tables and their columns")[2]
    rows = [re.findall(r"`(\w+)`", line) for line in section.splitlines() if line.startswith("| `")]
    listed = {name: columns for name, *columns in rows}

    tables = Cluster(3).tables
    names = [name for name, value in vars(Tables).items() if isinstance(value, property) and name[0] != "_"]
    actual = {}
    for name in names:
        table = getattr(tables, name)
        actual[name] = [label for label in (table.index.name, *table.columns) if label]

    assert listed == actual


@pytest.mark.slow
def test_the_script_for_several_cores_collects_all_its_trials(tmp_path: Path) -> None:
    [script] = [example.code for example in examples_of(text_of("experiments.md")) if "pool.map" in example.code]
    (tmp_path / "trials.py").write_text(script, encoding="utf-8")

    subprocess.run([sys.executable, "trials.py"], cwd=tmp_path, check=True, timeout=120)

    assert set(pd.read_csv(tmp_path / "leaders.csv").seed) == {0, 1, 2, 3}


@pytest.mark.slow
def test_an_election_in_unknown_words_is_neither_listed_nor_denied_as_the_guide_to_logs_says(tmp_path: Path) -> None:
    logs.prepare(tmp_path)
    assert "Term 3: etcd-1 led" in str(replay(tmp_path))

    for file in tmp_path.iterdir():
        reworded = re.sub(r"(became|elected) leader.* at term 3", "has won round 3", file.read_text(encoding="utf-8"))
        file.write_text(reworded, encoding="utf-8")

    report = str(replay(tmp_path))
    assert re.findall(r"Term \d+: \S+ led", report) == ["Term 2: etcd-2 led"]
    assert "no leader" not in report.lower()


def test_entries_lost_in_a_restart_lead_to_a_question_before_they_do_harm_as_the_guide_says(tmp_path: Path) -> None:
    examples = examples_of(text_of("your-own-raft.md"))
    [log] = [example.code for example in examples if example.comments.get("file") == "run.log"]
    (tmp_path / "run.log").write_text("\n".join(log.splitlines()[:-2]), encoding="utf-8")

    assert replay(tmp_path).verdict == "question"


def test_a_lost_snapshot_is_sent_again() -> None:
    cluster = scenarios.led(3)
    cluster.crash("S3")
    cluster.run_until(cluster.propose("set x 1"))
    cluster.compact("S1")
    cluster.run(ms=100)
    cluster.restart("S3")
    cluster.heartbeat("S1")
    cluster.drop("S1", "S3", "InstallSnapshot")
    cluster.run(ms=100)

    assert cluster["S3"].log.snapshot.machine.data == {"x": "1"}


def test_a_voter_can_become_a_learner() -> None:
    cluster = scenarios.led(3)
    cluster.run_until(cluster.reconfigure({"S1", "S2"}, learners={"S3"}))

    assert str(cluster["S1"].configuration) == "{S1, S2}, learners {S3}"


def test_a_removed_server_can_come_back() -> None:
    cluster = scenarios.led(3)
    for change in ("remove", "learners", "add"):
        cluster.run_until(cluster.reconfigure(**{change: {"S3"}}))

    assert str(cluster[cluster.leader].configuration) == "{S1, S2, S3}"


def test_a_stores_history_without_a_model_is_refused_with_the_model_that_it_needs() -> None:
    store = KV(3)
    store.put("seat7", "Ada")

    with pytest.raises(RaftLabError, match=r"raft_lab\.kv\.etcd\(\)"):
        check_linearizable(store.history())
    assert check_linearizable(store.history(), kv.etcd()).linearizable


@pytest.mark.slow
def test_two_elections_share_one_etcd_despite_a_slow_api_server() -> None:
    electors = Electors(3, latency=(0.5, 2))
    others = Electors(electors.cluster, election="other")
    others.start("pod-x")
    others.run_until(leader=True)

    assert electors.leader in electors.pods
    assert others.leader == "pod-x"
