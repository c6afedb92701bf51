"""Turn requests from the browser into actions on the cluster. A browser can send anything, so check their types."""

from collections.abc import Callable
from dataclasses import fields
from typing import Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.raft import Candidate, Message, Server
from raft_lab.raft.state import Rejected
from raft_lab.sim import ActionRefused, Cluster, Step, UnknownName, World, actions
from raft_lab.sim.actions.requests import unused_read_name
from raft_lab.sim.learners import caught_up_learners
from raft_lab.sim.narration.stuck import why_stuck, why_waiting
from raft_lab.sim.own_quorums import quorums_in
from raft_lab.sim.saved.values import decode
from raft_lab.sim.shop.arguments import check_customer, checked_seat
from raft_lab.sim.shop.orders import order_of
from raft_lab.sim.switches.switching import turned
from raft_lab.view.lab.encoding.marks import EVENTS, marks
from raft_lab.view.lab.encoding.messages import flight_id
from raft_lab.view.lab.encoding.servers import role_of
from raft_lab.view.lab.typed_commands import example_named, takes_no_text

MAX_STEPS = 2000  # how many steps "run until" looks ahead
MAX_TIMEOUTS = 10  # and how many of the longest election timeouts; for five servers, this takes about 0.1 seconds

_ACTION_BY_VERB: dict[str, type[actions.Action]] = {kind.verb: kind for kind in actions.ACTIONS}


# --- One action ---
def action(step: Step, verb: str, args: list[Any]) -> actions.Action:
    """Return the action that a click asks for.

    Args:
        step: the step that the browser showed when the user clicked.
        verb: the verb of the action, "switch" to turn a rule on or off, or "order" to send a customer to a server.
        args: the arguments, as the browser sent them.

    Raises:
        ActionRefused: if there is no such action at this step.
    """
    behaviour = step.world.behaviour
    match verb, args:
        case "switch", [str(rule), bool(on)] if isinstance(behaviour, type) and issubclass(behaviour, Server):
            return actions.Swap(turned(behaviour, rule, on))
        case "order", [str(customer), str(seat), str(server)]:
            return _order(step.world, customer.strip(), seat.strip(), server)
        case "propose", [str(server), str(text)] if takes_no_text(step.world):
            return actions.Propose(server, example_named(text, step.world))
    try:
        built = _build(_ACTION_BY_VERB[verb], _in_order_of_fields(step, verb, args), step)
    except (KeyError, TypeError, ValueError):
        raise ActionRefused(f"there is no action {verb!r} with {args!r}"[:200]) from None
    if isinstance(built, actions.Reconfigure) and isinstance(behaviour, type):
        _refuse_if_rejected(built, step.world)
    return built


def _refuse_if_rejected(change: actions.Reconfigure, world: World) -> None:
    """Refuse a change of members that the server would reject. As a step, it would cost an action in a puzzle."""
    if change.refusal(world):
        return  # the cluster says why
    reply = change.perform(world).reply
    if isinstance(reply, Rejected):
        raise ActionRefused(f"{change.server} refuses to change the members: {reply.reason}")


def _order(world: World, customer: str, seat: str, server: str) -> actions.Propose:
    """Return a customer's order for a seat. Without a server, it goes to the newest leader."""
    check_customer(customer)
    seat = checked_seat(seat, example="14")
    op = f"buy {seat} {customer}" if world.is_shop else f"set seat{seat} {customer}"
    if order_of(op) is None:  # only a shop has seats that are not numbers
        raise ActionRefused(f"a seat is a number such as 14, not {seat!r:.50}")
    return actions.Propose(server or _seller(world), op)


def _seller(world: World) -> str:
    running = [state for state in world.servers.values() if not world.standstill(state.id)]
    sellers = [state for state in running if role_of(state, world) in ("leader", "primary", "copy")]
    if not sellers:
        voters = "a majority" if quorums_in(world).are_majorities else "a quorum"
        raise ActionRefused(
            f"There is no leader to sell a ticket. Let the cluster run until {voters} has elected one, "
            "or click a server to order there."
        )
    return max(sellers, key=lambda state: state.current_term).id


def _in_order_of_fields(step: Step, verb: str, args: list[Any]) -> list[Any]:
    """Return one JSON value for each field of the action. For most actions, the browser already sends that."""
    match verb, args:
        case "read", [server, how]:
            return [server, _name_for_read(step), how]
        case "delay" | "set_latency", [*subject, int(ms)]:
            return [*subject, ms * 1000]  # the action takes microseconds
        case "partition", groups:
            return [groups]  # all groups together are one field
    return args


def _name_for_read(step: Step) -> str:
    """Return a name that no read of this branch has. A customer who has asked about a seat asks again."""
    diary = step.world.customers
    questions = [visit.order for visit in diary.all_visits() if visit.order.kind == "ask"]
    if questions:
        return next(diary.names_for(questions[-1]))
    return unused_read_name(step.world, len(step.path()))


def _build(kind: type[actions.Action], values: list[Any], step: Step) -> actions.Action:
    given_fields = fields(kind)[: len(values)]  # those after them have defaults
    return kind(*(_decode(value, field.type, step) for value, field in zip(values, given_fields, strict=True)))


def _decode(value: Any, field_type: Any, step: Step) -> Any:
    """Return a value of the field's type. The browser names a message by the id of its copy in flight."""
    if field_type is not Message:
        return decode(value, field_type)
    for flight in step.schedule.flights:
        if flight_id(flight) == value:
            return flight.message
    raise UnknownName("this message is no longer in flight")


# --- Run until ---
class _Goal(NamedTuple):
    """Something that "run until" can wait for."""

    noun: str  # completes the sentence "There is no …"
    is_reached: Callable[[Cluster], bool]


