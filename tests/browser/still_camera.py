"""Take the picture of one cell for `stills.py`. It uses a plain page, which is much faster than JupyterLab.

The text below a cell may answer the text above it, or a question in its picture. So each picture is made high enough
to keep these a laptop's screen apart. `test_unrun_lessons.py` measures that in JupyterLab.
"""

import base64
import contextlib
import functools
import hashlib
import html
import io
import json
import sys
from importlib.resources import files
from pathlib import Path

import zopfli.png
from PIL import Image, ImageChops

from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import Page, sync_playwright
from lessons.stills import QUESTION_ENDS_AT, Subject
from raft_lab.base.files import write_whole
from raft_lab.course.copies.notebook_files import Json, source_of
from view.gallery import NOTEBOOK_ON_A_LAPTOP, Shown

_HERE = Path(__file__).parent
_CACHE = _HERE.parents[1] / ".pytest_cache" / "stills"
_STYLE = (_HERE / "still.css").read_text(encoding="utf-8")
_SPOKEN = (_HERE / "spoken.js").read_text(encoding="utf-8")
_ADD_ROOM = (_HERE / "still_room.js").read_text(encoding="utf-8")
_CHART = "application/vnd.plotly.v1+json"
_COLOURS = 40  # few enough for the limits on the notebooks' sizes
_LEAST_ALPHA = 48  # of 255; a fainter pixel becomes transparent
_NOISE = 40  # by how much of 255 two shots of the same pixel can differ
_MOST_NOISY_PIXELS = 8
_HAS_INTER = "new FontFace('Inter', 'local(Inter), local(\"Inter Regular\")').load().then(() => true, () => false)"


class Camera:
    """Takes pictures, and keeps them in a cache. The browser starts only if a picture is not there."""

    def __init__(self) -> None:
        self._cleaning = contextlib.ExitStack()
        self._distance = 0  # from the latest question to the next cell, in pixels

    def close(self) -> None:
        self._cleaning.close()

    def still_of(self, subject: Subject) -> Json:
        """Return a cell's picture as an output. Call this for a lesson's cells in their order."""
        cached = _CACHE / f"{subject.cell['id']}-{self._distance}-{_hash_of_all_that_is_drawn(subject)}.json"
        if not cached.exists():
            _CACHE.mkdir(parents=True, exist_ok=True)
            write_whole(cached, json.dumps(self._take(subject)))
        still, self._distance = json.loads(cached.read_bytes())
        return still

    @functools.cached_property
    def page(self) -> Page:
        playwright = self._cleaning.enter_context(sync_playwright())
        arguments = [*ARGUMENTS, "--disable-lcd-text"]  # coloured edges of letters would use up the colours
        browser = playwright.chromium.launch(executable_path=find_chromium(), args=arguments)
        page = browser.new_page(viewport=NOTEBOOK_ON_A_LAPTOP, reduced_motion="reduce")
        if not page.evaluate(_HAS_INTER):
            sys.exit("Install the font Inter first (Debian: fonts-inter). Without it, every picture would change.")
        return page

    def _take(self, subject: Subject) -> tuple[Json, int]:
        """Return a still, and the distance below it.

        With HTML among the stills, Jupyter would not trust a half-played lesson. So the text for screen readers is in
        the metadata, and our extension hands it to JupyterLab.
        """
        page = self.page
        if subject.widget:
            if getattr(subject.widget, "script", "").endswith("/log_rows.js"):  # a story's first page shows no harm
                subject.widget._memory = {"page": len(subject.widget.story)}
            shown = Shown(page, subject.widget)
            page.locator(".raft-lab[data-settled]").first.wait_for()
            page.add_style_tag(content=_STYLE)
            shown.settle()
        else:
            _show_without_widget(page, subject)
        parts = [page.locator(".raft-lab").first] if subject.widget else page.locator(".part, .plot-container").all()
        words = subject.cover or " ".join(part.evaluate(_SPOKEN) for part in parts)
        lines = source_of(subject.cell).count("\n") + 1
        place = {"distance": self._distance, "linesOfCode": lines, "isAboveText": subject.is_above_text}
        measured = page.evaluate(_ADD_ROOM, place)
        area = {"x": 0, "y": 0, "width": NOTEBOOK_ON_A_LAPTOP["width"], "height": measured["height"]}
        shot = page.screenshot(clip=area, full_page=True, animations="disabled", omit_background=True)
        metadata: Json = {"image/png": {"alt": words}}
        if measured["questionEndsAt"]:
            metadata[QUESTION_ENDS_AT] = measured["questionEndsAt"]
        data = {"image/png": compressed(shot, _COLOURS), "text/plain": [words]}
        return {"output_type": "display_data", "data": data, "metadata": metadata}, measured["distance"]


