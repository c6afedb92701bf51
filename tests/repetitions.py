"""Choose the cases that always run, if a test looks for a fault in correct code. The others are repetitions.

Repetitions have the mark `nightly`. If one finds a bug, let that case always run. If it does not matter which cases
always run, the mark `sample` is simpler.
"""

import itertools
from collections.abc import Collection

import pytest


def repetitions(*values: object) -> list:
    """Return values for `parametrize` that run only with `--nightly`."""
    return [pytest.param(value, marks=pytest.mark.nightly) for value in values]


def pairs(many: Collection, few: Collection) -> list:
    """Return all pairs for `parametrize`. Each of `many` always runs with one of `few`, which take turns."""
    always = list(zip(many, itertools.cycle(few)))
    return [
        pytest.param(*pair, marks=() if pair in always else pytest.mark.nightly)
        for pair in itertools.product(many, few)
    ]


def batches(total: int, size: int, always: int = 1) -> list:
    """Return the seeds below `total` as ranges for `parametrize`. All but the first `always` are repetitions."""
    ranges = [range(first, min(first + size, total)) for first in range(0, total, size)]
    return [
        pytest.param(seeds, id=f"seeds {seeds[0]}-{seeds[-1]}", marks=() if number < always else pytest.mark.nightly)
        for number, seeds in enumerate(ranges)
    ]
