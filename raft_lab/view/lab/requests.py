"""Turn requests from the browser into actions on the cluster. A browser can send anything, so check their types."""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import fields
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.raft import Candidate, Message, Server
from raft_lab.raft.switching import turned
from raft_lab.sim import ActionRefused, Cluster, Step, UnknownName, actions
from raft_lab.sim.saved.values import decode
from raft_lab.sim.stuck import why_stuck, why_waiting
from raft_lab.view.lab.marks import EVENTS, marks

_BY_VERB = {kind.verb: kind for kind in actions.ACTIONS}
ON_SERVER = [kind for kind in actions.ACTIONS if issubclass(kind, actions.OnServer) and len(fields(kind)) == 1]
"""The actions that need only the name of a server."""


def action(step: Step, verb: str, args: list[Any]) -> actions.Action:
    """Return the action that a click asks for. Refuse one that does not exist at this step."""
    given = args
    match verb, args:
        case "read", [server, how]:
            given = [server, f"r{len(step.path())}", how]
        case "delay" | "set_latency", [*about, int(ms)]:
            given = [*about, ms * 1000]
        case "partition", _:
            given = [args]
        case "switch", [str(rule), bool(on)]:
            behaviour = step.world.behaviour
            if isinstance(behaviour, type) and issubclass(behaviour, Server):
                return actions.Swap(turned(behaviour, rule, on))
    with suppress(KeyError, TypeError, ValueError):
        kind: Any = _BY_VERB[verb]
        of_kind = fields(kind)[: len(given)]  # those after them have defaults
        made: actions.Action = kind(*(_value(step, one, field.type) for one, field in zip(given, of_kind, strict=True)))
        return made
    raise ActionRefused(f"there is no action {verb!r} with {args!r}"[:200])


def _value(step: Step, given: Any, kind: Any) -> Any:
    """Return a value of this type. The browser names messages by the numbers of their copies."""
    if kind is not Message:
        return decode(given, kind)
    for flight in step.schedule.flights:
        if f"m{flight.serial}" == given:
            return flight.message
    raise UnknownName("this message is no longer in flight")


MOST_STEPS = 2000  # how many steps "run until" looks ahead
MOST_TIMEOUTS = 10  # and how many of the longest election timeouts; for five servers, this takes about 0.1 seconds


def run_until(cluster: Cluster, what: str) -> None:
    """Run the cluster for at least one step, until a goal is reached.

    Refuse a goal that will not be reached soon. The cluster then stays at its step, unless clients moved it on.
    """
    if what not in _UNTIL:
        raise ActionRefused(f"a cluster can run until one of {', '.join(_UNTIL)}, not until {what!r}"[:200])
    name, is_so = _UNTIL[what]
    running = (state for state in cluster.world.servers.values() if not cluster.world.standstill(state.id))
    if what == "event" and any(isinstance(s.role, Candidate) for s in running) and (why := why_stuck(cluster.now)):
        raise ActionRefused(f"Nothing will be decided until you change something. {why}")
    is_alone = cluster.driver is None and (cluster.clients is None or cluster.clients.next() is None)
    ahead = Cluster.resume(cluster.world, cluster.schedule) if is_alone else cluster
    errors = (RaftLabError,) if is_alone else ()  # if a step ahead fails, `cluster.step` will say why
    begun_us, passed_us = cluster.schedule.now_us, 0
    for count in range(1, MOST_STEPS + 1):
        if passed_us > MOST_TIMEOUTS * cluster.schedule.timing.election_timeout_us[1]:
            break
        with suppress(*errors):
            ahead.step()
            passed_us = ahead.schedule.now_us - begun_us
            if not is_so(ahead):
                continue
        if is_alone:
            cluster.step(count)
        return
    text = f"Unless you change something, there is no {name} in the next {passed_us // 100_000 / 10:g} s."
    is_about_progress = what in ("event", "commit") or (what == "leader" and not cluster.leader)
    why = why_stuck(ahead.now) or (why_waiting(ahead.now, ahead[ahead.leader]) if ahead.leader else "")
    raise ActionRefused(f"{text} {why}".strip() if is_about_progress else text)


def _has(*wanted: str) -> Callable[[Cluster], bool]:
    """Return a test for whether the current step has one of these marks."""
    return lambda cluster: not set(wanted).isdisjoint(marks(cluster.now))


def _logs_are_equal(cluster: Cluster) -> bool:
    logs = [state.log for name, state in cluster.world.servers.items() if not cluster.world.standstill(name)]
    ends = {(log.last_index, log.last_term) for log in logs}
    return len(ends) == 1 and all(log.same_prefix(logs[0], log.last_index) for log in logs)


_UNTIL: dict[str, tuple[str, Callable[[Cluster], bool]]] = {
    "leader": ("new leader", _has("leader")),
    "commit": ("newly committed entry", _has("commit")),
    "equal": ("moment at which all running servers have the same log", _logs_are_equal),
    "violation": ("broken invariant", _has("violation")),
    "event": ("election, commit or crash", _has(*EVENTS)),
}
