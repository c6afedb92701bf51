"""Run the examples with which lesson 07 earns its rules.

`tests/course/lessons/kubernetes/test_whole_stack.py` plays its last scene.
"""

import re

import pytest

from course import from_empty
from course.answer_cells import verdict_on
from course.student import copy_lessons, new_kernel
from kube.writes import interleaved
from lessons.cells import changed, run_alone, source_of
from lessons.originals import LESSONS
from raft_lab import Electors
from raft_lab.course.clauses.catalogue import find
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.scenes import kubernetes
from raft_lab.kube import scenarios
from raft_lab.kube.api.requests import Delete
from raft_lab.kube.election.elector import SECOND, BadConfig
from raft_lab.view.elections.fence import Fence
from raft_lab.view.elections.sales import Sales

pytestmark = pytest.mark.tools


def just_renewed(**settings):
    """Return three pods whose leader, pod-a, has renewed 0.1 s ago, and the time of that renewal."""
    electors = scenarios.three_pods(**{"servers": 1, "work_every": 0, "restart_after": None, **settings})
    versions = len(electors.leases)
    electors.run_until(lambda: len(electors.leases) > versions)
    electors.run(0.1)
    return electors, electors.leases[-1].us / SECOND


def stop_and_start(electors, renewed_s):
    """Return how long after the renewal pod-a stops, and its successor starts."""
    electors.run(50)
    work = electors.timeline.intervals("works")
    *_, old = (interval for interval in work if interval.who == "pod-a")  # a pause splits its work
    [new] = (interval for interval in work if interval.who != "pod-a")
    return old.end_s - renewed_s, new.begin_s - renewed_s


def test_the_last_surviving_pod_leads():
    electors, _ = just_renewed()
    electors.crash("pod-a")
    electors.crash("pod-b")
    electors.run(25)

    assert electors.leader == "pod-c"


@pytest.mark.slow
def test_the_annotation_names_a_dead_pod_until_a_successor_changes_four_of_its_five_fields():
    source = source_of("l7-drive-pods")
    early, late = run_alone(source), run_alone(changed(source, "run(10)", "run(25)"))

    assert list(early) == ["holderIdentity", "leaseDurationSeconds", "acquireTime", "renewTime", "leaderTransitions"]
    assert early["holderIdentity"] == "pod-a"
    assert [field for field in early if early[field] == late[field]] == ["leaseDurationSeconds"]


@pytest.mark.slow
@pytest.mark.parametrize("jitter", [0, None, 1])
def test_a_cut_off_leader_stops_at_12_s_and_its_successor_starts_between_15_and_24_s(jitter):
    electors, renewed_s = just_renewed(jitter=jitter)
    electors.cut("pod-a")
    stop_s, start_s = stop_and_start(electors, renewed_s)

    assert round(stop_s) == 12
    assert 15 < start_s < 24


def test_a_new_pod_waits_15_s_however_old_the_record_is():
    electors, _ = just_renewed()
    for pod in scenarios.PODS:
        electors.crash(pod)
    electors.run(30)
    electors.start("pod-d", offset=3600)
    electors.run(15)

    assert not electors.workers


@pytest.mark.slow
def test_client_go_checks_the_order_of_the_durations_but_not_the_sum():
    for refused in (2.4, 15):
        with pytest.raises(BadConfig):
            just_renewed(renew_deadline=refused)
    electors, renewed_s = just_renewed(renew_deadline=14)
    electors.cut("pod-a")
    stop_s, _ = stop_and_start(electors, renewed_s)

    assert round(stop_s) == 16


@pytest.mark.slow
@pytest.mark.parametrize(("speed", "expected_s"), [(0.5, 24), (1 / 1.25, 15)])
def test_a_leader_with_a_slow_clock_stops_late(speed, expected_s):
    electors, renewed_s = just_renewed()
    electors.set_clock("pod-a", speed=speed)
    electors.cut("pod-a")
    stop_s, _ = stop_and_start(electors, renewed_s)

    assert round(stop_s) == expected_s


@pytest.mark.slow
def test_two_pods_with_one_name_both_work():
    electors, _ = just_renewed()
    electors.start("twin", identity="pod-a")
    electors.run(20)

    assert set(electors.workers) == {"pod-a", "twin"}


@pytest.mark.slow
@pytest.mark.parametrize(
    "name", ["Giving up: leaving a gap", "Exiting: ending the process", "Releasing: a release that hangs"]
)
def test_a_reader_who_types_in_a_cards_line_gets_its_harm(name):
    both_work = []
    change = find(name).clause.struck
    for line in (change.whole, change.struck):
        electors = eval(line, {"scenarios": scenarios})
        electors.cut("pod-a")
        electors.run(20)
        both_work.append(bool(electors.overlaps()))

    assert both_work == [False, True]


@pytest.mark.slow
def test_a_cut_off_leader_works_on_while_it_tries_to_release_the_lease():
    electors, renewed_s = just_renewed(release_on_cancel=True)
    electors.cut("pod-a")
    stop_s, _ = stop_and_start(electors, renewed_s)

    assert round(stop_s) == 12 + 5  # a request times out after 5 s


@pytest.mark.slow
@pytest.mark.parametrize(("lease", "pause"), [(15, 8), (30, 28)])
def test_a_pause_uses_up_the_gap_of_any_lease(lease, pause):
    electors, renewed_s = just_renewed(lease_duration=lease)
    electors.cut("pod-a")
    electors.run(1.85)
    electors.pause("pod-a", pause)
    stop_s, start_s = stop_and_start(electors, renewed_s)

    assert round(stop_s) == 2 + pause + 10
    assert start_s < stop_s


