"""Plan random runs, play them, and report what they found."""

from collections import Counter
from collections.abc import Collection, Generator, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import BrokenExecutor, Executor
from dataclasses import field, replace
from functools import partial
from pickle import PicklingError
from typing import Any, cast

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.check.counterexample import Counterexample
from raft_lab.check.fuzz.coverage import behaviour
from raft_lab.check.fuzz.liveness import ANSWERS, GOALS, PROGRESS as PROGRESS, Recovery, healing
from raft_lab.check.fuzz.mixes import LEASES, LEASES_AND_CHANGES, MIXES, SWARM, Mix
from raft_lab.check.fuzz.random_run import RandomRun
from raft_lab.check.fuzz.short_search import ShortSearches, searched, shorter
from raft_lab.check.fuzz.shrink import BUDGET, shrink
from raft_lab.check.fuzz.stepper import LINEARIZABILITY, NO_HANDLER_FAILS
from raft_lab.compare.differences import Difference, single_step_difference
from raft_lab.compare.purity import impurity
from raft_lab.raft import Server, base
from raft_lab.sim import Action, Violation
from raft_lab.sim.external import is_program
from raft_lab.sim.invariants import INVARIANTS, Invariant
from raft_lab.sim.schedule import draw
from raft_lab.sim.violations import known_names

TASK = 10  # how many runs to hand to an executor at a time
PROGRESS_REPLAYS = 100  # how many candidates to replay for a run without progress: each may take thousands of steps
PROGRAM_REPLAYS = 400  # the same for programs, whose processes must start again for each
AHEAD = 10_000  # how many runs to hand out at once, since someone may ask for billions and interrupt them


class Plan(Value):
    """The settings that all runs of a campaign share."""

    server: type[Server]
    actions: int  # how many actions a run has before it is healed
    mix: Mix | None  # the family of runs; if None, each seed chooses one
    invariants: frozenset[str] | None  # names of the invariants that count; all of them if None
    own: tuple[Invariant, ...] = ()  # the user's own invariants, for workers

    @property
    def is_program(self) -> bool:
        """Whether the servers are processes. Their states cannot be made up, and searches are too slow for them."""
        return is_program(self.server)

    def mix_of(self, seed: int) -> Mix:
        """Return the family to which the run of this seed belongs."""
        if self.is_program and not self.mix:
            from raft_lab.programs.levels import supported

            levels = supported(cast(Any, self.server))
            return levels[seed % len(levels)].mix
        return self.mix or {0: LEASES, 1: LEASES_AND_CHANGES}.get(draw(seed, "mix") % 8, SWARM)

    def counts(self, broken: Iterable[Violation]) -> list[Violation]:
        """Return the violations of invariants that count."""
        return [v for v in broken if self.invariants is None or v.invariant in self.invariants]

    def code(self, seed: int) -> str:
        """Return Python code that repeats the run of this seed."""
        rest = "" if self.mix is None else f", mix={self.mix.name!r}"
        rest += "" if self.invariants is None else f", invariants={sorted(self.invariants)!r}"
        return f"fuzz({server_code(self.server)}, seeds=[{seed}], actions={self.actions}{rest})"


class RunResult(Value):
    """The result of one run."""

    seed: int
    actions: int  # how many actions it had, including those that heal servers and check for progress
    seen: Mapping[str, int]
    found: Counterexample | None = None  # the whole run, if it goes wrong

    @property
    def violation(self) -> Violation | None:
        """What the run has broken, or None."""
        return None if self.found is None else self.found.violation


class Finding(Value):
    """A run that goes wrong. Only the shortest one for each invariant has a `counterexample`, made even smaller."""

    seed: int
    violation: Violation
    actions: int
    code: str
    counterexample: Counterexample | None = field(default=None, compare=False)

    def lab(self, **options: Any) -> Any:
        """Show the small run in a lab, ready to play from its beginning. If there is none, raise a `RaftLabError`."""
        if self.counterexample is None:
            raise RaftLabError(f"only the shortest finding of each kind has a small run; to repeat this: {self.code}")
        return self.counterexample.lab(**options)

    def __str__(self) -> str:
        small = f", but {len(self.counterexample.actions)} would do" if self.counterexample is not None else ""
        took = f"It took {self.actions:,} action{'s' * (self.actions != 1)}{small}."
        return f"seed {self.seed}: {self.violation} {took} To repeat: {self.code}"


