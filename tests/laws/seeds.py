"""The seeds of the random runs. `RAFT_LAB_LAW_SEEDS=1000:1250` chooses others."""

import os

from repetitions import repetitions

_NIGHTLY_RUNS = 60


def seeds(in_ci):
    if chosen := os.environ.get("RAFT_LAB_LAW_SEEDS"):
        return list(range(*map(int, chosen.split(":"))))
    return [*range(in_ci), *repetitions(*range(in_ci, _NIGHTLY_RUNS))]
