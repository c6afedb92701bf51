"""Take a step again with one thing changed, and keep the changes that bring its outcome closer to Raft's.

A switch flips a condition, skips a line, or gives an expression another value. Only the student's code is switched.
The work is counted in reports of the twins, and never in seconds, so the answer is the same on every machine.
"""

import ast
import contextvars
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from enum import Enum, auto
from functools import partial
from typing import Any, NamedTuple

from raft_lab.guard.printing import silence
from raft_lab.guard.tracing.sites import Listener, Site, SiteKind
from raft_lab.guard.tracing.twins import twins_for
from raft_lab.sim.same_outcome import is_same_outcome, outcome_of
from raft_lab.sim.why.comparing import Comparison, Difference
from raft_lab.sim.world import Transition

MAX_WORK = 50_000  # reports, for all trials of one step
_WORK_OF_THE_ENGINE = 250  # what a trial costs besides its reports
_WORK_OF_AN_ERROR = 1000  # the same, if the guard has to explain an error
_MAX_ROUNDS = 6  # of one condition, that are flipped one by one
_MAX_GAPS = 3
_MAX_MEMBERS = 7


class How(Enum):
    """What a switch does."""

    FLIP = auto()
    SKIP = auto()
    REPLACE = auto()


@dataclass(frozen=True)
class Switch:
    """One change to a step.

    Attributes:
        site: where it acts.
        how: what it does there.
        truth: the value that a flipped condition gets.
        turn: the only evaluation of the site in which it acts, counted from 0; or None for all.
        replace: gets a value, and returns the one in its place. No sentence may tell what that is.
    """

    site: Site
    how: How
    truth: bool = False
    turn: int | None = None
    replace: Callable[[Any], Any] | None = None


class Repair(NamedTuple):
    """A switch that helps, and the difference from Raft that it leaves."""

    switch: Switch
    left: Difference
    is_whole: bool  # whether all that is left is a choice which Raft allows


class _Endless(BaseException):
    """A switch has made a loop too long. The student's `except Exception` must not catch this."""


class _Census(Listener):
    """Notes which of the student's sites report, and with which values."""

    def __init__(self) -> None:
        self.begin_again()

    def begin_again(self) -> None:
        self.reports = 0
        self.values: dict[Site, list[Any]] = defaultdict(list)

    def begin(self, site: Site) -> bool:
        self.value(site, None)
        return True

    def value(self, site: Site, value: Any) -> Any:
        self.reports += 1
        if site.function.is_students and site.function.name != "__init__" and self.reports < MAX_WORK:
            self.values[site].append(value)
        return value


class _Switched(Listener):
    """Lets a switch act."""

    def __init__(self, switch: Switch, max_reports: int) -> None:
        self._switch, self._max_reports = switch, max_reports
        self.reports, self._turn = 0, -1

    def begin_again(self) -> None:
        self._turn = -1

    def _acts_at(self, site: Site) -> bool:
        self.reports += 1
        if self.reports > self._max_reports:
            raise _Endless
        if site is not self._switch.site:
            return False
        self._turn += 1
        return self._switch.turn in (None, self._turn)

    def begin(self, site: Site) -> bool:
        return not self._acts_at(site)

    def value(self, site: Site, value: Any) -> Any:
        if not self._acts_at(site):
            return value
        return self._switch.replace(value) if self._switch.replace else self._switch.truth


