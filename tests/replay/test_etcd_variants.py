"""Judge logs of real etcd clusters: complete ones, and ones that people and log stores have rewritten.

A healthy cluster must never be called broken, and no report may mark the start of a healthy member as trouble.
Lost data must be reported if the lines that prove it are still there.

More variants: `RAFT_LAB_VARIANTS=10000 pytest --nightly -n 2 tests/replay/test_etcd_variants.py`
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from random import Random

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Replay, ReplayError
from replay.marked_lines import marked
from replay.variants import Logs, Variant, console, recorded, rewritten

pytestmark = pytest.mark.slow

COUNT = int(os.environ.get("RAFT_LAB_VARIANTS", "100"))
KEEPS_ALL = {
    "console",
    "lines_doubled",
    "rotated",
    "newest_first",
    "docker",
    "journald",
    "kubectl",
    "compose",
    "grafana",
}
"""After these changes, all lines still exist. Their files show who wrote them, and their times when."""
PROOF = re.compile(r"out of range \[lastIndex|has already been bootstrapped")
"""One such line proves that a member has lost data."""
DAMAGE = re.compile(rf"{PROOF.pattern}|newRaft|member-initialized=false")
"""A report marks a start only if the member had more data before."""


@dataclass(frozen=True)
class Recording:
    """What the complete logs of a cluster say.

    Attributes:
        leaders: terms and their leaders.
        victims: names and ids of the members that have lost data.
    """

    logs: Logs
    leaders: set[tuple[int, str]]
    victims: set[str]


def recording(path: Path) -> Recording:
    logs = recorded(path)
    texts = {file.removesuffix(".log"): "\n".join(line.text for line in log) for file, log in logs.items()}
    victims: set[str] = set()
    for name, text in texts.items():
        starts = re.findall(r"newRaft (\w+) \[.*?, term: (\d+)", text)
        terms = [int(term) for _, term in starts]
        if terms != sorted({*terms}) or "has already been bootstrapped" in text:  # its term did not grow as it ran
            victims |= {name, starts[0][0]}
    led = re.findall(r"(\w+) became leader at term (\d+)", "\n".join(texts.values()))
    return Recording(logs, {(int(term), leader) for leader, term in led}, victims)


CLUSTERS = {
    path.name.removesuffix(".log.gz"): recording(path)
    for path in sorted(Path(__file__).with_name("etcd_clusters").iterdir())
}
HEALTHY = [name for name in CLUSTERS if name.startswith(("elections.", "members."))]
DAMAGED = [name for name in CLUSTERS if name not in HEALTHY]


def false_claims(run: Replay, truth: Recording) -> Iterator[str]:
    """Yield what the answer says, although the complete logs prove that it is false."""
    for part in (run, *run.others):
        for term, leader, _ in part.reigns():
            if (term, leader) not in truth.leaders:
                yield f"Term {term}: {leader} led"
    for claim in map(str, run.violations):
        if not any(member in claim for member in truth.victims):
            yield claim
    if not truth.victims:
        yield from DAMAGE.findall(marked(run))


def reports_damage(run: Replay) -> bool:
    return bool(run.violations or DAMAGE.search(marked(run)))


def complete(logs: Logs) -> Variant:
    return Variant((), {name: [line.text for line in log] for name, log in logs.items()})


@pytest.mark.parametrize("name", HEALTHY)
def test_complete_logs_of_a_healthy_cluster_show_all_leaders_and_no_damage(name, tmp_path):
    truth = CLUSTERS[name]
    run = replay(complete(truth.logs).write(tmp_path))
    assert {(term, leader) for term, leader, _ in run.reigns()} == truth.leaders
    assert list(false_claims(run, truth)) == []
    assert not reports_damage(run)


@pytest.mark.sample(6)
@pytest.mark.parametrize("name", DAMAGED)
def test_complete_logs_show_that_a_member_has_lost_data(name, tmp_path):
    run = replay(complete(CLUSTERS[name].logs).write(tmp_path))
    assert list(false_claims(run, CLUSTERS[name])) == []
    assert reports_damage(run)


@pytest.mark.sample(5)
@pytest.mark.parametrize("name", [name for name in CLUSTERS if name.endswith("-json")])
def test_the_console_format_says_the_same_as_json(name, tmp_path):
    logs = CLUSTERS[name].logs
    assert str(replay(complete(console(logs, Random(0))).write(tmp_path))) == str(
        replay(complete(logs).write(tmp_path))
    )


def wrong_answers(names: list[str], folder: Path) -> Iterator[str]:
    """Yield what is wrong in the answers about random variants."""
    for seed in range(COUNT):
        name = names[seed % len(names)]
        truth, variant = CLUSTERS[name], rewritten(CLUSTERS[name].logs, seed)
        lines = "\n".join(line for log in variant.files.values() for line in log)
        is_proved = truth.victims and (PROOF.search(lines) or KEEPS_ALL.issuperset(variant.changes))
        try:
            run = replay(variant.write(folder))
        except ReplayError as error:
            wrong = [str(error)] if is_proved else []
        else:
            wrong = [*false_claims(run, truth), *["no damage"] * bool(is_proved and not reports_damage(run))]
        yield from (f"{name}, seed {seed}, {' and '.join(variant.changes)}: {claim}" for claim in wrong)


@pytest.mark.nightly
def test_no_variant_of_healthy_logs_looks_damaged(tmp_path):
    wrong = [*wrong_answers(HEALTHY, tmp_path)]
    assert not wrong, "\n".join(wrong)


@pytest.mark.nightly
def test_lost_data_is_reported_by_every_variant_that_proves_it(tmp_path):
    wrong = [*wrong_answers(DAMAGED, tmp_path)]
    assert not wrong, "\n".join(wrong)
