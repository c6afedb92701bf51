"""The suites keep to their budgets. This adds up the recorded costs, so a busy machine cannot make it fail.

If a suite is over its budget, do not raise that. Make a test cheaper, or move one: CONTRIBUTING.md says how.
"""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from suites import SHARED, read_costs

ROOT = Path(__file__).parents[1]
COSTS = read_costs()
QUICK_S = 110
CI_S = 2100
"""Seconds of processor time in tests. With installing and collecting, they fill 2 and 25 minutes on two cores."""
UNRECORDED_TESTS = {"quick": 5, "rest": 0}
"""How many tests a file may gain, besides a tenth of its own, before its cost must be recorded again."""


def seconds_of(*suites: str) -> float:
    return sum(cost.seconds for suite in suites for cost in COSTS[suite].values())


def test_the_quick_suite_keeps_to_its_budget():
    assert seconds_of("quick") <= QUICK_S


def test_ci_keeps_to_its_budget():
    assert seconds_of("quick", "rest", SHARED) <= CI_S


def is_recorded(suite: str, file: str, tests: int) -> bool:
    """A file must be on record in each of its suites: `suites.py` relies on that to collect the quick tests."""
    cost = COSTS[suite].get(file)
    return cost is not None and tests <= cost.tests + cost.tests // 10 + UNRECORDED_TESTS[suite]


@pytest.mark.slow
def test_the_record_covers_todays_tests(tmp_path):
    file = tmp_path / "counts.json"
    command = [sys.executable, "-m", "pytest", "--collect-only", "-qq", "-n0", f"--count-into={file}"]
    subprocess.run(command, cwd=ROOT, check=True, stdout=subprocess.DEVNULL)
    counts = {tuple(account.split()): tests for account, tests in json.loads(file.read_bytes()).items()}

    stale = sorted({file for (suite, file), tests in counts.items() if not is_recorded(suite, file, tests)})
    assert not stale, f"Run: pytest --record-costs {' '.join(stale)}. If tests are skipped, install their programs."
