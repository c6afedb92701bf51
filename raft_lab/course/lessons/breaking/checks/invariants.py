"""Check an invariant that a student wrote. It must hold in every run of Raft, and fail where a rule is missing."""

from collections.abc import Callable
from dataclasses import replace
from itertools import combinations

from raft_lab import Bounds, Counterexample, RaftLabError, Server
from raft_lab.base.authorship import is_ours
from raft_lab.base.errors import failure_kind_of
from raft_lab.check.counterexample import Run
from raft_lab.course.exercises.allowed import not_allowed
from raft_lab.course.exercises.checking import checks_an_answer
from raft_lab.course.exercises.exercise import StartingPoint
from raft_lab.course.exercises.feedback.searching import explore_from
from raft_lab.course.exercises.feedback.with_orders import RaftWithOrders
from raft_lab.course.exercises.verdict import EXPLORATION, SITUATIONS, Verdict, evidence
from raft_lab.course.lessons.breaking.checks.broken_runs import STORIES, broken_run, led_by_three, two_candidates
from raft_lab.course.lessons.breaking.checks.broken_worlds import broken_worlds
from raft_lab.course.lessons.breaking.checks.legal_worlds import MAX_SERVERS, legal_worlds
from raft_lab.course.lessons.replication.tasks import figure_8
from raft_lab.guard.explaining import explain
from raft_lab.guard.tracing.listing import lines_run
from raft_lab.guard.work_limit import limited
from raft_lab.sim import Violation, World, scenarios
from raft_lab.sim.questions import why_no_answer
from raft_lab.sim.switches.names import title_of

Predicate = Callable[[World], bool]

_REFUTED = Violation("Your invariant", "This run follows all rules of Raft.")
_STARTING_POINTS: tuple[StartingPoint, ...] = (
    (led_by_three, Bounds(term=2, commands=1, crashes=1, states=1_500)),
    (figure_8, Bounds(term=5, states=1_500)),
    (scenarios.log_conflict_start, Bounds(term=4, states=500)),
    (two_candidates, Bounds(term=1, commands=1, states=500)),
)
"""Where to look for a short run, once an answer is known to raise a false alarm."""


class InvariantExercise:
    """Write State Machine Safety as a predicate over a world.

    Attributes:
        points: how many points a right answer earns. A predicate that holds for Raft, but notices only some of the
            broken runs, earns a share for each. If it misses any conflict, it loses at least one share.
        praise: the beginning of the sentence that a right answer gets.
    """

    points = 3.0
    praise = "Your invariant holds for Raft, and fails"

    @checks_an_answer
    def check(self, answer: Predicate, *, seed: int = 0) -> Verdict:
        """Return whether the predicate holds in correct runs of Raft, and fails where a rule is missing.

        Args:
            answer: your function. It gets a `World`, and returns True or False.
            seed: chooses the runs and states that are drawn at random.
        """
        if not callable(answer) or isinstance(answer, type):
            return Verdict(False, "Give check() your function, agree(world), which returns True or False.")
        if refusal := not_allowed(answer):
            return Verdict(False, refusal)
        is_violated = _Negated(answer)
        try:
            verdict = self._judge(is_violated, seed)
        except RaftLabError as error:
            # The explorer wraps an error of the predicate in one of its own. Show the original one.
            reason = error.__cause__ if isinstance(error.__cause__, RaftLabError) else error
            summary, kind = f"Your invariant fails: {reason}", failure_kind_of(reason)
            servers = _servers_text(is_violated.latest) if is_violated.latest else ""
            verdict = Verdict(False, summary, looked=servers, layer=SITUATIONS, failure_kind=kind)
        if verdict.passed or verdict.failure_kind or is_ours(answer):  # it may never end, or is the grader's proxy
            return verdict
        world = verdict.counterexample.cluster().world if verdict.counterexample else is_violated.latest
        return replace(verdict, code=tuple(lines_run(lambda: answer(world), answer))) if world else verdict

    def _judge(self, is_violated: "_Negated", seed: int) -> Verdict:
        states = 0
        for states, (world, run) in enumerate(legal_worlds(seed), start=1):
            if is_violated(world):
                summary = "Your invariant fails in a correct run of Raft, so it asks for more than Raft promises."
                refutation = _short_refutation(run, is_violated)
                return Verdict(False, summary, counterexample=refutation, layer=EXPLORATION, states=states)
        states += len(STORIES)
        if missed := [story for story in STORIES if not is_violated(broken_run(story).world)]:
            summary = (
                f'Servers without "{title_of(missed[0].rule)}" commit different entries at one index, but your '
                "invariant still returns True."
            )
            is_violated.latest = broken_run(missed[0]).world
            return self._partly_right(summary, is_violated.latest, len(missed), states)
        for world in broken_worlds(seed):
            states += 1
            if not is_violated(world):
                summary = "Two servers have applied different entries at one index, but your invariant returns True."
                return self._partly_right(summary, world, 1, states)
        summary = f"{self.praise} in each of the broken runs."
        looked = evidence(f"{states:,} states of up to {MAX_SERVERS} servers, some correct and some broken")
        return Verdict(True, summary, looked=looked, points=self.points)

    def _partly_right(self, summary: str, missed: World, lost_shares: int, states: int) -> Verdict:
        points = round(self.points * (1 - lost_shares / len(STORIES)), 2)
        return Verdict(False, summary, looked=_world_text(missed), points=points, layer=SITUATIONS, states=states)


