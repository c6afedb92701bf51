"""Compare how quickly the labs of this checkout and of another one paint Step, Back and Play.

    git worktree add ../before COMMIT
    python -m benchmarks.painting ../../before [--rounds 3]

Each lab shows its own tape of the same seeded run with five servers, on a page without Jupyter. The two take turns,
so that a busy machine slows both alike. The table has the median and the range of all rounds. Its rows are:

- next frame: from the click until the next frame has had its script, style, layout and paint. This includes a
  wait of up to 17 ms for that frame, so it varies much more than the other rows;
- main thread: the processor time for these four, until the step's animation has ended;
- whole browser: the processor time of all its processes, which includes drawing the pixels;
- layouts: how often the page was laid out. Without motion, more than one means that a script has forced a layout.
"""

import argparse
import contextlib
import json
import os
import statistics
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal

from playwright.sync_api import Browser, sync_playwright

from browser.chromium import ARGUMENTS, HOW_TO_GET_ONE, find_chromium
from view.lab_page import LIGHT, PAGE

Rows = dict[str, float]
"""The results of one round, by the name of their row in the table."""

HERE = Path(__file__).parents[2]
WIDTH = 1100
PLAY_MS = 5000
FRAME_MS = 1000 / 60

# This runs in each checkout, so it may use only what both have.
RECORD = """
import json, sys
import raft_lab

choices = json.loads(sys.argv[1])
has_shop = choices["shop"] and hasattr(raft_lab, "Shop")
cluster = raft_lab.Cluster(5, seed=7, server=raft_lab.Shop if has_shop else raft_lab.Server)
cluster.run_until(leader=True)
for seat, customer in enumerate(["Ada", "Ben", "Cleo"] * 3, start=11):
    cluster.propose(f"buy {seat} {customer}" if has_shop else f"set seat{seat} {customer}")
    cluster.step(20)
total = len(cluster.tape)
cluster.goto(total // 2)
state = cluster.lab(show=choices["show"], speed=choices["speed"]).get_state()
lab = {"code": state["_esm"], "css": state.get("_css", ""), "options": state["options"]}
print(json.dumps({**lab, "tape": json.dumps(state["tape"]), "cursor": cluster.now.id, "total": total}))
"""
OPEN = """async ([{ code, css, tape, options, cursor, total }, theme, width]) => {
  await start(await importCode(code), css + theme, { tape: JSON.parse(tape), options }, width);
  while (!document.querySelector(".raft-lab[data-step]")) await new Promise(requestAnimationFrame);
  kernel({ type: "steps", steps: [], cursor, total, heard: model.sent.at(-1).n });
}"""
CLICK = """async (button, [count, restMs]) => {
  const times = [];
  for (let click = 0; click < count; click += 1) {
    const began = performance.now();
    button.click();
    await new Promise((done) => requestAnimationFrame(() => setTimeout(done, 0)));
    times.push(performance.now() - began);
    await new Promise((done) => setTimeout(done, restMs));
  }
  return times;
}"""
PLAY = """async (button, durationMs) => {
  button.click();
  const frames = [await new Promise(requestAnimationFrame)];
  while (frames.at(-1) - frames[0] < durationMs) frames.push(await new Promise(requestAnimationFrame));
  return frames.slice(1).map((time, index) => time - frames[index]);
}"""


@dataclass(frozen=True)
class Clicks:
    """A series of clicks on one button. After each click, the lab gets `rest_ms` to end its animation."""

    button: str
    motion: Literal["reduce", "no-preference"]
    count: int
    rest_ms: int

    @property
    def name(self) -> str:
        return f"{self.button}, {'reduced motion' if self.motion == 'reduce' else 'with motion'}"


WARM_UP = (Clicks("Step", "reduce", 8, 0), Clicks("Back", "reduce", 8, 0))
SERIES = (
    Clicks("Step", "reduce", 20, 30),
    Clicks("Back", "reduce", 20, 30),
    Clicks("Step", "no-preference", 4, 1000),
    Clicks("Back", "no-preference", 4, 400),
)


