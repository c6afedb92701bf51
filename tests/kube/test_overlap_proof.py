"""The proof behind "Never": its sums of seconds, its limits, its assumptions, and the advice that rests on it.

The sums follow the docstring of `proof.py`. Unless a case says otherwise, the lease lasts 15 s, the renew deadline is
10 s, the retry period 2 s, and the request timeout 5 s.
"""

from dataclasses import asdict
from math import inf

import pytest

from kube.questions import asked, keeps_the_newest
from raft_lab.kube import can_two_work
from raft_lab.kube.search.advice import advise
from raft_lab.kube.search.assumptions import about_faults, about_settings, joined
from raft_lab.kube.search.fences import prove_no_late_write
from raft_lab.kube.search.proof import Proof, longest_span, prove_no_overlap, why_undecided
from raft_lab.kube.search.question import Allowed, Span, allowed_faults, number

HASTY = (2, 0.13, 0.1)  # several attempts fit into one second


@pytest.mark.parametrize(
    ("question", "span"),
    [
        (asked(), Span(retry=2)),
        (asked(cuts=1), Span(retry=2, deadline=10)),
        # Renewals within one second look alike.
        (asked(15, 10, 1), Span(retry=1)),
        (asked(15, 10, 0.5), Span(unseen=0.5, retry=0.5)),
        (asked(15, 10, 0.3), Span(unseen=0.9, retry=0.3)),
        # One cut makes the reply to a renewal two timeouts late, and more cuts three. The last cut is for the end.
        (asked(cuts=2, request_timeout=2), Span(late=4, retry=2, deadline=10)),
        (asked(cuts=3, request_timeout=2), Span(unseen=1, late=6, retry=2, deadline=10)),
        (asked(cuts=9, request_timeout=2), Span(unseen=1, late=6, retry=2, deadline=10)),
        (asked(cuts=3), Span(unseen=1, late=10, retry=2, deadline=10)),  # the renew deadline limits it
        # A request that times out within the second moves the renewals off their beat.
        (asked(cuts=1, request_timeout=0.9), Span(retry=2, deadline=10)),
        (asked(cuts=2, request_timeout=0.9), Span(unseen=1, late=1.8, retry=2, deadline=10)),
        (asked(cuts=2, request_timeout=1), Span(late=2, retry=2, deadline=10)),
        # A takeover has no deadline.
        (asked(cuts=1, request_timeout=30), Span(late=30)),
        (asked(cuts=2, request_timeout=30), Span(late=30, deadline=10)),
        (asked(cuts=3, request_timeout=30), Span(late=60)),
        (asked(cuts=4, request_timeout=30), Span(late=90)),
        (asked(cuts=5, request_timeout=30), Span(late=90, deadline=10)),
        (asked(cuts=1, request_timeout=0), Span(late=inf)),
        # If a timeout and a retry take less than a second, each cut adds a timeout to a takeover.
        (asked(*HASTY, cuts=1, request_timeout=0.8), Span(unseen=1, late=0.8)),
        (asked(*HASTY, cuts=2, request_timeout=0.8), Span(unseen=1, late=1.6)),
        (asked(*HASTY, cuts=3, request_timeout=0.8), Span(unseen=1, late=2.4)),
        (asked(*HASTY, cuts=4, request_timeout=0.8), Span(unseen=1, late=2.4, deadline=0.13)),
        (asked(*HASTY, cuts=2, request_timeout=0.9), Span(unseen=1, late=0.13, retry=0.1, deadline=0.13)),
        (asked(2, 0.5, 0.4, cuts=1, request_timeout=0.1), Span(unseen=0.8, retry=0.4, deadline=0.5)),
        (asked(2, 0.9, 0.3, cuts=1, request_timeout=0.1), Span(unseen=0.9, retry=0.3, deadline=0.9)),
        # The end
        (asked(release_on_cancel=True), Span(retry=2)),
        (asked(cuts=1, release_on_cancel=True), Span(retry=2, deadline=10, release=5)),
        (asked(cuts=1, release_on_cancel=True, request_timeout=12), Span(retry=2, deadline=10, release=10)),
        (asked(time_to_stop=3), Span(retry=2, to_stop=3)),
        (asked(cuts=1, time_to_stop=3, slow_clocks=1), Span(retry=2, deadline=10, to_stop=3, is_slow=True)),
    ],
)
def test_how_long_a_leader_can_go_on(question, span):
    assert asdict(longest_span(question)) == pytest.approx(asdict(span))


