"""Actions of a student in a lesson: answer a question, use a lab, solve an exercise."""

from __future__ import annotations

import re

from browser.driver import Locator, Page, expect
from browser.jupyter import Jupyter
from browser.notebook import LabOnScreen, Notebook


class Lesson(Notebook):
    """Run a lesson from top to bottom, and check that there was no error."""

    def __init__(self, page: Page, jupyter: Jupyter, name: str) -> None:
        super().__init__(page, jupyter, jupyter.root / "lessons" / f"{name}.ipynb")
        self.run_all()
        assert self.errors() == []

    def lab_in(self, cell: str) -> LabOnScreen:
        """Return the lab below a cell."""
        root = self.cell(cell).locator(".raft-lab[data-step]")
        expect(root).to_be_visible(timeout=60_000)
        return LabOnScreen(root)

    def answer(self, cell: str, answer: str) -> Locator:
        """Choose an answer to the quiz in a cell, and return the explanation. In a lab, use `predict`."""
        quiz = self.cell(cell).locator(".raft-quiz")
        quiz.get_by_role("radio", name=answer).check()
        said = quiz.locator(".rq-feedback")
        expect(said).to_be_visible()
        return said

    def expect_wrong_and_right(self, cell: str, wrong: str, right: str) -> None:
        """Check that a quiz explains a wrong and a right answer."""
        expect(self.answer(cell, wrong)).to_contain_text("Not quite.")
        expect(self.answer(cell, right)).to_contain_text("Right.")

    def predict(self, cell: str, answer: str) -> Locator:
        """Guess the answer to the question in a lab, press "Find out" or "Check", and return the verdict."""
        lab = self.lab_in(cell).root
        verdict = lab.locator(".rl-ask-verdict")
        lab.get_by_role("radio", name=answer).check()
        expect(verdict).to_be_empty()
        lab.get_by_role("button", name=re.compile("^(Find out|Check)$")).click()
        expect(verdict).to_contain_text(re.compile("^(✓ Right|✗ Not quite)"), timeout=60_000)
        return verdict

    def expect_wrong_guess(self, cell: str, wrong: str, right: str) -> None:
        """Guess wrongly in a lab, and check that it marks the guess and the right answer. There is no second guess."""
        expect(self.predict(cell, wrong)).to_contain_text("Not quite.")
        expect(self.choice(cell, wrong)).to_have_attribute("data-look", "wrong")
        expect(self.choice(cell, right)).to_have_attribute("data-look", "right")

    def choice(self, cell: str, answer: str) -> Locator:
        """Return the card of an answer in a lab."""
        return self.cell(cell).locator(".rq-choice").filter(has=self.page.get_by_role("radio", name=answer))

    def see_it_happen(self, cell: str, answer: str) -> None:
        """Play the run that belongs to an answer in a lab, after the guess has been marked."""
        choice = self.choice(cell, answer)
        if choice.get_attribute("data-look") == "open":
            choice.get_by_role("button", name="Why not?").click()
        choice.get_by_role("button", name="See it happen").click()

    def hand_in(self, cell: str, draft: str, solution: str) -> Locator:
        """Replace `draft` with `solution` in a cell, run it, and return the verdict on screen."""
        source = self.source(cell)
        assert source.count(draft) == 1
        self.rewrite(cell, source.replace(draft, solution))
        return self.cell(cell).locator(".jp-OutputArea-output").first
