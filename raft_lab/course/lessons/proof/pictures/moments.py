"""Read from a run what its picture shows: the logs, the two majorities, and who has a ticket."""

from raft_lab.course.lessons.proof.pictures.scripts import SEAT, TrickRun
from raft_lab.raft import AppendEntries, Entry, Leader, State
from raft_lab.raft.messages import RequestVoteReply
from raft_lab.sim import Step
from raft_lab.sim.actions import Deliver
from raft_lab.view.lab.encoding.slips import encode_entry
from raft_lab.view.payload import Json


def moment_at(step: Step) -> Json:
    """Describe a step as a `Moment` of `static/proof/board.js`."""
    tickets = sorted(ticket.customer for ticket in step.world.customers.tickets() if ticket.seat == str(SEAT))
    return {"servers": columns_at(step, _votes_for_s5(step)), "confirmed": _confirmed_until(step), "tickets": tickets}


def columns_at(step: Step, votes: dict[str, bool]) -> list[Json]:
    """Describe each server as a `Column` of that script, with its answer to a candidate if `votes` has one."""
    world = step.world
    committed = _committed_until(step)
    servers = []
    for name in sorted(world.servers):
        state = world.servers[name]
        log = [
            {"term": entry.term, "customer": _customer_of(entry, step), "isCommitted": (index, entry) in committed}
            for index, entry in _entries_of(state)
        ]
        servers.append(
            {"name": name, "term": state.current_term, "role": world.role(name), "log": log, "vote": votes.get(name)}
        )
    return servers


def held_message(run: TrickRun) -> Json | None:
    """Describe the message that is on its way when the trick begins, and arrives first. Not every trick has one."""
    for step in run.cluster.now.path()[run.start.id + 1 :]:
        if isinstance(step.action, Deliver) and step.action.message in run.in_flight:
            message = step.action.message
            entries = message.entries if isinstance(message, AppendEntries) else ()
            slips = [{"term": entry.term, "customer": _customer_of(entry, step)} for entry in entries]
            return {"src": message.src, "dst": message.dst, "entries": slips}
    return None


def _entries_of(state: State) -> list[tuple[int, Entry]]:
    return [(index, state.log.entry(index)) for index in range(1, state.log.last_index + 1)]


def _customer_of(entry: Entry, step: Step) -> str:
    return str(encode_entry(entry, step.world.behaviour).get("customer", ""))


def _committed_until(last: Step) -> set[tuple[int, Entry]]:
    """Return the entries that any leader has committed, with their indexes. Followers may not know of it yet."""
    committed = set()
    for step in last.path():
        for state in step.world.servers.values():
            if state.is_leader:
                committed.update(_entries_of(state)[: state.commit_index])
    return committed


def _confirmed_until(last: Step) -> list[str]:
    """Return S1, and the servers that have told it that they store Ben's order."""
    entries = _entries_of(last.world.servers["S1"])
    bens_index = next(index for index, entry in entries if _customer_of(entry, last) == "Ben")
    confirmed = {"S1"}
    for step in last.path():
        role = step.world.servers["S1"].role
        if isinstance(role, Leader):
            confirmed.update(peer for peer, progress in role.progress.items() if progress.match_index >= bens_index)
    return sorted(confirmed)


def _votes_for_s5(last: Step) -> dict[str, bool]:
    """Return the answers that S5 has in its current term, by voter. Return none if it is a follower."""
    if last.world.role("S5") == "follower":
        return {}
    term = last.world.servers["S5"].current_term
    votes = {"S5": True}
    for step in last.path():
        message = step.action.message if isinstance(step.action, Deliver) else None
        if isinstance(message, RequestVoteReply) and (message.dst, message.term) == ("S5", term):
            votes[message.src] = message.vote_granted
    return votes
