"""The runs behind "Yes": which ones are tried, what the lab's pods do in them, and how the answer tells it.

Unless a case says otherwise, the lease lasts 15 s, the renew deadline is 10 s, the retry period 2 s, and the request
timeout 5 s.
"""

from math import inf

import pytest

from kube.questions import asked, keeps_the_newest
from kube.worlds import SECOND
from kube.writes import interleaved
from raft_lab import ActionRefused
from raft_lab.kube import can_two_work
from raft_lab.kube.search.attacks import attacks
from raft_lab.kube.search.fences import DELAYED_WRITE, tell_writes
from raft_lab.kube.search.question import NEW, OLD, Patience
from raft_lab.kube.search.stage import MESSAGE_S, StagedElection

ALIKE = "(renewals that look alike)"
SLOW = "2 (slow clock) ×"


def attacks_on(question):
    return list(attacks(question, question.patiences[0]))


@pytest.mark.parametrize(
    ("question", "reasons"),
    [
        (asked(11), []),
        (asked(11, cuts=1), ["The leader stops after 2 + 10 = 12 s, but the others wait only 11 s."]),
        (asked(cuts=1, time_to_stop=3.004), []),  # too short to show
        (asked(cuts=1, time_to_stop=3.005), ["= 15.005 s"]),
        (asked(time_to_stop=14), ["The leader stops after 2 + 14 (time to stop) = 16 s"]),
        (asked(cuts=1, time_to_stop=14), ["after 2 + 10 + 14 (time", "after 2 + 14 (time"]),
        # A reply comes as late as an overlap of 1 s needs, but 10 ms before the pod would stop waiting for it.
        (asked(cuts=2), ["If a cut makes a reply late, the leader can stop after 4 (late reply) + 2 + 10 = 16 s"]),
        (asked(cuts=3), ["after 4 (late reply) + 2 + 10 = 16 s"]),
        (asked(cuts=2, request_timeout=2), ["after 3.99 (late reply) + 2 + 10 "]),
        (asked(11, cuts=2), ["after 2 + 10 =", "after 0.001 (late reply) + 2 + 10 =", "after 2 (late reply) + 10 ="]),
        (asked(cuts=1, request_timeout=16), ["If the reply to a takeover is 15.99 s late"]),
        (asked(21, cuts=2, request_timeout=30), ["is 22 s late", "9.99 (late reply) + 2 + 10", "12 (late reply) + 10"]),
        # A slow clock is blamed last.
        (asked(11, cuts=1, slow_clocks=1), ["after 2 + 10 =", f"after {SLOW} (2 + 10) ="]),
        (asked(30, cuts=2, slow_clocks=1), [f"after {SLOW} (3.5 (late reply) + 2 + 10) = 31 s"]),
        (asked(25, cuts=1, slow_clocks=1, request_timeout=14), ["is 26 s late"]),
        # Renewals look alike for less than a second, and only until the successor takes over.
        (asked(1, 0.5, 0.3, slow_clocks=1), [f"renewal comes after 0.9 {ALIKE} + 0.3", f"{SLOW} (0.3 {ALIKE} + 0.3)"]),
        (asked(1, 0.5, 0.2498, cuts=1), [f"after 0.7494 {ALIKE}"]),  # the requests leave no room for a fourth
        (asked(1, 0.95, 0.001, cuts=1), [f"after 0.1 {ALIKE}"]),  # 100 of them are enough for one run
        (
            asked(2, 1.8, 0.3, cuts=2),
            [f"0.9 {ALIKE} + 0.3", "0.001 (late reply) + 0.3", "after 0.99 (late reply) + 1.8"],
        ),
        (asked(waits=(0,)), ["The leader's next visible renewal comes after 2 s"]),
        # Some runs need no wait.
        (asked(time_to_stop=14, release_on_cancel=True), ["its work needs 14 s to stop"]),
        (asked(60, cuts=1, release_on_cancel=True), []),
        (asked(60, cuts=2, release_on_cancel=True), ["works on for 5 s while the reply is stuck"]),
        (asked(60, cuts=3, release_on_cancel=True), ["works on for 5 s while the reply is stuck"]),
        (asked(60, cuts=2), []),
        (asked(deleted_leases=1, time_to_stop=1), ["stops only after 2 + 10 + 1 (time to stop) = 13 s"]),
        (asked(pauses=1, time_to_stop=1), ["works on for 10 + 1 (time to stop) = 11 s"]),
        (asked(pauses=1, deleted_leases=1, waits=(inf,)), ["a deleted Lease"]),
    ],
)
def test_which_runs_are_tried_and_in_which_order(question, reasons):
    tried = [attack.reason for attack in attacks_on(question)]
    assert len(tried) == len(reasons), tried
    for reason, words in zip(tried, reasons, strict=True):
        assert words in reason


