"""How far a client's request is from its quorum, as JSON for the browser."""

from collections.abc import Collection

from raft_lab.raft import Configuration, Leader, State
from raft_lab.sim import World
from raft_lab.sim.own_quorums import OwnQuorums, quorums_in
from raft_lab.sim.shop.orders import FREE, look
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.lab.client_requests.requests import SentRequest, Status
from raft_lab.view.lab.encoding.slips import is_retry
from raft_lab.view.payload import Json


def encode_copies(request: SentRequest, world: World) -> Json | None:
    """Return the voters that have a request's entry or have confirmed its read. Return None if none are counted."""
    if request.status in (Status.REJECTED, Status.LOST):
        return None
    if request.entry is not None:
        about, supporters = _copies_of_entry(request, world)
        configuration = request.configuration or _deciding_server(request, world).configuration
    elif request.command is None and request.configuration is not None:
        about = f"{request.server} {'is' if request.is_open else 'was'} confirmed by"
        supporters, configuration = set(request.confirmed_by), request.configuration
    else:
        return None
    counts = _counts(configuration, supporters, world)
    if request.may_get_new_term:
        counts = [_with_terms(count, request.index, world) for count in counts]
    if request.entry is not None and (plan := ServerTraits(world.behaviour).copies_for_a_ticket):
        counts = [count | {"plan": plan} for count in counts]
    needs_reason = request.is_open and all(map(_ends_the_wait, counts))
    why = _why_waiting(request, world) if needs_reason else ""
    return {"about": about, "counts": counts, "why": why, "is_committed": request.is_committed}


def _ends_the_wait(count: Json) -> bool:
    if "plan" in count or "need" in count:
        return bool(count["have"] >= count.get("plan", count.get("need")))
    return bool(count["is_quorum"])


def _copies_of_entry(request: SentRequest, world: World) -> tuple[str, set[str]]:
    """Return the words before the count, and the servers whose copies count.

    If an entry was proposed again, only copies of one term can commit it together. Afterwards, all of them keep it.
    """
    subject = f"{request.client}’s {_noun(request, world)}"
    holders = {name for name, state in world.servers.items() if _has_on_disk(state, request)}
    if request.is_committed or not request.may_get_new_term:
        return f"{subject} is on", holders
    term = request.term_in(world)
    counted = {name for name in holders if world.servers[name].on_disk.log.term(request.index) == term}
    if counted != holders:
        subject += f" of term {term}"
    return f"{subject} is on", counted


def _with_terms(count: Json, index: int, world: World) -> Json:
    """Add the term of each copy that counts. The copies of a committed entry may have different ones."""
    members = [
        member | {"term": world.servers[member["id"]].on_disk.log.term(index)} if member["counts"] else member
        for member in count["members"]
    ]
    return count | {"members": members}


def _noun(request: SentRequest, world: World) -> str:
    if request.ticket and any(request.index < state.log.first_index for state in world.servers.values()):
        return "seat"  # a snapshot keeps the seat, but not the order
    logs = (state.log for state in world.servers.values() if request.is_in(state.log))
    if request.is_customer and any(is_retry(log, request.index) for log in logs):
        return "retry"  # more servers may have the first try
    if request.is_customer:
        return "order" if request.wants_seat else "ticket check"
    return "write" if request.text.startswith(("put ", "set ", "add ", "del ")) else "command"


def _has_on_disk(state: State, request: SentRequest) -> bool:
    """Return whether a disk has the request's entry. A snapshot counts for a sale only if it contains the seat."""
    log = state.on_disk.log
    if not request.is_in(log):
        return False
    is_compacted_sale = bool(request.ticket) and request.index < log.first_index
    return not is_compacted_sale or look(log.snapshot.machine.data, request.ticket) != FREE


def _deciding_server(request: SentRequest, world: World) -> State:
    """Return the newest leader that has the request's entry, or else the server that the client asked."""
    leaders = [state for state in world.servers.values() if state.is_leader and request.is_in(state.log)]
    return max(leaders, key=lambda state: state.current_term, default=world.servers[request.server])


def _counts(configuration: Configuration, supporters: Collection[str], world: World) -> list[Json]:
    quorums = quorums_in(world)
    if isinstance(quorums, OwnQuorums):
        count = _count("", configuration.voters | configuration.old, supporters, world)
        return [count | {"is_quorum": quorums.can_commit(configuration, supporters)}]
    groups = {"": configuration.voters}
    if configuration.is_joint:
        groups = {"old": configuration.old, "new": configuration.voters}
    return [
        _count(name, voters, supporters, world) | {"need": quorums.copies_needed(voters)}
        for name, voters in groups.items()
    ]


