"""Can two pods work at the same time, or can a former leader still write? The answer has a proof or a run."""

from __future__ import annotations

import pytest

from kube.writes import interleaved
from raft_lab.base.errors import HandlerError
from raft_lab.kube import Electors, can_two_work
from raft_lab.kube.election.elector import BadConfig
from raft_lab.kube.pods.timeline import PAUSED


@pytest.mark.parametrize(
    ("durations", "question", "possible"),
    [
        ((), {"cuts": 0}, False),
        ((), {"cuts": 1}, False),
        ((), {"pauses": 1, "fence": "resourceVersion"}, False),
        ((), {"cuts": 1, "delayed_writes": 1, "fence": "resourceVersion"}, False),
        ((), {"deleted_leases": 1, "fence": "resourceVersion"}, False),
        ((20, 10, 2), {"cuts": 2}, True),  # the renewal times out, and a late read then finds that it was stored
        ((23, 10, 2), {"cuts": 2}, False),
        ((18, 10, 2), {"cuts": 1, "release_on_cancel": True}, False),
        ((), {"cuts": 1, "request_timeout": 14}, False),
        ((), {"cuts": 1, "request_timeout": 16}, True),
        ((2, 1.8, 0.1), {"cuts": 1}, True),
        ((2, 0.75, 0.5), {"cuts": 1}, False),  # only one more renewal fits into the second of the first
        ((12.9, 10.5, 2), {"cuts": 1}, True),
        ((0.9, 0.5, 0.3), {"pauses": 1}, False),  # the API server refuses a Lease of 0 s, so nobody leads
        ((), {"cuts": 1, "time_to_stop": 2.9}, False),
        ((), {"cuts": 1, "time_to_stop": 3.1}, True),
        ((25, 10, 2), {"cuts": 1, "slow_clocks": 1}, False),
        ((137, 107, 26), {"cuts": 1}, False),
        ((137, 107, 26), {"cuts": 2}, True),
        ((137, 107, 26), {"pauses": 1}, True),
        ((60, 30, 2), {"cuts": 1}, False),
        ((15, 10, 0.001), {"deleted_leases": 1}, True),  # the leader would create the Lease again a moment later
        ((270, 240, 60), {"cuts": 1}, True),
    ],
)
def test_what_can_happen(durations, question, possible):
    """If it is possible, the lab's pods have done it, too. test_overlap_runs.py follows more such runs step by step."""
    answer = can_two_work(*durations, **question)
    assert answer.possible is possible
    assert (answer.electors is not None) == possible


def test_a_run_is_told_in_sentences_and_opens_in_the_lab():
    answer = can_two_work(pauses=1)
    assert str(answer).splitlines() == [
        "Yes. After a pause of more than 15 s, another pod can lead, but the old leader works on for 10 s.",
        "   0 s  pod-a takes the lease.",
        "   2 s  pod-a renews the lease.",
        "   2 s  pod-b starts, and reads the Lease.",
        "   2 s  pod-a is paused for 20 s.",
        "  17 s  pod-b has seen no change for 15 s, takes the lease, and starts to work.",
        "  22 s  pod-a continues its work. It does not know that it has been replaced.",
        "  32 s  pod-a stops working.",
        "In this run of the lab's pods, both work for 10 s. To see the run, call .lab().",
        'No setting prevents this. A fence makes the old leader\'s writes harmless: ask with fence="resourceVersion".',
    ]
    assert answer.overlap == pytest.approx(10)
    assert answer.electors.timeline.intervals(PAUSED, "pod-a")
    assert "pod-b has seen no change for 15 s" in answer._repr_html_()
    lab = answer.lab(title="A pause")
    assert (lab.electors, lab.title) == (answer.electors, "A pause")


def test_never_gives_its_reason_and_the_defaults_that_it_assumes():
    answer = can_two_work(cuts=1)
    assert answer.reason == "The leader stops after 2 + 10 = 12 s, and the others wait 15 s."
    assert str(answer).startswith(f"Never. {answer.reason}\nThis assumes:\n")
    for assumption in (
        "client-go's own example does: ask with release_on_cancel=True",
        "client-go's own example has no timeout: ask with request_timeout=0",
        "The work stops the instant its context is canceled",
        "The only faults are cuts=1: no pod is paused",
        "the 3 s that are to spare",
    ):
        assert assumption in str(answer)
    with pytest.raises(ValueError, match='no run to show, because the answer is "Never"'):
        answer.lab()


