"""Choose the steps of a run in which to look for causes, and put the causes in the order of the presses of "Why?"."""

from collections.abc import Iterator
from dataclasses import replace
from itertools import islice

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.garbage import seldom_collecting
from raft_lab.guard.checks_at_work import is_checking
from raft_lab.guard.side_effects import changes_only_its_server
from raft_lab.guard.tracing.trace import Trace, Visit
from raft_lab.sim import step_notes
from raft_lab.sim.actions import Action, Crash
from raft_lab.sim.narration.key_steps.causes import influences
from raft_lab.sim.tape import Step
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.why import sentences
from raft_lab.sim.why.cause import FAILING, Cause, MarkedLine
from raft_lab.sim.why.comparing import FIELDS, Comparison, comparison_of, differing_steps
from raft_lab.sim.why.in_a_step import causes_in
from raft_lab.sim.why.origins import why_field
from raft_lab.sim.why.slicing import sliced
from raft_lab.sim.why.steps import trace_of, trace_of_action
from raft_lab.sim.world import Transition

MAX_CAUSES = 4
_MAX_COMPARED = 150  # steps before the harm
_MAX_TRIED = 6  # of the steps that differ, in search of one with the student's code


@seldom_collecting()
def why_wrong(end: Step) -> Cause | None:
    """Return the student's decision that made the run up to a step go wrong, or None if none is known."""
    run = end.path()
    finding = step_notes.findings.get(run[0], step_notes.Finding())
    failing = finding.failing if step_notes.endings.get(run[0], end.id) == end.id else None
    if failing and (cause := why_failing(*failing_step(end, failing), slip=finding.slip)):
        return cause
    comparisons = (comparison for step in _steps_to_try(run, finding) if (comparison := _compared(step)))
    for comparison in islice(comparisons, _MAX_TRIED):
        if causes := _causes_of(comparison):
            return _together(_with_the_slip(causes, finding.slip))
    return None


@seldom_collecting()
def why_different(step: Step) -> Cause | None:
    """Return the student's decision that makes one step differ from Raft's, or None if there is none."""
    comparison = _compared(step)
    return _together(causes) if comparison and (causes := _causes_of(comparison)) else None


def _together(causes: list[Cause]) -> Cause:
    return replace(causes[0], others=tuple(causes[1:MAX_CAUSES]))


# Which step


def _steps_to_try(run: list[Step], finding: step_notes.Finding) -> Iterator[Step]:
    """Yield the step that a check blames, and then those that differ from Raft, going back from the harm."""
    if not _can_be_compared(run[-1]):
        return
    blamed = next((step for step in run if step.id == finding.wrong_step), None)
    comparison = blamed and _compared(blamed)
    if blamed and comparison and comparison.own.claims:
        yield blamed
    harmful = blamed or next((step for step in run if step.violations), run[-1])
    before = run[: run.index(harmful) + 1][-_MAX_COMPARED:]
    causal = influences(before)
    yield from sorted(differing_steps(before[::-1]), key=lambda step: step not in causal)
    if blamed:
        yield from differing_steps(run[run.index(blamed) + 1 :][:_MAX_COMPARED])
        yield blamed
    elif finding.stall:  # a choice that the claims allow in each step can still stop a whole run
        yield from (step for step in before if _differs_in_a_field(step))


def _differs_in_a_field(step: Step) -> bool:
    comparison = _compared(step)
    return comparison is not None and any(part.name in FIELDS for part in comparison.own.parts)


def _can_be_compared(step: Step) -> bool:
    """If methods are still empty, or rules are turned off, right lines would get the blame."""
    traits = ServerTraits(step.world.behaviour)
    is_the_users = isinstance(traits.server, type) and not is_all_ours(traits.server)
    return is_the_users and not (traits.is_unfinished or traits.rules_off) and may_ask_raft(step)


def may_ask_raft(step: Step) -> bool:
    """Return whether Raft can take a step without changing a user's data. It would run their state machine."""
    return not ServerTraits(step.world.behaviour).has_own_program or _may_repeat(step)


def _may_repeat(step: Step) -> bool:
    return is_checking() or changes_only_its_server(ServerTraits(step.world.behaviour).server)


def _compared(step: Step) -> Comparison | None:
    return comparison_of(step) if _can_be_compared(step) else None


