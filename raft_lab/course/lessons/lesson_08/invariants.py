"""Check an invariant that a student wrote. It must hold in every run of Raft, and fail where a rule is missing."""

import functools
from collections.abc import Callable
from itertools import combinations

from raft_lab import Bounds, Cluster, Counterexample, RaftLabError, RequestVote, Server, explore, with_rules, without
from raft_lab.check.fuzz.mixes import Mix
from raft_lab.check.fuzz.random_run import RandomRun
from raft_lab.check.fuzz.short_search import explore_from
from raft_lab.course.exercises.allowed import not_allowed
from raft_lab.course.exercises.checking import checks_an_answer
from raft_lab.course.exercises.exercise import Opening, StartingPoint
from raft_lab.course.exercises.function import is_truth_value
from raft_lab.course.exercises.verdict import EXPLORATION, Verdict
from raft_lab.course.lessons.lesson_02 import figure_8
from raft_lab.sim import Action, Violation, World, scenarios
from raft_lab.sim.scenarios import Director

Predicate = Callable[[World], bool]


def _two_candidates(server: type[Server]) -> Cluster:
    """S1 and S3 are candidates of one term, S2 has answered both, and a client sends a command to each."""
    cluster = Cluster(3, server=server)
    cluster.timeout("S1")
    cluster.timeout("S3")
    for candidate in ("S1", "S3"):
        Director(cluster).ask(candidate, "S2", "RequestVote").attempt("propose", f"set x {candidate}", candidate)
    return Director(cluster).lose_all(lambda m: isinstance(m, RequestVote)).cluster


def _committed_without_s2(server: type[Server]) -> Cluster:
    """S1 and S3 have committed three entries, S2 stores different ones. S1's next heartbeat is on its way to S2."""
    cluster = scenarios.log_conflict_start()
    Director(cluster).ask("S1", "S3", "AppendEntries", times=3).lose_all()
    cluster.heartbeat("S1")
    Director(cluster).lose_to("S3")
    cluster.swap(with_rules(server, "one entry a message"))
    return cluster


_led_by_three = functools.partial(scenarios.led, 3)
RAFT: tuple[StartingPoint, ...] = (
    (_led_by_three, Bounds(term=2, commands=1, crashes=1, states=1_500)),
    (figure_8, Bounds(term=5, states=1_500)),
    (scenarios.log_conflict_start, Bounds(term=4, states=500)),
    (_two_candidates, Bounds(term=1, commands=1, states=500)),
)
"""Starting points from which Raft is explored with all its rules."""
BROKEN: tuple[tuple[str, Opening, Bounds], ...] = (
    ("current-term commit", figure_8, Bounds(term=5, states=9_000)),
    ("election restriction", scenarios.committed_without_s3, Bounds(term=2, states=1_000)),
    ("log consistency check", scenarios.log_conflict_start, Bounds(term=4, heartbeats=1, states=1_000)),
    ("log consistency check", _committed_without_s2, Bounds(term=4, states=500)),
    ("step down on a higher term", _led_by_three, Bounds(term=2, commands=1, states=6_000)),
    ("one vote per term", _two_candidates, Bounds(term=1, states=5_000)),
)
"""Rules, each with a starting point from which Raft without this rule soon does harm."""


