"""The pictures of lessons 06 and 07 show what their texts say."""

import pytest

from raft_lab.course.scenes import etcd, kubernetes
from raft_lab.kube import can_two_work
from raft_lab.kv import KV, Unknown


def members_with_the_seat(cluster):
    running = (name for name in cluster if name not in cluster.world.crashed)
    return [name for name in running if "seat14" in cluster[name].machine.data.shown()]


@pytest.mark.slow
def test_the_storyboard_of_a_forwarded_put_ends_like_the_simulation():
    cluster = etcd.three_members()
    KV(cluster, member="S2").put("seat14", "Ben")
    cluster.run(20)

    [panel] = etcd.follow_one_put().frames[-1]["panels"]
    assert (panel["leader"], panel["applied"]) == (cluster.leader, members_with_the_seat(cluster))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("position", "fault"),
    [(0, lambda c: c.crash("S1")), (1, lambda c: c.set_latency("S1", "S2", ms=10_000, one_way=True))],
)
def test_the_storyboard_of_a_timeout_ends_like_the_simulation(position, fault):
    cluster = etcd.three_members()
    fault(cluster)
    with pytest.raises(Unknown, match="within 7 s"):
        KV(cluster, member="S2").put("seat14", "Ben")

    panel = etcd.two_rehearsals().frames[-1]["panels"][position]
    assert (panel["leader"], panel.get("applied", [])) == (cluster.leader, members_with_the_seat(cluster))


@pytest.mark.slow
def test_a_second_check_does_not_save_the_lock():
    assert etcd.the_last_rehearsal().solution


def picture(lab):
    return lab.get_state("picture")["picture"]


def double_sales(lab):
    tickets = (mark["ticket"] for mark in picture(lab)["marks"] if "ticket" in mark)
    return [ticket for ticket in tickets if ticket["owner"]]


def refusals(lab):
    return [mark for mark in picture(lab)["marks"] if mark["what"] == "rejected"]


@pytest.mark.slow
def test_the_frozen_leader_sells_ten_seats_again_and_begins_with_bens():
    lab = kubernetes.the_leader_freezes()

    [overlap] = lab.electors.overlaps()
    assert round((overlap.end_us - overlap.begin_us) / 1e6) == 10
    assert len(double_sales(lab)) == len(lab.electors.guarded.interleaved) == 10
    assert double_sales(lab)[0] == {"seat": 14, "customer": "Cleo", "owner": "Ben"}


@pytest.mark.slow
def test_behind_the_fence_two_pods_work_but_no_seat_is_sold_twice():
    lab = kubernetes.the_same_pause_with_a_fence()

    assert len(lab.electors.workers) == 2
    assert lab.electors.guarded.rejected
    assert double_sales(lab) == []


@pytest.mark.slow
def test_a_fence_that_allows_everything_sells_ten_seats_again():
    assert len(double_sales(kubernetes.your_fence(lambda seen, token: (True, token)))) == 10


@pytest.mark.slow
def test_a_correct_fence_refuses_only_the_former_leader():
    lab = kubernetes.your_fence(lambda seen, token: (token >= (seen or 0), max(token, seen or 0)))

    assert double_sales(lab) == []
    assert {(mark["pod"], mark["is_mistake"]) for mark in refusals(lab)} == {("pod-a", False)}


@pytest.mark.slow
def test_a_fence_that_is_too_strict_refuses_the_newest_leader():
    lab = kubernetes.your_fence(lambda seen, token: (token > (seen or 0), max(token, seen or 0)))

    assert ("pod-c", True) in {(mark["pod"], mark["is_mistake"]) for mark in refusals(lab)}


def never_returns(seen, token):
    while True:
        pass


@pytest.mark.sample(1)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("may_write", "why"),
    [
        (lambda seen, token: (token >= seen, token), "has raised an error"),
        (never_returns, "has raised an error"),
        (lambda seen, token: True, "must return two values"),
    ],
)
def test_a_fence_that_fails_refuses_the_ticket_and_says_why(may_write, why):
    assert why in refusals(kubernetes.your_fence(may_write))[0]["short"]


@pytest.mark.slow
def test_on_friday_two_pauses_make_three_pods_work_but_sell_no_seat_twice():
    lab = kubernetes.friday()
    electors, paused = lab.electors, []
    for _ in range(2):
        paused.append(electors.leader)
        electors.pause(electors.leader, picture(lab)["focus"]["pause_seconds"])
        electors.run_until(lambda: electors.leader not in paused)
        electors.run(2)
    for pod in paused:
        electors.resume(pod)
    electors.run(1)

    assert len(electors.workers) == 3
    assert {mark["pod"] for mark in refusals(lab)} == set(paused)
    assert double_sales(lab) == []


def test_the_picture_of_the_search_measures_the_late_reply():
    measures = picture(kubernetes.at_the_printer(can_two_work(cuts=2)))["focus"]["measures"]

    lengths = [(measure["pod"], round((measure["to_us"] - measure["from_us"]) / 1e6)) for measure in measures]
    assert lengths == [("pod-a", 4), ("pod-a", 12), ("pod-b", 15)]


@pytest.mark.slow
def test_the_slow_leader_still_works_when_its_successor_sells():
    lab = kubernetes.a_slow_clock()

    assert len(lab.electors.workers) == 2
    assert double_sales(lab)


@pytest.mark.slow
def test_a_crash_sells_no_seat_twice():
    lab = kubernetes.three_pods_and_a_printer()
    lab.electors.crash("pod-a")
    lab.electors.run(30)

    assert lab.electors.leader not in (None, "pod-a")
    assert double_sales(lab) == []


@pytest.mark.slow
def test_only_an_elector_that_trusts_the_wall_clock_sells_twice():
    def by_the_record(record, observed_at, now):
        return now > record.renew_time_us + 15_000_000

    def by_its_own_clock(record, observed_at, now):
        return now > observed_at + 15_000_000

    assert double_sales(kubernetes.your_electors(by_the_record))
    assert double_sales(kubernetes.your_electors(by_its_own_clock)) == []


def test_the_search_needs_two_cuts_to_sell_a_seat_twice():
    assert double_sales(kubernetes.at_the_printer(can_two_work(cuts=2)))
    assert kubernetes.at_the_printer(can_two_work(cuts=1)).possible is False
