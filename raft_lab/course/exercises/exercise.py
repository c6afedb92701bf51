"""Exercises in which students write methods of a Raft server, and how their answers are checked.

A check asks four questions. Does the handler use only its state and the message? Does it do what the rule says in every
small situation, and in larger ones that the seed draws? Is there a short run, or a longer random one, in which it
breaks a property of the paper's Figure 3? Does the cluster make any progress? All four are asked only about the topics
that the lesson has taught (`topics.py`). The course's own exercises can often stop earlier (`lesson_exercise.py`).
"""

import inspect
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import ClassVar, NamedTuple

from raft_lab import Bounds, Cluster, Counterexample, HandlerError, Server
from raft_lab.base.authorship import is_ours
from raft_lab.base.values import Value
from raft_lab.base.words import inflected, names
from raft_lab.check.compare.departures import differing_steps
from raft_lab.check.compare.differences import Difference, compare_in, departure, differences, needs_own_runs
from raft_lab.check.compare.purity import refuse_impure, share_verdict
from raft_lab.check.compare.situations.drawn import Drawn, drawn_situations, planned_runs, possible_in
from raft_lab.check.compare.situations.situation import Situation
from raft_lab.check.compare.situations.small import small_situations
from raft_lab.check.compare.situations.topics import Topic, topics_of
from raft_lab.check.compare.wording import extent_in_words
from raft_lab.check.counterexample import played
from raft_lab.check.fuzz.campaign import random_runs
from raft_lab.check.fuzz.mixes import SWARM, Mix
from raft_lab.check.fuzz.plan import Plan
from raft_lab.course.exercises.allowed import changes_the_checks, not_allowed
from raft_lab.course.exercises.check_modes import is_brief
from raft_lab.course.exercises.checking import checks_an_answer
from raft_lab.course.exercises.feedback.card import situation_prefix
from raft_lab.course.exercises.feedback.cases import run_at_work, run_of_case
from raft_lab.course.exercises.feedback.edits import finding_of, note
from raft_lab.course.exercises.feedback.harmful_runs import harm_after_a_mistake, one_for_a_lab, preferring_safety
from raft_lab.course.exercises.feedback.harms import (
    harm_of,
    harm_of_step,
    mistake_in_run,
    needs_logs,
    without_the_class,
)
from raft_lab.course.exercises.feedback.searching import explore_from
from raft_lab.course.exercises.feedback.with_orders import begun_by_raft, retold, retold_random_run, server_like
from raft_lab.course.exercises.feedback.wrong_step import on_an_error, with_the_wrong_step
from raft_lab.course.exercises.missing_methods import borrowed_methods, server_without
from raft_lab.course.exercises.own_methods import is_empty, names_used_by, of_proxy
from raft_lab.course.exercises.topics import EVERYTHING, restricted, subject_of, topics_attempted
from raft_lab.course.exercises.verdict import (
    EXPLORATION,
    SITUATIONS,
    WALKS,
    Verdict,
    evidence,
    reminder_to_write,
    with_remark,
)
from raft_lab.guard.python_mistakes.remarks import remark_on_the_length
from raft_lab.sim import World
from raft_lab.sim.actions import Deliver, OnServer
from raft_lab.sim.invariants.of_raft.order import SAFETY as SAFETY
from raft_lab.sim.switches.switching import switched

WALKING = replace(SWARM, name="exercise", options=("one entry a message",), sizes=(3, 3, 3, 4, 5))
"""The mix of random runs. It leaves out optional rules, such as pre-vote, that may call the missing methods."""

_ALWAYS_CHECKED = ("Progress", "Linearizability", "No Handler Fails")  # in random runs, whatever `invariants` says
_STEPS_BETWEEN_LOOKS = 20  # how often a `Goal` looks whether it is reached
_STEPS_OF_A_STALL = 60  # how many steps of a missed goal are searched for the mistake
_AFTER_THE_MISTAKE = 8  # how many more are shown
_OTHER_CASES = 40  # in how many situations to look for an error that a lab can show

