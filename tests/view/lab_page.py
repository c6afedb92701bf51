"""A page with one lab and a fake kernel, to test the lab's scripts without Jupyter."""

from __future__ import annotations

import json
from functools import cache
from pathlib import Path
from typing import Any

from browser.moments import tape_of
from raft_lab import Cluster
from raft_lab.view import assets
from raft_lab.view.bundler.styles import joined_styles
from view import sample_tapes

DARK = ":root{--jp-layout-color1:#212121;--jp-ui-font-color1:rgba(255,255,255,.87)} body{background:#111}"
LIGHT = ":root{--jp-layout-color1:white;--jp-ui-font-color1:rgba(0,0,0,.87)}"

CLOCK = Path(__file__).with_name("clock.js").read_text(encoding="utf-8")
_SCRIPT = Path(__file__).with_suffix(".js").read_text(encoding="utf-8")
PAGE = f'<!doctype html><meta charset="utf-8"><body style="margin:20px"><script>{CLOCK}{_SCRIPT}</script>'

WRITE_DOCUMENT = "(html) => { document.open(); document.write(html); document.close(); }"
"""This does the same as Playwright's `set_content`, in one call."""

bundle = cache(assets.bundle)


def clear(page: Any) -> None:
    """Give a page a new, empty `PAGE`."""
    if page.url != "about:blank":
        page.goto("about:blank")
    page.evaluate(WRITE_DOCUMENT, PAGE)


def draw_no_pixels(page: Any) -> None:
    """Make a page all but transparent, also after `clear`. It is laid out and takes clicks, in a fifth less time."""
    page.evaluate("""() => {
      document.adoptedStyleSheets = [new CSSStyleSheet()];
      document.adoptedStyleSheets[0].replaceSync("html { opacity: 0.0001 }");
    }""")


@cache
def lab_styles() -> str:
    """Return the lab's rules without their scope, for a page that shows a part of the lab without its frame."""
    return joined_styles(assets.STATIC / "lab/lab.css")


def load_script(page: Any, script: str, code: str = "") -> None:
    """Make a script, such as "lab/lab.js", available to a `PAGE` as `modules[script]`. `code` replaces its file."""
    if not page.evaluate("(script) => script in modules", script):
        load = "async ([script, code]) => void (modules[script] = await importCode(code))"
        page.evaluate(load, [script, code or bundle(script)])


class Recorded:
    """A real run that tests can use like a toy run."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster

    def tape(self, cursor: int | None = None) -> dict[str, Any]:
        tape = tape_of(self.cluster)
        return tape if cursor is None else {**tape, "cursor": cursor}


class LabPage:
    """A page with one lab and a fake kernel."""

    def __init__(self, page: Any) -> None:
        self.page = page
        self.troubles: list[str] = []
        self.listeners = {
            "pageerror": lambda error: self.troubles.append(f"error: {error}"),
            "console": self._note_complaint,
            "request": self._note_request,
        }
        for event, listener in self.listeners.items():
            page.on(event, listener)
        clear(page)

    def _note_complaint(self, line: Any) -> None:
        if line.type in ("error", "warning"):
            self.troubles.append(line.text)

    def _note_request(self, request: Any) -> None:
        if not request.url.startswith(("data:", "blob:", "about:")):
            self.troubles.append(f"request: {request.url}")

    def leave(self) -> None:
        """Close all views, as a notebook does when it clears an output, and check that nothing went wrong."""
        self.page.evaluate("window.views?.forEach((view) => view.close?.())")
        self.page.mouse.move(0, 0)
        for event, listener in self.listeners.items():
            self.page.remove_listener(event, listener)
        assert self.troubles == [], self.troubles  # no error, no warning, no request to anywhere

    def show(
        self,
        toy: sample_tapes.Toy | Recorded,
        cursor: int | None = None,
        width: int = 1200,
        css: str = "",
        options: dict[str, Any] | None = None,
    ) -> LabPage:
        state = {"tape": toy.tape(cursor), "options": {"show": ["everything"], **(options or {})}}
        self.show_widget("lab/lab.js", state, css, width)
        return self

    def show_widget(self, script: str, state: dict[str, Any], css: str = "", width: int = 1000) -> None:
        """Show any widget, from its script and the state of its model."""
        load_script(self.page, script)
        self.page.evaluate(
            "([script, css, state, width]) => start(modules[script], css, JSON.parse(state), width)",
            [script, css, json.dumps(state), width],  # Playwright passes text much faster than objects
        )

    def wait(self, ms: int) -> None:
        """Let time pass on the page, without waiting for it."""
        self.page.evaluate("(ms) => clock.run(ms)", ms)

    @property
    def step(self) -> int:
        return int(self.page.evaluate("document.querySelector('.raft-lab').dataset.step"))

    def sent(self, *kinds: str) -> list[dict[str, Any]]:
        """Return the messages to the kernel, without their numbers."""
        messages = self.page.evaluate("model.sent")
        for message in messages:
            message.pop("n", None)
        return [message for message in messages if not kinds or message["do"] in kinds]

    def kernel_says(self, **content: Any) -> None:
        """Send a message from a kernel that has read all messages of the lab."""
        say = "(content) => kernel({ heard: model.sent.at(-1).n, ...JSON.parse(content) })"
        self.page.evaluate(say, json.dumps(content))

    def buttons(self) -> list[str]:
        """Return the labels of the lab's visible controls, apart from the picture, the answers and full screen."""
        controls = self.page.locator(":is(.rl-strip, .rl-keys, .rl-faults) button:visible")
        return [label.strip() for label in controls.all_text_contents()]

    def dark_buttons(self) -> list[str]:
        """Return the labels of the buttons that stand out as the next step."""
        dark = self.page.locator(":is(.rl-main, .rl-primary):not([aria-disabled], [data-quiet]):visible")
        return [label.strip() for label in dark.all_text_contents()]

    def button(self, name: str) -> Any:
        return self.page.get_by_role("button", name=name, exact=True)

    def server(self, name: str) -> Any:
        return self.page.locator(f'[data-server="{name}"]')

    def said_of(self, name: str) -> str:
        """Return what a screen reader calls this server or customer."""
        return self.page.locator(f'[data-server="{name}"] > title, [data-client="{name}"] > title').text_content()

    def text(self, selector: str) -> str:
        return self.page.locator(selector).inner_text()
