"""Captions for steps that were read from logs. They give no causes, because a line of a log does not prove any."""

from raft_lab.raft import State
from raft_lab.sim.narration.captions.choice import MAX_HEADLINE_CHARS, Caption, caption_of
from raft_lab.sim.narration.wording import Fact
from raft_lab.sim.recording import Arrive, Record
from raft_lab.sim.state_diff import StateDiff
from raft_lab.sim.world import World


def recorded_caption(before: World, action: Record | Arrive) -> Caption:
    """Return the caption of a recorded step."""
    data: dict[str, object] = {
        "words": action.words,
        "is_long": len(action.words) > MAX_HEADLINE_CHARS,
        "source": action.source,
    }
    if isinstance(action, Arrive):
        return caption_of(Fact("recorded_message", action.actor, data))
    kind = _kind_of_change(before.servers.get(action.actor, action.state), action)
    data |= {"term": action.state.current_term, "candidate": action.state.voted_for, "sends": bool(action.sent)}
    if (action.is_down or action.restarts) and not action.tells_changes:
        data["words"] = ""  # the headline says the same
    return caption_of(Fact(kind, action.actor, data))


def _kind_of_change(old: State, action: Record) -> str:
    diff = StateDiff(old, action.state)
    if action.is_down:
        return "recorded_stop"
    if diff.starts_leading_term:
        return "recorded_leader"
    if action.restarts:
        return "recorded_restart"
    if diff.steps_down:
        return "recorded_step_down"
    if diff.starts_election:
        return "recorded_election"
    if diff.votes_for_peer:
        return "recorded_vote"
    return "recorded_line"
