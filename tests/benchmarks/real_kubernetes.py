"""Real Kubernetes on our page for half an hour, with a crash and a restart of Raft's leader each minute.

    python -m benchmarks.real_kubernetes [--minutes 30] [--engine]

kubectl creates a ConfigMap every two seconds. The command fails if a confirmed one is missing at the end, if Raft has
broken a promise, or if Python and all its processes have ever had 1 GB in memory together.
"""

import argparse
import itertools
import time

import psutil

from raft_lab import as_server
from raft_lab.kv import KVServer
from raft_lab.one_page import Raft
from raft_lab.tools import serve

DOWN_S = 10
MAX_MB = 1000


def megabytes():
    total = 0
    for process in (psutil.Process(), *psutil.Process().children(recursive=True)):
        try:
            total += process.memory_info().rss
        except psutil.NoSuchProcess:
            continue
    return total / 1e6


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--minutes", type=int, default=30)
    parser.add_argument("--engine", action="store_true", help="run it on the engine, to compare")
    options = parser.parse_args()
    begun = time.monotonic()
    panel = serve.real_kubernetes(KVServer if options.engine else as_server(Raft, KVServer))
    if panel is None:
        return 1
    print(f"It started in {time.monotonic() - begun:.0f} s.")
    cluster, control_plane = panel.cluster, panel._plane
    numbers, confirmed, peak_mb = itertools.count(), set(), 0

    def write_for(seconds):
        nonlocal peak_mb
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            name = f"seat-{next(numbers)}"
            if control_plane.kubectl(f"create configmap {name}").succeeded:
                confirmed.add(f"configmap/{name}")
            peak_mb = max(peak_mb, megabytes())
            time.sleep(2)

    for minute in range(1, options.minutes + 1):
        used_s = time.process_time()
        leader = cluster.leader
        cluster.crash(leader)
        write_for(DOWN_S)
        cluster.restart(leader)
        write_for(60 - DOWN_S)
        print(
            f"minute {minute}: {cluster[leader].log.last_index} entries, {megabytes():.0f} MB, "
            f"{time.process_time() - used_s:.0f} s of Python, leading: {control_plane.leading_schedulers()}",
            flush=True,
        )

    lost = confirmed - set(control_plane.kubectl("get configmaps -o name").text.split())
    violation = control_plane.violation()
    panel.close()
    print(
        f"{next(numbers)} writes, {len(confirmed)} confirmed, {len(lost)} lost. At most {peak_mb:.0f} MB. {violation}"
    )
    return bool(lost or violation) or peak_mb >= MAX_MB


if __name__ == "__main__":
    raise SystemExit(main())
