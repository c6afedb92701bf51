"""Broken promises, in words for a person. The texts are the invariants' alarms, and disasters.toml."""

import tomllib
from collections.abc import Sequence
from enum import IntEnum, auto
from pathlib import Path
from typing import NamedTuple

from raft_lab.raft.relatives.promises import NOTHING_LOST
from raft_lab.sim import Step, World, actions
from raft_lab.sim.invariants.alarms import Alarm, alarm_of, risk_of
from raft_lab.sim.invariants.of_raft.order import SAFETY
from raft_lab.sim.invariants.registry import INVARIANTS, Scope
from raft_lab.sim.shop.harms import Harm, harms
from raft_lab.sim.shop.promises import TOLD_FREE, TWO_TICKETS
from raft_lab.sim.tape import Violation, ViolationKind
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.lab.client_requests.requests import SentRequest
from raft_lab.view.lab.client_requests.tickets import Sale
from raft_lab.view.lab.client_requests.wrong_reads import AnsweredAt, is_linearizable, wrong_read
from raft_lab.view.lab.encoding.slips import shortened
from raft_lab.view.lab.encoding.stores import holds_store
from raft_lab.view.payload import cut

_TEXTS = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))


class Gravity(IntEnum):
    """How bad a disaster is. A worse one takes the place of an earlier one."""

    HELPER = auto()  # an invariant on which Raft's promises rest
    USERS_OWN = auto()
    WRONG_ANSWER = auto()
    FIGURE_3 = auto()  # one of the five promises in the paper, or one of the two at the core of consensus
    SALE_ERASED = auto()
    CHEATED = auto()  # one of the shop's other promises is broken
    SOLD_TWICE = auto()


_FRESH_READS = "Fresh Reads"


class Disaster(NamedTuple):
    """A broken promise. `static/types.d.ts` describes all fields but `gravity`."""

    gravity: Gravity
    invariant: str
    stamp: str
    headline: str
    reason: str
    victims: tuple[str, ...] = ()
    servers: tuple[str, ...] = ()
    seat: str = ""


def disaster_after(
    earlier: Disaster | None,
    step: Step,
    sales: Sequence[Sale],
    answered: Sequence[SentRequest],
    has_crashed: bool,
    answered_at: AnsweredAt,
) -> Disaster | None:
    """Return the disaster that the picture shows after a step.

    Args:
        earlier: the disaster before the step, or None.
        step: the step.
        sales: the valid tickets after it.
        answered: the requests that it has answered.
        has_crashed: whether a server has ever crashed in this run.
        answered_at: returns the requests that an earlier step has answered.
    """
    found = [_after_a_retry(earlier, step)] if earlier else []
    if step.violations:
        is_worse_known = any(known.gravity >= Gravity.WRONG_ANSWER for known in found)
        for violation in _most_telling_first(step.violations):
            disaster = _of_violation(violation, step.world)
            if violation.invariant == _FRESH_READS and not is_worse_known:
                disaster = _with_proven_harm(disaster, violation, step, answered, answered_at)
            found.append(disaster)
        if earlier is None:
            found = [_with_proven_luck(disaster, step) for disaster in found]
    if found and (cause := _first_of_the_worst(found)).gravity < Gravity.SALE_ERASED:
        found += [_erased(sale, cause) for sale in sales if _is_erased(sale, step.world)]
    if answered:
        found += [_sold_twice(first, second, has_crashed) for first, second in _double_sales(sales)]
    if step.violations or step.parent is None:
        found += [_of_harm(harm, step) for harm in harms(step.world)]
    found += _of_own_promises(step.world)
    return _first_of_the_worst(found) if found else None


def _of_own_promises(world: World) -> list[Disaster]:
    """Return the disasters that the servers' class finds itself, if it promises more than Raft does."""
    find = ServerTraits(world.behaviour).own_disasters
    return list(find(world)) if find else []


def _first_of_the_worst(disasters: Sequence[Disaster]) -> Disaster:
    return max(disasters, key=lambda disaster: disaster.gravity)


def _most_telling_first(violations: Sequence[Violation]) -> list[Violation]:
    positions = {name: position for position, name in enumerate(_TEXTS["most_telling_first"])}
    return sorted(violations, key=lambda violation: positions.get(violation.invariant, len(positions)))


def _gravity_of(violation: Violation) -> Gravity:
    name = violation.invariant
    if name in SAFETY or name in NOTHING_LOST:
        return Gravity.FIGURE_3
    if name == "Stored Reply" and violation.kind is not ViolationKind.ANSWERED_EARLY:
        return Gravity.WRONG_ANSWER
    is_users_own = any(known.name == name and known.scope == Scope.WORLD for known in INVARIANTS)
    return Gravity.USERS_OWN if is_users_own else Gravity.HELPER


def _of_violation(violation: Violation, world: World) -> Disaster:
    name, reason = violation.invariant, violation.reason
    gravity = _gravity_of(violation)
    alarm = Alarm(**_TEXTS["cases"][violation.kind]) if violation.kind in _TEXTS["cases"] else alarm_of(name)
    if name == "Lease" and _answers_without_lease(world):
        alarm, reason = alarm_of(_FRESH_READS), _TEXTS["reasons"]["replaced"]
    algorithm = ServerTraits(world.behaviour).algorithm
    risk = "" if gravity is Gravity.USERS_OWN else _what_can_follow(name, algorithm)
    if not violation.servers:  # the reason of a user's invariant begins in lowercase. Others may begin with a name.
        reason = reason[:1].upper() + reason[1:]
    return Disaster(
        gravity,
        name,
        alarm.stamp,
        headline=cut(alarm.headline.format(invariant=name, algorithm=algorithm)),
        reason=f"{reason} {risk}".strip(),
        servers=tuple(server for server in world.servers if server in violation.servers),
    )


