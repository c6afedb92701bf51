"""Check the arguments of `fuzz`, and choose between a search for harm, random runs and the levels of a program."""

from collections.abc import Collection, Iterable
from concurrent.futures import Executor
from dataclasses import replace

from raft_lab.base.garbage import seldom_collecting
from raft_lab.base.guesses import guides_arguments
from raft_lab.base.values import FrozenMap
from raft_lab.check.compare.purity import impurity
from raft_lab.check.fuzz.arguments import (
    DEFAULT_ACTIONS,
    DEFAULT_FINDINGS,
    DEFAULT_SEEDS,
    check_executor,
    check_level,
    check_number,
    has_own_runs,
    list_seeds,
    make_plan,
    refuse_level,
)
from raft_lab.check.fuzz.campaign import AHEAD, TASK, random_runs
from raft_lab.check.fuzz.external import FuzzableProgram
from raft_lab.check.fuzz.mixes import USUAL_COMMANDS, Mix
from raft_lab.check.fuzz.report import Finding, FuzzReport
from raft_lab.check.fuzz.variants import is_changed_raft
from raft_lab.check.own_commands import check_commands
from raft_lab.guard.printing import searching
from raft_lab.raft import Server, base

__all__ = ["AHEAD", "TASK", "Finding", "FuzzReport", "fuzz"]

_NO_RUNS = FuzzReport(runs=0, actions=0, seen=FrozenMap(), missing=())


@guides_arguments("fuzz")
@searching()
def fuzz(
    server: type[Server] = Server,
    seeds: int | Iterable[int] = DEFAULT_SEEDS,
    actions: int = DEFAULT_ACTIONS,
    *,
    mix: Mix | str | None = None,
    invariants: Collection[str] | None = None,
    findings: int = DEFAULT_FINDINGS,
    executor: Executor | None = None,
    progress: bool = True,
    level: int | None = None,
    seed: int | None = None,
    size: int | None = None,
) -> FuzzReport:
    """Test a class in runs with many faults, and answer whether it is still safe, and still makes progress.

    A changed Raft first plays directed runs, which lead to where a rule matters, with and without the no-op.
    Some of them try a restart after every step. Random runs follow. Only harm ends this search. If one of Raft's inner
    rules breaks, `fuzz` searches for harm from there. At last, it compares how long the class and Raft need to recover
    from faults.

    If you give a `mix`, `invariants` or a list of seeds, you get just those random runs, and each stops at the first
    invariant that breaks.

    A `program` takes the same test as with `raft-lab fuzz` and the grader: one level after the other, until one fails.
    Then `seeds` is the number of runs per level (50 by default), and `findings` and `executor` have no effect. If you
    give `actions`, `mix`, `invariants` or a list of seeds, you get just those runs instead. Without a `mix`, they
    have the faults of all levels.

    `Paxos` and classes from `with_quorums` are not compared with Raft. Their runs have fixed members and many
    elections, and check only what the class promises.

    Args:
        server: the class of the servers: `Server`, a subclass, or a `program`. If it has an `apply` of its own, the
            clients send its `example_commands`.
        seeds: the random runs' seeds, or how many: 100 means the seeds 0 to 99. After directed runs, the default
            is 32 runs, or 12 for a page. Your own class is also compared with Raft in single steps.
        actions: how many actions each run has before it is healed.
        mix: the kind of runs, such as "plain" or "members"; if None, each seed chooses one. With "lead", they
            are the runs of a search for harm, and negative seeds are its directed runs.
        invariants: names of the invariants that count; all of them if None. You can also name "Progress",
            "Linearizability" and "No Handler Fails".
        findings: stop when this many runs have gone wrong. By default, a search for harm stops at the first harm.
        executor: where to make the random runs; if None, in this process. More workers only make it faster.
        progress: whether to show a progress bar.
        level: for a program, the only level to try, like `--level`.
        seed: for a program, which runs the levels make, like `--seed`; 0 if None.
        size: for a class, how many servers every run starts with; if None, each seed chooses. For `with_quorums`, None
            means `elect + commit - 1`, the most servers among which the two quorums always overlap.

    Returns:
        The report, whose first line is the answer. It is the same on every machine and with any executor.
        If you interrupt the runs (Ctrl-C, or the notebook's stop button), it covers those made so far.

    Raises:
        ValueError: an argument makes no sense, such as an unknown mix or invariant.
        RaftLabError: the executor's workers cannot import `server`.

    Example:
        >>> from raft_lab import Server, fuzz, without
        >>> report = fuzz(without(Server, "durable vote"), progress=False)
        >>> str(report).splitlines()[0]
        'Not safe: one term has two leaders.'
        >>> report = fuzz(Server, seeds=5, actions=100, progress=False)
        >>> report.runs, report.is_wrong
        (5, False)

        To try only one level of your own program::

            print(fuzz(program("./my-raft"), level=2))
    """
    plan = make_plan(server, actions, mix, invariants, size)
    check_number("findings", findings, least=1)
    check_executor(executor)
    numbers = list_seeds(seeds)
    if issubclass(server, FuzzableProgram) and server.try_levels and not has_own_runs(seeds, actions, mix, invariants):
        check_level(level, seed)
        runs = None if seeds is DEFAULT_SEEDS else len(numbers)
        return server.try_levels(level, seed, runs, progress)
    refuse_level(server, level, seed)
    with seldom_collecting():
        if not plan.is_program and (why := impurity(server)):
            return replace(_NO_RUNS, failure=why)

    if plan.mix is None or plan.mix.commands == USUAL_COMMANDS:
        check_commands(server)

    is_open_question = isinstance(seeds, int) and mix is None and invariants is None
    if is_open_question and not plan.is_program and (base(server) is not Server or is_changed_raft(server)):
        from raft_lab.check.fuzz.what_if import what_if  # the lessons' checks need no directed runs

        return what_if(plan, None if seeds is DEFAULT_SEEDS else numbers, findings, executor, progress)
    return random_runs(plan, numbers, findings, executor, progress)
