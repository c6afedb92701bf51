"""Actions of a student in a lesson: answer a question, use a lab, solve an exercise."""

from __future__ import annotations

import re

from browser.driver import Locator, Page, expect
from browser.jupyter import Jupyter
from browser.key_steps import follow_key_steps
from browser.notebook import LAPTOP, LabOnScreen, Notebook
from view.fit import await_fit, await_output_at_lower_edge


class Lesson(Notebook):
    """Run a lesson from top to bottom, on a laptop. Check that each widget is then in view, and nothing fails.

    In lessons 00 to 07, every output must be whole, and the text after it, which may have an answer, out of sight.
    """

    def __init__(self, page: Page, jupyter: Jupyter, name: str) -> None:
        super().__init__(page, jupyter, jupyter.root / "lessons" / f"{name}.ipynb")
        window = page.viewport_size
        page.set_viewport_size(LAPTOP)
        expect(page.locator("#filebrowser")).to_be_visible()
        for cell_id, cell, widget in self.run_one_by_one():
            if widget:
                await_fit(widget, cell_id)
            if name < "08":
                await_output_at_lower_edge(cell, cell_id)
        page.set_viewport_size(window)
        assert self.errors() == []

    def lab_in(self, cell: str) -> LabOnScreen:
        """Return the lab below a cell."""
        root = self.cell(cell).locator(".raft-lab[data-step]")
        expect(root).to_be_visible(timeout=60_000)
        return LabOnScreen(root)

    def expect_wrong_and_right(self, cell: str, wrong: str, right: str) -> None:
        """Answer a quiz wrongly, and check that it shows the right answer, but takes no second guess."""
        quiz = self.cell(cell).locator(".rl-question")
        quiz.get_by_role("radio", name=wrong).check()
        expect(self.choice(cell, right)).to_have_attribute("data-look", "right")
        quiz.get_by_role("radio", name=right).click(force=True)
        expect(self.choice(cell, wrong)).to_have_attribute("data-look", "wrong")
        expect(quiz.locator(".rl-ask-verdict")).to_contain_text("Not quite.")

    def predict(self, cell: str, answer: str) -> Locator:
        """Guess the answer to the question in a lab, press "Find out" or "Check", and return the verdict."""
        lab = self.lab_in(cell).root
        verdict = lab.locator(".rl-ask-verdict")
        lab.get_by_role("radio", name=answer).check()
        expect(verdict).to_be_empty()
        lab.get_by_role("button", name=re.compile("^(Find out|Check)$")).click()
        follow_key_steps(lab)
        expect(verdict).to_contain_text(re.compile("^(✓ Right|✗ Not quite)"), timeout=60_000)
        return verdict

    def expect_wrong_guess(self, cell: str, wrong: str, right: str) -> None:
        """Guess wrongly in a lab, and check that it marks the guess and the right answer. There is no second guess."""
        expect(self.predict(cell, wrong)).to_contain_text("Not quite.")
        expect(self.choice(cell, wrong)).to_have_attribute("data-look", "wrong")
        expect(self.choice(cell, right)).to_have_attribute("data-look", "right")

    def choice(self, cell: str, answer: str) -> Locator:
        """Return the box of an answer."""
        return self.cell(cell).locator(".rl-choice").filter(has=self.page.get_by_role("radio", name=answer))

    def see_it_happen(self, cell: str, answer: str) -> None:
        """Play the run that belongs to an answer in a lab, after the guess has been marked."""
        choice = self.choice(cell, answer)
        if choice.locator(".rl-choice-reason").is_hidden():
            choice.get_by_role("button", name="Why").click()
        choice.get_by_role("button", name="See it happen").click()
        follow_key_steps(self.cell(cell))

    def hand_in(self, cell: str, draft: str, solution: str) -> Locator:
        """Replace `draft` with `solution` in a cell, run it, and return the verdict on screen."""
        source = self.source(cell)
        assert source.count(draft) == 1
        self.rewrite(cell, source.replace(draft, solution))
        return self.cell(cell).locator(".jp-OutputArea-output:visible").first
