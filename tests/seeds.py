"""Choose the seeds of tests that look for a fault in correct code."""

import pytest


def batches(total: int, size: int, always: int = 1) -> list:
    """Return the seeds below `total` as ranges for `parametrize`. All but the first `always` are repetitions."""
    ranges = [range(first, min(first + size, total)) for first in range(0, total, size)]
    return [
        pytest.param(seeds, id=f"seeds {seeds[0]}-{seeds[-1]}", marks=() if number < always else pytest.mark.repetition)
        for number, seeds in enumerate(ranges)
    ]
