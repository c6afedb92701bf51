"""Captions for steps that were read from logs. They give no causes, because a line of a log does not prove any."""

from raft_lab.raft import Candidate, State
from raft_lab.sim.captions.choice import LONGEST_HEADLINE, Caption, caption_of
from raft_lab.sim.recording import Arrive, Record
from raft_lab.sim.wording import Fact
from raft_lab.sim.world import World


def recorded_caption(before: World, action: Record | Arrive) -> Caption:
    """Return the caption of a recorded step."""
    data: dict[str, object] = {
        "words": action.words,
        "is_long": len(action.words) > LONGEST_HEADLINE,
        "source": action.source,
    }
    if isinstance(action, Arrive):
        return caption_of(Fact("recorded_message", action.actor, data))
    kind = _kind_of_change(before.servers.get(action.actor, action.state), action)
    data |= {"term": action.state.current_term, "candidate": action.state.voted_for, "sends": bool(action.sent)}
    if action.words in (f"{action.actor} stops.", f"{action.actor} restarts."):
        data["words"] = ""  # the headline says the same
    return caption_of(Fact(kind, action.actor, data))


def _kind_of_change(old: State, action: Record) -> str:
    new = action.state
    is_new_term = new.current_term != old.current_term
    if action.is_down:
        return "recorded_stop"
    if new.is_leader and (is_new_term or not old.is_leader):
        return "recorded_leader"
    if action.restarts:
        return "recorded_restart"
    if old.is_leader and not new.is_leader:
        return "recorded_step_down"
    if is_new_term and isinstance(new.role, Candidate):
        return "recorded_election"
    if new.voted_for not in (None, new.id) and (is_new_term or new.voted_for != old.voted_for):
        return "recorded_vote"
    return "recorded_line"
