"""List the rules of Raft that a recorded run breaks, each with the log lines that show it."""

from collections.abc import Iterable, Iterator
from enum import Enum, auto

from raft_lab.base.values import Value
from raft_lab.raft import State
from raft_lab.sim import Cluster, Violation
from raft_lab.sim.recording import Arrive, Record
from raft_lab.sim.state_diff import StateDiff
from raft_lab.sim.tape import ViolationKind


class Problem(Value):
    """A rule of Raft that a recorded run breaks. `Replay.violations` lists them.

    Attributes:
        what: the name of the invariant, and how it was broken.
        sources: the lines that show it, each as the file and the line number. The rule broke in the last one.
        step: the number of the step in the lab.
        invariant: the name of the invariant alone.
    """

    what: str
    sources: tuple[str, ...]
    step: int
    invariant: str = ""

    def __str__(self) -> str:
        return f"{self.what} ({'; '.join(self.sources)})"


class _Part(Enum):
    """A part of a server's state."""

    ROLE = auto()
    TERM = auto()
    VOTE = auto()
    LOG = auto()
    COMMIT_INDEX = auto()
    LAST_APPLIED = auto()


_SHOWN_BY = {
    "Election Safety": _Part.ROLE,
    "Terms Only Grow": _Part.TERM,
    "One Vote": _Part.VOTE,
    "Votes Stay": _Part.VOTE,
    "Committed Stays": _Part.COMMIT_INDEX,
}
"""Which part of a server's state shows that an invariant is broken. For all others, it is the log."""


def problems_in(cluster: Cluster) -> list[Problem]:
    """Return each broken rule once, with the line that broke it and the earlier line that it contradicts."""
    problems: dict[str, Problem] = {}
    last_changed_in: dict[tuple[str, _Part], str] = {}  # the source of a line, by server and part
    for step in cluster.tape.steps[1:]:
        action = step.action
        assert step.parent
        assert isinstance(action, Record | Arrive)
        actor = action.actor
        for violation in step.violations:
            earlier = last_changed_in.get(_contradicted(violation, actor, step.world.servers))
            sources: tuple[str, ...] = (action.source,)
            if earlier is not None and earlier != action.source:
                sources = (earlier, action.source)
            what = str(violation)
            problems.setdefault(what, Problem(what, sources, step.id, violation.invariant))
        for part in _changed_parts(step.parent.world.servers[actor], step.world.servers[actor]):
            last_changed_in[actor, part] = action.source
    return list(problems.values())


def _contradicted(violation: Violation, actor: str, servers: Iterable[str]) -> tuple[str, _Part]:
    """Return the server and the part of its state that the actor's step contradicts."""
    if violation.kind is ViolationKind.APPLIED_WENT_BACK:
        return actor, _Part.LAST_APPLIED
    part = _SHOWN_BY.get(violation.invariant, _Part.LOG)
    if part in (_Part.ROLE, _Part.LOG):  # these rules compare two servers
        for server in servers:
            if server in violation.servers and server != actor:
                return server, part
    return actor, part


def _changed_parts(old: State, new: State) -> Iterator[_Part]:
    diff = StateDiff(old, new)
    if diff.changes_term:
        yield _Part.TERM
    if diff.changes_term or old.role != new.role:
        yield _Part.ROLE
    if diff.vote_cast:
        yield _Part.VOTE
    if diff.changes_log:
        yield _Part.LOG
    if old.commit_index != new.commit_index:
        yield _Part.COMMIT_INDEX
    if old.last_applied != new.last_applied:
        yield _Part.LAST_APPLIED
