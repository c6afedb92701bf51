"""A log says whether a repeated order has bought a second seat."""

import pytest

from raft_lab import Shop, without
from raft_lab.sim import scenarios
from raft_lab.view.lab.client_requests.client_record import record_of
from raft_lab.view.lab.encoding.badge import badge_of
from raft_lab.view.lab.encoding.clients import encode_layer
from raft_lab.view.lab.encoding.servers import encode_log

pytestmark = pytest.mark.slow


def _outcomes(server) -> list[str]:
    return list(record_of(scenarios.duplicate_command(server).now).work_of("S1").outcomes.values())


def test_an_order_that_its_session_recognizes_is_not_shown_as_a_second_sale() -> None:
    assert _outcomes(Shop) == ["seat 14", "a repeat"]


def test_an_order_for_any_seat_shows_the_seat_that_it_got() -> None:
    assert _outcomes(without(Shop, "session de-duplication")) == ["seat 14", "seat 15"]


def test_a_retry_does_not_look_like_the_first_try() -> None:
    step = scenarios.duplicate_command(Shop).now
    log = encode_log(step.world.servers["S1"], step, 3)
    assert [entry["lines"] for entry in log.values()] == [["Dan", "any seat"], ["Dan", "retry"]]
    assert encode_layer(step)["clients"]["Dan"]["copies"]["about"] == "Dan’s retry is on"


def test_the_badge_names_the_fault_and_not_the_rule() -> None:
    step = scenarios.duplicate_command(without(Shop, "session de-duplication")).now
    assert badge_of(step) == "a retry counts as a new request"
