"""The pictures of lessons 06 and 07 show what their texts say."""

import pytest

from raft_lab.course.scenes import etcd, kubernetes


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
def test_a_crash_sells_no_seat_twice():
    lab = kubernetes.three_pods_and_a_printer()
    lab.electors.crash("pod-a")
    lab.electors.run(30)

    assert lab.electors.leader not in (None, "pod-a")
    assert double_sales(lab) == []
