"""The tour in a real JupyterLab, taken by a student who has never heard of Raft."""

from __future__ import annotations

import re

import pytest

from browser.driver import Locator, Page, expect
from browser.jupyter import Jupyter
from browser.notebook import LabOnScreen
from browser.talk import Talk
from browser.walking import Lesson

pytestmark = pytest.mark.browser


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


def give_a_part_as_a_talk(lesson: Lesson) -> None:
    """Press only Page Down, from the sale to the line to repair. Each press shows one new thing."""
    lesson.run_cell("tour-votes-lab")  # to forget the visitor's guess
    talk = Talk(lesson, "tour-sale-lab")
    seen = [talk.forward() for _ in range(5)]
    key_steps = int(re.search(r"step 1 of (\d+)", seen[-1])[1])
    wanted = [
        *("move 2 of 3", "move 3 of 3", "the end", "guess first"),
        *(f"step {number} of" for number in range(1, key_steps)),
        "What happened",
        *("Every future leader has every committed entry.", "What if the logs differ?"),
        *("move 1 of 2", "move 2 of 2", "the end", "Repair one line of Raft", "# repair this line"),
    ]

    seen += [talk.forward() for _ in wanted[5:]]
    assert [words for words, screen in zip(wanted, seen, strict=True) if words not in screen] == []
    assert sum("What happened" in screen for screen in seen) == 1

    seen_again = [talk.back() for _ in wanted[3:]]
    assert [words for words, screen in zip(wanted[-2::-1], seen_again, strict=False) if words not in screen] == []
    talk.leave()
    expect(lesson.page.get_by_text("How many does it get").first).to_be_in_viewport()


def test_a_visitor_breaks_the_shop_repairs_a_line_and_gives_a_talk(page: Page, jupyter: Jupyter) -> None:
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
    give_a_part_as_a_talk(lesson)
    assert lesson.errors() == []
