"""Give a lesson as a talk, with nothing but a presenter's remote.

python -m browser.talk FOLDER [00]    # in the folder tests; saves a screenshot after each press
"""

import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import sync_playwright
from browser.jupyter import running_jupyter
from browser.notebook import Notebook

PROJECTOR = {"width": 1280, "height": 720}
MOST_PRESSES = 300
# What the room sees, once it has stayed the same for a while and nothing moves. Timers keep their speed in tests.
WORDS_AT_REST = """async () => {
  const wordsNow = () => {
    const screen = document.fullscreenElement;
    const slide = screen?.querySelector(".rl-slide");
    const isBusy = screen?.querySelector("[data-moving], [data-playing], [data-asking], [aria-busy=true]");
    return slide?.innerText ?? (screen && !isBusy ? screen.innerText : undefined);
  };
  let [words, times] = [undefined, 0];
  for (let tries = 0; tries < 1200 && times < 5; tries++) {
    await new Promise((done) => setTimeout(done, 50));
    const now = wordsNow();
    [words, times] = [now, now !== undefined && now === words ? times + 1 : 0];
  }
  return words;
}"""


class Talk:
    """A notebook in full screen, from the widget of one cell on."""

    def __init__(self, notebook: Notebook, cell: str) -> None:
        self.page = notebook.page
        notebook.cell(cell).get_by_role("button", name="Full screen", exact=True).click()
        self.words = self._words_at_rest()

    def forward(self) -> str:
        """Press Page Down, and return what the room then reads."""
        return self._press("PageDown")

    def back(self) -> str:
        """Press Page Up, and return what the room then reads."""
        return self._press("PageUp")

    def screens(self) -> Iterator[str]:
        """Yield what the room reads, now and after each press, until a press changes nothing."""
        for _ in range(MOST_PRESSES):
            yield (before := self.words)
            if self.forward() == before and self._words_at_rest(after_ms=3000) == before:
                return

    def leave(self) -> None:
        """Leave full screen."""
        self.page.evaluate("async () => { while (document.fullscreenElement) await document.exitFullscreen(); }")

    def _press(self, key: str) -> str:
        self.page.keyboard.press(key)
        return self._words_at_rest()

    def _words_at_rest(self, after_ms: int = 0) -> str:
        self.page.wait_for_timeout(after_ms)
        self.words = self.page.evaluate(WORDS_AT_REST)
        assert self.words is not None, "the screen does not come to rest"
        return self.words


def main(folder: Path, lesson: str = "00") -> None:
    folder.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as home, running_jupyter(Path(home)) as jupyter, sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS)
        page = browser.new_page(viewport=PROJECTOR, reduced_motion="reduce")
        notebook = Notebook(page, jupyter, next((jupyter.root / "lessons").glob(f"{lesson}-*.ipynb")))
        with_widgets = [cell for cell, _, widget in notebook.run_one_by_one() if widget]
        talk = Talk(notebook, with_widgets[0])
        talk.back()  # to the title
        for number, words in enumerate(talk.screens()):
            page.screenshot(path=folder / f"{number:03}.png")
            print(f"{number:03} {' '.join(words.split())[:140]}", flush=True)


if __name__ == "__main__":
    main(Path(sys.argv[1]), *sys.argv[2:])
