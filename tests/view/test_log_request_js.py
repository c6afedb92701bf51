"""The AppendEntries that lesson 02 draws between two logs."""

import pytest

from browser.driver import Page
from raft_lab.course.scenes import replication
from view.gallery import Shown

pytestmark = pytest.mark.browser


def test_the_reader_follows_a_refusal_a_retry_and_the_repair(blank_page: Page) -> None:
    shown = Shown(blank_page, replication.two_logs())
    request = shown.root.locator(".rl-ledger-request")

    seen = {moment: request.get_attribute("aria-label").strip() for moment in shown.moments()}

    assert "term 4, prev_log_index 2, prev_log_term 3" in seen["opened"]
    assert seen["opened"].endswith("leader_commit 0.")
    assert seen["answer-step-1"] == f"{seen['opened']} term 3 ≠ term 2: refused"
    assert "prev_log_index 1, prev_log_term 1" in seen["answer-step-2"]
    assert seen["answer-step-3"] == f"{seen['answer-step-2']} term 1 = term 1: accepted"
    assert seen["marked"] == f"{seen['opened']} term 3 = term 3: accepted"
