"""How fast the workbench is in a real JupyterLab, beside a lab without code: python -m benchmarks.workbench.

Both show five servers of a student's class, in a run of 5,000 steps. Numbers are milliseconds until the browser has
painted. JupyterLab's debugger is measured by its messages alone: it steps, and fetches the stack and the variables.
Its panels need more time than that.
"""

import argparse
import statistics
import sys
import tempfile
from collections import defaultdict
from pathlib import Path

from playwright.sync_api import sync_playwright

from benchmarks.click_latency import MEASURE, WITHOUT_DELAY
from browser.chromium import ARGUMENTS, HOW_TO_GET_ONE, find_chromium
from browser.jupyter import running_jupyter
from browser.notebook import Notebook, write_notebook
from view.workbench_runs import VOTER

RUN = "from raft_lab import Cluster\ncluster = Cluster(5, seed=7, server=Mine)\n_ = cluster.step({steps})"
LABS = {"without code": "lab = cluster.lab()\nlab", "with code": "lab = cluster.lab(show='code')\nlab"}

OPEN = """async (selector) => {
  const began = performance.now(), old = document.querySelector(selector);
  jupyterapp.commands.execute("notebook:run-cell");
  while ([old, null].includes(document.querySelector(selector))) await nextFrame();
  return performance.now() - began;
}"""
STEPS = """async (rounds) => {
  const lab = document.querySelector(".raft-lab[data-step]"), took = { painted: [], confirmed: [] };
  const step = () => [...lab.querySelectorAll("button:not([hidden])")].find((one) => one.textContent === "Step");
  for (let round = 0; round < rounds; round += 1) {
    await rest(100);
    const began = performance.now();
    await seenChange(lab, (root) => root.dataset.step, () => step().click());
    await nextFrame();
    took.painted.push(performance.now() - began);
    await rest(50);
    took.confirmed.push(lastAnswerMs - began);
  }
  return took;
}"""
WHY = """async () => {
  const lab = document.querySelector(".raft-lab[data-step]"), trail = lab.querySelector(".rl-wb-trail");
  await rest(100);
  const began = performance.now();
  await seenChange(trail, (element) => element.textContent, () => lab.querySelector(".rl-wb-event button").click());
  await nextFrame();
  return performance.now() - began;
}"""
OLDEST_WHY = """async () => {
  const lab = document.querySelector(".raft-lab[data-step]"), trail = lab.querySelector(".rl-wb-trail");
  const entry = [...lab.querySelectorAll("[data-server] title")].find((one) => one.textContent.includes("entry 1"));
  const click = () => entry.parentElement.dispatchEvent(new MouseEvent("click", { bubbles: true }));
  await rest(100);
  const began = performance.now();
  await seenChange(trail, (element) => element.textContent, click);
  await nextFrame();
  return performance.now() - began;
}"""
DEBUGGER = """async (rounds) => {
  const { kernel } = jupyterapp.shell.currentWidget.sessionContext.session;
  let seq = 0, onStop;
  const ask = async (command, given) => {
    const request = { type: "request", seq: seq += 1, command, arguments: given };
    return (await kernel.requestDebug(request).done).content.body;
  };
  const nextStop = () => new Promise((done) => onStop = done);
  kernel.iopubMessage.connect((_, { content }) => content.event === "stopped" && onStop(content.body));
  const code = "def count():\\n    total = 0\\n    for number in range(1000):\\n        total += number\\ncount()";
  await ask("initialize", { adapterID: "python", linesStartAt1: true, columnsStartAt1: true, pathFormat: "path" });
  await ask("attach", {});
  const { sourcePath } = await ask("dumpCell", { code });
  await ask("setBreakpoints", { source: { path: sourcePath }, breakpoints: [{ line: 2 }] });
  await ask("configurationDone", {});
  const first = nextStop();
  kernel.requestExecute({ code });
  const { threadId } = await first, took = [];
  for (let round = 0; round < rounds; round += 1) {
    await new Promise((done) => setTimeout(done, 100));
    const began = performance.now(), stop = nextStop();
    await ask("next", { threadId });
    await stop;
    const { stackFrames } = await ask("stackTrace", { threadId });
    const { scopes } = await ask("scopes", { frameId: stackFrames[0].id });
    await ask("variables", { variablesReference: scopes[0].variablesReference });
    took.push(performance.now() - began);
  }
  await ask("disconnect", { restart: false, terminateDebuggee: false });
  return took;
}"""


def measured(notebook: Notebook, rounds: int, clicks: int) -> dict[str, list[float]]:
    """Return the times by their names. The two labs take turns, so that both meet the same machine."""
    page, took = notebook.page, defaultdict(list)
    page.evaluate(f"() => {{ {MEASURE} }}")
    for turn in range(rounds):
        for name, cell in LABS.items():
            notebook.rewrite("cell-2", "if 'lab' in globals(): lab.close()")
            page.evaluate(
                "(cell) => jupyterapp.shell.currentWidget.content.activeCell.model.sharedModel.setSource(cell)", cell
            )
            opening_ms = page.evaluate(OPEN, ".rl-wb-row" if name == "with code" else ".raft-lab[data-step]")
            took[f"opening {name}{'' if turn else ', first time'}"].append(opening_ms)
            for moment, times in page.evaluate(STEPS, clicks).items():
                took[f"Step {name}, {moment}"] += times
        while not page.locator(".rl-wb-event button").count():
            page.evaluate(STEPS, 1)
        took["Why, about a message"].append(page.evaluate(WHY))
        page.locator(".rl-back").click()
    took["Why, about the run's first entry"].append(page.evaluate(OLDEST_WHY))
    took["a step of JupyterLab's debugger"] = page.evaluate(DEBUGGER, clicks)
    return took


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--steps", type=int, default=5000, help="steps on the tape")
    parser.add_argument("--rounds", type=int, default=4, help="how often each lab is opened")
    parser.add_argument("--clicks", type=int, default=15, help="clicks on Step in each round")
    options = parser.parse_args()
    chromium = find_chromium()
    if chromium is None:
        raise SystemExit(HOW_TO_GET_ONE)
    with (
        tempfile.TemporaryDirectory() as home,
        running_jupyter(Path(home), Path(sys.executable), WITHOUT_DELAY) as jupyter,
        sync_playwright() as playwright,
        playwright.chromium.launch(executable_path=chromium, args=ARGUMENTS) as browser,
    ):
        page = browser.new_page(viewport={"width": 1366, "height": 650}, reduced_motion="reduce")
        path = write_notebook(jupyter.root / "workbench.ipynb", VOTER, RUN.format(steps=options.steps), "pass")
        notebook = Notebook(page, jupyter, path)
        notebook.run_all()
        print(f"{'':40}{'count':>7}{'median':>9}{'most':>9}")
        for name, times in sorted(measured(notebook, options.rounds, options.clicks).items()):
            print(f"{name:40}{len(times):>7}{statistics.median(times):>9.1f}{max(times):>9.1f}")


if __name__ == "__main__":
    main()
