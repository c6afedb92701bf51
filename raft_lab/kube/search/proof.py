"""Prove that no two pods work at the same time, for any number of pods and all real-valued timings.

Let L be the lease duration in whole seconds, D the renew deadline, R the retry period, T the request timeout and S the
time to stop. A cut holds a pod's messages in one or both directions. Outside of cuts, requests take no time.
`assumptions` tells users the rest of what this proof needs.

**The others wait L.** Take any write of a leader, and call the moment at which a record that looks the same was first
stored *the change*. Another pod writes only the version that it has read, and only after that version has looked the
same to it for L. So it takes the lease no earlier than L after the change. Jitter, a cut or a slow clock of that pod
can only delay this. Therefore it is enough to show that within L of each change, the leader has made the next change,
or has stopped working and writing. That time has these parts:

- *Unseen renewals.* Records look the same if their renewTime is in the same second, which hides less than 1 s.
  Undisturbed renewals are R apart, so they hide the largest multiple of R below 1 s. A cut can start an attempt between
  these beats, in two ways. First, a request can time out within the second, if T is below 1 s. Second, a reply can be
  less than 1 s late. But that cut gains more in the next part, so this counts only if there are cuts for both.
- *A late reply.* The leader counts from the reply, not from the write. An attempt has up to three requests: an update
  that is stored but times out, a read, and the same update again. One cut can delay the success by 2T, because it must
  end to let the read through. Two cuts can delay it by 3T. A renewal also ends after D.
- *A late takeover.* A takeover has no deadline, but only its update can be late. To begin an attempt with an update,
  the pod must have read its own name. That takes two earlier attempts and a cut for each. If T + R is below 1 s, those
  attempts can look the same as the last one, so that each cut adds a timeout.
- *The end.* The leader sleeps for R, except after a takeover. If no cut is left, its next renewal succeeds, or it is
  shut down before that and works for another S. If a cut is left, it tries for D, then tries to release the lease
  until the first request times out, and then works for another S.

`_longest_spans` lists the ways to spend the cuts. It leaves out spending all of them on the reply to a renewal: that
delay is at most D, so keeping one cut for the end takes at least as long. A slow clock doubles each part.

**A release ends the wait.** The others take a released lease at once. After a shutdown, the work has been canceled
before the release. After a failed renewal, it is canceled when the reply to the release arrives. So a release is safe
only if S is 0 and no second cut can hold that reply. This needs client-go 0.31. Before that, a release had no deadline.
Before 0.30, a renewal began with a read, so one cut that holds only replies could fail it and let the release through.
Before 0.38, a release after a takeover erases the successor's name. The spans include the release, so none is so late.

A pause can last longer than any lease, and nobody waits for a deleted Lease. So there is no proof with these faults.

tests/kube/test_longest_span.py checks the spans against all placements of up to three cuts.
"""

from dataclasses import replace
from math import ceil, inf
from typing import NamedTuple

from raft_lab.kube.search.question import Question, Span, number

LEAST_SPARE_S = 0.05  # real requests take some time, so a smaller margin proves nothing

# For how many timeouts one cut, two cuts and so on can delay a success. The last number holds for all further cuts.
_TIMEOUTS_OF_A_RENEWAL = (2, 3)
_TIMEOUTS_OF_A_TAKEOVER = (1, 1, 2, 3)
_TIMEOUTS_OF_A_TAKEOVER_WITH_QUICK_RETRIES = (1, 2, 3)


class Proof(NamedTuple):
    """Why something never happens.

    Attributes:
        reason: one sentence.
        spare_s: by how much the leader may be late; None if the reason is a fence.
    """

    reason: str
    spare_s: float | None = None


def prove_no_overlap(question: Question) -> Proof | None:
    """Return why no two pods ever work at the same time, or None if that cannot be proven."""
    if question.allowed.deleted_leases or _may_release_while_working(question):
        return None
    wait_s = shortest_wait_s(question)
    if wait_s == inf:
        return Proof("Your may_take_over never takes a lease that another pod holds.", inf)
    spare_s = round(wait_s - longest_span(question).total_s, 6)
    if question.allowed.pauses or spare_s < LEAST_SPARE_S:
        return None
    return Proof(f"{_comparison(question)}.", spare_s)


