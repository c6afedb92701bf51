"""Drag with a finger in Chromium. Playwright itself can only tap."""

from browser.driver import Locator, Page

TABLET = {"viewport": {"width": 1024, "height": 700}, "has_touch": True, "is_mobile": True}
_STEPS = 10


def swipe(part: Locator, distance: float) -> None:
    """Put a finger on the middle of a part, and move it this many pixels to the right."""
    part.scroll_into_view_if_needed()
    box = part.bounding_box()
    x, y = box["x"] + box["width"] / 2, box["y"] + box["height"] / 2
    swipe_between(part.page, (x, y), (x + distance, y))


def swipe_between(page: Page, start: tuple[float, float], end: tuple[float, float]) -> None:
    """Move a finger from one point of the window to another."""
    session = page.context.new_cdp_session(page)
    for step in range(_STEPS + 1):
        x, y = (one + (other - one) * step / _STEPS for one, other in zip(start, end, strict=True))
        kind = "touchMove" if step else "touchStart"
        session.send("Input.dispatchTouchEvent", {"type": kind, "touchPoints": [{"x": x, "y": y}]})
    page.wait_for_timeout(150)  # otherwise, it is a fling, and the next tap would only stop that
    session.send("Input.dispatchTouchEvent", {"type": "touchEnd", "touchPoints": []})
    session.detach()
