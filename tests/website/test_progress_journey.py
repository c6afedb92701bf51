"""One journey on the site for the drills, the shifts and "Safe or not?". It never hovers."""

import json

import pytest

from browser.driver import expect
from browser.notebook import LAPTOP
from browser.practising import MARKS, PRACTICES, SLOWLY, decide, until
from course.test_practice_progress import OLD
from raft_lab.course.progress import notebooks
from website import reader

pytestmark = pytest.mark.browser

LESSON = "12-sell-seat-14-twice.html"
CELLS = {"shift": "shift", "drill": "drill", "safety": "l12-safe-or-not"}
# The test needs the right answers, so it listens to what Python tells the page's latest shift and drill.
OVERHEAR = """window.Worker = class extends Worker {
  constructor(...given) {
    super(...given);
    this.addEventListener("message", ({ data }) => {
      const news = JSON.parse(data);
      const state = news.state ?? news.output?.data?.["application/vnd.jupyter.widget-view+json"]?.state;
      if (state?.data?.decision !== undefined) window.ofShift = state.data;
      if (state?.data?.kinds) window.ofDrill = state.data;
    });
  }
};"""


class Tab:
    """A lesson's page in a new tab, which has a Python of its own."""

    def __init__(self, context, address):
        self.page = context.new_page()
        self.errors = []
        self.page.on("pageerror", lambda error: self.errors.append(str(error)))
        self.page.add_init_script(OVERHEAR)
        self.page.goto(address)
        self.page.locator("html[data-drawn]").wait_for()

    def scroll_to(self, name, cell=None):
        """Scroll to a practice, and return it."""
        place = self.page.locator(f"#{cell or CELLS[name]}")
        place.evaluate("(cell) => cell.scrollIntoView()")
        root = place.locator(PRACTICES[name].selector)
        expect(root).to_be_visible(**SLOWLY)
        return root

    def shift_data(self):
        return self.page.evaluate("window.ofShift")

    def drill_data(self):
        return self.page.evaluate("window.ofDrill")

    def respond(self, name, *, is_right):
        """Give an answer, and return whether it counts as a right one."""
        data = self.drill_data if name == "drill" else self.shift_data
        return PRACTICES[name].respond(self.scroll_to(name), data, is_right)

    def answer_rightly(self, name, count):
        while count:
            assert self.marks(name) != PRACTICES[name].end
            count -= self.respond(name, is_right=True)

    def marks(self, name):
        return self.scroll_to(name).evaluate(MARKS).split()

    def download(self, file):
        with self.page.expect_download() as begun:
            self.page.get_by_role("button", name="Download my work").last.dispatch_event("click")
        begun.value.save_as(file)
        return file


def test_a_broken_run_needs_as_many_answers_as_an_unbroken_one(open_page, server, tmp_path):
    context = open_page("glossary.html", viewport=LAPTOP).context
    first, marks = Tab(context, server.address + LESSON), {}
    for name, practice in PRACTICES.items():
        first.answer_rightly(name, practice.needed // 2 - first.respond(name, is_right=False))
        marks[name] = first.marks(name)
        assert set(marks[name]) != {"open"}
    kept = [key for key in first.page.evaluate("Object.keys(localStorage)") if "my_raft/ticks/" in key]
    ticks = {key.rpartition("/")[2].removesuffix(".json") for key in kept}
    assert notebooks.ticks_in(first.download(tmp_path / "work.ipynb")) == ticks

    second = Tab(context, server.address + LESSON)
    for name, practice in PRACTICES.items():
        assert second.marks(name) == marks[name]
        second.answer_rightly(name, practice.needed - practice.needed // 2)
        assert second.marks(name) == practice.end

    first.page.evaluate("() => dispatchEvent(new Event('focus'))")  # a browser without a window sends none
    for name, practice in PRACTICES.items():
        until(first.scroll_to(name), lambda name=name, end=practice.end: first.marks(name) == end)
    assert first.errors == second.errors == []


def test_a_browser_shows_what_version_1_9_has_saved_and_says_at_once_when_it_is_full(open_page, server, tmp_path):
    page = open_page("glossary.html", viewport=LAPTOP)
    items = {f"raft-lab-work-1 /raft/ file {path}": json.dumps({"text": text}) for path, text in OLD["files"].items()}
    page.evaluate("(items) => Object.assign(localStorage, items) && null", items)
    tab = Tab(page.context, server.address + LESSON)
    shift = tab.scroll_to("shift")
    expect(shift).to_contain_text(f"{OLD['owed']['voter'].count(0)} of 8 traps passed")

    tab.page.evaluate("Storage.prototype.setItem = () => { throw new Error('full'); }; null")
    decide(shift, tab.shift_data, True)
    expect(tab.page.locator("#shift").get_by_text("does not let the page save your work")).to_be_in_viewport()
    tab.download(tmp_path / "work.ipynb")
    ticks = notebooks.ticks_in(tmp_path / "work.ipynb")
    assert len(ticks) == len(OLD["files"]) + 1


def test_the_download_has_the_guesses(open_page, tmp_path):
    page = open_page("01-leader-election.html")
    choice = page.locator(".rl-choices label:has(input)").first
    words = choice.locator("> span").first.text_content()
    choice.click()
    page.wait_for_function("() => Object.keys(localStorage).some((key) => key.includes(' guess '))")
    last = json.loads(reader.download(page, tmp_path, "ada").read_text("utf-8"))["cells"][-1]
    assert last["source"].endswith(f":** {words}")