def test_what_depends_on_the_speed_of_requests_is_unknown():
    """The leader stops 12 s after its last renewal, which is exactly when the other pod may take the lease."""
    answer = can_two_work(12, 10, 2, cuts=1)
    assert answer.possible is None
    assert str(answer).startswith("Unknown. The leader stops after 2 + 10 = 12 s, and the others wait 12 s, so ")
    assert answer.reason.endswith("the speed of single requests decides.")
    with pytest.raises(ValueError, match='no run to show, because the answer is "Unknown"'):
        answer.lab()
    assert can_two_work(13, 10, 2, cuts=1).possible is False


def test_nobody_leads_if_the_lease_is_rounded_down_to_nothing():
    assert can_two_work(0.9, 0.5, 0.3).reason.startswith("No pod ever leads: client-go rounds 0.9 s down to 0 s")


def test_attempts_to_take_the_lease_can_look_alike():
    """The first one times out. The second one waits for its read, and then for the reply to its update: 2.5 s."""
    assert can_two_work(2, 0.13, 0.1, request_timeout=0.8, cuts=2).possible is not False


def test_a_safe_release_names_the_versions_of_client_go():
    assert "version 0.31 or newer" in str(can_two_work(60, 15, 5, cuts=1, release_on_cancel=True))


def test_without_faults_it_tries_the_usual_ones():
    answer = can_two_work()
    assert str(answer).startswith("Yes. It can happen with one pause, two cuts, a cut and a slow clock, or a deleted")
    assert "  - One cut (cuts=1): Never. The leader stops after 2 + 10 = 12 s" in str(answer)
    assert "ask with release_on_cancel=True" in str(answer)
    assert [name for name, one in answer.by_fault.items() if one.possible is False] == ["no fault", "one cut"]
    assert answer.electors is answer.by_fault["one pause"].electors
    assert answer.reason == "It can happen with one pause, two cuts, a cut and a slow clock, or a deleted Lease."
    lines = str(answer).splitlines()
    assert [line.partition(". ")[0] for line in lines[2:8]] == [
        "  - No fault (cuts=0): Never",
        "  - One cut (cuts=1): Never",
        "  - One pause (pauses=1): Yes",
        "  - Two cuts (cuts=2): Yes",
        "  - A cut and a slow clock (cuts=1, slow_clocks=1): Yes",
        "  - A deleted Lease (deleted_leases=1): Yes",
    ]
    assert lines[8].startswith('Each "Never" assumes')
    assert lines[9:-2] == [f"  - {assumption}" for assumption in answer.by_fault["one cut"].assumptions[:6]]
    assert lines[-2].startswith("For a whole answer, name the fault.")
    assert lines[-1] == "To see the run with one pause, call .lab()."


def test_with_a_fence_the_usual_faults_include_a_delayed_write():
    answer = can_two_work(fence="resourceVersion")
    assert answer.possible is False
    assert str(answer).startswith("Never. Each new leader has a higher resourceVersion")
    assert "  - A delayed write (delayed_writes=1): Never." in str(answer)
    assert "Nobody deletes the Lease" not in str(answer)
    assert ".lab()" not in str(answer)


def test_if_it_happens_without_a_fault_no_fault_is_blamed():
    answer = can_two_work(2, 1.5, 1, release_on_cancel=True, time_to_stop=0.1)
    assert answer.reason.startswith("At a shutdown, the leader releases the lease at once")
    assert "Never" not in str(answer)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("question", "changes"),
    [
        ({"cuts": 1, "release_on_cancel": True}, {"release_on_cancel": False}),
        ({"cuts": 1, "request_timeout": 0}, {"request_timeout": 5}),
        ({"cuts": 2}, {"lease_duration": 23}),
        ({"cuts": 1, "time_to_stop": 5}, {"lease_duration": 18}),
        (
            {"cuts": 2, "release_on_cancel": True, "request_timeout": 0},
            {"release_on_cancel": False, "request_timeout": 5, "lease_duration": 23},
        ),
    ],
)
def test_the_advice_ends_the_overlap(question, changes):
    _, _, advice = can_two_work(**question).advice.partition("it never happens with")
    assert all(f"{name}={value}" in advice for name, value in changes.items())
    assert advice.count("=") == len(changes)
    assert can_two_work(**question | changes).possible is False


