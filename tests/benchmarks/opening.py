"""Compare how quickly the lab of a long run opens in this checkout and in another one.

    git worktree add ../before COMMIT
    python -m benchmarks.opening ../../before [--requests 1000] [--runs writes orders]

Five servers get a request every 50 ms, which makes 19 steps. The table has processor seconds. Python makes the lab, its
state and its still preview, and answers the browser's greeting. The browser loads the script, and paints the lab.
"""

import argparse
import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

from playwright.sync_api import Browser, sync_playwright

from browser.chromium import ARGUMENTS, HOW_TO_GET_ONE, find_chromium
from view.lab_page import LIGHT, PAGE

HERE = Path(__file__).parents[2]
RUNS = ("writes", "orders")

# This runs in each checkout, so it may use only what both have.
IN_PYTHON = """
import json, sys, time
from raft_lab import Cluster, Server, Shop

def run(requests):
    cluster = Cluster(5, server=Shop if sys.argv[1] == "orders" else Server)
    cluster.run_until(leader=True)
    for number in range(requests):
        if sys.argv[1] == "orders":
            cluster.order(f"C{number}", seat=number + 1)
        else:
            cluster.propose(f"set k{number} {number}")
        cluster.run(50)
    return cluster

def opened(cluster):
    began = time.process_time()
    lab = cluster.lab()
    lab._repr_mimebundle_()
    state = json.dumps(lab.get_state())
    lab._handle_custom_msg({"do": "hello", "have": len(cluster.tape), "n": 1}, [])
    return {"seconds": time.process_time() - began, "state": state, "steps": len(cluster.tape)}

opened(run(1))  # imports do not count
print(json.dumps(opened(run(int(sys.argv[2])))))
"""
IN_BROWSER = """async ([json, theme]) => {
  const { _esm, _css = "", ...state } = JSON.parse(json);
  await start(await importCode(_esm), _css + theme, state, 998);
  while (!document.querySelector(".raft-lab[data-step]")) await new Promise(requestAnimationFrame);
  await new Promise((done) => requestAnimationFrame(() => setTimeout(done, 0)));
}"""


def open_in_python(checkout: Path, run: str, requests: int) -> dict[str, Any]:
    """Open a lab with the package in this checkout. Return its state, its number of steps, and the seconds."""
    if not (checkout / "raft_lab").is_dir():
        raise SystemExit(f"{checkout} is not a checkout of raft_lab.")
    command = [sys.executable, "-c", IN_PYTHON, run, str(requests)]
    environment = os.environ | {"PYTHONPATH": str(checkout)}
    opened: dict[str, Any] = json.loads(subprocess.check_output(command, cwd=checkout, env=environment))
    return opened


def seconds_in_browser(browser: Browser, state: str) -> float:
    """Return the processor time of a new page's main thread until it has painted the lab."""
    with browser.new_page(reduced_motion="reduce") as page:
        page.set_content(PAGE)
        tools = page.context.new_cdp_session(page)
        tools.send("Performance.enable", {"timeDomain": "threadTicks"})
        page.evaluate(IN_BROWSER, [state, LIGHT])
        metrics = {metric["name"]: metric["value"] for metric in tools.send("Performance.getMetrics")["metrics"]}
        return float(metrics["TaskDuration"])


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("other", type=Path, help="the other checkout")
    parser.add_argument("--requests", type=int, default=1000)
    parser.add_argument("--runs", nargs="+", choices=RUNS, default=RUNS)
    options = parser.parse_args()
    chromium = find_chromium()
    if chromium is None:
        raise SystemExit(HOW_TO_GET_ONE)
    print(f"{'':16}{'steps':>8}{'Python':>8}{'browser':>8}{'both':>8}")
    with (
        sync_playwright() as playwright,
        playwright.chromium.launch(executable_path=chromium, args=ARGUMENTS) as browser,
    ):
        for run in options.runs:
            for name, checkout in (("other", options.other.resolve()), ("this", HERE)):
                opened = open_in_python(checkout, run, options.requests)
                python_s, browser_s = opened["seconds"], seconds_in_browser(browser, opened["state"])
                times = f"{python_s:8.2f}{browser_s:8.2f}{python_s + browser_s:8.2f}"
                print(f"{run:8}{name:8}{opened['steps']:8}{times}", flush=True)


if __name__ == "__main__":
    main()
