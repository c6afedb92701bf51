"""Compare what two servers send and tell their clients; see the table in `claims.py`."""

import itertools
from typing import Any

from raft_lab.compare.case import Case, Contrast
from raft_lab.raft import messages as rpc
from raft_lab.raft.clients import ANSWERED
from raft_lab.raft.state import Accepted, Applied, HeartbeatTimeout, ReadDone, Rejected, State


def vote(c: Case) -> Contrast | None:
    """Compare the replies to a request for a vote."""
    m = c.message
    if not isinstance(m, rpc.RequestVote | rpc.PreVote):
        return None
    answers = [a for a in c.found.messages if isinstance(a, rpc.RequestVoteReply | rpc.PreVoteReply) and a.dst == m.src]
    if c.is_stale and not c.found.messages:
        return None
    right = next((a for a in c.right.messages if isinstance(a, rpc.RequestVoteReply | rpc.PreVoteReply)), None)
    if right is None:  # leader stickiness: the request is ignored
        return (f"{c.before.id} should ignore the request;", "your code replies.") if answers else None
    if len(answers) != 1 or type(answers[0]) is not type(right):
        return f"{c.before.id} should send {m.src} one reply;", f"your code sends {_what_is_sent(c)}."
    if answers[0].vote_granted != right.vote_granted:
        should, does = ("grant", "refuses") if right.vote_granted else ("refuse", "grants")
        return f"{c.before.id} should {should} the vote;", f"your code {does} it."
    if answers[0].term != right.term:
        whose = "the requested term" if right.term != c.right.state.current_term else "the current term"
        return f"The reply should carry {whose}, {right.term};", f"yours carries {answers[0].term}."
    return None


def _what_is_sent(c: Case) -> str:
    count = len(c.found.messages)
    return "nothing" if not count else "something else" if count == 1 else f"{count} messages"


def campaign(c: Case) -> Contrast | None:
    """Compare the requests for votes: each other voter gets one, with the end of the candidate's log."""
    kinds = (rpc.RequestVote, rpc.PreVote)
    wanted = {m for m in c.right.messages if isinstance(m, kinds)}
    asked = {m for m in c.found.messages if isinstance(m, kinds)}
    voters = {m.dst for m in wanted}
    if missing := sorted(wanted - asked, key=lambda m: m.dst):
        m = missing[0]
        last = f"lastLogIndex {m.last_log_index} and lastLogTerm {m.last_log_term}"
        return f"{m.src} should send {m.dst} a {type(m).__name__} of term {m.term} with {last};", "your code does not."
    if not wanted and asked:
        return f"{c.before.id} should not ask for votes;", f"your code asks {min(m.dst for m in asked)}."
    extra = [m for m in asked - wanted if m.dst in voters]
    return ("Each voter should get one request;", f"your code sends {extra[0].dst} two.") if extra else None


def answer(c: Case) -> Contrast | None:
    """Compare the replies to AppendEntries and InstallSnapshot."""
    m = c.message
    if not isinstance(m, rpc.AppendEntries | rpc.InstallSnapshot):
        return None
    kind = rpc.AppendEntriesReply if isinstance(m, rpc.AppendEntries) else rpc.InstallSnapshotReply
    right = next(a for a in c.right.messages if isinstance(a, kind))
    answers: list[Any] = [a for a in c.found.messages if isinstance(a, kind) and a.dst == m.src]
    if (c.is_stale or c.remembers) and not c.found.messages:
        return None
    if len(answers) != 1 or len(c.found.messages) != 1:
        return f"{c.before.id} should send {m.src} one reply;", f"your code sends {_what_is_sent(c)}."
    found = answers[0]
    if isinstance(right, rpc.AppendEntriesReply) and right.success != found.success:
        should, does = ("accept", "refuses") if right.success else ("refuse", "accepts")
        return f"{c.before.id} should {should} this AppendEntries;", f"your code {does} it."
    if found.term != right.term:
        return f"The reply should carry the current term, {right.term};", f"yours carries {found.term}."
    if isinstance(right, rpc.AppendEntriesReply) and not right.success and not c.is_stale:
        return _refusal(c, right, found)
    most = max(right.match_index, c.right.state.commit_index)
    if getattr(right, "success", right.match_index) and not right.match_index <= found.match_index <= most:
        return f"The reply's matchIndex should be {right.match_index};", f"yours is {found.match_index}."
    return None


def _refusal(c: Case, right: rpc.AppendEntriesReply, found: Any) -> Contrast | None:
    if found.prev_log_index != right.prev_log_index:
        return f"The reply's prevLogIndex should be {right.prev_log_index};", f"yours is {found.prev_log_index}."
    end = c.before.log.last_index + 1 if c.is_free else 0  # hashicorp/raft always names the end of the log
    if not 0 <= found.conflict_index <= max(right.prev_log_index, end):
        most = right.prev_log_index
        return f"The reply's conflictIndex should be at most {most};", f"yours is {found.conflict_index}."
    return None