@pytest.mark.parametrize(
    ("lease", "could_be_later"), [(11, [False, True, False]), (15, [True]), (20, [True]), (21, [False])]
)
def test_a_run_says_if_the_reply_to_its_renewal_could_be_later(lease, could_be_later):
    assert [bool(attack.remark) for attack in attacks_on(asked(lease, cuts=2))] == could_be_later


def test_only_a_pause_and_a_deletion_are_sure_to_overlap_for_the_renew_deadline():
    question = asked(11, pauses=1, cuts=1, deleted_leases=1)
    assert [attack.sure_overlap_s for attack in attacks_on(question)] == [10, 0, 10]


# Whole runs: the durations, the other arguments, the story with its times, and for how long both pods work

BEGINS, READS = (0, "pod-a takes the lease."), "pod-b starts, and reads the Lease."
RENEWS, STOPS = "pod-a renews the lease.", "pod-a stops working."
CUT = "pod-a is cut off from the API server."
HELD = "pod-a is cut off from the API server, before the reply arrives."
FREE = "pod-b takes the free lease"
RUNS = {
    "one cut": (
        (5, 4, 3),
        {"cuts": 1},
        [BEGINS, (3, RENEWS), (3, READS), (3, CUT), (8, "no change for 5 s"), (10, STOPS)],
        2,
    ),
    "a cut and a slow clock": (
        (),
        {"cuts": 1, "slow_clocks": 1},
        [(0, "at half speed"), BEGINS, (4, RENEWS), (4, READS), (4, CUT), (19, "no change for 15 s"), (28, STOPS)],
        9,
    ),
    "a late reply to a renewal": (
        (6, 4, 1),
        {"cuts": 2},
        [BEGINS, (1, RENEWS), (1, READS), (1, HELD), (3, "has renewed"), (3, CUT), (7, "for 6 s"), (8, STOPS)],
        1,
    ),
    "a late reply and a slow clock": (
        (11, 3, 1),
        {"cuts": 2, "slow_clocks": 1},
        [
            *[(0, "at half speed"), BEGINS, (2, RENEWS), (2, READS), (2, HELD)],
            *[(6, "has renewed"), (6, CUT), (13, "for 11 s"), (14, STOPS)],
        ],
        1,
    ),
    "a late reply to a takeover": (
        (),
        {"cuts": 1, "request_timeout": 0},
        [BEGINS, (0, READS), (0, HELD), (15, "for 15 s"), (16, "hears only now"), (26, STOPS)],
        10,
    ),
    "a late reply to a takeover, and another cut": (
        (30, 10, 2),
        {"cuts": 2, "request_timeout": 21},
        [BEGINS, (0, READS), (0, HELD), (20.99, "hears only now"), (20.99, CUT), (30, "for 30 s"), (30.99, STOPS)],
        0.99,
    ),
    "a release that hangs": (
        (),
        {"cuts": 1, "release_on_cancel": True},
        [BEGINS, (2, RENEWS), (2, READS), (2, CUT), (17, "for 15 s"), (19, STOPS)],
        2,
    ),
    "a release whose reply is stuck": (
        (60, 15, 5),
        {"cuts": 2, "release_on_cancel": True},
        [BEGINS, (5, RENEWS), (5, CUT), (25, "gives up"), (25, HELD), (25, READS), (25, FREE), (32.5, STOPS)],
        7.5,
    ),
    "a release before the work has stopped": (
        (60, 15, 5),
        {"cuts": 0, "release_on_cancel": True, "time_to_stop": 0.1},
        [BEGINS, (5, RENEWS), (5, "It releases the lease"), (5, READS), (5, FREE), (5.1, STOPS)],
        0.1,
    ),
    "a slow shutdown": (
        (),
        {"cuts": 0, "time_to_stop": 14},
        [BEGINS, (2, RENEWS), (2, READS), (4, "just before its next renewal"), (17, "for 15 s"), (18, STOPS)],
        0.998,  # it is asked 2 ms before that renewal
    ),
    "renewals that look alike": (
        (2.9, 2.6, 0.2),
        {"cuts": 1},
        [BEGINS, (0, READS), (0.8, "looks the same"), (0.8, CUT), (2, "no change for 2 s"), (3.6, STOPS)],
        1.6,
    ),
    "no fault": (
        (1, 0.5, 0.3),
        {"cuts": 0},
        [BEGINS, (0, READS), (0.9, "looks the same"), (1, "no change for 1 s"), (1.7, STOPS)],
        0.7,
    ),
    "a pause without a fence": (
        (),
        {"pauses": 1, "fence": "none"},
        [
            *[BEGINS, (2, RENEWS), (2, READS), (2, "paused for 20 s"), (17, "for 15 s"), (22, "continues its work")],
            *[(22, "accepts a write of pod-b."), (26, "accepts a write of pod-a. This write is late."), (32, STOPS)],
        ],
        10,
    ),
    "a deleted Lease starts its transitions again": (
        (6, 3, 2),
        {"deleted_leases": 1, "fence": "leaseTransitions", "most": 0},  # `most` only limits a student's fence
        [
            *[BEGINS, (2, RENEWS), (2, "deletes the Lease"), (2, READS), (2, "finds no Lease")],
            *[(2, "of pod-b with token 0."), (3.5, "of pod-a with token 0. This write is late."), (7, STOPS)],
        ],
        5,
    ),
    "delayed writes": (
        (),
        {"cuts": 1, "delayed_writes": 2, "fence": "none"},
        [
            *[BEGINS, (0, "accepts a write of pod-a."), (0, "delays it"), (0, "delays it"), (0, "asked to shut down")],
            *[(0, READS), (15, "for 15 s"), (15, "a write of pod-b."), (15, "a write of pod-a. This write is late.")],
        ],
        None,
    ),
}