def _has_mark(*wanted: str) -> Callable[[Cluster], bool]:
    """Return a test for whether the current step has one of these marks."""
    return lambda cluster: any(mark in wanted for mark in marks(cluster.now))


def _logs_are_equal(cluster: Cluster) -> bool:
    logs = [state.log for name, state in cluster.world.servers.items() if not cluster.world.standstill(name)]
    ends = {(log.last_index, log.last_term) for log in logs}
    return len(ends) == 1 and all(log.same_prefix(logs[0], log.last_index) for log in logs)


def _is_event(cluster: Cluster) -> bool:
    """Return whether "Next event" stops here: at a mark, or where the last learner catches up."""
    step = cluster.now
    if _has_mark(*EVENTS)(cluster):
        return True
    if step.parent is None:
        return False
    before, after = step.parent.world, step.world
    return bool(caught_up_learners(after) - caught_up_learners(before)) and not _learners_on_their_way(after)


def _learners_on_their_way(world: World) -> set[str]:
    """Return the learners that have not caught up, but that a leader can reach."""
    leaders = [state for state in world.servers.values() if state.is_leader and state.id not in world.crashed]
    reachable = {
        learner
        for leader in leaders
        for learner in leader.configuration.learners
        if learner in world.servers and (leader.id, learner) not in world.cuts
    }
    return reachable - world.crashed - world.paused - caught_up_learners(world)


_GOALS = {
    "leader": _Goal("new leader", _has_mark("leader")),
    "commit": _Goal("newly committed entry", _has_mark("commit")),
    "equal": _Goal("moment at which all running servers have the same log", _logs_are_equal),
    "violation": _Goal("broken invariant", _has_mark("violation")),
    "event": _Goal("election, commit or crash", _is_event),
}


def run_until(cluster: Cluster, what: str) -> None:
    """Run the cluster for at least one step, until the goal with the name `what` is reached.

    Raises:
        ActionRefused: if the goal will not be reached soon. The cluster then stays at its step, unless it is live or
            has busy clients. Those cannot be copied, so the cluster itself had to run.
    """
    if what not in _GOALS:
        raise ActionRefused(f"a cluster can run until one of {', '.join(_GOALS)}, not until {what!r}"[:200])
    if what == "event":
        _refuse_hopeless_election(cluster)
    if _can_be_copied(cluster):
        _run_copy_first(cluster, what)
    else:
        _run_directly(cluster, what)


def _run_copy_first(cluster: Cluster, what: str) -> None:
    """Try to reach the goal on a copy first, so that a run that leads nowhere does not fill the user's tape."""
    begun_us = cluster.schedule.now_us
    copy = Cluster.resume(cluster.world, cluster.schedule)
    steps = _run_towards(_GOALS[what], copy, stop_at_error=True)
    if steps is None:
        raise ActionRefused(_why_not_reached(what, cluster, copy, passed_us=copy.schedule.now_us - begun_us))
    cluster.step(steps)  # if the last step failed on the copy, it fails here too, and says why


def _run_directly(cluster: Cluster, what: str) -> None:
    """Run the cluster itself towards the goal. It keeps the new steps even if it does not get there."""
    begun_us = cluster.schedule.now_us
    steps = _run_towards(_GOALS[what], cluster, stop_at_error=False)
    if steps is None:
        raise ActionRefused(_why_not_reached(what, cluster, cluster, passed_us=cluster.schedule.now_us - begun_us))


def _refuse_hopeless_election(cluster: Cluster) -> None:
    """Refuse to go from timeout to timeout if no candidate can win."""
    world = cluster.world
    running = (state for state in world.servers.values() if not world.standstill(state.id))
    if not any(isinstance(state.role, Candidate) for state in running):
        return
    if why := why_stuck(cluster.now):
        raise ActionRefused(f"Nothing will be decided until you change something. {why}")


def _can_be_copied(cluster: Cluster) -> bool:
    has_busy_clients = cluster.clients is not None and cluster.clients.next() is not None
    return cluster.driver is None and not has_busy_clients


def _run_towards(goal: _Goal, cluster: Cluster, *, stop_at_error: bool) -> int | None:
    """Step until the goal is reached, and return the number of steps. Return None if it takes too long.

    With `stop_at_error`, a step that fails ends the run like the goal does, and is counted. Otherwise it raises.
    """
    _, longest_timeout_us = cluster.schedule.timing.election_timeout_us
    deadline_us = cluster.schedule.now_us + MAX_TIMEOUTS * longest_timeout_us
    for steps in range(1, MAX_STEPS + 1):
        try:
            cluster.step()
        except RaftLabError:
            if stop_at_error:
                return steps
            raise
        if goal.is_reached(cluster):
            return steps
        if cluster.schedule.now_us > deadline_us:
            break
    return None


def _why_not_reached(what: str, cluster: Cluster, ahead: Cluster, passed_us: int) -> str:
    """Say that a goal was not reached. If it needs the cluster to make progress, say what keeps it from doing so.

    `ahead` is the cluster, or its copy, after it has tried for `passed_us`.
    """
    passed_s = passed_us // 100_000 / 10  # rounded down to tenths
    text = f"Unless you change something, there is no {_GOALS[what].noun} in the next {passed_s:g} s."
    # While there is a leader, it is normal that no new one is elected.
    needs_progress = what in ("event", "commit") or (what == "leader" and not cluster.leaders)
    if not needs_progress:
        return text
    why = why_stuck(ahead.now)
    if not why and ahead.leaders:
        why = why_waiting(ahead.now, ahead[ahead._leader_to_ask])
    return f"{text} {why}".strip()