def sending(c: Case) -> Contrast | None:
    """Check that everything the class sends is true, and that it was the server's turn to send it."""
    replicates = any(isinstance(m, rpc.AppendEntries | rpc.InstallSnapshot) for m in c.right.messages)
    leads = replicates or c.found.state.is_leader
    turns = [(type(m), m.dst) for m in c.right.messages]
    for m in c.found.messages:
        if isinstance(m, rpc.AppendEntries | rpc.InstallSnapshot):
            if not leads:
                return "Only a leader should send entries;", f"your code sends {m.dst} an {type(m).__name__}."
            if untrue := _untrue(m, c.found.state):
                return untrue
        elif not isinstance(m, rpc.RequestVote | rpc.PreVote) and (type(m), m.dst) not in turns:
            return f"{c.before.id} should not send {m.dst} {_name(m)};", "your code does."
    # A leader that leaves the cluster may do so without a successor. One that was asked to hand over may not.
    told = c.right.messages if c.right.state.is_leader else ()
    missing = [m for m in told if isinstance(m, rpc.TimeoutNow) and m not in c.found.messages]
    return (f"{c.before.id} should send {missing[0].dst} a TimeoutNow;", "your code does not.") if missing else None


def disk(c: Case) -> Contrast | None:
    """Check that votes, campaigns and acknowledgements wait until the state behind them is on disk."""
    state, written = c.found.state, c.found.state.disk
    if written is None:
        return None
    for m in c.found.messages:
        match m:
            case rpc.RequestVote() | rpc.RequestVoteReply(vote_granted=True):
                stored = (written.current_term, written.voted_for) == (state.current_term, state.voted_for)
            case rpc.AppendEntriesReply(success=True) | rpc.InstallSnapshotReply():
                stored = written.current_term == state.current_term and m.match_index <= state.durable_index
            case _:
                continue
        if not stored and m not in state.waiting:
            return f"{m.src} should write to disk before it sends {_name(m)};", "your code sends it too early."
    return None


def _untrue(m: rpc.AppendEntries | rpc.InstallSnapshot, sender: State) -> Contrast | None:
    held = sender.log
    if m.term != sender.current_term:
        return f"A message should carry its sender's term, {sender.current_term};", f"yours carries {m.term}."
    if isinstance(m, rpc.InstallSnapshot):
        return None if m.snapshot == held.snapshot else ("The leader should send its own snapshot;", "yours differs.")
    if not held.snapshot.last_included_index <= m.prev_log_index <= held.last_index:
        return "prevLogIndex should be the index of an entry in the leader's log;", f"yours is {m.prev_log_index}."
    if m.prev_log_term != (term := held.term(m.prev_log_index)):
        return f"prevLogTerm should be that of entry {m.prev_log_index}, {term};", f"yours is {m.prev_log_term}."
    if m.entries != held.after(m.prev_log_index, len(m.entries)):
        return f"The message should contain the log's entries from {m.prev_log_index + 1} on;", "yours is different."
    if m.leader_commit > sender.commit_index:
        return f"leaderCommit should be at most {sender.commit_index};", f"yours is {m.leader_commit}."
    return None


def heartbeat(c: Case) -> Contrast | None:
    """Check that a new leader and every heartbeat reach all members."""
    elected = c.right.state.is_leader and not c.before.is_leader
    if not (elected or isinstance(c.situation.event, HeartbeatTimeout)):
        return None
    kinds = (rpc.AppendEntries, rpc.InstallSnapshot)
    reached = {m.dst for m in c.found.messages if isinstance(m, kinds)}
    missing = sorted({m.dst for m in c.right.messages if isinstance(m, kinds)} - reached)
    who = "A new leader" if elected else "The leader"
    return (f"{who} should send every server a heartbeat;", f"your code skips {missing[0]}.") if missing else None


def clients(c: Case) -> Contrast | None:
    """Compare what clients and administrators are told."""
    if c.right.state.is_leader and not c.found.state.is_leader:
        return None  # it has stepped down after a handover, and its clients ask the next leader
    for one, other in itertools.zip_longest(c.right.answers, c.found.answers):
        match one, other:
            case Rejected(leader_id), Rejected(told):
                same = told in (leader_id, None)
            case Applied(index, command, reply), Applied(where):
                same = other == Applied(index, command, reply) or (reply == ANSWERED and where == index)
            case _:
                same = one == other
        if not same:
            return f"In Raft, the client {_told(one)};", f"with your code, it {_told(other)}."
    return None


def _told(said: object) -> str:
    match said:
        case Accepted(index, term):
            return f"learns that its request is entry {index} of term {term}"
        case Rejected(leader_id):
            return f"is rejected and redirected to {leader_id}" if leader_id else "is rejected"
        case Applied(index, _, reply):
            return f"gets {reply!r} for entry {index}"
        case ReadDone(_, index):
            return f"reads the state as of entry {index}"
    return "gets no reply yet"


def _name(m: rpc.Message) -> str:
    name = type(m).__name__
    return ("an " if name[0] in "AI" else "a ") + name
