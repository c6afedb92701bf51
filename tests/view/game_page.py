"""A page with one game, whose requests a real session answers, without Jupyter."""

from __future__ import annotations

import json
from typing import Any

from browser.finger import swipe_between
from raft_lab.game import Level
from raft_lab.game.moves import Move, names_in
from raft_lab.view.game.session import GameSession
from raft_lab.view.game.widget import Game
from view.lab_page import CLOCK, DARK, LIGHT, WRITE_DOCUMENT

_ADDRESS = "http://localhost/game"  # only a page with an address has a storage. No request leaves the browser
_DATA_OF_SITE = {"game": "course/game.html", "noPython": "Python could not start."}
_PAGE = """<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<style>{style}</style><body style="margin: 0"><div id="game"></div><script>{clock}
async function start(code, shown) {{
  const listeners = [];
  window.waiting = 0;
  window.model = {{
    get: (name) => ({{ shown }})[name],
    on: (event, listener) => event === "change:shown" && listeners.push(listener),
    off() {{}},
    async send({{ n, ...request }}) {{
      waiting += 1;
      shown = {{ ...JSON.parse(await answer(request)), heard: n }};
      for (const listener of listeners) listener();
      waiting -= 1;
    }},
  }};
  const module = await import(URL.createObjectURL(new Blob([code], {{ type: "text/javascript" }})));
  await module.default.render({{ model, el: document.getElementById("game") }});
}}
</script>"""

_SETTLE = """async () => {
  for (let tries = 0; waiting || document.querySelector("[data-phase=moving]"); tries++) {
    if (tries > 10_000) throw new Error("the game does not come to rest");
    await (waiting ? new Promise((done) => setTimeout(done, 2)) : clock.run(500));
  }
}"""


class GamePage:
    """A page on which tests play like a person. With `keeps_scripts`, it opens each game without loading them again."""

    def __init__(
        self, page: Any, *, is_dark: bool = False, has_touch: bool = False, keeps_scripts: bool = False
    ) -> None:
        self.page = page
        self._keeps_scripts = keeps_scripts
        self.has_touch = has_touch
        self.troubles: list[str] = []
        self.session = GameSession()
        self._html = html = _PAGE.format(style=DARK if is_dark else LIGHT, clock=CLOCK)
        page.on("pageerror", lambda error: self.troubles.append(str(error)))
        page.route(_ADDRESS, lambda route: route.fulfill(content_type="text/html", body=html))
        page.expose_function("answer", lambda request: json.dumps(self.session.answer(request)))

    def open(self, level: int | Level | None = None, line: str = "") -> None:
        """Load the page with a new session, as after a restart of the kernel."""
        self.session = GameSession(level, line)
        self._load()
        self._show()

    def follow(self, link: str) -> None:
        """Load the page as a page of the site, to which a link of the game has led."""
        self.session = GameSession()
        self.session.follow(link)
        self._load()
        self.page.evaluate("(data) => void Object.assign(document.body.dataset, data)", _DATA_OF_SITE)
        self._show()

    def _load(self) -> None:
        if self._keeps_scripts and self.page.url == _ADDRESS:
            self.page.evaluate(WRITE_DOCUMENT, self._html)
        else:
            self.page.goto(_ADDRESS)

    def _show(self) -> None:
        arguments = [str(Game._esm), json.dumps(self.session.state())]
        self.page.evaluate("([code, shown]) => start(code, JSON.parse(shown))", arguments)

    def settle(self) -> None:
        """Wait until all requests are answered, and the film has ended."""
        self.page.evaluate(_SETTLE)

    def tap(self, selector: str) -> None:
        """Tap or click an element, and wait for the result."""
        element = self.page.locator(selector)
        if self.has_touch:
            element.tap()
        else:
            element.click()
        self.settle()

    def press(self, name: str) -> None:
        """Press the button with these words on it. If it is under "More", open that first."""
        if self.page.locator(f".rl-more-row[hidden] button:text-is('{name}')").count():
            self.tap(".rl-more")
        self.tap(f"button:visible:text-is('{name}')")

    def make(self, line: str) -> None:
        """Make moves with the handles in the picture."""
        for choice in self.session.play.referee.notation.line(line):
            text = str(choice.move)
            first, *_, last = text.split()[:3] * 2
            if choice.move.kind == "send":
                self.tap(f"[data-customer={first}]")
                self.tap(f"[data-place={last}]")
            else:
                self._bring_up(choice.move)
                self.tap(f"[data-move='{text}']")
            if choice.pause is not None:
                self.page.select_option(".rl-game-pauses select", str(choice.pause))
                self.settle()

    def _bring_up(self, move: Move) -> None:
        """Unfold a server's buttons and open a choice, as far as that is needed to see the button of a move."""
        button = self.page.locator(f"[data-move='{move}']")
        if button.count():
            return
        server = names_in(move)[0]
        opener = f"[data-key='{move.kind} {server}']"
        if not self.page.locator(opener).count():
            self.tap(f"[data-place={server}]")
        if not button.count():
            self.tap(opener)

    def centre(self, selector: str) -> tuple[float, float]:
        """Return the middle of an element in the window."""
        box = self.page.locator(selector).bounding_box()
        return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2

    def drag(self, start: tuple[float, float], end: tuple[float, float]) -> None:
        """Drag with the mouse or with a finger."""
        if self.has_touch:
            swipe_between(self.page, start, end)
        else:
            self.page.mouse.move(*start)
            self.page.mouse.down()
            self.page.mouse.move(*end, steps=5)
            self.page.mouse.up()
        self.settle()

    @property
    def caption(self) -> str:
        """The words below the picture."""
        return str(self.page.locator(".rl-caption").inner_text())
