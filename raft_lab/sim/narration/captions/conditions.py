"""Conditions that say more than a routine step does. Each is a fact about the world after the step."""

from collections.abc import Iterator
from typing import Any, NamedTuple

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.errors import RaftLabError
from raft_lab.raft import AppendEntries, Entry, State
from raft_lab.sim.actions import Deliver
from raft_lab.sim.narration.captions.details import command_name, share_of
from raft_lab.sim.narration.facts.commands import operation_of
from raft_lab.sim.narration.facts.paxos_state import has_created
from raft_lab.sim.narration.facts.server_step import holders_of
from raft_lab.sim.narration.machine_words import MachineWords, has_own_words
from raft_lab.sim.narration.wording import Fact
from raft_lab.sim.own_quorums import quorums_in
from raft_lab.sim.shop.customers import Status
from raft_lab.sim.shop.orders import ANY, Order, order_of
from raft_lab.sim.shop.words import SeatVocabulary
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World

ROUTINE = frozenset({"sends_heartbeats", "hears", "answers_heartbeat", "has_already", "drop_cut", "wait"})
"""The kinds of facts whose caption gives way to any condition."""

COPYING = frozenset({"stores_from", "peer_stores"})
"""The kinds of facts whose caption gives way to a condition that counts copies."""

_MAX_ENTRIES_SEARCHED = 20  # how many entries are searched for a command, so that long logs cost no time


class LoggedCommand(NamedTuple):
    """A command in a leader's log."""

    position: int
    op: Any


def condition(world: World, lead: Fact | None, words: MachineWords) -> Fact | None:
    """Return the condition that says more than the fact `lead`, or None. The beginning of a run has no such fact."""
    if lead is None or lead.kind in ROUTINE:
        return _two_leaders(world, words) or _not_in_both_groups(world, words)
    if lead.kind in COPYING:
        return _not_in_both_groups(world, words)
    if lead.kind == "retries":
        return _rival_on_its_way(world, lead, words)
    if lead.kind == "client_asks":
        return _same_seat(world, lead)
    return None


def only_goes_on(found: Fact, lead: Fact, before: World, words: MachineWords) -> bool:
    """Return whether a routine step has left the condition `found` as it was. Mere waiting has nothing else to tell."""
    return lead.kind in ROUTINE and lead.kind != "wait" and condition(before, lead, words) == found


def running_leaders(world: World) -> list[State]:
    """Return the servers that act as the leader, from the earliest term to the latest."""
    leaders = (state for state in world.servers.values() if state.is_leader and state.id not in world.crashed)
    return sorted(leaders, key=lambda state: state.current_term)


def _own_commands(world: World, leader: State, indexes: range) -> Iterator[LoggedCommand]:
    """Yield the commands at these indexes that the leader has appended itself."""
    for index in indexes[:_MAX_ENTRIES_SEARCHED]:
        if leader.log.first_index <= index <= leader.log.last_index:
            entry = leader.log.entry(index)
            if has_created(world, leader, index) and (op := operation_of(entry.value)) is not None:
                yield LoggedCommand(index, op)


def _pending(world: World, leader: State) -> Iterator[LoggedCommand]:
    """Yield the commands that a leader has accepted but not committed, the oldest first."""
    return _own_commands(world, leader, range(leader.commit_index + 1, leader.log.last_index + 1))


def _committed(world: World, leader: State) -> Iterator[LoggedCommand]:
    """Yield the commands that a leader has accepted and committed, the latest first."""
    return _own_commands(world, leader, range(leader.commit_index, 0, -1))


def _within_reach(world: World, name: str) -> frozenset[str]:
    """Return the running servers that this one can exchange messages with, including itself."""
    running = world.servers.keys() - world.crashed
    return frozenset(other for other in running if not {(name, other), (other, name)} & world.cuts)


def _two_leaders(world: World, words: MachineWords) -> Fact | None:
    """Find two leaders, of which one has committed a command, while a client waits at the other in vain."""
    leaders = running_leaders(world)
    if len(leaders) != 2 or world.paused:
        return None
    earlier, later = leaders
    pending, committed = next(_pending(world, earlier), None), next(_committed(world, later), None)
    if pending is None or committed is None:
        return None
    quorums = quorums_in(world)
    if quorums.can_commit(earlier.configuration, _within_reach(world, earlier.id)):
        return None
    has_quorum = quorums.can_commit(later.configuration, _within_reach(world, later.id))
    if not has_quorum or not quorums.can_commit(later.configuration, holders_of(world, later.id, committed.position)):
        return None
    if sale := _only_sale_of_seat(world, earlier, pending, later):
        kind = "two_leaders_one_ticket" if quorums.are_majorities else "two_leaders_one_ticket_by_quorum"
        return Fact(kind, later.id, {"other": earlier.id, **sale})
    named = {"pending": command_name(pending.op, words), "committed": command_name(committed.op, words)}
    kind = "two_leaders_one_majority" if quorums.are_majorities else "two_leaders_one_quorum"
    return Fact(kind, later.id, {"other": earlier.id, **named})


def _waiting_orders(world: World, leader: State) -> list[Order]:
    """Return the orders for a seat whose customers wait for an answer from this leader."""
    if world.is_shop:
        visits = (visit for visit in world.customers.all_visits() if visit.status is Status.WAITING)
        return [visit.order for visit in visits if visit.server == leader.id and visit.order.kind == "buy"]
    orders = (_set_order(world, command.op) for command in _pending(world, leader))
    return [order for order in orders if order is not None]