@pytest.mark.parametrize("name", RUNS)
def test_a_run_goes_from_one_deadline_to_the_next(name):
    durations, arguments, story, overlap_s = RUNS[name]
    answer = can_two_work(*durations, **arguments)
    first, *lines, result, advice = answer.text.splitlines()
    told = [line.split(" s  ", 1) for line in lines]

    assert (answer.possible, first, advice) == (True, f"Yes. {answer.reason}", answer.advice)
    assert [float(time) for time, _ in told] == [time for time, _ in story]
    for (_, sentence), (_, words) in zip(told, story, strict=True):
        assert words in sentence
    assert answer.overlap == pytest.approx(overlap_s, abs=0.002)
    assert ("accepts a late write" in answer.reason) == ("fence" in arguments)
    assert ("A later reply" in result) == any(words == "has renewed" for _, words in story)
    assert (answer.may_write, answer.situations) == (None, 0)
    if overlap_s is None:
        assert result.startswith("The lab's pods did this.")
    else:
        [overlap] = answer.electors.overlaps()
        assert f"both work for {round(overlap_s, 2):g} s." in result
        assert answer.overlap == (overlap.end_us - overlap.begin_us) / SECOND
        assert answer.electors.now_us - overlap.end_us == answer.electors.settings.retry_period * SECOND
    assert bool(interleaved(answer.electors.guarded)) or "fence" not in arguments


def test_the_shortest_overlap_is_not_rounded_to_nothing():
    answer = can_two_work(5, 3, 2, cuts=1, time_to_stop=0.005)
    assert 0 < answer.overlap <= 0.005
    assert f"both work for {answer.overlap} s" in answer.text


def test_a_run_that_uses_up_its_requests_ends_while_both_work(monkeypatch):
    monkeypatch.setattr("raft_lab.kube.search.stage._MAX_CALLS_IN_OVERLAP", 5)
    answer = can_two_work(deleted_leases=1)
    assert answer.electors.workers == (OLD, NEW)
    assert "both still work after" in answer.text
    assert "stops working" not in answer.text


def test_a_delayed_write_that_the_store_rejects_is_left_out_of_the_story():
    stage = stage_for(asked(5, 4, 3, delayed_writes=1, fence="leaseTransitions"))
    DELAYED_WRITE.perform(stage)
    assert tell_writes(stage) is False
    assert [line.partition("The resource ")[2] for line in stage.story().splitlines() if "The resource" in line] == [
        "accepts a write of pod-a with token 0.",
        "accepts a write of pod-b with token 1.",
    ]
    assert [write.who for write in stage.electors.guarded.rejected] == [OLD]


# The stage


def stage_for(question, patience=None):
    return StagedElection(question, patience or question.patiences[0])


def test_a_story_is_sorted_by_time_only_and_its_times_are_aligned():
    stage = stage_for(asked())
    stage.say("Zero.")
    stage.wait(-1)
    stage.wait(1.504)
    stage.say("Now.")
    stage.say("Also zero.", 0)
    assert stage.story() == "   0 s  Zero.\n   0 s  Also zero.\n 1.5 s  Now."
    stage.say("Later.", 100_250_000)
    assert stage.story().splitlines()[2:] == ["   1.5 s  Now.", "100.25 s  Later."]


