"""The ending of real Kubernetes on five right pages, with and without their comparison of logs.

    python -m benchmarks.sold_twice [--runs 20] [--page beginner]
    python -m benchmarks.sold_twice --outage 15 --page figure-2

A right page plays four runs on each Kubernetes, with "Play again". The page without the comparison plays once.
With `--outage`, a follower is down for that many minutes, and then the leader crashes, too. A reader who presses what
the panel offers must get Kubernetes back. The command fails at a wrong ending, or if all processes take 1 GB.
"""

import argparse
import re
import time
from contextlib import closing

from benchmarks.real_kubernetes import MAX_MB, megabytes
from course.pages import FINISHED, page_of
from raft_lab import as_server
from raft_lab.kv import KVServer
from raft_lab.tools import serve
from serve.story_player import next_offer, play_story, send, tickets

COMPARISON_OF_LOGS = re.compile(r"(\(m\.last_log_term, m\.last_log_index\)|m\.freshness|args\.last_log_term) >.*\)")
RUNS_PER_START = 4  # each power cut makes the servers apply their whole logs again, so later runs take longer
WITHOUT_MAJORITY_S = 30  # by then, the leading scheduler has exited


def started(source):
    return closing(serve.real_kubernetes(as_server(page_of(source), KVServer)))


def refuses_cleo(seen):
    _, cleo = seen["frame"]["cards"]
    return tickets(seen) == ["Ben"] and cleo["is_refused"] and not (seen["error"] or seen["violation"])


def both_endings(name, runs):
    """Print how a page's runs end, and return whether all of them end as they should."""
    refusals, peak_mb = 0, 0
    for done in range(0, runs, RUNS_PER_START):
        with started(FINISHED[name]) as panel:
            for _ in range(min(RUNS_PER_START, runs - done)):
                if not refuses_cleo(seen := play_story(panel)):
                    break
                refusals += 1
                peak_mb = max(peak_mb, megabytes())
                send(panel, **seen["move"]["request"])
    print(f"{name}: Cleo is refused in {refusals} of {runs} runs, in at most {peak_mb:.0f} MB.", flush=True)

    with started(COMPARISON_OF_LOGS.sub("True", FINISHED[name])) as panel:
        seen = play_story(panel)
    print(f"Without the comparison: {seen['error'] or seen['frame']['headline']}", flush=True)
    shows_the_mistake = tickets(seen) == ["Ben", "Cleo"] or re.search(r"line \d+", seen["error"])
    return refusals == runs and peak_mb < MAX_MB and bool(shows_the_mistake)


def long_outage(name, minutes):
    """Print how soon the panel's advice brings Kubernetes back, and return whether the seat is still Ben's."""
    with started(FINISHED[name]) as panel:
        play_story(panel)
        cluster = panel.cluster
        send(panel, do="crash", name=min(set(cluster.servers) - {cluster.leader}))
        time.sleep(60 * minutes)
        send(panel, do="crash", name=cluster.leader)
        time.sleep(WITHOUT_MAJORITY_S)

        begun_s = time.monotonic()
        send(panel, **next_offer(panel)["move"]["request"])
        next_offer(panel)
        answer = panel._plane.kubectl("create configmap back")
        print(f"{name}: after {time.monotonic() - begun_s:.0f} s, kubectl says: {answer.text}", flush=True)
        seen = play_story(panel)
        used_mb = megabytes()
        print(f"After {time.monotonic() - begun_s:.0f} s, no advice is left. All processes take {used_mb:.0f} MB.")
        return answer.succeeded and refuses_cleo(seen) and used_mb < MAX_MB


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--runs", type=int, default=20)
    parser.add_argument("--outage", type=int, metavar="MINUTES")
    parser.add_argument("--page", choices=FINISHED)
    options = parser.parse_args()
    names = [options.page] if options.page else FINISHED
    if options.outage:
        results = [long_outage(name, options.outage) for name in names]
    else:
        results = [both_endings(name, options.runs) for name in names]
    return not all(results)


if __name__ == "__main__":
    raise SystemExit(main())
