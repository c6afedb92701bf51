"""Find a run that shows a student why a wrong step matters."""

from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from itertools import islice

from raft_lab import Bounds, Cluster, Counterexample, HandlerError, Server, explore
from raft_lab.check.compare.differences import Difference, difference
from raft_lab.check.compare.situations.drawn import Drawn
from raft_lab.check.compare.situations.situation import kind_of, size
from raft_lab.course.exercises.feedback.cases import can_happen
from raft_lab.course.exercises.feedback.searching import explore_from
from raft_lab.sim.invariants.of_raft.order import SAFETY

_MISTAKES_TRIED = 8
_STATES = 200  # how far to search from each of them
_MAX_SERVERS = 9  # a lab with more is hard to read
_BOUND_FOR = {"Crash": "crashes", "Compact": "compactions", "ClientRequest": "commands", "ReadRequest": "reads"}
"""The bound that lets each kind of event happen in a search. Messages arrive anyway."""


def harm_after_a_mistake(
    answer: type[Server], situations: Iterable[Drawn], invariants: Collection[str] | None
) -> Counterexample | None:
    """Let the answer take over in the first situations that it gets wrong. Return a run that does harm, or None."""
    mistakes = _mistakes_before_habits(answer, filter(_can_be_shown, situations))
    with suppress(HandlerError):
        starts = (_starting_point(answer, drawn) for drawn in islice(mistakes, _MISTAKES_TRIED))
        for report in explore_from(starts, invariants=invariants):
            if report.counterexample is not None:
                return preferring_safety(report.counterexample, report.bounds)
    return None


def one_for_a_lab(found: Difference, answer: type[Server], situations: Iterable[Drawn]) -> Difference:
    """Return a difference as it is if a lab can show it. Otherwise, return the smallest other one that it can show."""
    if found.step is None or can_happen(found.step):
        return found
    possible = sorted((drawn.situation for drawn in situations if _can_be_shown(drawn)), key=size)
    others = (difference(answer, situation) for situation in possible)
    mistakes = (other for other in others if other and not (other.is_habit or other.about == "error"))
    return replace(next(mistakes, found), tried=found.tried)


def _can_be_shown(drawn: Drawn) -> bool:
    return len(drawn.run.start.servers) <= _MAX_SERVERS and can_happen(drawn.situation)


def _mistakes_before_habits(answer: type[Server], situations: Iterable[Drawn]) -> Iterator[Drawn]:
    """Yield the situations in which an answer differs from Raft. Safe habits must not use up the few searches."""
    with_a_habit = []
    for drawn in situations:
        found = difference(answer, drawn.situation)
        if found and found.is_habit:
            with_a_habit.append(drawn)
        elif found:
            yield drawn
    yield from with_a_habit


def _starting_point(answer: type[Server], drawn: Drawn) -> tuple[Cluster, Bounds]:
    """Return the answer's servers in a situation, and bounds that allow its event and a round of heartbeats."""
    world = replace(drawn.world(), behaviour=answer)
    term = max(state.current_term for state in world.servers.values())
    if kind_of(drawn.situation) == "RequestVote":  # the election may not have begun yet
        term += 1
    log = max(state.log.last_index for state in world.servers.values()) + 2
    events = {"heartbeats": 1, _BOUND_FOR.get(kind_of(drawn.situation), "heartbeats"): 1}
    return Cluster.at(world), Bounds(term=term, log=log, states=_STATES, **events)


def preferring_safety(counterexample: Counterexample, bounds: Bounds) -> Counterexample:
    """Return a run from the same start that breaks a property of Figure 3, if there is one. Students know those."""
    if counterexample.violation.invariant in SAFETY:
        return counterexample
    start = Cluster.at(counterexample.start, origin=counterexample.origin)
    return explore(start, bounds=bounds, invariants=SAFETY).counterexample or counterexample
