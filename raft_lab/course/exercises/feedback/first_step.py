"""Choose the step at which a verdict's workbench opens, if the check blames none."""

from raft_lab.course.exercises.feedback.edits import finding_of, note
from raft_lab.sim import Cluster
from raft_lab.sim.why.steps import trace_of

_STEPS_SEARCHED = 200


def open_at_code(cluster: Cluster) -> None:
    """If no code runs in a run's present step, let it open at the latest one with the new answer, or with any code."""
    finding = finding_of(cluster)
    if finding.wrong_step or finding.failing or finding.edit or trace_of(cluster.now).calls:
        return
    earlier = [(step, trace_of(step).calls) for step in reversed(cluster.now.path()[-_STEPS_SEARCHED:])]
    with_the_answer = (step for step, calls in earlier if any(call.function.name in finding.subject for call in calls))
    if step := next(with_the_answer, None) or next((step for step, calls in earlier if calls), None):
        note(cluster, opens_at=step.id)