def repairs_of(comparison: Comparison) -> list[Repair] | None:
    """Return the switches that help, or None if the code no longer does what it did in the step."""
    step = comparison.step
    assert step.parent is not None
    assert step.action is not None
    action, world = step.action, step.parent.world
    twins, now = twins_for(world.behaviour), step.schedule.timing.local(action.actor, step.schedule.now_us)

    def effect_with(listener: Listener) -> Transition | None:
        with suppress(Exception, _Endless), twins.heard_by(listener):
            return contextvars.copy_context().run(action.perform, world, now)  # a trial's error is not the latest
        return None

    with silence():
        again = effect_with(census := _Census())
        outcome = outcome_of(action, step.transition)
        if again is None or not is_same_outcome(outcome, outcome_of(action, again), world.behaviour):
            return None
        repairs, work = [], 0
        servers = sorted({*world.servers, *world.servers[action.actor].configuration.members})
        for switch in _switches(census.values, comparison.gaps(), servers):
            if work + census.reports > MAX_WORK:
                break
            effect = effect_with(switched := _Switched(switch, max_reports=4 * census.reports + 200))
            work += switched.reports + (_WORK_OF_THE_ENGINE if effect else _WORK_OF_AN_ERROR)
            with suppress(Exception):  # a switch can leave values that no claim can read, such as a vote from None
                if effect and effect != again and (repair := _as_a_repair(switch, effect, comparison)):
                    repairs.append(repair)
    return repairs


def _as_a_repair(switch: Switch, effect: Transition, comparison: Comparison) -> Repair | None:
    own, parts = comparison.own, comparison.differing_parts(effect)
    if not own.parts - parts:
        return None
    left = Difference(parts, comparison.broken_claims(effect))
    is_whole = not left.claims and (bool(own.claims) or not parts)
    # Another branch may send a message of its own making, but no field may get worse.
    is_no_worse = parts < own.parts or (is_whole and all(part.kind for part in parts - own.parts))
    return Repair(switch, left, is_whole) if is_no_worse else None


def _switches(values: dict[Site, list[Any]], gaps: set[int], servers: Sequence[str]) -> Iterator[Switch]:
    """Yield the switches that are worth a trial. The more telling ones come first, because the work is limited."""
    tested = {site.node for site in values if site.kind is SiteKind.TEST}
    expressions = [site for site in values if site.kind is SiteKind.VALUE and not _is_a_whole_statement(site)]
    conditions = [
        *(site for site in values if site.kind is SiteKind.TEST),
        *(site for site in expressions if site.node not in tested and _kind_of(values[site]) is bool),
    ]
    for site in conditions:
        yield from (Switch(site, How.FLIP, not seen) for seen in dict.fromkeys(values[site]))
    yield from (Switch(site, How.SKIP) for site in values if site.can_be_skipped)
    for site in conditions:
        rounds = list(enumerate(values[site]))[:_MAX_ROUNDS]
        yield from (Switch(site, How.FLIP, not seen, turn) for turn, seen in rounds if values[site].count(seen) > 1)
    shifts = dict.fromkeys([*sorted(gaps, key=lambda gap: (abs(gap), gap))[:_MAX_GAPS], -1, 1])
    for site in sorted(expressions, key=lambda site: isinstance(site.node, ast.Name)):
        for replace in _replacements(values[site], list(shifts), servers):
            yield Switch(site, How.REPLACE, replace=replace)


def _is_a_whole_statement(site: Site) -> bool:
    return isinstance(site.statement, ast.Expr) and site.statement.value is site.node


def _kind_of(values: list[Any]) -> type | None:
    kinds = set(map(type, values))
    return kinds.pop() if len(kinds) == 1 else None


def _replacements(values: list[Any], shifts: list[int], servers: Sequence[str]) -> Iterator[Callable[[Any], Any]]:
    """Yield ways to change a number, the name of a server, or a collection of such names."""
    kind, first = _kind_of(values), values[0]
    if kind is int:
        yield from (partial(int.__add__, shift) for shift in shifts)
    elif kind is str and len(values) == 1 and first in servers:
        yield from (partial(_instead, other) for other in (None, *servers[:_MAX_MEMBERS]) if other != first)
    elif kind in (set, frozenset, list, tuple) and all(type(each) is str and each in servers for each in first):
        yield from (partial(_with_or_without, name) for name in servers[:_MAX_MEMBERS])


def _instead(new: object, _old: object) -> object:
    return new


def _with_or_without(name: str, names: Any) -> Any:
    return type(names)([each for each in names if each != name] if name in names else [*names, name])
