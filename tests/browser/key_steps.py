"""Follow a run that is told in key steps, as a reader does after "Find out" or within the move of a story."""

from browser.driver import Locator, expect

_BUSY = "[data-playing], [data-moving], [data-asking], [aria-busy=true]"
# Finding and pressing are one action, because the button changes when the last key step arrives.
_PRESS_NEXT = """(widget, busy) => {
  if (widget.matches(busy) || widget.querySelector(busy)) return false;
  const buttons = [...widget.querySelectorAll(".rl-strip-button")];
  const next = buttons.find((button) => button.checkVisibility() && button.textContent.trim() === "Next");
  next?.click();
  return next !== undefined;
}"""


def press_next(widget: Locator) -> bool:
    """Press "Next" if a widget is waiting at a key step, and return whether it was."""
    return widget.evaluate(_PRESS_NEXT, _BUSY)


def follow_key_steps(widget: Locator) -> None:
    """Press "Next" until the run has been told. The widget's kernel must answer by itself."""
    busy = widget.locator(_BUSY).or_(widget.and_(widget.page.locator(_BUSY)))
    while True:
        expect(busy).to_have_count(0, timeout=90_000)
        if not press_next(widget) and not busy.count():
            return


def under_more(widget: Locator, name: str) -> Locator:
    """Open a widget's "More" if it is closed, and return the button with this name."""
    more = widget.get_by_role("button", name="More", exact=True)
    if more.get_attribute("aria-expanded") == "false":
        more.dispatch_event("click")
    return widget.get_by_role("button", name=name, exact=True)
