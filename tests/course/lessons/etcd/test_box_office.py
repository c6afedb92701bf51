"""The box office runs a reader's own function in every order, and says truly whether it can sell a seat twice."""

import pytest

from raft_lab import RaftLabError
from raft_lab.course.lessons.etcd.pictures.rehearsals.box_office import box_office_picture
from raft_lab.kv import Put, create_revision


def look_then_write(store, hall, customer):
    if not store.get("seat14").kvs:
        store.put("seat14", customer)
        hall.print_ticket(14, customer)


def in_one_step(store, hall, customer):
    if store.txn(create_revision("seat14") == 0, Put("seat14", customer)).succeeded:
        hall.print_ticket(14, customer)


def with_a_lock(store, hall, customer):
    lease = store.lease(5).keep_alive()
    try:
        while not store.txn(create_revision("lock") == 0, Put("lock", customer, lease=lease.id)).succeeded:
            store.wait(1)
        if hall.is_free(14):
            hall.print_ticket(14, customer)
    finally:
        lease.revoke()


def solving_moves(office):
    frame, moves = office.frames[-1], []
    for number in office.solution:
        moves.append(frame["moves"][number])
        frame = office.frames[moves[-1]["to"]]
    assert frame["sold_twice"] == "14"
    return moves


def test_two_reads_before_the_writes_sell_the_seat_twice():
    moves = solving_moves(box_office_picture(look_then_write))

    assert [move["answer"] for move in moves if move["label"] == "get seat14"] == ["no such key"] * 2


@pytest.mark.parametrize(("sell", "fault"), [(in_one_step, ""), (with_a_lock, ""), (with_a_lock, "crash")])
def test_no_order_sells_the_seat_twice(sell, fault):
    assert box_office_picture(sell, fault=fault).solution is None


@pytest.mark.slow
def test_a_lock_fails_only_after_its_lease_has_run_out():
    kinds = [move["kind"] for move in solving_moves(box_office_picture(with_a_lock, fault="freeze"))]

    assert [kind for kind in kinds if kind != "call"] == ["freeze", "expire", "wake"]


def test_no_worker_waits_forever_for_a_crashed_one():
    ends = [frame for frame in box_office_picture(with_a_lock, fault="crash").frames if not frame["moves"]]

    assert {worker["state"] for end in ends for worker in end["workers"]} == {"done", "crashed"}


def test_a_worker_that_never_ends_is_refused_with_advice():
    def restless(store, hall, customer):
        while True:
            store.get("seat14")

    with pytest.raises(RaftLabError, match=r"call store\.wait\(1\)"):
        box_office_picture(restless)


def test_a_watch_is_refused_with_advice():
    with pytest.raises(RaftLabError, match=r"has no watches.*Write the lock yourself"):
        box_office_picture(lambda store, hall, customer: store.watch("lock"))


def test_an_unknown_fault_is_refused():
    with pytest.raises(ValueError, match='fault is "crash", "freeze" or ""'):
        box_office_picture(in_one_step, fault="pause")


def test_a_lock_without_a_lease_can_be_crashed_and_then_stays_forever():
    def with_an_eternal_lock(store, hall, customer):
        lease = store.lease(5).keep_alive()
        while not store.txn(create_revision("lock") == 0, Put("lock", customer)).succeeded:
            store.wait(1)
        lease.revoke()

    frames = box_office_picture(with_an_eternal_lock, fault="crash").frames

    ends = {tuple(worker["state"] for worker in frame["workers"]) for frame in frames if not frame["moves"]}
    assert ("crashed", "waits") in ends
    assert ("crashed", "done") not in ends
