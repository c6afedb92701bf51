"""Use a notebook in JupyterLab through WebDriver, with a real pointer."""

from __future__ import annotations

import time
from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING, Any

from browser.jupyter import Jupyter
from view.fit import fit_problems

if TYPE_CHECKING:
    from selenium.webdriver.remote.webdriver import WebDriver

_HEAR_ERRORS = """() => {
  window.errors = [];
  addEventListener("error", ({ error }) => error && errors.push(String(error)));
}"""
_OPEN = """async (path) => {
  await jupyterapp.restored;
  window.panel = await jupyterapp.commands.execute("docmanager:open", { path });
  await panel.revealed;
  await panel.sessionContext.ready;
}"""
_RUN = """async (id) => {
  const book = panel.content;
  book.activeCellIndex = book.widgets.findIndex((cell) => cell.model.id === id);
  await book.scrollToItem(book.activeCellIndex, "start").catch(() => {});
  await jupyterapp.commands.execute("notebook:run-cell");
}"""
_WIDGET = "() => panel.content.activeCell.node.querySelector('.raft-lab[data-settled]')"
_MIDDLE_AT_REST = """async (widget, [selector, words]) => {
  const find = () => {
    const part = [...widget.querySelectorAll(selector)].find((one) => one.textContent.includes(words));
    const box = part?.getBoundingClientRect();
    return box?.width ? [box.x + box.width / 2, box.y + box.height / 2].map(Math.round) : null;
  };
  widget.scrollIntoView({ block: "nearest" });
  const before = find();
  for (let paintings = 0; paintings < 6; paintings++) await new Promise(requestAnimationFrame);
  return String(before) === String(find()) ? before : null;
}"""


class EnginePage:
    """JupyterLab in WebKit or Firefox. Selectors apply to the widget of the cell that ran last."""

    def __init__(self, driver: WebDriver, jupyter: Jupyter, notebook: Path) -> None:
        self.driver = driver
        self._widget = None
        driver.get(f"{jupyter.url}/lab?reset")
        _await(lambda: driver.execute_script("return Boolean(window.jupyterapp)"), "JupyterLab")
        self._call(_HEAR_ERRORS)
        self._call(_OPEN, notebook.name)
        _await(lambda: self._call("() => panel.sessionContext.session?.kernel?.status === 'idle'"), "the kernel")

    def run(self, cell: str) -> None:
        """Run a cell, and wait for its widget."""
        self._call(_RUN, cell)
        self._widget = _await(lambda: self._call(_WIDGET), cell)

    def evaluate(self, function: str, argument: Any = None) -> Any:
        """Call a JavaScript function with the widget, as Playwright's locators do."""
        return self._call(function, self._widget, argument)

    def find(self, selector: str, words: str = "") -> list[int]:
        """Wait until a part with these words is at rest, and return its middle on the screen."""
        return _await(lambda: self.evaluate(_MIDDLE_AT_REST, [selector, words]), f"{selector} {words}")

    def click(self, selector: str, words: str = "") -> None:
        """Click the middle of a part."""
        self.drag(self.find(selector, words))

    def drag(self, start: list[int], *path: list[int]) -> None:
        """Press the mouse at `start`, move it along a path, and release it."""
        from selenium.webdriver.common.actions.action_builder import ActionBuilder

        actions = ActionBuilder(self.driver, duration=0)
        mouse = actions.pointer_action.move_to_location(*start).pointer_down()
        for point in path:
            mouse.move_to_location(*point)
        mouse.pointer_up()
        actions.perform()

    def enter_full_screen(self) -> None:
        """Enter full screen, and wait until the widget is enlarged."""
        self.click("[aria-label='Full screen']")
        is_enlarged = "(widget) => widget.getBoundingClientRect().width > 1.2 * widget.offsetWidth"
        _await(lambda: self.evaluate(is_enlarged), "full screen")

    def leave_full_screen(self) -> None:
        """Check that nothing is cut off, and leave full screen."""
        button = self.find("[aria-label='Leave full screen']")
        problems = fit_problems(self)
        assert not problems, problems
        self.drag(button)
        self.find("[aria-label='Full screen']")

    def errors(self) -> list[str]:
        """Return the errors that no script has caught."""
        return self._call("() => errors")

    def _call(self, function: str, *arguments: Any) -> Any:
        return self.driver.execute_script(f"return ({function})(...arguments)", *arguments)


def _await(look: Callable[[], Any], what: str) -> Any:
    deadline = time.monotonic() + 60
    while not (found := look()):
        assert time.monotonic() < deadline, f"still waiting for {what}"
        time.sleep(0.1)
    return found