class InvariantExercise:
    """Write State Machine Safety as a predicate over a world. Each missing rule that it notices earns some points."""

    points = 3.0
    praise = "Your invariant holds for Raft, and fails"

    @checks_an_answer
    def check(self, answer: Predicate, *, seed: int = 0) -> Verdict:
        """Return whether the predicate holds in all states of Raft, and fails where a rule is missing."""
        if not callable(answer) or isinstance(answer, type):
            return Verdict(False, "Give check() your function, agree(world), which returns True or False.")
        if refusal := not_allowed(answer):
            return Verdict(False, refusal)
        says = getattr(answer, "says", None)
        if says is not None and says((expected := _expected(seed))[0]):
            return self._passed(expected[1])
        try:
            refuted, seen = _legal_run_that_refutes(answer, seed)
            if refuted is not None:
                return Verdict(False, _TOO_MUCH, None, refuted, layer=EXPLORATION, states=seen)
            missed = [one[0] for one in BROKEN if not _notices(answer, *one)]
        except RaftLabError as error:
            told = error.__cause__ if isinstance(error.__cause__, RaftLabError) else error
            return Verdict(False, f"Your invariant fails: {told}")
        if not missed:
            return self._passed(seen)
        points = round(self.points * (len(BROKEN) - len(missed)) / len(BROKEN), 2)
        said = _TOO_LITTLE.format(missed[0])
        return Verdict(False, said, looked=_looked(seen), points=points, layer=EXPLORATION, states=seen)

    def _passed(self, seen: int) -> Verdict:
        said = "Your invariant holds for Raft, and fails wherever a rule of Raft is missing."
        return Verdict(True, said, looked=_looked(seen), points=self.points)


def _looked(seen: int) -> str:
    return f"The check tried {seen:,} states of Raft, and {len(BROKEN)} situations in which a rule is missing."


RUNS, STEPS = 4, 150  # the number of random runs of Raft, and of actions in each
_PLAIN_RUNS = Mix("invariant", sizes=(3, 5))  # without snapshots and changes of members
_REFUTED = Violation("Your invariant", "This run follows all rules of Raft.")
_TOO_MUCH = "Your invariant fails in a correct run of Raft, so it asks for more than Raft promises."
_TOO_LITTLE = 'Servers without the rule "{}" commit different entries at one index, but your invariant still holds.'


def _breaks(answer: Predicate) -> Predicate:
    def broken(world: World) -> bool:
        try:
            said = answer(world)
        except RaftLabError:
            raise
        except Exception as error:
            raise RaftLabError(f"{type(error).__name__}: {error}") from error
        if not is_truth_value(said):
            raise RaftLabError(f"it returned {said!r:.60} instead of True or False.")
        return not said

    return broken


def _legal_run_that_refutes(answer: Predicate, seed: int) -> tuple[Counterexample | None, int]:
    """Return a run of Raft in which the predicate fails, the shortest if possible, and how many states were checked."""
    breaks = _breaks(answer)
    reports = [*explore_from(((begin(Server), bounds) for begin, bounds in RAFT), until=breaks)]
    seen = sum(report.states for report in reports)
    if run := reports[-1].found:
        return Counterexample(run.start, run.actions, _REFUTED, True, run.origin), seen
    for number in range(RUNS):
        random_run = RandomRun(f"{seed}/{number}", mix=_PLAIN_RUNS)
        actions: list[Action] = []
        for _, action, done in random_run.steps(STEPS):
            actions.append(action)
            seen += 1
            if breaks(done.world):
                return Counterexample(random_run.start, tuple(actions), _REFUTED, False), seen
    return None, seen


def _notices(answer: Predicate, rule: str, begin: Opening, bounds: Bounds) -> bool:
    """Return whether the predicate fails in a run without this rule."""
    return explore(begin(without(Server, rule)), bounds=bounds, invariants=(), until=_breaks(answer)).found is not None


# --- For a whole class ---
@functools.lru_cache(maxsize=2)
def _expected(seed: int) -> tuple[list[tuple[tuple[World], bool]], int]:
    """Return every call of a correct predicate with its result, and how many states are checked.

    Which worlds are checked depends only on these answers. So a predicate that gives the same ones is right, too.
    """
    calls: list[tuple[tuple[World], bool]] = []

    def right(world: World) -> bool:
        pairs = combinations(world.servers.values(), 2)
        agree = all(a.log.same_prefix(b.log, min(a.commit_index, b.commit_index)) for a, b in pairs)
        calls.append(((world,), agree))
        return agree

    refuted, seen = _legal_run_that_refutes(right, seed)
    if refuted is not None or not all(_notices(right, *one) for one in BROKEN):
        raise RuntimeError("State Machine Safety is not what this exercise asks for")
    return calls, seen