def test_both_pods_get_the_settings_of_the_question():
    question = asked(9, 7, 3, release_on_cancel=True, request_timeout=4, time_to_stop=2)
    assert stage_for(question).electors.settings == question.settings


@pytest.mark.parametrize(("lease", "stretch"), [(5, 1), (15, 1), (300, 20)])
def test_a_long_lease_takes_as_many_steps_and_writes_as_a_short_one(lease, stretch):
    stage = stage_for(asked(lease, 4, 1))
    steps = len(stage.electors.cluster.history)
    stage.wait(21 * stretch)
    assert stage.electors.settings.work_every == stretch
    assert len(stage.electors.cluster.history) - steps == 4 + 1  # a heartbeat every 5 s, and the rest of the wait


@pytest.mark.parametrize(
    ("fence", "fencing", "token"),
    [("resourceVersion", "resourceVersion", 2), (keeps_the_newest, "none", 9)],  # 9 > 10 only if they are text
)
def test_with_a_fence_the_leader_writes_only_when_the_run_says_so(fence, fencing, token):
    stage = stage_for(asked(fence=fence))
    stage.start_leader()
    stage.wait_until_working(OLD)
    stage.wait(0.1)
    guarded = stage.electors.guarded
    assert (guarded.fencing, guarded.writes, stage.electors[OLD].turn.token) == (fencing, [], token)


@pytest.mark.parametrize(("pod_ahead", "offsets"), [("", [0, 0]), (OLD, [3600, 0]), (NEW, [0, 3600])])
def test_only_the_chosen_pod_has_a_wrong_wall_clock(pod_ahead, offsets):
    stage = stage_for(asked(), Patience(15, pod_ahead))
    stage.start_leader()
    stage.start_successor()
    assert [pod.settings.offset for pod in stage.electors.pods.values()] == offsets
    assert ("an hour ahead" in stage.story()) == bool(pod_ahead)


@pytest.mark.parametrize(
    ("durations", "wait_s", "retry_s", "deadline_s", "reads", "reads_after_s"),
    [
        ((15, 10, 2), 15, 2, 10, 4, 15.001),
        ((15, 10, 2), 4.4, 2, 10, 2, 4.401),  # the longest pause, 2.2 retry periods, would end too soon
        ((15, 10, 2), 3, 2, 10, 1, 3.001),
        ((15, 10, 2), 0, 2, 10, 1, 2.001),  # no pause is shorter than the retry period
        ((200, 3, 1), 109, 1, 3, 50, 109.001),
        # If 50 reads are not enough, it gets a longer retry period, and a renew deadline that client-go accepts.
        ((200, 3, 1), 111.111, 2.222, 4.444, 23, 111.112),
        ((200, 100, 1), 200, 4, 100, 23, 200.001),
        ((30, 10, 1), inf, 2.4, 10, 23, 120.001),  # four leases
    ],
)
def test_the_successor_reads_a_moment_after_its_patience_ends(
    durations, wait_s, retry_s, deadline_s, reads, reads_after_s
):
    stage = stage_for(asked(*durations), Patience(wait_s))
    stage.start_successor()
    settings = stage.electors[NEW].settings
    pause_s = settings.retry_period * (1 + 1.2 * settings.jitter)

    assert (settings.retry_period, settings.renew_deadline) == (retry_s, deadline_s)
    assert reads * pause_s + (reads - 1) * 2 * MESSAGE_S == pytest.approx(reads_after_s, abs=1e-6)
    assert ("To keep this run short" in stage.story()) == (retry_s != durations[2])


def test_a_run_waits_as_long_as_a_slow_clock_needs_for_five_leases_and_the_time_to_stop():
    with pytest.raises(ActionRefused, match=f"did not become true in {2 * (5 * 15 + 3 + 1)} s"):
        stage_for(asked(time_to_stop=3)).wait_until_working(OLD)


def test_a_run_may_have_600_requests_and_more_for_its_end():
    stage = stage_for(asked())
    calls = stage.electors.network.calls
    calls += [None] * 600
    stage.wait(1)
    stage.wait_until(lambda: stage.electors.now_us > 2 * SECOND)
    assert stage.electors.now_us > 2 * SECOND

    calls.append(None)
    before_us = stage.electors.now_us
    with pytest.raises(ActionRefused, match="too many requests"):
        stage.wait_until_working(OLD)
    assert stage.electors.now_us == before_us
    with pytest.raises(ActionRefused, match="too many requests"):
        stage.wait(1000)
    assert stage.electors.now_us == before_us + 50 * 5 * SECOND  # it counts after the time of 50 timeouts

    before_us = stage.electors.now_us
    stage.finish()
    assert stage.electors.now_us == before_us + 2 * SECOND
