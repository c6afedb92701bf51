"""Show the lessons' widgets on a plain page, with this process as their kernel. That is much faster than JupyterLab.

To look at widgets, run this in the folder `tests`. It prints what does not fit, and saves pictures:

    python -m view.gallery FOLDER 02 l5-first-lab [--dark] [--size 390x660]
"""

import argparse
import json
import os
import re
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from unittest import mock

from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import Locator, Page
from lessons.originals import LESSONS
from lessons.stills import Sitting, parts_in
from raft_lab.view.assets import entry_of
from raft_lab.view.widget import Widget
from view.fit import fit_problems, illegible_texts, phone_problems
from view.lab_page import DARK, LIGHT, PAGE, load_script

NOTEBOOK_ON_A_LAPTOP = {"width": 998, "height": 529}
"""What JupyterLab leaves of a window of 1366 x 650, with the file browser open."""
PHONE = {"width": 390, "height": 660}
NOTEBOOK_ON_A_PHONE = {"width": 366, "height": 549}
"""What JupyterLab leaves a lesson's widget of that window. The site leaves it the same width."""
ZOOMED_WINDOW = {"width": 683, "height": 325}
ZOOMED_SCREEN = {"width": 683, "height": 384}
"""A laptop's window and its whole screen at 200 % zoom. Both need `device_scale_factor=2`."""
_MOST_MOVES = 12
_MOST_KEY_STEPS = 30
_BUSY = "[data-playing], .rl-stack [data-moving], [data-asking], [aria-busy=true]"
_PATIENCE_S = 60
_SCRIPT = Path(__file__).with_suffix(".js").read_text(encoding="utf-8")


def widgets_of(lesson: str, fingerprints: dict[str, str] | None = None) -> Iterator[tuple[str, Widget]]:
    """Run a lesson, such as "02", and yield each widget that it shows, with the id of its cell.

    Args:
        lesson: its number.
        fingerprints: gets those that the stored pictures must have, by the ids of their cells.
    """
    [path] = LESSONS.glob(f"{lesson}-*.ipynb")
    for part in parts_in(json.loads(path.read_bytes())):
        with Sitting() as sitting, _as_in_a_new_process():
            if fingerprints is not None:  # the pictures show a lesson before any of its tasks has run
                fingerprints |= {subject.cell["id"]: subject.fingerprint() for subject in sitting.subjects(part)}
            for cell, _ in part:
                if cell["id"] not in sitting.shown and not _is_tested_elsewhere(cell):
                    sitting.run(cell)
                yield from ((cell["id"], widget) for widget in sitting.shown.get(cell["id"], ()))


@contextmanager
def _as_in_a_new_process() -> Iterator[None]:
    """Keep a cell's outputs independent of earlier tests, and of the terminal.

    plotly chooses its renderer when it is first imported, and sends its script only with the first chart. Here it gets
    the renderer that it would choose inside a `Sitting`. pandas fits a table's text to the terminal's size.
    """
    from plotly.io import renderers

    earlier, renderers.default = renderers.default, "plotly_mimetype+notebook"
    try:
        with mock.patch.dict(os.environ, COLUMNS="80", LINES="24"):
            yield
    finally:
        renderers.default = earlier


def first_of_each_kind(widgets: Iterable[tuple[str, Widget]]) -> Iterator[tuple[str, Widget]]:
    """Leave out each widget that has the same script as an earlier one, and likewise a story or a question."""
    kinds = set()
    for cell, widget in widgets:
        options = getattr(widget, "options", {})
        kind = (type(widget).__name__, getattr(widget, "script", ""), "tour" in options, "ask" in options)
        if kind not in kinds:
            kinds.add(kind)
            yield cell, widget


def _is_tested_elsewhere(cell: dict[str, Any]) -> bool:
    """An experiment takes seconds, and shows only a table and a chart."""
    return cell["id"].endswith("-experiment-chart") or "needs-installation" in cell["metadata"].get("tags", [])


