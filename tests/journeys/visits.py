"""A person's visit to JupyterLab: in a new window of a laptop's size, from the server's bare address."""

import contextlib

from browser.driver import expect
from browser.fast_forward import fast_forward
from browser.key_steps import follow_key_steps
from browser.notebook import LAPTOP
from browser.walking import Lesson
from raft_lab.course.lessons.answer_cells import between
from raft_lab.course.lessons.graded import GRADED

_IN_FRONT = "window.jupyterapp?.shell.currentWidget?.context"
STORY_OF_THE_SHOP = ("Cut the cable", "Let S2 wait", "Send Ben to S1", "Send Cleo to S2")


class Visit(Lesson):
    """Works in the notebook that is in front. Unlike a `Lesson`, it opens nothing and runs nothing by itself."""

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
