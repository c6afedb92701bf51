"""Whether a class of servers can run in a given world. Raft runs in all of them, but its relatives do not."""

from raft_lab.raft import Configuration, Message, Server, State
from raft_lab.raft.messages import AppendEntries, InstallSnapshot, VoteWithEntries
from raft_lab.raft.omissions import CHANGES_OF_MEMBERS, SNAPSHOTS, why_left_out
from raft_lab.sim.behaviour import behaviour_name
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World


def why_unfit(server: type[Server], world: World) -> str:
    """Return why the class `server` cannot handle the servers and messages of this `world`, or ''."""
    checks = (_why_sizes_do_not_fit, _why_members_do_not_fit, _why_snapshots_do_not_fit, _why_votes_do_not_fit)
    reasons = (check(server, world) for check in checks)
    return next(filter(None, reasons), "")


def why_no_swap(server: type[Server], world: World) -> str:
    """Return why the class `server` cannot take over the running servers of this `world`, or ''."""
    new, old = ServerTraits(server), ServerTraits(world.behaviour)
    if new.algorithm != old.algorithm:
        return "terms mean different things in Raft and Paxos, so one cannot take over the other: start a new cluster"
    if new.quorums != old.quorums:
        return "other quorums might miss what the present ones have decided, so the sizes stay: start a new cluster"
    for state in world.servers.values():
        if state.is_leader and new.configuration_of(state) != old.configuration_of(state):
            advice = "let its change of members end first, if there is one, or let another server lead"
            return f"{state.id} would suddenly lead other members: {advice}"
    return why_unfit(server, world)


def _why_sizes_do_not_fit(server: type[Server], world: World) -> str:
    quorums = ServerTraits(server).quorums
    if quorums.are_majorities:
        return ""
    if has_backup(server) or ServerTraits(server).program:
        return f"{behaviour_name(server)} does not use the lab's quorums, so their sizes cannot be chosen"
    if server.has_quorum is Server.has_quorum and server.quorum_min is Server.quorum_min:
        return f"{behaviour_name(server)} sets quorums, but still counts majorities: use with_quorums to choose sizes"
    count = len(world.servers)
    for name, size in (("elect", quorums.elect), ("commit", quorums.commit)):
        if size is not None and size > count:
            return f"{name}={size} needs at least {size} servers, but this cluster has only {count}"
    return ""


def _why_members_do_not_fit(server: type[Server], world: World) -> str:
    reason = why_left_out(server, CHANGES_OF_MEMBERS)
    if not reason:
        return ""
    everyone = Configuration(frozenset(world.servers))
    first_configurations = {state.log.snapshot.configuration for state in world.servers.values()}
    entries = [entry for state in world.servers.values() for _, entry in state.log]
    for message in _all_messages(world):
        if isinstance(message, AppendEntries | VoteWithEntries):
            entries += message.entries
    if first_configurations != {everyone} or any(isinstance(entry.value, Configuration) for entry in entries):
        return f"this cluster has a change of members, but {reason}"
    return ""


def _why_snapshots_do_not_fit(server: type[Server], world: World) -> str:
    reason = why_left_out(server, SNAPSHOTS)
    if not reason:
        return ""
    if server.compact_above is not None:
        return f"{behaviour_name(server)} sets compact_above, but {reason}"
    is_sent = any(isinstance(message, InstallSnapshot) for message in _all_messages(world))
    if is_sent or any(map(_has_snapshot, world.servers.values())):
        return f"this cluster has a snapshot, but {reason}"
    return ""


def _why_votes_do_not_fit(server: type[Server], world: World) -> str:
    if ServerTraits(server).votes_carry_entries:
        return ""
    if any(isinstance(message, VoteWithEntries) for message in _all_messages(world)):
        return f"a vote carries entries, but {behaviour_name(server)} is not Paxos"
    return ""


def _has_snapshot(state: State) -> bool:
    return any(log.snapshot.last_included_index > 0 for log in (state.log, state.on_disk.log))


def _all_messages(world: World) -> list[Message]:
    """Return the messages that are in flight, and those that wait for a disk."""
    return [*world.network, *(message for state in world.servers.values() for message in state.waiting)]