@pytest.mark.slow
def test_a_leader_that_wakes_up_works_for_10_s_but_the_fence_refuses_it():
    electors, _ = just_renewed(work_every=1, fencing="resourceVersion")
    electors.pause("pod-a", 30)
    electors.run(45)
    [overlap] = electors.overlaps()

    assert round(overlap.end_s - overlap.begin_s) == 10
    assert electors.guarded.rejected
    assert not interleaved(electors.guarded)


def test_leaders_that_count_by_themselves_sell_the_same_seats():
    sales = Sales()
    sellers = ["pod-a"] * 13 + ["pod-b"] * 3 + ["pod-a"] * 3
    seats = [sales.sell(pod, is_accepted=True)["seat"] for pod in sellers]

    assert seats[13:] == [14, 15, 16, 14, 15, 16]


def test_a_fence_accepts_the_old_token_until_it_has_seen_the_new_one():
    fence = Fence(lambda seen, token: (token >= (seen or 0), max(seen or 0, token)))

    assert [token for token in (2, 2, 23, 2, 23) if not fence.refusal(token)] == [2, 2, 23, 23]


@pytest.mark.slow
def test_the_text_has_the_tokens_of_the_picture_and_a_fence_that_forgets_accepts_the_older_one():
    tokens = []

    def forgets(seen, token):
        tokens.append(token)
        return token >= (seen or 0), None

    lab = kubernetes.your_fence(forgets)
    fence = Fence(forgets)

    assert (set(tokens), lab.electors.leader) == ({2, 23}, "pod-c")
    assert [fence.refusal(token) for token in (23, 2)] == ["", ""]


def test_deleting_the_lease_lets_two_pods_work_but_the_fence_holds():
    electors, _ = just_renewed(work_every=1, fencing="resourceVersion")
    electors.ask(Delete("leases", "default", "demo"))
    electors.start("pod-d")
    electors.run(5)

    assert len(electors.workers) == 2
    assert electors.lease.leader_transitions == 0
    assert {write.who for write in electors.guarded.rejected} == {"pod-a"}


@pytest.mark.slow
def test_a_renew_deadline_of_14_s_lets_both_pods_work_in_some_runs_but_not_in_most():
    overlaps = 0
    for seed in range(8):
        electors, renewed_s = just_renewed(renew_deadline=14, seed=seed)
        electors.cut("pod-a")
        stop_s, start_s = stop_and_start(electors, renewed_s)
        assert round(stop_s) == 16
        overlaps += start_s < stop_s

    assert 0 < overlaps < 4


@pytest.mark.slow
def test_the_check_refuses_a_deadline_of_16_s_although_the_successor_starts_later_in_a_usual_run():
    late = changed(from_empty.written("elector", "right")["one loop"]["code"], "+ 12", "+ 16")
    chart = kubernetes.two_pods_run(from_empty.class_of("elector", late))

    assert str(chart).startswith("In this run, the two pods never work at once.")
    assert not verdict_on("elector", late).passed


@pytest.mark.slow
@pytest.mark.parametrize(
    ("mistake", "harm"),
    [
        ("watches only the holder", "takes the Lease, but"),
        ("starts its stopwatch before the read", "takes the Lease, but"),
        ("ignores succeeded", "Two pods lead"),
        ("never renews", "The leader stops working"),
        ("renews without a condition", "overwrites the name"),
        ("counts from the answer", "Two pods lead"),
        ("takes a timeout for a success", "two pods work"),
        ("works whenever it reads its name", "Two pods lead"),
    ],
)
def test_an_elector_that_ignores_a_reason_of_the_text_does_the_harm_that_it_names(mistake, harm):
    assert harm in verdict_on("elector", from_empty.written("elector", "wrong")[mistake]["code"]).summary


@pytest.mark.slow
@pytest.mark.parametrize("style", ["one loop", "acquires, renews and exits"])
def test_a_former_leader_may_exit_or_go_back_on_standby(style):
    assert verdict_on("elector", from_empty.written("elector", "right")[style]["code"]).passed


@pytest.mark.slow
def test_the_careless_voter_of_the_ending_sells_seat_14_twice(tmp_path):
    code = between(source_of("l1-uptodate-answer"), "return True")
    with new_kernel(copy_lessons(tmp_path, "07")) as kernel:
        kernel.run(code)
        scene = kubernetes.the_whole_stack()
        scene.perform("attack")
        for _ in scene.seen["steps"]:
            scene.perform("next")

    assert scene.seen["frames"][-1]["sold_twice"] == [14]


@pytest.mark.parametrize("page", ["07-kubernetes.ipynb", "manual/pods.md", "manual/leases.md"])
def test_no_page_prints_an_elector(page):
    text = (LESSONS / page).read_text(encoding="utf-8")
    requests = [line for line in text.splitlines() if re.search(r"yield (Range|Txn)", line)]

    assert [line for line in requests if "#" not in line.partition("yield")[0]] == []


@pytest.mark.slow
def test_before_0_38_a_late_release_erases_the_successor_so_that_two_pods_without_a_fault_work_for_10_s():
    electors = Electors(3, release_on_cancel=True, request_timeout=0, client_go="0.37")
    electors.run(4)
    electors.pause("pod-a", 8)
    electors.cut("pod-a")
    electors.run(19.5)
    assert electors.lease.holder_identity == "pod-c"

    electors.mend("pod-a")
    electors.run(25)

    assert [version.writer for version in electors.leases if not version.record.holder_identity] == ["pod-a"]
    overlap = electors.overlaps()[-1]
    assert (overlap.first, overlap.second) == ("pod-c", "pod-b")
    assert overlap.end_s - overlap.begin_s == pytest.approx(10, abs=1)
