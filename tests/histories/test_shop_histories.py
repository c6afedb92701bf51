"""The history of a shop names its customers, and says what they asked."""

import pytest

from raft_lab import History, Shop, check_linearizable, history_of, without
from raft_lab.sim import scenarios
from raft_lab.view.histories import html

pytestmark = pytest.mark.slow


def test_a_stale_read_is_explained_with_names_and_seats() -> None:
    verdict = check_linearizable(scenarios.stale_read(without(Shop, "read-index round")))

    assert [operation.client for operation in verdict.history.operations] == ["Cleo", "Ben", "Mia"]
    assert verdict.reason.startswith("Mia's question about seat 14 at ")
    assert verdict.reason.endswith(
        "returned “free”, but before it began, Ben's order for seat 14 had returned “ticket”; "
        "it could only have returned “sold”."
    )
    picture = html(verdict.history, verdict)
    assert "Ben orders seat 14 → ticket" in picture
    assert "Mia asks about seat 14 → free" in picture


def test_a_retry_in_a_session_is_the_same_operation() -> None:
    cluster = scenarios.duplicate_command(Shop)

    assert len(history_of(cluster).operations) == 1
    assert check_linearizable(cluster)
    assert (
        check_linearizable(scenarios.duplicate_command(without(Shop, "session de-duplication"))).linearizable is False
    )


def test_a_saved_history_is_judged_as_that_of_a_shop(tmp_path) -> None:
    history_of(scenarios.stale_lease_read(Shop, speed=1)).save(tmp_path / "shop.json")

    assert check_linearizable(History.load(tmp_path / "shop.json"))
