"""The tour in a real JupyterLab, taken by a student who has never heard of Raft."""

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


def repair_the_line(lesson: Lesson) -> None:
    lab = lesson.lab_in("tour-rule-lab")
    for move in ("Mend the network", "Crash S2", "Let S1 answer Ben"):
        lab.root.get_by_role("button", name=move).click()
    expect(lab.root).to_contain_text("SOLD TWICE")
    lesson.hand_in("tour-rule-lab", "return True", "return leaders_term >= my_term")
    lab = lesson.lab_in("tour-rule-lab")
    lab.press("Mend the network")
    lab.press("Let Dan order from S2")
    expect(lab.root).to_contain_text("Your line decides as Raft does")


def give_the_end_as_a_talk(lesson: Lesson) -> None:
    """Press only Page Down, in full screen, from Mia's question to the frozen pod."""
    page = lesson.page
    lesson.lab_in("tour-read-lab").press("Full screen")
    endings = ["Mia hears the truth", "My background is plum", "SOLD TWICE", "create_revision", "pod-a", "You did it"]
    for _ in range(200):
        page.wait_for_timeout(150)
        if endings[0] in page.evaluate("document.fullscreenElement?.textContent ?? ''"):
            endings.pop(0)
        if not endings:
            break
        page.keyboard.press("PageDown")
    assert endings == []
    page.get_by_role("button", name="Leave full screen").click()
    page.wait_for_function("!document.fullscreenElement")


def test_a_visitor_breaks_the_shop_repairs_a_line_and_a_lecturer_gives_the_rest(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "00-start-here")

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

    lesson.expect_wrong_guess("tour-votes-lab", "Four", "Two")
    repair_the_line(lesson)
    give_the_end_as_a_talk(lesson)
    assert lesson.errors() == []
