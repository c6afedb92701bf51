"""Record the README's animation: a lab in which a seat is sold twice.

python -m browser.animation                    # needs pillow

The lab's clock moves by the length of a frame before each picture, so the animation is smooth on any machine.
"""

from __future__ import annotations

import io

from PIL import Image
from playwright.sync_api import sync_playwright

from browser.chromium import ARGUMENTS, find_chromium
from browser.moments import PICTURES, show
from raft_lab import Cluster
from raft_lab.sim import scenarios

FRAME_MS = 100
STEP_MS = 1_400
END_MS = 3_000
WIDTH = 1100
COLOURS = 96


def story() -> Cluster:
    """The cable between a primary and its backup is cut, and seat 14 is sold twice."""
    cluster = scenarios.sold_twice()
    cluster.goto(0)
    return cluster


def record(cluster: Cluster) -> list[Image.Image]:
    """Press the arrow key for each step, and take pictures all the time."""
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS)
        page = browser.new_page()
        page.clock.install()
        show(page, cluster, WIDTH, "light", ())
        lab, pictures = page.locator(".raft-lab"), []

        def film(milliseconds: int) -> None:
            for _ in range(0, milliseconds, FRAME_MS):
                page.clock.run_for(FRAME_MS)
                pictures.append(Image.open(io.BytesIO(lab.screenshot())).convert("RGB"))

        steps = list(cluster.tape)[1:]
        for _ in steps:
            lab.press("ArrowRight")
            page.clock.run_for(STEP_MS)
        lab.press("Home")  # now the lab is high enough for every step
        page.clock.run_for(STEP_MS)
        film(STEP_MS)
        for _ in steps:
            lab.press("ArrowRight")
            film(STEP_MS)
        film(END_MS)
        browser.close()
    return pictures


def palette_of(pictures: list[Image.Image]) -> Image.Image:
    """Return the colours of the whole story, because the disaster brings new ones."""
    width, height = pictures[0].size
    sheet = Image.new("RGB", (width, height * len(pictures)))
    for number, picture in enumerate(pictures):
        sheet.paste(picture, (0, height * number))
    return sheet.quantize(COLOURS)


def main() -> None:
    """Write the animation."""
    pictures = record(story())
    palette = palette_of(pictures[:: STEP_MS // FRAME_MS])
    first, *others = [picture.quantize(palette=palette, dither=Image.Dither.NONE) for picture in pictures]
    path = PICTURES / "lab.gif"
    first.save(path, save_all=True, append_images=others, duration=FRAME_MS, loop=0, optimize=True)
    print(path, path.stat().st_size // 1000, "kB", len(pictures), "frames")


if __name__ == "__main__":
    main()
