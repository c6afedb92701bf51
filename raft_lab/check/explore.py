"""Explore every run of a cluster within given bounds, the shortest runs first.

The report has the shortest run that breaks an invariant. If none breaks, that is true only within the bounds.
"""

import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import field, replace
from typing import Literal

from raft_lab.base.errors import FailureKind, HandlerError, ImpureHandler, RaftLabError, unclear_truth
from raft_lab.base.guesses import guides_arguments
from raft_lab.base.values import Value
from raft_lab.base.words import names as listed
from raft_lab.check.compare.differences import Difference, single_step_difference
from raft_lab.check.compare.purity import impurity, names_servers
from raft_lab.check.counterexample import Counterexample, Run, as_wrapping_html
from raft_lab.check.own_commands import HOW_TO_REACH_A_HANDLER, check_commands, untested_handlers
from raft_lab.check.search.moves import Bounds, refused_bounds
from raft_lab.check.search.raft_system import RaftSystem
from raft_lab.check.search.renaming import symmetries
from raft_lab.check.search.search import NOWHERE, Search, Stop
from raft_lab.check.witnesses import REWRITES
from raft_lab.guard.printing import searching
from raft_lab.raft import Command, Server, base
from raft_lab.raft.state import REBUILDS_UP_TO
from raft_lab.sim import Action, Cluster, Violation
from raft_lab.sim.behaviour import behaviour_name
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.invariants.promised import is_users_own
from raft_lab.sim.invariants.registry import Invariant
from raft_lab.sim.invariants.summary import what_was_checked
from raft_lab.sim.questions import why_no_answer
from raft_lab.sim.shop.orders import REGULARS
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.switches.names import reminder_of, struck_in
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.violations import broken_by, broken_in, check_promised, known_names, promised_by
from raft_lab.sim.world import World

__all__ = ["Bounds", "Counterexample", "Report", "Run", "explore"]

Question = Callable[[World], bool]

_START_LATER = "To look further, start later: take the cluster to a point that interests you, and explore from there."
_ALLOW_MORE = "To let more happen, raise the bounds, or begin where a majority can reach each other."
_NOT_ABOUT_PROGRESS = "A search does not judge progress. To learn whether the servers can get stuck, use fuzz."
_MAIN_EVENTS = {"a new leader": "leader_of", "a commit": "committed"}  # each with the ghost that records it
_OF_A_COMMAND = "the commit of a command"
MAX_SERVERS_WITH_SYMMETRY = 5  # 7 servers have 5,040 renamings, and with 25 a search would never begin
_MAX_ERROR_CHARS = 200  # an error message quotes the wrong argument, which may be huge


