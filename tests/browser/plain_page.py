"""Show widgets on a plain page. This process is their kernel, and answers whenever a test waits for the browser."""

import json
from typing import Any

from browser.driver import Locator, Page
from browser.fast_forward import fast_forward
from browser.notebook import LabOnScreen
from raft_lab.view.widget import Widget
from view.lab_page import LIGHT, PAGE

_SHOW = """async ([code, css, state]) => {
  for (const { el, close } of views.splice(0)) {
    close?.();
    el.remove();
  }
  await start(await importCode(code), css, JSON.parse(state), "");
  const own = model;
  let turn = Promise.resolve();
  const exchange = async (request) => {
    for (const { method, content, state } of JSON.parse(await askKernel(own.get("own_id"), request))) {
      if (method === "custom") own.emit("msg:custom", content, []);
      else for (const [name, value] of Object.entries(state)) own.set(name, value);
    }
  };
  own.save_changes = () => {};
  own.send = (request) => void (turn = turn.then(() => exchange(JSON.stringify(request))));
  own.sent.splice(0).forEach(own.send);
}"""


class PlainPage:
    """Shows one widget at a time. `errors` has those of its scripts and of its kernel."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.errors: list[str] = []
        self._widgets: dict[str, Widget] = {}
        self._news: list[Any] = []
        page.on("pageerror", lambda error: self.errors.append(str(error)))
        page.expose_function("askKernel", self._answer)
        fast_forward(page).reload()
        page.set_content(PAGE)

    def show(self, widget: Widget) -> Locator:
        """Show a widget in place of the last one, and return it."""
        self._widgets[widget.own_id] = widget
        widget._send = lambda message, buffers=None: self._news.append(message)
        state = widget.get_state()
        self.page.evaluate(_SHOW, [state.pop("_esm"), LIGHT, json.dumps(state)])
        return self.page.locator(".raft-lab").first

    def lab(self, widget: Widget) -> LabOnScreen:
        """Show a lab, and return it."""
        return LabOnScreen(self.show(widget))

    def _answer(self, widget: str, request: str) -> str:
        self._news.clear()
        self._widgets[widget]._handle_custom_msg(json.loads(request), [])
        return json.dumps(self._news)
