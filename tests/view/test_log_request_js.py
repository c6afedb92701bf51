"""The AppendEntries that lesson 02 draws between two logs."""

import pytest

from browser.driver import Page
from raft_lab.course.scenes import replication
from view.gallery import Shown

pytestmark = pytest.mark.browser


def test_the_reader_follows_a_refusal_a_retry_and_the_repair(blank_page: Page) -> None:
    shown = Shown(blank_page, replication.two_logs(indexes=False))
    request = shown.root.locator(".rl-ledger-request")
    opened = request.get_attribute("aria-label").strip()
    assert "term 4, prev_log_index 2, prev_log_term 3" in opened
    assert opened.endswith("leader_commit 0.")

    next(moment for moment in shown.moments() if moment == "marked")
    assert request.get_attribute("aria-label").strip() == f"{opened} term 3 ≠ term 2: refused"

    shown.click(shown.root.get_by_role("button", name="More", exact=True))
    seen = []
    for _ in range(7):  # S3's log is repaired in between
        shown.click(shown.root.locator(".rl-keys").get_by_role("button", name="Step"))
        seen += [label.get_attribute("aria-label").strip() for label in request.all()]
    retry = seen[0]
    assert "prev_log_index 1, prev_log_term 1" in retry
    assert f"{retry} term 1 = term 1: accepted" in seen
    assert seen[-1] == f"{opened} term 3 = term 3: accepted"


@pytest.mark.parametrize("indexes", [False, True])
def test_the_message_does_not_cover_the_leaders_log(blank_page: Page, indexes: bool) -> None:
    root = Shown(blank_page, replication.two_logs(indexes=indexes)).root
    leader = root.get_by_role("button", name="Log of S1,").first.bounding_box()

    assert leader["y"] + leader["height"] <= root.locator(".rl-ledger-request").bounding_box()["y"]
