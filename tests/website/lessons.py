"""Run a site's lessons in a browser, and list the errors: `python -m website.lessons SITE [NUMBER ...]`."""

from __future__ import annotations

import contextlib
import functools
import sys
import threading
from collections.abc import Iterator
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from playwright.sync_api import Page, sync_playwright

from browser.chromium import ARGUMENTS, find_chromium

IS_READY = "window.jupyterapp?.shell.currentWidget?.sessionContext?.session?.kernel?.status === 'idle'"
RUN_ALL = "() => jupyterapp.commands.execute('notebook:run-all-cells').then(() => true)"
CELLS = """() => {
  const cells = [...jupyterapp.shell.currentWidget.content.model.cells].filter((cell) => cell.type === "code");
  return cells.map((cell) => {
    const { source, execution_count, outputs } = cell.toJSON();
    const error = outputs.find(({ output_type }) => output_type === "error");
    const told = error ? `${error.ename}: ${error.evalue}` : "";
    return { source: [source].flat().join(""), ran: execution_count !== null, error: told };
  });
}"""


@contextlib.contextmanager
def served(site: Path) -> Iterator[str]:
    """Serve a site below a prefix, as GitHub Pages does, and yield its address."""

    class Handler(SimpleHTTPRequestHandler):
        def translate_path(self, path):
            return super().translate_path(path.removeprefix("/raft"))

        def log_message(self, *_):
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Handler, directory=str(site))) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/raft/"
        server.shutdown()


def run_lesson(page: Page, address: str, name: str) -> list[dict]:
    """Start Python on a lesson's page, and run all cells. Return each one's source, whether it ran, and its error."""
    page.goto(f"{address}{name}.html")
    page.set_default_timeout(900_000)
    page.get_by_role("button", name="Run it yourself").first.click()
    page.get_by_role("status").filter(has_text="Run a cell with ▶").wait_for(timeout=180_000)
    notebook = page.frames[1]
    notebook.evaluate(RUN_ALL)
    notebook.wait_for_function(IS_READY)
    return notebook.evaluate(CELLS)


def count_pythons(page: Page) -> list[int]:
    """Return a list that grows whenever a Python starts in this tab, by how many are running then."""
    counts: list[int] = []
    page.on("worker", lambda _: counts.append(len(page.workers)))
    return counts


def main(site: Path, numbers: list[str]) -> int:
    failed = 0
    with served(site) as address, sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS).new_page()
        pythons = count_pythons(page)
        for path in sorted((site / "files").glob("*.ipynb")):
            if numbers and path.name[:2] not in numbers:
                continue
            cells = run_lesson(page, address, path.stem)
            wrong = [cell for cell in cells if cell["error"] or not cell["ran"]]
            print(f"{path.name}: {len(cells)} code cells, {len(wrong)} failed; Pythons: {max(pythons)}", flush=True)
            for cell in wrong:
                print(f"  {cell['error'] or 'did not run'}\n    " + cell["source"].replace("\n", "\n    "))
            failed += len(wrong)
    return int(failed > 0 or max(pythons) > 1)


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), sys.argv[2:]))