Opening = Callable[[type[Server]], Cluster]
"""A function that makes a cluster of the answer's servers in a certain state."""

StartingPoint = tuple[Opening, Bounds]
"""A state from which to explore, and how far."""


class Looked(NamedTuple):
    """How much a check has tried.

    Attributes:
        states: how many states it has explored.
        actions: how many actions its random runs had in all.
    """

    states: int
    actions: int


def opened_by_raft(begin: Callable[..., Cluster]) -> Opening:
    """Return an opening in which Raft's own servers prepare the cluster, and the answer's servers take over.

    A wrong answer might never get into that state by itself.

    Args:
        begin: a function that returns a cluster in that state. If it has an optional parameter `server`, it can
            use `order_for`, so that verdicts show customers' orders.
    """

    def opening(server: type[Server]) -> Cluster:
        cluster = begun_by_raft(begin, server)
        cluster.swap(server)
        return cluster

    return opening


class Goal(Value):
    """Something that the cluster must achieve when nothing fails.

    Attributes:
        otherwise: what to say if it does not. It completes the sentence "With your handler, …".
        begin: makes the cluster, which then runs by its clock.
        reached: returns whether a world has reached the goal.
        steps: how many steps are enough.
        rule: what Raft does to reach the goal. A notebook shows it only on request.
    """

    otherwise: str
    begin: Opening
    reached: Callable[[World], bool]
    steps: int = 800
    rule: str = ""

    def is_reached_by(self, answer: type[Server]) -> bool:
        """Return whether a cluster of the servers `answer` reaches the goal in time."""
        cluster = self.begin(answer)
        for _ in range(self.steps // _STEPS_BETWEEN_LOOKS):
            if self.reached(cluster.world):
                return True
            cluster.step(_STEPS_BETWEEN_LOOKS)
        return self.reached(cluster.world)

    def _run_of(self, answer: type[Server]) -> Cluster:
        """Return the beginning of the run that misses the goal, until shortly after it first differs from Raft."""
        trial = self.begin(answer)
        start = trial.now
        trial.step(_STEPS_OF_A_STALL)
        wrong = next((step.id - start.id for step, _ in differing_steps(trial.history[start.id + 1 :])), None)
        cluster = Cluster.resume(start.world, start.schedule)
        cluster.step(wrong + _AFTER_THE_MISTAKE if wrong else _STEPS_OF_A_STALL)
        return note(played(cluster), wrong_step=wrong, stall=self.otherwise)


def new_cluster(size: int) -> Opening:
    """Return an opening in which nothing has happened yet, with `size` servers."""
    return lambda server: Cluster(size, server=server)


_ELECTION = Goal(
    otherwise="no server ever becomes leader",
    begin=new_cluster(3),
    reached=lambda world: any(state.is_leader for state in world.servers.values()),
)


class Mistake(NamedTuple):
    """The evidence that an answer is wrong. It has at least one of the last three fields."""

    layer: str  # the first layer that found something
    tried: int  # how many situations, states or actions that layer had tried
    difference: Difference | None = None
    counterexample: Counterexample | None = None
    missed_goal: Goal | None = None


@dataclass(eq=False)
class Exercise:
    """An exercise in which students write the methods that are missing from `base`.

    Attributes:
        missing: the names of these methods. Students are asked for the first `asks` of them, and may not call the rest.
        kinds: the events for which an answer is compared with Raft, such as "RequestVote".
        stages: where to explore from, and how far.
        points: how many points a right answer earns.
        source: where the rule is stated.
        goals: what a cluster must achieve when nothing fails, besides electing a leader.
        base: the class that students subclass; by default, `Server` without the missing methods.
        invariants: the names of the invariants to check; all of them if None.
        taught: the topics that students know besides elections and replication. The situations and the random runs
            contain no others.
        asks: how many of the `missing` methods an answer must have.
        walks: the number of random runs. Like the next three, it is not an argument; a subclass can change it.
        actions: how many actions each random run has before its faults are healed.
        mix: what happens in the random runs; None for the default of `fuzz`.
        show: the parts that the lab of a wrong answer opens with if it cannot show code, as for `cluster.lab()`.

    Example:
        >>> from raft_lab.course import LOG_IS_UP_TO_DATE
        >>> class Mine(LOG_IS_UP_TO_DATE.base):
        ...     pass
        >>> LOG_IS_UP_TO_DATE.check(Mine)
        ✗ Mine has no log_is_up_to_date yet. Please write one.
    """

    walks = 20
    actions = 150
    mix: ClassVar[Mix | None] = WALKING
    show: ClassVar[tuple[str, ...]] = ("logs",)

    missing: tuple[str, ...]
    kinds: tuple[str, ...]
    stages: tuple[StartingPoint, ...]
    points: float = 5.0
    source: str = "Figure 2"
    goals: tuple[Goal, ...] = ()
    base: type[Server] = None  # type: ignore[assignment]  # `__post_init__` replaces None
    invariants: tuple[str, ...] | None = None
    taught: frozenset[Topic] = EVERYTHING
    asks: int = 1

    def __post_init__(self) -> None:
        self.base = self.base or server_without(self.missing)

    @property
    def asked(self) -> tuple[str, ...]:
        """The names of the methods that students write."""
        return self.missing[: self.asks]

    @property
    def praise(self) -> str:
        """A regular expression for the beginning of the sentence that a right answer gets."""
        return f"Your {names(self.asked)} {inflected(self.asks, 'does', 'do')} what "

    @property
    def compares(self) -> int:
        """The number of situations in which an answer is compared with the rule."""
        return sum(1 for situation in small_situations(*self.kinds) if topics_of(situation) <= self.taught)

    @checks_an_answer
    def check(self, answer: type[Server], *, seed: int = 0) -> Verdict:
        """Return whether an answer is right, and if not, the evidence.

        Budgets are counted in states and actions, never in seconds, so the verdict is the same on every machine.

        Args:
            answer: your subclass of `base`. If its code raises an error, the verdict says so.
            seed: chooses further situations, and the random runs.
        """
        if refusal := self.refusal(answer):
            return Verdict(False, refusal)
        if empty := [name for name in self.asked if is_empty(getattr(answer, name))]:
            return reminder_to_write(empty)
        try:
            verdict = self._judge(answer, seed)
        except HandlerError as error:
            verdict = Verdict(False, str(error), layer=SITUATIONS, failure_kind=error.kind)
        if verdict.passed and Topic.SNAPSHOTS not in self.taught:  # otherwise, the check has tried compacted logs
            return with_remark(verdict, remark_on_the_length(answer))
        verdict = with_the_wrong_step(verdict, answer)
        return replace(verdict, summary=without_the_class(verdict.summary, answer.__name__))

    def refusal(self, answer: object) -> str:
        """Return why `answer` cannot be checked, or ''."""
        if not (isinstance(answer, type) and issubclass(answer, self.base)):
            return self._ask_for_a_class(answer)
        metaclass = type(answer)
        if metaclass is not type and not is_ours(metaclass):
            return f"{answer.__name__} has a metaclass, {metaclass.__name__}: write it as a class without one."
        for wanted in self.asked:
            if getattr(answer, wanted) is getattr(self.base, wanted):
                return f"{answer.__name__} has no {wanted} yet. Please write one."
        if borrowed := next(borrowed_methods(answer, self.missing), ""):
            return f"{answer.__name__} takes {borrowed} from raft_lab itself: write your own."
        return changes_the_checks(answer, self.base) or not_allowed(answer)

    def _ask_for_a_class(self, given: object) -> str:
        """Explain what `check` expects, when it was given something that is not a subclass of `base`."""
        name = "Mine"
        if isinstance(given, type) and not issubclass(Server, given):  # a class, but not `Server` or one of its bases
            name = given.__name__
        wanted = self.missing[0]
        method = getattr(Server, wanted, None) or getattr(self.base, wanted)  # `persist` exists only in its `base`
        arguments = ", ".join(inspect.signature(method).parameters)
        return (
            f"Give check() your class. As in the draft, it is a class {name}(….base) with a method "
            f"{wanted}({arguments})."
        )

    # --- The layers of a check ---
    def _judge(self, answer: type[Server], seed: int) -> Verdict:
        """Go through the layers, until one of them finds a mistake."""
        refuse_impure(answer)
        small = self.compared(answer)
        if small and not small.is_habit:
            return self._explained(answer, seed, small)
        situations = [drawn.situation for drawn in self._drawn(answer, seed)]
        larger = compare_in(situations, answer).difference
        if larger and not larger.is_habit:
            return self._explained(answer, seed, larger)
        if not is_brief() and self._known_to_pass(answer, seed) is None:
            if (failure := self._failure_in_short_runs(answer)) is not None:
                return failure
            if (failure := self._failure_in_random_runs(answer, seed)) is not None:
                return failure
        return self._passed(situations, f"many short runs and {self.walks} random ones", habit=small or larger)

    def _drawn(self, answer: type[Server], seed: int) -> list[Drawn]:
        """Return the situations that are drawn for an answer.

        Every seed also gets those of the students' seed, 0. So what fails there in a notebook fails in the grader, too.
        """
        kinds, taught = tuple(self.kinds), frozenset(self.taught)
        subject = subject_of(self.missing, taught)
        if not kinds:
            return []
        if needs_own_runs(answer):  # keep their order, because a wrong step spoils the states after it
            runs = [] if is_brief() else planned_runs(answer, taught, subject, seed=0)  # more would take too long
            drawn = [one for run in runs for one in possible_in(run, kinds)]
        else:
            drawn = [one for number in sorted({0, seed}) for one in drawn_situations(kinds, taught, subject, number)]
        return [one for one in drawn if self._is_fair(one.situation)]

    def _is_fair(self, situation: Situation) -> bool:
        """Return whether the task has told students enough for a situation, if they know its topics."""
        return True

    def _explained(self, answer: type[Server], seed: int, difference: Difference) -> Verdict:
        """Return the verdict on an answer that breaks a rule. Look for a run that shows why the rule exists."""
        if is_brief():
            return self._failed(Mistake(SITUATIONS, difference.tried, difference))
        if difference.about == "error":  # a search would only stop at the same error
            shown = difference if difference.failure_kind else self._easiest_to_read(answer, difference)
            return self._failed(Mistake(SITUATIONS, difference.tried, shown if shown.about == "error" else difference))
        try:
            counterexample, _ = self._shortest_run(answer, has_failed=True)
            missed_goal = None if counterexample else self._missed_goal(answer)
        except HandlerError as error:
            return Verdict(False, str(error), layer=SITUATIONS, states=difference.tried, failure_kind=error.kind)
        except (TypeError, AttributeError):  # the answer has stored something that no run can go on with
            return self._failed(Mistake(SITUATIONS, difference.tried, difference))
        if counterexample is None or self._departure_in(counterexample) is None:  # otherwise, the run's step is shown
            difference = self._easiest_to_read(answer, difference)
        if not (counterexample or missed_goal or difference.about in ("error", "purity") or needs_own_runs(answer)):
            difference = one_for_a_lab(difference, answer, self._drawn(answer, seed))
            counterexample = harm_after_a_mistake(answer, self._drawn(answer, seed), self.invariants)
        return self._failed(Mistake(SITUATIONS, difference.tried, difference, counterexample, missed_goal))

    def _easiest_to_read(self, answer: type[Server], found: Difference) -> Difference:
        """Return the difference to show. This check tries the small situations first, so `found` will do."""
        return found

    def _failure_in_short_runs(self, answer: type[Server]) -> Verdict | None:
        """Explore, and try the goals. Return the verdict if something goes wrong."""
        try:
            counterexample, states = self.shortest_run(answer)
            missed_goal = None if counterexample else self._missed_goal(answer)
        except HandlerError as error:
            return Verdict(False, str(error), layer=EXPLORATION, failure_kind=error.kind)
        if counterexample or missed_goal:
            return self._failed(Mistake(EXPLORATION, states, None, counterexample, missed_goal))
        return None

    def _failure_in_random_runs(self, answer: type[Server], seed: int) -> Verdict | None:
        """Make the random runs. Return the verdict if something goes wrong."""
        try:
            counterexample, actions = self.random_run(answer, seed)
        except HandlerError as error:
            return Verdict(False, str(error), layer=WALKS, failure_kind=error.kind)
        return self._failed(Mistake(WALKS, actions, counterexample=counterexample)) if counterexample else None

    def _known_to_pass(self, answer: type[Server], seed: int) -> Looked | None:
        """Return how much the searches would try, if the answer is known to pass them; otherwise None.

        In the grader, an answer is a proxy for a class in another process. Such a proxy has `does_as_raft`, which
        compares the class with Raft in all steps of the searches at once. That is much quicker.
        """
        does_as_raft = of_proxy(answer, "does_as_raft")
        return does_as_raft(self, seed) if does_as_raft else None

    def compared(self, answer: type[Server]) -> Difference | None:
        """Return the smallest situation in which `answer` does not do what the rule says, or None."""
        topics = self._topics_for(answer)
        return differences(answer, self.kinds, only=lambda one: topics_of(one) <= topics and self._is_fair(one))

    def _topics_for(self, answer: type[Server]) -> frozenset[Topic]:
        """Return the topics that have been taught, and those that the answer handles of its own accord."""
        return self.taught | topics_attempted(names_used_by(answer))

    def shortest_run(self, answer: type[Server]) -> tuple[Counterexample | None, int]:
        """Explore from all `stages` with the servers `answer`.

        Returns:
            The shortest run that breaks an invariant, preferably one of Figure 3, or None; and the number of states.

        Raises:
            HandlerError: if the answer's code fails.
        """
        return self._shortest_run(answer, has_failed=False)

    def _shortest_run(self, answer: type[Server], has_failed: bool) -> tuple[Counterexample | None, int]:
        states = 0
        counterexample = None

        def starts() -> Iterator[tuple[Cluster, Bounds]]:
            for begin, bounds in self.stages:
                cluster = begin(answer)
                if has_failed:  # then no verdict depends on how thoroughly the variant is examined
                    share_verdict(answer, cluster.world.behaviour)
                yield cluster, bounds

        reports = explore_from(starts(), invariants=self.invariants)  # it stops at the first counterexample
        for report, (begin, bounds) in zip(reports, self.stages, strict=False):
            if report.failure:
                raise HandlerError(report.failure, kind=report.failure_kind)
            states += report.states
            if report.counterexample is not None:
                counterexample = retold(preferring_safety(report.counterexample, report.bounds), answer, begin, bounds)
        return counterexample, states

    def random_run(self, answer: type[Server], seed: int) -> tuple[Counterexample | None, int]:
        """Make `walks` random runs with the servers `answer`. Each `seed` chooses other runs.

        Returns:
            A run that breaks something, shortened, or None; and the number of actions that were tried.
        """
        seeds = range(seed * self.walks, (seed + 1) * self.walks)
        invariants = self.invariants
        if invariants:
            invariants = (*invariants, *_ALWAYS_CHECKED)
        mix = restricted(self.mix, self.taught) if self.mix else None
        plan = Plan(answer, self.actions, mix, None if invariants is None else frozenset(invariants))
        report = random_runs(plan, seeds, max_findings=1)
        if report.interrupted:  # the runs that were made so far prove too little
            raise KeyboardInterrupt
        if not report.findings:
            return None, report.actions
        return retold_random_run(report.findings[0], plan), report.actions

    def _missed_goal(self, answer: type[Server]) -> Goal | None:
        """Return what the cluster never achieves, or None."""
        return next((goal for goal in (_ELECTION, *self.goals) if not goal.is_reached_by(answer)), None)

    def looked_for(self, server: type[Server], seed: int) -> Looked:
        """Make all runs of a check with a `server` that should be right, and return how much was tried.

        The grader does this once for each `seed`, to record what Raft does in these runs.

        Raises:
            HandlerError: if a run breaks something, or a goal is missed.
        """
        shortest, states = self.shortest_run(server)
        missed_goal = self._missed_goal(server)
        random, actions = self.random_run(server, seed)
        if mistake := shortest or (missed_goal and missed_goal.otherwise) or random:
            raise HandlerError(f"{server.__name__} is not right: {mistake}")
        return Looked(states, actions)

    # --- The verdict ---
    def _passed(self, situations: Sequence[Situation], runs: str = "", habit: Difference | None = None) -> Verdict:
        """Return the verdict on a safe answer, which was tried in these situations, and in the `runs` if any."""
        tried = ", plus ".join(part for part in (extent_in_words(situations), runs) if part)
        return Verdict(
            True,
            self.praise + ("safety needs." if habit else f"{self.source} says."),
            looked=evidence(tried),
            points=self.points,
            remark=f"{habit.situation} {habit.what_the_code_does()}\n{habit.rule}" if habit else "",
        )

    def _failed(self, mistake: Mistake) -> Verdict:
        difference, counterexample = mistake.difference, mistake.counterexample
        if difference and difference.about == "error" and not (counterexample or mistake.missed_goal):
            return on_an_error(Verdict(False, difference._error, layer=mistake.layer, states=mistake.tried), difference)
        summary = harm = rule = ""
        if counterexample is not None:
            summary = f"With your handler, {mistake_in_run(counterexample)}"
            harm = harm_of(counterexample.violation)
            difference = self._difference_beside(counterexample, smallest=difference)
        elif mistake.missed_goal:
            summary = f"With your handler, {mistake.missed_goal.otherwise}."
            rule = mistake.missed_goal.rule
        elif difference and difference.about == "purity":
            summary = "Your code cannot be checked."
        elif difference:
            summary = difference.what_the_code_does()
        if difference and not harm:
            harm = harm_of_step(difference.about)
        verdict = Verdict(False, summary, difference, counterexample, layer=mistake.layer, states=mistake.tried)
        is_plain_without_logs = counterexample is not None and not needs_logs(counterexample.violation)
        if mistake.missed_goal:
            verdict = replace(verdict, _make_run=mistake.missed_goal._run_of)
        return replace(verdict, harm=harm, rule=rule, show=() if is_plain_without_logs else self.show)

    def _run_for(self, verdict: Verdict, answer: type[Server]) -> Cluster | None:
        """See `RunsInACluster`."""
        difference = verdict.difference
        if verdict.counterexample:
            cluster = verdict.counterexample.cluster()
            number = difference.step_number if difference else None
            return note(cluster, wrong_step=number or finding_of(cluster).wrong_step)
        if verdict._make_run:
            return verdict._make_run(answer)
        if verdict.passed:
            return run_at_work(answer, self._drawn(answer, seed=0))
        if not (difference and difference.step):
            return None
        drawn = self._drawn(answer, seed=0)
        case = run_of_case(difference.step, switched(answer, on=difference.rules_on), drawn)
        if case is None and difference.about == "error":  # a lab refuses some events, such as a needless snapshot
            cases = (run_of_case(one.situation, answer, [one]) for one in drawn[:_OTHER_CASES])
            case = next((other for other in cases if other and finding_of(other).failing), None)
        return case and note(case, wrong_step=case.now.id or None)

    _server_like = staticmethod(server_like)

    def _difference_beside(self, counterexample: Counterexample, smallest: Difference | None) -> Difference | None:
        """Return the difference to show with a run: its first step that breaks the rule, or else the smallest case."""
        in_the_run = self._departure_in(counterexample)
        if in_the_run is not None or smallest is None:
            return in_the_run
        return replace(smallest, situation=situation_prefix(None) + smallest.situation)

    def _departure_in(self, counterexample: Counterexample) -> Difference | None:
        """Return the difference in the first step of a run that breaks the rule, or None."""
        for number, step in enumerate(counterexample.cluster().history):
            difference = departure(step) if isinstance(step.action, Deliver | OnServer) else None
            if difference is not None and difference.kind in self.kinds and not difference.is_habit:
                situation = situation_prefix(number) + difference.situation
                return replace(difference, situation=situation, step_number=number)
        return None