class Report(Value):
    """The result of an exploration.

    Attributes:
        states: how many different states it reached. With symmetry, states that differ only in the servers'
            names count once.
        transitions: how many actions it tried.
        depth: the length of the longest run that led somewhere new.
        seconds: how long it took.
        bounds: the bounds of the search.
        hit: the names of the bounds that stopped it from looking further.
        counterexample: the shortest run that breaks an invariant, or None.
        reached: for each question in `reach`, whether any run made it true.
        failure: the error that a handler raised, or why its class cannot be trusted. It is '' if there is none.
        found: the shortest run that makes `until` true, or None.
        failing: the run that ends with the handler's error, or None.
        interrupted: whether the search was interrupted.
        symmetry: the number of renamings of the servers that it used; 1 means none.
        handler_calls: how many handler calls all these transitions needed.
        bytes_per_state: memory for each state, including remembered steps, measured with `sys.getsizeof`.
        difference: the smallest situation in which the class differs from Raft, if it was looked for.
        has_goal: whether the search was given `until`.
        levels: how many states it first reached after 0, 1, 2 and more actions.
        promises: in words, which invariants it checked, and which of Raft's it left out. It is '' for a class that
            makes all of Raft's promises.
        refused: the names of the bounds that it has set to 0, because the servers refuse such actions.
        failure_kind: if a handler raised an error, the `kind` of its `HandlerError`.
        missing: what happened in no run: "a new leader", "a commit", or, if clients may send one, "the commit of
            a command".
        is_empty: whether nothing happened that the invariants are about. Such a search gives no all-clear.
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
    levels: tuple[int, ...] = ()
    promises: str = ""
    refused: tuple[str, ...] = ()
    failure_kind: FailureKind | None = None
    missing: tuple[str, ...] = ()
    is_empty: bool = False
    _struck_clauses: tuple[str, ...] = field(default=(), repr=False)
    _untested: tuple[str, ...] = field(default=(), repr=False)  # handlers for own messages that no run called
    _reads_its_clock: bool = field(default=False, repr=False)  # then higher bounds may not help
    _is_only_raft: bool = field(default=False, repr=False)  # whether a changed class never differed from Raft
    _unreached: tuple[str, ...] = field(default=(), repr=False)  # sentences on what could not happen to such a class
    _borrowed: tuple[str, ...] = field(default=(), repr=False)  # our methods that a student's file runs

    @property
    def states_per_second(self) -> int:
        """The speed of the search."""
        return round(self.states / self.seconds) if self.seconds else 0

    @property
    def is_clear(self) -> bool:
        """Whether the search ran to its bounds, saw a leader or a commit, and found no mistake, even in one step.

        Example:
            >>> from raft_lab import Cluster, explore
            >>> explore(Cluster(3), term=1).is_clear
            True
        """
        has_found_a_mistake = bool(self.counterexample or self.failure or self.difference)
        has_tested_too_little = self.is_empty or self.interrupted or bool(self.found or self._untested)
        return not (has_found_a_mistake or has_tested_too_little)

    def __bool__(self) -> bool:
        raise unclear_truth("a report of explore", "Write assert report.is_clear, or test report.found after until=")

    def __str__(self) -> str:
        lines = [self.difference.in_a_report()] if self.difference else []
        lines.append(self._result())
        if self._borrowed:
            lines.append(f"The class borrows our {listed(self._borrowed)}.")
        return "\n".join(lines)

    def _result(self) -> str:
        finding = self.counterexample or self.failure or self.found  # a search ends with at most one of these
        if self.counterexample and self.counterexample._may_blame_a_witness():
            doubt = f"Undecided: {REWRITES}. To search for harm to clients, use fuzz."
            return f"{doubt}\n{finding}\n({self._effort()}.)"
        if finding:
            return f"{finding}\n({self._effort()}.)"
        lines = [self._nothing_is_broken(), *self._unreached]
        if self.is_empty and not self._reads_its_clock:
            lines.append(_ALLOW_MORE)
        elif self.missing and not self.is_empty:
            lines.append(f"Never happened, and therefore not tested: {', '.join(self.missing)}.")
        if self._untested:
            lines.append(f"Never called, and therefore not tested: {', '.join(self._untested)}.")
            lines.append(f"{HOW_TO_REACH_A_HANDLER} The bounds must allow commands, as in commands=2.")
        if not self.is_empty and not self.has_goal:
            lines.append(_NOT_ABOUT_PROGRESS)
        if self.promises:
            lines.append(self.promises)
        if self.refused:
            lines.append(f"Not tried, because these servers refuse them: {', '.join(self.refused)}.")
        if self.has_goal:
            lines.append("None of these runs makes your condition (until=…) true.")
        if missed := [name for name, came_true in self.reached.items() if not came_true]:
            lines.append(f"Never reached: {', '.join(missed)}.")
        if self.hit & {"depth", "states"} and not self.is_empty:
            lines.append(_START_LATER)
        return "\n".join([*lines, *map(reminder_of, self._struck_clauses)])

    def _effort(self) -> str:
        effort = f"Explored {self.states:,} states and {self.transitions:,} actions, up to {self.depth} actions deep"
        if self.symmetry > 1:
            return f"{effort}, with servers treated as interchangeable"
        return effort

    def _nothing_is_broken(self) -> str:
        extent = f"{self._effort()}, within the bounds {self.bounds}"
        if self.hit:
            extent += f" (reached: {', '.join(sorted(self.hit))})"
        if self.is_empty:
            interrupted = "interrupted; " if self.interrupted else ""
            return f"{extent}: {interrupted}there is no verdict, because no run elected a leader or committed an entry."
        if self.interrupted:
            return f"{extent}: interrupted; no invariant is broken."
        if self._is_only_raft:
            return f"{extent}: no invariant is broken, but no run has reached a step that differs from Raft."
        return f"{extent}: no invariant is broken."

    __repr__ = __str__

    def _repr_html_(self) -> str:
        return as_wrapping_html(str(self))


@guides_arguments("explore")
@searching()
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

    A search does not judge progress: servers that never elect a leader break no invariant. `fuzz` does.

    One search uses one core. To use more, run several searches in a `ProcessPoolExecutor`.

    Args:
        cluster: where to begin; it is not changed.
        bounds: the bounds of the search. The default ones count from where it begins: they allow two more terms and
            three more entries. In a `Shop`, they also let two new customers order seat 14. Your own `Bounds` count from
            term 0 and an empty log.
        invariants: names of the invariants to check after every action; all that the class promises if None. In a
            `Shop`, name only "One Ticket per Seat" to look past a broken rule of Raft, to the run in which a seat is
            sold twice. You can ask any class for the invariants of consensus, such as "Same Commands".
        reach: questions about a world, by name. The report says which of them came true in some run. A search that
            never reaches a leader proves nothing.
        until: stop at the nearest world for which this is true; the report has the run to it.
        symmetry: whether to treat states that differ only in the servers' names as one. "auto" does so where it
            cannot miss anything. The handlers must treat all servers alike, which only Raft's own are known to do
            (except when they choose a successor after a change of members). The search must have no questions, since
            a question or an invariant of yours may name a server. There must be at most five servers, which have 120
            renamings.
        single_steps: whether to compare single steps first. Searches with questions or chosen invariants never do, nor
            do searches of Paxos or of other quorum sizes. If nothing breaks, the report also says whether any run has
            reached your change, and names the bound that was missing.
        **limits: single bounds by name, as in `explore(cluster, crashes=1)`.

    Returns:
        The report. Print it to read the result. If it has a `counterexample`, `lab()` on that shows the run.

    Raises:
        ValueError: there is no such invariant or bound, the class does not promise an invariant, a bound is not a whole
            number of at least 0, symmetry is impossible, a server is paused, or the servers are programs.
        TypeError: an argument has the wrong type.
        RaftLabError: a question raised an error, or returned something that is no answer.

    Example:
        >>> from raft_lab import Cluster, explore
        >>> report = explore(Cluster(3), term=1)
        >>> report.counterexample is None
        True
        >>> reach = {"S1 leads": lambda world: world.servers["S1"].is_leader}
        >>> explore(Cluster(3), term=1, reach=reach).reached
        {'S1 leads': True}

        To use several cores, put the search into a function of a module, and call it in several processes::

            def with_crashes(crashes):
                return explore(Cluster(3), crashes=crashes)

            if __name__ == "__main__":
                with ProcessPoolExecutor() as pool:
                    reports = list(pool.map(with_crashes, [0, 1, 2]))
    """
    chosen_names = None if invariants is None else known_names(invariants)
    _check_cluster(cluster)
    world = cluster.world
    chosen = _choose_invariants(chosen_names, world)
    bounds = _combine_bounds(_default_bounds(world) if bounds is None else bounds, limits)
    refused = refused_bounds(bounds, world.behaviour)
    bounds = replace(bounds, **dict.fromkeys(refused, 0))
    _check_questions(reach, until)
    if bounds.commands:
        check_commands(world.behaviour)
    has_questions = bool(reach or until)

    if symmetry == "auto":
        symmetry = not has_questions and _symmetry_misses_nothing(world, bounds, chosen)
    _check_symmetry(symmetry, world)
    system = RaftSystem(world, bounds, chosen, symmetries(world) if symmetry else ())

    difference = None
    has_chosen_invariants = bool(chosen_names)  # an empty collection chooses none
    if single_steps and not has_chosen_invariants and not has_questions:
        difference = single_step_difference(world.behaviour)
    report = _Exploration(system, reach or {}, until, cluster.code()).run()
    if not report.failure and (why := impurity(world.behaviour)):  # what such a class did proves nothing
        report = replace(report, counterexample=None, found=None, failure=why)
    if single_steps and not (report.counterexample or report.failure or report.found or report.interrupted):
        report = _with_what_is_unreached(report, system)
    report = replace(report, _borrowed=ServerTraits(world.behaviour).borrowed)
    promises = what_was_checked(world.behaviour, chosen)
    return replace(report, difference=difference, has_goal=until is not None, promises=promises, refused=refused)


