"""Facts about steps in which no server handles an event: the network, time, clients, and new servers."""

from collections.abc import Callable

from raft_lab.base.words import counted, names
from raft_lab.raft import Configuration
from raft_lab.raft.messages import Message
from raft_lab.sim import actions
from raft_lab.sim.narration.wording import Fact, message_name
from raft_lab.sim.own_quorums import quorums_in
from raft_lab.sim.world import World

_INSTRUCTIONS = {  # the fact for each thing that a user can ask of a client. Everything else is asked of pods.
    "run": "asks_to_run",
    "advance": "asks_to_advance",
    "stop": "asks_to_stop",
    "watch": "asks_to_watch",
    "cancel": "cancels_watch",
    "elect": "asks_to_elect",
}


def environment_changes(before: World, action: actions.Action) -> Fact:
    """Explain an action that no server handles."""
    match action:
        case actions.OnMessage():
            return _message_in_flight(before, action)
        case actions.OnLink():
            return _link(before, action)
        case actions.Partition(groups):
            return _partition(before, groups)
        case actions.Heal():
            return Fact("heal")
        case actions.Boot(server):
            return Fact("boot", server)
        case actions.Instruct():
            return _instruction(action)
        case actions.Wait(us):
            return Fact("wait", data={"ms": _rounded_ms(us)})
        case actions.Stall(us):
            return Fact("stall", data={"ms": _rounded_ms(us)})
    raise TypeError(f"there is no explanation for the action {type(action).__name__}")


def _rounded_ms(us: int) -> str:
    return f"{round(us / 1000, 1):.12g}"


def _message_in_flight(before: World, action: actions.OnMessage) -> Fact:
    m = action.message
    data = {"what": message_name(m), "src": m.src, "dst": m.dst}
    match action:
        case actions.Duplicate():
            return Fact("duplicate", data=data)
        case actions.Hold():
            return Fact("hold", data=data)
        case actions.Release():
            return Fact("release", data=data)
        case actions.Delay(us=us):
            return Fact("delay", data={**data, "ms": f"{us / 1000:g}"})
        case _:
            return Fact(_kind_of_loss(before, m), data=data)


def _kind_of_loss(before: World, m: Message) -> str:
    if m.dst not in before.servers:
        return "drop_no_server"
    if m.dst in before.crashed:
        return "drop_crashed"
    if (m.src, m.dst) in before.cuts:
        return "drop_cut"
    return "drop"


def _link(before: World, action: actions.OnLink) -> Fact:
    src, dst = action.src, action.dst
    if isinstance(action, actions.SetLatency):
        way = f"from {src} to {dst}" if action.one_way else f"between {src} and {dst}"
        return Fact(
            "latency_set" if action.us else "latency_usual", data={"way": way, "ms": f"{action.us / 1000:.12g}"}
        )
    if isinstance(action, actions.Mend):
        return Fact("mend", data={"src": src, "dst": dst})
    way_back_is_cut = (dst, src) in before.cuts
    data = {"src": src, "dst": dst, "ends": frozenset((src, dst))}
    return Fact("cut" if way_back_is_cut else "cut_one_way", data=data)


def _partition(before: World, groups: tuple[frozenset[str], ...]) -> Fact:
    sides = names([_in_braces(group) for group in groups])
    quorums, configuration = quorums_in(before), next(iter(before.servers.values())).configuration
    if not quorums.are_majorities:
        able = {
            "electing": _sides_that(quorums.can_elect, before, groups),
            "committing": _sides_that(quorums.can_commit, before, groups),
        }
        votes, copies = quorums.votes_needed(configuration.voters), quorums.copies_needed(configuration.voters)
        if votes is None:
            return Fact("partition_with_own_quorums", data={"sides": sides, **able})
        needs = {"votes": counted(votes, "running server"), "copies": copies}
        return Fact("partition_with_quorums", data={"sides": sides, **needs, **able})
    with_majority = [group for group in groups if _can_form_majority(before, group)]
    if not with_majority:
        return Fact("partition_none", data={"sides": sides, "side": ""})
    kind = "partition" if len(with_majority) == 1 else "partition_both"
    return Fact(kind, data={"sides": sides, "side": _in_braces(with_majority[0])})


def _sides_that(
    can_decide: Callable[[Configuration, frozenset[str]], bool], world: World, groups: tuple[frozenset[str], ...]
) -> str:
    """Say which sides have enough running servers for a decision: "no side has", "only {S1, S2} has"."""

    def has_enough(group: frozenset[str]) -> bool:
        running = group - world.crashed - world.paused
        return any(can_decide(world.servers[name].configuration, running) for name in group)

    able = [_in_braces(group) for group in groups if has_enough(group)]
    if not able:
        return "no side has"
    if len(able) == len(groups):
        return "each side has"
    return f"only {able[0]} has" if len(able) == 1 else f"only {names(able)} have"


def _can_form_majority(world: World, group: frozenset[str]) -> bool:
    """Return whether the running servers of a group are a quorum in a configuration that one of the group uses."""
    running = group - world.crashed - world.paused
    return any(world.servers[name].configuration.has_quorum(running) for name in group)


def _in_braces(group: frozenset[str]) -> str:
    return "{" + ", ".join(sorted(group)) + "}"


def _instruction(action: actions.Instruct) -> Fact:
    """Explain what a user has asked of a client or of pods. The texts show either the call or its first argument."""
    arguments = action.how.by_place
    request = arguments[0] if arguments else ""
    if action.what == "stop" and arguments:  # only pods are stopped by name
        kind = "acts_on_pods"
    elif callable(request):
        kind = "starts_program"
    else:
        kind = _INSTRUCTIONS.get(action.what, "acts_on_pods")
    return Fact(kind, data={"client": action.client, "request": f"{request}", "call": f"{action.what}({action.how})"})
