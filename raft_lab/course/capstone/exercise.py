"""The check of the capstone. It judges what a page's servers promise, and never compares them with ours."""

from dataclasses import replace
from typing import Any

from raft_lab import Cluster, Server
from raft_lab.base.errors import HandlerError
from raft_lab.base.words import names
from raft_lab.check.directed_runs.directed import DIRECTED_RUNS, LONG_DIRECTED_RUNS, WITH_A_BACKLOG
from raft_lab.check.directed_runs.directed_run import MANY, DirectedRun
from raft_lab.check.directed_runs.wandering import random_directed_runs
from raft_lab.course.capstone.evidence import Evidence, evidence_for
from raft_lab.course.capstone.explanation import explained, failed_at
from raft_lab.course.capstone.further_runs import further_runs
from raft_lab.course.capstone.page_answer import PageAnswer
from raft_lab.course.capstone.partner import partner
from raft_lab.course.capstone.remarks import missing_term_test, remarks_on
from raft_lab.course.capstone.search import FoundMistake, MistakeSearch
from raft_lab.course.capstone.stages import ENGINE_REPLIES, POINTS_PER_STAGE, STAGES, stages_written
from raft_lab.course.capstone.verdict import CapstoneVerdict
from raft_lab.course.exercises.check_modes import is_awaited, is_brief
from raft_lab.course.exercises.checking import checks_an_answer
from raft_lab.course.exercises.feedback.edits import finding_of, note
from raft_lab.course.exercises.verdict import evidence
from raft_lab.one_page.host import hosted

_REOPENED = (
    "This stage may have passed before. Your later stages differ from the engine's, "
    "so they can uncover a mistake here, or cause one."
)
_WITH_ENGINES_REPLIES = "In this run, the engine votes and follows. It sends legal replies that your page never sends."
_UNCHECKED = "The earlier stages are checked again once this is repaired. The grader always checks them."