class FuzzReport(Value):
    """The result of a campaign. It never says "verified".

    Attributes:
        runs: how many runs there were.
        actions: how many actions they had in total.
        seen: what happened, and how often.
        missing: what should have happened in such runs but never did.
        findings: the runs that went wrong, in the order of their seeds.
        interrupted: whether the campaign was interrupted, so that the report covers only the runs so far.
        stopped: whether it ended early because enough runs had gone wrong.
        failure: why no run was made, or ''. For example, the class may do something else when a run is repeated.
        difference: the smallest situation in which the class does something else than Raft, or None.
        search: what the short searches before the random runs found, or None if there were none.
    """

    runs: int
    actions: int
    seen: Mapping[str, int]
    missing: tuple[str, ...]
    findings: tuple[Finding, ...] = ()
    interrupted: bool = False
    stopped: bool = False
    failure: str = ""
    difference: Difference | None = None
    search: ShortSearches | None = None

    @property
    def is_wrong(self) -> bool:
        """Whether any check found a mistake. If the campaign was `interrupted`, False only means "none so far"."""
        return bool(self.findings or self.failure or self.difference) or self.counterexample is not None

    @property
    def counterexample(self) -> Counterexample | None:
        """The shortest run that goes wrong, or None."""
        found = [self.search.counterexample if self.search is not None else None]
        found += [finding.counterexample for finding in self.findings]
        return min((run for run in found if run is not None), key=lambda run: len(run.actions), default=None)

    def __str__(self) -> str:
        """Say what is wrong: in a single step, in the shortest run, and in each run that went wrong."""
        return "\n".join([*self.mistake(), *map(str, self.findings), self.summary()])

    def mistake(self) -> list[str]:
        """Say what is wrong: in a single step, and in the shortest run.

        Returns:
            A paragraph about the `difference`, and one about the `counterexample`, if the report has them.

        Example:
            >>> fuzz(Server, seeds=3, progress=False).mistake()
            []
        """
        paragraphs = []
        if self.difference:
            single_step = self.difference.in_a_report()
            if not self.findings and self.counterexample is None and not self.interrupted:
                single_step += "\nNo run has shown any harm, but unless you chose this on purpose, it is a mistake."
            paragraphs.append(single_step)
        if self.counterexample is not None:
            paragraphs.append(str(self.counterexample))
        return paragraphs

    def summary(self) -> str:
        """Say how much was tried, how many runs went wrong, and what happened in them."""
        if self.failure:
            return f"{self.failure}."
        lines = [str(self.search)] if self.search is not None else []
        lines.append(self._outcome())
        if self.seen:
            events = ", ".join(f"{what} ({count:,})" for what, count in self.seen.items())
            lines.append(f"Events: {events}.")
        if self.missing:
            lines.append(f"Never happened, and therefore not tested: {', '.join(self.missing)}.")
        return "\n".join(lines)

    def _outcome(self) -> str:
        """Say how many runs were made, and how many went wrong. An interrupted campaign never gives the all-clear."""
        runs = "1 run" if self.runs == 1 else f"{self.runs:,} runs"
        tried = f"{runs}, {self.actions:,} actions"
        if self.interrupted:
            tried += " (interrupted)"
        elif self.stopped:
            tried += " (stopped early)"
        if self.findings:
            return f"{tried}: {len(self.findings)} went wrong."
        if self.interrupted:
            return f"{tried}: there is no verdict, because the campaign did not finish."
        return f"{tried}: no run broke an invariant."

    __repr__ = __str__


