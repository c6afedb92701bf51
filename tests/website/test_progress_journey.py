"""One journey for the drills, the shifts and "Safe or not?", in JupyterLab and on the site. It never hovers."""

import json
import random
import shutil
from typing import NamedTuple

import pytest

from browser.driver import expect
from browser.jupyter import running_jupyter
from browser.notebook import LAPTOP, Notebook, write_notebook
from course.test_practice_progress import OLD
from raft_lab.course.progress import notebooks
from website import reader

pytestmark = pytest.mark.browser

SLOWLY = {"timeout": 60_000}
MARKS = """(root) => [...root.querySelectorAll(":is(.shift-dots, .pr-dots) .rl-sign, .rl-game-standing > *")]
  .map(({ dataset }) => dataset.look ?? (dataset.stopped ? "right" : "open")).join(" ")"""
# The test needs the right answers, so it listens to what Python tells the page's latest widget.
OVERHEAR = """window.Worker = class extends Worker {
  constructor(...given) {
    super(...given);
    this.addEventListener("message", ({ data }) => {
      const news = JSON.parse(data);
      const state = news.state ?? news.output?.data?.["application/vnd.jupyter.widget-view+json"]?.state;
      if (state?.data?.decision !== undefined || state?.data?.kinds) window.overheard = state.data;
    });
  }
};"""


def decide(root, data, is_right):
    expect(root.locator("button.shift-option").first).to_be_visible(**SLOWLY)
    decision = data()["decision"]
    option = next(one for one in decision["options"] if one["is_right"] == is_right)
    root.press(str(option["button"] + 1))
    root.get_by_role("button", name="Next decision").or_(root.get_by_role("button", name="End the")).press("Enter")
    expect(root.locator("button.shift-option, .shift-lessons").first).to_be_visible(**SLOWLY)
    return is_right and decision["owed"] > 0  # a passed trap can come in between


def answer(root, data, is_right):
    question = data()["kinds"][0]["waiting"][0]
    root.get_by_role("radio").nth([one["right"] for one in question["answers"]].index(is_right)).press("Space")
    for name in ("Find out", "Next question"):
        root.get_by_role("button", name=name).press("Enter")
    expect(root.get_by_role("button", name="Find out")).to_be_visible(**SLOWLY)
    until(root, lambda: data()["kinds"][0]["waiting"][0]["number"] > question["number"])
    return is_right


def call_it_safe(root, _data, _is_right):
    """This is a miss for two questions in three."""
    headline = root.locator(".rl-headline")
    root.get_by_role("button", name="It is safe").press("Enter")
    expect(headline).to_contain_text("this change is", **SLOWLY)
    is_right = headline.inner_text().startswith("Right")
    root.get_by_role("button", name="Next", exact=True).press("Enter")
    expect(headline).to_have_text("Is this change safe? If not, show it.", **SLOWLY)
    return is_right


class Practice(NamedTuple):
    """`needed` is how many right answers an unbroken run needs after one miss, and `end` what it shows then."""

    lesson: str
    cell: str
    call: str
    selector: str
    respond: object
    needed: int
    end: list[str]


PRACTICES = {
    "shift": Practice("01-leader-election", "l1-shift-voter", 'practice("voter")', ".shift", decide, 9, ["right"] * 8),
    "drill": Practice(
        "01-leader-election", "l1-practice-win", 'practice("win")', ".rl-practice", answer, 6, ["right"] * 5
    ),
    "safety": Practice(
        "12-sell-seat-14-twice", "l12-safe-or-not", "safe_or_not()", ".rl-game", call_it_safe, 2,
        ["open"] * 4 + ["right"] * 2,
    ),
}  # fmt: skip


def until(root, is_so):
    for _ in range(600):
        if is_so():
            return
        root.page.wait_for_timeout(100)
    raise AssertionError(f"it still shows: {root.evaluate(MARKS)}")


def workspace_of(path):
    """JupyterLab redirects a tab whose workspace is open in another one."""
    return f"lab/workspaces/{path.parent.name}-{path.stem}/tree"


class NotebookTab:
    """A notebook with a kernel of its own."""

    def __init__(self, context, jupyter, practice, path):
        self.jupyter, self.practice = jupyter, practice
        code = f"from raft_lab import course\nwidget = course.{practice.call}\nwidget"
        self.notebook = Notebook(context.new_page(), jupyter, write_notebook(path, code), workspace_of(path))
        self.notebook.run_all()
        self.root = self.notebook.page.locator(practice.selector)

    def data(self):
        return self.notebook.value("widget.data")

    def download(self, file):
        saved = {file.stem for file in self.notebook.path.parent.glob("my_raft/ticks/*")}
        self.notebook.await_in_file(lambda notebook: notebooks.ticks_of(notebook) == saved)
        shutil.copy(self.notebook.path, file)

    def come_back(self):
        """Quit, open the notebook again, try to answer without Python, and follow the advice."""
        page = self.notebook.page
        page.goto("about:blank")
        self.jupyter.stop_kernels()
        self.notebook = Notebook(page, self.jupyter, self.notebook.path, workspace_of(self.notebook.path))
        expect(self.root).to_contain_text("To go on, run this cell.", **SLOWLY)
        if self.practice.respond is answer:
            self.root.get_by_role("radio").first.press("Space")
        self.root.locator("button.shift-option, .rl-strip-button").last.dispatch_event("click")
        expect(self.root.locator("[data-look=wrong], .rl-caption:has-text('Right')")).to_have_count(0)
        expect(self.root.get_by_role("button", name="Next")).to_have_count(0)
        self.notebook.run_all()
        expect(self.root).not_to_contain_text("To go on, run this cell.", **SLOWLY)


