"""The picture of lesson 06's lock asks and answers the lesson's question."""

import pytest

from browser.driver import Page, expect
from browser.key_steps import under_more
from lessons.cells import changed, run_alone, source_of
from view.gallery import Shown

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("lock", "answer"),
    [("customer, lease=lease.id)", "One ticket, and Cleo has it."), ("customer)", "Cleo's worker waits forever.")],
)
def test_only_a_lease_gets_cleo_a_ticket_after_a_crash(blank_page: Page, lock: str, answer: str) -> None:
    shown = Shown(blank_page, run_alone(changed(source_of("l6-lock-lab"), "customer, lease=lease.id)", lock)))
    expect(shown.root).to_contain_text("Can Cleo still get a ticket?")

    shown.click(under_more(shown.root, "Show the answer"))

    expect(shown.root).to_contain_text("crashed")
    expect(shown.root).to_contain_text(answer)