def _set_order(world: World, op: Any) -> Order | None:
    """Return the order in the standard machine's "set seat14 Ben", if the servers have that machine's words."""
    return None if has_own_words(world.behaviour) else SeatVocabulary().order(op)


def _only_sale_of_seat(world: World, earlier: State, pending: LoggedCommand, later: State) -> dict[str, str]:
    """Return the seat that `pending` waits for, with both customers, if only `later` has sold it. Otherwise {}."""
    order = order_of(pending.op)
    if order is None or order not in _waiting_orders(world, earlier):
        return {}
    buyer = _only_buyer(world, order.seat, later)
    if buyer in ("", order.customer):
        return {}
    return {"seat": order.seat, "buyer": buyer, "waiter": order.customer}


def _only_buyer(world: World, seat: str, leader: State) -> str:
    """Return the customer who has the only ticket for a seat, if it is from this leader's term. Otherwise ''."""
    if world.is_shop:
        visits = [visit for visit in world.customers.all_visits() if visit.ticket and visit.ticket.seat == seat]
        is_only_sale = len(visits) == 1 and (visits[0].server, visits[0].term) == (leader.id, leader.current_term)
        return visits[0].customer if is_only_sale else ""
    committed = world.ghosts.committed
    if committed.first_index > 1 or len(committed) > _MAX_ENTRIES_SEARCHED:
        return ""
    orders = ((entry.term, _set_order(world, operation_of(entry.value))) for _, entry in committed)
    sales = [(term, order.customer) for term, order in orders if order is not None and order.seat == seat]
    return sales[0][1] if len(sales) == 1 and sales[0][0] == leader.current_term else ""


def _same_seat(world: World, asks: Fact) -> Fact | None:
    """Find another customer who is waiting for the seat that has just been ordered."""
    order = order_of(asks.data["operation"])
    leaders = running_leaders(world)
    waiting = [(leader.id, one) for leader in leaders for one in _waiting_orders(world, leader)]
    if order is None or order.seat == ANY or (asks.server, order) not in waiting:
        return None
    rivals = [(server, one) for server, one in waiting if one.seat == order.seat and one.customer != order.customer]
    if len(rivals) != 1:
        return None
    [(server, rival)] = rivals
    data = {"seat": order.seat, "buyer": order.customer, "waiter": rival.customer, "other": server}
    return Fact("same_seat", asks.server, data)


def _rival_on_its_way(world: World, retry: Fact, words: MachineWords) -> Fact | None:
    """Find a command that a leader has sent to a follower which has another command at the same index."""
    peer = world.servers[retry.data["peer"]]
    way = (retry.server, peer.id, world.servers[retry.server].current_term, retry.data["next"] - 1)
    for m in world.network:
        if not isinstance(m, AppendEntries) or (m.src, m.dst, m.term, m.prev_log_index) != way:
            continue
        for index, sent in enumerate(m.entries[:_MAX_ENTRIES_SEARCHED], start=m.prev_log_index + 1):
            if not peer.log.first_index <= index <= peer.log.last_index:
                continue
            kept = peer.log.entry(index)
            sent_op, kept_op = operation_of(sent.value), operation_of(kept.value)
            rewrites_terms = ServerTraits(world.behaviour).rewrites_terms
            is_rival = sent.value != kept.value if rewrites_terms else sent.term != kept.term
            if is_rival and sent_op is not None and kept_op is not None:
                named = {"sent": command_name(sent_op, words), "kept": command_name(kept_op, words)}
                terms = {"sent_term": sent.term, "kept_term": kept.term}
                kind = "overwrite_on_its_way" if _would_store(world, m, index, sent) else "rival_on_its_way"
                return Fact(kind, retry.server, {"peer": peer.id, **named, **terms, "kept_briefly": _briefly(**named)})
    return None


def _would_store(world: World, m: AppendEntries, index: int, entry: Entry) -> bool:
    """Try out whether a message, if it arrived now, would put an entry into its receiver's log."""
    behaviour, delivery = world.behaviour, Deliver(m)
    is_safe_to_try = isinstance(behaviour, type) and is_all_ours(behaviour) and ServerTraits(behaviour).can_be_searched
    if not is_safe_to_try or delivery.refusal(world) is not None:
        return False
    try:
        log = delivery.perform(world).world.servers[m.dst].log
    except RaftLabError:  # a handler can fail once a promise of Raft is broken
        return False
    return log.first_index <= index <= log.last_index and log.entry(index) == entry


def _briefly(sent: str, kept: str) -> str:
    """Return the name `kept` without the noun that it shares with `sent`: "Ben's" after "Cleo's order"."""
    shared_noun = " order"
    return kept.removesuffix(shared_noun) if sent.endswith(shared_noun) else kept


def _not_in_both_groups(world: World, words: MachineWords) -> Fact | None:
    """Find a command that most voters have, but that lacks a majority in one group of a joint configuration."""
    leaders = running_leaders(world)
    if len(leaders) != 1 or not leaders[0].configuration.is_joint or not quorums_in(world).are_majorities:
        return None
    [leader] = leaders
    pending = next(_pending(world, leader), None)
    if pending is None:
        return None
    configuration, holders = leader.configuration, holders_of(world, leader.id, pending.position)
    voters = configuration.voters | configuration.old
    if 2 * len(holders & voters) <= len(voters) or configuration.has_quorum(holders):
        return None
    data = {"share": share_of(holders, configuration), "pending": command_name(pending.op, words)}
    return Fact("not_in_both_groups", leader.id, {**data, "index": pending.position})
