"""Compare a class with Raft, and return the smallest situation in which it does something else.

Both get every small situation, and `claims.py` compares their results claim by claim. Where Raft leaves a choice, every
option is right. Each comparison takes only one step of one server, so this is the first check to run: it finds most
mistakes at once, together with the rule that they break.
"""

import functools
import itertools
from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import field, replace
from typing import Any, NamedTuple, TypeGuard

from raft_lab.base.cell_progress import note_work
from raft_lab.base.errors import FailureKind, HandlerError
from raft_lab.base.values import Value
from raft_lab.base.words import with_full_stop
from raft_lab.check.compare.allowances import is_allowed, refuses_after_the_election
from raft_lab.check.compare.baseline import Baseline, are_equal_but_for_own_fields
from raft_lab.check.compare.case import Case, Contrast
from raft_lab.check.compare.claims import CLAIMS, LATE
from raft_lab.check.compare.deeds import deed
from raft_lab.check.compare.designs import alike, plain_raft, uses_committed_configuration
from raft_lab.check.compare.purity import impurity, names_servers
from raft_lab.check.compare.reasons import hint, rule
from raft_lab.check.compare.situations.drawn import forget_drawn_situations
from raft_lab.check.compare.situations.reached import reached
from raft_lab.check.compare.situations.situation import THREE, Crash, Situation, kind_of, situation_of
from raft_lab.check.compare.situations.small import (
    KINDS,
    all_small_situations,
    handmade_situations,
    situations_of,
    small_situations,
)
from raft_lab.check.compare.wording import applying_in_words, situation_in_words
from raft_lab.guard.checks import mistake
from raft_lab.guard.explaining import explained
from raft_lab.raft import AppendEntries, Log, Server, Snapshot, base
from raft_lab.raft.own_messages import is_own
from raft_lab.raft.state import ElectionTimeout, Event, Outcome, Receive
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.switches.switching import with_rules
from raft_lab.sim.tape import Step
from raft_lab.sim.traits import ServerTraits

MaybeRaft = type[Server] | None

OPTIONAL = (("leader stickiness", "pre-vote", "check-quorum"), ("slow disk",))
"""The groups of optional rules with which a class is tried, too."""
_KINDS_WITH_OPTIONAL_RULES = tuple(  # fewer, to save time
    kind for kind in KINDS if kind not in ("AppendEntries", "InstallSnapshot", "PreVote")
)
_ABOUT_APPLYING = ("state machine", "clients")  # names of claims
AHEAD = 50  # how many situations to announce at a time to a class that runs in another process


