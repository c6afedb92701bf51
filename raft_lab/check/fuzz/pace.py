"""Measure how soon a class recovers from each trouble, beside Raft. The times are simulated, so they never vary."""

import functools
from collections import Counter
from contextlib import suppress
from statistics import mean

from raft_lab.base.values import Value
from raft_lab.check.compare.baseline import Baseline
from raft_lab.check.directed_runs.continuation import Harmed
from raft_lab.check.directed_runs.harm_trial import HarmTrial
from raft_lab.check.directed_runs.trial import Broken
from raft_lab.check.fuzz.generation.performances import Performance, performances
from raft_lab.check.fuzz.plan import Plan
from raft_lab.check.fuzz.recovery.liveness import PROGRESS, recover
from raft_lab.check.fuzz.replaying import after_trouble
from raft_lab.raft import Outcome, Server
from raft_lab.raft.state import Rejected
from raft_lab.sim import World
from raft_lab.sim.actions import Compact, Propose, Read, Reconfigure, TransferLeadership
from raft_lab.sim.invariants.promised import without_users_invariants
from raft_lab.sim.switches.switching import with_rules
from raft_lab.sim.traits import ServerTraits

SLOWER = 1.4  # from this many times Raft's average on, a class counts as slower
FIRST_TRIES = 3  # with other random timeouts each. They only tell where more tries are worth making.
TRIES = 24
PATIENCE = 1500  # timers and messages for one recovery
_Request = Propose | Read | Reconfigure | TransferLeadership | Compact


class Delay(Value):
    """A trouble after which a class needs longer than Raft until all running servers have applied a new command.

    Attributes:
        trouble: what happens, as a sentence.
        ms: the average time of the class.
        usual_ms: that of Raft.
        tries: how many runs these are the averages of.
    """

    trouble: str
    ms: float
    usual_ms: float
    tries: int


def worst_delay(plan: Plan) -> Delay | None:
    """Return the trouble that slows the class down the most, or None if it is nowhere clearly slower than Raft."""
    directed_runs = performances(plan.server, plan.size)  # type: ignore[arg-type]  # classes are hashable
    raft = _unchanged(plan.server)
    troubles = [
        directed_run for directed_run in directed_runs if directed_run.is_trouble and directed_run.server is plan.server
    ]
    suspects = [directed_run for directed_run in troubles if _delay(directed_run, raft, FIRST_TRIES)]
    delays = [delay for directed_run in suspects if (delay := _delay(directed_run, raft, TRIES))]
    return max(delays, key=lambda delay: delay.ms / delay.usual_ms, default=None)


@without_users_invariants()
def _delay(directed_run: Performance, raft: type[Server], tries: int) -> Delay | None:
    usual_run = directed_run._replace(server=raft)
    # mypy takes a tuple with a class in it for unhashable.
    ms, usual_ms = _average_ms(directed_run, tries), _average_ms(usual_run, tries)  # type: ignore[arg-type]
    if ms is None or not usual_ms or ms < SLOWER * usual_ms:
        return None
    if not _accepted_requests(usual_run) <= _accepted_requests(directed_run):  # then the trouble has not happened
        return None
    return Delay(directed_run.play.__doc__ or "", ms, usual_ms, tries)


def _accepted_requests(directed_run: Performance) -> Counter[tuple[type, str]]:
    """Count the requests of each kind that each server has neither refused nor ignored."""
    _, run = _played(directed_run)
    return Counter(
        (type(step.action), step.action.actor)
        for step in run.steps
        if isinstance(step.action, _Request)
        and step.outcome != Outcome(step.old)
        and not any(isinstance(answer, Rejected) for answer in step.outcome.answers)
    )


def _played(directed_run: Performance) -> tuple[World, HarmTrial]:
    """Return the world in which a directed run begins, and the run at its end."""
    run = HarmTrial(directed_run.server, directed_run.size, Baseline.of(directed_run.server))
    start = run.world
    with suppress(Harmed, Broken):  # the directed run itself has reported that
        directed_run.play(run)
    return start, run


def _unchanged(server: type[Server]) -> type[Server]:
    """Return the Raft that a class is a change of: our page or our engine, with the same optional rules."""
    if not ServerTraits(server).is_page:
        return with_rules(Server, *server.rules_on)
    from raft_lab.one_page.host import OnePage  # only a page needs the host

    return with_rules(OnePage, *server.rules_on)


@functools.lru_cache(maxsize=128)
def _average_ms(directed_run: Performance, tries: int) -> float | None:
    """Return how long a recovery takes on average, or None if one of them does not succeed."""
    start, run = _played(directed_run)
    stepper = after_trouble(start, run, run.names).stepper
    if stepper.world.cuts:  # then the command need not reach all running servers
        return None
    times_us = []
    for seed in range(tries):
        recovery = recover(stepper.fork(), PROGRESS, PATIENCE, seed)
        if recovery.violation:
            return None
        times_us.append(recovery.took_us)
    return mean(times_us) / 1000