class MeasuredLab:
    """A lab on a page of its own, with the browser's counters."""

    def __init__(self, browser: Browser, recording: dict[str, Any]) -> None:
        self.page = browser.new_page(viewport={"width": WIDTH + 40, "height": 1000}, reduced_motion="reduce")
        self.page.set_content(PAGE)
        self.page.evaluate(OPEN, [recording, LIGHT, WIDTH])
        self._browser_tools = browser.new_browser_cdp_session()
        self._page_tools = self.page.context.new_cdp_session(self.page)
        self._page_tools.send("Performance.enable", {"timeDomain": "threadTicks"})

    def close(self) -> None:
        self._browser_tools.detach()
        self.page.close()

    def click(self, clicks: Clicks) -> Rows:
        """Click, and return what one step has cost."""
        self.page.emulate_media(reduced_motion=clicks.motion)
        button, first_step = self._button(clicks.button), self._step()
        with self._counting() as costs:
            times = button.evaluate(CLICK, [clicks.count, clicks.rest_ms])
        steps = self._steps_since(first_step)  # a click during an animation only ends it
        rows = {"next frame (ms)": statistics.median(times)} | {name: cost / steps for name, cost in costs.items()}
        return {f"{clicks.name}: {name}": value for name, value in rows.items()}

    def play(self) -> Rows:
        """Play, and return how evenly the frames came, and what one of them has cost."""
        self.page.emulate_media(reduced_motion="no-preference")
        button, first_step = self._button("Play"), self._step()
        with self._counting() as costs:
            gaps_ms = button.evaluate(PLAY, PLAY_MS)
        rows = {
            "steps played": self._steps_since(first_step),
            f"dropped frames, of {PLAY_MS / FRAME_MS:.0f}": round(sum(gaps_ms) / FRAME_MS) - len(gaps_ms),
            "longest frame (ms)": max(gaps_ms),
        }
        rows |= {f"{name} per frame": cost / len(gaps_ms) for name, cost in costs.items()}
        return {f"Play: {name}": value for name, value in rows.items()}

    def _button(self, name: str) -> Any:
        return self.page.get_by_role("button", name=name, exact=True).element_handle()

    def _step(self) -> int:
        return int(self.page.evaluate("document.querySelector('.raft-lab').dataset.step"))

    def _steps_since(self, first_step: int) -> int:
        if self._step() == first_step:
            raise SystemExit("The lab has stayed at the same step, so there is nothing to measure.")
        return abs(self._step() - first_step)

    @contextlib.contextmanager
    def _counting(self) -> Iterator[Rows]:
        """Yield a dictionary that, after the block, says by how much each counter has grown."""
        before = self._counters()
        growth: Rows = {}
        yield growth
        growth.update({name: value - before[name] for name, value in self._counters().items()})

    def _counters(self) -> Rows:
        page = {one["name"]: one["value"] for one in self._page_tools.send("Performance.getMetrics")["metrics"]}
        processes = self._browser_tools.send("SystemInfo.getProcessInfo")["processInfo"]
        return {
            "main thread (ms)": page["TaskDuration"] * 1000,
            "whole browser (ms)": sum(process["cpuTime"] for process in processes) * 1000,
            "layouts": page["LayoutCount"],
        }


def record(checkout: Path, choices: dict[str, Any]) -> dict[str, Any]:
    """Return the scripts, the styles and the tape of a lab, as the package in this checkout makes them."""
    if not (checkout / "raft_lab").is_dir():
        raise SystemExit(f"{checkout} is not a checkout of raft_lab.")
    command = [sys.executable, "-c", RECORD, json.dumps(choices)]
    environment = os.environ | {"PYTHONPATH": str(checkout)}
    recording: dict[str, Any] = json.loads(subprocess.check_output(command, cwd=checkout, env=environment))
    return recording


def measure(browser: Browser, recording: dict[str, Any]) -> Rows:
    """Measure one round of one lab. Its page is closed afterwards, so that it cannot slow the other."""
    with contextlib.closing(MeasuredLab(browser, recording)) as lab:
        for clicks in WARM_UP:
            lab.click(clicks)
        rows: Rows = {}
        for clicks in SERIES:
            rows |= lab.click(clicks)
        return rows | lab.play()


def table(other: list[Rows], this: list[Rows]) -> str:
    """Return the median and the range of each row for both checkouts, and the ratio of the medians."""
    lines = [f"{'':44}{'other':>8}{'':16}{'this':>8}{'':16}{'ratio':>6}"]
    for name in this[0]:
        columns = [[rows[name] for rows in rounds] for rounds in (other, this)]
        other_median, this_median = map(statistics.median, columns)
        ratio = f"{this_median / other_median:.2f}" if other_median else "-"
        lines.append(f"{name:44}{''.join(map(_median_and_range, columns))}{ratio:>6}")
    return "\n".join(lines)


def _median_and_range(values: list[float]) -> str:
    extremes = f"({min(values):.1f}-{max(values):.1f})"
    return f"{statistics.median(values):8.1f} {extremes:15}"


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("other", type=Path, help="the other checkout")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--speed", type=float, default=1, help="the speed of Play, from 0.25 to 8")
    parser.add_argument("--show", nargs="+", metavar="PART", help="the parts to show, instead of the usual ones")
    parser.add_argument("--shop", action="store_true", help="run the ticket shop in each checkout that has one")
    options = parser.parse_args()
    chromium = find_chromium()
    if chromium is None:
        raise SystemExit(HOW_TO_GET_ONE)

    choices = {"show": options.show, "speed": options.speed, "shop": options.shop}
    recordings = {"other": record(options.other.resolve(), choices), "this": record(HERE, choices)}
    results: dict[str, list[Rows]] = defaultdict(list)
    turns = ["other", "this"]
    with (
        sync_playwright() as playwright,
        playwright.chromium.launch(executable_path=chromium, args=ARGUMENTS) as browser,
    ):
        for _ in range(options.rounds):
            for name in turns:
                results[name].append(measure(browser, recordings[name]))
            turns.reverse()
    print(table(results["other"], results["this"]))


if __name__ == "__main__":
    main()