class Difference(Value):
    """The smallest situation in which a handler breaks a rule. Print it to read it as one paragraph.

    Attributes:
        situation: the server's state and the event, in words.
        expected: what Raft does, as the first half of a sentence.
        found: what the class does, as the second half.
        rule: the rule behind it, with its name and its section of the paper, or '' if none fits.
        about: the name of the claim in `claims.py` that fails. It is "error" if the handler raised one, and "purity" if
            the class cannot be trusted. In the latter case, only `found` has a text.
        kind: the kind of the event, such as "RequestVote".
        tried: how many situations had been compared by then.
        step: the state and the event as values, or None if the class cannot be trusted.
        rules_on: the optional rules that were on.
        failure_kind: if the handler raised an error, the `kind` of its `HandlerError`.
        step_number: which step of a verdict's run this is, or None if the situation is not from that run.
        is_habit: whether what the class does is safe, and can only cost time. An exercise then makes only a remark.
    """

    situation: str
    expected: str
    found: str
    rule: str
    about: str = ""
    kind: str = ""
    tried: int = field(default=0, compare=False)
    step: Situation | None = field(default=None, compare=False, repr=False)
    rules_on: tuple[str, ...] = field(default=(), compare=False, repr=False)
    failure_kind: FailureKind | None = field(default=None, compare=False, repr=False)
    step_number: int | None = field(default=None, compare=False, repr=False)
    is_habit: bool = field(default=False, compare=False, repr=False)
    _error: str = field(default="", compare=False, repr=False)  # the message, if the handler raised an error
    _deed: str = field(default="", compare=False, repr=False)  # the mistake behind `found`; see `deeds.py`
    _again: Callable[[], object] | None = field(default=None, compare=False, repr=False)  # repeats what has no `step`

    def __str__(self) -> str:
        return f"{self.situation} {self.expected} {self.found} {self.rule}".strip()

    def what_the_code_does(self) -> str:
        """Return the mistake, or else `found`, as a sentence of its own, which does not say what Raft does.

        Example:
            >>> from raft_lab.check.compare.differences import Difference
            >>> Difference("", "S1 should refuse the vote;", "your code grants the vote.", "").what_the_code_does()
            'Your code grants the vote.'
        """
        if self._deed:
            return f"Your code {self._deed}"
        found = self.found.replace("with your code, ", "after your code has run, ", 1)
        return found[:1].upper() + found[1:] if self.expected else found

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

    Args:
        server: the class to compare.
        kinds: the kinds of events to try, from `KINDS`.
        raft: Raft with the choices of the class; see `designs.alike`. If it is given, the class is also free in
            everything that a single step cannot judge. Otherwise, as in an exercise, it must do exactly what Raft does.
        or_as: Raft without the optional rules. Handlers that never check these rules may behave like it, but must
            still wait for the disk, and delay their votes after a restart.
        only: if it is given, the situations for which it returns False are left out.

    Raises:
        ValueError: there is no such kind.

    Example:
        >>> from raft_lab import Server
        >>> from raft_lab.check.compare.differences import differences
        >>> differences(Server, ["RequestVote"]) is None
        True
        >>> class Deaf(Server):
        ...     def on_request_vote(self, m):
        ...         pass
        >>> difference = differences(Deaf, ["RequestVote"])
        >>> print(difference.expected, difference.found)
        S1 should send S2 one reply; your code sends nothing.
    """
    if unknown := sorted(set(kinds) - set(KINDS)):
        raise ValueError(f"there is no kind {unknown[0]!r}; there are {', '.join(KINDS)}")
    if why := impurity(server):
        return _impure(why)
    situations = _situations(server, tuple(kind for kind in KINDS if kind in kinds))
    if only is not None:
        situations = filter(only, situations)
    return compare_in(situations, server, raft, or_as).difference


class Comparison(NamedTuple):
    """The result of comparing a class with Raft in one or more situations.

    Attributes:
        difference: where it breaks a rule, or None.
        is_exact: whether it has done exactly what Raft does, even where it had a choice.
    """

    difference: Difference | None
    is_exact: bool = False


def compare_in(
    situations: Iterable[Situation], server: type[Server], raft: MaybeRaft = None, or_as: MaybeRaft = None
) -> Comparison:
    """Compare a pure class with Raft in these situations, in their order. See `differences` for the other arguments."""
    is_exact = True
    is_usual_raft = raft is not None and raft is plain_raft(server.rules_on, None, Server)
    baseline = Baseline.of(server) if is_usual_raft else None
    has_own_states = baseline is not None and needs_own_runs(server)

    first_minor: Difference | None = None  # reported only if nothing more important follows
    for tried, situation in enumerate(_announced(server, iter(situations)), start=1):
        note_work("situations")
        if baseline is not None and _needs_only_raft(baseline, situation, has_own_states):
            continue
        mismatch, is_exact_here = _compare_step(server, situation, raft)
        is_exact = is_exact and is_exact_here
        if mismatch is None or _only_ignores_optional_rules(server, situation, mismatch, or_as):
            continue
        if mismatch.about not in LATE and not mismatch.is_habit:
            return Comparison(replace(mismatch, tried=tried))
        if first_minor is None or (first_minor.is_habit and not mismatch.is_habit):
            first_minor = replace(mismatch, tried=tried)
    return Comparison(first_minor, is_exact)


def _needs_only_raft(baseline: Baseline, situation: Situation, has_own_states: bool) -> bool:
    if isinstance(situation.event, Crash):
        return True  # a class with a baseline crashes as Raft does
    return baseline.needs_only_raft(situation.state, situation.event, situation.now, has_departed=has_own_states)


def _only_ignores_optional_rules(
    server: type[Server], situation: Situation, mismatch: Difference, without_rules: MaybeRaft
) -> bool:
    """Return whether the class does what Raft does without the optional rules, in a step where that is safe."""
    if without_rules is None:
        return False
    if mismatch.about == "disk" or mismatch.kind == "Restart":  # ignoring these rules would lose data or break leases
        return False
    return difference(server, situation, without_rules) is None


def _impure(why: str, kind: str = "") -> Difference:
    return Difference(situation="", expected="", found=f"{why}.", rule="", about="purity", kind=kind)


def single_step_difference(server: Any) -> Difference | None:
    """Return the smallest difference between a whole class and Raft, as `explore` and `fuzz` report it, or None.

    Args:
        server: the class. Raft itself, and classes with another state machine, are not compared. Nor are Paxos and
            classes with other quorums, which differ from Raft on purpose, or pages, which may have any safe design.
    """
    if not is_compared(server):
        return None
    try:
        server.initial("S1", Log(Snapshot(THREE)))
    except Exception:  # the class has no first state; the runs that follow say why
        return None
    return _with_and_without_rules(server)


def is_compared(server: Any) -> bool:
    """Return whether the class `server` is a user's change to the engine's own handlers."""
    if not _is_server_class(server) or base(server) is Server or server.another_machine:
        return False
    traits = ServerTraits(server)
    return not (traits.is_relative or traits.is_page or traits.needs_example_commands)


def _is_server_class(behaviour: object) -> TypeGuard[type[Server]]:
    return isinstance(behaviour, type) and issubclass(behaviour, Server)


@functools.lru_cache(maxsize=16)
def _with_and_without_rules(server: type[Server]) -> Difference | None:
    """Compare a class as it is, and if that shows nothing, with groups of optional rules on."""
    if mismatch := differences(server, raft=alike(server)):
        return mismatch
    for rules in OPTIONAL:
        variant = with_rules(server, *rules)
        if variant is server:  # these rules were on already
            continue
        if mismatch := differences(variant, _KINDS_WITH_OPTIONAL_RULES, raft=alike(variant), or_as=alike(server)):
            return replace(mismatch, situation=f"With optional rules ({', '.join(rules)}): {mismatch.situation}")
    return None


def difference(server: type[Server], situation: Situation, raft: MaybeRaft = None) -> Difference | None:
    """Return how a class differs from Raft in one situation, or None.

    Args:
        server: the class to compare.
        situation: a state and an event.
        raft: Raft with the choices of the class; see `differences`.
    """
    return _compare_step(server, situation, raft).difference


def differs_like(known: Difference, server: type[Server], situation: Situation) -> bool:
    """Return whether the class `server` differs from Raft in a `situation` of the same kind as the `known` one."""
    return kind_of(situation) == known.kind and difference(server, situation, alike(server)) is not None


def _compare_step(server: type[Server], situation: Situation, raft: MaybeRaft) -> Comparison:
    if isinstance(situation.event, Receive) and is_own(situation.event.message):
        return Comparison(None)  # Raft has no handler to compare with
    standard = Shop if ServerTraits(server).sells_tickets else Server
    reference = raft or plain_raft(server.rules_on, server.compact_above, standard)
    expected = _expected_outcome(reference, situation)
    event_before = _fingerprint(situation.event)
    try:
        if _has_no_election_timer(situation, reference, server):
            return Comparison(None, is_exact=True)
        actual = stepped(server, _with_initial_own_fields(server, situation))
    except HandlerError as error:
        return Comparison(failure_in(situation, server, error))
    if _fingerprint(situation.event) != event_before:  # the handler has modified its message
        _forget_situations()
        return Comparison(_impure(mistake("changed message", server), kind_of(situation)))

    if are_equal_but_for_own_fields(expected, actual):
        return Comparison(None, is_exact=True)
    case = Case(situation, expected, actual, is_free=raft is not None, raft=reference)
    does_less_than_asked = refuses_after_the_election(case) or _takes_fewer_entries(case, actual, reference)
    if is_allowed(case) or (does_less_than_asked and case.is_free):
        return Comparison(None)
    habit = None
    for about, claim in CLAIMS.items():
        if failed := claim(case):
            described = _describe(server, situation, failed, rule(case, about), about)
            described = described if failed.is_habit else replace(described, _deed=deed(case, about))
            if about in _ABOUT_APPLYING and actual.state.last_applied == expected.state.last_applied:
                words = applying_in_words(situation.state, expected.state)  # how it came to commit is no part of this
                described = replace(described, situation=words or described.situation)
            if does_less_than_asked:  # that is safe, but it is not what Figure 2 says
                return Comparison(replace(described, is_habit=True))
            if not failed.is_habit:
                return Comparison(described)
            habit = habit or described
    return Comparison(habit)


def failure_in(situation: Situation, server: type[Server], error: HandlerError) -> Difference:
    """Return the difference for a class that raises an error in a situation."""
    contrast = Contrast("Raft can handle this event;", f"your code fails: {with_full_stop(str(error))}")
    failure = _describe(server, situation, contrast, hint(situation), about="error")
    return replace(failure, failure_kind=error.kind, _error=str(error))


def _has_no_election_timer(situation: Situation, *servers: type[Server]) -> bool:
    """Return whether the event is a timeout that cannot happen in these classes. Handlers need not expect it."""
    if not isinstance(situation.event, ElectionTimeout) or situation.state.configuration.is_voter(situation.state.id):
        return False
    return not any("election" in explained("timers failed", server.timers, situation.state) for server in servers)


def _describe(server: type[Server], situation: Situation, contrast: Contrast, reason: str, about: str) -> Difference:
    words = situation_in_words(situation, about)
    kind = kind_of(situation)
    expected, found, is_habit = contrast
    return Difference(
        words, expected, found, reason, about, kind, step=situation, rules_on=server.rules_on, is_habit=is_habit
    )


def _takes_fewer_entries(case: Case, actual: Outcome, raft: type[Server]) -> bool:
    """Return whether a follower stores and acknowledges only the first entries of a message, as if it had no others.

    `actual` is the outcome as the class returned it. `case.actual` also counts messages that wait for the disk.
    """
    request = case.message
    if not isinstance(request, AppendEntries):
        return False
    for count in range(1, len(request.entries)):
        shorter = replace(request, entries=request.entries[:count])
        if actual == stepped(raft, replace(case.situation, event=Receive(shorter))):
            return True
    return False


def _fingerprint(event: Event | Crash) -> int | None:
    """Return a value that changes if a handler modifies the event."""
    try:
        return hash(event)
    except TypeError:  # the handler has put something mutable into it
        return None


def _forget_situations() -> None:
    """Empty the caches after a handler has changed a message. Otherwise the next class would get that message."""
    all_small_situations.cache_clear()
    small_situations.cache_clear()
    handmade_situations.cache_clear()
    forget_drawn_situations()
    _expected_outcome.cache_clear()


def _with_initial_own_fields(server: type[Server], situation: Situation) -> Situation:
    """Give a state the initial values of the fields that the class declares, if it has none yet."""
    state = situation.state
    if state.extra or not (server.durable or server.volatile):
        return situation
    return replace(situation, state=replace(state, extra=server.initial("S1", state.log).extra))


def stepped(server: type[Server], situation: Situation) -> Outcome:
    """Return what the class `server` does in a `situation`."""
    if isinstance(situation.event, Crash):
        return Outcome(explained(f"{server.__name__}.crashed failed", server.crashed, situation.state))
    return server.step(situation.state, situation.event, situation.now)


_expected_outcome: Any = functools.lru_cache(maxsize=10_000)(stepped)  # only for Raft, which is pure


def _situations(server: type[Server], kinds: tuple[str, ...]) -> Iterator[Situation]:
    """Yield the situations in which to try a class.

    Most classes get the situations of Raft's runs, the smallest first. But some could never be in those states: the
    values of their own fields must fit the rest, or they prefer some servers, or use configurations later than Raft.
    They get the situations of their own runs, and if possible those of Raft right after a restart.
    """
    if not needs_own_runs(server):
        yield from small_situations(*kinds)
        return
    restarts_like_raft = not server.durable and server.on_restart is Server.on_restart
    if restarts_like_raft:  # its volatile fields then have their initial values
        yield from filter(_is_just_restarted, small_situations(*kinds))
    # `situations_of` renames the servers, which is wrong if names matter to the class.
    own_situations = dict.fromkeys(reached(server)) if names_servers(server) else situations_of(server)
    yield from (situation for situation in own_situations if kind_of(situation) in kinds)


def needs_own_runs(server: type[Server]) -> bool:
    """Return whether a class could never be in some of the states that Raft's own servers get into."""
    return bool(server.durable or server.volatile) or names_servers(server) or uses_committed_configuration(server)


def _is_just_restarted(situation: Situation) -> bool:
    """Return whether the state has nothing that a crash would erase."""
    return situation.state == Server.crashed(situation.state)


def _announced(server: type[Server], situations: Iterator[Situation]) -> Iterator[Situation]:
    """Yield the situations unchanged, but announce them in batches to a class that runs in another process.

    The grader's classes have a method `foresee` for that. It saves them a round trip for each step.
    """
    prefetch = ServerTraits(server).prefetch
    if prefetch is None:
        yield from situations
        return
    while batch := list(itertools.islice(situations, AHEAD)):
        steps = [_with_initial_own_fields(server, situation) for situation in batch]
        prefetch([(step.state, step.event, step.now) for step in steps if not isinstance(step.event, Crash)])
        yield from batch


def departure(step: Step) -> Difference | None:
    """Return what a server does at one step of a run that Raft would not do, or None.

    Args:
        step: a step from a cluster's history.
    """
    if step.parent is None or step.action is None:
        return None
    before = step.parent.world
    server = before.behaviour
    if not _is_server_class(server):
        return None
    now = step.schedule.timing.local(step.action.actor, step.schedule.now_us)
    situation = situation_of(before, step.action, now)
    return None if situation is None else difference(server, situation)
