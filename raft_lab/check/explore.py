"""Explore every run of a cluster within given bounds, the shortest runs first.

The report has the shortest run that breaks an invariant. If none breaks, that is true only within the bounds.
"""

import time
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import field, replace
from typing import Any, Literal

from raft_lab.base.errors import HandlerError, ImpureHandler, RaftLabError
from raft_lab.base.values import Value
from raft_lab.check.counterexample import Counterexample, Run, in_lines
from raft_lab.compare.differences import Difference, single_step_difference
from raft_lab.compare.purity import impurity, names_servers
from raft_lab.raft import Server, base
from raft_lab.search.moves import Bounds
from raft_lab.search.raft_system import RaftSystem
from raft_lab.search.renaming import symmetries
from raft_lab.search.search import NOWHERE, Search
from raft_lab.sim import Action, Cluster, Violation
from raft_lab.sim.invariants import INVARIANTS
from raft_lab.sim.questions import why_no_answer
from raft_lab.sim.violations import broken_by, broken_in, known_names
from raft_lab.sim.world import World, behaviour_name

__all__ = ["Bounds", "Counterexample", "Report", "Run", "explore"]

Question = Callable[[World], bool]

LATER = "To look further, start later: take the cluster to a point that interests you, and explore from there."
MOST_RENAMED = 5  # 7 servers have 5,040 renamings, and with 25 a search would never begin


class Report(Value):
    """The result of an exploration.

    Attributes:
        states: how many different situations it reached. With symmetry, situations that differ only in the servers'
            names count once.
        transitions: how many actions it tried.
        depth: the length of the longest run that led somewhere new.
        seconds: how long it took.
        bounds: the bounds of the search.
        hit: the names of the bounds that stopped it from looking further.
        counterexample: the shortest run that breaks an invariant, or None.
        reached: for each question in `reach`, whether any run made it true.
        failure: the error that a handler raised, or why its class cannot be trusted; or ''.
        found: the shortest run that makes `until` true, or None.
        failing: the run that ends with the handler's error, or None.
        interrupted: whether the search was interrupted.
        symmetry: the number of renamings of the servers that it used; 1 means none.
        handler_calls: how many handler calls all these transitions needed.
        bytes_per_state: memory for each state, including remembered steps, measured with `sys.getsizeof`.
        difference: the smallest situation in which the class does something else than Raft, if it was looked for.
        has_goal: whether the search was given `until`.
    """

    states: int
    transitions: int
    depth: int
    seconds: float
    bounds: Bounds
    hit: frozenset[str]
    counterexample: Counterexample | None = None
    reached: dict[str, bool] = field(default_factory=dict)
    failure: str = ""
    found: Run | None = None
    failing: Run | None = None
    interrupted: bool = False
    symmetry: int = 1
    handler_calls: int = 0
    bytes_per_state: int = 0
    difference: Difference | None = None
    has_goal: bool = False

    @property
    def states_per_second(self) -> int:
        """The speed of the search."""
        return round(self.states / self.seconds) if self.seconds else 0

    def __str__(self) -> str:
        return "\n".join([*([self.difference.in_a_report()] if self.difference else []), self._searched()])

    def _searched(self) -> str:
        seen = f"Explored {self.states:,} states and {self.transitions:,} actions, up to {self.depth} actions deep"
        if self.symmetry > 1:
            seen += ", with servers treated as interchangeable"
        if result := self.counterexample or self.failure or self.found:
            return f"{result}\n({seen}.)"
        stopped = f" (reached: {', '.join(sorted(self.hit))})" if self.hit else ""
        early = "interrupted; " if self.interrupted else ""
        lines = [f"{seen}, within the bounds {self.bounds}{stopped}: {early}no invariant is broken."]
        if self.has_goal:
            lines.append("None of these runs makes your condition (until=…) true.")
        if missed := [name for name, came in self.reached.items() if not came]:
            lines.append(f"Never reached: {', '.join(missed)}.")
        if self.hit & {"depth", "states"}:
            lines.append(LATER)
        return "\n".join(lines)

    __repr__ = __str__

    def _repr_html_(self) -> str:
        return in_lines(str(self))


