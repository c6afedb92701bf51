"""Short ways to say what a server looks like, and to let one thing happen to it."""

from __future__ import annotations

from dataclasses import fields, replace

from raft_lab import (
    AppendEntriesReply,
    Candidate,
    Command,
    Configuration,
    Entry,
    Follower,
    Leader,
    Log,
    Message,
    Progress,
    Server,
    State,
)
from raft_lab.base.values import FrozenMap
from raft_lab.raft.log import Snapshot
from raft_lab.raft.machine import Machine
from raft_lab.raft.state import ClientRequest, ElectionTimeout, HeartbeatTimeout, Outcome, Receive

THREE = Configuration({"S1", "S2", "S3"})
FIVE = Configuration({"S1", "S2", "S3", "S4", "S5"})


def log(*terms: int, configuration: Configuration = THREE) -> Log:
    """A log with an entry for each term; entries of equal index and term are equal."""
    return Log(Snapshot(configuration), entries(*terms))


def entries(*terms: int, first: int = 1) -> tuple[Entry, ...]:
    """Entries from index `first` on, as `log` has them."""
    return tuple(Entry(term, Command(f"set e{index} {term}")) for index, term in enumerate(terms, start=first))


def server(
    *terms: int,
    term: int | None = None,
    vote: str | None = None,
    commit: int = 0,
    role: Follower | Candidate | Leader | None = None,
    id: str = "S1",
    configuration: Configuration = THREE,
) -> State:
    """A server whose log holds entries of `terms`; its own term is the last of them if not given."""
    return State(
        id,
        term if term is not None else max(terms, default=1),
        vote,
        log(*terms, configuration=configuration),
        commit_index=commit,
        last_applied=commit,
        machine=Machine(FrozenMap({f"e{index}": str(terms[index - 1]) for index in range(1, commit + 1)})),
        role=role or Follower(),
    )


def leader(*terms: int, match: dict[str, int] | None = None, next_: dict[str, int] | None = None, **options) -> State:
    """A leader that voted for itself; what it knows of followers is `match` and `next_` (its log's end + 1)."""
    known: dict[str, Progress] = {}
    configuration = options.get("configuration", THREE)
    for peer in configuration.members:
        if peer != options.get("id", "S1"):
            matched = (match or {}).get(peer, 0)
            known[peer] = Progress((next_ or {}).get(peer, max(matched, len(terms)) + 1), matched, acked_at=0)
    return server(*terms, vote=options.get("id", "S1"), role=Leader(known), **options)


def receive(state: State, message: Message, engine: type[Server] = Server) -> Outcome:
    return engine.step(state, Receive(message))


def time_out(state: State, engine: type[Server] = Server) -> Outcome:
    return engine.step(state, ElectionTimeout())


def beat(state: State, engine: type[Server] = Server) -> Outcome:
    return engine.step(state, HeartbeatTimeout())


def ask(state: State, op: str, engine: type[Server] = Server) -> Outcome:
    return engine.step(state, ClientRequest(op))


def sent(outcome: Outcome) -> tuple[Message, ...]:
    """The messages sent, without the number of their round and the time, which only reads look at."""
    unset = {"round", "sent_at"}
    return tuple(
        replace(m, **{part.name: part.default for part in fields(m) if part.name in unset}) for m in outcome.messages
    )


def answer(outcome: Outcome) -> Message:
    """The one message sent."""
    (message,) = sent(outcome)
    return message


def indexes(state: State, peer: str) -> tuple[int, int]:
    """nextIndex and matchIndex, as a leader has them for `peer`."""
    assert isinstance(state.role, Leader)
    known = state.role.progress[peer]
    return known.next_index, known.match_index


def terms(state: State) -> list[int]:
    return [entry.term for _, entry in state.log]


# In the states below, the current term, the last entry's term, the commit index and the last index all differ. The
# server is S3 of five, so other names sort before and after its own. This exposes code that uses the wrong one.

OLD_TERMS = (1, 2, 2, 4, 5, 5)


def s3(role: Follower | Candidate | None = None, **options) -> State:
    """Return S3 in term 7. It has six entries from earlier terms, of which four are committed."""
    return server(*OLD_TERMS, **{"term": 7, "commit": 4, "id": "S3", "configuration": FIVE, "role": role, **options})


def s3_leading(own_entries: int = 0, **options) -> State:
    """Return `s3()` as the leader, with this many more entries from its own term."""
    return leader(
        *OLD_TERMS, *[7] * own_entries, **{"term": 7, "commit": 4, "id": "S3", "configuration": FIVE, **options}
    )


def with_role(state: State, **changes) -> State:
    """Return the state with some fields of its role changed."""
    return replace(state, role=replace(state.role, **changes))


def with_progress(state: State, *peers: str, **changes) -> State:
    """Return a leader's state with some fields of its records for `peers` changed."""
    for peer in peers:
        state = replace(state, role=state.role.with_progress(peer, replace(state.role.progress[peer], **changes)))
    return state


def behind_in_applying(state: State) -> State:
    """Return the state with its last two committed entries not applied yet. Figure 2 allows that."""
    applied = server(*terms(state), commit=state.commit_index - 2)
    return replace(state, last_applied=applied.last_applied, machine=applied.machine)


def success(state: State, peer: str, match_index: int, **echoed: int) -> AppendEntriesReply:
    """Return the reply in which `peer` tells this leader that their logs match up to `match_index`."""
    return AppendEntriesReply(peer, state.id, state.current_term, True, match_index, **echoed)


def changes_nothing(outcome: Outcome, before: State) -> bool:
    """Return whether a step kept the state and the timers, and sent no message and no answer."""
    return outcome == Outcome(before, (), False, ())
