"""The first lesson in a real JupyterLab, as somebody reads it who has never heard of Raft."""

from __future__ import annotations

import pytest
from playwright.sync_api import Locator, Page, expect

from browser.jupyter import Jupyter
from browser.notebook import LabOnScreen
from browser.walking import Lesson

pytestmark = pytest.mark.xdist_group("jupyterlab")


def customer(lab: LabOnScreen, name: str) -> Locator:
    return lab.root.locator(f'[data-client="{name}"]')


def choose(lab: LabOnScreen, subject: Locator, action: str) -> None:
    """Open the menu of a server or a customer with the keyboard, and choose an action."""
    subject.press("Enter")
    lab.root.get_by_role("menuitem", name=action, exact=True).click()


def test_two_servers_sell_a_seat_twice_or_not_at_all_and_three_survive_a_crash(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "00-start-here")

    lab = lesson.lab_in("start-backup-lab")
    assert lab.root.get_by_role("button").count() <= 10
    expect(lab.server("S2")).to_have_attribute("data-role", "backup")
    lab.root.locator("[data-scissors]").click()
    expect(lab.root).to_contain_text("The cable is cut.")
    lab.press("Play")
    expect(lab.server("S2")).to_have_attribute("data-role", "primary", timeout=60_000)
    choose(lab, customer(lab, "Ben"), "Order seat 14 at S1")
    expect(customer(lab, "Ben")).to_have_attribute("data-state", "served")
    expect(lab.root).not_to_contain_text("SOLD TWICE")
    choose(lab, customer(lab, "Cleo"), "Order seat 14 at S2")
    expect(lab.root).to_contain_text("SOLD TWICE")

    lab = lesson.lab_in("start-twice-lab")
    expect(lab.root).to_contain_text("SOLD TWICE")  # nobody has pressed anything
    lab.press("Watch again")
    expect(lab.root).not_to_contain_text("SOLD TWICE")
    expect(lab.root).to_contain_text("SOLD TWICE", timeout=60_000)

    lab = lesson.lab_in("start-two-lab")
    expect(lab.server("S2")).to_have_attribute("data-role", "candidate")
    assert lab.leaders() == []
    choose(lab, lab.server("S1"), "Restart")
    assert lab.press_step_until_a_leader_shows()

    lab = lesson.lab_in("start-crash-lab")
    expect(lab.server("S2")).to_have_attribute("data-role", "leader", timeout=60_000)
    choose(lab, lab.server("S2"), "Order seat 14 for Cleo")
    lab.press("Play")
    expect(lab.root).to_contain_text("sold out", ignore_case=True, timeout=60_000)
    lab.press("Pause")
    expect(customer(lab, "Ben")).to_contain_text("has his ticket")
    assert lesson.errors() == []