class PageTab:
    """A lesson's page."""

    def __init__(self, context, server, practice):
        self.page = context.new_page()
        self.errors = []
        self.page.on("pageerror", lambda error: self.errors.append(str(error)))
        self.page.add_init_script(OVERHEAR)
        self.page.goto(f"{server.address}{practice.lesson}.html")
        self.cell = self.page.locator(f"#{practice.cell}")
        self.root = self.cell.locator(practice.selector)
        self.scroll_to_it()

    def scroll_to_it(self):
        self.page.locator("html[data-drawn]").wait_for()
        self.cell.evaluate("(cell) => cell.scrollIntoView()")
        expect(self.root).to_be_visible(**SLOWLY)

    def data(self):
        return self.page.evaluate("window.overheard")

    def download(self, file):
        with self.page.expect_download() as begun:
            self.page.get_by_role("button", name="Download my work").last.dispatch_event("click")
        begun.value.save_as(file)

    def come_back(self):
        self.page.reload()
        self.scroll_to_it()
        assert self.errors == []


@pytest.fixture(scope="module")
def jupyter(tmp_path_factory, chromium_path):
    with running_jupyter(tmp_path_factory.mktemp("jupyter")) as running:
        yield running


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.nightly) for seed in (1, 2))])
@pytest.mark.parametrize("name", PRACTICES)
@pytest.mark.parametrize("host", ["jupyterlab", "site"])
def test_a_broken_run_needs_as_many_answers_as_an_unbroken_one(browser, jupyter, request, tmp_path, host, name, seed):
    practice = PRACTICES[name]
    home = jupyter.root / f"{host}-{name}-{seed}"
    download = home / "elsewhere" / f"{practice.lesson}.ipynb"
    download.parent.mkdir(parents=True)
    stop = random.Random(f"{host} {name} {seed}").randrange(1, practice.needed)

    def open_tab(file):
        if host == "site":
            return PageTab(context, request.getfixturevalue("server"), practice)
        return NotebookTab(context, jupyter, practice, home / file)

    def answer_rightly(tab, count):
        while count:
            assert tab.root.evaluate(MARKS).split() != practice.end
            count -= practice.respond(tab.root, tab.data, True)

    with browser.new_context(viewport=LAPTOP, reduced_motion="reduce", service_workers="block") as context:
        context.set_default_timeout(SLOWLY["timeout"])
        first = open_tab(download.name)
        answer_rightly(first, stop - practice.respond(first.root, first.data, False))
        marks = first.root.evaluate(MARKS)
        assert set(marks.split()) != {"open"}
        first.download(download)
        first.come_back()
        assert first.root.evaluate(MARKS) == marks

        second = open_tab("second.ipynb")
        assert second.root.evaluate(MARKS) == marks
        answer_rightly(second, practice.needed - stop)
        assert second.root.evaluate(MARKS).split() == practice.end
        first.root.evaluate("() => dispatchEvent(new Event('focus'))")  # a browser without a window sends none
        until(first.root, lambda: first.root.evaluate(MARKS).split() == practice.end)

        for page in context.pages:
            page.close()
        elsewhere = Notebook(context.new_page(), jupyter, download, workspace_of(download))
        cells = [cell["id"] for cell in json.loads(download.read_text("utf-8"))["cells"] if cell["cell_type"] == "code"]
        for cell in dict.fromkeys([cells[0], practice.cell if host == "site" else cells[0]]):
            elsewhere.run_cell(cell)
        assert elsewhere.cell(cell).locator(practice.selector).evaluate(MARKS) == marks
    jupyter.stop_kernels()


def test_a_browser_shows_what_version_1_9_has_saved_and_says_at_once_when_it_is_full(open_page, server, tmp_path):
    page = open_page(viewport=LAPTOP)
    items = {f"raft-lab-work-1 /raft/ file {path}": json.dumps({"text": text}) for path, text in OLD["files"].items()}
    page.evaluate("(items) => Object.assign(localStorage, items) && null", items)
    tab = PageTab(page.context, server, PRACTICES["shift"])
    expect(tab.root).to_contain_text(f"{OLD['owed']['voter'].count(0)} of 8 traps passed")

    tab.page.evaluate("Storage.prototype.setItem = () => { throw new Error('full'); }; null")
    decide(tab.root, tab.data, True)
    expect(tab.cell.get_by_text("does not let the page save your work")).to_be_in_viewport()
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
