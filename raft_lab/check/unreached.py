"""Say what a search has left untested of a changed Raft, and which bound is to blame.

A search that never takes a step in which the class differs from Raft has only tested Raft. To learn what such a step
needs, we look for one in `fuzz`'s directed runs, which have no bounds.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import fields
from typing import NamedTuple

from raft_lab.base.errors import HandlerError
from raft_lab.base.words import inflected, names
from raft_lab.check.compare.baseline import are_equal_but_for_own_fields
from raft_lab.check.compare.designs import plain_raft
from raft_lab.check.compare.situations.situation import Situation
from raft_lab.check.compare.situations.topics import Topic, topics_of
from raft_lab.check.directed_runs.harm_trial import HarmTrial
from raft_lab.check.directed_runs.server_step import ServerStep
from raft_lab.check.directed_runs.trial import Broken, event_of
from raft_lab.check.fuzz.generation.performances import Performance, performances
from raft_lab.check.fuzz.variants import added_rules, lacks_no_op_of
from raft_lab.check.search.moves import Bounds
from raft_lab.raft import Event, Outcome, Server, State
from raft_lab.sim import actions as act
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.switches.switching import turned
from raft_lab.sim.traits import ServerTraits

STANDING_CLOCKS = "Clocks stand still in a search, so it cannot test what depends on time. fuzz lets time pass."
_NEEDS_A_SESSION = "A search opens no session, so first propose a command with client= and seq=."
_NO_FAULTS = ("term", "log", "messages", "depth", "states", "drops", "wipes")  # a lost message needs no `drops`
_BOUND_OF_ACTION: dict[type, str] = {
    act.Crash: "crashes",
    act.Restart: "crashes",
    act.Propose: "commands",
    act.Heartbeat: "heartbeats",
}
_BOUND_OF_TOPIC = {Topic.SNAPSHOTS: "compactions", Topic.READS: "reads", Topic.SESSIONS: "retries"}


class Unreached(NamedTuple):
    """What a search without a finding has left untested.

    Attributes:
        is_only_raft: whether the class has done the same as Raft in every step.
        advice: sentences that say what was missing.
    """

    is_only_raft: bool = False
    advice: tuple[str, ...] = ()


class _Differs(Exception):
    """Ends a directed run whose last step differs from Raft's."""

    def __init__(self, steps: Sequence[ServerStep]) -> None:
        self.steps = tuple(steps)


def unreached_by(outcomes: Mapping[tuple[State, Event], Outcome], server: type[Server], bounds: Bounds) -> Unreached:
    """Return what a search has missed, in which the servers took the steps with these `outcomes`."""
    traits = ServerTraits(server)
    clocks = (STANDING_CLOCKS,) if traits.reads_its_clock else ()
    if not traits.is_changed_raft:
        return Unreached(advice=clocks)
    is_comparable = not (traits.is_page or traits.needs_example_commands or traits.is_sandboxed)
    if not is_comparable or _has_differed(outcomes, server, bounds):
        return Unreached(advice=(*clocks, *_never_tried(bounds)))
    needs = tuple(_needs_of_a_difference(server, bounds)) or _never_tried(bounds)
    return Unreached(is_only_raft=True, advice=tuple(dict.fromkeys((*needs, *clocks))))


def _never_tried(bounds: Bounds) -> tuple[str, ...]:
    zeros = [field.name for field in fields(bounds) if not getattr(bounds, field.name) and field.name not in _NO_FAULTS]
    return (f"Never tried, because their bounds are 0: {', '.join(zeros)}.",) if zeros else ()


def _raft_like(server: type[Server]) -> type[Server]:
    return plain_raft(server.rules_on, server.compact_above, Shop if issubclass(server, Shop) else Server)


def _is_rafts(server: type[Server], state: State, event: Event, outcome: Outcome, now_us: int = 0) -> bool:
    try:
        return are_equal_but_for_own_fields(_raft_like(server).step(state, event, now_us), outcome)
    except (LookupError, AssertionError, HandlerError):  # Raft has no such step
        return False


