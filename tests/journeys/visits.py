"""A person's visit to JupyterLab: in a new window of a laptop's size, from the server's bare address."""

import contextlib
import re

from browser.driver import Locator, expect
from browser.fast_forward import fast_forward
from browser.key_steps import follow_key_steps
from browser.notebook import LAPTOP, LabOnScreen, Notebook
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.declarations.graded import GRADED

_IN_FRONT = "window.jupyterapp?.shell.currentWidget?.context"
STORY_OF_THE_SHOP = ("Cut the cable", "Let S2 wait", "Send Ben to S1", "Send Cleo to S2")


class Visit(Notebook):
    """Works in the notebook that is in front. It opens nothing by itself."""

    def __init__(self, page):
        self.page = page
        self.sent_to_kernels = []
        page.on("websocket", lambda socket: socket.on("framesent", lambda sent: self.sent_to_kernels.append(sent)))

    @property
    def has_run_code(self):
        return any("execute_request" in str(message) for message in self.sent_to_kernels)

    def expect_in_front(self, path):
        self.page.wait_for_function(f"(path) => {_IN_FRONT}?.path === path", arg=path)
        self.await_session()

    def open(self, path):
        self.page.evaluate("(path) => { jupyterapp.commands.execute('docmanager:open', { path }); }", path)
        self.expect_in_front(path)

    def lab_in(self, cell: str) -> LabOnScreen:
        """Return the lab below a cell."""
        root = self.cell(cell).locator(".raft-lab[data-step]")
        expect(root).to_be_visible(timeout=60_000)
        return LabOnScreen(root)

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

    def click_still(self, cell):
        self.cell(cell).locator(".jp-OutputArea img").click()

    def make_moves(self, cell, *labels):
        lab = self.lab_in(cell).root
        for label in labels:
            lab.locator(".rl-tour").get_by_role("button", name=label).click()
            follow_key_steps(lab)

    def solve(self, name):
        task = GRADED[name]
        self.rewrite(task.cell, between(self.source(task.cell), task.solution))
        expect(self.cell(task.cell).locator(".jp-OutputArea")).to_contain_text("✓")

    def map(self):
        """Return the course's map as text, from the kernel of the notebook in front."""
        return self.kernel("from raft_lab import course; print(course.course_map())")

    def await_autosave(self):
        """Wait until JupyterLab has saved every notebook by itself. A lab reports its last change a second late."""
        self.page.wait_for_timeout(1500)
        self.page.wait_for_function("[...jupyterapp.shell.widgets('main')].every((one) => !one.context?.model.dirty)")


@contextlib.contextmanager
def visiting(browser, jupyter, path=""):
    """Yield a `Visit`, and close its window afterwards without saving."""
    page = fast_forward(browser.new_page(viewport=LAPTOP, reduced_motion="reduce"))
    page.set_default_timeout(60_000)
    visit = Visit(page)
    page.goto(jupyter.url + path)
    yield visit
    assert visit.errors() == []
    page.close()
