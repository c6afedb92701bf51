"""Renew the pictures with which lessons 01 to 07 open. `openings.js` draws them from the widgets' art.

    python -m browser.openings    # in the folder tests; needs pillow, zopfli and the font Inter

Each is an attachment of its lesson's first cell, so it also travels into assignments. That cell has its description.
"""

import contextlib
import json
from pathlib import Path
from urllib.parse import urlsplit

from browser.still_camera import Camera, compressed
from lessons.originals import STORED
from raft_lab.base.files import write_whole
from raft_lab.course.copies.notebook_files import text_of
from view.lab_page import lab_styles

_CHECKOUT = Path(__file__).parents[2]
_SCALE = 1.5  # sharp on most screens, and not too large on GitHub, which shows all pixels
_COLOURS = 96
_DRAW = """async (lesson) => {
  const { draw } = await import("/tests/browser/openings.js");
  draw(document.querySelector(".raft-lab"), lesson);
}"""


def _serve(route):
    """Answer in place of a server, because a page can import scripts only from an address."""
    path = urlsplit(route.request.url).path
    if path == "/":
        frame = f'<div class="raft-lab" style="zoom: {_SCALE}; border: 0; background: none">'
        route.fulfill(content_type="text/html", body=f"<!doctype html><style>{lab_styles()}</style>{frame}")
    else:
        route.fulfill(content_type="text/javascript", path=_CHECKOUT / path.lstrip("/"))


def main() -> None:
    with contextlib.closing(Camera()) as camera:
        camera.page.route("**/*", _serve)
        camera.page.goto("http://localhost/")
        for file in sorted(STORED.glob("0[1-7]-*.ipynb")):
            camera.page.evaluate(_DRAW, file.name[:2])
            shot = camera.page.locator("svg").screenshot(omit_background=True)
            notebook = json.loads(file.read_bytes())
            notebook["cells"][0]["attachments"] = {"opening.png": {"image/png": compressed(shot, _COLOURS)}}
            write_whole(file, text_of(notebook))


if __name__ == "__main__":
    main()