@pytest.mark.parametrize(
    ("span", "text"),
    [
        (Span(retry=2), "2 s"),
        (Span(late=1.5), "1.5 s (late reply)"),
        (Span(retry=0.1, deadline=0.2), "0.1 + 0.2 = 0.3 s"),
        (Span(retry=2, is_slow=True), "2 (slow clock) × 2 = 4 s"),
        (Span(retry=2, deadline=10, is_slow=True), "2 (slow clock) × (2 + 10) = 24 s"),
        (
            Span(1, 2, 3, 4, 5, 6),
            "1 (renewals that look alike) + 2 (late reply) + 3 + 4 + 5 (release) + 6 (time to stop) = 21 s",
        ),
    ],
)
def test_a_span_is_written_as_its_sum(span, text):
    assert str(span) == text


def test_seconds_are_exact_to_a_microsecond_and_have_no_exponent():
    assert Span(retry=1.000001, deadline=0.0000004).total_s == 1.000001
    assert [number(seconds) for seconds in (100, 0, 2.5, 1e-6, 1e7)] == ["100", "0", "2.5", "0.000001", "10000000"]


@pytest.mark.parametrize(
    ("question", "spare_s"),
    [
        (asked(), 13),
        (asked(15.9, 10, 2, cuts=1), 3),  # the Lease has whole seconds
        (asked(cuts=1, time_to_stop=2.95), 0.05),
        (asked(cuts=1, time_to_stop=2.949999), 0.050001),
        (asked(cuts=1, time_to_stop=2.950001), None),
        (asked(600, pauses=1), None),
        (asked(600, deleted_leases=1), None),
        (asked(600, cuts=2), 578),
        (asked(600, cuts=1, release_on_cancel=True), 583),
        (asked(600, cuts=2, release_on_cancel=True), None),
        (asked(600, cuts=3, release_on_cancel=True), None),
        (asked(600, time_to_stop=0.1, release_on_cancel=True), None),
        # A student's function counts with its shortest wait. Even the most patient one takes a lease that is free.
        (asked(cuts=1, waits=(20, 13, 14)), 1),
        (asked(pauses=1, waits=(inf,)), inf),
        (asked(pauses=1, waits=(inf,), release_on_cancel=True), None),
        (asked(deleted_leases=1, waits=(inf,)), None),
    ],
)
def test_a_proof_needs_50_ms_to_spare_and_no_fault_that_ends_the_wait(question, spare_s):
    proof = prove_no_overlap(question)
    assert (proof and proof.spare_s) == spare_s


@pytest.mark.parametrize(
    ("question", "reason"),
    [
        (asked(), "The leader renews every 2 s, and the others wait 15 s."),
        (asked(waits=(15,)), "The leader renews every 2 s, and the others wait 15 s (your may_take_over)."),
        (asked(15.5), "The leader renews every 2 s, and the others wait 15 s (15.5 s, rounded down in the Lease)."),
        (
            asked(time_to_stop=1),
            "The leader renews or stops after 2 + 1 (time to stop) = 3 s, and the others wait 15 s.",
        ),
    ],
)
def test_a_proof_compares_the_leader_with_the_others(question, reason):
    assert prove_no_overlap(question).reason == reason


