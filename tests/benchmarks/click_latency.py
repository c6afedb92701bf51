"""How long after a click the picture has changed, in a real JupyterLab: python -m benchmarks.click_latency.

A lab with 500 past steps stands beside the barest widget that can be: one button, whose click goes to Python and comes
back as a text. Their clicks take turns, so that both meet the same machine. A step is shown when it was foretold, which
is before the kernel has confirmed it; an act always waits for the kernel. Numbers are milliseconds.

The server has the extension `raft_lab.cli.no_delay`, as with `raft-lab lessons`. Without it (`--plain-server`), an
answer is often 40 ms late if the click comes less than 200 ms after the kernel's last message. Linux mistakes two
messages of the same size, here "idle" and "busy", for parts of a long transfer, and delays its acknowledgement. This
needs at least 536 bytes: status messages are longer if they name a subshell, as in a JupyterLab that uses those.
"""

from __future__ import annotations

import argparse
import inspect
import statistics
import sys
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

from playwright.sync_api import Page, sync_playwright

from browser.chromium import ARGUMENTS, HOW_TO_GET_ONE, find_chromium
from browser.jupyter import running_jupyter
from browser.notebook import Notebook, write_notebook
from raft_lab.view.lab import Lab

WITHOUT_DELAY = "--ServerApp.jpserver_extensions=raft_lab.cli.no_delay=True"
BARE = '''
import anywidget, traitlets

class Bare(anywidget.AnyWidget):
    _esm = """export default { render({ model, el }) {
        el.innerHTML = '<button class="bare">click</button> <output class="bare-answer">0</output>';
        let clicks = 0;
        el.querySelector("button").onclick = () => { model.set("clicks", ++clicks); model.save_changes(); };
        model.on("change:answer", () => { el.querySelector("output").textContent = model.get("answer"); });
    } }"""
    clicks = traitlets.Int(0).tag(sync=True)
    answer = traitlets.Int(0).tag(sync=True)

    @traitlets.observe("clicks")
    def answered(self, change):
        self.answer = change.new

Bare()
'''
LAB = """
import json, time
from raft_lab import Cluster, Server, program
from raft_lab.view.lab import Lab

handled_ms, answers = [], []

class Watched(Lab):
    def _receive(self, *message):
        began = time.perf_counter()
        super()._receive(*message)
        handled_ms.append((time.perf_counter() - began) * 1000)

    def send(self, content, *more):
        answers.append(content)
        super().send(content, *more)

cluster = Cluster(5, seed=7, server=SERVER)
cluster.step(STEPS)
Watched(cluster, **OPTIONS)
"""
# `seenChange` acts, and returns the time until `read` gives another value. `rest` waits for a silent connection.
MEASURE = """
const notebook = [...jupyterapp.shell.widgets("main")].find((widget) => widget.sessionContext);
const { kernel } = notebook.sessionContext.session;
let lastMessageMs = 0;
kernel.anyMessage.connect((_, { msg, direction }) => {
  lastMessageMs = performance.now();
  if (direction === "recv" && msg.content.data?.content?.type === "steps") window.lastAnswerMs = lastMessageMs;
});
window.seenChange = (element, read, act) => new Promise((done, fail) => {
  const before = read(element);
  const patience = setTimeout(() => fail(new Error("no answer")), 20000);
  let began;
  const look = new MutationObserver(() => {
    if (read(element) === before) return;
    look.disconnect();
    clearTimeout(patience);
    done(performance.now() - began);
  });
  look.observe(element, { attributes: true, childList: true, characterData: true, subtree: true });
  began = performance.now();
  act();
});
window.nextFrame = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done, 0)));
window.rest = async (ms) => {
  const isAnswering = () => kernel.status !== "idle" || document.querySelector(".raft-lab[data-asking]");
  do await new Promise((done) => setTimeout(done, ms / 4));
  while (isAnswering() || performance.now() - lastMessageMs < ms);
};
"""
KERNEL_CLICKS = """async ([rounds, restMs]) => {
  const lab = document.querySelector(".raft-lab[data-step]"), bare = document.querySelector("output.bare-answer");
  const step = (root) => root.dataset.cursor ?? root.dataset.step, text = (output) => output.textContent;
  const stepButton = [...lab.querySelectorAll("button")].find((button) => button.textContent.trim() === "Step");
  // crash S5, start it again, and so on: the agenda stays as long as it is in a lesson
  const crashOrRestart = () =>
    lab.querySelector('[data-about="S5"] :is([data-verb=crash], [data-verb=restart]):not([aria-disabled])');
  const kinds = {
    bare: () => seenChange(bare, text, () => document.querySelector("button.bare").click()),
    step: () => seenChange(lab, step, () => stepButton.click()),
    act: () => seenChange(lab, step, () => crashOrRestart().click()),
  };
  const names = Object.keys(kinds), took = {};
  for (let round = -5; round < rounds; round += 1) {  // the first rounds warm up and do not count
    for (const place of names.keys()) {
      const name = names[(place + round + 5) % names.length];
      await rest(restMs);
      const began = performance.now();
      const times = { [name]: await kinds[name]() };
      await nextFrame();
      times[`${name}, painted`] = performance.now() - began;
      if (name === "act") times["act, until the answer arrives"] = lastAnswerMs - began;
      if (round >= 0) for (const [row, ms] of Object.entries(times)) (took[row] ??= []).push(ms);
    }
  }
  return took;
}"""
RECORDED_MOVES = """async ([rounds]) => {
  const lab = document.querySelector(".raft-lab[data-step]");
  const step = (root) => root.dataset.step;
  const button = (name) => [...lab.querySelectorAll("button:not([hidden])")].find((one) => {
    return (one.ariaLabel ?? one.textContent) === name;
  });
  const range = lab.querySelector("input[type=range]");
  const scrub = (to) => { range.value = String(to); range.dispatchEvent(new Event("input", { bubbles: true })); };
  const moves = {
    back: () => button("Back").click(),
    forward: () => button("Forward").click(),
    scrub: () => scrub((Number(range.value) + 97) % Number(range.max)),
  };
  const took = {};
  for (const [name, act] of Object.entries(moves)) {
    took[name] = [];
    took[`${name}, painted`] = [];
    for (let round = 0; round < rounds; round += 1) {
      if (name === "forward") { button("Back").click(); await nextFrame(); }
      const began = performance.now(), before = step(lab);
      act();
      if (step(lab) === before) throw new Error(`${name} did not change the picture at once`);
      took[name].push(performance.now() - began);
      await nextFrame();
      took[`${name}, painted`].push(performance.now() - began);
    }
  }
  return took;
}"""


