"""One step of a run on the student's servers, with everything that the servers have promised so far."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TypeVar

from raft_lab.raft import Log, Message, Outcome, State
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply
from raft_lab.raft.state import OWN_FIELDS
from raft_lab.sim import World
from raft_lab.sim.actions import Action, Crash, Deliver, Timeout

M = TypeVar("M")
InTerm = tuple[str, int]  # a server and a term


@dataclass(frozen=True)
class Ledger:
    """What the servers have told each other. Unlike their fields, this means the same in every design.

    Attributes:
        ballots: the first candidate to which each server gave its vote in each term.
        supporters: the votes that have reached each candidate, unless it has crashed since.
        leaders_logs: the log of each term's leader, when it last led.
        confirmed: the highest match_index that each follower has sent in each term.
        followed: the leader whose message each server has accepted, unless the server has crashed since.
    """

    ballots: Mapping[InTerm, str] = field(default_factory=dict)
    supporters: Mapping[InTerm, frozenset[str]] = field(default_factory=dict)
    leaders_logs: Mapping[int, Log] = field(default_factory=dict)
    confirmed: Mapping[InTerm, int] = field(default_factory=dict)
    followed: Mapping[InTerm, str] = field(default_factory=dict)

    def after(self, action: Action, outcome: Outcome) -> Ledger:
        """Return the ledger after one more step."""
        state = outcome.state
        key = (state.id, state.current_term)
        ledger = self
        if state.is_leader and self.leaders_logs.get(state.current_term) is not state.log:
            ledger = replace(self, leaders_logs={**self.leaders_logs, state.current_term: state.log})
        match action:
            case Timeout():
                supporters = {**self.supporters, key: frozenset({state.id})}
                return replace(ledger, ballots={key: state.id, **self.ballots}, supporters=supporters)
            case Crash():
                return replace(ledger, supporters=_without(self.supporters, key), followed=_without(self.followed, key))
            case Deliver(message) if message.term == state.current_term:
                return ledger._after_message(message, outcome.messages)
        return ledger

    def _after_message(self, m: Message, sent: tuple[Message, ...]) -> Ledger:
        key = (m.dst, m.term)
        if isinstance(m, RequestVoteReply) and m.vote_granted and key in self.supporters:
            return replace(self, supporters={**self.supporters, key: self.supporters[key] | {m.src}})
        for reply in sent:
            if isinstance(m, RequestVote) and isinstance(reply, RequestVoteReply) and reply.vote_granted:
                return replace(self, ballots={key: m.src, **self.ballots})
            if isinstance(m, AppendEntries) and isinstance(reply, AppendEntriesReply) and reply.success:
                highest = max(reply.match_index, self.confirmed.get(key, 0))
                return replace(self, confirmed={**self.confirmed, key: highest}, followed={**self.followed, key: m.src})
        return self


def _without(known: Mapping[InTerm, M], forgotten: InTerm) -> dict[InTerm, M]:
    return {key: value for key, value in known.items() if key != forgotten}


@dataclass(eq=False, slots=True)
class Moment:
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
    """

    action: Action
    message: Message | None
    old: State
    new: State
    outcome: Outcome
    before: World
    after: World
    ledger: Ledger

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

    def sent(self, kind: type[M], to: str = "") -> list[M]:
        """Return the messages of one kind that the server sent; with `to`, only those for that server."""
        return [m for m in self.outcome.messages if to in ("", m.dst) and isinstance(m, kind)]

    def left_out(self, kind: type) -> list[str]:
        """Return the peers to which the server sent no message of this kind."""
        return [peer for peer in self.after.servers if peer != self.new.id and not self.sent(kind, peer)]


def sending_step(steps: Sequence[Moment]) -> Moment | None:
    """Return the latest step that sent the message of the last step, or None if no message arrives there."""
    return next((step for step in reversed(steps) if steps[-1].message in step.outcome.messages), None)
