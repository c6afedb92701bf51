"""Check `may_take_over(record, observed_at, now)`, one decision at a time.

A pod must never take over early. But it may be late by less than a second, as it is if it counts whole seconds.
"""

import functools
import itertools
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from raft_lab.base.words import exact_seconds
from raft_lab.course.exercises.function import Case, FunctionExercise, with_rule
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.records import LeaderElectionRecord
from raft_lab.sim.choices import Choices
from raft_lab.sim.switches.names import quote

_OWN_CLOCK = f"{quote('Taking over')} The times in the record come from another pod's clock."
_HOUR = 3_600 * SECOND
_DAY = 24 * _HOUR
_MARGINS_US = (SECOND, SECOND // 2, SECOND // 10, 1_000, 1)
_SHORT_CLOCKS_US = (100 * SECOND, 4_000 * SECOND)  # the second leaves room for a clock that is an hour behind
_HOLDERS = ("pod-a", "pod-b", "pod-c", "a", "0", "Printer-7d4b9_5f1c")


class TakeOverExercise(FunctionExercise):
    """Write `may_take_over(record, observed_at, now)`, which decides whether a pod on standby may take the lease."""

    _harm = "A pod that takes over too early works beside the leader. If it waits too long, nobody works."
    _times = ("now", "observed_at", "record.renew_time_us", "record.acquire_time_us")

    def _cases_text(self, count: int) -> str:
        return f"{count:,} decisions, some a microsecond from the limit"

    def _argument_text(self, argument: object) -> str:
        if isinstance(argument, LeaderElectionRecord):
            return f"<the record of {argument.holder_identity or 'nobody'}>"
        if isinstance(argument, int):
            return f"{argument:_} ({exact_seconds(argument)} s)"
        return super()._argument_text(argument)


class _Case(NamedTuple):
    """A case in which a pod on standby decides whether to take over. The defaults are the plainest values.

    Attributes:
        duration_s: the lease duration.
        waited_us: how long ago the pod saw the record change.
        holder: who holds the lease; '' if it was released.
        skew_us: how far the holder's clock is ahead of the pod's own.
        led_s: how long the holder had led at its last renewal.
        observed_us: the pod's clock when it saw the record change.
        transitions: how often the lease has gone to another holder.
    """

    duration_s: int
    waited_us: int
    holder: str = "pod-a"
    skew_us: int = 0
    led_s: int = 100
    observed_us: int = 1_000_000 * SECOND
    transitions: int = 3

    @property
    def renewed_us(self) -> int:
        """The holder's clock when it wrote the record."""
        return self.observed_us + self.skew_us

    @property
    def record(self) -> LeaderElectionRecord:
        """The record that the pod has read."""
        acquired_us = max(0, self.renewed_us - self.led_s * SECOND)
        return LeaderElectionRecord(self.holder, self.duration_s, acquired_us, self.renewed_us, self.transitions)


def take_over_cases(seed: int) -> Iterator[Case]:
    """Yield single decisions. Cases about whose clock counts come first, as in the lesson."""
    for case in _cases(seed):
        yield functools.partial(_plainest_mistake, case)


@functools.lru_cache(maxsize=2)
def _cases(seed: int) -> list[_Case]:
    choices = Choices("clocks", seed)
    plain = itertools.product(("pod-a", ""), (0, -_HOUR, _HOUR), (15, 10, 60), (0, 9, 14, 16, 59, 61))
    cases = [_Case(duration_s, waited_s * SECOND, holder, skew_us) for holder, skew_us, duration_s, waited_s in plain]
    odd_durations_s = (
        choices.between(3, 9),
        choices.between(16, 59),
        choices.between(61, 999),
        choices.between(3_601, 9_999),
    )
    for duration_s in (15, 1, 2, *odd_durations_s, choices.between(86_401, 200_000)):
        for waited_us in _waits_us(choices, duration_s * SECOND):
            holders = (*choices.shuffled(_HOLDERS)[:4], "")
            cases += [_drawn(choices, duration_s, waited_us, holder) for holder in holders]
    return list(dict.fromkeys(cases))


def _waits_us(choices: Choices, limit_us: int) -> Iterator[int]:
    """Yield waits on both sides of the limit, ever closer to it. Then yield very short and very long ones."""
    for margin_us in _MARGINS_US:
        yield from (limit_us - margin_us, limit_us + margin_us)
    yield from (0, 1, choices.between(1, limit_us - 1), 2 * limit_us, choices.between(3, 200) * limit_us)
    yield from (_HOUR, _DAY, 2**32, 400 * _DAY)  # these look short if the larger units or bits are cut off


def _drawn(choices: Choices, duration_s: int, waited_us: int, holder: str) -> _Case:
    """Return a case in which everything that must not matter is drawn at random."""
    since_1970_us = choices.between(20_000 * _DAY, 21_000 * _DAY)
    observed_us = choices.one_of(
        (0, choices.between(1, SECOND), choices.between(SECOND, _DAY), since_1970_us, since_1970_us)
    )
    skew_us = choices.one_of((0, -1, -1, 1, 1)) * choices.up_to_digits(11) * 1_000
    led_s = choices.one_of((0, choices.up_to_digits(7))) if holder else 0
    transitions = choices.one_of((0, 1, choices.up_to_digits(4)))
    return _Case(duration_s, waited_us, holder, max(skew_us, -observed_us), led_s, observed_us, transitions)


def _plainest_mistake(case: _Case, may_take_over: Callable[..., Any]) -> str:
    """Return what is wrong, or ''. Use plain values for all that the mistake does not depend on."""
    mistake = _in_one_decision(case, may_take_over)
    if not mistake:
        return ""
    for field, value in _Case._field_defaults.items():
        plainer = case._replace(**{field: value})
        if plainer != case and plainer.renewed_us >= 0 and (again := _in_one_decision(plainer, may_take_over)):
            case, mistake = plainer, again
    for clock_us in _SHORT_CLOCKS_US:
        readable = case._replace(observed_us=clock_us)
        if readable.renewed_us >= readable.led_s * SECOND and (again := _in_one_decision(readable, may_take_over)):
            return again
    return _in_one_decision(case, may_take_over) or mistake  # the verdict lists the lines of the last call


def _in_one_decision(case: _Case, may_take_over: Callable[..., Any]) -> str:
    """Return what is wrong with the answer's decision in this case, or ''."""
    given = may_take_over(case.record, case.observed_us, case.observed_us + case.waited_us)
    is_free = not case.holder or case.waited_us >= case.duration_s * SECOND
    may_still_wait = case.holder and case.waited_us < (case.duration_s + 1) * SECOND
    if bool(given) == is_free or (may_still_wait and not given):
        return ""
    scene = " ".join([_record_text(case), _waiting_text(case), *_unusual_facts(case)])
    if is_free:
        why = " It returned None, which counts as no." if given is None else ""
        return with_rule(f"{scene} You may take over, but your function waits.{why}", _why_free(case))
    mistake = f"{scene} You must wait, but your function takes over, and then there can be two leaders."
    waits_us = (case.duration_s - 1, case.duration_s * 1_000 + 1, case.waited_us)  # the verdict lists the last call
    at_once, soon, _ = (may_take_over(case.record, case.observed_us, case.observed_us + us) for us in waits_us)
    if soon and not at_once:
        mistake += " Check your units: the duration is in seconds, and a second has 1,000,000 microseconds."
    return with_rule(mistake, _OWN_CLOCK)


def _unusual_facts(case: _Case) -> Iterator[str]:
    """Yield a sentence for each further value that the mistake depends on."""
    plain = _Case(case.duration_s, case.waited_us)
    if case.observed_us not in (plain.observed_us, *_SHORT_CLOCKS_US):
        yield f"Your clock showed {exact_seconds(case.observed_us)} s then."
    if case.led_s not in (0, plain.led_s):
        led_us = min(case.led_s * SECOND, case.renewed_us)
        yield f"The holder had led for {exact_seconds(led_us)} s."
    if case.transitions != plain.transitions:
        yield f"The record's leader_transitions is {case.transitions:,}."


def _record_text(case: _Case) -> str:
    if not case.holder:
        return "The record names no holder: the last one released the lease."
    holds = "holds" if case.led_s else "has just taken"
    lease = f"{case.holder} {holds} the lease for {case.duration_s:,} s"
    if case.skew_us > 0:
        return f"{lease}, and its clock is {exact_seconds(case.skew_us)} s ahead of yours."
    if case.skew_us < 0:
        return f"{lease}, and its clock is {exact_seconds(-case.skew_us)} s behind yours."
    return f"{lease}."


def _waiting_text(case: _Case) -> str:
    if case.waited_us:
        return f"You saw the record change {exact_seconds(case.waited_us)} s ago."
    return "You saw the record change just now."


def _why_free(case: _Case) -> str:
    return _OWN_CLOCK if case.holder and case.skew_us else quote("Taking over", "no holder")