@pytest.mark.parametrize(
    "question",
    [
        {"cuts": 2},
        {"cuts": 1, "request_timeout": 0, "time_to_stop": 1},
        {"deleted_leases": 1, "fence": "leaseTransitions"},
        {"delayed_writes": 1, "fence": "none"},
    ],
)
def test_a_run_can_be_saved_shared_and_linked(question, tmp_path):
    electors = can_two_work(**question).electors
    electors.save(tmp_path / "run.json")
    link = electors.share(site="https://example.org/raft/")
    for opened in (
        Electors.load(tmp_path / "run.json"),
        Electors.from_share(electors.share()),
        Electors.from_share(link),
    ):
        assert opened.overlaps() == electors.overlaps()
        assert opened.guarded.writes == electors.guarded.writes
        assert opened.overlaps() or interleaved(opened.guarded)


@pytest.mark.slow
def test_a_lease_of_an_hour_takes_few_requests():
    answer = can_two_work(3600, 3000, 2, cuts=2)
    assert answer.overlap == pytest.approx(1, abs=0.01)
    assert len(answer.electors.network.calls) < 200
    quick_retries = can_two_work(86400, 82800, 0.001, cuts=2)
    assert quick_retries.possible
    assert len(quick_retries.electors.cluster.history) < 5000
    assert "both still work after" in str(can_two_work(3600, 3000, 2, pauses=1))


# --- Functions of lesson 07 ---


def waits(record, observed_at, now):
    return record.holder_identity == "" or now - observed_at > record.lease_duration_seconds * 1_000_000


def trusts_the_record(record, observed_at, now):
    return now > record.renew_time_us + record.lease_duration_seconds * 1_000_000


@pytest.mark.slow
def test_your_own_decision_to_take_over():
    assert can_two_work(cuts=1, may_take_over=waits).possible is False
    assert can_two_work(pauses=1, may_take_over=waits).possible
    assert can_two_work(cuts=0, may_take_over=lambda *_: True).possible
    assert can_two_work(may_take_over=lambda *_: False, pauses=1).possible is False
    wrong = can_two_work(cuts=0, may_take_over=trusts_the_record)
    assert wrong.possible
    assert "pod-b's clock is an hour ahead." in str(wrong)


@pytest.mark.slow
def test_a_function_that_looks_at_more_than_the_time_without_a_change() -> None:
    def trusts_new_leaders_only(record, observed_at, now):
        is_first = record.acquire_time_us == record.renew_time_us
        return is_first or not record.holder_identity or now - observed_at > 15_000_000

    assert can_two_work(cuts=1, may_take_over=trusts_new_leaders_only).possible


def test_a_function_that_depends_on_the_clocks_of_others_or_remembers_something() -> None:
    def hates_the_future(record, observed_at, now):
        return record.renew_time_us > now + 60_000_000 or waits(record, observed_at, now)

    def remembers(record, observed_at, now, first={}):  # noqa: B006
        since = first.setdefault((record.holder_identity, record.renew_time_us), now)
        return waits(record, since, now)

    wrong = can_two_work(cuts=0, may_take_over=hates_the_future)
    assert wrong.possible
    assert "pod-a's clock is an hour ahead." in str(wrong)
    assert wrong.reason.startswith("A wrong clock misleads your may_take_over")
    assert can_two_work(may_take_over=remembers, pauses=1).possible


def test_a_wrong_clock_is_blamed_only_if_it_is_needed() -> None:
    impatient = can_two_work(cuts=1, may_take_over=lambda record, observed_at, now: now - observed_at > 5_000_000)
    assert (
        impatient.reason == "The leader stops after 2 + 10 = 12 s, but the others wait only 5 s (your may_take_over)."
    )
    assert "clock" not in str(impatient)
    assert "client-go's rule in place of your may_take_over" in impatient.advice
    assert "clock" not in str(can_two_work(pauses=1, may_take_over=trusts_the_record))


