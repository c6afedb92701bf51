"""Describe situations in words."""

import tomllib
from pathlib import Path

from raft_lab.compare.situations.situation import Situation
from raft_lab.raft import Log, messages as rpc, state as raft


def situation_in_words(situation: Situation) -> str:
    """Describe the server's state, then the event."""
    state, event = situation.state, situation.event
    message = event.message if isinstance(event, raft.Receive) else None
    known = (_voter_in_words if isinstance(message, rpc.RequestVote | rpc.PreVote) else _state_in_words)(state)
    late = f" Its clock shows {situation.now // 1_000_000} s." if situation.now > 60_000_000 else ""
    role = role_in_words(state.role, f" in term {state.current_term}")
    return f"{state.id} is {role}. {known}{late} {_event_in_words(situation)}"


def log_in_words(log: Log) -> str:
    """Return a log as its snapshot, if any, and the terms of its entries: `[terms 1 1 2]`."""
    kept = log.after(log.last_index - 12) if len(log) > 12 else log.after(log.snapshot.last_included_index)
    shown = f"[{'… ' * (len(log) > 12)}term{'s' * (len(kept) > 1)} {' '.join(str(entry.term) for entry in kept)}]"
    base = log.snapshot
    if not base.last_included_index:
        return shown if len(log) else "empty"
    snapshot = f"a snapshot up to entry {base.last_included_index} (term {base.last_included_term})"
    return f"{snapshot}, followed by {shown}" if len(log) else snapshot


def role_in_words(role: raft.Role, when: str = "") -> str:
    """Describe a server's role. `when` may add its term."""
    match role:
        case raft.Candidate(votes) | raft.PreCandidate(votes):
            kind = "candidate" if isinstance(role, raft.Candidate) else "pre-candidate"
            given = f"vote{'s' * (len(votes) != 1)}" + f" (from {', '.join(sorted(votes))})" * bool(votes)
            return f"a {kind}{when} with {len(votes) or 'no'} {given}"
        case raft.Leader():
            return f"the leader{when.replace('in', 'of')}"
    return f"a follower{when}"


def _voter_in_words(state: raft.State) -> str:
    whom = "itself" if state.voted_for == state.id else state.voted_for
    vote = f"has voted for {whom}" if whom else "has not voted in this term"
    last = f"ends with entry {state.log.last_index} of term {state.log.last_term}"
    return f"It {vote}, and its log {last if state.log.last_index else 'is empty'}."


def _state_in_words(state: raft.State) -> str:
    parts = [f"Its log is {log_in_words(state.log)}"]
    if state.commit_index > state.log.snapshot.last_included_index:
        parts.append(f"its commitIndex is {state.commit_index}")
    if state.voted_for not in (None, state.id):
        parts.append(f"it has voted for {state.voted_for}")
    if state.configuration.is_joint or state.configuration.learners or len(state.configuration.voters) != 3:
        parts.append(f"its {'joint ' * state.configuration.is_joint}configuration is {state.configuration}")
    text = f"{', '.join(parts[:-1])}, and {parts[-1]}." if len(parts) > 1 else f"{parts[0]}."
    if isinstance(state.role, raft.Leader):
        alike: dict[tuple[int, int], list[str]] = {}
        for name, peer in sorted(state.role.progress.items()):
            alike.setdefault((peer.next_index, peer.match_index), []).append(name)
        for (following, matching), names in alike.items():
            text += f" For {', '.join(names)}, nextIndex is {following} and matchIndex is {matching}."
        if state.role.transferee:
            text += f" It is handing leadership over to {state.role.transferee}."
    return text


_WORDS: dict[str, str] = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))


def _event_in_words(situation: Situation) -> str:
    event, name = situation.event, situation.state.id
    match event.message if isinstance(event, raft.Receive) else event:
        case raft.ChangeConfiguration(voters) as m:
            how = " in a single-server change" if m.single else ""
            return f"An administrator asks for these voters{how}: {', '.join(sorted(voters)) or 'none'}."
        case raft.QuorumTimeout():
            heard = sorted(situation.state.role.in_touch) if isinstance(situation.state.role, raft.Leader) else []
            return f"During the last election timeout, {name} heard from {', '.join(heard) or 'no other server'}."
        case rpc.RequestVote() | rpc.PreVote() as m:
            asked = f"asks for {name}'s {'vote' if isinstance(m, rpc.RequestVote) else 'pre-vote'}"
            last = f"ends with entry {m.last_log_index} of term {m.last_log_term}" if m.last_log_index else "is empty"
            is_newer = isinstance(m, rpc.RequestVote) and m.term > situation.state.current_term
            moves = f" {name} first moves to term {m.term}, in which it has not voted yet." if is_newer else ""
            return f"{m.src} {asked} in term {m.term}. {m.src}'s log {last}.{moves}"
        case rpc.RequestVoteReply() | rpc.PreVoteReply() as m:
            kind = "vote" if isinstance(m, rpc.RequestVoteReply) else "pre-vote"
            return f"{m.src}'s reply from term {m.term} arrives: {kind} {'granted' if m.vote_granted else 'refused'}."
        case rpc.AppendEntries() as m:
            terms = " ".join(str(e.term) for e in m.entries)
            what = f"entries [terms {terms}]" if len(m.entries) > 1 else f"an entry of term {terms}"
            place = f"prevLogIndex {m.prev_log_index}" + f", prevLogTerm {m.prev_log_term}" * bool(m.prev_log_index)
            sent = f"{m.src}, the leader of term {m.term}, sends {what if m.entries else 'a heartbeat'}"
            return f"{sent} with {place} and leaderCommit {m.leader_commit}."
        case rpc.AppendEntriesReply(success=False) as m:
            hint = f" and suggests trying from entry {m.conflict_index}" if m.conflict_index else ""
            refused = f"it refuses the message with prevLogIndex {m.prev_log_index}"
            return f"{m.src}'s reply from term {m.term} arrives: {refused}{hint}."
        case it:
            return _WORDS[type(it).__name__].format(server=name, it=it)
