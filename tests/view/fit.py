"""Find out whether a reader sees a whole widget at once, in a notebook or on a plain page."""

from collections.abc import Callable
from pathlib import Path

from browser.driver import Locator

_PROBLEMS = Path(__file__).with_suffix(".js").read_text(encoding="utf-8")
_SMALLEST_TEXT = 11.95
_LEAST_ZOOM = 0.7  # at 200 %, text is then still 1.4 times as large as at 100 %
FIT_PROBLEMS = f"""async (widget, smallestText) => {{
  const problemsOf = {_PROBLEMS}
  if (window.clock) await clock.paint();
  else for (let paintings = 0; paintings < 4; paintings++) await new Promise(requestAnimationFrame);
  const notebook = document.fullscreenElement ? null : widget.closest(".jp-WindowedPanel-outer");
  const view = notebook?.getBoundingClientRect() ?? new DOMRect(0, 0, innerWidth, innerHeight);
  return problemsOf(widget, view, smallestText ?? {_SMALLEST_TEXT});
}}"""

ILLEGIBLE_TEXTS = f"""(widget) => {{
  const problemsOf = {Path(__file__).with_name("legibility.js").read_text(encoding="utf-8")}
  return problemsOf(widget);
}}"""
"""Find texts that are shortened, covered or printed over each other. Use it after a reader that awaits the layout."""

PHONE_PROBLEMS = f"""async (widget) => {{
  const others = (await ({FIT_PROBLEMS})(widget)).filter((problem) => !problem.endsWith("px are out of view"));
  widget.dataset.inUse = ""; // as after the first press
  const task = ".rl-tasks:not(:has(.rl-verdict), .rl-practice :has([data-marked]))"; // these are only to be read
  const parts = `.rl-head, ${{task}}, .rl-picture, .rl-band, .rl-faults > :not(.rl-enlarge)`;
  const shown = [...widget.querySelectorAll(parts)].filter((part) => part.offsetHeight);
  const edges = shown.map((part) => part.getBoundingClientRect()).flatMap(({{ top, bottom }}) => [top, bottom]);
  const excess = Math.round(Math.max(...edges) - Math.min(...edges) - innerHeight);
  return excess > 0 ? [`a press and its effect are ${{excess}} px too far apart`, ...others] : others;
}}"""

_PLACEMENT = """async (cell) => {
  for (let paintings = 0; paintings < 4; paintings++) await new Promise(requestAnimationFrame);
  const view = cell.closest(".jp-WindowedPanel-outer").getBoundingClientRect();
  const all = [...cell.querySelectorAll(".jp-OutputArea-output")].filter((output) => output.offsetHeight);
  const outputs = all.slice(0, all.findIndex((output) => output.querySelector(".raft-lab")) + 1 || all.length);
  if (!outputs.length) return [];
  const above = Math.round(view.top - outputs[0].getBoundingClientRect().top);
  const below = Math.round(outputs.at(-1).getBoundingClientRect().bottom - view.bottom);
  const nextText = cell.nextElementSibling?.querySelector(".jp-InputArea");
  const readable = nextText ? Math.round(view.bottom - nextText.getBoundingClientRect().top) : 0;
  return [
    above > 1 && `${above} px are above the screen`,
    below > 1 && `${below} px are below the screen`,
    readable > 4 && `${readable} px of the next cell can be read`,
  ].filter(Boolean);
}"""


def phone_problems(widget: Locator) -> list[str]:
    """Like `fit_problems`, but only the task, the picture, the caption and the buttons must share one screen."""
    return widget.evaluate(PHONE_PROBLEMS)


def illegible_texts(widget: Locator) -> list[str]:
    """Return the texts that are shortened, covered or printed over each other."""
    return widget.evaluate(ILLEGIBLE_TEXTS)


def fit_problems(widget: Locator) -> list[str]:
    """Return what is out of view, cut off, behind a scroll bar or smaller than 12 px, once the layout is at rest."""
    return widget.evaluate(FIT_PROBLEMS)


def zoomed_problems(widget: Locator) -> list[str]:
    """Like `fit_problems`, but for full screen at 200 % zoom, where a widget may shrink."""
    return widget.evaluate(FIT_PROBLEMS, _SMALLEST_TEXT * _LEAST_ZOOM)


def await_zoomed_fit(widget: Locator) -> None:
    """Wait until a reader at 200 % zoom sees the whole widget."""
    _await_no_problems(zoomed_problems, widget, "the widget")


def await_fit(widget: Locator, name: str = "the widget") -> None:
    """Wait until a reader sees the whole widget. A notebook needs a moment to draw it and to scroll."""
    _await_no_problems(fit_problems, widget, name)


def placement_problems(cell: Locator) -> list[str]:
    """Return how much of a cell's output is cut off, up to its first lab, and how much of the next cell can be read."""
    return cell.evaluate(_PLACEMENT)


def await_output_at_lower_edge(cell: Locator, name: str = "the output") -> None:
    """Wait until a cell's output is whole on the screen, and the next cell is not."""
    _await_no_problems(placement_problems, cell, name)


def _await_no_problems(problems_of: Callable[[Locator], list[str]], element: Locator, name: str) -> None:
    for _ in range(30):
        if not (problems := problems_of(element)):
            return
        element.page.wait_for_timeout(100)
    raise AssertionError(f"{name} does not fit: {problems}")
