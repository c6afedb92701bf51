"""An excerpt of a correct run of a student's own Raft gets no ✗, no hint, and no wrong leader."""

import json
import re
import subprocess
from functools import cache
from pathlib import Path
from random import Random

import pytest

from raft_lab import replay
from repetitions import batches
from replay.excerpting import Line, Recording, excerpt_of

pytestmark = pytest.mark.external

RUNS = 12
EXCERPTS = 240
ONCE_FALSE = (68, 50724, 50988)


@cache
def correct_run(program: Path, seed: int) -> Recording:
    """Return a run with crashes, partitions and snapshots. It is too short to deserve any hint."""
    arguments = ["-seed", str(seed), "-servers", "5" if seed % 2 else "3", "-lasts", "1000"]
    rows = subprocess.check_output([program, *arguments], text=True).splitlines()
    return Recording("correct", [Line(f"S{json.loads(row)['server']}", row) for row in rows])


def false_statements_for(seed: int, program: Path, folder: Path) -> list[str]:
    whole = correct_run(program, seed % RUNS)
    excerpt = excerpt_of(whole, Random(seed))
    report = str(replay(excerpt.save(folder)))

    false = re.findall(r"(?m)^(?:✗|!|These logs contain \d+ runs).*", report)
    reigns = {
        f"Term {line.fields['term']}: {line.member} led" for line in whole.lines if line.fields["role"] == "leader"
    }
    false += set(re.findall(r"Term \d+: \S+ led", report)) - reigns
    if {line.member for line in excerpt.lines} != set(whole.members):
        false += re.findall("✓.*", report)
    return false


@pytest.mark.slow
@pytest.mark.parametrize("seeds", [ONCE_FALSE, *batches(EXCERPTS, size=40)])
def test_an_excerpt_of_a_correct_run_is_not_accused(seeds, program, tmp_path):
    for seed in seeds:
        assert false_statements_for(seed, program, tmp_path) == [], f"seed {seed}, saved in {tmp_path}"
