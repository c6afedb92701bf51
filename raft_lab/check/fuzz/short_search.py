"""Searches of a few seconds from several starting points. They find the simplest mistakes before random runs do."""

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Any

from raft_lab.base.values import Value
from raft_lab.check.counterexample import Counterexample
from raft_lab.check.explore import Bounds, Report, explore
from raft_lab.check.fuzz.mixes import COSTS, SCENARIOS
from raft_lab.check.fuzz.random_run import scenario
from raft_lab.check.fuzz.stepper import NO_HANDLER_FAILS
from raft_lab.compare.differences import OPTIONAL
from raft_lab.raft import Server, with_rules
from raft_lab.sim import Cluster, Violation, actions as act
from raft_lab.sim.invariants import INVARIANTS

STATES = 1_000  # the limit for each starting point
SHORTER_STATES = 15_000  # the limit for finding a shorter counterexample


class ShortSearches(Value):
    """The results of short searches from several starting points."""

    beginnings: int
    states: int
    counterexample: Counterexample | None = None

    def __str__(self) -> str:
        found = "none broke an invariant" if self.counterexample is None else "one broke an invariant"
        return f"Short searches (situations: {self.beginnings}, states: {self.states:,}): {found}."


def explore_from(starts: Iterable[tuple[Cluster, Bounds]], **options: Any) -> Iterator[Report]:
    """Explore from one start after another, until a search finds something. That is then the last report.

    Raises:
        KeyboardInterrupt: a search was interrupted. Its report would look like that of a search that found nothing.
    """
    for cluster, bounds in starts:
        report = explore(cluster, bounds=bounds, single_steps=False, **options)
        if report.interrupted:
            raise KeyboardInterrupt
        yield report
        if report.counterexample or report.failure or report.found:
            return


def searched(server: type[Server]) -> ShortSearches:
    """Explore from a few new clusters, and from the middle of each scenario."""
    reports = [*explore_from(_beginnings(server))]
    return ShortSearches(len(reports), sum(report.states for report in reports), _found(reports[-1]))


def _beginnings(server: Any) -> Iterator[tuple[Cluster, Bounds]]:
    """Yield new clusters, and one late in each scenario, each with bounds for what can happen next."""
    worlds = [Cluster(3, server=with_rules(server, *rules)).world for rules in ((), *OPTIONAL)]
    for name in () if server.another_machine else SCENARIOS:  # their clients speak to the lab's own state machine
        if staged := scenario(name, server):
            world, actions = staged
            for action in actions[: len(actions) * 2 // 3]:
                world = action.perform(world).world
            worlds.append(world)
    for world in worlds:
        term = max(state.current_term for state in world.servers.values()) + 1
        log = max(state.log.last_index for state in world.servers.values()) + 1
        yield Cluster.at(world), Bounds(term=term, log=log, commands=1, crashes=1, heartbeats=1, states=STATES)


def _found(report: Report) -> Counterexample | None:
    """Return the run that breaks an invariant, or in which a handler fails."""
    if (failing := report.failing) is None:
        return report.counterexample
    violation = Violation(NO_HANDLER_FAILS, report.failure)
    return Counterexample(failing.start, failing.actions, violation, True, failing.origin)


def shorter(small: Counterexample) -> Counterexample:
    """Return a shorter run that breaks the same invariant, if a search with the same kinds of actions finds one."""
    name = small.violation.invariant
    names = [known.name for known in INVARIANTS if known.name == name]
    if len(small.actions) < 3 or not (names or name == NO_HANDLER_FAILS):
        return small
    uses = Counter(
        "single_changes" if isinstance(action, act.Reconfigure) and action.single else COSTS[action.verb]
        for action in small.actions
        if action.verb in COSTS
    )
    first = max(state.current_term for state in small.start.servers.values())
    bounds = Bounds(term=first + 2, log=4, states=SHORTER_STATES, depth=len(small.actions) - 1)
    start = Cluster.at(small.start, origin=small.origin)
    found = _found(explore(start, bounds=replace(bounds, **uses), invariants=names))
    return small if found is None or found.violation.invariant != name else replace(found, minimal=True)