class Capstone:
    """The exercise in which students write all of Raft, in five stages.

    Attributes:
        points: how many points all stages earn together.
        praise: a regular expression for the beginning of the sentence that a right answer gets.
    """

    points = POINTS_PER_STAGE * len(STAGES)
    praise = "Your Raft passes all five stages"

    @checks_an_answer
    def check(self, answer: Any, *, seed: int = 0) -> CapstoneVerdict:
        """Return how many stages pass, and show the mistake in the first one that fails.

        The engine plays the stages that you have not written yet. The verdict is the same on every machine,
        unless your code depends on the order of a set that it has just built. In a notebook, an error in your code is
        shown at once: that verdict says nothing about the earlier stages, and has no points.

        Args:
            answer: your class `Raft`. If its code raises an error, the verdict says so.
            seed: chooses one more random run.

        Example:
            >>> from raft_lab.course import YOUR_RAFT
            >>> YOUR_RAFT.check("Raft")
            ✗ Give check() your class itself, as in YOUR_RAFT.check(Raft).
        """
        page = answer if isinstance(answer, PageAnswer) else PageAnswer(answer)
        try:
            if refusal := page.refusal():
                return CapstoneVerdict(False, refusal)
            return self._judge(page, seed, is_at_once=is_awaited())
        except HandlerError as error:  # outside of any run, such as in `__init__`
            return CapstoneVerdict(False, str(error), failure_kind=error.kind)

    def _run_for(self, verdict: CapstoneVerdict, answer: Any) -> Cluster | None:
        """See `RunsInACluster`."""
        if verdict.counterexample:
            cluster = verdict.counterexample.cluster()
            return (
                cluster
                if finding_of(cluster).failing
                else note(cluster, wrong_step=verdict.wrong_step, stall=verdict._stall)
            )
        if verdict.failed_stage or not verdict.stages_passed:
            return None
        cluster = Cluster(3, server=PageAnswer(answer).server(verdict.stages_passed, MANY))
        cluster.timeout("S1")
        cluster.deliver_all()
        cluster.order("Ben", seat=14, server="S1")
        for _ in range(2):  # a page may wait for a heartbeat to send the order, and again to report the commit
            cluster.heartbeat("S1")
            cluster.deliver_all()
        cluster.goto(2)  # the first vote
        return cluster

    def _server_like(self, earlier: Any, answer: Any) -> type[Server]:
        """See `RunsInACluster`."""
        return hosted(answer, partner(earlier.max_entries_per_message), only=earlier.handlers)

    def _judge(self, page: PageAnswer, seed: int, is_at_once: bool) -> CapstoneVerdict:
        defined = page.defines()
        written, obstacle = _runnable_stages(page, stages_written(defined))
        directed_runs = all_directed_runs(seed)
        if without_term_test := list(missing_term_test(page, written)):
            directed_runs.append(WITH_A_BACKLOG)
        if written == len(STAGES) and page.own_fields():
            directed_runs += further_runs()
        search = MistakeSearch(page, directed_runs[:1] if is_brief() else directed_runs)
        if is_at_once and (slip := _slip(page, search, written, obstacle)) is not None:
            return replace(slip, points=0.0, stages_passed=0, looked=_UNCHECKED if slip.stages_passed else "")
        if finding := search.first_mistake(written):
            verdict = _explained(page, search, finding)
            if finding.playing == ENGINE_REPLIES:
                return replace(verdict, looked=_WITH_ENGINES_REPLIES)
            if finding.playing < written:
                return replace(
                    verdict,
                    looked=f"In this run, the engine does the work of your stages after stage {finding.playing}.",
                )
            return replace(verdict, looked=_REOPENED) if search.needs_later_stages(finding) else verdict
        if obstacle:
            return failed_at(written + 1, obstacle)
        looked = evidence(f"{search.runs} runs with {search.different_steps:,} different steps") if written else ""
        verdict = CapstoneVerdict(False, "", looked=looked, points=POINTS_PER_STAGE * written, stages_passed=written)
        verdict = replace(verdict, remark=remarks_on(without_term_test + search.remarks(written)))
        if written == len(STAGES):
            return replace(verdict, passed=True, summary=f"{self.praise}.")
        following = STAGES[written]
        unwritten = tuple(name for name in following.needs if name not in defined)
        summary = f"Next is stage {following.number}, the {following.name}: write {names(unwritten)}."
        if written:
            summary = f"Your Raft passes {written} of {len(STAGES)} stages. {summary}"
        return replace(verdict, summary=summary, unwritten=unwritten, is_reminder=True)


def all_directed_runs(seed: int) -> list[DirectedRun]:
    """Return the runs of a check. The seed's own run comes last, so that it changes none of the surprises."""
    common = random_directed_runs(0)
    plain = [*DIRECTED_RUNS, *LONG_DIRECTED_RUNS, *common]
    return [
        *plain,
        *(directed_run._replace(with_surprises=True) for directed_run in plain),
        *random_directed_runs(seed)[len(common) :],
    ]


def _slip(page: PageAnswer, search: MistakeSearch, written: int, obstacle: str) -> CapstoneVerdict | None:
    """Return the verdict on a page that cannot run or raises an error. The earlier stages are not checked for it."""
    if obstacle:
        return failed_at(written + 1, obstacle)
    finding = search.slip(written)
    return finding and _explained(page, search, finding)


def _explained(page: PageAnswer, search: MistakeSearch, finding: FoundMistake) -> CapstoneVerdict:
    start = search.start_of(finding.directed_run, finding.playing)
    return explained(page, finding, Evidence(finding.broken) if is_brief() else evidence_for(finding.broken, start))


def _runnable_stages(page: PageAnswer, written: int) -> tuple[int, str]:
    """Return how many of the written stages can run, and what keeps the next one from running, or ''."""
    for stage in STAGES[: written + 1]:
        if obstacle := page.obstacle(stage.number):
            return stage.number - 1, obstacle
    return written, ""