def _with_what_is_unreached(report: Report, system: RaftSystem) -> Report:
    """Add to an all-clear what the search could not test of a changed class."""
    traits = ServerTraits(system.start.behaviour)
    if not (traits.is_changed_raft or traits.reads_its_clock):
        return report
    from raft_lab.check.unreached import unreached_by  # the lessons' checks need no directed runs

    is_only_raft, advice = unreached_by(system.behaviour.outcomes, traits.server, report.bounds)
    return replace(report, _reads_its_clock=traits.reads_its_clock, _is_only_raft=is_only_raft, _unreached=advice)


# Arguments


def _check_cluster(cluster: object) -> None:
    if not isinstance(cluster, Cluster):
        raise TypeError(f"explore needs a cluster, as in explore(Cluster(3)), not {cluster!r}"[:_MAX_ERROR_CHARS])
    if cluster.world.lacks:  # only programs lack some actions
        raise ValueError("a search would have to start a program's processes too often: use fuzz(program(…))")
    if cluster.world.paused:
        raise ValueError(f"a search needs servers that can act: first wake {', '.join(sorted(cluster.world.paused))}")


def _choose_invariants(names: frozenset[str] | None, world: World) -> list[Invariant]:
    """Return the invariants with these names, or all that apply. A name that would go unchecked is refused."""
    if names is None:
        return promised_by(world.behaviour)
    check_promised(names, world.behaviour)
    return [invariant for invariant in promised_by(world.behaviour, also=names) if invariant.name in names]


