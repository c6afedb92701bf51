"""How the check of a history grows, with and without timeouts: python -m benchmarks.long_histories [SEED] [PORCUPINE].

Five clients read and write distinct values. A stale read, if any, comes last. Times are the processor's, the best of
three, without reading the input. PORCUPINE is a checkout of Porcupine; with it and Go, that checks each history, too.
"""

import json
import shutil
import subprocess
import sys
import tempfile
import time
import tracemalloc
from itertools import product
from pathlib import Path

from histories.concurrent_clients import STORE, run_clients
from raft_lab import History, Operation, check_linearizable

SIZES = (1_000, 10_000)
MAX_GROWTH = 15


def ask(rng, client, number, moment):
    return (
        Operation(client, "get", "x", None, moment)
        if rng.random() < 0.5
        else Operation(client, "put", "x", number, moment)
    )


def history_of(size, seed, timeouts, is_stale):
    operations = run_clients(seed, STORE, ask, clients=5, operations=size, unanswered=timeouts).operations
    first_value = next(one.result for one in operations if one.result is not None)
    stale = Operation("late", "get", "x", called=10 * size, returned=10 * size + 1, result=first_value)
    return History([*operations, stale] if is_stale else operations)


def cost_of(history, expected):
    """Return the seconds and the megabytes of the check."""
    times = []
    for _ in range(3):
        began = time.process_time()
        assert check_linearizable(history).linearizable is expected
        times.append(time.process_time() - began)
    tracemalloc.start()
    check_linearizable(history)
    _, peak = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    return min(times), peak / 1e6


def built_peer(checkout, folder):
    shutil.copytree(checkout, folder, dirs_exist_ok=True)
    (folder / "peer").mkdir()
    shutil.copy(Path(__file__).with_name("peer.go"), folder / "peer")
    subprocess.run(["go", "build", "-o", "peer/peer", "./peer"], cwd=folder, check=True)
    return folder / "peer" / "peer"


def answer_of(peer, history):
    def value(one):
        found = one.argument if one.kind == "put" else one.result
        return -1 if found is None else found

    known = [one for one in history.operations if one.kind == "put" or not one.unknown]
    rows = [[int(one.kind == "put"), value(one), one.called, 10**12 if one.unknown else one.returned] for one in known]
    return subprocess.run([peer], input=json.dumps(rows), text=True, capture_output=True, check=True).stdout.strip()


def grows_in_step(seed, timeouts, is_stale, peer):
    print(f"{timeouts:.0%} timeouts, {'a' if is_stale else 'no'} stale read")
    costs = []
    for size in SIZES:
        history = history_of(size, seed, timeouts, is_stale)
        costs.append(cost_of(history, expected=not is_stale))
        beside = f"; Porcupine: {answer_of(peer, history)}" if peer else ""
        print(f"  {size:,} operations: {costs[-1][0]:.3f} s, {costs[-1][1]:.1f} MB{beside}", flush=True)
    slower, larger = (large / small for small, large in zip(*costs, strict=True))
    print(f"  {slower:.1f} times the time, {larger:.1f} times the memory")
    return max(slower, larger) <= MAX_GROWTH


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        porcupine = built_peer(sys.argv[2], Path(scratch)) if sys.argv[2:] else None
        cases = product((0, 0.02), (False, True))
        verdicts = [grows_in_step(sys.argv[1] if sys.argv[1:] else 0, *case, porcupine) for case in cases]
    raise SystemExit(not all(verdicts))