@pytest.mark.parametrize(
    ("question", "words"),
    [
        (asked(pauses=1), "do not rule it out"),
        (asked(deleted_leases=1), "do not rule it out"),
        (asked(cuts=1, request_timeout=0), "do not rule it out"),
        (asked(cuts=2, release_on_cancel=True), "do not rule it out"),
        (asked(cuts=1, time_to_stop=2.96), "the speed of single requests decides"),
        (asked(cuts=1, time_to_stop=3.04), "the speed of single requests decides"),
        (asked(cuts=1, time_to_stop=3.06), "up to 2 + 10 + 3.06 (time to stop) = 15.06 s, and the others wait 15 s,"),
    ],
)
def test_unknown_says_why_there_is_no_proof(question, words):
    assert words in why_undecided(question)


@pytest.mark.parametrize(
    ("question", "words"),
    [
        (asked(pauses=1, deleted_leases=1, delayed_writes=1, fence="resourceVersion"), "a higher resourceVersion"),
        (asked(pauses=1, delayed_writes=1, fence="leaseTransitions"), "raises leaseTransitions"),
        (asked(deleted_leases=1, fence="leaseTransitions"), None),
        (asked(cuts=1, fence="none"), "stops after 2 + 10"),
        (asked(cuts=1, fence=keeps_the_newest), "stops after 2 + 10"),
        (asked(pauses=1, fence="none"), None),
        (asked(delayed_writes=1, fence="none"), None),
    ],
)
def test_no_write_is_late_if_tokens_grow_or_if_nothing_overlaps_and_nothing_is_delayed(question, words):
    proof = prove_no_late_write(question)
    assert proof is None if words is None else words in proof.reason


# Assumptions

BY_TIMING, BY_A_FENCE = Proof("", spare_s=3), Proof("")
USUAL = [
    "does not release",
    "after 5 s (the default here",
    "stops the instant",
    "Recovery",
    "No wall clock",
    "same settings",
]
ABOUT_TOKENS = ["Each write has the token", "in one step", "not restored from a backup"]


def expect_sentences(sentences, parts):
    assert len(sentences) == len(parts), sentences
    for sentence, part in zip(sentences, parts, strict=True):
        assert part in sentence


@pytest.mark.parametrize(
    ("question", "proof", "parts"),
    [
        (asked(cuts=1), BY_TIMING, USUAL),
        (asked(fence=keeps_the_newest), BY_TIMING, USUAL),
        (asked(release_on_cancel=True), BY_TIMING, ["The reply to a release", *USUAL[1:]]),
        (asked(release_on_cancel=True, cuts=1), BY_TIMING, ["The reply to", *USUAL[1:3], "0.31 or newer", *USUAL[3:]]),
        (asked(request_timeout=0), BY_TIMING, [USUAL[0], "Requests have no timeout", *USUAL[2:]]),
        (asked(request_timeout=3, time_to_stop=1), BY_TIMING, [USUAL[0], "after 3 s.", "within 1 s", *USUAL[3:]]),
        (asked(waits=(15,)), BY_TIMING, [*USUAL[:5], "Your may_take_over", USUAL[5]]),
        (asked(fence="resourceVersion"), BY_A_FENCE, [*ABOUT_TOKENS, "same settings"]),
        (
            asked(fence=keeps_the_newest),
            BY_A_FENCE,
            [*ABOUT_TOKENS, "9 and 10, 9 and 12, 1 and 2, 10 and 11, 999 and 70000.", "remembers only", USUAL[5]],
        ),
    ],
)
def test_never_lists_the_settings_that_its_proof_needs(question, proof, parts):
    expect_sentences(about_settings(question, proof), parts)


NO_CUT, NO_DELETION = "no pod is cut off from the API server", "nobody deletes the Lease"


