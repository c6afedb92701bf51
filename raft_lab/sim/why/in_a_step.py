"""Find the causes in one step that differs from Raft's: the student's lines, or the method that may lack one."""

from dataclasses import replace

from raft_lab.guard.tracing.trace import Call, Trace, Visit
from raft_lab.sim.why import sentences
from raft_lab.sim.why.cause import Cause, MarkedLine
from raft_lab.sim.why.comparing import ANSWERS, FIELDS, SENT, TIMER, Comparison, Part, in_order
from raft_lab.sim.why.steps import trace_of, trace_of_action
from raft_lab.sim.why.suspects import Suspect, groups_of, suspects_in
from raft_lab.sim.why.switches import How, repairs_of

_PARTS_OF_CLAIMS = {
    "term and vote": ("current_term", "voted_for"),
    "role": ("role", "votes", "leader_id"),
    "log": ("log",),
    "commit": ("commit_index", "last_applied"),
    "state machine": ("machine",),
    "progress": ("match_index", "next_index"),
    "clients": (ANSWERS, "reads"),
    "reads": ("reads", SENT),
    "timer": (TIMER,),
    "notes": ("leader_id",),
}
"""What each claim of `check/compare/claims.py` is about. All others are about messages."""


def causes_in(comparison: Comparison, *, may_repeat: bool) -> list[Cause]:
    """Return the causes in a step, the likeliest first. There are none if no line of the student's ran in it."""
    step, trace = comparison.step, trace_of(comparison.step)
    own = [each for each in trace.visits if each.call.function.is_students and each.call.function.name != "__init__"]
    if not own:
        return []
    repairs = repairs_of(comparison) if may_repeat else None
    groups = groups_of(suspects_in(comparison, trace, repairs or ()))
    blank = Cause(step, sentences.what_happened(comparison), trace=trace)
    causes = [_about_lines(blank, group, comparison) for group in groups]

    undone = _undone(comparison)
    likeliest = _call_that_lacks_a_line(comparison, trace, undone, own)
    writers = {each.call.function: each.call for each in own if undone and each.changes}
    calls = [likeliest, *(call for function, call in writers.items() if function is not likeliest.function)]
    first, *others = (
        replace(blank, fact=sentences.about_a_method(call.function.name, undone, comparison), method=call)
        for call in calls
    )
    causes.insert(_place_of_the_method(groups, undone, comparison), first)
    if others and causes[0] is first:
        causes.insert(2, others[0])
    if repairs is None:
        notice = sentences.HAS_CHANGED if may_repeat else sentences.NOT_REPEATED
        causes[0] = replace(causes[0], fact=f"{causes[0].fact} {notice}")
    return causes


def _about_lines(blank: Cause, group: list[Suspect], comparison: Comparison) -> Cause:
    lines = tuple(MarkedLine(each.visit, each.number) for each in group)
    return replace(blank, fact=sentences.about_lines(group, comparison), lines=lines)


def _undone(comparison: Comparison) -> list[Part]:
    """Return what Raft does and the step does not, if the most basic difference that breaks a claim is among that."""
    meant = {name for claim in comparison.own.claims for name in _PARTS_OF_CLAIMS.get(claim, (SENT,))}
    parts = [part for part in in_order(comparison.own.parts) if not comparison.follows_from_the_role(part)]
    wrong, undone = [part for part in parts if part.name in meant or not meant], comparison.undone()
    return [part for part in wrong if part in undone] if wrong and wrong[0] in undone else []


def _place_of_the_method(groups: list[list[Suspect]], undone: list[Part], comparison: Comparison) -> int:
    """The method comes first if Raft does something that no line has tried to do, and no switch brings that about."""
    if not any(each.repair or each.is_idle or each.distance is not None for group in groups[:1] for each in group):
        return 0
    leading = groups[0]
    if not undone:
        only_skips = all(each.repair and each.repair.switch.how is How.SKIP for each in leading)
        return 1 if only_skips else 2
    is_repaired = any(
        each.repair and (each.repair.is_whole or undone[0] not in each.repair.left.parts) for each in leading
    )
    if is_repaired or leading[0].is_idle:
        return 2
    is_written = any(each.distance == 0 for group in groups for each in group)
    return 1 if is_written and len(undone) == len(comparison.own.parts) else 0


def _call_that_lacks_a_line(comparison: Comparison, trace: Trace, undone: list[Part], own: list[Visit]) -> Call:
    """Return the call that changes what Raft changes together with a field; or else the last one that did anything."""
    step = comparison.step
    assert step.parent is not None
    assert step.action is not None
    outermost = [each.call for each in own if not any(one.call.function.is_students for one in each.call.callers())]
    if undone and undone[0].name in FIELDS and len({each.call.function for each in own}) > 1:
        of_raft, _ = trace_of_action(
            replace(step.parent.world, behaviour=comparison.usual.world.behaviour), step.action
        )
        writer = of_raft.last_writer(undone[0].name)
        together = [change.key for visit in (writer.call.visits if writer else ()) for change in visit.changes]
        for visit in filter(None, map(trace.last_writer, together)):
            if visit.own() in own:
                return visit.own().call
    writers = [each.call for each in own if each.changes and undone and undone[0].name in FIELDS]
    return (writers or outermost or [own[-1].call])[-1]
