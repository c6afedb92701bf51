"""What the guides say in tables and sentences, where no example shows it."""

import re
from pathlib import Path

import pytest

from manual.examples import examples_of
from manual.prepared import logs
from raft_lab import Cluster, replay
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
