"""Record how long each text of a widget stays. The browser's clock is simulated, so a slow machine changes nothing."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from browser.driver import Browser, Locator, Page
from raft_lab.view.widget import Widget
from view.gallery import NOTEBOOK_ON_A_LAPTOP, Shown
from view.lab_page import clear, draw_no_pixels

MOST_WORDS_A_MINUTE = 250
BAR_AND_BAND = ".rl-instruction [role=status], .rl-caption [aria-live]"

_RECORDER = Path(__file__).with_suffix(".js").read_text(encoding="utf-8")
_BUSY = "[data-playing], [data-moving], [data-asking], [aria-busy=true]"
_TICK_MS = 250
_AFTERMATH_MS = 2000  # an alarm or a mark may follow the last step
_MOST_EXCHANGES = 1200
_PAINT_EVERY_MS = 125


@dataclass(frozen=True)
class Stay:
    """A text that has been on the screen.

    Attributes:
        text: all words of the bar or of the band.
        ms: after how long it went away by itself, or None if it waited for the reader.
    """

    text: str
    ms: float | None

    @property
    def words_a_minute(self) -> float:
        """How fast a reader has to be."""
        if self.ms is None:
            return 0
        return len(self.text.split()) * 60_000 / max(self.ms, 1)


@contextmanager
def page_with_stopped_clock(browser: Browser, reduced_motion: str = "no-preference") -> Iterator[Page]:
    """Open a page for any number of `Timed` widgets, one after the other, and check that it has no errors."""
    with browser.new_context(viewport=NOTEBOOK_ON_A_LAPTOP, reduced_motion=reduced_motion) as context:
        page = context.new_page()
        errors = []
        page.on("pageerror", lambda error: errors.append(error.stack))
        clear(page)
        draw_no_pixels(page)
        page.evaluate("clock.speed = 0")
        yield page
        assert errors == []


class Timed(Shown):
    """A widget whose texts are recorded. Its time passes only in `click`, `settle` and `wait`."""

    def __init__(self, page: Page, widget: Widget, texts: str = BAR_AND_BAND) -> None:
        self._texts = texts
        self._is_recording = False
        super().__init__(page, widget)

    def click(self, control: Locator) -> None:
        """Press a control, and wait until all that follows has ended."""
        control.dispatch_event("click")
        self.settle()

    def settle(self, unfinished: str = _BUSY) -> None:
        """Let time pass until nothing plays."""
        if not self._is_recording:
            self.page.evaluate("clock.paint()")
            self.page.evaluate(_RECORDER, self._texts)
            self._is_recording = True
        for _ in range(_MOST_EXCHANGES):
            is_busy = self._exchange("hurry", unfinished, _TICK_MS, _PAINT_EVERY_MS)
            if not is_busy and not self._exchange("wait", unfinished, _AFTERMATH_MS, _PAINT_EVERY_MS):
                return
        raise AssertionError("the widget does not come to rest")

    def wait(self, ms: int, paint_every_ms: int = _PAINT_EVERY_MS) -> None:
        """Let some time pass, for a run that does not end by itself. A busy browser paints less often."""
        tick_ms = max(_TICK_MS, paint_every_ms)
        for _ in range(ms // tick_ms):
            self._exchange("wait", _BUSY, tick_ms, paint_every_ms)

    def stays(self) -> list[Stay]:
        """Return all texts so far, in the order in which they appeared."""
        recorded = self.page.evaluate("stays")
        return [Stay(stay["text"], None if stay["isDismissed"] else stay["ms"]) for stay in recorded]

    def too_fast(self) -> list[Stay]:
        """Return the texts that went away by themselves before they could be read."""
        return [stay for stay in self.stays() if stay.words_a_minute > MOST_WORDS_A_MINUTE]