def _causes_of(comparison: Comparison) -> list[Cause]:
    step = comparison.step
    causes = causes_in(comparison, may_repeat=_may_repeat(step))
    if not causes and isinstance(step.action, Crash) and comparison.own.claims:
        fact = "In a crash, a server keeps only what it has on its disk."
        return [Cause(step, sentences.what_happened(comparison), fact=fact, trace=trace_of(step))]
    if earlier := next(_in_earlier_steps(causes[:2], comparison.server), None):
        causes.insert(2 if ServerTraits(step.world.behaviour).is_page else 1, earlier)
    return causes


def _in_earlier_steps(causes: list[Cause], server: str) -> Iterator[Cause]:
    """Yield the lines that have set own fields which the marked lines read. Raft cannot judge such a field."""
    for cause, line in ((each, line) for each in causes for line in each.lines):
        assert cause.step.parent is not None
        is_page = ServerTraits(cause.step.world.behaviour).is_page
        origins = (seen.origin for values in line.visit.seen.values() for seen in values)
        for key in dict.fromkeys(each.name for each in origins if each and each.kind == "field" and not each.visit):
            # A page keeps its own votes, and the lab counts a candidate's vote for itself even if they lack it.
            if key.partition("[")[0].partition(".")[0] in FIELDS and not (is_page and key == "votes"):
                continue
            hop = why_field(cause.step.parent, server, key)
            if (visit := hop._visit) and visit.call.function.is_students:
                fact = f"① did that. Line {line.number} reads it in step {cause.step.id}, which differs from Raft."
                yield Cause(hop.step, hop.words, fact=fact, lines=_marked(visit), trace=trace_of(hop.step))


def _with_the_slip(causes: list[Cause], slip: step_notes.PythonMistake | None) -> list[Cause]:
    """If the verdict has pointed out a mistake in Python, and its line ran in this step, begin with that."""
    if slip is None:
        return causes
    place = slip.function, slip.number
    visits = (each for each in causes[0].trace.visits if each.call.function.is_students)
    visit = next((each for each in visits if (each.call.function.name, each.number) == place), None)
    if visit is None:
        return causes
    # In a statement of several lines, the switches may know more about the place.
    inside = [line for line in causes[0].lines if line.visit.node is visit.node and line.number != visit.number]
    first = replace(causes[0], fact=f"Look at ①. {slip.words}", lines=(*_marked(visit), *inside[-2:]), method=None)
    return [first, *(cause for cause in causes if cause.numbers != first.numbers)]


# A handler that fails


def failing_step(last: Step, action: Action) -> tuple[Step, Trace]:
    """Return the step that would follow if its handler did not fail, and the lines that ran until then."""
    now = last.schedule.timing.local(action.actor, last.schedule.now_us)
    trace, _ = trace_of_action(last.world, action, now)
    return Step(FAILING, last, action, False, Transition(last.world), last.schedule), trace


def why_failing(step: Step, trace: Trace, slip: step_notes.PythonMistake | None = None) -> Cause | None:
    """Return the student's line that fails, and then those that it depends on; or None if none of their lines ran."""
    own = [visit for visit in trace.visits if visit.call.function.is_students]
    if not own or step.action is None:
        return None
    blank = Cause(step, f"{step.action.actor}’s handler fails", trace=trace)
    failed = next((visit for visit in reversed(trace.visits) if visit.error), None)
    if failed is None or failed.own() not in own:  # then the last line may be right
        fact = f"Of your methods, `{own[-1].call.function.name}` ran last."
        return replace(blank, fact=fact, method=own[-1].call)
    line = failed.own()
    distances = sliced({line: 0.0}, blames_conditions=False)
    sources: dict[object, Visit] = {}
    for each in sorted(distances, key=distances.__getitem__):
        sources.setdefault((each.call.function, each.number), each)
    causes = [replace(blank, fact=f"① raises {failed.error}", lines=_marked(line))]
    fact = f"Line {line.number} depends on ①."
    causes += [replace(blank, fact=fact, lines=_marked(source)) for source in list(sources.values())[1:]]
    return _together(_with_the_slip(causes, slip))


def _marked(visit: Visit) -> tuple[MarkedLine]:
    return (MarkedLine(visit, visit.number),)