def _default_bounds(world: World) -> Bounds:
    """Return bounds that allow as much after this world as the usual ones allow in a new cluster."""
    usual, states = Bounds(), world.servers.values()
    return Bounds(
        term=max(state.current_term for state in states) + usual.term,
        log=max(state.log.last_index for state in states) + usual.log,
        commands=len(REGULARS) if world.is_shop else 0,
    )


def _combine_bounds(bounds: object, limits: Mapping[str, int]) -> Bounds:
    """Return `bounds` with single `limits` replaced."""
    if not isinstance(bounds, Bounds):
        message = f"bounds must be Bounds(crashes=1), or use explore(cluster, crashes=1), not {bounds!r}"
        raise TypeError(message[:_MAX_ERROR_CHARS])
    for name in limits:
        if name not in Bounds.__dataclass_fields__:
            raise ValueError(f"there is no bound {name!r}; the bounds are {', '.join(Bounds.__dataclass_fields__)}")
    combined = replace(bounds, **limits)
    return replace(combined, crashes=max(combined.crashes, combined.wipes))  # only crashed servers lose their disks


def _check_questions(reach: object, until: object) -> None:
    is_table_of_functions = isinstance(reach, Mapping) and all(map(callable, reach.values()))
    if reach is not None and not is_table_of_functions:
        raise TypeError(f"reach must map names to functions, as in {{'two leaders': lambda world: …}}, not {reach!r}")
    if until is not None and not callable(until):
        raise TypeError(f"until must be a function of a world, not {until!r}"[:_MAX_ERROR_CHARS])


def _symmetry_misses_nothing(world: World, bounds: Bounds, invariants: Iterable[Invariant]) -> bool:
    """Return whether servers are known to be interchangeable. The docstring of `explore` gives the reasons."""
    if len(world.servers) > MAX_SERVERS_WITH_SYMMETRY or base(world.behaviour) not in (Server, Shop):
        return False
    if _own_fields(world) or ServerTraits(world.behaviour).chooses_own_terms:  # a struck clause can cause either
        return False
    if bounds.reconfigurations or bounds.single_changes or _members_have_changed(world):
        return False
    return not any(map(is_users_own, invariants))


def _own_fields(world: World) -> list[str]:
    """Return the names of the fields that the servers' class declares."""
    return [name for state in world.servers.values() for name in state.extra if name != REBUILDS_UP_TO]


