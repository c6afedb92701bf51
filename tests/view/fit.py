"""Find out whether a reader sees a whole widget at once, in a notebook or on a plain page."""

from pathlib import Path

from browser.driver import Locator

_PROBLEMS = Path(__file__).with_suffix(".js").read_text(encoding="utf-8")
_MEASURE = f"""async (widget) => {{
  const problemsOf = {_PROBLEMS}
  for (let paintings = 0; paintings < 4; paintings++) await new Promise(requestAnimationFrame);
  const notebook = document.fullscreenElement ? null : widget.closest(".jp-WindowedPanel-outer");
  return problemsOf(widget, notebook?.getBoundingClientRect() ?? new DOMRect(0, 0, innerWidth, innerHeight));
}}"""


def fit_problems(widget: Locator) -> list[str]:
    """Return what is out of view, cut off, behind a scroll bar or smaller than 12 px."""
    return widget.evaluate(_MEASURE)


def await_fit(widget: Locator, name: str = "the widget") -> None:
    """Wait until a reader sees the whole widget. A notebook needs a moment to draw it and to scroll."""
    for _ in range(30):
        if not (problems := fit_problems(widget)):
            return
        widget.page.wait_for_timeout(100)
    raise AssertionError(f"{name} does not fit: {problems}")
