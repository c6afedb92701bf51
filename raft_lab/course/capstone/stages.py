"""The five stages in which a student writes Raft."""

from collections.abc import Collection

from raft_lab.base.values import Value
from raft_lab.check.directed_runs.directed_run import CANDIDATE, CRASH, FOLLOWER, LEADER, VOTER

POINTS_PER_STAGE = 4.0


class Stage(Value):
    """One part of the page.

    Attributes:
        number: its place, from 1 to 5.
        name: what it is about.
        needs: the names that the student's class must define for it.
        rules: the numbers of its rules on the card.
    """

    number: int
    name: str
    needs: tuple[str, ...]
    rules: tuple[int, ...]


STAGES = (
    Stage(VOTER, "voter", ("on_any_message", "on_request_vote"), (1, 2, 7, 8)),
    Stage(FOLLOWER, "follower", ("on_append_entries",), (2, 3, 9, 10, 11)),
    Stage(LEADER, "leader", ("on_client_request", "on_heartbeat_timeout", "on_append_entries_reply"), (12, 13, 14)),
    Stage(CANDIDATE, "candidate", ("on_election_timeout", "on_request_vote_reply"), (5, 6)),
    Stage(CRASH, "crash", ("persistent",), (4,)),
)


def names_up_to(stage: int) -> tuple[str, ...]:
    """Return the names that this stage and all earlier ones need."""
    return tuple(name for earlier in STAGES[:stage] for name in earlier.needs)


def stages_written(defined: Collection[str]) -> int:
    """Return how many stages, from the first one on, are complete in a class that defines these names."""
    incomplete = (stage for stage in STAGES if not all(name in defined for name in stage.needs))
    return next((stage.number - 1 for stage in incomplete), len(STAGES))
