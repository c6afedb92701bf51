"""What the scenes with a handle cost, in a real JupyterLab: python -m benchmarks.dragging.

Each scene is timed from running its cell until it is painted. The kernel has only imported the scene's module, as a
lesson's first cell does. Then the handle visits each position three times. Each move is timed from the start of a frame
until that frame is painted, and Python has no part in it. On a busy machine, the processor times say more: that of the
kernel for making the scene, and the mean of the browser's main thread for a move. Numbers are milliseconds.
"""

import statistics
import sys
import tempfile
from pathlib import Path

from playwright.sync_api import sync_playwright

from benchmarks.click_latency import MEASURE, WITHOUT_DELAY
from browser.chromium import ARGUMENTS, HOW_TO_GET_ONE, find_chromium
from browser.jupyter import running_jupyter
from browser.notebook import Notebook, write_notebook

IMPORTS = "from raft_lab.course.scenes import clients, election, etcd, kubernetes, membership, replication"
SCENES = (
    "election.noor_sets_the_stopwatches",
    "clients.a_reply_reaches_s1",
    "clients.mia_asks_the_new_leader",
    "clients.dans_app_tries_again",
    "etcd.two_workers_count",
    "kubernetes.the_fence",
    "election.choose_a_candidate",
    "replication.a_little_later",
    "membership.newcomers_copy_the_log",
    "membership.the_leader_has_to_go",
)
KERNEL_MS = "__import__('time').process_time() * 1000"
RUN = """async (cell) => {
  await rest(200);
  const began = performance.now();
  jupyterapp.commands.execute("notebook:run-cell");
  while (!cell.querySelector(".rl-picture svg")) await new Promise(requestAnimationFrame);
  await nextFrame();
  return performance.now() - began;
}"""
FIND_HANDLE = """async (cell) => {
  while (!cell.querySelector(".pic-dragged input")) { // a story comes first
    cell.querySelector(".rl-main").click();
    await rest(200);
  }
  cell.querySelector(".raft-lab").scrollIntoView({ block: "center" });
  await rest(1500);
}"""
DRAG = """async (cell) => {
  const slider = cell.querySelector(".pic-dragged input");
  const positions = Number(slider.max) + 1;
  const took = [];
  for (let move = 0; move < 3 * positions; move++) {
    await new Promise(requestAnimationFrame);
    const began = performance.now();
    slider.value = move % positions;
    slider.dispatchEvent(new Event("input", { bubbles: true }));
    await new Promise((painted) => setTimeout(painted));
    took.push(performance.now() - began);
  }
  return took;
}"""


def main() -> None:
    """Measure once and print the results."""
    chromium = find_chromium()
    if chromium is None:
        raise SystemExit(HOW_TO_GET_ONE)
    with (
        tempfile.TemporaryDirectory() as home,
        running_jupyter(Path(home), Path(sys.executable), WITHOUT_DELAY) as jupyter,
        sync_playwright() as playwright,
        playwright.chromium.launch(executable_path=chromium, args=ARGUMENTS) as browser,
    ):
        page = browser.new_page(viewport={"width": 1366, "height": 650})
        path = write_notebook(jupyter.root / "dragging.ipynb", IMPORTS, *(f"{scene}()" for scene in SCENES))
        notebook = Notebook(page, jupyter, path)
        notebook.run_cell("cell-0")
        page.evaluate(f"() => {{ {MEASURE} }}")
        devtools = page.context.new_cdp_session(page)
        devtools.send("Performance.enable", {"timeDomain": "threadTicks"})

        def browser_ms() -> float:
            metrics = {one["name"]: one["value"] for one in devtools.send("Performance.getMetrics")["metrics"]}
            return metrics["TaskDuration"] * 1000

        print("goals: a scene appears within 1500, and a move takes less than 16 in the median")
        for number, scene in enumerate(SCENES, 1):
            cell = notebook.cell(f"cell-{number}")
            before = notebook.value(KERNEL_MS)
            print(f"{scene}: appears after {cell.evaluate(RUN):.0f} (kernel {notebook.value(KERNEL_MS) - before:.0f})")
            cell.evaluate(FIND_HANDLE)
            before = browser_ms()
            moves = cell.evaluate(DRAG)
            mean = (browser_ms() - before) / len(moves)
            print(f"  a move: median {statistics.median(moves):.1f}, most {max(moves):.0f} (browser {mean:.1f})")


if __name__ == "__main__":
    main()