def test_a_function_that_changes_its_mind_in_a_long_election() -> None:
    def counts_from_the_takeover(record, observed_at, now):
        return now - record.acquire_time_us > 15_000_000

    answer = can_two_work(cuts=0, may_take_over=counts_from_the_takeover)
    assert str(answer).startswith("Yes. Your may_take_over gets less patient as the election goes on.")


@pytest.mark.slow
def test_a_function_that_is_impatient_only_after_more_takeovers_than_a_run_has_is_unknown() -> None:
    def dislikes_many_transitions(record, observed_at, now):
        return record.leader_transitions > 1 or waits(record, observed_at, now)

    assert can_two_work(cuts=1, may_take_over=dislikes_many_transitions).possible is None


def test_a_fence_that_remembers_refused_tokens_gets_a_clear_run() -> None:
    answer = can_two_work(pauses=1, fence=lambda seen, token: (seen is None or token >= seen, token))
    assert [line.partition(" s  ")[2] for line in str(answer).splitlines() if "  The resource" in line] == [
        "The resource accepts a write of pod-b with token 12 (your fence remembered None).",
        "The resource refuses a write of pod-a with token 9 (your fence remembered 12).",
        "The resource accepts a write of pod-a with token 9 (your fence remembered 9). This write is late.",
    ]
    assert answer.may_write(12, 9) == (False, 9)
    assert answer.lab().electors is answer.electors


def test_a_fence_with_endless_states_is_unknown() -> None:
    def counts(seen, token):
        newest, calls = seen or (0, 0)
        return token >= newest, (max(token, newest), calls + 1)

    answer = can_two_work(pauses=1, fence=counts, most=50)
    assert answer.possible is None
    assert str(answer).startswith("Unknown. Your fence accepted no late write in 5")


def test_a_fence_that_compares_tokens_as_text_is_found() -> None:
    def may_write(seen, token):
        allowed = seen is None or str(token) >= str(seen)
        return allowed, (token if allowed else seen)

    assert can_two_work(pauses=1, fence=may_write).possible


def test_your_own_fence():
    def may_write(seen, token):
        allowed = seen is None or token >= seen
        return allowed, (token if allowed else seen)

    answer = can_two_work(fence=may_write)
    assert answer.possible is False
    assert answer.by_fault["one pause"].situations == 5 * 3  # for each pair of tokens, it remembers none or one
    assert "Your fence treats all leaders like the pairs with these tokens" in str(answer)
    assert answer.reason.startswith("Your fence accepts no late write")
    assert can_two_work(pauses=1, fence=lambda seen, token: (True, token)).possible


def endless(record, observed_at, now):
    while True:
        pass


@pytest.mark.parametrize(
    ("question", "message"),
    [
        ({"may_take_over": lambda record, *_: record.holder}, "fails: AttributeError: .* has no attribute 'holder'"),
        ({"may_take_over": endless}, "endless takes too long"),
        ({"fence": lambda seen, token: True}, "and what to remember, but yours returned True"),
        ({"fence": lambda seen, token: (True,)}, "and what to remember, but yours returned .True,."),
        ({"fence": lambda seen, token: (True, [token])}, "must remember something that cannot change"),
    ],
)
def test_a_function_that_does_not_work_is_explained(question, message):
    with pytest.raises(HandlerError, match=message):
        can_two_work(pauses=1, **question)


@pytest.mark.parametrize(
    ("question", "message"),
    [
        ({"lease_duration": 15e6}, "durations are seconds, and at most 1,000,000"),
        ({"request_timeout": float("inf")}, "request_timeout is a number of seconds, or 0 for none"),
        ({"time_to_stop": -1}, "time_to_stop is a number of seconds"),
        ({"release_on_cancel": "false"}, "release_on_cancel is True or False"),
        ({"pauses": -1}, "there is no pauses=-1"),
        ({"crashes": 1}, "numbers from 0 to 9 of pauses, cuts, slow_clocks, deleted_leases, delayed_writes"),
        ({"fence": "hope"}, "fencing must be one of none, resourceVersion, leaseTransitions"),
    ],
)
def test_impossible_questions_are_refused(question, message):
    with pytest.raises(ValueError, match=message):
        can_two_work(**question)


def test_settings_that_client_go_refuses_are_refused():
    with pytest.raises(BadConfig, match="leaseDuration must be greater than renewDeadline"):
        can_two_work(lease_duration=0.5)
