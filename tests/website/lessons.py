"""Run a site's full notebooks, and list the errors: `python -m website.lessons SITE [NUMBER ...]`."""

from __future__ import annotations

import sys
from pathlib import Path

from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import Frame, Page, sync_playwright
from raft_lab.base.lessons_folder import FREE_PLAY
from website.live import serving
from website.pyodide import has_standins

IS_READY = "window.jupyterapp?.shell.currentWidget?.sessionContext?.session?.kernel?.status === 'idle'"
HAS_SETTLED = "body:is([data-notebook=ready], [data-notebook=blocked], [data-notebook=broken])"
RUN_ALL = "() => jupyterapp.commands.execute('notebook:run-all-cells').then(() => true)"
KEEP_CELLS = """(ofExperiments) => {
  const notebook = jupyterapp.shell.currentWidget.content.model.sharedModel;
  for (const [index, cell] of [...notebook.cells.entries()].reverse()) {
    if ((cell.metadata.tags ?? []).includes("needs-notebook") !== ofExperiments) notebook.deleteCell(index);
  }
}"""
CELLS = """() => {
  const cells = [...jupyterapp.shell.currentWidget.content.model.cells].filter((cell) => cell.type === "code");
  return cells.map((cell) => {
    const { source, execution_count, outputs } = cell.toJSON();
    const error = outputs.find(({ output_type }) => output_type === "error");
    const told = error ? `${error.ename}: ${error.evalue}` : "";
    return { source: [source].flat().join(""), ran: execution_count !== null, error: told };
  });
}"""


def open_notebook(page: Page, address: str, name: str) -> Frame:
    """Open a lesson's full notebook, wait for its Python, and return JupyterLab's frame."""
    page.goto("about:blank")  # an address that differs only after the # would not load a page
    page.goto(f"{address}notebook.html#{name}")
    page.locator(HAS_SETTLED).wait_for(state="attached", timeout=300_000)
    assert page.get_attribute("body", "data-notebook") == "ready", page.inner_text("#state")
    return page.frames[1]


def run_lesson(page: Page, address: str, name: str, *, experiments: bool | None = None) -> list[dict]:
    """Run all cells in a lesson's full notebook. Return each one's source, whether it ran, and its error.

    If `experiments` is True, run only the cells with the tag needs-notebook. If it is False, run only the others.
    """
    notebook = open_notebook(page, address, name)
    if experiments is not None:
        notebook.evaluate(KEEP_CELLS, experiments)
    notebook.evaluate(RUN_ALL)
    notebook.wait_for_function(IS_READY, timeout=900_000)
    return notebook.evaluate(CELLS)


def count_pythons(page: Page) -> list[int]:
    """Return a list that grows whenever a Python starts in this tab, by how many are running then."""
    counts: list[int] = []
    page.on("worker", lambda _: counts.append(len(page.workers)))
    return counts


def main(site: Path, numbers: list[str]) -> int:
    failed = 0
    with serving(site) as server, sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS).new_page()
        pythons = count_pythons(page)
        for path in sorted((site / "files").glob("*.ipynb")):
            if path.name == FREE_PLAY or (numbers and path.name[:2] not in numbers):
                continue
            cells = run_lesson(page, server.address, path.stem, experiments=False if has_standins(site) else None)
            wrong = [cell for cell in cells if cell["error"] or not cell["ran"]]
            print(f"{path.name}: {len(cells)} code cells, {len(wrong)} failed; Pythons: {max(pythons)}", flush=True)
            for cell in wrong:
                print(f"  {cell['error'] or 'did not run'}\n    " + cell["source"].replace("\n", "\n    "))
            failed += len(wrong)
    return int(failed > 0 or max(pythons) > 1)


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), sys.argv[2:]))
