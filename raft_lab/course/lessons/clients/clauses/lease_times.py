"""Read the time axis of a strip about lease reads from its run: a leader's lease, and a follower's promise."""

from collections.abc import Callable, Sequence
from functools import partial
from typing import NamedTuple

from raft_lab.course.clauses.panel_facts import Bar, BarKind, Stopwatches
from raft_lab.course.clauses.script import ClauseScript
from raft_lab.raft.messages import RequestVote
from raft_lab.raft.state import Leader
from raft_lab.sim import Step
from raft_lab.sim.actions import Crash, Deliver, TransferLeadership
from raft_lab.sim.traits import ServerTraits


class _Span(NamedTuple):
    """When a lease or a promise began, and when it is due to end, in microseconds on the cluster's clock."""

    start_us: int
    end_us: int


def show_the_lease(s: ClauseScript) -> ClauseScript:
    """Give the strip a time axis that begins now, with S1's lease and S2's promise. S2's lane replaces its row."""
    s.read_times = partial(_times, s, s.cluster.now, leader="S1", follower="S2")
    s.rows = ("S1", "S3")
    return s


def _times(s: ClauseScript, first: Step, leader: str, follower: str) -> Stopwatches:
    steps = [step for step in s.cluster.history if step.id >= first.id]
    length = f": {ServerTraits(first.world.behaviour).lease_us // 1000} ms"
    if first.schedule.timing.speeds.get(leader, 1) < 1:
        length += " on a slow clock"
    lease = Bar(leader, "lease", 0, 0, BarKind.WORK, s.term_of(leader))
    bars = (
        *_lane(lease, length, steps, partial(_lease_at, leader=leader)),
        *_lane(Bar(follower, "promise", 0, 0), "", steps, partial(_promise_at, leader=leader, follower=follower)),
    )
    return Stopwatches(bars, s.cluster.time_ms - first.time_ms, "ms")


def _lease_at(step: Step, leader: str) -> _Span | None:
    """Return the latest lease of a leader, as `Server.has_lease` counts it."""
    state, timing = step.world.servers[leader], step.schedule.timing
    if not isinstance(state.role, Leader) or state.role.asked_over:
        return None
    acked_at = {name: progress.acked_at for name, progress in state.role.progress.items()}
    acked_at[leader] = timing.local(leader, step.schedule.now_us)
    since = state.configuration.quorum_min(acked_at.__getitem__)
    if since < 0:  # no majority has answered yet
        return None
    return _Span(timing.lasts(leader, since), timing.lasts(leader, since + ServerTraits(step.world.behaviour).lease_us))


def _promise_at(step: Step, leader: str, follower: str) -> _Span | None:
    """Return the time in which a follower ignores candidates, unless it has gone over to another leader."""
    state, timer = step.world.servers[follower], step.schedule.timers.get((follower, "silence"))
    supported = state.leader_id or state.voted_for
    return _Span(timer.from_us, timer.due_us) if timer and supported in (leader, None) else None


def _lane(model: Bar, length: str, steps: Sequence[Step], span_at: Callable[[Step], _Span | None]) -> list[Bar]:
    """Return a bar like `model` for each span. If the last one was cut short, add a mark that says by what.

    Only a bar that was not cut short names its `length`.
    """
    spans: list[_Span] = []
    cut_by = None
    for step in steps:
        now_us, span = step.schedule.now_us, span_at(step)
        if span and span.end_us > now_us:
            # A renewal replaces the span that it overlaps.
            spans = [*(earlier for earlier in spans if earlier.end_us <= span.start_us), span]
            cut_by = None
        elif spans and spans[-1].end_us > now_us:
            spans[-1] = spans[-1]._replace(end_us=now_us)
            cut_by = step

    def on_the_axis(time_us: int) -> int:
        return round(time_us / 1000 - steps[0].time_ms)

    full = model._replace(words=model.words + length)
    bars = [full._replace(start=on_the_axis(span.start_us), end=on_the_axis(span.end_us)) for span in spans]
    if cut_by:
        bars[-1] = bars[-1]._replace(words=model.words)
        bars.append(Bar(model.lane, _cause(cut_by), bars[-1].end, bars[-1].end, BarKind.FAULT))
    return bars


def _cause(step: Step) -> str:
    match step.action:
        case Crash():
            return "lost in a restart"
        case TransferLeadership() | Deliver(message=RequestVote(disrupt=True)):
            return "ended by a transfer"
        case Deliver(message=message):
            return f"ended by term {message.term}"
    raise AssertionError(f"the time axis has no words for {step.action}")