def fuzz(
    server: type[Server] = Server,
    seeds: int | Iterable[int] = 100,
    actions: int = 400,
    *,
    mix: Mix | str | None = None,
    invariants: Collection[str] | None = None,
    findings: int = 5,
    executor: Executor | None = None,
    progress: bool = True,
) -> FuzzReport:
    """Make random runs, and report those that go wrong.

    Args:
        server: the class of the servers: `Server` or a subclass.
        seeds: the seeds of the runs, or how many runs: 100 means the seeds 0 to 99. If you give a number, and neither a
            mix nor invariants, your own class is first compared with Raft in single steps, and explored briefly.
        actions: how many actions each run has before it is healed.
        mix: the family of runs, or its name from `MIXES`; if None, each seed chooses one.
        invariants: names of the invariants that count; all of them if None. You can also name "Progress",
            "Linearizability" and "No Handler Fails".
        findings: stop when this many runs have gone wrong.
        executor: where to make the runs; if None, in this process. More workers only make it faster.
        progress: whether to show a progress bar, and to print a wrong single step before the runs begin.

    The report is the same on every machine and with any executor. If you interrupt the runs (Ctrl-C, or the notebook's
    stop button), it covers those made so far, and `interrupted` is True. An argument that makes no sense raises a
    `ValueError`. If the executor's workers cannot import `server`, you get a `RaftLabError`.
    """
    from tqdm.auto import tqdm

    tqdm.monitor_interval = 0  # it would need a thread, which a browser tab does not have
    own = tuple(invariant for invariant in INVARIANTS if invariant.scope == "world")
    _check_arguments(server, actions, findings, executor)
    others = (*GOALS, LINEARIZABILITY, NO_HANDLER_FAILS)
    plan = Plan(
        server, actions, _mix(mix, server), None if invariants is None else known_names(invariants, *others), own
    )
    numbers = _numbers(seeds)
    if not plan.is_program and (why := impurity(server)):
        return FuzzReport(0, 0, {}, (), failure=why)
    difference = search = None
    is_own_class = base(server) is not Server and not plan.is_program
    if isinstance(seeds, int) and mix is None and invariants is None and is_own_class:
        try:
            difference = single_step_difference(server)
            if difference and progress:
                tqdm.write(difference.in_a_report())
            search = searched(server)
        except KeyboardInterrupt:
            return FuzzReport(0, 0, {}, (), interrupted=True, difference=difference)
    results = (play(plan, seed) for seed in numbers) if executor is None else _there(plan, numbers, executor)
    done: list[RunResult] = []
    failed = 0
    interrupted = False
    with tqdm(total=len(numbers), unit="run", disable=not progress, leave=False) as bar:
        try:
            for result in results:
                done.append(result)
                bar.update()
                if result.found is not None:
                    failed += 1
                    bar.set_postfix_str(f"{failed} went wrong")
                    if failed == findings:
                        break
        except KeyboardInterrupt:
            interrupted = True
        finally:
            results.close()
    stopped = len(done) < len(numbers) and not interrupted
    return replace(_report(plan, done, interrupted), stopped=stopped, search=search, difference=difference)


def play(plan: Plan, seed: int) -> RunResult:
    """Make the run of this seed and return its result. A worker may not know the user's own invariants yet."""
    INVARIANTS.extend(own for own in plan.own if own.name not in {known.name for known in INVARIANTS})
    mix = plan.mix_of(seed)
    run, taken, wrong = RandomRun(seed, plan.server, mix), [], []
    seen: Counter[str] = Counter()
    for action in _course(run, plan.actions):
        before = run.world
        taken.append(action)
        done, broken = run.stepper.check(action)
        wrong = plan.counts(broken)
        if done is None or wrong:
            break
        run.note_answers(done)
        seen.update(behaviour(before, action, done))
    else:
        recovery = Recovery(run.stepper, mix.goal)
        taken += recovery.actions
        asks_clients = mix.goal == ANSWERS or not plan.is_program  # earlier levels do not ask for answers
        last = recovery.violation or (run.stepper.check_clients() if asks_clients else None)
        wrong = plan.counts([last] if last else [])
    found = Counterexample(run.start, tuple(taken), wrong[0], False, timing=run.settings.timing) if wrong else None
    return RunResult(seed, len(taken), seen, found)


def counterexample(plan: Plan, seed: int) -> Counterexample | None:
    """Return the run of this seed, unshortened, or None if nothing goes wrong in it."""
    return play(plan, seed).found


def server_code(server: type[Server]) -> str:
    """Return the Python expression for `server`."""
    name: str = base(server).__name__
    if base(server) is not server:
        for call, rules in (("without", server.rules_off), ("with_rules", server.rules_on)):
            if rules:
                name = f"{call}({', '.join([name, *map(repr, rules)])})"
    return name