@pytest.mark.parametrize(
    ("question", "proof", "parts"),
    [
        (
            asked(),
            BY_TIMING,
            [f"no faults: no pod is paused, {NO_CUT}, all clocks run equally fast, and {NO_DELETION}.", "the 3 s"],
        ),
        (
            asked(cuts=2, slow_clocks=1),
            BY_TIMING,
            [f"are cuts=2, slow_clocks=1: no pod is paused and {NO_DELETION}.", "at least at half speed", "the 3 s"],
        ),
        (asked(fence="none"), BY_TIMING, [f"{NO_DELETION}, and no write to the resource is delayed.", "the 3 s"]),
        (asked(delayed_writes=1), BY_TIMING, [f"equally fast, and {NO_DELETION}.", "the 3 s"]),
        (asked(pauses=1), Proof("", inf), [f"are pauses=1: {NO_CUT},"]),
        (asked(fence="leaseTransitions"), BY_A_FENCE, ["Nobody deletes the Lease."]),
        (asked(fence="resourceVersion"), BY_A_FENCE, []),
        (asked(fence=keeps_the_newest), BY_A_FENCE, []),
    ],
)
def test_never_lists_the_faults_that_its_proof_excludes(question, proof, parts):
    expect_sentences(about_faults(question, proof), parts)


def test_lists_in_sentences():
    assert [joined(list(parts), "or") for parts in ("a", "ab", "abc")] == ["a", "a or b", "a, b, or c"]


def test_the_fields_of_never():
    answer = can_two_work(cuts=1)
    expect_sentences(answer.assumptions, [*USUAL, "The only faults are cuts=1", "the 3 s"])
    assert repr(answer).splitlines()[2:] == [f"  - {assumption}" for assumption in answer.assumptions]
    assert (answer.situations, answer.overlap, answer.advice, answer.by_fault) == (0, None, "", {})


# Advice


@pytest.mark.parametrize(
    ("question", "changes"),
    [
        (asked(cuts=1, release_on_cancel=True), "release_on_cancel=False"),
        (asked(cuts=1, request_timeout=0), "request_timeout=5"),
        (asked(3, 1.5, 1, cuts=1, request_timeout=0), "request_timeout=1"),
        (asked(cuts=1, request_timeout=0, release_on_cancel=True), "release_on_cancel=False and request_timeout=5"),
        (asked(cuts=2), "lease_duration=23"),  # 10 + 2 + 10 s, and something to spare
        (asked(cuts=2, request_timeout=2), "lease_duration=17"),
        (asked(cuts=2, request_timeout=6), "lease_duration=23"),  # the usual timeout would not help
        (asked(cuts=1, time_to_stop=4.9), "lease_duration=17"),
        (asked(cuts=1, time_to_stop=4.96), "lease_duration=18"),
        (
            asked(cuts=2, release_on_cancel=True, request_timeout=0),
            "release_on_cancel=False and request_timeout=5 and lease_duration=23",
        ),
        (asked(cuts=1, waits=(5,)), "client-go's rule in place of your may_take_over"),
        (asked(cuts=2, waits=(5,)), "client-go's rule in place of your may_take_over and lease_duration=23"),
    ],
)
def test_the_advice_changes_as_little_as_it_can_and_the_lease_last(question, changes):
    assert advise(question) == f"For {question.allowed}, it never happens with {changes}."


@pytest.mark.parametrize(
    ("question", "beginning"),
    [
        (asked(time_to_stop=14), "Without faults, it never happens with lease_duration=17."),
        (asked(pauses=1), "No setting prevents this."),
        (asked(deleted_leases=1), "No setting prevents this."),
        (asked(time_to_stop=999_999_997), "No setting prevents this."),  # no lease may be that long
        (asked(cuts=2, fence="none"), 'It never happens with fence="resourceVersion".'),
    ],
)
def test_other_advice(question, beginning):
    assert advise(question).startswith(beginning)


# The limits of a question


def test_each_fault_may_happen_up_to_nine_times():
    assert str(allowed_faults({"cuts": 9, "pauses": 0, "slow_clocks": 1.0})) == "cuts=9, slow_clocks=1"
    assert allowed_faults({}) == Allowed(0, 0, 0, 0, 0)
    with pytest.raises(ValueError, match="there is no cuts=10"):
        allowed_faults({"cuts": 10})


def test_a_duration_may_be_a_million_seconds():
    assert can_two_work(1_000_000, cuts=0).possible is False
    for name in ("lease_duration", "time_to_stop"):
        with pytest.raises(ValueError, match="at most 1,000,000"):
            can_two_work(**{name: 1_000_001})
