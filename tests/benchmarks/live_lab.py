"""What a lab in the browser costs the clients of a served cluster, measured with `etcdctl check perf --load=s`.

    cd tests && python -m benchmarks.live_lab [SECONDS]

Needs Chromium and etcdctl. Prints the writes in that time, the kernel's memory, and how long the kernel took to answer.
"""

from __future__ import annotations

import subprocess
import sys
import tempfile
import time
from pathlib import Path

from playwright.sync_api import Page, sync_playwright

from browser.chromium import ARGUMENTS, find_chromium
from browser.jupyter import Jupyter, running_jupyter
from browser.notebook import Notebook, write_notebook

SERVE = """
from raft_lab import Cluster
from raft_lab.tools import serve
from raft_lab.kv import KVServer
cluster = Cluster(3, server=KVServer, seed=1)
serving = serve.etcd(cluster)
endpoints = serving.__enter__()
"""
MEMORY = "print(next(line for line in open('/proc/self/status') if line.startswith('VmRSS')).split()[1])"


def measure(page: Page, jupyter: Jupyter, name: str, lab: str, seconds: int) -> int:
    """Run the load in a new notebook, and return the number of writes."""
    notebook = Notebook(page, jupyter, write_notebook(jupyter.root / f"{name}.ipynb", SERVE, lab))
    notebook.run_all()
    address = notebook.kernel("print(endpoints)").split("--endpoints=")[-1].split()[0]
    before = int(notebook.kernel(MEMORY))
    load = ["timeout", str(seconds), "etcdctl", f"--endpoints={address}", "check", "perf", "--load=s"]
    with subprocess.Popen(load, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as running:
        longest = 0.0
        while running.poll() is None:
            asked = time.monotonic()
            notebook.kernel("print(1)")
            longest = max(longest, time.monotonic() - asked)
            time.sleep(1)
    writes = int(notebook.kernel("print(max(s.machine.data.revision for s in cluster.world.servers.values()))"))
    after = int(notebook.kernel(MEMORY))
    time.sleep(30)
    later = int(notebook.kernel(MEMORY))
    print(
        f"{name:12} {writes:6,} writes in {seconds} s; kernel answers within {longest:.1f} s; "
        f"memory {before >> 10} MB, {after >> 10} MB after the load, {later >> 10} MB 30 s later",
        flush=True,
    )
    jupyter.stop_kernels()
    return writes


def main(seconds: int = 20) -> None:
    """Measure in turn: without a lab, with one, without, with."""
    counts: dict[str, list[int]] = {"without lab": [], "with lab": []}
    with (
        tempfile.TemporaryDirectory() as home,
        running_jupyter(Path(home) / "jupyter") as jupyter,
        sync_playwright() as playwright,
    ):
        browser = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS)
        for _ in range(2):
            for name, lab in (("without lab", "0"), ("with lab", "cluster.lab()")):
                page = browser.new_page(viewport={"width": 1280, "height": 800})
                counts[name].append(measure(page, jupyter, name, lab, seconds))
                page.close()
        browser.close()
    print(f"with a lab: {sum(counts['with lab']) / sum(counts['without lab']):.0%} of the writes")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
