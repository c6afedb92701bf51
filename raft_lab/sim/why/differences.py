"""In a step that differs from Raft's, find the line that made its outcome, or the condition that skipped one."""

from collections.abc import Iterator
from dataclasses import fields, replace
from typing import TYPE_CHECKING

from raft_lab.guard.tracing.trace import Call
from raft_lab.raft import State
from raft_lab.sim.narration.key_steps.causes import usual_effect
from raft_lab.sim.why.hop import Hop, shown_for
from raft_lab.sim.why.origins import part_of, why_field, why_sent
from raft_lab.sim.why.stayed import why_kept_in, why_not_called
from raft_lab.sim.why.steps import trace_of, trace_of_action
from raft_lab.sim.world import Transition

if TYPE_CHECKING:
    from raft_lab.sim.tape import Step

_CAUSES = ("current_term", "voted_for", "votes", "match_index", "log")
_FIELDS = (*_CAUSES, "role", "commit_index", "last_applied", "next_index")  # the later ones follow from the earlier


def why_different(step: "Step") -> Hop:
    """Return the line behind the first thing that a server does otherwise than Raft. That line may be missing."""
    usual = usual_effect(step)
    hops = _places(step, usual) if usual else ()
    return next((hop for hop in hops if hop and hop.step is step), Hop(step, "this step differs from Raft"))


def call_that_lacks_a_line(step: "Step") -> Call | None:
    """If a field stays that Raft changes, return the call that changes what Raft changes together with it; or None."""
    usual = usual_effect(step)
    if usual is None or step.parent is None or step.action is None:
        return None
    name = step.action.actor
    of_raft, _ = trace_of_action(replace(step.parent.world, behaviour=usual.world.behaviour), step.action)
    for key in _differing_fields(step.world.servers[name], usual.world.servers[name]):
        writer = of_raft.last_writer(key)
        together = [change.key for visit in (writer.call.visits if writer else ()) for change in visit.changes]
        if own := next(filter(None, map(trace_of(step).last_writer, together)), None):
            return own.own().call
    return None


def _differing_fields(own: State, of_raft: State) -> list[str]:
    has_rafts_role = type(own.role) is type(of_raft.role)  # otherwise, the fields of the role differ, too
    keys = (key for key in _FIELDS if has_rafts_role or key not in ("votes", "match_index"))
    return [key for key in keys if part_of(own, key, with_own=False) != part_of(of_raft, key, with_own=False)]


def _places(step: "Step", usual: Transition) -> Iterator[Hop | None]:
    """Yield a place for each difference. A wrong field comes first, because the messages usually follow from it."""
    assert step.action is not None
    assert step.parent is not None
    name, own = step.action.actor, step.transition
    before, after, of_raft = (world.servers[name] for world in (step.parent.world, own.world, usual.world))
    for key in _differing_fields(after, of_raft):
        has_changed = part_of(after, key, with_own=False) != part_of(before, key, with_own=False)
        yield why_field(step, name, key) if has_changed else why_kept_in(step, name, key)
    if after.machine != of_raft.machine or own.answers != usual.answers:
        yield _why_done(step, "apply", "redirect", "answer")
    if own.timer_reset != usual.timer_reset:
        yield _why_done(step, "reset_election_timer")
    twins = {(sent.dst, type(sent).__name__): sent for sent in usual.sent}
    for sent in own.sent:
        twin = twins.pop((sent.dst, type(sent).__name__), None)
        names = [each.name for each in fields(twin)] if twin else ["src"]
        if differing := [name for name in names if getattr(sent, name, None) != getattr(twin, name, None)]:
            yield why_sent(step, sent, differing[0])
    if twins:
        yield why_not_called(step, "send")


def _why_done(step: "Step", *actions: str) -> Hop | None:
    """Return the last line that asked the lab for one of these, or else the condition that kept one from asking."""
    for visit in reversed(trace_of(step).visits):
        if set(visit.actions) & set(actions):
            return Hop(step, f"{step.action and step.action.actor} called `{visit.actions[-1]}`", shown_for(visit))
    return next(filter(None, (why_not_called(step, action) for action in actions)), None)