def _members_have_changed(world: World) -> bool:
    """Return whether the configuration has ever changed, or not every server is a voter."""
    everyone = frozenset(world.servers)
    states = world.servers.values()
    return any(state.log.configuration_index or state.configuration.voters != everyone for state in states)


def _users_own(invariants: Iterable[Invariant]) -> list[Invariant]:
    """Return the invariants that look at a whole world. Users add them with `invariant`."""
    return [invariant for invariant in invariants if invariant.scope == "world"]


def _check_symmetry(symmetry: object, world: World) -> None:
    if not isinstance(symmetry, bool):
        raise ValueError(f"symmetry must be True, False or 'auto', not {symmetry!r}"[:_MAX_ERROR_CHARS])
    if not symmetry:
        return
    if len(world.servers) > MAX_SERVERS_WITH_SYMMETRY:
        raise ValueError(
            f"symmetry works with at most {MAX_SERVERS_WITH_SYMMETRY} servers, because it tries every renaming; "
            f"this cluster has {len(world.servers)}. Leave symmetry out"
        )
    if ServerTraits(world.behaviour).chooses_own_terms:
        raise ValueError(
            f"symmetry renames servers, but {behaviour_name(world.behaviour)} chooses its own terms, "
            "which may depend on a server's name: leave symmetry out"
        )
    if own_fields := _own_fields(world):
        raise ValueError(
            f"symmetry renames servers, but {min(own_fields)}, a field that {behaviour_name(world.behaviour)} "
            "declares, may contain their names: leave symmetry out"
        )
    if names_servers(world.behaviour):
        raise ValueError("symmetry renames servers, but this class may contain their names: leave symmetry out")


# The search


