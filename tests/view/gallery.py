"""Show the lessons' widgets on a plain page, with this process as their kernel. That is much faster than JupyterLab.

To look at widgets, run this in the folder `tests`. It prints what does not fit, and saves pictures:

    python -m view.gallery FOLDER 02 l5-first-lab [--dark] [--size 390x660]
"""

import argparse
import contextlib
import io
import json
import re
import tempfile
from collections.abc import Iterator
from pathlib import Path

from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import Locator, Page
from browser.fast_forward import fast_forward
from browser.key_steps import press_next
from course.kernel import Kernel
from lessons.originals import LESSONS
from raft_lab.view.widget import Widget
from view.fit import fit_problems, phone_problems
from view.lab_page import DARK, LIGHT, PAGE

NOTEBOOK_ON_A_LAPTOP = {"width": 998, "height": 529}
"""What JupyterLab leaves of a window of 1366 x 650, with the file browser open."""
PHONE = {"width": 390, "height": 660}
ZOOMED_WINDOW = {"width": 683, "height": 325}
ZOOMED_SCREEN = {"width": 683, "height": 384}
"""A laptop's window and its whole screen at 200 % zoom. Both need `device_scale_factor=2`."""
_MOST_MOVES = 12
_MOST_KEY_STEPS = 30
_VIEW = "application/vnd.jupyter.widget-view+json"
_SHOW = """async ([code, css, state]) => {
  document.body.style.margin = "4px 0";
  await start(await importCode(code), css, JSON.parse(state), "");
  model.save_changes = () => {};
}"""
_EXCHANGE = """async (news) => {
  for (const { method, content, state } of JSON.parse(news)) {
    if (method === "custom") kernel(content);
    else for (const [name, value] of Object.entries(state)) model.set(name, value);
  }
  for (let paintings = 0; paintings < 3; paintings++) await new Promise(requestAnimationFrame);
  const busy = "[data-playing], .rl-stack [data-moving], [data-asking], [aria-busy=true]";
  return [model.sent.splice(0), document.querySelector(busy) !== null];
}"""


def widgets_of(lesson: str) -> Iterator[tuple[str, Widget]]:
    """Run a lesson, such as "02", and yield each widget that it shows, with the id of its cell."""
    [path] = LESSONS.glob(f"{lesson}-*.ipynb")
    made = {}
    with tempfile.TemporaryDirectory() as folder, Kernel() as kernel, contextlib.ExitStack() as cleaning:
        Widget.on_widget_constructed(lambda widget: made.update({getattr(widget, "own_id", None): widget}))
        cleaning.callback(Widget.on_widget_constructed, None)
        kernel.shell.display_formatter.ipython_display_formatter.enabled = True
        for cell in json.loads(path.read_text(encoding="utf-8"))["cells"]:
            if cell["cell_type"] != "code" or "needs-installation" in cell["metadata"].get("tags", []):
                continue
            if cell["id"].endswith("-experiment-chart"):  # it takes seconds, and shows only a table and a chart
                continue
            with contextlib.chdir(folder), contextlib.redirect_stdout(io.StringIO()):
                outputs = kernel.run("".join(cell["source"]))["outputs"]
            assert kernel.error is None, f"{cell['id']}: {kernel.error!r}"
            shown = [output["data"][_VIEW]["model_id"] for output in outputs if _VIEW in output["data"]]
            yield from ((cell["id"], made[model]) for model in shown if model in made)