def _crashes_like_raft(server: type[Server], state: State) -> bool:
    return are_equal_but_for_own_fields(Outcome(_raft_like(server).crashed(state)), Outcome(server.crashed(state)))


def _has_differed(outcomes: Mapping[tuple[State, Event], Outcome], server: type[Server], bounds: Bounds) -> bool:
    if not all(_is_rafts(server, state, event, outcome) for (state, event), outcome in outcomes.items()):
        return True
    return bool(bounds.crashes) and not all(_crashes_like_raft(server, step.state) for step in outcomes.values())


def _run_to_a_difference(server: type[Server]) -> Sequence[ServerStep]:
    """Return a directed run up to its first step that differs from Raft's. If there is none, return no steps."""
    for performance in performances(server, None):  # type: ignore[arg-type]  # classes are hashable
        if lacks_no_op_of(performance.server, server) or not _until_it_differs(performance):
            continue
        for rule in added_rules(performance.server, server):  # the advice should name no rule that does not matter
            plainer = performance._replace(server=turned(performance.server, rule, on=False))
            performance = plainer if _until_it_differs(plainer) else performance
        return _until_it_differs(performance)
    return ()


def _until_it_differs(performance: Performance) -> Sequence[ServerStep]:
    run = HarmTrial(performance.server, performance.size)
    run.compacts_after = performance.compacts_after
    run.watch = _stop_at_a_difference
    try:
        with suppress(StopIteration, LookupError, Broken):  # the run does not fit this class
            performance.play(run)
    except _Differs as differs:
        return differs.steps
    return ()


def _stop_at_a_difference(steps: Sequence[ServerStep]) -> None:
    step, server = steps[-1], ServerTraits(steps[-1].before.behaviour).server
    if isinstance(step.action, act.Crash):
        is_rafts = _crashes_like_raft(server, step.old)
    else:
        is_rafts = _is_rafts(server, step.old, event_of(step.action), step.outcome, _time_after(steps))
    if not is_rafts:
        raise _Differs(steps)


def _time_after(steps: Sequence[ServerStep]) -> int:
    return sum(step.action.us for step in steps if isinstance(step.action, act.Stall))


def _needs_of_a_difference(server: type[Server], bounds: Bounds) -> Iterator[str]:
    """Yield sentences about one step that differs from Raft. It is only an example, so it may have more than needed."""
    steps = _run_to_a_difference(server)
    if not steps:
        return
    step = steps[-1]
    needed = [name for name in dict.fromkeys(_bounds_for(steps)) if not getattr(bounds, name)]
    if needed:
        example = ", ".join(f"{name}=1" for name in needed)
        yield f"We know such a step, but it needs {names(needed)}. Allow that, as in explore(cluster, {example})."
    if "retries" in needed:
        yield _NEEDS_A_SESSION
    if rules := [f"“{rule}”" for rule in added_rules(step.before.behaviour, server)]:
        subject = "That step has" if needed else "We know such a step, but it has"
        yield f"{subject} the optional {inflected(len(rules), 'rule')} {names(rules)} on."
    if isinstance(step.action, act.Read) and step.action.how == "lease":
        yield STANDING_CLOCKS


def _bounds_for(steps: Sequence[ServerStep]) -> Iterator[str]:
    """Yield the names of the bounds that the last of these steps uses, or that its server's state has used."""
    step = steps[-1]
    if type(step.action) in _BOUND_OF_ACTION:
        yield _BOUND_OF_ACTION[type(step.action)]
    if isinstance(step.action, act.Crash):
        return
    topics = topics_of(Situation(step.old, event_of(step.action)))
    yield from (bound for topic, bound in _BOUND_OF_TOPIC.items() if topic in topics)
    if Topic.MEMBERS in topics:
        for earlier in reversed(steps):
            if isinstance(earlier.action, act.TransferLeadership):
                yield "transfers"
                return
            if isinstance(earlier.action, act.Reconfigure):
                yield "single_changes" if earlier.action.single else "reconfigurations"
                return
