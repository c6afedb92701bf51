"""Renew the pictures that are stored in the tour, so that it can be read without running it, as on GitHub.

python -m browser.stills    # in the folder tests; needs pillow
"""

import base64
import io
import tempfile
from pathlib import Path

import nbformat
from nbformat import NotebookNode
from PIL import Image

from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import Locator, sync_playwright
from browser.jupyter import running_jupyter
from browser.notebook import LAPTOP, Notebook
from lessons import originals, shipping
from lessons.stills import KEY, fingerprints
from raft_lab.course.copies.notebook_files import STILL

TOUR = originals.STORED / "00-start-here.ipynb"
COLOURS = 48  # few enough for the notebook to stay under 600 kB
NOTE = "A still picture. In Jupyter, click it to bring it to life."
_NOTE_INSTEAD_OF_BUTTONS = f"""
.rl-tour-button, .rl-band-buttons > *, .rl-full-screen, .jp-cell-toolbar, .modebar {{ display: none !important; }}
.rl-sheet::before {{
  content: "{NOTE}";
  display: block; padding: 3px; background: #ffe9a8; color: #222; font-size: 14px; font-weight: 700; text-align: center;
}}"""
_SPOKEN = Path(__file__).with_name("spoken.js").read_text(encoding="utf-8")


def main() -> None:
    assert TOUR.name not in originals.USED, "run `python -m lessons.shipping` first"
    tour = nbformat.read(TOUR, as_version=4)
    cells = {cell.id: cell for cell in tour.cells}
    with tempfile.TemporaryDirectory() as home, running_jupyter(Path(home)) as jupyter, sync_playwright() as playwright:
        arguments = [*ARGUMENTS, "--disable-lcd-text"]  # coloured edges of letters would use up the colours
        browser = playwright.chromium.launch(executable_path=find_chromium(), args=arguments)
        page = browser.new_page(viewport={**LAPTOP, "height": 680}, reduced_motion="reduce")
        notebook = Notebook(page, jupyter, jupyter.root / "lessons" / TOUR.name)
        page.add_style_tag(content=_NOTE_INSTEAD_OF_BUTTONS)
        for cell_id, cell, _ in notebook.run_one_by_one():
            page.wait_for_timeout(1500)
            cells[cell_id].outputs = [
                _still_of(output) for output in cell.locator(".jp-OutputArea-output:visible").all()
            ]
        assert notebook.errors() == []
    for cell_id, fingerprint in fingerprints().items():
        cells[cell_id].metadata[KEY] = fingerprint
    nbformat.write(tour, TOUR)
    shipping.main()
    print(f"{TOUR.name} has {TOUR.stat().st_size:,} bytes.")


def _still_of(output: Locator) -> NotebookNode:
    """Return a picture of an output, with its text for screen readers.

    With HTML among the stills, Jupyter would not trust a half-played tour. So the text is in the metadata, and our
    extension hands it to JupyterLab.
    """
    drawing = output.locator(".raft-lab, .plot-container").first
    if not drawing.count():  # a table
        drawing = output
    words = drawing.evaluate(_SPOKEN)
    picture = Image.open(io.BytesIO(drawing.screenshot())).convert("RGB")
    file = io.BytesIO()
    picture.quantize(COLOURS, Image.Quantize.FASTOCTREE, dither=Image.Dither.NONE).save(file, "png", optimize=True)
    data = {"image/png": base64.b64encode(file.getvalue()).decode(), "text/plain": words}
    return nbformat.v4.new_output("display_data", data, metadata={"image/png": {"alt": words}, STILL: True})


if __name__ == "__main__":
    main()