def _with_proven_harm(
    unsafe: Disaster, violation: Violation, step: Step, answered: Sequence[SentRequest], answered_at: AnsweredAt
) -> Disaster:
    """Return the disaster of a read that breaks "Fresh Reads". A linearizable answer has no victim."""
    read = wrong_read(step, answered_at)
    if read is None:
        return unsafe
    is_old = read.index < step.world.ghosts.reads[read.id]
    readers = [request.client for request in answered if request.command is None]
    return unsafe._replace(
        gravity=Gravity.WRONG_ANSWER,
        reason=violation.reason,
        victims=tuple(readers) if len(readers) == 1 else (),
        **_TEXTS["stale_read" if is_old else "wrong_read"],
    )


def _with_proven_luck(disaster: Disaster, step: Step) -> Disaster:
    """Say so if an unsafe read has got a right answer. The checker judges a store by other operations, so skip that."""
    is_unsafe_read = disaster.invariant == _FRESH_READS and disaster.gravity is Gravity.HELPER
    if is_unsafe_read and not holds_store(step.world) and is_linearizable(step):
        return disaster._replace(**_TEXTS["lucky_read"])
    return disaster


def _after_a_retry(earlier: Disaster, step: Step) -> Disaster:
    """Take back a read's harm if the write that proved it is sent again: then its client has not heard the reply."""
    action, ghosts = step.action, step.world.ghosts
    is_wrong_read = earlier.invariant == _FRESH_READS and earlier.gravity is Gravity.WRONG_ANSWER
    if not (is_wrong_read and isinstance(action, actions.Propose)):
        return earlier
    session = ghosts.machine(ghosts.committed.last_index).sessions.get(action.client)
    if session is None or action.seq != session.seq or not is_linearizable(step):
        return earlier
    return _of_violation(Violation(_FRESH_READS, earlier.reason, earlier.servers), step.world)


def _answers_without_lease(world: World) -> bool:
    """Return whether leaders answer every read at once, so that a lease is not to blame."""
    return "read-index round" in getattr(world.behaviour, "rules_off", ())


def _what_can_follow(invariant: str, algorithm: str) -> str:
    risk = risk_of(invariant)
    return risk.in_paxos if algorithm == "Paxos" and risk.in_paxos else risk.in_the_lab


def _trusts_a_lease(read: actions.Read, world: World) -> bool:
    return read.how == "lease" and not _answers_without_lease(world)


def _of_harm(harm: Harm, step: Step) -> Disaster:
    # The step's violation may add why the shop could not keep its promise, as after a lost disk.
    reasons = (violation.reason for violation in step.violations if violation.reason.startswith(harm.reason))
    alarm = alarm_of(harm.invariant)
    victims = tuple(shortened(victim) for victim in harm.victims)
    reason = next(reasons, harm.reason)
    if (
        harm.invariant == TOLD_FREE
        and isinstance(step.action, actions.Read)
        and _trusts_a_lease(step.action, step.world)
    ):
        alarm = alarm._replace(headline=alarm_of("Lease").headline)
        reason = _TEXTS["reasons"]["lease"].format(server=step.action.server, seat=harm.seat, customer=victims[0])
    return Disaster(
        Gravity.SOLD_TWICE if harm.invariant == TWO_TICKETS else Gravity.CHEATED,
        harm.invariant,
        alarm.stamp,
        alarm.headline,
        cut(reason),
        victims,
        servers=tuple(server for server in harm.servers if server in step.world.servers),
        seat=shortened(harm.seat),
    )


def _is_erased(sale: Sale, world: World) -> bool:
    return sale.request.entry is not None and not sale.request.is_anywhere_in(world)


def _erased(sale: Sale, cause: Disaster) -> Disaster:
    texts, server = _TEXTS["erased"], sale.request.server
    return Disaster(
        Gravity.SALE_ERASED,
        cause.invariant,
        texts["stamp"],
        headline=texts["headline"].format(customer=sale.customer),
        reason=_TEXTS["reasons"]["erased"].format(server=server, seat=sale.seat, customer=sale.customer),
        victims=(sale.customer,),
        servers=(server,),
        seat=sale.seat,
    )


def _double_sales(sales: Sequence[Sale]) -> list[tuple[Sale, Sale]]:
    first_of_seat: dict[str, Sale] = {}
    pairs = [(first_of_seat.setdefault(sale.seat, sale), sale) for sale in sales]
    return [(first, second) for first, second in pairs if first.customer != second.customer]


def _sold_twice(first: Sale, second: Sale, has_crashed: bool) -> Disaster:
    alarm = alarm_of(TWO_TICKETS)
    first_server, second_server = first.request.server, second.request.server
    if first_server == second_server:
        kind = "one_seller"
    elif not has_crashed and first.was_in_silence and second.was_in_silence:
        kind = "silence"
    else:
        kind = "two_sellers"
    reason = _TEXTS["reasons"][kind].format(
        seat=first.seat,
        first=first.customer,
        second=second.customer,
        first_server=first_server,
        second_server=second_server,
    )
    return Disaster(
        Gravity.SOLD_TWICE,
        TWO_TICKETS,
        alarm.stamp,
        alarm.headline,
        reason,
        victims=(first.customer, second.customer),
        servers=tuple(dict.fromkeys((first_server, second_server))),
        seat=first.seat,
    )
