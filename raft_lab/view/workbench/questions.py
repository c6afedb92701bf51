"""Turn a click in the workbench into an answer from `sim/why/`."""

from collections.abc import Callable, Container
from typing import NamedTuple

from raft_lab.guard.tracing.trace import Trace
from raft_lab.sim import ActionRefused, Step, actions
from raft_lab.sim.why.endings import why_broken, why_stuck
from raft_lab.sim.why.hop import Hop
from raft_lab.sim.why.in_a_run import why_different, why_wrong
from raft_lab.sim.why.origins import why_field, why_sent, why_value
from raft_lab.sim.why.stayed import why_stayed
from raft_lab.view.payload import Json
from raft_lab.view.workbench.step_code import all_seen


class Answer(NamedTuple):
    """Where a question leads.

    Attributes:
        hop: the place in the run, or None if there is none.
        remark: why there is none, as a sentence.
        other: for a field, the other question that one can ask about it: "set" or "stayed".
    """

    hop: Hop | None
    remark: str = ""
    other: str = ""


def place_of(hop: Hop) -> str:
    """Return a name for the line of a hop. A trail remembers these, so that it does not go in circles."""
    return f"{hop.function}:{hop.number}"


def answer_to(question: Json, step: Step, trace: Trace, stall: Step | None, visited: Container[str]) -> Answer:
    """Answer a question about something that a step shows.

    Args:
        question: what the reader has clicked; see `Question` in `static/workbench/types.d.ts`.
        step: the step on screen.
        trace: its lines.
        stall: the last step of a run that makes no progress, or None.
        visited: the places at which the trail has been.
    """

    def about_field(name: str, key: str, why_set: Callable[[], Hop | None]) -> Answer:
        how = question.get("how")
        if how == "stayed" or (stall and not how):
            is_same_at_the_end = stall is not None and why_field(stall, name, key).step.id <= step.id
            hop = why_stayed(stall if stall and is_same_at_the_end else step, name, key)
            if how or (hop and place_of(hop) not in visited):
                return Answer(hop, f"Since `{key}` was last set, no line came close to changing it.", other="set")
        return Answer(why_set(), other="stayed")

    match question, step.action:
        case {"about": "ending"}, _:
            return _about_ending(step)
        case {"about": "step"}, _:
            return Answer(
                why_different(step), "The lab cannot tell which line did this. Click a value to ask about it."
            )
        case {"about": "field", "server": str(name), "key": str(key)}, _:
            return about_field(name, key, lambda: why_field(step, name, key))
        case {"about": "received", "key": str(key)}, actions.Deliver(message) if step.parent:
            return Answer(why_sent(step.parent, message, key, step))
        case {"about": "sent", "place": int(place), "key": str(key)}, _:
            return Answer(why_sent(step, step.transition.sent[place], key))
        case {"about": "value", "visit": int(visit), "place": int(place)}, actions.Action(actor=name):
            if not trace.visits[visit].call.is_withheld:
                seen = all_seen(trace.visits[visit])[place]
                if seen.origin and seen.origin.kind == "field":
                    return about_field(name, seen.origin.name, lambda: why_value(step, seen))
                return Answer(why_value(step, seen), "No earlier line has given this value.")
    raise ActionRefused(f"this picture does not work with this version of raft_lab: {question!r}"[:300])


def _about_ending(step: Step) -> Answer:
    """Lead to the student's decision, or else to the first broken invariant, or to the field that stands still."""
    if cause := why_wrong(step):
        return Answer(cause)
    if broken := next((earlier for earlier in step.path() if earlier.violations), None):
        return Answer(why_broken(broken, broken.violations[0]))
    return Answer(why_stuck(step), "No single line has kept the run from going on. Click a value to ask about it.")
