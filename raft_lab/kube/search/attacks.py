"""The known ways to make two pods work at the same time. Each goes from one deadline to the next.

An attack only proposes a run. It counts if the lab's pods then do overlap.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from math import ceil, inf
from typing import NamedTuple

from raft_lab.kube.api.requests import Delete
from raft_lab.kube.search.question import OLD, Patience, Question, Span, number
from raft_lab.kube.search.stage import MESSAGE_S, MOMENT_S, StagedElection

_JUST_BEFORE_S = 0.01  # how long before a timeout a late reply arrives
_LEAST_OVERLAP_S = 0.005
_MAX_UNSEEN_RENEWALS = 100
_PLAIN_OVERLAP_S = 1  # a late reply comes only as late as an overlap of this length needs


class Attack(NamedTuple):
    """A run that should end with two pods that work.

    Attributes:
        reason: why it does, in one sentence.
        perform: starts the pods and causes the faults.
        remark: a sentence about the length of the overlap, or "".
        sure_overlap_s: how long the overlap lasts at least, so that writes can be spread over it.
    """

    reason: str
    perform: Callable[[StagedElection], None]
    remark: str = ""
    sure_overlap_s: float = 0


def attacks(question: Question, patience: Patience) -> Iterator[Attack]:
    """Yield the attacks that the settings and the faults allow, the most ordinary one first."""
    settings, allowed = question.settings, question.allowed
    if patience.seconds < inf:
        yield from _outlasting_the_lease(question, patience.seconds)
    if settings.release_on_cancel and settings.time_to_stop:
        to_stop = number(settings.time_to_stop)
        reason = f"At a shutdown, the leader releases the lease at once, but its work needs {to_stop} s to stop."
        yield Attack(reason, _shut_down_and_release)
    if settings.release_on_cancel and allowed.cuts >= 2:
        release = number(question.release_s)
        reason = f"A leader that gives up releases the lease, and works on for {release} s while the reply is stuck."
        yield Attack(reason, _hold_the_reply_to_the_release)
    if allowed.deleted_leases:
        span = Span(retry=settings.retry_period, deadline=settings.renew_deadline, to_stop=settings.time_to_stop)
        reason = f"Another pod creates a deleted Lease at once, but the leader stops only after {span}."
        yield Attack(reason, _delete, sure_overlap_s=settings.renew_deadline)


def _outlasting_the_lease(question: Question, wait_s: float) -> Iterator[Attack]:
    """Yield the attacks in which the successor waits as long as it should."""
    settings, wait = question.settings, question.describe_wait(wait_s)
    if question.allowed.pauses:
        goes_on = Span(deadline=settings.renew_deadline, to_stop=settings.time_to_stop)
        reason = f"After a pause of more than {wait}, another pod can lead, but the old leader works on for {goes_on}."
        yield Attack(reason, _pause, sure_overlap_s=settings.renew_deadline)

    for is_slow in (False, True) if question.allowed.slow_clocks else (False,):
        for span in _spans(question, wait_s, is_slow):
            if span.total_s < wait_s + _LEAST_OVERLAP_S:
                continue
            perform = _after_a_renewal if span.retry else _after_the_takeover
            reason = f"{_leader_does(span)}, but the others wait only {wait}."
            could_be_later = span.retry and 0 < span.late < _latest_renewal_s(question) - _JUST_BEFORE_S
            yield Attack(reason, partial(perform, span), "A later reply makes that longer." if could_be_later else "")


def _leader_does(span: Span) -> str:
    if span.deadline and span.late:
        return f"If a cut makes a reply late, the leader can stop after {span}"
    if span.deadline or span.to_stop:
        return f"The leader stops after {span}"
    if span.retry:
        return f"The leader's next visible renewal comes after {span}"
    return f"If the reply to a takeover is {number(span.total_s)} s late, the pod still starts to work"


def _spans(question: Question, wait_s: float, is_slow: bool) -> Iterator[Span]:
    """Yield how long a leader can be made to go on, with the fewest cuts first. `proof` explains the parts."""
    settings, cuts, timeout = question.settings, question.allowed.cuts, question.timeout_s
    undisturbed = Span(retry=settings.retry_period, is_slow=is_slow)
    undisturbed = replace(undisturbed, unseen=_unseen_renewals(undisturbed, wait_s) * settings.retry_period)
    shut_down = replace(undisturbed, to_stop=settings.time_to_stop)
    cut_off = replace(shut_down, deadline=settings.renew_deadline, release=question.release_s)

    def with_late_reply(span: Span, longest_s: float) -> Span:
        needed_s = (wait_s + _PLAIN_OVERLAP_S - span.total_s) / span.slowdown
        return replace(span, late=max(MOMENT_S, min(needed_s, longest_s - _JUST_BEFORE_S)))

    if cuts >= 1:
        yield cut_off
    yield undisturbed
    if settings.time_to_stop and not settings.release_on_cancel:
        yield shut_down
    if cuts >= 1:
        yield with_late_reply(Span(is_slow=is_slow), timeout)
    if cuts >= 2:
        yield with_late_reply(cut_off, _latest_renewal_s(question))
        yield with_late_reply(replace(cut_off, unseen=0, retry=0), timeout)


def _latest_renewal_s(question: Question) -> float:
    """Return how late one cut can make the success of a renewal: its update times out, and then a read is held."""
    return min(question.settings.renew_deadline, 2 * question.timeout_s)


def _unseen_renewals(span: Span, wait_s: float) -> int:
    """Return how many more renewals fit into the second of the first one, before the successor takes the lease."""
    request_s = 2 * MESSAGE_S / span.slowdown
    room_s = min(1, wait_s / span.slowdown) - 2 * request_s
    return min(_MAX_UNSEEN_RENEWALS, max(0, ceil(room_s / (span.retry + request_s)) - 1))


# The runs


def _after_a_renewal(span: Span, stage: StagedElection) -> None:
    """Let the leader go on for this span after a renewal that the successor has seen at once."""
    stage.start_leader(is_slow=span.is_slow)
    if span.unseen:
        stage.start_successor()
        for _ in range(1 + round(span.unseen / span.retry)):
            stage.wait_for_a_write()
        stage.say(f"{OLD} renews the lease again. The record looks the same, because pods compare whole seconds.")
    else:
        _renew_and_start_successor(stage)

    if span.late:
        _delay_the_reply(span, stage)
        stage.say(f"{OLD} is connected again. It hears that it has renewed the lease, and counts its time from now.")
    stage.wait(MOMENT_S)
    if span.deadline:
        _cut(stage)
    elif span.to_stop:
        stage.wait(span.retry * span.slowdown - 2 * MOMENT_S)
        stage.electors.stop(OLD)
        stage.say(f"{OLD} is asked to shut down, just before its next renewal.")


def _after_the_takeover(span: Span, stage: StagedElection) -> None:
    """Let the leader hear late that it has taken the lease."""
    stage.start_leader(is_slow=span.is_slow)
    stage.start_successor()
    _delay_the_reply(span, stage)
    stage.wait_until_working(OLD)
    stage.say(f"{OLD} is connected again. It hears only now that it has the lease, and starts to work.")
    if span.deadline:
        _cut(stage)


def _pause(stage: StagedElection) -> None:
    stage.start_leader()
    _renew_and_start_successor(stage)
    stage.wait(MOMENT_S)
    pause_s = ceil(stage.patience.seconds + 2 * stage.question.settings.retry_period + 1)
    stage.electors.pause(OLD, pause_s)
    stage.say(f"{OLD} is paused for {pause_s} s.")
    stage.wait_until_working(OLD)
    stage.say(f"{OLD} continues its work. It does not know that it has been replaced.")


def _shut_down_and_release(stage: StagedElection) -> None:
    stage.start_leader()
    _renew(stage)
    stage.wait(MOMENT_S)
    stage.electors.stop(OLD)
    stage.wait_for_a_write()
    stage.say(f"{OLD} is asked to shut down. It releases the lease, while its work is still stopping.")
    stage.start_successor()


def _hold_the_reply_to_the_release(stage: StagedElection) -> None:
    settings = stage.question.settings
    stage.start_leader()
    _renew(stage)
    stage.wait(MOMENT_S)
    _cut(stage)
    stage.wait(settings.retry_period + settings.renew_deadline)
    stage.electors.mend(OLD)
    stage.wait_for_a_write()
    stage.say(f"{OLD} gives up, is connected again, and releases the lease.")
    _cut(stage, ", before the reply arrives")
    stage.start_successor()


def _delete(stage: StagedElection) -> None:
    stage.start_leader()
    _renew(stage)
    stage.electors.ask(Delete("leases", stage.electors.namespace, stage.electors.election))
    stage.say("Another client deletes the Lease.")
    stage.start_successor()


# Their parts


def _renew(stage: StagedElection) -> None:
    """Wait for the renewal that follows a takeover at once, and for the next one. Its reply is then on its way."""
    stage.wait_for_a_write()
    stage.wait_for_a_write()
    stage.say(f"{OLD} renews the lease.")


def _renew_and_start_successor(stage: StagedElection) -> None:
    _renew(stage)
    stage.start_successor()


def _cut(stage: StagedElection, when: str = "") -> None:
    stage.electors.cut(OLD)
    stage.say(f"{OLD} is cut off from the API server{when}.")


def _delay_the_reply(span: Span, stage: StagedElection) -> None:
    _cut(stage, ", before the reply arrives")
    stage.wait(span.late * span.slowdown)
    stage.electors.mend(OLD)
