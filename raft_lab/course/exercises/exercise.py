"""Exercises in which students write methods of a Raft server, and how their answers are checked.

A check asks four questions. Does the handler use only its state and the message? Does it do what the rule says in every
small situation? Is there a short run, or a longer random one, in which it breaks a property of the paper's Figure 3?
Does the cluster make any progress? All four are asked only about the topics that the lesson has taught (`topics.py`).
"""

import dis
import inspect
import sys
from collections.abc import Callable
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import Any, ClassVar

from raft_lab import Bounds, Cluster, Counterexample, HandlerError, Server, explore, fuzz
from raft_lab.base.authorship import is_ours
from raft_lab.base.values import Value
from raft_lab.check.fuzz.mixes import SWARM, Mix
from raft_lab.check.fuzz.short_search import explore_from
from raft_lab.compare.differences import Difference, departure, differences
from raft_lab.compare.purity import refuse_impure
from raft_lab.compare.situations.small import small_situations
from raft_lab.course.exercises.allowed import not_allowed
from raft_lab.course.exercises.checking import checks_an_answer
from raft_lab.course.exercises.topics import EVERYTHING, Topic, restricted, topics_attempted, topics_of
from raft_lab.course.exercises.verdict import EXPLORATION, SITUATIONS, WALKS, Verdict
from raft_lab.raft.guard.student_code import outside_values, student_code
from raft_lab.sim import World
from raft_lab.sim.actions import Deliver

SAFETY = ("Election Safety", "Log Matching", "Leader Completeness", "State Machine Safety", "Leader Append-Only")
"""The properties that Raft guarantees (Figure 3 of the paper)."""

WALKING = replace(SWARM, name="exercise", options=("one entry a message",), sizes=(3, 3, 3, 4, 5))
"""The mix of random runs. It leaves out optional rules, such as pre-vote, that may call the missing methods."""

Opening = Callable[[type[Server]], Cluster]  # makes a cluster of the answer's servers in a certain situation
StartingPoint = tuple[Opening, Bounds]  # A situation from which to explore, and how far
Looked = tuple[int, int]  # How much a check has tried: states explored, and actions in random runs


def opened_by_raft(begin: Callable[[], Cluster]) -> Opening:
    """Return an opening in which Raft's own servers create the situation, and the answer's servers take over."""

    def opening(server: type[Server]) -> Cluster:
        cluster = begin()
        cluster.swap(server)
        return cluster

    return opening


