"""Facts about a primary and its backup. They have no terms, votes or logs, so they need facts of their own."""

from dataclasses import replace

from raft_lab.base.words import names
from raft_lab.raft import AppendEntries, Message, Rejected
from raft_lab.sim import actions
from raft_lab.sim.narration.facts.commands import operation_of
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.wording import Fact
from raft_lab.sim.shop.orders import key_of, order_of


def backup_event(step: ServerStep, silence_ms: str) -> list[Fact]:
    """Explain what a primary or a backup did. `silence_ms` is for how long it had received nothing, or ''."""
    role = _role(step)
    match step.action:
        case actions.Crash():
            return [step.fact("shop_crashes" if step.new.machine.data == step.old.machine.data else "loses_data")]
        case actions.Wipe():  # a kind of Restart, so it must come first
            return [step.fact("shop_wiped", role=role)]
        case actions.Restart():
            return [step.fact("shop_restarts", role=role)]
        case actions.Pause():
            return [step.fact("pause")]
        case actions.Wake():
            return [step.fact("shop_wakes", role=role)]
    return [*_event(step), *_change_of_role(step, silence_ms)] or [step.fact("stays_in_role", role=role)]


def _role(step: ServerStep) -> str:
    return "primary" if step.new.is_leader else "backup"


def _other_server(step: ServerStep) -> str:
    return names([name for name in step.before.servers if name != step.name])


def _event(step: ServerStep) -> list[Fact]:
    other, reply = _other_server(step), step.done.reply
    if isinstance(reply, Rejected):
        return [step.fact("shop_refuses", reason=reply.reason or "it gives no reason")]
    if isinstance(step.message, AppendEntries):
        return _copies(step, step.message) or [step.fact("hears_primary", src=other, role=_role(step))]
    if step.message is not None:
        has_news = step.new.extra.get("confirmed") != step.old.extra.get("confirmed")
        return [step.fact("sale_confirmed" if has_news else "primary_is_answered", peer=other)]
    sends_sales = any(isinstance(m, AppendEntries) and m.entries for m in step.done.sent)
    if isinstance(step.action, actions.Heartbeat) and step.done.sent:
        return [step.fact("sends_sales_again" if sends_sales else "primary_heartbeat", to=other)]
    if step.done.answers:
        return [step.fact("answers_alone"), *([step.fact("sends_sale", to=other)] if sends_sales else [])]
    return []


def _copies(step: ServerStep, m: AppendEntries) -> list[Fact]:
    """Say what becomes of each sale in a message."""
    facts = []
    for entry in m.entries:
        if (sale := order_of(operation_of(entry.value))) is None:
            continue
        owner_before = step.old.machine.data.get(key_of(sale.seat))
        owner = step.new.machine.data.get(key_of(sale.seat))
        if owner == sale.customer:
            kind = "knows_sale" if owner_before == owner else "copies_sale"
            facts.append(step.fact(kind, src=m.src, seat=sale.seat, customer=owner))
        elif owner is not None:
            facts.append(step.fact("keeps_own_sale", src=m.src, seat=sale.seat, customer=sale.customer, owner=owner))
    return facts


def _change_of_role(step: ServerStep, silence_ms: str) -> list[Fact]:
    other = _other_server(step)
    if step.new.is_leader == step.old.is_leader:
        return []
    if step.old.is_leader:
        return [step.fact("is_backup_again", other=other)]
    if silence_ms:
        return [step.fact("takes_over_after", other=other, ms=silence_ms)]
    return [step.fact("takes_over", other=other)]


def on_the_cable(fact: Fact, action: actions.Action) -> Fact:
    """Return a fact about the network without Raft's words for majorities and messages."""
    if isinstance(action, actions.Partition):
        one, other = sorted(name for group in action.groups for name in group)
        return Fact("cut", data={"src": one, "dst": other, "ends": frozenset((one, other))})
    message: Message | None = getattr(action, "message", None)
    if isinstance(message, AppendEntries) and message.entries:
        return replace(fact, data={**fact.data, "what": f"{message.src}'s copy of its sales"})
    return fact
