"""Follow the workbench's trail by a search, as a reader who always clicks the best value."""

import difflib
from collections import deque

from raft_lab.guard.tracing.evidence import values_of
from raft_lab.sim import step_notes
from raft_lab.sim.actions import Crash
from raft_lab.sim.why.cause import FAILING, Cause
from raft_lab.sim.why.endings import why_broken, why_stuck
from raft_lab.sim.why.hop import Hop
from raft_lab.sim.why.in_a_run import why_wrong
from raft_lab.sim.why.origins import why_field, why_sent, why_value
from raft_lab.sim.why.stayed import why_stayed
from raft_lab.sim.why.steps import trace_of, trace_of_action

MOST_CLICKS = 5
WITHOUT_A_TRAIL = (
    "a follower replaces an entry only by one of a higher term",
    "a restarted follower votes at once, although a lease may rely on it",
    "a lease begins when the reply arrives, not when the heartbeat left",
    "a leader that is the only voter commits without waiting for its disk",
    "a learner ignores vote requests",
    "reads are released only when a reply arrives",
    "a server refuses a snapshot that does not list it as a member",
    "a candidate ignores snapshots",
    "a leader that is the only voter drops reads that learners forward",
    "a leader ends only a joint configuration of its own term",
    "a promoted learner does not campaign until it knows that its promotion is committed",
    "misspelled-field",
    "only-first-conflicts",
    "endless-loop",
    "stops-at-old-entry",
    "stops-at-commit",
    "stops-at-index-2",
    "alone-never-leads",
    "applies-only-new-commits",
)
"""The mistakes of `check/changes.toml` and of the capstone's bank to which so few clicks do not lead."""


class Edit:
    """The lines of a student's code that differ from the right code, and the places at which lines are missing."""

    def __init__(self, right, wrong):
        self.changed, self.gaps, self.is_about_a_crash = set(), set(), False
        old, new = right.splitlines(), wrong.splitlines()
        for kind, begin, end, first, last in difflib.SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
            if kind != "equal":
                self.changed.update(range(first + 1, last + 1))
                kept = [line for line in new[first:last] if line.strip() not in ("pass", "return")]
                self.gaps.update([first] if end - begin > len(kept) else [])
                self.is_about_a_crash |= "persistent" in "".join(old[begin:end])

    def is_reached_by(self, hop):
        """Return whether a hop marks a changed line, or opens the method that lacks one."""
        if isinstance(hop.step.action, Crash):
            return self.is_about_a_crash or any(call.function.is_students for call in trace_of(hop.step).calls)
        if isinstance(hop, Cause) and hop.method:
            return self._lacks_a_line(hop.method.function)
        if isinstance(hop, Cause):
            is_changed = not self.changed.isdisjoint(hop.numbers)
            return is_changed or any(self.is_reached_by(Hop(hop.step, "", line.visit)) for line in hop.lines)
        if hop._visit is None:
            return False
        marked = [visit for visit in (hop._visit, *hop._visit.guards()) if visit.call.function.is_students]
        statements = {(visit.call.function, visit.node) for visit in marked}
        is_changed = any(function.statements.get(n) is node for function, node in statements for n in self.changed)
        return is_changed or self._lacks_a_line(hop._visit.call.function)

    def is_marked_in_the_error(self, cluster, action):
        """Return whether the line that fails is at the edit. The workbench opens with that line marked."""
        visits = trace_of_action(cluster.world, action)[0].visits
        return any(self.is_reached_by(Hop(cluster.tape.start, "", visit.own())) for visit in visits if visit.error)

    def _lacks_a_line(self, function):
        node = function.node
        return function.is_students and node and any(node.lineno <= gap <= node.end_lineno for gap in self.gaps)


def first_hops(cluster):
    """Yield the hops that the workbench offers at the end of a run."""
    if cause := why_wrong(cluster.now):
        yield from (cause, *cause.others)
    yield why_broken(*cluster.violations[0]) if cluster.violations else why_stuck(cluster.now)


def next_hops(hop):
    """Yield a hop for each value that the step of a hop shows."""
    step, trace = hop.step, trace_of(hop.step)
    marked = [line.visit for line in hop.lines] if isinstance(hop, Cause) else [hop._visit]
    for visit in trace.visits:
        for _, seen in values_of(visit, only_deciding=visit not in marked):
            yield why_value(step, seen)
            if seen.origin and seen.origin.kind == "field":
                yield why_stayed(step, step.action.actor, seen.origin.name)
        yield from (why_field(step, step.action.actor, change.key) for change in visit.changes)
    for sending in trace.sendings:
        yield from (why_sent(step, sending.message, field) for field in ("src", *sending.parts))


def shortest_trail(cluster, edit):
    """Return the hops from the end of a run to the edit, or None if `MOST_CLICKS` are not enough."""
    if (failing := step_notes.findings[cluster.tape.start].failing) and edit.is_marked_in_the_error(cluster, failing):
        return []
    waiting = deque([hop] for hop in first_hops(cluster) if hop and hop.step.id != FAILING)
    known = set()
    while waiting:
        trail = waiting.popleft()
        if edit.is_reached_by(trail[-1]):
            return trail
        for hop in next_hops(trail[-1]) if len(trail) < MOST_CLICKS else ():
            if hop and (place := (hop.step.id, hop._visit and hop._visit.index)) not in known:
                known.add(place)
                waiting.append([*trail, hop])
    return None


def check_the_trail(name, cluster, right_source, wrong_source):
    if name not in WITHOUT_A_TRAIL:
        assert shortest_trail(cluster, Edit(right_source, wrong_source)) is not None, list(first_hops(cluster))