def _course(run: RandomRun, actions: int) -> Iterator[Action]:
    """Yield the random actions, then those that heal part of the cluster."""
    while run.number < actions:
        yield run.next_action()
    yield from healing(run.world, run.key)


# --- Many runs ---
def _there(plan: Plan, seeds: Sequence[int], executor: Executor) -> Generator[RunResult, None, None]:
    """Yield the results in the order of the seeds, whichever worker finishes first."""
    try:
        for first in range(0, len(seeds), AHEAD):
            yield from executor.map(partial(play, plan), seeds[first : first + AHEAD], chunksize=TASK)
    except (PicklingError, AttributeError, BrokenExecutor) as error:
        raise RaftLabError(
            f"the executor's workers cannot run {plan.server.__name__} ({error}): define it in a module that they can "
            "import, not in a cell or a function, or do without an executor"
        ) from error


def _report(plan: Plan, done: list[RunResult], interrupted: bool) -> FuzzReport:
    seen: Counter[str] = Counter()
    for result in done:
        seen.update(result.seen)
    mixes = dict.fromkeys(plan.mix_of(result.seed) for result in done)
    missing = dict.fromkeys(what for mix in mixes for what in mix.must if not seen[what])
    wrong = [(result.seed, result.found) for result in done if result.found is not None]
    found: list[Finding] = []
    for seed, run in wrong:
        small, broken = None, run.violation
        alike = [other for _, other in wrong if other.violation.invariant == broken.invariant]
        if run is min(alike, key=lambda other: len(other.actions)) and not interrupted:
            small = _shortened(plan, run)
        found.append(Finding(seed, broken, len(run.actions), plan.code(seed), small))
    actions = sum(result.actions for result in done)
    return FuzzReport(len(done), actions, dict(sorted(seen.items())), tuple(missing), tuple(found), interrupted)


def _shortened(plan: Plan, run: Counterexample) -> Counterexample:
    is_slow, alone = run.violation.invariant in GOALS, plan.invariants is not None
    if not plan.is_program:
        return shorter(shrink(run, replays=PROGRESS_REPLAYS if is_slow else BUDGET, alone=alone))
    from raft_lab.programs.process import HANGS

    if HANGS in run.violation.reason:  # each candidate would keep us waiting
        return run
    return shrink(run, replays=PROGRESS_REPLAYS if is_slow else PROGRAM_REPLAYS, alone=alone)


# --- Arguments ---
def _check_arguments(server: Any, actions: Any, findings: Any, executor: Any) -> None:
    if not (isinstance(server, type) and issubclass(server, Server)):
        raise ValueError(f"server must be a subclass of Server, not {server!r}")
    if not isinstance(executor, Executor | None):
        raise ValueError(f"executor must be a concurrent.futures.Executor, not {executor!r}")
    for name, number, least in (("actions", actions, 0), ("findings", findings, 1)):
        if not isinstance(number, int) or isinstance(number, bool) or number < least:
            raise ValueError(f"{name} must be a whole number of at least {least}, not {number!r}")


def _mix(mix: Any, server: Any) -> Mix | None:
    if isinstance(mix, Mix | None):
        return mix
    if not isinstance(mix, str):
        raise ValueError(f"mix must be a Mix or the name of one, not {mix!r}")
    from raft_lab.programs.levels import supported

    levels = supported(server) if is_program(server) else ()
    mixes: Mapping[str, Mix] = {level.mix.name: level.mix for level in levels} or MIXES
    if mix not in mixes:
        raise ValueError(f"there is no mix {mix!r}; the mixes are: {', '.join(mixes)}")
    return mixes[mix]


def _numbers(seeds: Any) -> Sequence[int]:
    if type(seeds) is int:
        seeds = range(seeds)
    numbers: Sequence[int] = seeds  # a range may be too long for a tuple
    if not isinstance(seeds, range):
        numbers = tuple(seeds) if isinstance(seeds, Iterable) else (seeds,)
        if any(type(seed) is not int for seed in numbers):
            raise ValueError(f"seeds must be whole numbers, or how many runs to make, not {seeds!r}")
    if not numbers:
        raise ValueError("at least one run is needed")
    return numbers