class Shown:
    """A widget that is alone on a page, and as wide as the window. Call `settle` to let its kernel answer."""

    def __init__(self, page: Page, widget: Widget, *, is_dark: bool = False) -> None:
        self.page = page
        self.widget = widget
        self.root = page.locator(".raft-lab").first
        self._news = []
        widget._send = lambda message, buffers=None: self._news.append(message)
        state = widget.get_state()
        code = state.pop("_esm")
        script = f"packed {entry_of(code) or code}"
        page.evaluate(f"(window.modules ??= {{}}).gallery ??= {_SCRIPT}; undefined")
        self._call("clear", PAGE)
        load_script(page, script, code)
        self._call("show", script, DARK if is_dark else LIGHT, json.dumps(state))
        self.settle()

    def settle(self, unfinished: str = _BUSY) -> None:
        """Pass messages in both directions, until there are none, and a selector finds nothing that still plays."""
        deadline_s = time.monotonic() + _PATIENCE_S
        while self._exchange("hurry", unfinished):
            assert time.monotonic() < deadline_s, f"the widget does not come to rest: {unfinished}"

    def click(self, control: Locator) -> None:
        control.click()
        self.settle()

    def press(self, name: str, *, exact: bool = False) -> None:
        """Click the button whose name has these words. Without a mouse, that is much faster than `click`."""
        pattern = f"^{re.escape(name)}$" if exact else re.escape(name)
        assert self._press("button, [role=button]", pattern), f"there is no button {name!r}"

    def pretend_size(self, size: dict[str, int]) -> None:
        """Give the widget the room of another window. Media queries still see the real one."""
        self._call("pretendSize", size)
        self.settle()

    def read(self, *readers: str) -> list[Any]:
        """Call functions of JavaScript with the widget, and join their lists. That is faster than `root.evaluate`."""
        lists = ", ".join(f"...await ({reader})(modules.gallery.root())" for reader in readers)
        return self.page.evaluate(f"async () => [{lists}]")

    def text(self, selector: str = ".rl-sheet") -> str:
        """Return the text of the widget's first element with this selector, without the layout's line breaks."""
        [text] = self.read(f"(root) => [root.querySelector({selector!r}).textContent]")
        return re.sub(r"[ \n]+", " ", text).strip()

    def moments(self) -> Iterator[str]:
        """Use the widget as a hasty student does, and yield a name for each state on the way."""
        yield "opened"
        yield from self._past()
        if self._press("[type=radio], [role=radio]"):
            yield "guessed"
            if self._press("button", "^(Find out|Check)$"):
                yield from self._key_steps("answer")
                self.settle(f"{_BUSY}, .rl-question:not([data-marked], [hidden], [hidden] *)")
                yield "marked"
        moves = ".rl-tour:not([data-ended], [data-moving]) .rl-strip-button"
        for number in range(1, _MOST_MOVES):
            if self._call("count", moves, "") != 1:  # the end, or a choice
                break
            self._press(moves)
            yield from self._key_steps(f"move-{number}")
            yield f"move-{number}"
        for key, moment in (("Home", "first-step"), ("End", "last-step")):
            if self._call("focus"):
                self.page.keyboard.press(key)
                self.settle()
                yield moment

    def _past(self) -> Iterator[str]:
        """Ask how the opening situation arose, if the lab offers that. `root` is the prologue while one is open."""
        if not self._press("button", "^(How did this happen|Show how it happens)"):
            return
        lab = self.root
        self.settle(f"{_BUSY}, .rl-prologue[hidden]")
        self.root = self.page.locator(".raft-lab:visible").first
        yield from self._key_steps("past")
        yield "past-told"
        if self.page.locator(".rl-prologue").count():
            self.press("Back to the lab")
        self.root = lab

    def _key_steps(self, name: str) -> Iterator[str]:
        """Follow a run to its last key step, and yield a name for each of the others."""
        for number in range(1, _MOST_KEY_STEPS):
            self.settle(f"{_BUSY}, [data-moving]")
            if not self._call("count", ".rl-strip-button", "^Next$"):
                return
            yield f"{name}-step-{number}"
            self._press(".rl-strip-button", "^Next$")
        raise AssertionError("the key steps do not end")

    def _press(self, selector: str, name: str = "") -> bool:
        """Click the first control whose name fits a pattern, and return whether there is one."""
        if is_offered := self._call("click", selector, name):
            self.settle()
        return is_offered

    def _exchange(self, function: str, busy: str, *times_ms: float) -> bool:
        """Pass messages in both directions, and return whether the widget is busy."""
        news, self._news = self._news, []
        requests, is_busy = self._call(function, json.dumps(news), busy, *times_ms)
        for request in requests:
            self.widget._handle_custom_msg(request, [])
        return bool(requests or is_busy)

    def _call(self, function: str, *arguments: object) -> Any:
        """Call a function of `gallery.js`."""
        return self.page.evaluate(f"(values) => modules.gallery.{function}(values)", list(arguments))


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
        page = browser.new_page(viewport={"width": width, "height": height}, reduced_motion="reduce")
        page.on("pageerror", lambda error: print(error.stack))
        for cell, widget in _chosen(options.wanted):
            shown = Shown(page, widget, is_dark=options.dark)
            for moment in shown.moments():
                page.evaluate("scrollTo(0, 0)")
                page.mouse.move(0, 0)
                problems = problems_of(shown.root) + illegible_texts(shown.root)
                print(cell, type(widget).__name__, moment, *problems[:4], sep=" | ", flush=True)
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
