"""The five stages in which a student writes Raft."""

from collections.abc import Collection

from raft_lab.base.values import Value
from raft_lab.check.directed_runs.directed_run import CANDIDATE, CRASH, FOLLOWER, LEADER, VOTER
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply
from raft_lab.sim.actions import Action, Crash, Deliver, Heartbeat, Propose, Restart, Timeout

POINTS_PER_STAGE = 4.0

ENGINE_REPLIES = CRASH + 1
"""Stands in place of a number of stages: a finished page plays, but the engine votes and follows for it."""

STAGE_OF: dict[type, int] = {
    RequestVote: VOTER,
    AppendEntries: FOLLOWER,
    Propose: LEADER,
    Heartbeat: LEADER,
    AppendEntriesReply: LEADER,
    Timeout: CANDIDATE,
    RequestVoteReply: CANDIDATE,
    Crash: CRASH,
    Restart: CRASH,
}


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


def names_that_play(playing: int) -> tuple[str, ...]:
    """Return the page's names that the host uses if this many stages play."""
    left_out = ("on_request_vote", "on_append_entries") if playing == ENGINE_REPLIES else ()
    return tuple(name for name in names_up_to(playing) if name not in left_out)


def stage_of(action: Action) -> int:
    """Return the stage that handles an action."""
    subject = action.message if isinstance(action, Deliver) else action
    return next(stage for kind, stage in STAGE_OF.items() if isinstance(subject, kind))


def page_handles(action: Action, playing: int) -> bool:
    """Return whether the page handles an action if this many of its stages play. Otherwise, the engine does."""
    if playing == ENGINE_REPLIES:
        return stage_of(action) > FOLLOWER
    return stage_of(action) <= playing


def stages_written(defined: Collection[str]) -> int:
    """Return how many stages, from the first one on, are complete in a class that defines these names."""
    incomplete = (stage for stage in STAGES if not all(name in defined for name in stage.needs))
    return next((stage.number - 1 for stage in incomplete), len(STAGES))