def _world_text(world: World) -> str:
    """Describe the first conflict in a broken world, and each of its servers."""
    conflicts = (
        f"At index {index}, {one.id} has applied “{one.log.entry(index)}”, "
        f"but {other.id} has applied “{other.log.entry(index)}”."
        for one, other in combinations(world.servers.values(), 2)
        for index in range(1, min(one.commit_index, other.commit_index) + 1)
        if one.log.entry(index).value != other.log.entry(index).value
    )
    return f"{next(conflicts)} {_servers_text(world)}"


def _servers_text(world: World) -> str:
    return " ".join(_server_text(world, name) for name in world.servers)


def _server_text(world: World, name: str) -> str:
    server = world.servers[name]
    facts = [world.role(name), f"term {server.current_term}"]
    if name in world.paused:
        facts.append("paused")
    if all((name, peer) in world.cuts for peer in world.servers if peer != name):
        facts.append("cut off")
    return f"{name} ({', '.join(facts)}) has commit_index {server.commit_index} and last_index {server.log.last_index}."


class _Negated:
    """A predicate that is true where the answer is false. It raises a `RaftLabError` if the answer fails.

    Attributes:
        latest: the world about which it was asked last, or None.
    """

    def __init__(self, answer: Predicate) -> None:
        self._answer = answer
        self.latest: World | None = None

    def __call__(self, world: World) -> bool:
        self.latest = world
        try:
            holds = limited(self._answer, "a call", self._answer, world)
        except RaftLabError:
            raise
        except Exception as error:
            raise RaftLabError(explain(error)) from error
        if mistake := why_no_answer(holds):
            raise RaftLabError(f"it {mistake}")
        return not holds


def _short_refutation(known: Run, is_violated: Predicate) -> Counterexample:
    """Return the shortest run from a starting point in which the predicate fails, or else the `known` run."""
    starts = ((begin(Server), bounds) for begin, bounds in _STARTING_POINTS)
    reports = list(explore_from(starts, until=is_violated))  # it stops at the first run that it finds
    if run := reports[-1].found:
        run = _with_orders(run, _STARTING_POINTS[len(reports) - 1], is_violated)
        return Counterexample(run.start, run.actions, _REFUTED, shortest=True, origin=run.origin)
    return Counterexample(known.start, known.actions, _REFUTED, shortest=False)


def _with_orders(run: Run, starting_point: StartingPoint, is_violated: Predicate) -> Run:
    """Return a run like this one whose commands are customers' orders, or the run itself if there is none."""
    begin, bounds = starting_point
    [report] = explore_from([(begin(RaftWithOrders), bounds)], until=is_violated)
    if report.found is None:
        return run
    return Run(replace(report.found.start, behaviour=run.start.behaviour), report.found.actions)
