"""What a directed run is, and the names that directed runs use."""

from collections.abc import Callable
from typing import NamedTuple

from raft_lab.check.directed_runs.trial import Trial

VOTER, FOLLOWER, LEADER, CANDIDATE, CRASH = range(1, 6)  # the stages in which a student writes a page
S1, S2, S3, S4, S5 = "S1", "S2", "S3", "S4", "S5"
MANY = 100  # entries per message, as in the lab


class DirectedRun(NamedTuple):
    """A run, and the cluster that it needs.

    Attributes:
        play: directs the run.
        size: the number of servers.
        entries_per_message: what their host recommends.
        first_stage: the run is left out until the student has written this stage.
        with_surprises: whether the capstone also tries what else could happen after each step.
    """

    play: Callable[[Trial], None]
    size: int
    entries_per_message: int = MANY
    first_stage: int = VOTER
    with_surprises: bool = False
