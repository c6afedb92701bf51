"""Compare a class with Raft, and return the smallest situation in which it does something else.

Both get every small situation, and `claims.py` compares their results row by row. Where Raft leaves a choice, every
option is right. Each comparison takes only one step of one server, so this is the first check to run: it finds most
mistakes at once, together with the rule that they break.
"""

import functools
import itertools
from collections.abc import Callable, Collection, Iterator
from dataclasses import field, replace
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.base.values import Value
from raft_lab.compare.case import Case
from raft_lab.compare.claims import CLAIMS, LATE, does_more, waits
from raft_lab.compare.designs import alike, plain_raft, uses_committed_configuration
from raft_lab.compare.purity import impurity, names_servers
from raft_lab.compare.reasons import hint, rule
from raft_lab.compare.situations.reached import reached
from raft_lab.compare.situations.situation import THREE, Crash, Situation, kind_of
from raft_lab.compare.situations.small import KINDS, all_small_situations, situations_of, small_situations
from raft_lab.compare.wording import situation_in_words
from raft_lab.raft import AppendEntries, Log, Server, Snapshot, base, with_rules
from raft_lab.raft.guard.step import explained, mistake
from raft_lab.raft.state import Event, Outcome, Receive, State
from raft_lab.sim.tape import Step

MaybeRaft = type[Server] | None


class Difference(Value):
    """The smallest situation in which a handler breaks a rule."""

    situation: str  # the server's state and the event, in words
    expected: str
    found: str
    rule: str  # the rule, with its section
    about: str = ""  # the row of the table in `claims.py` in which they differ
    kind: str = ""
    tried: int = field(default=0, compare=False)  # how many situations had been compared by then

    def __str__(self) -> str:
        return f"{self.situation} {self.expected} {self.found} {self.rule}".strip()

    def in_a_report(self) -> str:
        """Return the paragraph that `explore` and `fuzz` begin with."""
        return f"This class differs from Raft in a single step. {self}"


def differences(
    server: type[Server],
    kinds: Collection[str] = KINDS,
    *,
    raft: MaybeRaft = None,
    or_as: MaybeRaft = None,
    only: Callable[[Situation], bool] | None = None,
) -> Difference | None:
    """Return the smallest difference between `server` and Raft, or None if no situation of these kinds shows one.

    If the class depends on chance or on something that servers share, that is the only difference reported, because the
    next comparison might show something else.

    `raft` is Raft with the choices of the class. With it, the class is also free in everything that a single step
    cannot judge; an exercise asks for exactly what Raft does. `or_as` is Raft without the optional rules. Handlers that
    never check these rules may behave like it, but must still wait for the disk, and delay their votes after a restart.

    If `only` is given, the situations for which it returns False are left out.
    """
    if unknown := sorted(set(kinds) - set(KINDS)):
        raise ValueError(f"there is no kind {unknown[0]!r}; there are {', '.join(KINDS)}")
    wanted = tuple(kind for kind in KINDS if kind in kinds)
    if why := impurity(server):
        return Difference("", "", f"{why}.", "", about="purity")
    late: Difference | None = None
    situations = filter(only, _situations(server, wanted))
    for tried, situation in enumerate(_announced(server, situations), start=1):
        found = difference(server, situation, raft)
        if found and or_as and found.about != "disk" and found.kind != "Restart":
            found = found if difference(server, situation, or_as) else None
        if found is not None and found.about not in LATE:
            return replace(found, tried=tried)
        if found is not None and late is None:
            late = replace(found, tried=tried)
    return late


def single_step_difference(server: Any) -> Difference | None:
    """Return the smallest difference to Raft; None for Raft itself, and for classes with another state machine."""
    is_own = isinstance(server, type) and issubclass(server, Server) and base(server) is not Server
    if not is_own or server.another_machine:
        return None
    try:
        server.initial("S1", Log(Snapshot(THREE)))
    except Exception:  # the class has no first state; the runs that follow say why
        return None
    return _with_and_without_rules(server)


@functools.lru_cache(maxsize=16)
def _with_and_without_rules(server: Any) -> Difference | None:
    """Compare a class as it is, and if that shows nothing, with groups of optional rules on."""
    found = differences(server, raft=alike(server))
    for rules in OPTIONAL:
        ruled = with_rules(server, *rules)
        if found is None and ruled is not server:
            found = differences(ruled, _FEWER, raft=alike(ruled), or_as=alike(server))
            found = found and replace(found, situation=f"With optional rules ({', '.join(rules)}): {found.situation}")
    return found


OPTIONAL = (("leader stickiness", "pre-vote", "check-quorum"), ("slow disk",))  # groups of rules to try, too
_FEWER = tuple(kind for kind in KINDS if kind not in ("AppendEntries", "InstallSnapshot", "PreVote"))  # to save time


