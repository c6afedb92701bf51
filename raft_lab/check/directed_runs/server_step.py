"""One step of a directed run, as the promises see it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from raft_lab.check.directed_runs.ledger import InTerm, Ledger
from raft_lab.raft import Message, Outcome, State
from raft_lab.raft.state import OWN_FIELDS
from raft_lab.sim import World
from raft_lab.sim.actions import Action


@dataclass(eq=False, slots=True)
class ServerStep:
    """One step of one server.

    Attributes:
        action: what happened.
        message: the message that arrived, or None.
        old: the server's state before the step.
        new: its state after the step.
        outcome: what it did.
        before: the world before the step, without messages.
        after: the world after it, without messages.
        ledger: what has been promised, including this step.
        has_departed: whether this step or an earlier one may differ from Raft's. Only `HarmTrial` finds that out.
    """

    action: Action
    message: Message | None
    old: State
    new: State
    outcome: Outcome
    before: World
    after: World
    ledger: Ledger
    has_departed: bool = True

    @property
    def key(self) -> InTerm:
        """The server and its new term, as the ledger lists them."""
        return self.new.id, self.new.current_term

    @property
    def majority(self) -> int:
        """How many servers are a majority."""
        return len(self.after.servers) // 2 + 1

    @property
    def still_leads(self) -> bool:
        """Whether the server leads the same term before and after the step."""
        return self.old.is_leader and self.new.is_leader and self.old.current_term == self.new.current_term

    @property
    def changed_own_fields(self) -> set[str]:
        """The fields that the step has changed, among those that the lab does not show."""
        old, new = (set(state.extra.get(OWN_FIELDS, ())) for state in (self.old, self.new))
        return {name for name, _ in old ^ new}

    def sent[M](self, kind: type[M], to: str = "") -> list[M]:
        """Return the messages of one kind that the server sent; with `to`, only those for that server."""
        return [m for m in self.outcome.messages if to in ("", m.dst) and isinstance(m, kind)]

    def left_out(self, kind: type) -> list[str]:
        """Return the peers to which the server sent no message of this kind."""
        return [peer for peer in self.after.servers if peer != self.new.id and not self.sent(kind, peer)]


def sending_step(steps: Sequence[ServerStep]) -> ServerStep | None:
    """Return the latest step that sent the message of the last step, or None if no message arrives there."""
    return next((step for step in reversed(steps) if steps[-1].message in step.outcome.messages), None)


def useful_actions(steps: Sequence[ServerStep]) -> list[Action]:
    """Return the actions but those that changed no server, answered no client, and sent nothing that arrived."""
    arrived = {step.message for step in steps}

    def is_useful(step: ServerStep) -> bool:
        lets_time_pass = not step.action.actor
        has_effect = step.after is not step.before or bool(step.outcome.answers)
        return has_effect or lets_time_pass or not arrived.isdisjoint(step.outcome.messages)

    return [step.action for step in (*filter(is_useful, steps[:-1]), *steps[-1:])]