def _count(name: str, voters: frozenset[str], supporters: Collection[str], world: World) -> Json:
    position = {server: number for number, server in enumerate(world.servers)}
    members = sorted(voters, key=lambda voter: (voter not in supporters, position.get(voter, len(position)), voter))
    return {
        "name": name,
        "members": [{"id": voter, "counts": voter in supporters} for voter in members],
        "have": len(voters.intersection(supporters)),
    }


def _why_waiting(request: SentRequest, world: World) -> str:
    """Say why a client has no answer, although enough servers support its request."""
    if request.command is None:
        return _why_read_waits(request, world)
    if request.is_committed:
        return f"Committed, but {_why_not_told(request, world)}."
    return _why_not_committed(request, world)


def _why_not_told(request: SentRequest, world: World) -> str:
    """Say why the client of a committed entry has no answer, for the end of a sentence."""
    name = request.server
    if request.has_left:
        return "no answer came in time"
    if request.member and world.servers[request.member].last_applied < request.index:
        return f"{request.member} has not applied it yet"
    if request.is_cut_off:
        return f"{name} crashed before it answered"
    if not _leads_term_of_entry(request, world):
        return f"{name} stopped leading before it answered"
    if name in world.paused:
        return f"{name} is paused and cannot answer"
    if world.servers[name].commit_index < request.index:
        return f"{name} does not know that yet"
    return f"{name} has not answered yet"


def _why_not_committed(request: SentRequest, world: World) -> str:
    name = request.server
    counter = _deciding_server(request, world) if request.may_get_new_term else world.servers[name]
    if counter.id not in world.paused and _lacks_acknowledgements(counter, request, world):
        return f"{counter.id} has not heard back from enough servers yet."
    if leader := _later_leader(request, world):
        if request.is_in(leader.log):  # readers of lesson 02 work out the commit rule, so this does not state it
            return f"{leader.id} may not commit it yet."
        enough = "A majority" if quorums_in(world).are_majorities else "Enough copies"
        return f"{enough}, but not committed. {leader.id} leads without it."
    if request.entry is not None and request.term_in(world) != request.entry.term:
        return "It was proposed again, but is not committed yet."
    if name in world.crashed or (request.is_cut_off and not request.has_left):
        return f"{name} crashed before it could commit it."
    if not _leads_term_of_entry(request, world):
        return f"{name} stopped leading before it could commit it."
    if name in world.paused:
        return f"{name} is paused, so it cannot commit it."
    return f"{name} has not committed it yet."


def _leads_term_of_entry(request: SentRequest, world: World) -> bool:
    server = world.servers[request.server]
    return server.is_leader and request.entry is not None and request.entry.term == server.current_term


def _lacks_acknowledgements(server: State, request: SentRequest, world: World) -> bool:
    """Return whether the server is a leader that counts the entry's copies, and does not know of enough."""
    role = server.role
    if not isinstance(role, Leader) or request.entry is None:
        return False
    traits = ServerTraits(world.behaviour)
    counts_old_terms = "current-term commit" in traits.rules_off
    if request.term_in(world) != server.current_term and not (counts_old_terms and request.is_in(server.log)):
        return False
    if traits.reports_own_state and not role.progress:  # a program need not report what it knows
        return False
    known = {peer for peer, progress in role.progress.items() if progress.match_index >= request.index}
    return not quorums_in(world).can_commit(server.configuration, known | {server.id})


def _later_leader(request: SentRequest, world: World) -> State | None:
    """Return the newest leader of a later term, which must not count the entry's copies, or None."""
    if request.entry is None or not ServerTraits(world.behaviour).has_standard_commit_rule:
        return None
    leaders = (state for state in world.servers.values() if state.is_leader and state.current_term > request.entry.term)
    return max(leaders, key=lambda state: state.current_term, default=None)


def _why_read_waits(request: SentRequest, world: World) -> str:
    name = request.server
    if request.has_left:
        return "No answer came in time."
    if request.is_cut_off:
        return f"{name} crashed before it answered."
    if name in world.paused:
        return f"{name} is paused and cannot answer."
    role = world.servers[name].role
    reads = role.reads if isinstance(role, Leader) else ()
    if any(read.id == request.address and read.index == 0 for read in reads):
        awaited = "its no-op" if ServerTraits(world.behaviour).rewrites_terms else "an entry of its own term"
        return f"{name} must first commit {awaited}."
    return f"{name} has not answered yet."
