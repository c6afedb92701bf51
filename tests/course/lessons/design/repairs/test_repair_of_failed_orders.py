"""Claim 1: can Ben be charged for an order that the shop calls failed? His name stands for the order's ID."""

from typing import ClassVar

import pytest

from course.lessons.design.repairs.searching import can_happen, corrected_plan
from raft_lab import Shop
from raft_lab.check.search import shoppers
from raft_lab.course.lessons.design.pictures.claim_harms import failed_order_is_overruled
from raft_lab.raft.state import Applied
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director

pytestmark = pytest.mark.slow

WORDS = (
    "Commit an entry that cancels the order's ID, and wait for its *result*. If the order came first, Ben gets his "
    "answer: a ticket, or “sold”. Otherwise, the state machine refuses that ID from then on, and you send the email."
)
ORDER, CANCEL = "buy 14 Ben", "cancel Ben"


class Cancelling(Shop):
    """A shop that keeps cancelled IDs in its data. Its leader tells Theo the result of a cancellation."""

    durable: ClassVar = {"results": frozenset()}

    def apply(self, data, op):
        if op == CANCEL and "seat14" in data:
            return data, "too late"
        if op == CANCEL or "cancelled" in data:
            return data.with_item("cancelled", "Ben"), "cancelled"
        return super().apply(data, op)

    def answer(self, answer):
        if isinstance(answer, Applied) and answer.command.op == CANCEL:
            self.results |= {answer.reply}
        super().answer(answer)


# --- The designs: has Theo sent the email? ---
def at_once(world):
    return True


def after_any_result(world):
    return any(state.extra["results"] for state in world.servers.values())


def after_the_result_cancelled(world):
    return any("cancelled" in state.extra["results"] for state in world.servers.values())


def charges_anyway(has_emailed, bounds):
    """Return whether Ben can get both the email and the seat. S1 has crashed with his order, and S2 has just won."""
    director = Director(scenarios.led(3, Cancelling)).order("Ben", 14, "S1").lose_all()
    director.attempt("crash", "S1").elect("S2", "S3").lose_all()

    def gets_both(world):
        return has_emailed(world) and any("seat14" in state.machine.data for state in world.servers.values())

    return can_happen(director.cluster, gets_both, passing=has_emailed, **bounds)


def test_the_lesson_states_this_repair():
    assert WORDS in corrected_plan()


@pytest.mark.parametrize(
    "bounds",
    [
        pytest.param({"term": 2, "commands": 2, "messages": 4}, id="a late request"),
        pytest.param({"term": 3, "commands": 1, "messages": 3}, id="S1 wins again"),
        pytest.param({"term": 3, "commands": 2, "messages": 3}, id="both", marks=pytest.mark.nightly),
        pytest.param(
            {"term": 2, "commands": 2, "messages": 3, "crashes": 1, "compactions": 1},
            id="a snapshot and a crash",
            marks=pytest.mark.nightly,
        ),
    ],
)
def test_only_the_result_of_the_cancellation_allows_the_email(bounds, monkeypatch):
    monkeypatch.setattr(shoppers, "orders", lambda *_: [ORDER, CANCEL])  # either may reach any leader at any time

    assert charges_anyway(at_once, bounds)
    assert charges_anyway(failed_order_is_overruled, bounds)  # Theo waits for the no-op
    assert charges_anyway(after_any_result, bounds)
    assert not charges_anyway(after_the_result_cancelled, bounds)
