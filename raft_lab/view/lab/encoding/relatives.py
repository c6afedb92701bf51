"""Which of Raft's relatives the servers run, as JSON for the browser."""

from raft_lab.base.words import counted
from raft_lab.sim import World
from raft_lab.sim.own_quorums import OwnQuorums, quorums_in
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.payload import Json


def encode_relative(world: World) -> Json:
    """Return the fields "relative" and "has_own_quorums" of a frame. Raft with majorities has neither."""
    fields: Json = {"has_own_quorums": True} if isinstance(quorums_in(world), OwnQuorums) else {}
    name = name_of_relative(world)
    if not name:
        return fields
    quorums, voters = ServerTraits(world.behaviour).quorums, world.servers
    relative: Json = {"name": name, "is_paxos": ServerTraits(world.behaviour).algorithm == "Paxos"}
    if not quorums.are_majorities:
        relative |= {"elect": quorums.votes_needed(voters), "commit": quorums.copies_needed(voters)}
    return fields | {"relative": relative}


def name_of_relative(world: World) -> str:
    """Return words such as "Paxos" or "4 votes elect, 2 copies commit", or "" for Raft with majorities."""
    quorums = ServerTraits(world.behaviour).quorums
    names = ["Paxos"] if ServerTraits(world.behaviour).algorithm == "Paxos" else []
    if not quorums.are_majorities:
        votes, copies = quorums.votes_needed(world.servers), quorums.copies_needed(world.servers)
        elect = counted(votes, "vote elects", "votes elect")
        commit = counted(copies, "copy commits", "copies commit")
        names.append(f"{elect}, {commit}")
    return ": ".join(names)
