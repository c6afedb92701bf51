"""Take the picture for link previews from a site's first page: `python -m website.preview SITE`."""

import sys
from pathlib import Path

from playwright.sync_api import sync_playwright

from browser.chromium import ARGUMENTS, find_chromium
from website.lessons import served

PICTURE = Path(__file__).parents[2] / "raft_lab" / "website" / "preview.png"

if __name__ == "__main__":
    with served(Path(sys.argv[1])) as address, sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS)
        page = browser.new_page(viewport={"width": 1200, "height": 630}, reduced_motion="reduce")
        page.goto(address)
        page.add_style_tag(content="nav, .quiet, .go { visibility: hidden } .hero { padding-top: 76px }")
        page.screenshot(path=PICTURE)
