"""The logs alone on a page, at any step of a run, with what a browser measures of them."""

from __future__ import annotations

import json
from typing import Any

from view.lab_page import lab_styles, load_script

_MOUNT = """({ css, steps, width, isLarge, theme, parts }) => {
  const [{ Logs }, { Tape }] = [modules["tabs/logs.js"], modules["run/tape.js"]];
  document.head.replaceChildren(Object.assign(document.createElement("style"), { textContent: css }));
  const paper = theme === "dark" ? "#111" : "white";
  document.body.innerHTML = `<div class="raft-lab" data-theme="${theme}"
    style="--jp-layout-color1:${paper};box-sizing:content-box;width:${width}px;padding:10px"></div>`;
  const tape = new Tape(JSON.parse(steps));
  window.sent = [];
  window.clicked = [];
  window.session = { cursor: 0, guide: { isOpen: false, flags: [] }, link: { send: (request) => sent.push(request) } };
  const onClick = (subject) => clicked.push(subject);
  const has = (name) => parts.includes(name);
  const logs = new Logs(session, { isLarge, onClick, parts: { has, hasChosen: has } });
  logs.width = width;
  document.body.firstChild.append(logs.element);
  window.goTo = (step) => {
    session.cursor = step;
    const changed = Object.fromEntries(Object.keys(tape.frame(step).servers).map((id) => [id, "log"]));
    logs.update(tape.frame(step), tape.frameBefore(step), changed);
  };
}"""

_FLAWS = """() => {
  const ledger = document.querySelector(".rl-ledger");
  const flaws = [];
  const boxOf = (text) => {
    if (text.tagName === "text") return text.getBoundingClientRect();
    const range = new Range();
    range.selectNodeContents(text);
    return range.getBoundingClientRect();
  };
  const selector = "text, .rl-slot-head, .rl-ledger-corner, .rl-ledger-empty, .rl-ledger-progress span";
  const slips = ".rl-cell, .rl-run, .rl-compacted, .rl-ledger-card, .rl-torn";
  // Boxes are compared in pairs, and plain objects are read faster than the browser's rectangles.
  const labels = [...ledger.querySelectorAll(selector)].filter((text) => text.textContent).map((text) => (
    { text, box: boxOf(text).toJSON(), owner: text.closest(slips) }
  ));
  // The box of a text includes some room above and below its letters.
  const overlap = (a, b) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1.5 &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 4;
  const covers = [...ledger.querySelectorAll(slips)]
    .map((element) => ({ element, box: element.getBoundingClientRect().toJSON() }));
  for (const [position, { text, box, owner }] of labels.entries()) {
    const words = text.textContent;
    if (parseFloat(getComputedStyle(text).fontSize) < 12) flaws.push(`too small: ${words}`);
    for (const outer of [ledger, owner].filter(Boolean).map((element) => element.getBoundingClientRect())) {
      if (box.left < outer.left - 1 || box.right > outer.right + 1) flaws.push(`cut off: ${words}`);
    }
    const cover = covers.find((other) => other.element !== owner && overlap(box, other.box));
    if (cover) flaws.push(`covered: ${words} by ${cover.element.textContent}`);
    const isTilted = text.closest("[data-threatened], .rl-ledger-marks"); // then its box is larger than it is
    for (const other of labels.slice(position + 1)) {
      if (!(isTilted && other.owner === owner) && overlap(box, other.box)) {
        flaws.push(`overlap: ${words} and ${other.text.textContent}`);
      }
    }
  }
  return flaws;
}"""

_SLIPS = """() => Object.fromEntries([...document.querySelectorAll(".rl-ledger-row")].map((row) => [
  row.dataset.about,
  [...row.querySelectorAll(".rl-cell, .rl-run, .rl-compacted")].map((slip) => ({
    kind: slip.className,
    first: Number(slip.dataset.first ?? slip.dataset.index),
    last: Number(slip.dataset.index),
    left: slip.offsetLeft,
    is_dashed: slip.querySelector(".rl-cell-paper [stroke-dasharray]") !== null,
    chip: slip.querySelector(".rl-cell-chip")?.textContent ?? "",
    state: slip.querySelector(".rl-cell-state")?.textContent ?? "",
    face: slip.querySelector("[data-face]")?.dataset.face ?? "",
  })),
]))"""

# One text crosses from the browser to Python much faster than thousands of objects.
_SURVEY = f"""steps => JSON.stringify(steps.map((step) => (goTo(step), [({_SLIPS})(), ({_FLAWS})()])))"""


class LogsPage:
    """The logs of one run."""

    def __init__(
        self,
        page: Any,
        tape: dict[str, Any],
        width: int = 1076,
        *,
        large: bool = False,
        theme: str = "light",
        parts: tuple[str, ...] = (),
    ) -> None:
        self.page = page
        load_script(page, "tabs/logs.js")
        load_script(page, "run/tape.js")
        look = {"css": lab_styles(), "width": width, "isLarge": large, "theme": theme, "parts": parts}
        page.evaluate(_MOUNT, {**look, "steps": json.dumps(tape["steps"])})
        self.go_to(tape["cursor"])

    def go_to(self, step: int) -> None:
        self.page.evaluate("step => goTo(step)", step)

    def guide(self, **guide: Any) -> None:
        """Paint the same step as a question wants it."""
        self.page.evaluate("guide => { session.guide = guide; goTo(session.cursor); }", guide)

    def flaws(self) -> list[str]:
        """Return the labels that are too small, cut off or covered."""
        return self.page.evaluate(_FLAWS)

    def survey(self, steps: list[int]) -> list[tuple[dict[str, list[dict[str, Any]]], list[str]]]:
        """Visit the steps. For each, return what is drawn on each server's shelf, and the flaws."""
        return json.loads(self.page.evaluate(_SURVEY, steps))

    def words(self, selector: str) -> list[str]:
        """Return the drawn texts inside the elements."""
        return self.page.locator(f"{selector} text").all_text_contents()
