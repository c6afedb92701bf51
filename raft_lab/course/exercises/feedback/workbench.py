"""Give a verdict in a notebook the run for its workbench. This happens after the check, and changes no result."""

from dataclasses import replace
from typing import Any, Protocol

from raft_lab import Cluster, Server
from raft_lab.base.errors import FailureKind, RaftLabError
from raft_lab.check.compare.departures import differing_steps
from raft_lab.course.exercises.feedback.edits import fate_of, kept, note, replayed, with_the_edit
from raft_lab.course.exercises.feedback.reached_lines import Unreached, unreached_in_words
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.exercises.way_out import fingerprint
from raft_lab.course.own_raft.milestones import with_the_milestone
from raft_lab.course.own_raft.sections import OF_THE_RAFT, section_of
from raft_lab.course.progress.answers import memory, passed_answer
from raft_lab.guard.printing import silence
from raft_lab.sim.step_notes import PythonMistake
from raft_lab.sim.why.hop import Hop

_REPAIRED = "Your edit repairs your previous failing run."
_STILL_SAVED = "Later tasks still use your earlier answer, which has passed."


class RunsInACluster(Protocol):
    """An exercise whose answers are the code of servers."""

    def _run_for(self, verdict: Any, answer: Any) -> Cluster | None:
        """Return a run that shows the answer's mistake, or a right answer at work; or None if there is none."""

    def _server_like(self, earlier: Any, answer: Any) -> type[Server]:
        """Return a class with the code of `answer`, and with the settings of the class of an `earlier` run."""


def with_a_workbench(verdict: Verdict, exercise: RunsInACluster, answer: Any, unreached: Unreached) -> Verdict:
    """Return the same verdict with its run, and with news about the previous run or about lines that never ran."""
    if verdict.failure_kind not in (None, FailureKind.STEP_LIMIT):  # such a step cannot be repeated safely
        return verdict
    try:
        with silence():
            verdict = _on_the_own_raft(verdict, exercise, answer, unreached)
            if verdict._shown.cluster is not None:
                return verdict
            cluster = exercise._run_for(verdict, answer)
            if cluster is None:
                return verdict
            if not (verdict.passed or verdict.is_reminder):
                verdict = replace(verdict, _cause=_cause_in(cluster, verdict))
                verdict = _after_a_failure(verdict, exercise, answer, cluster)
                has_passed_before = section_of(exercise) and passed_answer(exercise)
                return verdict._showing(news=f"{verdict._shown.news} {_STILL_SAVED}") if has_passed_before else verdict
            if verdict.counterexample:  # the task was to hide a bug
                return verdict._showing(cluster=cluster)
            cluster = note(_repaired_run(exercise, answer) or cluster, unreached=frozenset(unreached))
            return verdict._showing(
                cluster=cluster, news=f"{verdict._shown.news} {unreached_in_words(unreached)}".strip()
            )
    except Exception:  # no answer, however odd, may lose its verdict over a picture
        return verdict


def cause_of(verdict: Verdict, exercise: RunsInACluster, answer: Any) -> Hop | None:
    """Make the run of a wrong answer, and return why it goes wrong; or None if no run shows that."""
    with silence():
        cluster = exercise._run_for(verdict, answer)
        return None if cluster is None else _cause_in(cluster, verdict)


def _cause_in(cluster: Cluster, verdict: Verdict) -> Hop | None:
    """Note the line that the verdict points out, so that the workbench begins with the same one."""
    if line := verdict._line_with_a_slip():
        note(cluster, slip=PythonMistake(line.function, line.number, line.slip))
    try:
        return cluster.why()
    except RaftLabError:  # nothing in this run is known to be wrong
        return None


def _on_the_own_raft(verdict: Verdict, exercise: Any, answer: Any, unreached: Unreached) -> Verdict:
    """Show a right answer or an empty draft among the student's earlier answers, if its task has a milestone."""
    section = section_of(exercise)
    if section not in OF_THE_RAFT or not (verdict.passed or verdict.is_reminder):
        return verdict
    shown = with_the_milestone(verdict, section, answer)
    if shown._shown.cluster is None or not shown._shown.milestone:
        return shown
    note(shown._shown.cluster, unreached=frozenset(unreached), subject=exercise.asked)
    repaired = _repaired_run(exercise, answer)
    is_repaired = repaired is not None and next(differing_steps(repaired.history), None) is None
    news = [_REPAIRED if is_repaired else "", shown._shown.news, unreached_in_words(unreached)]
    return shown._showing(news=" ".join(filter(None, news)))


def _after_a_failure(verdict: Verdict, exercise: RunsInACluster, answer: Any, cluster: Cluster) -> Verdict:
    """Keep the new failing run. If it begins like the previous one, compare them; otherwise tell that one's fate."""
    previous = memory.failing_runs.get(exercise)
    memory.failing_runs[exercise] = run = kept(cluster, fingerprint(answer))
    if previous is None or previous.code == run.code:
        return verdict._showing(cluster=cluster)
    replay = replayed(previous, exercise._server_like(previous.steps[0].world.behaviour, answer))
    if replay.changed and with_the_edit(cluster, previous, replay.changed):
        return verdict._showing(cluster=cluster)
    return verdict._showing(cluster=cluster, news=fate_of(previous, replay))


def _repaired_run(exercise: RunsInACluster, answer: Any) -> Cluster | None:
    """Return the previous failing run on code that has passed, if a step has changed and nothing goes wrong."""
    previous = memory.failing_runs.pop(exercise, None)
    if previous is None:
        return None
    replay = replayed(previous, exercise._server_like(previous.steps[0].world.behaviour, answer))
    if replay.changed is None or replay.has_failed or replay.cluster.violations:
        return None  # the earlier code may have spoiled the state in which the run begins
    return with_the_edit(replay.cluster, previous, replay.changed)