def explore(
    cluster: Cluster,
    *,
    bounds: Bounds | None = None,
    invariants: Collection[str] | None = None,
    reach: Mapping[str, Question] | None = None,
    until: Question | None = None,
    symmetry: bool | Literal["auto"] = "auto",
    single_steps: bool = True,
    **limits: int,
) -> Report:
    """Explore every run that begins at the present step of `cluster`, until one breaks an invariant.

    Before that, a class of your own is compared with Raft in single steps, which shows most mistakes at once. Then
    shorter runs come first. The report is the same on every machine. To get it early, press Ctrl-C or the stop button.

    One search uses one core. To use more, run several searches in a `ProcessPoolExecutor`. Reports can be sent between
    processes, but clusters cannot, so create each cluster in the process that searches it.

    Args:
        cluster: where to begin; it is not changed.
        bounds: the bounds of the search.
        invariants: names of the invariants to check after every action; all of them if None.
        reach: questions about a world, by name. The report says which of them came true in some run. A search that
            never reaches a leader proves nothing.
        until: stop at the nearest world for which this is true; the report has the run to it.
        symmetry: whether to treat situations that differ only in the servers' names as one. "auto" does so where it
            cannot miss anything. The handlers must treat all servers alike, which only Raft's own are known to do
            (except when they choose a successor after a change of members). The search must have no questions, since
            a question or an invariant of yours may name a server. There must be at most five servers, which have 120
            renamings.
        single_steps: whether to compare single steps first. Searches with questions or chosen invariants never do.
        **limits: single bounds by name, as in `explore(cluster, crashes=1)`.

    Raises:
        ValueError: there is no such invariant or bound, a bound is not a whole number from 0 on, or symmetry is
            impossible.
        TypeError: an argument has the wrong type.
        RaftLabError: a question raised an error.
    """
    names = None if invariants is None else known_names(invariants)
    asked = [invariant for invariant in INVARIANTS if names is None or invariant.name in names]
    _refuse(cluster, bounds, reach, until, symmetry, limits)
    bounds = replace(bounds or Bounds(), **limits)
    bounds = replace(bounds, crashes=max(bounds.crashes, bounds.wipes))  # only crashed servers can lose their disks
    world = cluster.world
    if symmetry == "auto":
        symmetry = (
            len(world.servers) <= MOST_RENAMED
            and base(world.behaviour) is Server
            and not (bounds.reconfigurations or bounds.single_changes or reach or until or _changes(world))
            and all(invariant.scope != "world" for invariant in asked)
        )
    if symmetry and len(world.servers) > MOST_RENAMED:
        why = f"because it tries every renaming; this cluster has {len(world.servers)}"
        raise ValueError(f"symmetry works with at most {MOST_RENAMED} servers, {why}. Leave symmetry out")
    fields = sorted({name for state in world.servers.values() for name in state.extra})
    if symmetry and (fields or names_servers(world.behaviour)):
        what = f"{fields[0]}, a field that {behaviour_name(world.behaviour)} declares," if fields else "this class"
        raise ValueError(f"symmetry renames servers, but {what} may contain their names: leave symmetry out")
    engine = RaftSystem(world, bounds, asked, symmetries(world) if symmetry else ())
    compares = single_steps and not (names or reach or until)
    difference = single_step_difference(world.behaviour) if compares else None
    report = _search(engine, reach or {}, until, cluster.code())
    if not report.failure and (why := impurity(world.behaviour)):  # what the class did proves nothing
        report = replace(report, counterexample=None, found=None, failure=why)
    return replace(report, difference=difference, has_goal=until is not None)


def _refuse(cluster: Any, bounds: Any, reach: Any, until: Any, symmetry: Any, limits: Mapping[str, Any]) -> None:
    """Raise an error that names the first wrong argument."""
    if not isinstance(cluster, Cluster):
        raise TypeError(f"explore needs a cluster, as in explore(Cluster(3)), not {cluster!r}"[:200])
    if cluster.world.lacks:
        raise ValueError("a search would have to start a program's processes too often: use fuzz(program(…))")
    if cluster.world.paused:
        raise ValueError(f"a search needs servers that can act: first wake {', '.join(sorted(cluster.world.paused))}")
    if not isinstance(bounds, Bounds | None):
        raise TypeError(f"bounds must be Bounds(crashes=1), or use explore(cluster, crashes=1), not {bounds!r}"[:200])
    if unknown := [name for name in limits if name not in Bounds.__dataclass_fields__]:
        raise ValueError(f"there is no bound {unknown[0]!r}; the bounds are {', '.join(Bounds.__dataclass_fields__)}")
    if not (reach is None or (isinstance(reach, Mapping) and all(map(callable, reach.values())))):
        raise TypeError(f"reach must map names to functions, as in {{'two leaders': lambda world: …}}, not {reach!r}")
    if not (until is None or callable(until)):
        raise TypeError(f"until must be a function of a world, not {until!r}"[:200])
    if not (isinstance(symmetry, bool) or symmetry == "auto"):
        raise ValueError(f"symmetry must be True, False or 'auto', not {symmetry!r}"[:200])