class Goal(Value):
    """Something that the cluster must achieve when nothing fails."""

    otherwise: str  # what to say if it does not
    begin: Opening  # makes the cluster, which then runs by its clock
    reached: Callable[[World], bool]  # whether a world has reached the goal
    steps: int = 800  # how many steps are enough

    def is_reached_by(self, answer: type[Server]) -> bool:
        cluster = self.begin(answer)
        for _ in range(self.steps // 20):
            if self.reached(cluster.world):
                return True
            cluster.step(20)
        return self.reached(cluster.world)


_ELECTION = Goal(
    "no server ever becomes leader",
    lambda server: Cluster(3, server=server),
    lambda world: any(state.is_leader for state in world.servers.values()),
)


@dataclass(eq=False)
class Exercise:
    """An exercise in which students write the methods that are missing from `base`.

    Attributes:
        missing: the names of these methods. Students are asked for the first one.
        kinds: the events for which all small situations are compared with Raft: names from `KINDS`.
        stages: where to explore from, and how far.
        points: how many points a right answer earns.
        source: where the rule is stated.
        goals: what a cluster must achieve when nothing fails, besides electing a leader.
        base: the class that students subclass; by default, `Server` without the missing methods.
        invariants: the names of the invariants to check; all of them if None.
        taught: the topics that students know besides elections and replication. The small situations and the random
            runs contain no others.
    """

    walks = 20  # the number of random runs
    actions = 150  # how many actions each of them has before its faults are healed
    mix: ClassVar[Mix | None] = WALKING

    missing: tuple[str, ...]
    kinds: tuple[str, ...]
    stages: tuple[StartingPoint, ...]
    points: float = 5.0
    source: str = "Figure 2"
    goals: tuple[Goal, ...] = ()
    base: type[Server] = None  # type: ignore[assignment]
    invariants: tuple[str, ...] | None = None
    taught: frozenset[Topic] = EVERYTHING

    def __post_init__(self) -> None:
        self.base = self.base or _without(self.missing)

    @property
    def praise(self) -> str:
        """A regular expression for the beginning of the sentence that a right answer gets."""
        return f"Your {self.missing[0]} does what "

    @checks_an_answer
    def check(self, answer: type[Server], *, seed: int = 0) -> Verdict:
        """Return whether `answer`, a subclass of `base`, is right, and if not, the evidence.

        Budgets are counted in states and actions, never in seconds, so the verdict is the same on every machine.
        """
        if refusal := self.refusal(answer):
            return Verdict(False, refusal)
        layer, states = SITUATIONS, 0
        try:
            refuse_impure(answer)
            odd = self.compared(answer)
            does_as_raft = getattr(answer, "does_as_raft", None)  # a class that runs in another process has it
            if odd is None and does_as_raft and (looked := does_as_raft(self, seed)):
                return self._passed(looked)  # so no search is needed
            layer, states = (SITUATIONS, odd.tried) if odd else (EXPLORATION, 0)
            broken, explored = self.shortest_run(answer)
            states = states or explored
            stuck = "" if broken else self._stuck(answer)
            if broken is None and odd is None and not stuck:
                layer = WALKS
                broken, states = self.random_run(answer, seed)
        except HandlerError as error:
            return Verdict(False, str(error), layer=layer, states=states)
        found = (self._guilty_step(broken) if broken else None) or odd
        if broken is not None and odd is not None and found is odd:
            found = replace(odd, situation=f"The smallest case: {odd.situation}")
        if broken is not None:
            said = f"With your handler, {broken.violation}"
        elif stuck:
            said = f"With your handler, {stuck}."
        elif found is not None:
            said = f"No short run breaks a property, but your handler is not yet what {self.source} asks for."
        else:
            return self._passed((explored, states))
        return Verdict(False, said, found, broken, layer=layer, states=states)

    def _passed(self, looked: Looked) -> Verdict:
        states, actions = looked
        return Verdict(
            True,
            f"Your {self.missing[0]} does what {self.source} says.",
            looked=f"The check compared it with the rule in {self.compares:,} small situations and some longer runs, "
            f"explored {states:,} states from {len(self.stages)} starting point{'s' * (len(self.stages) > 1)}, "
            f"and made {self.walks} random runs with {actions:,} actions. That is evidence, not proof.",
            points=self.points,
        )

    def looked_for(self, server: type[Server], seed: int) -> Looked:
        """Return how much was tried. If a run breaks something, raise a `HandlerError`."""
        broken, states = self.shortest_run(server)
        stuck = self._stuck(server)
        random, actions = self.random_run(server, seed)
        if broken or stuck or random:
            raise HandlerError(f"{server.__name__} is not right: {broken or stuck or random}")
        return states, actions

    @property
    def compares(self) -> int:
        """Return the number of small situations in which an answer is compared with the rule."""
        return sum(topics_of(situation) <= self.taught for situation in small_situations(*self.kinds))

    def compared(self, answer: type[Server]) -> Difference | None:
        """Return the smallest situation in which `answer` does not do what the rule says, or None."""
        names = getattr(answer, "names_used", None) or student_code(answer).names  # a proxy knows those of its original
        topics = self.taught | topics_attempted(names)
        return differences(answer, self.kinds, only=lambda situation: topics_of(situation) <= topics)

    def refusal(self, answer: Any) -> str:
        """Return why `answer` cannot be checked, or ''."""
        wanted = self.missing[0]
        if not (isinstance(answer, type) and issubclass(answer, self.base)):
            name = answer.__name__ if isinstance(answer, type) and not issubclass(Server, answer) else "Mine"
            arguments = inspect.signature(getattr(Server, wanted, None) or getattr(self.base, wanted)).parameters
            asked = f"{wanted}({', '.join(arguments)})"
            return f"Give check() your class. As in the draft, it is a class {name}(….base) with a method {asked}."
        if type(answer) is not type and not is_ours(type(answer)):
            return f"{answer.__name__} has a metaclass, {type(answer).__name__}: write it as a class without one."
        if getattr(answer, wanted) is getattr(self.base, wanted):
            return f"{answer.__name__} has no {wanted} yet. Please write one."
        if borrowed := _borrowed(answer, self.missing):
            return f"{answer.__name__} takes {borrowed} from raft_lab itself: write your own."
        return not_allowed(answer)

    def shortest_run(self, answer: type[Server]) -> tuple[Counterexample | None, int]:
        """Return the shortest run that breaks an invariant, preferably of Figure 3, and how many states it took."""
        explored, broken = 0, None
        starts = ((begin(answer), bounds) for begin, bounds in self.stages)
        for report in explore_from(starts, invariants=self.invariants):
            explored, broken = explored + report.states, report.counterexample
            if report.failure:
                raise HandlerError(report.failure)
            if broken is not None and broken.violation.invariant not in SAFETY:
                start = Cluster.at(broken.start, origin=broken.origin)
                broken = explore(start, bounds=report.bounds, invariants=SAFETY).counterexample or broken
        return broken, explored

    def random_run(self, answer: type[Server], seed: int) -> tuple[Counterexample | None, int]:
        """Return a random run that breaks something, shortened, and the number of actions tried."""
        seeds = range(seed * self.walks, (seed + 1) * self.walks)
        asked = self.invariants and (*self.invariants, "Progress", "Linearizability", "No Handler Fails")
        mix = restricted(self.mix, self.taught) if self.mix else None
        report = fuzz(answer, seeds, self.actions, mix=mix, invariants=asked, findings=1, progress=False)
        if report.interrupted:  # the runs that were made so far prove too little
            raise KeyboardInterrupt
        return (report.findings[0].counterexample if report.findings else None), report.actions

    def _guilty_step(self, broken: Counterexample) -> Difference | None:
        """Return what is wrong in the first step of the run that does not follow the rule, if there is one."""
        for number, step in enumerate(broken.cluster().history):
            found = departure(step) if isinstance(step.action, Deliver) else None
            if found is not None and found.kind in self.kinds:
                return replace(found, situation=f"Step {number} of the run below: {found.situation}")
        return None

    def _stuck(self, answer: type[Server]) -> str:
        """Return what the cluster never achieves, or ''."""
        return next((goal.otherwise for goal in (_ELECTION, *self.goals) if not goal.is_reached_by(answer)), "")


_ENGINE = [vars(sys.modules[cls.__module__]) for cls in Server.__mro__ if cls is not object]
"""The global names of the modules that make up `Server`."""


def _without(missing: tuple[str, ...]) -> type[Server]:
    """Return a `Server` without the named methods. Raft's own code can still call them."""

    def blank(name: str) -> Callable[..., Any]:
        right = getattr(Server, name)

        def method(self: Server, *arguments: Any) -> Any:
            caller = sys._getframe(1).f_globals
            if any(caller is module for module in _ENGINE):
                return right(self, *arguments)
            raise HandlerError(
                f"{type(self).__name__} calls {name} of raft_lab's own server, but it is part of this exercise: write "
                f"{name} yourself, or do without it"
            )

        return method

    return type("Base", (Server,), {name: blank(name) for name in missing})


def _borrowed(answer: type[Server], missing: tuple[str, ...]) -> str:
    """Return a method that the answer should define but takes from this package, or ''."""
    own = (cls for cls in answer.__mro__ if not is_ours(cls))
    if taken := next((name for cls in own for name in missing if is_ours(vars(cls).get(name))), ""):
        return taken
    for function in student_code(answer).functions:
        used = outside_values(function)
        for one, next_one in pairwise(dis.get_instructions(function)):
            owner = used.get(one.argval) if one.opname == "LOAD_GLOBAL" else None
            if next_one.argval in missing and isinstance(owner, type) and issubclass(Server, owner):
                return f"{owner.__name__}.{next_one.argval}"
    return ""
