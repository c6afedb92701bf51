"""Facts in the words of a state machine: who asks for what, who gets an answer, and what entries mean."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from raft_lab.base.words import names
from raft_lab.raft import Applied, Command, Log
from raft_lab.sim.actions import Propose, Read
from raft_lab.sim.narration.facts.paxos_state import has_created
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.machine_words import MachineWords
from raft_lab.sim.narration.wording import Entries, Fact
from raft_lab.sim.shop.customers import Status
from raft_lab.sim.shop.orders import question_of
from raft_lab.sim.shop.words import question_answered, question_asked

MAX_ENTRIES_NAMED = 6  # longer ranges of entries are told only by their indexes
ERASING = ("deletes", "deletes_needlessly", "deletes_rest", "overwrites")  # their entries are only in the old log


class NamedEntries(Entries):
    """A range of log entries that prints with what a state machine calls the commands in it."""

    called: str
    has_others: bool

    def __str__(self) -> str:
        if self.has_others:
            return f"{super().__str__()} (with {self.called})"
        if self.first == self.last:
            return f"{self.called} ({super().__str__()})"
        return f"{super().__str__()} ({self.called})"


def operation_of(value: object) -> Any:
    """Return the operation in an entry's value, or None if that is no command, or only opens a session."""
    if not isinstance(value, Command) or (value.client and value.seq == 0):
        return None
    return value.op


def operations(log: Log, entries: Entries) -> dict[int, Any]:
    """Return the operations of the commands among a few entries, by index. Return none if `log` lacks an entry."""
    if (
        entries.first < log.first_index
        or entries.last > log.last_index
        or entries.last - entries.first >= MAX_ENTRIES_NAMED
    ):
        return {}
    by_index = {index: operation_of(log.entry(index).value) for index in range(entries.first, entries.last + 1)}
    return {index: op for index, op in by_index.items() if op is not None}


def with_named_entries(step: ServerStep, facts: Sequence[Fact], words: MachineWords) -> list[Fact]:
    """Return the facts with the state machine's names for their entries, such as "Ben's order (entry 2)"."""
    return [_with_names(step, fact, words) if "entries" in fact.data else fact for fact in facts]


def _with_names(step: ServerStep, fact: Fact, words: MachineWords) -> Fact:
    entries = NamedEntries(*fact.data["entries"])
    log = step.old.log if fact.kind in ERASING else step.new.log
    called = [name for op in operations(log, entries).values() if (name := words.name(op))]
    if not called:
        return fact
    entries.called = names(list(dict.fromkeys(called)))
    entries.has_others = len(called) <= entries.last - entries.first
    return replace(fact, kind="erases" if fact.kind == "deletes" else fact.kind, data={**fact.data, "entries": entries})


def client_asks(step: ServerStep, words: MachineWords) -> Iterator[Fact]:
    """Say that a client sends a command, if the state machine has words for that."""
    action = step.action
    if isinstance(action, Read) and step.before.is_shop and (question := question_of(action.id)):
        yield step.fact("customer_asks", words=question_asked(question))
    if not isinstance(action, Propose) or operation_of(Command(action.op, action.client, action.seq)) is None:
        return
    if asking := words.asking(action.op):
        yield step.fact("client_asks", words=asking, operation=action.op)


def clients_hear(step: ServerStep, words: MachineWords) -> Iterator[Fact]:
    """Say which clients get an answer, if the state machine has words for that."""
    if not step.done.answers:
        return
    if step.before.is_shop:
        yield from _customers_hear(step, words)
        return
    for answer in answers_to_waiting_clients(step):
        yield from _hearing(step, answer.command.op, answer.reply, answer.index, words)


def _customers_hear(step: ServerStep, words: MachineWords) -> Iterator[Fact]:
    """Say what the customers' diary has recorded in this step, in the order of the log."""
    told = step.done.world.customers.told_since(step.before.customers)
    for visit in sorted(told, key=lambda visit: visit.index):
        if visit.status is not Status.ANSWERED:
            continue
        if visit.read:
            yield step.fact("customer_hears", words=question_answered(visit.order, visit.answer))
        else:
            yield from _hearing(step, str(visit.order), visit.answer, visit.index, words)


def _hearing(step: ServerStep, op: Any, reply: Any, index: int, words: MachineWords) -> Iterator[Fact]:
    if hearing := words.hearing(op, reply):
        yield step.fact("client_hears", words=hearing, operation=op, reply=reply, index=index)


def answers_to_waiting_clients(step: ServerStep) -> Iterator[Applied]:
    """Yield the answers to commands that the server has received itself, and has not crashed since.

    A new leader also applies the commands of earlier terms, but their clients may be waiting at another server.
    """
    for answer in step.done.answers:
        if isinstance(answer, Applied) and operation_of(answer.command) is not None and _was_asked_here(step, answer):
            yield answer


def _was_asked_here(step: ServerStep, answer: Applied) -> bool:
    log = step.old.log
    if log.first_index <= answer.index <= log.last_index:
        return step.old.is_leader and has_created(step.before, step.old, answer.index)
    return isinstance(step.action, Propose) and answer.command.op == step.action.op  # it is answered at once
