"""Long runs: how many steps they will take, why they are refused, and their progress bar."""

import itertools
from collections.abc import Iterable, Iterator

from raft_lab.base.cell_progress import hide_progress
from raft_lab.base.errors import with_python
from raft_lab.sim.tape import Step

MAX_STEPS = 500_000
"""The default of `Cluster.step_limit`. An idle cluster needs about 1 GB of memory for that many steps."""

MAX_STEPS_WITHOUT_BAR = 20_000
"""These take a few seconds. We count steps instead of seconds, so that a busy machine prints the same as any other."""


def expected_steps(now: Step, duration_us: int) -> int:
    """Estimate the steps that heartbeats or elections cause in some time. If in doubt, return too few."""
    world, timing = now.world, now.schedule.timing
    with_timer = {server for server, kind in now.schedule.timers if kind in ("election", "heartbeat")}
    running = with_timer - world.paused
    if not running:
        return 0
    voters = min((world.servers[server].configuration.voters for server in sorted(running)), key=len)
    active = len(running & voters)
    round_steps = len(voters - world.paused)  # a timer runs out, and each message arrives or is dropped
    if not any(world.servers[server].is_leader for server in running):  # nothing happens until a timer runs out
        quiet_us = max(timing.lasts(server, max(timing.election_timeout_us)) for server in running)
        duration_us = max(duration_us - quiet_us, 0)

    def rounds(interval_us: int) -> int:
        slowest_us = max(timing.lasts(server, interval_us) for server in running)
        return duration_us // max(slowest_us, 1)

    heartbeats = rounds(timing.heartbeat_us)
    if 2 * active > len(voters) and not world.cuts and not timing.loss:
        replies = active - 1
        return heartbeats * (round_steps + replies)
    elections = active * rounds(sum(timing.election_timeout_us) // 2)
    return min(heartbeats, elections) * round_steps


def why_too_long(kept: int, expected: int, limit: float) -> str:
    """Explain that a cluster with `kept` steps has no room for the `expected` ones, and how to raise its `limit`."""
    needed = kept + expected
    if kept >= limit:
        problem = f"this run has reached its limit of {limit:,.0f} steps"
    else:
        problem = f"this run would have about {needed:,} steps, but its limit is {limit:,.0f}"
    enough = round(2 * needed, 1 - len(str(needed)))
    return with_python(
        f"{problem}. A cluster keeps every step in memory, and each takes 2 kB or more.",
        f" Make a shorter run, or raise the limit: cluster.step_limit = {enough:_}",
    )


def with_progress[T](steps: Iterable[T], total: int | None = None) -> Iterator[T]:
    """Yield the items of a loop that takes one step for each. If it goes on for long, show a bar up to `total`."""
    remaining = iter(steps)
    for done, step in enumerate(remaining):
        if done == MAX_STEPS_WITHOUT_BAR:
            from tqdm.auto import tqdm

            hide_progress()
            tqdm.monitor_interval = 0  # it would need a thread, which a browser tab does not have
            with tqdm(initial=done, total=total, unit="step", leave=False) as bar:
                for later_step in itertools.chain([step], remaining):
                    yield later_step
                    bar.update()
            return
        yield step
