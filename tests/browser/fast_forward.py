"""Play runs faster than a person could follow, because otherwise a test spends most of its time watching."""

from browser.driver import Page

_SCRIPT = """{
  const SPEED = 10;
  const now = performance.now.bind(performance);
  const requestFrame = requestAnimationFrame;
  performance.now = () => SPEED * now();
  window.requestAnimationFrame = (draw) => requestFrame((timeMs) => draw(SPEED * timeMs));
}"""


def fast_forward(page: Page) -> Page:
    """Speed up the clock of animations in all that this page loads from now on, and return the page.

    Timers keep their speed, so a lab waits for its kernel as long as usual. But it asks sooner whether a quiet
    kernel is still there, so a test that counts messages needs a page at normal speed.
    """
    page.add_init_script(_SCRIPT)
    return page