def why_undecided(question: Question) -> str:
    """Return a sentence for a question that has neither a proof nor a run."""
    span_s, wait_s = longest_span(question).total_s, shortest_wait_s(question)
    is_unbounded = question.allowed.pauses or question.allowed.deleted_leases or span_s == inf
    if is_unbounded or _may_release_while_working(question):
        return "These settings do not rule it out, but the lab's pods did not do it in the runs that were tried."
    if abs(wait_s - span_s) < LEAST_SPARE_S:
        return f"{_comparison(question)}, so the speed of single requests decides."
    return (
        f"The leader may go on for up to {longest_span(question)}, and the others wait "
        f"{question.describe_wait(wait_s)}, but the lab's pods did not overlap in the runs that were tried."
    )


def shortest_wait_s(question: Question) -> float:
    """Return how long the others wait at least, whatever their wall clocks show."""
    return min(patience.seconds for patience in question.patiences)


def longest_span(question: Question) -> Span:
    """Return the longest time from a change of the Lease until the leader has changed it again, or has stopped."""
    return max(_longest_spans(question), key=lambda span: span.total_s)


def _longest_spans(question: Question) -> list[Span]:
    """Return the longest span for each way to spend the cuts."""
    settings, cuts, timeout = question.settings, question.allowed.cuts, question.timeout_s
    retry, deadline = settings.retry_period, settings.renew_deadline
    shut_down = Span(to_stop=settings.time_to_stop, is_slow=question.allowed.slow_clocks > 0)
    cut_off = replace(shut_down, deadline=deadline, release=question.release_s)

    def after_a_renewal(end: Span, cuts_for_the_reply: int) -> Span:
        can_leave_the_beat = cuts_for_the_reply >= (1 if timeout < 1 else 2)
        unseen = 1 if can_leave_the_beat else (ceil(1 / retry) - 1) * retry
        late = min(deadline, _lateness(_TIMEOUTS_OF_A_RENEWAL, cuts_for_the_reply, timeout))
        return replace(end, unseen=unseen, late=late, retry=retry)

    def after_the_takeover(end: Span, cuts_for_the_reply: int) -> Span:
        if cuts_for_the_reply >= 1 and timeout + retry < 1:
            late = _lateness(_TIMEOUTS_OF_A_TAKEOVER_WITH_QUICK_RETRIES, cuts_for_the_reply, timeout)
            return replace(end, unseen=1, late=late)
        return replace(end, late=_lateness(_TIMEOUTS_OF_A_TAKEOVER, cuts_for_the_reply, timeout))

    if cuts == 0:
        return [after_a_renewal(shut_down, 0)]
    return [
        after_a_renewal(cut_off, cuts - 1),
        after_the_takeover(cut_off, cuts - 1),
        after_the_takeover(shut_down, cuts),
    ]


def _lateness(timeouts_by_cuts: tuple[int, ...], cuts: int, timeout_s: float) -> float:
    if cuts == 0:
        return 0
    return timeout_s * timeouts_by_cuts[min(cuts, len(timeouts_by_cuts)) - 1]


def _may_release_while_working(question: Question) -> bool:
    settings = question.settings
    can_be_held_up = question.allowed.cuts >= 2 or question.allowed.pauses > 0
    return settings.release_on_cancel and (settings.time_to_stop > 0 or can_be_held_up)


def _comparison(question: Question) -> str:
    span = longest_span(question)
    wait = question.describe_wait(shortest_wait_s(question))
    if span.deadline:
        return f"The leader stops after {span}, and the others wait {wait}"
    if span == Span(retry=span.retry):
        return f"The leader renews every {number(span.retry)} s, and the others wait {wait}"
    return f"The leader renews or stops after {span}, and the others wait {wait}"
