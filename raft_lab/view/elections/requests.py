"""The actions that the browser can request for pods, and for the servers behind them."""

from contextlib import suppress
from typing import Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import names
from raft_lab.kube import Electors, lease_trial
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.guarded import NONE
from raft_lab.kube.pods.pod import RUNNING
from raft_lab.sim import ActionRefused
from raft_lab.view.elections.marks import is_write_attempt
from raft_lab.view.payload import Json

MAX_DURATION_S = 600  # the longest time that one click lets pass, in seconds
PATIENCE_S = 60  # how long a click waits for another leader, in the cluster's time
AFTER_TAKEOVER_S = 2  # how long "Next leader" lets the new leader work, so that its bar can be seen
_USUAL_SETTINGS = {"lease_duration": 15, "renew_deadline": 10, "retry_period": 2, "clock": 1, "pause": 30}


def perform(electors: Electors, request: object) -> str:
    """Perform a click, and return the line of Python that does the same.

    If the picture shows an earlier time, the request contains it as "at", and a new branch begins there.

    Raises:
        ActionRefused: if there is no such click, or it is impossible now.
    """
    match request:
        case {"at": int(at_us), **click}:
            return _perform_at(electors, at_us, click)
        case {"do": "undo"}:
            electors.undo()
            return "electors.undo()"
        case {"do": "visit", "step": int(step)}:
            electors.cluster.goto(step)
            return f"electors.cluster.goto({step})"
        case {"do": _} if not electors.has_begun:  # unlike the cases above, all other clicks need the pods
            raise ActionRefused("these pods do not exist at this step of the cluster")
    before = electors.cluster.now
    _act(electors, request)
    return electors.code(since=before)


def _perform_at(electors: Electors, at_us: int, click: object) -> str:
    """Go back to an earlier time, and perform a click there. If it is refused, return to the present."""
    present = electors.cluster.now
    electors.goto(at_us / SECOND)
    try:
        if at_us > electors.now_us:  # no step happened at exactly this time
            electors.run((at_us - electors.now_us) / SECOND)
        return perform(electors, click)
    except RaftLabError:
        electors.cluster.goto(present)
        raise


def _act(electors: Electors, request: object) -> None:
    """Let time pass, or do something to a pod or to the servers."""
    driver = electors.cluster.driver
    match request:
        case {"do": "run", "seconds": int(seconds) | float(seconds)} if 0 < seconds <= MAX_DURATION_S:
            electors.run(seconds)
        case {"do": "until_leader"}:
            _run_until_new_leader(electors)
        case {"do": "next_request"}:
            _run_until_next_write(electors)
        case {"do": "pause", "pod": str(pod), "seconds": int(seconds) | float(seconds)} if (
            0 < seconds <= MAX_DURATION_S
        ):
            electors.pause(pod, seconds)
        case {"do": "pause", "seconds": int(seconds) | float(seconds)}:
            raise ActionRefused(f"a pause cannot last {seconds:g} s: enter a number above 0 and up to {MAX_DURATION_S}")
        case {"do": ("resume" | "crash" | "restart" | "cut" | "mend") as verb, "pod": str(pod)}:
            getattr(electors, verb)(pod)
        case {"do": "clock", "pod": str(pod), "speed": int(speed) | float(speed)} if 0.01 <= speed <= 100:
            electors.set_clock(pod, speed=speed)
        case {"do": "crash_server"}:
            _crash_leading_server(electors)
        case {"do": "restart_servers"}:
            for server in sorted(electors.cluster.world.crashed):
                electors.cluster.restart(server)
        case {"do": "live", "paused": True} if driver is not None:
            driver.pause()
        case {"do": "live", "paused": False} if driver is not None:
            driver.resume()
        case _:
            raise ActionRefused(f"this picture cannot do that: {request!r}"[:300])


def _crash_leading_server(electors: Electors) -> None:
    leader = electors.cluster._leader_to_ask
    if leader is None:
        raise ActionRefused("there is no leader to crash, because none of the servers leads at the moment")
    electors.cluster.crash(leader)


def _run_until_new_leader(electors: Electors) -> None:
    """Let time pass until another pod has led for a moment. If none leads, go back, and say what to change."""
    start = electors.cluster.now
    old_leader = electors.leader
    try:
        electors.run_until(lambda _: electors.leader not in (None, old_leader), PATIENCE_S)
    except ActionRefused:
        why = _why_no_new_leader(electors)
        if electors.cluster.driver is None:  # a live cluster cannot go back
            electors.cluster.goto(start)
        raise ActionRefused(f"{PATIENCE_S} s later, {why}") from None
    electors.run(AFTER_TAKEOVER_S)


def _why_no_new_leader(electors: Electors) -> str:
    if electors.leader is not None:
        return f"{electors.leader} still leads. Crash, pause or cut off {electors.leader} first."
    crashed = sorted(electors.cluster.world.crashed)
    if 2 * len(crashed) >= len(electors.cluster.servers):
        if len(crashed) == 1:
            return f"nobody leads, because {crashed[0]} has crashed. Restart it."
        return f"nobody leads, because {names(crashed)} have crashed. Restart them."
    return "nobody leads. Restart, resume or mend a pod."


def _run_until_next_write(electors: Electors) -> None:
    """Run until a pod's next attempt to write the record has succeeded or failed, but at most for `PATIENCE_S`."""
    if all(pod.state != RUNNING for pod in electors.pods.values()):
        raise ActionRefused("no pod is running, so there are no requests. Restart a pod")
    earlier_calls = len(electors.network.calls)

    def has_ended(_: Electors) -> bool:
        write = next(filter(is_write_attempt, electors.network.calls[earlier_calls:]), None)
        if write is None:
            return False
        return write.received_us is not None or write.given_up or bool(write.stuck_way)

    with suppress(ActionRefused):
        electors.run_until(has_ended, PATIENCE_S)


class SettingsTrial(NamedTuple):
    """A run with the user's own lease settings.

    Attributes:
        electors: the pods after the run.
        result: what happened, in words.
        code: the lines of Python that repeat the run.
    """

    electors: Electors
    result: str
    code: str


def try_settings(request: Json, fencing: str) -> SettingsTrial:
    """Run new pods with the lease settings in a request, and this fencing. Refuse settings that are not numbers."""
    settings: dict[str, Any] = {name: request.get(name) for name in _USUAL_SETTINGS}
    for name, value in settings.items():
        if not isinstance(value, int | float) or isinstance(value, bool):
            raise ActionRefused(f"{name.replace('_', ' ')} must be a number, such as {_USUAL_SETTINGS[name]}")
    try:
        electors = lease_trial(**settings, fencing=fencing)
    except ValueError as error:  # a picture would show the name of this class
        raise ActionRefused(str(error)) from None
    arguments = ", ".join(f"{name}={value:g}" for name, value in settings.items())
    if fencing != NONE:
        arguments += f', fencing="{fencing}"'
    code = f"from raft_lab.kube import lease_trial\nelectors = lease_trial({arguments})"
    return SettingsTrial(electors, _trial_result(electors, was_paused=settings["pause"] != 0), code)


def _trial_result(electors: Electors, *, was_paused: bool) -> str:
    pause = "The leader was paused just before it renewed its lease." if was_paused else "No pod was paused."
    longest_us = max((overlap.end_us - overlap.begin_us for overlap in electors.overlaps()), default=0)
    if not longest_us:
        return f"{pause} Two pods never worked at the same time."
    return f"{pause} Two pods worked at the same time for {longest_us / SECOND:.1f} s."