class _Exploration:
    """One search, together with the user's questions about each new state.

    Attributes:
        reached: for each question in `reach`, whether it has been true in some state so far.
        names: the names of the invariants to check.
        own_invariants: the invariants that the user has added. `RaftSystem` cannot check them, because they need the
            whole world. So `_stops_at` does.
        own_invariant_is_broken: whether that is why `_stops_at` has ended the search.
    """

    def __init__(self, system: RaftSystem, reach: Mapping[str, Question], until: Question | None, origin: str) -> None:
        self.system = system
        self.search = Search(system)
        self.reach = reach
        self.until = until
        self.origin = origin
        self.reached = dict.fromkeys(reach, False)
        self.names = {invariant.name for invariant in system.invariants}
        self.own_invariants = _users_own(system.invariants)
        self.own_invariant_is_broken = False

    def run(self) -> Report:
        began_s = time.perf_counter()
        try:
            violation = self._find_violation()
        except HandlerError as error:
            return replace(
                self._report(began_s),
                failure=self._explain(error),
                failure_kind=error.kind,
                failing=self._failing_run(),
            )
        report = self._report(began_s)
        start = self.system.start
        if violation is not None:
            counterexample = Counterexample(start, self.search.labels, violation, shortest=True, origin=self.origin)
            return replace(report, counterexample=counterexample._revealing())
        if self.search.stopped is Stop.FOUND:
            return replace(report, found=Run(start, self.search.labels, self.origin))
        return report

    def _find_violation(self) -> Violation | None:
        """Run the search, unless an invariant is broken from the start. Return what is broken, or None."""
        if violation := self._first_that_counts(broken_in(self.system.start, also=self.names)):
            return violation
        bounds = self.system.bounds
        needs_worlds = self.reach or self.until or self.own_invariants  # building a world for each state is slow
        self.search.run(bounds.depth, bounds.states, self._stops_at if needs_worlds else None)
        if self.search.stopped is not Stop.INTERRUPTED:
            self.system.behaviour.recheck()  # raises an error if the handlers now do something else than at first
        if self.search.stopped is Stop.BROKEN or self.own_invariant_is_broken:
            return self._violation_in(self.search.labels)
        return None

    def _stops_at(self, state: int) -> bool:
        """Ask the user's questions and invariants about a new state. Return whether the search ends there."""
        world = self.system.world(*self.search.parts(state))
        for name, question in self.reach.items():
            if not self.reached[name]:
                self.reached[name] = _ask(f"the question {name!r}", question, world)
        if any(invariant.ask(world) for invariant in self.own_invariants):
            self.own_invariant_is_broken = True
            return True
        return self.until is not None and _ask("until", self.until, world)

    def _violation_in(self, actions: tuple[Action, ...]) -> Violation:
        """Repeat the run that breaks something, to get the violation in words. The search only knows that it does."""
        *earlier, last = actions
        world = self.system.start
        for action in earlier:
            world = action.perform(world).world
        violation = self._first_that_counts(broken_by(world, last, last.perform(world), also=self.names))
        if violation is None:
            raise HandlerError(f"{self.system.behaviour.__name__} broke an invariant, but not when this was repeated")
        return violation

    def _first_that_counts(self, violations: Iterable[Violation]) -> Violation | None:
        """Return the first violation of an invariant that the caller asked for."""
        return next((violation for violation in violations if violation.invariant in self.names), None)

    def _explain(self, error: HandlerError) -> str:
        """Describe a handler's error. If it did two different things in one situation, try to name the cause."""
        if isinstance(error, ImpureHandler) and (cause := impurity(self.system.start.behaviour)):
            return cause
        return str(error)

    def _failing_run(self) -> Run | None:
        """Return the run that ends with a handler's error, or None if the error did not happen in an action."""
        if self.system.doing is None or self.search.at == NOWHERE:
            return None
        return Run(self.system.start, (*self.search.path(self.search.at), self.system.doing), self.origin)

    def _report(self, began_s: float) -> Report:
        """Return a report with the figures of the search, but without what it found."""
        search = self.search
        hit = set(self.system.hit)
        if search.stopped in (Stop.DEPTH, Stop.STATES):
            hit.add(search.stopped.value)
        missing = tuple(event for event, name in _MAIN_EVENTS.items() if not self._has_seen_new(name))
        events = (event for _, event in self.system.behaviour.outcomes)
        return Report(
            states=search.states,
            transitions=search.transitions,
            depth=search.depth,
            levels=search.levels(),
            seconds=time.perf_counter() - began_s,
            bounds=self.system.bounds,
            hit=frozenset(hit),
            reached=self.reached,
            interrupted=search.stopped is Stop.INTERRUPTED,
            symmetry=len(self.system.renamings),
            handler_calls=self.system.behaviour.calls,
            bytes_per_state=search.memory() // max(search.states, 1),
            missing=missing if "a commit" in missing or self._has_committed_commands() else (*missing, _OF_A_COMMAND),
            is_empty=len(missing) == len(_MAIN_EVENTS) and not self._has_seen_new("reads", "customers"),
            _untested=tuple(untested_handlers(self.system.start.behaviour, events)),
            _struck_clauses=tuple(struck_in(ServerTraits(self.system.behaviour).server)),
        )

    def _has_committed_commands(self) -> bool:
        """Return whether some run has committed a command, or the bounds allow none."""
        known = self.system.start.ghosts.committed.last_index
        entries = (entry for ghosts in self._histories() for entry in ghosts.committed.after(known))
        return not self.system.bounds.commands or any(isinstance(entry.value, Command) for entry in entries)

    def _histories(self) -> Iterator[Ghosts]:
        return (value for value in self.system.locals.seen if isinstance(value, Ghosts))

    def _has_seen_new(self, *fields: str) -> bool:
        """Return whether any run has changed one of these fields of the `Ghosts`."""
        first = self.system.start.ghosts
        return any(getattr(ghosts, name) != getattr(first, name) for ghosts in self._histories() for name in fields)


def _ask(name: str, question: Question, world: World) -> bool:
    """Ask one question. If it raises an error, say which question it was."""
    try:
        result = question(world)
        complaint = why_no_answer(result)
        is_true = bool(result)
    except Exception as error:
        raise RaftLabError(
            f"{name} failed: {type(error).__name__}: {error}. A question is a function of a World, as in "
            "lambda world: any(state.is_leader for state in world.servers.values()). "
            "Its messages are in world.network"
        ) from error
    if complaint:
        raise RaftLabError(f"{name} {complaint}")
    return is_true
