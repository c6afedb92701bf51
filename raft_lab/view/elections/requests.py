"""The actions that the browser can request for pods, and for the servers behind them."""

from contextlib import suppress
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.kube import Electors, lease_trial
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.pod import RUNNING
from raft_lab.sim import ActionRefused
from raft_lab.view.elections.marks import is_attempt

LONGEST_S = 600  # the longest time that one click lets pass, in seconds
PATIENCE_S = 60  # how long a click waits for another leader, in the cluster's time
_USUAL = {"lease_duration": 15, "renew_deadline": 10, "retry_period": 2, "clock": 1, "pause": 30}


def perform(electors: Electors, request: Any) -> str:
    """Perform a click, and return the line of Python that does the same.

    If the picture shows an earlier time, the request contains it as `at`, and a new branch begins there.
    """
    before = electors.cluster.now
    match request:
        case {"at": int(us), **wish}:
            electors.goto(us / SECOND)
            try:
                if us > electors.now_us:  # no step happened at exactly this time
                    electors.run((us - electors.now_us) / SECOND)
                return perform(electors, wish)
            except RaftLabError:
                electors.cluster.goto(before)
                raise
        case {"do": "undo"}:
            electors.undo()
            return "electors.undo()"
        case {"do": "visit", "step": int(step)}:
            electors.cluster.goto(step)
            return f"electors.cluster.goto({step})"
        case {"do": _} if not electors.has_begun:
            raise ActionRefused("these pods do not exist at this step of the cluster")
        case {"do": "run", "seconds": int(seconds) | float(seconds)} if 0 < seconds <= LONGEST_S:
            electors.run(seconds)
        case {"do": "until_leader"}:
            _until_leader(electors)
        case {"do": "next_request"}:
            _next_request(electors)
        case {"do": "pause", "pod": str(pod), "seconds": int(seconds) | float(seconds)} if 0 < seconds <= LONGEST_S:
            electors.pause(pod, seconds)
        case {"do": "pause", "seconds": int(seconds) | float(seconds)}:
            raise ActionRefused(f"a pause cannot last {seconds:g} s: enter a number above 0 and up to {LONGEST_S}")
        case {"do": ("resume" | "crash" | "restart" | "cut" | "mend") as verb, "pod": str(pod)}:
            getattr(electors, verb)(pod)
        case {"do": "clock", "pod": str(pod), "speed": int(speed) | float(speed)} if 0.01 <= speed <= 100:
            electors.set_clock(pod, speed=speed)
        case {"do": "crash_server"}:
            if (leader := electors.cluster.leader) is None:
                raise ActionRefused("there is no leader to crash, because none of the servers leads at the moment")
            electors.cluster.crash(leader)
        case {"do": "restart_servers"}:
            for server in sorted(electors.cluster.world.crashed):
                electors.cluster.restart(server)
        case {"do": "live", "paused": bool(paused)} if electors.cluster.driver is not None:
            driver = electors.cluster.driver
            driver.pause() if paused else driver.resume()
        case _:
            raise ActionRefused(f"this picture cannot do that: {request!r}"[:300])
    return electors.code(since=before)


def trial(request: dict[str, Any]) -> tuple[Electors, str, str]:
    """Try the user's own lease settings. Return the run, its result in words, and the code that repeats it."""
    values: dict[str, Any] = {name: request.get(name) for name in _USUAL}
    for name, value in values.items():
        if not isinstance(value, int | float) or isinstance(value, bool):
            raise ActionRefused(f"{name.replace('_', ' ')} must be a number, such as {_USUAL[name]}")
    electors = lease_trial(**values)
    longest = max((overlap.end_us - overlap.begin_us for overlap in electors.overlaps()), default=0)
    when = "The leader was paused just before it renewed its lease." if values["pause"] else "No pod was paused."
    overlap = f"worked at the same time for {longest / SECOND:.1f} s" if longest else "never worked at the same time"
    settings = ", ".join(f"{name}={value:g}" for name, value in values.items())
    code = f"from raft_lab.kube import lease_trial\nelectors = lease_trial({settings})"
    return electors, f"{when} Two pods {overlap}.", code


def _until_leader(electors: Electors) -> None:
    """Let time pass until another pod leads. If none does, go back, and say what to change."""
    cluster, start, before = electors.cluster, electors.cluster.now, electors.leader
    with suppress(ActionRefused):
        return electors.run_until(lambda e: e.leader not in (None, before), PATIENCE_S)
    leader, down = electors.leader, sorted(cluster.world.crashed)
    if cluster.driver is None:
        cluster.goto(start)
    why = f"{leader} still leads. Crash, pause or cut off {leader} first."
    if leader is None:
        why = "nobody leads. Restart, resume or mend a pod."
        if 2 * len(down) >= len(cluster.servers):
            why = f"nobody leads, because {' and '.join(down)} have crashed. Restart them."
    raise ActionRefused(f"{PATIENCE_S} s later, {why}")


def _next_request(electors: Electors) -> None:
    """Run until a pod's next attempt to write the record has succeeded or failed."""
    seen = len(electors.network.calls)

    def ended(_: Electors) -> bool:
        first = next(filter(is_attempt, electors.network.calls[seen:]), None)
        return first is not None and (first.received_us is not None or first.given_up or first.stuck_way != "")

    if all(pod.state != RUNNING for pod in electors.pods.values()):
        raise ActionRefused("no pod is running, so there are no requests. Restart a pod")
    with suppress(ActionRefused):
        electors.run_until(ended, PATIENCE_S)
