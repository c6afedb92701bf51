"""Take the picture for link previews from a site's first page: `python -m website.preview SITE`."""

import sys
from pathlib import Path

from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import sync_playwright
from website.live import serving
from website.test_front import WINNING_TAPS, tap

PICTURE = Path(__file__).parents[2] / "raft_lab" / "tools" / "website" / "preview.png"
ONLY_TITLE_AND_SHOP = """
.site-header, .invitation, .doors, .rl-game-flaw, .rl-band { display: none !important; }
.shopfront { height: 100vh; padding-top: 28px; }
.shopfront h1 { margin-bottom: 26px; font-size: 58px; }
.shop .raft-lab.rl-game .rl-strip { padding-top: 48px; }
.shop .raft-lab.rl-game .rl-game-goal { font-size: 26px; }
"""

if __name__ == "__main__":
    with serving(Path(sys.argv[1])) as server, sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS)
        page = browser.new_page(viewport={"width": 1200, "height": 630}, reduced_motion="reduce")
        page.goto(server.address)
        tap(page, *WINNING_TAPS)
        page.locator("[data-won]").wait_for()
        page.add_style_tag(content=ONLY_TITLE_AND_SHOP)
        page.evaluate("scrollTo(0, 0)")
        page.screenshot(path=PICTURE)
