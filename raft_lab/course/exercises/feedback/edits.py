"""Play a failing run again on the student's edited code, and find the first step that the edit changes."""

from collections.abc import Hashable
from dataclasses import replace
from typing import NamedTuple

from raft_lab import ActionRefused, Cluster, HandlerError, Server
from raft_lab.check.compare.departures import differing_steps
from raft_lab.raft import Message
from raft_lab.sim import Step, step_notes
from raft_lab.sim.actions import OnMessage
from raft_lab.sim.invariants.alarms import alarm_of
from raft_lab.sim.same_outcome import outcome_of
from raft_lab.sim.step_notes import Edit, Finding


class FailingRun(NamedTuple):
    """The run of a verdict, as it was before the student could go on with it in the lab.

    Attributes:
        steps: its beginning and all its steps.
        finding: what the check has noted about it.
        ending: how it ends, in a few words.
        code: the fingerprint of the answer.
    """

    steps: tuple[Step, ...]
    finding: Finding
    ending: str
    code: Hashable


class Replay(NamedTuple):
    """A failing run on edited code, and the first of the earlier run's steps that now differs, if any."""

    cluster: Cluster
    changed: Step | None

    @property
    def has_failed(self) -> bool:
        """Whether the edited code stops with an error."""
        return finding_of(self.cluster).failing is not None


def finding_of(cluster: Cluster) -> Finding:
    """Return what has been noted about a run."""
    return step_notes.findings.get(cluster.tape.start, Finding())


def note(cluster: Cluster, **facts: object) -> Cluster:
    """Set some fields of a run's `Finding`, and return the run."""
    step_notes.findings[cluster.tape.start] = finding_of(cluster)._replace(**facts)  # type: ignore[arg-type]
    return cluster


def kept(cluster: Cluster, code: Hashable) -> FailingRun:
    """Return a run for the next check. Its steps keep their recordings, whatever an edit replaces."""
    return FailingRun(tuple(cluster.history), finding_of(cluster), ending_of(cluster), code)


def ending_of(cluster: Cluster) -> str:
    """Return how a run ends, in the style of a lab's stamps."""
    finding = finding_of(cluster)
    if finding.failing:
        return "ERROR"
    if finding.stall:
        return "STUCK"
    if cluster.violations:
        return alarm_of(cluster.violations[-1][1].invariant).stamp
    return "WRONG STEP" if finding.wrong_step else "NO HARM"


def replayed(run: FailingRun, server: type[Server]) -> Replay:
    """Repeat a run's actions with other servers. Leave out those that are no longer possible.

    A message is known by the step that sent it, its recipient and its kind, because its fields may have changed.
    """
    start, *steps = run.steps
    cluster = Cluster.resume(replace(start.world, behaviour=server), start.schedule)
    twins: dict[Message, Message] = {}
    changed = None
    for old in [*steps, None]:
        action = old.action if old else run.finding.failing
        if action is None:
            break
        if isinstance(action, OnMessage):
            action = replace(action, message=twins.get(action.message, action.message))
        try:
            if old and old.timed and changed is None:  # the same event is due, and handlers may read the clock
                cluster.step()
            else:
                cluster.perform(action)
        except HandlerError:
            return Replay(note(cluster, failing=action), changed or old)
        except ActionRefused:
            continue
        if old:
            new = cluster.now
            sent = {(m.dst, type(m).__name__): m for m in new.transition.sent}
            gone = [m for m in old.transition.sent if m not in new.transition.sent]
            twins |= {m: sent.get((m.dst, type(m).__name__), m) for m in gone}
            if changed is None and outcome_of(action, old.transition) != outcome_of(action, new.transition):
                changed = old
    return Replay(cluster, changed)


def with_the_edit(cluster: Cluster, run: FailingRun, changed: Step) -> Cluster | None:
    """Note the first changed step in a run. Return None if the run does not begin like the old one."""
    old, new = changed.path(), cluster.history[: changed.id + 1]
    if [step.action for step in old] != [step.action for step in new] or old[0].world.servers != new[0].world.servers:
        return None
    return note(cluster, edit=Edit(changed, changed.id, run.ending, ending_of(cluster)))


def fate_of(run: FailingRun, replay: Replay) -> str:
    """Say in one sentence what an edit has done to the previous failing run."""
    if replay.has_failed:
        return f"Your previous failing run {'still' if run.finding.failing else 'now'} stops with an error."
    if run.finding.failing:
        return "Your edit has removed the previous error."
    if replay.changed is None:
        return "Your edit changes no step of your previous failing run."
    change = f"Your edit changes step {replay.changed.id} of your previous failing run"
    if replay.cluster.violations:
        return f"{change}, but that run breaks “{replay.cluster.violations[0][1].invariant}”."
    if next(differing_steps(replay.cluster.history), None):
        return f"{change}, but the check still finds a mistake."
    return f"{change}, and repairs that run, but the check has found another one."
