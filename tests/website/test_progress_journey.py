"""One journey on the site for the drills, the shifts and "Safe or not?". It never hovers, and starts one Python."""

import json

import pytest

from browser.driver import expect
from browser.notebook import LAPTOP
from browser.practising import MARKS, PRACTICES, SLOWLY, until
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

    def scroll_to(self, name):
        """Scroll to a practice, and return it."""
        place = self.page.locator(f"#{CELLS[name]}")
        place.evaluate("(cell) => cell.scrollIntoView()")
        root = place.locator(PRACTICES[name].selector)
        expect(root).to_be_visible(**SLOWLY)
        return root

    def shift_data(self):
        return self.page.evaluate("window.ofShift")

    def drill_data(self):
        return self.page.evaluate("window.ofDrill")

    def respond(self, name):
        """Give an answer. In a shift and in a drill, it is the right one."""
        data = self.drill_data if name == "drill" else self.shift_data
        PRACTICES[name].respond(self.scroll_to(name), data, True)

    def marks(self, name):
        return self.scroll_to(name).evaluate(MARKS).split()

    def download(self, file):
        with self.page.expect_download() as begun:
            self.page.get_by_role("button", name="Download my work").last.dispatch_event("click")
        begun.value.save_as(file)
        return file


def store_old_files(page, word):
    """Store those files of version 1.9 whose names have this word."""
    files = {path: text for path, text in OLD["files"].items() if word in path}
    items = {f"raft-lab-work-1 /raft/ file {path}": json.dumps({"text": text}) for path, text in files.items()}
    page.evaluate("(items) => Object.assign(localStorage, items) && null", items)


def stored_ticks(page):
    keys = [key for key in page.evaluate("Object.keys(localStorage)") if "my_raft/ticks/" in key]
    return {key.rpartition("/")[2].removesuffix(".json") for key in keys}


def test_practice_goes_on_from_version_1_9_from_another_tab_and_with_full_storage(open_page, server, tmp_path):
    other_tab = open_page("glossary.html", viewport=LAPTOP)
    store_old_files(other_tab, "shift_voter")
    tab = Tab(other_tab.context, server.address + LESSON)
    expect(tab.scroll_to("shift")).to_contain_text(f"{OLD['owed']['voter'].count(0)} of 8 traps passed")

    for name in ("drill", "safety"):
        before = stored_ticks(tab.page)
        while "right" not in tab.marks(name):
            tab.respond(name)
        assert stored_ticks(tab.page) > before
    assert notebooks.ticks_in(tab.download(tmp_path / "work.ipynb")) == stored_ticks(tab.page)

    store_old_files(other_tab, "practice_win")
    tab.page.evaluate("() => dispatchEvent(new Event('focus'))")  # a browser without a window sends none
    until(tab.scroll_to("drill"), lambda: set(tab.marks("drill")) == {"right"})

    tab.page.evaluate("Storage.prototype.setItem = () => { throw new Error('full'); }; null")
    tab.respond("shift")
    expect(tab.page.locator("#shift").get_by_text("does not let the page save your work")).to_be_in_viewport()
    assert len(notebooks.ticks_in(tab.download(tmp_path / "more.ipynb")) - stored_ticks(tab.page)) == 1
    assert tab.errors == []


def test_the_download_has_the_guesses(open_page, tmp_path):
    page = open_page("01-leader-election.html")
    choice = page.locator("#l1-experiment-guess .rl-choices label:has(input)").first
    words = choice.locator("> span").first.text_content()
    choice.click()
    page.wait_for_function("() => Object.keys(localStorage).some((key) => key.includes(' guess '))")
    last = json.loads(reader.download(page, tmp_path, "ada").read_text("utf-8"))["cells"][-1]
    assert last["source"].endswith(f":** {words}")
