"""Judge logs of Consul, Nomad, Vault and hashicorp/raft that people and log stores have rewritten.

No report may name a wrong leader or term, or suggest an outage that did not happen.

More variants: `RAFT_LAB_VARIANTS=5000 pytest -n 0 tests/replay/test_hashicorp_variants.py`. A few of those fail,
mostly because they have lost the lines that tell writers apart, or that show a shutdown or the setup of Vault.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Replay, ReplayError
from replay.hashicorp_samples import SERVERS, Sample, samples
from replay.variants import recorded, rewritten

COUNT = int(os.environ.get("RAFT_LAB_VARIANTS", "120"))
SAMPLES = list(samples().values())
SETUP_OF_VAULT = {2: "srv1"}
"""The first Vault really leads this term, in a temporary Raft. Complete logs show that it does not count."""

logs_in = cache(recorded)


def servers_meant_by(name: str) -> set[str]:
    """Return the servers for which a name may stand. A file that all of them share does not tell them apart."""
    found = re.search(r"192\.0\.2\.1?([123]):|srv(\d)", name)
    return {f"srv{found[1] or found[2]}"} if found else set(SERVERS)


def false_claims(run: Replay, sample: Sample) -> Iterator[str]:
    """Yield what a report says, although it did not happen."""
    report = str(run)
    leaders = sample.leaders | (SETUP_OF_VAULT if "vault" in sample.name else {})
    for part in (run, *run.others):
        yield from map(str, part.violations)
        for term, leader, _ in part.reigns():
            if leaders.get(term) not in servers_meant_by(leader):
                yield f"Term {term}: {leader} led"
    for term, leader in re.findall(r"(?m)^(?:Term (\d+)|Unknown term): (.+) led", report):
        right = [leaders.get(int(term))] if term.isdigit() else leaders.values()
        if servers_meant_by(leader).isdisjoint(right):
            yield f"Term {term}: {leader} led"
    if sample.name.startswith("healthy"):
        yield from re.findall(r".* that it had lost its leader", report)


def wrong_answers(seed: int, folder: Path) -> list[str]:
    """Return what is wrong in the report about the variant with this seed."""
    sample = SAMPLES[seed % len(SAMPLES)]
    variant = rewritten(logs_in(sample.path), seed)
    try:
        run = replay(variant.write(folder))
    except ReplayError:
        return []
    return [f"{sample.name}, seed {seed}, {variant.changes}: {claim}" for claim in false_claims(run, sample)]


@pytest.mark.nightly
def test_no_variant_invents_a_leader_or_an_outage(tmp_path: Path):
    wrong = [claim for seed in range(COUNT) for claim in wrong_answers(seed, tmp_path)]
    assert not wrong, "\n".join(wrong)


@pytest.mark.slow
def test_a_stray_part_of_a_rotated_log_does_not_turn_a_shutdown_into_an_outage(tmp_path: Path):
    assert wrong_answers(1852, tmp_path) == []


def test_servers_that_start_in_the_same_second_of_one_file_are_not_taken_for_one(tmp_path: Path):
    assert wrong_answers(1068, tmp_path) == []