def look_alike(one: Json, other: Json) -> bool:
    """Return whether two stills differ at most in how their edges are smoothed."""
    first, second = (_opened(base64.b64decode(still["data"]["image/png"])) for still in (one, other))
    if first.size != second.size:
        return False
    channels = ImageChops.difference(first, second).split()
    return all(sum(channel.histogram()[_NOISE:]) <= _MOST_NOISY_PIXELS for channel in channels)


def _show_without_widget(page: Page, subject: Subject) -> None:
    if subject.cover:
        body = f'<div class="cover"><b>{subject.cover}</b>To run the cell, select it, and press Shift+Enter.</div>'
    else:
        body = f'<div class="result">{"".join(map(_html_of, subject.outputs))}</div>'
    page.set_content(f"<!doctype html><style>{_STYLE}</style><body>{body}")
    charts = [output[_CHART] for output in subject.outputs if _CHART in output]
    if charts:
        page.add_script_tag(path=files("plotly") / "package_data/plotly.min.js")
    for place, chart in zip(page.locator(".chart").all(), charts, strict=True):
        place.evaluate("(place, chart) => Plotly.newPlot(place, chart).then(() => null)", chart)


def _html_of(output: Json) -> str:
    if _CHART in output:
        return '<div class="chart"></div>'
    content = output.get("text/html") or f"<pre>{html.escape(output['text/plain'])}</pre>"
    return f'<div class="part" aria-label="The result">{content}</div>'


def _hash_of_all_that_is_drawn(subject: Subject) -> str:
    """A widget's state includes its script and its styles. Only its ids are new each time."""
    shown: object = subject.outputs
    if subject.widget:
        shown = {name: value for name, value in subject.widget.get_state().items() if name not in ("own_id", "layout")}
    camera = [Path(__file__).read_text(encoding="utf-8"), _STYLE, _SPOKEN, _ADD_ROOM]
    return hashlib.sha256(json.dumps([subject.fingerprint(), shown, camera], sort_keys=True).encode()).hexdigest()[:16]


def _opened(png: bytes) -> Image.Image:
    return Image.open(io.BytesIO(png)).convert("RGBA")


def compressed(png: bytes, colours: int) -> str:
    """Reduce the colours first, and then add one that is transparent. Doing both at once would tint the picture."""
    shot = _opened(png)
    on_white = Image.alpha_composite(Image.new("RGBA", shot.size, "white"), shot).convert("RGB")
    picture = on_white.quantize(colours, Image.Quantize.FASTOCTREE, dither=Image.Dither.NONE)
    palette = picture.getpalette()
    transparent = len(palette) // 3
    picture.putpalette([*palette, 255, 255, 255])
    picture.paste(transparent, mask=shot.getchannel("A").point(lambda alpha: 255 if alpha < _LEAST_ALPHA else 0))
    file = io.BytesIO()
    picture.save(file, "png", optimize=True, transparency=transparent)
    smaller = zopfli.png.optimize(file.getvalue(), filter_strategies="0")  # the same pixels in a seventh fewer bytes
    return base64.b64encode(smaller).decode()