def measured(page: Page, notebook: Notebook, clicks: int, rest_ms: int) -> dict[str, list[float]]:
    """Milliseconds of every click, by kind."""
    page.evaluate(f"() => {{ {MEASURE} }}")
    notebook.kernel("handled_ms.clear(); answers.clear()")
    took: dict[str, list[float]] = dict(sorted(page.evaluate(KERNEL_CLICKS, [clicks, rest_ms]).items()))
    took["of these, in Python's handler"] = notebook.value("handled_ms")
    took["size of an answer (kB)"] = notebook.value("[len(json.dumps(answer)) / 1000 for answer in answers]")
    took |= page.evaluate(RECORDED_MOVES, [clicks])
    return took


def table(took: Mapping[str, Sequence[float]]) -> str:
    """Count, median and 95th percentile of each row."""
    lines = [f"{'':32}{'count':>7}{'median':>9}{'p95':>9}{'most':>9}"]
    for name, values in took.items():
        p95 = statistics.quantiles(values, n=20)[-1]
        lines.append(f"{name:32}{len(values):>7}{statistics.median(values):>9.2f}{p95:>9.2f}{max(values):>9.2f}")
    for name in ("step", "act"):
        changed = statistics.median(took[name]) / statistics.median(took["bare"])
        painted = statistics.median(took[f"{name}, painted"]) / statistics.median(took["bare, painted"])
        lines.append(f"{name} / bare, medians: {changed:.2f}, painted: {painted:.2f}   (goal: at most 2)")
    return "\n".join(lines)


def _lab(steps: int) -> str:
    """Return the lab's cell. Labs had no parts before 82b4c05, so the same file also measures earlier commits."""
    options = "{'show': 'everything'}" if "show" in inspect.signature(Lab).parameters else "{}"
    return LAB.replace("STEPS", str(steps)).replace("OPTIONS", options)


def main() -> None:
    """Measure once and print the table."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--clicks", type=int, default=100, help="clicks of each kind")
    parser.add_argument("--steps", type=int, default=500, help="steps on the tape before the first click")
    parser.add_argument("--rest", type=int, default=100, help="milliseconds of silence before each click")
    parser.add_argument("--program", help="the absolute path of a Raft in any language, instead of our servers")
    parser.add_argument("--plain-server", action="store_true", help="start JupyterLab without our extension")
    options = parser.parse_args()
    server_options = [] if options.plain_server else [WITHOUT_DELAY]
    server = f"program({options.program!r})" if options.program else "Server"
    chromium = find_chromium()
    if chromium is None:
        raise SystemExit(HOW_TO_GET_ONE)
    with (
        tempfile.TemporaryDirectory() as home,
        running_jupyter(Path(home), Path(sys.executable), *server_options) as jupyter,
        sync_playwright() as playwright,
        playwright.chromium.launch(executable_path=chromium, args=ARGUMENTS) as browser,
    ):
        page = browser.new_page(viewport={"width": 1400, "height": 1600}, reduced_motion="reduce")
        page.set_default_timeout(120_000)
        path = write_notebook(jupyter.root / "latency.ipynb", _lab(options.steps).replace("SERVER", server), BARE)
        notebook = Notebook(page, jupyter, path)
        notebook.run_all()
        notebook.lab()
        page.locator("button.bare").wait_for()
        print(table(measured(page, notebook, options.clicks, options.rest)))


if __name__ == "__main__":
    main()