def _changes(world: World) -> bool:
    """Return whether the configuration has ever changed, or not every server is a voter."""
    everyone = frozenset(world.servers)
    return any(one.log.configuration_index or one.configuration.voters != everyone for one in world.servers.values())


def _search(engine: RaftSystem, reach: Mapping[str, Question], until: Question | None, origin: str) -> Report:
    """Run the search, and ask the questions about each new state."""
    begun = time.perf_counter()
    search, start, bounds = Search(engine), engine.start, engine.bounds
    reached = dict.fromkeys(reach, False)
    own = [invariant for invariant in engine.invariants if invariant.scope == "world"]
    own_is_broken = False

    def stops_at(state: int) -> bool:
        nonlocal own_is_broken
        world = engine.world(*search.parts(state))
        for name, question in reach.items():
            reached[name] = reached[name] or _ask(f"the question {name!r}", question, world)
        own_is_broken = any(invariant.ask(world) for invariant in own)
        return own_is_broken or (until is not None and _ask("until", until, world))

    failure, failing, counterexample = "", None, None
    violation = _first_asked(engine, broken_in(start))
    try:
        if violation is None:
            search.run(bounds.depth, bounds.states, stops_at if reach or until or own else None)
        if search.stopped != "interrupted":
            engine.behaviour.recheck()
        if search.stopped == "broken" or own_is_broken:
            violation = _violation_in(engine, search.labels)
        counterexample = Counterexample(start, search.labels, violation, True, origin) if violation else None
    except HandlerError as error:
        # If a handler did two different things in the same situation, name what it decides by.
        why = impurity(start.behaviour) if isinstance(error, ImpureHandler) else ""
        failure = why or str(error)
        if engine.doing is not None and search.at != NOWHERE:
            failing = Run(start, (*search.path(search.at), engine.doing), origin)
    return Report(
        search.states,
        search.transitions,
        search.depth,
        time.perf_counter() - begun,
        bounds,
        frozenset(engine.hit | ({search.stopped} & {"depth", "states"})),
        counterexample,
        reached,
        failure,
        Run(start, search.labels, origin) if search.stopped == "found" and not (counterexample or failure) else None,
        failing,
        search.stopped == "interrupted",
        len(engine.renamings),
        engine.behaviour.calls,
        search.memory() // max(search.states, 1),
    )


def _ask(name: str, question: Question, world: World) -> bool:
    """Ask one question. If it raises an error, say which question it was."""
    try:
        result = question(world)
        why = why_no_answer(result)
        is_true = bool(result)
    except Exception as error:
        raise RaftLabError(
            f"{name} failed: {type(error).__name__}: {error}. A question is a function of a World, as in "
            "lambda world: any(state.is_leader for state in world.servers.values())"
        ) from error
    if why:
        raise RaftLabError(f"{name} {why}")
    return is_true


def _first_asked(engine: RaftSystem, broken: Iterable[Violation]) -> Violation | None:
    """Return the first violation of an invariant that the caller asked for."""
    names = {invariant.name for invariant in engine.invariants}
    return next((violation for violation in broken if violation.invariant in names), None)


def _violation_in(engine: RaftSystem, actions: tuple[Action, ...]) -> Violation:
    """Repeat the run that the search found to break something, and return the violation in words."""
    world, (*before, last) = engine.start, actions
    for action in before:
        world = action.perform(world).world
    violation = _first_asked(engine, broken_by(world, last, last.perform(world)))
    if violation is None:
        raise HandlerError(f"{engine.behaviour.__name__} broke an invariant, but not when this was repeated")
    return violation
