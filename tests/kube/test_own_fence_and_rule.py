"""How `can_two_work` examines a student's `may_write` and `may_take_over` before it starts any pod."""

from math import inf

import pytest

from kube.questions import keeps_the_newest
from kube.worlds import SECOND
from raft_lab.base.errors import HandlerError
from raft_lab.kube import can_two_work
from raft_lab.kube.search.fences import Orders, try_all_orders
from raft_lab.kube.search.question import NEW, OLD, Patience
from raft_lab.kube.search.student_functions import checked, measure_patiences


def counts_its_calls(seen, token):
    return False, (seen or 0) + 1


@pytest.mark.parametrize(
    ("fence", "harmful"),
    [
        (lambda seen, token: (True, None), (NEW, OLD)),
        (lambda seen, token: (seen is None or token >= seen, token), (NEW, OLD, OLD)),  # it remembers a refused token
        (lambda seen, token: (seen is not None, True), (OLD, NEW, OLD)),  # it refuses only the first write
        (lambda seen, token: (token == 1, None), ()),  # no write is late if the successor never gets one through
    ],
)
def test_the_shortest_order_that_gets_a_late_write_through_a_fence(fence, harmful):
    orders = try_all_orders(fence, (1, 2), most=100)
    assert (orders.harmful, orders.is_complete) == (harmful, not harmful)


def test_a_fence_has_a_state_for_each_thing_that_it_can_remember():
    """The correct fence remembers nothing, the old token, or the new one."""
    assert try_all_orders(keeps_the_newest, (1, 2), most=3) == Orders((), visited=3, is_complete=True)
    assert try_all_orders(keeps_the_newest, (1, 2), most=2) == Orders((), visited=3, is_complete=False)
    assert try_all_orders(lambda *_: (True, None), (1, 2), most=9) == Orders((NEW, OLD), visited=2)
    assert try_all_orders(counts_its_calls, (1, 2), most=10**6) == Orders((), visited=2001, is_complete=False)


def test_a_fence_that_fails_only_for_tokens_that_no_run_had_is_unknown():
    def stops_at_1000(seen, token):
        return keeps_the_newest(seen, min(token, 999))

    answer = can_two_work(5, 4, 3, delayed_writes=1, fence=stops_at_1000)
    assert answer.possible is None
    assert "if it gets the tokens 70000, 999 in this order" in answer.reason


def after(seconds):
    return lambda record, observed_at, now: now - observed_at > seconds * SECOND


@pytest.mark.parametrize(
    ("may_take_over", "seconds"),
    [
        (lambda *_: True, 0),
        (after(0.001), 0.001),
        (after(7.4569), 7.456),  # rounded down to milliseconds
        (after(15), 15),
        (lambda record, observed_at, now: now - observed_at >= record.lease_duration_seconds * SECOND, 15),
        (after(14_999_999), 14_999_999),
        (after(15_000_000), inf),  # a million leases count as for ever
        (lambda record, observed_at, now: 29 * SECOND < now - observed_at < 31 * SECOND, 29),
        (lambda record, observed_at, now: 1 * SECOND < now - observed_at < 2 * SECOND, 1),
        # The most impatient decision counts.
        (lambda record, *times: after(3 if record.holder_identity == NEW else 15)(record, *times), 3),
        (lambda record, *times: after(3 if record.leader_transitions == 0 else 15)(record, *times), 3),
        (lambda record, *times: after(3 if record.leader_transitions == 1 else 15)(record, *times), 3),
        (lambda record, *times: after(3 if record.acquire_time_us == record.renew_time_us else 9)(record, *times), 3),
        (lambda record, *times: after(3 if record.acquire_time_us < record.renew_time_us else 9)(record, *times), 3),
    ],
)
def test_how_long_a_function_waits(may_take_over, seconds):
    assert measure_patiences(may_take_over, lease_s=15) == (Patience(seconds),)


@pytest.mark.parametrize(
    ("is_misled", "patience"),
    [
        (lambda record, seen_at: record.renew_time_us == seen_at - 3600 * SECOND, Patience(0, pod_ahead=NEW)),
        (lambda record, seen_at: record.renew_time_us == seen_at + 3600 * SECOND, Patience(0, pod_ahead=OLD)),
        (lambda record, seen_at: record.leader_transitions >= 1000, Patience(0)),
        (lambda record, seen_at: 0 < record.acquire_time_us < seen_at - 5 * 86400 * SECOND, Patience(0)),
    ],
)
def test_a_wrong_clock_or_a_long_election_can_shorten_the_wait(is_misled, patience):
    def may_take_over(record, observed_at, now):
        return is_misled(record, observed_at) or now - observed_at > 15 * SECOND

    assert measure_patiences(may_take_over, lease_s=15) == (Patience(15), patience)


def test_a_function_prints_only_its_first_lines(capsys):
    def chatty(number):
        print(number)
        return True

    call = checked(chatty, bool, "True or False")
    assert all(call(number) for number in range(12))
    assert capsys.readouterr().out.split()[:11] == [*map(str, range(10)), "…"]


def test_a_fence_must_return_exactly_two_things():
    with pytest.raises(HandlerError, match="<lambda> must return a pair"):
        checked(lambda: (True, 1, 2), tuple, "a pair")()
