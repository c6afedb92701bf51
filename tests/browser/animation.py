"""Record the README's animation: a player wins level 0 of the game, and so sells a seat twice.

python -m browser.animation        # in the folder tests; needs pillow, and looks best with the font Inter

The page's clock moves only between two frames, so the animation is smooth on any machine.
"""

from __future__ import annotations

import io

from PIL import Image, ImageOps

from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import Page, sync_playwright
from browser.moments import PICTURES
from view.game_page import GamePage

LENGTH_MS = 10_000
FRAME_MS = 60
WIDTH = 600  # narrow enough to be read on a phone
CAPTION_HEIGHT = 33  # only its first line
_ONLY_HEADLINE = """
.rl-words { margin-top: 0 !important; }
.rl-caption-reason, .rl-caption-remark, .rl-game-flaw { display: none; }
"""
SHARPNESS = 1.4
COLOURS = 96

# Screenshots have no pointer, so the page gets one that follows the mouse.
_ADD_POINTER = """() => {
  document.body.insertAdjacentHTML("beforeend", `
    <svg id="pointer" width="64" height="64" viewBox="-16 -16 48 48"
         style="position: fixed; z-index: 1000; margin: -21px; pointer-events: none">
      <circle r="14" fill="#0072b2" opacity="0"/>
      <path d="M0 0v23l6-5 4 9 4-2-4-9h8z" fill="#111" stroke="white" stroke-width="1.8" stroke-linejoin="round"/>
    </svg>`);
  const pointer = document.getElementById("pointer");
  const follow = ({ clientX, clientY, buttons }) => {
    Object.assign(pointer.style, { left: `${clientX}px`, top: `${clientY}px` });
    pointer.firstElementChild.setAttribute("opacity", buttons ? 0.4 : 0);
  };
  for (const event of ["pointermove", "pointerdown", "pointerup"]) addEventListener(event, follow, true);
}"""
# Playwright's clock moves timers, but not animations.
_ADVANCE_ANIMATIONS = """(ms) => {
  for (const animation of document.getAnimations()) {
    const { endTime } = animation.effect.getComputedTiming();
    if (endTime === Infinity) animation.cancel();  // a pulse would make every frame larger
    else if (animation.currentTime + ms >= endTime) animation.finish();
    else animation.currentTime += ms;
  }
}"""


class Camera:
    """A mouse that plays the game, and takes a picture for each frame."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.game = GamePage(page)
        self.frames: list[Image.Image] = []
        page.clock.install(time=0)
        self.game.open(0)
        page.locator("[data-customer=Ben]").wait_for()
        page.clock.pause_at(3600)
        page.context.new_cdp_session(page).send("Animation.setPlaybackRate", {"playbackRate": 0})
        page.evaluate(_ADD_POINTER)
        page.add_style_tag(content=_ONLY_HEADLINE)
        scene = page.locator(".rl-game-scene").bounding_box()
        self.clip = {"x": 0, "y": scene["y"], "width": WIDTH, "height": scene["height"] + CAPTION_HEIGHT}
        self.pointer = (WIDTH * 0.55, scene["y"] + scene["height"] * 0.45)
        page.mouse.move(*self.pointer)
        page.evaluate(_ADVANCE_ANIMATIONS, LENGTH_MS)

    def shoot(self) -> None:
        """Let the time of one frame pass, and take a picture."""
        self.page.clock.run_for(FRAME_MS)
        self.page.evaluate(_ADVANCE_ANIMATIONS, FRAME_MS)
        picture = Image.open(io.BytesIO(self.page.screenshot(clip=self.clip))).convert("RGB")
        self.frames.append(ImageOps.expand(ImageOps.crop(picture, 1), 1, "#d1d1d1"))

    def hold(self, ms: int) -> None:
        """Keep the latest picture, so that it can be read."""
        self.frames += self.frames[-1:] * (ms // FRAME_MS)

    def glide_to(self, end_x: float, end_y: float, frames: int = 6) -> None:
        """Move the pointer, slowly at first and at the end."""
        x, y = self.pointer
        for frame in range(1, frames + 1):
            time = frame / frames
            way = time * time * (3 - 2 * time)
            self.pointer = (x + (end_x - x) * way, y + (end_y - y) * way)
            self.page.mouse.move(*self.pointer)
            self.shoot()

    def move(self, handle: str, target: str = "") -> None:
        """Click a handle or drag it to a target, and film what follows."""
        self.glide_to(*self.game.centre(handle))
        self.page.mouse.down()
        self.shoot()
        if target:
            self.glide_to(*self.game.centre(target))
        self.page.mouse.up()
        self.page.wait_for_function("waiting === 0")
        self.shoot()
        while self.page.locator("[data-phase=moving]").count():
            self.shoot()


def record() -> list[Image.Image]:
    """Cut the cable, and let each server sell the seat."""
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS)
        camera = Camera(browser.new_page(viewport={"width": WIDTH, "height": 900}, device_scale_factor=SHARPNESS))
        camera.shoot()
        camera.hold(720)
        camera.move("[data-move='tear S1']")
        camera.hold(480)
        camera.move("[data-customer=Ben]", "[data-place=S1]")
        camera.hold(480)
        camera.move("[data-move='timer S2']")
        camera.hold(480)
        camera.move("[data-customer=Cleo]", "[data-place=S2]")
        camera.glide_to(WIDTH - 60, camera.pointer[1] + 170)  # out of the way
        while camera.page.evaluate("document.getAnimations().some((one) => one.playState === 'running')"):
            camera.shoot()
        browser.close()
    return camera.frames


def palette_of(frames: list[Image.Image]) -> Image.Image:
    """Return the colours of all these frames, because the disaster brings new ones."""
    width, height = frames[0].size
    sheet = Image.new("RGB", (width, height * len(frames)))
    for number, frame in enumerate(frames):
        sheet.paste(frame, (0, height * number))
    return sheet.quantize(COLOURS, method=Image.Quantize.MAXCOVERAGE, kmeans=2)


def main() -> None:
    """Write the animation. Its last frame stays for the rest of the ten seconds."""
    frames = record()
    durations = [FRAME_MS] * (len(frames) - 1)
    durations.append(LENGTH_MS - sum(durations))
    print(len(frames), "frames; the last one stays for", durations[-1], "ms")
    palette = palette_of([frames[0], frames[len(frames) // 2], frames[-1]])
    first, *others = [frame.quantize(palette=palette, dither=Image.Dither.NONE) for frame in frames]
    path = PICTURES / "lab.gif"
    first.save(path, save_all=True, append_images=others, duration=durations, loop=0, optimize=True)
    print(path, path.stat().st_size // 1000, "kB")


if __name__ == "__main__":
    main()