class Shown:
    """A widget that is alone on a page, and as wide as the window. Call `settle` to let its kernel answer."""

    def __init__(self, page: Page, widget: Widget, *, is_dark: bool = False) -> None:
        self.page = page
        self.widget = widget
        self.root = page.locator(".raft-lab").first
        self._news = []
        widget._send = lambda message, buffers=None: self._news.append(message)
        state = widget.get_state()
        page.evaluate("window.views?.forEach((view) => view.close?.())")
        page.set_content(PAGE)
        css = DARK if is_dark else LIGHT
        page.evaluate(_SHOW, [state.pop("_esm"), css, json.dumps(state)])
        self.settle()

    def settle(self) -> None:
        """Pass messages in both directions, until there are none and nothing plays."""
        for _ in range(600):
            news, self._news = self._news, []
            requests, is_busy = self.page.evaluate(_EXCHANGE, json.dumps(news))
            for request in requests:
                self.widget._handle_custom_msg(request, [])
            if not (requests or is_busy):
                return
        raise AssertionError("the widget does not come to rest")

    def click(self, control: Locator) -> None:
        control.click()
        self.settle()

    def moments(self) -> Iterator[str]:
        """Use the widget as a hasty student does, and yield a name for each state on the way."""
        yield "opened"
        yield from self._past()
        answers = self.root.get_by_role("radio")
        if answers.count():
            answers.first.check()
            self.settle()
            yield "guessed"
            reveal = self.root.get_by_role("button", name=re.compile("^(Find out|Check)$"), disabled=False)
            if reveal.count():
                self.click(reveal.first)
                yield from self._key_steps("answer")
                self._await(".rl-question:not([data-marked]):visible", "the guess gets no mark")
                yield "marked"
        moves = self.root.locator(".rl-tour:not([data-ended], [data-moving]) .rl-strip-button")
        for number in range(1, _MOST_MOVES):
            if moves.count() != 1:  # the end, or a choice
                break
            self.click(moves)
            yield from self._key_steps(f"move-{number}")
            yield f"move-{number}"
        if self.root.get_attribute("data-step") is not None:
            for key, moment in (("Home", "first-step"), ("End", "last-step")):
                self.root.press(key)
                self.settle()
                yield moment

    def _past(self) -> Iterator[str]:
        """Ask how the opening situation arose, if the lab offers that. `root` is the prologue while one is open."""
        offer = self.root.get_by_role("button", name=re.compile("^(How did this happen|Show how it happens)"))
        if not offer.count():
            return
        lab = self.root
        self.click(offer)
        self._await(".rl-prologue[hidden]", "the prologue does not open")
        self.root = self.page.locator(".raft-lab:visible").first
        self.settle()
        yield from self._key_steps("past")
        yield "past-told"
        if self.page.locator(".rl-prologue").count():
            self.click(self.root.get_by_role("button", name="Back to the lab"))
        self.root = lab

    def _key_steps(self, name: str) -> Iterator[str]:
        """Follow a run to its last key step, and yield a name for each of the others."""
        for number in range(1, _MOST_KEY_STEPS):
            self._await(".rl-tour[data-moving]", "the move does not end")
            if not self.root.get_by_role("button", name="Next", exact=True).count():
                return
            yield f"{name}-step-{number}"
            press_next(self.root)
            self.settle()
        raise AssertionError("the key steps do not end")

    def _await(self, unfinished: str, complaint: str) -> None:
        """Wait until a selector finds nothing. A mark or the next move comes a moment after the end of a run."""
        for _ in range(600):
            if not self.page.locator(unfinished).count():
                return
            self.settle()
        raise AssertionError(complaint)


def main() -> None:
    from playwright.sync_api import sync_playwright

    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("wanted", nargs="+", help="numbers of lessons, or ids of cells")
    parser.add_argument("--dark", action="store_true")
    parser.add_argument("--size", default="{width}x{height}".format(**NOTEBOOK_ON_A_LAPTOP))
    options = parser.parse_args()
    width, height = map(int, options.size.split("x"))
    problems_of = phone_problems if width <= PHONE["width"] else fit_problems
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS)
        page = fast_forward(browser.new_page(viewport={"width": width, "height": height}, reduced_motion="reduce"))
        page.reload()
        page.on("pageerror", lambda error: print(error.stack))
        for cell, widget in _chosen(options.wanted):
            shown = Shown(page, widget, is_dark=options.dark)
            for moment in shown.moments():
                page.evaluate("scrollTo(0, 0)")
                page.mouse.move(0, 0)
                print(cell, type(widget).__name__, moment, *problems_of(shown.root)[:4], sep=" | ", flush=True)
                page.screenshot(path=options.folder / f"{cell}-{moment}.png", full_page=True)


def _chosen(wanted: list[str]) -> Iterator[tuple[str, Widget]]:
    for path in sorted(LESSONS.glob("[0-9][0-9]-*.ipynb")):
        lesson = path.name[:2]
        cells = [cell["id"] for cell in json.loads(path.read_text(encoding="utf-8"))["cells"]]
        chosen = [cell for cell in cells if cell in wanted or lesson in wanted]
        for cell, widget in widgets_of(lesson) if chosen else ():
            if cell in chosen:
                yield cell, widget
            if cell == chosen[-1]:
                break


if __name__ == "__main__":
    main()
