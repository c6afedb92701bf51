"""How far a client's request is from a majority, as JSON for the browser."""

from collections.abc import Collection

from raft_lab.raft import Configuration, Leader, Server, State
from raft_lab.sim import World
from raft_lab.view.lab.story.requests import Request, Status
from raft_lab.view.payload import Json

_OWN_TERM = "A leader counts only its own term’s entries."


def encode_copies(request: Request, world: World) -> Json | None:
    """Return the voters that have a request's entry or have confirmed its read. Return None if none are counted."""
    if request.status in (Status.REJECTED, Status.LOST):
        return None
    if request.entry is not None:
        about = f"{request.client}’s {_noun(request)} is on"
        supporters: Collection[str] = {name for name, state in world.servers.items() if _has_on_disk(state, request)}
        configuration = request.configuration or _deciding_server(request, world).configuration
    elif request.command is None and request.configuration is not None:
        about = "The leader is confirmed by"
        supporters, configuration = request.confirmed_by, request.configuration
    else:
        return None
    counts = _counts(configuration, supporters, world)
    needs_reason = request.is_open and all(count["have"] >= count["need"] for count in counts)
    return {"about": about, "counts": counts, "why": _why_waiting(request, world) if needs_reason else ""}


def _noun(request: Request) -> str:
    if request.is_customer:
        return "order"
    return "write" if request.text.startswith(("put ", "set ", "add ", "del ")) else "command"


def _has_on_disk(state: State, request: Request) -> bool:
    return request.is_in(state.on_disk.log)


def _deciding_server(request: Request, world: World) -> State:
    """Return the newest leader that has the request's entry, or else the server that the client asked."""
    leaders = [state for state in world.servers.values() if state.is_leader and request.is_in(state.log)]
    return max(leaders, key=lambda state: state.current_term, default=world.servers[request.server])


def _counts(configuration: Configuration, supporters: Collection[str], world: World) -> list[Json]:
    if not configuration.is_joint:
        return [_count("", configuration.voters, supporters, world)]
    return [_count("old", configuration.old, supporters, world), _count("new", configuration.voters, supporters, world)]


def _count(name: str, voters: frozenset[str], supporters: Collection[str], world: World) -> Json:
    position = {server: number for number, server in enumerate(world.servers)}
    members = sorted(voters, key=lambda voter: (voter not in supporters, position.get(voter, len(position)), voter))
    return {
        "name": name,
        "members": [{"id": voter, "counts": voter in supporters} for voter in members],
        "have": len(voters.intersection(supporters)),
        "need": len(voters) // 2 + 1,
    }


def _why_waiting(request: Request, world: World) -> str:
    """Say why a client waits although a majority supports its request. Return '' if no reason is proven."""
    name = request.server
    server = world.servers[name]
    is_connected = not request.is_cut_off and name not in world.paused
    if is_connected and _lacks_acknowledgements(server, request, world):
        return f"{name} has not heard back from enough servers yet."
    if _is_of_earlier_term(request, world):
        return _OWN_TERM
    if request.is_cut_off:
        return f"{name} has crashed, so nobody answers." if name in world.crashed else f"{name} lost the connection."
    if name in world.paused:
        return f"{name} is paused, so nobody answers."
    if request.command is None:
        return _why_read_waits(request, server)
    if not server.is_leader:
        return f"{name} no longer leads, so nobody answers."
    return ""


def _lacks_acknowledgements(server: State, request: Request, world: World) -> bool:
    """Return whether the server leads the term of the entry, and does not know that a majority has it."""
    role = server.role
    if not isinstance(role, Leader) or request.entry is None or request.entry.term != server.current_term:
        return False
    if _is_program(world) and not role.progress:  # a program need not report what it knows
        return False
    known = {peer for peer, progress in role.progress.items() if progress.match_index >= request.index}
    return not server.configuration.has_quorum(known | {server.id})


def _is_of_earlier_term(request: Request, world: World) -> bool:
    """Return whether the entry is not committed, and a leader of a later term must not count its copies."""
    keeps_rule = not _is_program(world) and getattr(world.behaviour, "may_commit", None) is Server.may_commit
    if request.entry is None or request.is_committed or not keeps_rule:
        return False
    return any(state.is_leader and state.current_term > request.entry.term for state in world.servers.values())


def _why_read_waits(request: Request, server: State) -> str:
    reads = server.role.reads if isinstance(server.role, Leader) else ()
    if any(read.id == request.address and read.index == 0 for read in reads):
        return f"{server.id} must first commit an entry of its own term."
    return ""


def _is_program(world: World) -> bool:
    return hasattr(world.behaviour, "client_of")
