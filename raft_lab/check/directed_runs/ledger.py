"""What the servers have promised each other so far in a run."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from raft_lab.raft import Log, Message, Outcome
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply
from raft_lab.sim.actions import Action, Crash, Deliver, Timeout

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


def _without[M](known: Mapping[InTerm, M], forgotten: InTerm) -> dict[InTerm, M]:
    return {key: value for key, value in known.items() if key != forgotten}
