"""Check whether a bug is well hidden."""

from raft_lab import ActionRefused, Bounds, Cluster, Counterexample, HandlerError, Server
from raft_lab.base.words import counted
from raft_lab.check.compare.differences import Difference, compare_in, departure, differences, needs_own_runs
from raft_lab.check.compare.purity import refuse_impure
from raft_lab.check.compare.situations.drawn import drawn_situations
from raft_lab.check.compare.situations.topics import Topic
from raft_lab.course.exercises.allowed import changes_the_checks, not_allowed
from raft_lab.course.exercises.check_modes import is_brief
from raft_lab.course.exercises.checking import checks_an_answer
from raft_lab.course.exercises.exercise import Exercise, StartingPoint, new_cluster
from raft_lab.course.exercises.feedback.harmful_runs import harm_after_a_mistake
from raft_lab.course.exercises.feedback.harms import what_went_wrong
from raft_lab.course.exercises.feedback.wrong_step import with_the_wrong_step
from raft_lab.course.exercises.own_methods import of_proxy
from raft_lab.course.exercises.verdict import SITUATIONS, Verdict
from raft_lab.course.lessons.breaking.checks.ravis_tests import RAVIS_TESTS
from raft_lab.guard.student_code import student_code
from raft_lab.sim import Step, scenarios

_STARTING_POINTS: tuple[StartingPoint, ...] = (
    (new_cluster(3), Bounds(term=1, crashes=1, states=3_000)),
    (scenarios.committed_without_s3, Bounds(term=2, states=2_000)),
    (scenarios.longer_but_older, Bounds(term=4, states=2_000)),
    (scenarios.log_conflict_start, Bounds(term=4, states=2_000)),
    (lambda server: scenarios.led(3, server), Bounds(term=1, commands=2, heartbeats=1, compactions=1, states=4_000)),
    (scenarios.figure_8_start, Bounds(term=5, states=3_000)),
)
"""Where to look for the harm that a bug does, and how far."""


_KINDS_BY_SUBJECT = {
    None: ("RequestVote", "RequestVoteReply", "AppendEntries", "AppendEntriesReply"),
    Topic.SNAPSHOTS: ("InstallSnapshot", "Compact"),
    Topic.MEMBERS: ("RequestVoteReply", "AppendEntriesReply"),
    Topic.SESSIONS: ("AppendEntriesReply",),
}
_HIDE_IT_BETTER = "He tries only the most obvious case. Keep the rule there, and break it in a rarer case."
_HARMLESS = (
    "Your servers behave differently from Raft, but the check found no run in which this does harm. It may only cost "
    "time, or be another correct way to do the same. Or its harm is too rare for this search: try a bolder bug."
)


class HideABug(Exercise):
    """Weaken one rule so that ordinary tests pass, although some run breaks one of Raft's promises."""

    walks = 30
    mix = None
    praise = "Well hidden: "

    def __init__(self) -> None:
        super().__init__(missing=(), kinds=(), stages=_STARTING_POINTS, base=Server)

    @checks_an_answer
    def check(self, answer: type[Server], *, seed: int = 0) -> Verdict:
        """Return whether there is a bug, whether it is hidden, and a run in which it does harm.

        Args:
            answer: your subclass of `Server`, with the method that you broke.
            seed: is ignored. The random runs must find the harm for the answer to pass, so other runs could only take
                away points that the student has seen.
        """
        is_proxy = of_proxy(answer, "sandbox")  # in the grader; the process with the real class has checked it
        if not is_proxy and (refusal := self.refusal(answer)):
            return Verdict(False, refusal)
        try:
            return with_the_wrong_step(self._hunt(answer), answer)
        except HandlerError as error:
            return with_the_wrong_step(Verdict(False, str(error), layer=SITUATIONS, failure_kind=error.kind), answer)

    def _hunt(self, answer: type[Server]) -> Verdict:
        refuse_impure(answer)
        if too_obvious := _trouble_without_failures(answer):
            return Verdict(False, too_obvious, layer=SITUATIONS, states=1)
        for tried, test in enumerate(RAVIS_TESTS, start=1):
            if test.is_failed_by(answer):
                summary = f"Ravi's tests find this bug: your server {test.mistake}."
                return Verdict(False, summary, looked=_HIDE_IT_BETTER, layer=SITUATIONS, states=tried)
        if is_brief():
            return Verdict(True, self.praise, points=self.points)
        difference = differences(answer)
        harm, _ = self.shortest_run(answer)
        if harm is None:
            harm, _ = self.random_run(answer, seed=0)
        if harm is None and not needs_own_runs(answer):
            harm, difference = _in_larger_situations(answer, difference)
        if harm is not None:
            difference = next(filter(None, map(mistake_in, harm.cluster().history)), difference)
            steps = counted(len(harm.actions), "step")
            summary = (
                f"{self.praise}your servers work on a good day, and pass Ravi's tests. "
                f"But a run of {steps} breaks {harm.violation.invariant}."
            )
            looked = f"Tried a good day and Ravi's {len(RAVIS_TESTS)} tests, and then searched for this run."
            return Verdict(True, summary, difference, harm, looked, points=self.points)
        if difference is not None:
            return Verdict(False, _HARMLESS, difference)
        return Verdict(False, "Your servers did what Raft does in every run that was tried. Where is the bug?")

    def refusal(self, answer: object) -> str:
        """Return why `answer` cannot be checked, or ''."""
        if isinstance(answer, type) and issubclass(answer, Server) and student_code(answer).functions:
            return changes_the_checks(answer, self.base) or not_allowed(answer)
        return "Give check() your class Mine(Server), which contains the method that you broke."


def _in_larger_situations(
    answer: type[Server], known: Difference | None
) -> tuple[Counterexample | None, Difference | None]:
    """Look for a bug that is too rare for the searches, as the other exercises would. Return its harm, and the bug."""
    for subject, kinds in _KINDS_BY_SUBJECT.items():
        drawn = drawn_situations(kinds, frozenset({subject} if subject else ()), subject, 0)
        if difference := compare_in((one.situation for one in drawn), answer).difference:
            known = known or difference
            if harm := harm_after_a_mistake(answer, drawn, invariants=None):
                return harm, difference
    return None, known


def _trouble_without_failures(answer: type[Server]) -> str:
    """Return what goes wrong even with a good network and no crashes, or ''."""
    cluster = Cluster(3, seed=1, server=answer)
    try:
        cluster.run_until(leader=True, max_steps=400)
        for number in (1, 2, 3):
            cluster.propose(f"set x {number}")
            cluster.run_until(committed=f"set x {number}", max_steps=300)
    except ActionRefused:
        return "Too easy to notice: even when nothing fails, no leader is elected or nothing is committed."
    if cluster.violations:
        _, violation = cluster.violations[0]
        return f"Too easy to notice: even without crashes or lost messages, {what_went_wrong(violation)}"
    return ""


def mistake_in(step: Step) -> Difference | None:
    """Return what a server does in this step that Raft would not do. A shop's own state machine is no mistake."""
    difference = departure(step)
    is_only_a_sale = difference is not None and difference.about == "state machine" and step.world.is_shop
    return None if is_only_a_sale else difference
