"""Time until the first cell has run on the lessons' site, and until `print(1)` has on an empty JupyterLite site.

`python -m benchmarks.browser_tab FOLDER`, with raft_lab[site,test]. FOLDER has a Pyodide for
both sites; `python -m website.pyodide FOLDER` makes one. They are served on loopback and opened in turn.
"""

from __future__ import annotations

import functools
import json
import sys
import tempfile
import threading
import time
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from playwright.sync_api import sync_playwright

from browser.chromium import ARGUMENTS, find_chromium
from raft_lab.tools.website.publishing import publish
from raft_lab.tools.website.python.jupyterlite import build_lite

ROUNDS = 5
EMPTY = {
    "cells": [
        {"cell_type": "code", "execution_count": None, "id": "one", "metadata": {}, "outputs": [], "source": "print(1)"}
    ],
    "metadata": {"kernelspec": {"display_name": "Python", "name": "python"}, "language_info": {"name": "python"}},
    "nbformat": 4,
    "nbformat_minor": 5,
}


class Quiet(SimpleHTTPRequestHandler):
    sent = 0

    def log_message(self, *_):
        pass

    def copyfile(self, source, outputfile):
        Quiet.sent += Path(source.name).stat().st_size
        super().copyfile(source, outputfile)


def empty_site(work: Path, pyodide: Path) -> Path:
    (work / "files").mkdir(parents=True)
    (work / "files" / "one.ipynb").write_text(json.dumps(EMPTY))
    build_lite(work, pyodide, {})
    return work / "site"


def first_cell(site: Path, notebook: str, output: str) -> tuple[float, float]:
    """Return the seconds until the output, and the megabytes that the browser loaded."""
    Quiet.sent = 0
    with ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Quiet, directory=str(site))) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        with sync_playwright() as playwright:
            browser = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS)
            page = browser.new_page()
            begun = time.monotonic()
            page.goto(f"http://127.0.0.1:{server.server_port}/lab/index.html?path={notebook}")
            page.locator(".jp-Notebook .jp-CodeCell").first.click(timeout=60_000)
            page.keyboard.press("Shift+Enter")
            page.locator(output).first.wait_for(timeout=180_000)
            took = time.monotonic() - begun
            browser.close()
        server.shutdown()
    return took, Quiet.sent / 1e6


def main() -> None:
    pyodide = Path(sys.argv[1])
    with tempfile.TemporaryDirectory() as folder:
        empty = empty_site(Path(folder, "empty"), pyodide)
        ours = Path(folder, "ours")
        publish(Path(__file__).parents[2] / "lessons", ours, pyodide=pyodide)
        for _ in range(ROUNDS):
            one, its_size = first_cell(empty, "one.ipynb", ".jp-OutputArea-output")
            lab, our_size = first_cell(ours, "00-start-here.ipynb", ".jp-OutputArea .raft-lab")
            print(
                f"print(1): {one:.1f} s, {its_size:.1f} MB; first lab: {lab:.1f} s, {our_size:.1f} MB; {lab / one:.2f}"
            )


if __name__ == "__main__":
    main()
