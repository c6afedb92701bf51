"""The first lesson in a real JupyterLab, taken by a student who has never heard of Raft."""

from __future__ import annotations

from browser.driver import Locator, Page, expect
from browser.jupyter import Jupyter
from browser.notebook import LabOnScreen
from browser.walking import Lesson


def customer(lab: LabOnScreen, name: str) -> Locator:
    return lab.root.locator(f'[data-client="{name}"]')


def click_when_told(lab: LabOnScreen, instruction: str, thing: str) -> None:
    """Wait for an instruction, and click the thing in the picture that it names."""
    expect(lab.root.get_by_role("region", name="Task")).to_contain_text(instruction, timeout=60_000)
    lab.root.locator(f"{thing} .rl-halo").click(force=True)  # the click lands on the drawing in front of the halo


def test_two_servers_sell_a_seat_twice_or_not_at_all_and_three_sell_it_once(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "00-start-here")
    assert "\n" not in lesson.source("start-backup-lab")

    lab = lesson.lab_in("start-backup-lab")
    click_when_told(lab, "Click the scissors", "[data-scissors]")
    click_when_told(lab, "Click S2", '[data-server="S2"]')
    click_when_told(lab, "Click Ben", '[data-client="Ben"]')
    expect(customer(lab, "Ben")).to_have_attribute("data-state", "served")
    expect(lab.root).not_to_contain_text("SOLD TWICE")
    click_when_told(lab, "Click Cleo", '[data-client="Cleo"]')
    expect(lab.root).to_contain_text("SOLD TWICE")

    lesson.expect_wrong_guess("start-two-lab", "As soon as", "Not until S1 is back")
    lab = lesson.lab_in("start-two-lab")
    assert lab.leaders() == []
    expect(lab.root.locator("[data-scissors]")).to_be_hidden()

    lab = lesson.lab_in("start-three-lab")
    click_when_told(lab, "Click S1", '[data-server="S1"]')
    click_when_told(lab, "Click S2 to let", '[data-server="S2"]')
    click_when_told(lab, "Click Ben", '[data-client="Ben"]')
    click_when_told(lab, "Click Cleo", '[data-client="Cleo"]')
    expect(lab.root).to_contain_text("The trick failed", timeout=60_000)
    assert sorted(lab.leaders()) == ["S1", "S2"]
    expect(customer(lab, "Cleo")).to_contain_text("has her ticket")
    expect(customer(lab, "Ben")).to_contain_text("waits")
    assert lesson.errors() == []
