"""A slider for the range of election timeouts, with twenty real runs at each of its positions.

The runs take too long to compute while a reader waits, so `timeouts.json` stores them. If the engine's runs change,
`python -m raft_lab.earlier.timeouts` writes that file again.
"""

import json
from pathlib import Path

from raft_lab import Cluster, Shop, Timing
from raft_lab.course.sweeps import until_led
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture

MIN_TIMEOUT_MS = 150
MAX_TIMEOUTS_MS = (*range(150, 157), 158, 160, 162, 165, 170, 175, 180, 200, 225, 250, 300, 400, 600, 1000, 2000)
"""The positions of the slider. They are closest together where a millisecond matters most."""
SEEDS = range(1, 21)
_OPENS_AT_MS = 160
_STORED_RUNS = Path(__file__).with_suffix(".json")


def new_cluster(longest_ms: int, seed: int) -> Cluster:
    """Return five new servers whose election timeouts are between 150 ms and `longest_ms`."""
    return Cluster(5, seed=seed, server=Shop, timing=Timing(election_timeout_ms=(MIN_TIMEOUT_MS, longest_ms)))


def record(longest_ms: int, seed: int) -> Json:
    """Run a cluster until it has a leader, for at most two seconds. Return a `Run` of `timeouts/timeout_runs.js`."""
    cluster = new_cluster(longest_ms, seed)
    led_ms = until_led(cluster)
    term_starts_us: dict[int, int] = {}
    for step in cluster.history:
        highest_term = max(state.current_term for state in step.world.servers.values())
        term_starts_us.setdefault(highest_term, step.schedule.now_us)
    return {
        "seed": seed,
        "leader": cluster.leader,
        "led_ms": None if led_ms is None else round(led_ms, 1),
        "terms_ms": [_in_ms(start_us) for term, start_us in term_starts_us.items() if term > 0],
        "votes": [_first_vote(new_cluster(longest_ms, seed), name) for name in cluster.servers],
    }


def _first_vote(cluster: Cluster, name: str) -> tuple[str, float, str | None, float]:
    """Return a server's name, when its first timer is due, whom it votes for in term 1, and when."""
    due_us = cluster.schedule.timers[name, "election"].due_us
    cluster.run_until(lambda: cluster[name].voted_for is not None)
    return name, _in_ms(due_us), cluster[name].voted_for, _in_ms(cluster.schedule.now_us)


def _in_ms(time_us: int) -> float:
    return round(time_us / 1000, 1)


def stored_runs() -> list[Json]:
    """Return the stored runs: what `record` returned for each, and its `longest_ms`."""
    runs: list[Json] = json.loads(_STORED_RUNS.read_text(encoding="utf-8"))
    return runs


def _store_runs() -> None:
    runs = ({"longest_ms": longest_ms, **record(longest_ms, seed)} for longest_ms in MAX_TIMEOUTS_MS for seed in SEEDS)
    lines = (json.dumps(run, separators=(",", ":")) for run in runs)
    _STORED_RUNS.write_text("[\n" + ",\n".join(lines) + "\n]\n", encoding="utf-8")


def timeout_slider() -> Picture:
    """Return the slider and its charts. It works without a kernel, and records nothing."""
    runs = stored_runs()
    lines = ["How many runs elected a leader within two seconds, by range of election timeouts:"]
    for longest_ms in (150, 155, 160, 200, 300):
        leaders = [run["leader"] for run in runs if run["longest_ms"] == longest_ms]
        lines.append(f"{MIN_TIMEOUT_MS} to {longest_ms} ms: {sum(map(bool, leaders))} of {len(leaders)}")
    return Picture("pictures/timeouts/timeouts.js", {"runs": runs, "opens_at_ms": _OPENS_AT_MS}, "\n".join(lines))


if __name__ == "__main__":
    _store_runs()