def difference(server: type[Server], situation: Situation, raft: MaybeRaft = None) -> Difference | None:
    """Return how `server` differs from Raft in one situation, or None. See `differences` for `raft`."""
    like = raft or plain_raft(server.rules_on, server.compact_above)
    right = _right(like, situation)
    mark = _mark(situation.event)
    try:
        found = stepped(server, _with_first_fields(server, situation))
    except HandlerError as error:
        said = "Raft can handle this event;", f"your code cannot: {error}."
        return Difference(situation_in_words(situation), *said, hint(situation), "error", kind_of(situation))
    if _mark(situation.event) != mark:
        for remembered in (all_small_situations, small_situations, _right):
            remembered.cache_clear()  # otherwise the next class would get the changed message
        return Difference("", "", f"{mistake('changed message', server)}.", "", about="purity", kind=kind_of(situation))
    if found == right or found == replace(right, state=replace(right.state, extra=found.state.extra)):
        return None
    case = Case(situation, right, found, is_free=raft is not None)
    if does_more(case) or waits(case) or _takes_fewer_entries(case, found, like):
        return None
    for about, judge in CLAIMS.items():
        if contrast := judge(case):
            return Difference(situation_in_words(situation), *contrast, rule(case, about), about, kind_of(situation))
    return None


def _takes_fewer_entries(case: Case, found: Outcome, raft: type[Server]) -> bool:
    """Return whether a follower stores and acknowledges only the first entries of a message, as if it had no others."""
    m = case.message
    return isinstance(m, AppendEntries) and any(
        found == stepped(raft, replace(case.situation, event=Receive(replace(m, entries=m.entries[:count]))))
        for count in range(1, len(m.entries))
    )


def _mark(event: Event | Crash) -> int | None:
    """Return a value that changes if a handler modifies the event."""
    try:
        return hash(event)
    except TypeError:
        return None


def _with_first_fields(server: type[Server], situation: Situation) -> Situation:
    """Give a state the first values of the fields that the class declares, if it has none yet."""
    if situation.state.extra or not (server.durable or server.volatile):
        return situation
    return replace(situation, state=replace(situation.state, extra=server.initial("S1", situation.state.log).extra))


def stepped(server: type[Server], situation: Situation) -> Outcome:
    """Return what a class does in a situation."""
    if isinstance(situation.event, Crash):
        return Outcome(explained(f"{server.__name__}.crashed failed", server.crashed, situation.state))
    return server.step(situation.state, situation.event, situation.now)


_right: Any = functools.lru_cache(maxsize=10_000)(stepped)
AHEAD = 50  # how many situations to announce at a time to a class that runs in another process


def _situations(server: type[Server], kinds: tuple[str, ...]) -> Iterator[Situation]:
    """Yield small situations, the smallest first.

    The values of a class's own fields must fit the rest of the state. A class with such fields is therefore tried only
    right after a restart, when volatile fields have their first values, and in situations that its own runs reach. So
    is a class that uses configurations later than Raft, or that prefers some servers.
    """
    prefers = names_servers(server)
    if not (server.durable or server.volatile or prefers or uses_committed_configuration(server)):
        yield from small_situations(*kinds)
        return
    if not server.durable and server.on_restart is Server.on_restart:
        yield from (one for one in small_situations(*kinds) if one.state == Server.crashed(one.state))
    found = dict.fromkeys(reached(server)) if prefers else situations_of(server)
    yield from (one for one in found if kind_of(one) in kinds)


def _announced(server: type[Server], asked: Iterator[Situation]) -> Iterator[Situation]:
    """Yield the situations unchanged, but announce each batch to a class that runs in another process (`foresee`)."""
    foresee = getattr(server, "foresee", None)
    if foresee is None:
        yield from asked
        return
    while batch := list(itertools.islice(asked, AHEAD)):
        known = [_with_first_fields(server, situation) for situation in batch]
        foresee([(s.state, s.event, s.now) for s in known if not isinstance(s.event, Crash)])
        yield from batch


class _Watched:
    """A behaviour that records what happened to which server."""

    def __init__(self, server: type[Server]) -> None:
        self.server, self.initial, self.timers = server, server.initial, server.timers
        self.seen: dict[Situation, None] = {}

    def step(self, state: State, event: Event, now: int = 0) -> Outcome:
        self.seen[Situation(state, event, now)] = None
        return self.server.step(state, event, now)

    def crashed(self, state: State) -> State:
        self.seen[Situation(state, Crash())] = None
        return self.server.crashed(state)


def departure(step: Step) -> Difference | None:
    """Return what a server does at `step` that Raft would not do, or None."""
    if step.parent is None or step.action is None:
        return None
    before = step.parent.world
    server = before.behaviour
    if not (isinstance(server, type) and issubclass(server, Server)):
        return None
    watched = _Watched(server)
    now = step.schedule.timing.local(step.action.actor, step.schedule.now_us)
    step.action.perform(replace(before, behaviour=watched), now)
    return next(filter(None, (difference(server, situation) for situation in watched.seen)), None)
