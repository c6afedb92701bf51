"""Describe a situation in words: the server's role, the parts of its state that matter, and the event."""

from collections import defaultdict
from collections.abc import Sequence
from itertools import groupby

from raft_lab.base.words import counted, names
from raft_lab.check.compare.situations.situation import Crash, Situation
from raft_lab.raft import Command, Log, messages as rpc, state as raft

_MAX_ENTRIES = 12  # a longer log is described term by term
_SECOND_US = 1_000_000
_MATTERS_FOR = {  # the claims of `claims.py` for which a detail is worth reading
    "vote": ("term and vote", "campaign", "disk"),
    "next_index": ("progress", "sending", "heartbeat", "notes"),
    "sessions": ("state machine", "clients"),
}


def _matters(detail: str, about: str) -> bool:
    return about in ("", "error", *_MATTERS_FOR[detail])  # anything may have caused an error


def situation_in_words(situation: Situation, about: str = "") -> str:
    """Describe the server's state, then the event. Leave out what plays no part in the claim that this is `about`."""
    state = situation.state
    event = situation.event
    is_deposed = _hears_of_a_new_leader(state, event)
    sentences = [f"{state.id} is {role_in_words(state.role, state.current_term)}."]
    if isinstance(event, raft.Receive) and isinstance(event.message, rpc.RequestVote | rpc.PreVote):
        sentences.append(_voter_in_words(state))
        if isinstance(state.role, raft.Follower) and state.leader_id and event.message.term == state.current_term:
            sentences.append(f"It knows that {state.leader_id} leads this term.")
    elif isinstance(event, raft.Receive) and isinstance(event.message, rpc.RequestVoteReply | rpc.PreVoteReply):
        sentences += _unusual_members(state)  # logs and indexes play no part in counting votes
    elif isinstance(event, Crash) and about in ("term and vote", "role"):
        if state.voted_for not in (None, state.id):
            sentences.append(f"It has voted for {state.voted_for}.")
    else:
        sentences.append(_state_in_words(state, about))
        if isinstance(state.role, raft.Leader) and not is_deposed and not isinstance(event, raft.Compact | Crash):
            sentences += _leader_in_words(state.role, about)
            if isinstance(event, raft.Receive) and isinstance(event.message, rpc.AppendEntriesReply):
                sentences += _waiting_read_in_words(state.role, event.message)
    if situation.now > 60 * _SECOND_US:  # the time is only worth mentioning if it is unusually late
        sentences.append(f"Its clock shows {situation.now // _SECOND_US} s.")
    if isinstance(event, raft.Receive):
        sentences.append(_message_in_words(event.message, state))
    else:
        sentences.append(_event_in_words(event, state))
    if isinstance(event, Crash) and isinstance(state.role, raft.Follower) and state.voted_for == state.id:
        following = f", but follows {state.leader_id}" if state.leader_id else ""
        sentences.insert(-1, f"It has voted for itself{following}.")
    if is_deposed:
        sentences.append(f"{state.id} first becomes a follower in that term.")
    if _matters("sessions", about):
        sentences += _sessions_in_words(state, event)
    return " ".join(sentences)


def applying_in_words(before: raft.State, after: raft.State) -> str:
    """Describe a step only by the sessions' commands that it applies. Return '' if it applies others, or none."""
    indexes = range(before.last_applied + 1, after.last_applied + 1)
    if not indexes or indexes[0] < after.log.first_index or len(indexes) > _MAX_ENTRIES:
        return ""
    commands = {index: value for index in indexes if isinstance(value := after.log.entry(index).value, Command)}
    if not commands or not all(command.seq for command in commands.values()):
        return ""
    listed = [f"{command.client}'s command {command.seq} (entry {index})" for index, command in commands.items()]
    role = f"{before.id} is {role_in_words(after.role)}."
    return " ".join([role, *_last_commands_in_words(before), f"Now it is time to apply {names(listed)}."])


def _hears_of_a_new_leader(state: raft.State, event: raft.Event | Crash) -> bool:
    request = getattr(event, "message", None)
    if not isinstance(request, rpc.AppendEntries | rpc.InstallSnapshot):
        return False
    return state.is_leader and request.term > state.current_term


def extent_in_words(situations: Sequence[Situation]) -> str:
    """Say how many situations these are, and how large they get. Return '' if there are none."""
    if not situations:
        return ""
    servers = max(len(situation.state.configuration.members) for situation in situations)
    entries = max(situation.state.log.last_index for situation in situations)
    return f"{len(situations):,} situations with up to {servers} servers and {entries} entries"


# States


def log_in_words(log: Log) -> str:
    """Return a log as its snapshot, if any, and the terms of its entries: "3 entries (terms 1, 1, 2)"."""
    snapshot = log.snapshot
    parts = []
    if snapshot.last_included_index:
        parts.append(f"a snapshot up to entry {snapshot.last_included_index} (term {snapshot.last_included_term})")
    if len(log):
        parts.append(_terms_in_words([entry.term for _, entry in log]))
    return ", followed by ".join(parts) or "no entries"


def _terms_in_words(terms: list[int]) -> str:
    shown = ", ".join(map(str, terms))
    if len(terms) == 1:
        return f"1 entry (term {shown})"
    if len(terms) > _MAX_ENTRIES:
        parts = [f"{len(list(same))} of term {term}" for term, same in groupby(terms)]
        if len(parts) > _MAX_ENTRIES:
            parts[:-_MAX_ENTRIES] = ["…"]
        return f"{len(terms)} entries ({', then '.join(parts)})"
    return f"{len(terms)} entries (terms {shown})"


def role_in_words(role: raft.Role, term: int | None = None) -> str:
    """Describe a server's role, and its term if that is given."""
    in_term = "" if term is None else f" in term {term}"
    match role:
        case raft.Candidate(votes):
            return f"a candidate{in_term} with {_votes_in_words(votes)}"
        case raft.PreCandidate(votes):
            return f"a pre-candidate{in_term} with {_votes_in_words(votes)}"
        case raft.Leader():
            return "the leader" if term is None else f"the leader of term {term}"
    return f"a follower{in_term}"


def _votes_in_words(votes: frozenset[str]) -> str:
    if not votes:
        return "no votes"
    count = counted(len(votes), "vote")
    return f"{count} (from {', '.join(sorted(votes))})"


def _voter_in_words(state: raft.State) -> str:
    log = _end_of_log_in_words(state.log.last_index, state.log.last_term)
    if not state.voted_for:
        return f"It has not voted in this term, and its log {log}."
    candidate = "itself" if state.voted_for == state.id else state.voted_for
    return f"It has voted for {candidate}, and its log {log}."


def _end_of_log_in_words(index: int, term: int) -> str:
    return f"ends with entry {index} of term {term}" if index else "is empty"


def _state_in_words(state: raft.State, about: str) -> str:
    """Describe the log, and whatever else is unusual."""
    parts = [f"Its log has {log_in_words(state.log)}"]
    if state.commit_index > state.log.snapshot.last_included_index:
        parts.append(f"its commit_index is {state.commit_index}")
    if state.log.configuration_index >= state.log.first_index:
        parts.append(f"its latest configuration is entry {state.log.configuration_index}")
    if state.voted_for not in (None, state.id) and _matters("vote", about):
        parts.append(f"it has voted for {state.voted_for}")
    if len(parts) > 1:
        parts[-1] = f"and {parts[-1]}"
    return " ".join([f"{', '.join(parts)}.", *_unusual_members(state)])


def _unusual_members(state: raft.State) -> list[str]:
    """Describe the configuration, unless it has just the usual three voters."""
    configuration = state.configuration
    if configuration.is_joint:
        return [f"The cluster is changing its servers, so this server's configuration has two lists: {configuration}."]
    if configuration.learners:
        return [f"Its configuration is {configuration}."]
    if len(configuration.voters) == 1:
        return [f"The only voter is {min(configuration.voters)}."]
    if len(configuration.voters) == 3 and configuration.is_voter(state.id):
        return []
    return [f"The voters are {', '.join(sorted(configuration.voters))}."]


def _leader_in_words(leader: raft.Leader, about: str) -> list[str]:
    """Describe what a leader knows. Followers with the same indexes share a sentence."""
    followers = defaultdict(list)
    for name, peer in sorted(leader.progress.items()):
        next_index = f"its next_index is {peer.next_index} and " if _matters("next_index", about) else ""
        followers[f"{next_index}its match_index is {peer.match_index}"].append(name)
    sentences = [f"For {names(peers)}, {indexes}." for indexes, peers in followers.items()]
    if leader.transferee:
        sentences.append(f"It is handing leadership over to {leader.transferee}.")
    if leader.asked_over:
        sentences.append("In this term, it has already told a successor to start an election.")
    return sentences


def _waiting_read_in_words(leader: raft.Leader, reply: rpc.AppendEntriesReply) -> list[str]:
    """Say which servers have confirmed the oldest read that waits, and whether this reply is too old for it."""
    if not leader.reads:
        return []
    if leader.round > 1:
        return _rounds_in_words(leader, reply)
    needed = leader.reads[0].round
    answered = sorted(name for name, peer in leader.progress.items() if peer.acked_round >= needed)
    so_far = f"So far, it has an answer from {names(answered)}." if answered else "So far, it has no answer."
    sentences = ["It has started a round of heartbeats to confirm a read.", so_far]
    if reply.round < needed:
        sentences.append("The next reply answers an earlier round.")
    return sentences


def _rounds_in_words(leader: raft.Leader, reply: rpc.AppendEntriesReply) -> list[str]:
    """Say for which rounds of heartbeats the reads wait, and which rounds the followers have answered."""
    first, last = leader.reads[0].round, leader.reads[-1].round
    waiting = f"One read waits for round {first}"
    if len(leader.reads) > 1:
        waiting = f"It has {len(leader.reads)} reads, which wait for rounds {first} to {last}"
    rounds = {name: peer.acked_round for name, peer in sorted(leader.progress.items()) if peer.acked_round}
    answered = ", ".join(f"{name} has answered round {number}" for name, number in rounds.items())
    return [
        f"{waiting} of its heartbeats.",
        f"So far, {answered or 'no follower has answered a round'}.",
        f"Now {reply.src} answers round {reply.round}.",
    ]


def _sessions_in_words(state: raft.State, event: raft.Event | Crash) -> list[str]:
    """Say how far each session is, and which of its commands are still to be applied."""
    message = getattr(event, "message", None)
    if not isinstance(message, rpc.AppendEntries | rpc.AppendEntriesReply):
        return []
    entries = dict(state.log)
    if isinstance(message, rpc.AppendEntries):
        entries |= enumerate(message.entries, start=message.prev_log_index + 1)
    waiting = [
        f"{entry.value.client}'s command {entry.value.seq} (“{entry.value}”) at index {index}"
        for index, entry in sorted(entries.items())
        if index > state.last_applied and isinstance(entry.value, Command) and entry.value.seq
    ]
    if not waiting:
        return []
    if len(waiting) > _MAX_ENTRIES:
        waiting[_MAX_ENTRIES:] = ["more"]
    return [*_last_commands_in_words(state), f"{state.id} has not yet applied {', '.join(waiting)}."]


def _last_commands_in_words(state: raft.State) -> list[str]:
    return [
        f"{client}'s last applied command is number {known.seq}." if known.seq else f"{client} has no applied command."
        for client, known in sorted(state.machine.sessions.items())
    ]


# Events


def _event_in_words(event: raft.Event | Crash, state: raft.State) -> str:
    """Describe an event other than the arrival of a message."""
    name = state.id
    match event:
        case Crash():
            return f"{name} crashes."
        case raft.Restart():
            return f"{name} restarts after a crash."
        case raft.ElectionTimeout():
            return f"{name}'s election timer runs out."
        case raft.HeartbeatTimeout():
            return "It is time to send heartbeats."
        case raft.QuorumTimeout():
            in_touch = sorted(state.role.in_touch) if isinstance(state.role, raft.Leader) else []
            return f"During the last election timeout, {name} heard from {', '.join(in_touch) or 'no other server'}."
        case raft.Silence():
            return "The minimum election timeout has passed without a message from a leader."
        case raft.DiskWritten():
            return f"Everything that {name} was writing is now on disk."
        case raft.Compact():
            return "It is time to compact the log."
        case raft.ClientRequest():
            return f"A client sends the command {event.op!r}."
        case raft.ReadRequest():
            return f"A client sends a read request ({event.how})."
        case raft.TransferLeadership():
            return f"An administrator asks {name} to hand leadership over to {event.to}."
        case raft.ChangeConfiguration():
            return _change_in_words(event)
    return f"{name} handles {type(event).__name__}."


def _change_in_words(change: raft.ChangeConfiguration) -> str:
    voters = ", ".join(sorted(change.voters)) or "none"
    if change.single:
        return f"An administrator asks for these voters in a single-server change: {voters}."
    return f"An administrator asks for these voters: {voters}."


def _message_in_words(message: rpc.Message, receiver: raft.State) -> str:
    leader = f"{message.src}, the leader of term {message.term},"
    reply_arrives = f"{message.src}'s reply from term {message.term} arrives"
    match message:
        case rpc.RequestVote() | rpc.PreVote():
            return _vote_request_in_words(message, receiver)
        case rpc.RequestVoteReply() | rpc.PreVoteReply():
            kind = "vote" if isinstance(message, rpc.RequestVoteReply) else "pre-vote"
            decision = "granted" if message.vote_granted else "refused"
            return f"{reply_arrives}: {kind} {decision}."
        case rpc.AppendEntries():
            return f"{leader} sends {_entries_in_words(message)}."
        case rpc.AppendEntriesReply(success=False):
            return f"{reply_arrives}: {_refusal_in_words(message)}."
        case rpc.AppendEntriesReply():
            return f"{reply_arrives}: success, with match_index {message.match_index}."
        case rpc.InstallSnapshot(snapshot=snapshot):
            last_entry = f"entry {snapshot.last_included_index} of term {snapshot.last_included_term}"
            return f"{leader} sends a snapshot that ends with {last_entry}."
        case rpc.InstallSnapshotReply():
            return f"{reply_arrives}, with match_index {message.match_index}."
        case rpc.TimeoutNow():
            return f"{leader} asks {receiver.id} to start an election immediately (TimeoutNow)."
    return f"{message.src}'s {type(message).__name__} from term {message.term} arrives."


def _vote_request_in_words(request: rpc.RequestVote | rpc.PreVote, voter: raft.State) -> str:
    kind = "vote" if isinstance(request, rpc.RequestVote) else "pre-vote"
    log = _end_of_log_in_words(request.last_log_index, request.last_log_term)
    text = f"{request.src} asks for {voter.id}'s {kind} in term {request.term}. {request.src}'s log {log}."
    if isinstance(request, rpc.RequestVote) and request.term > voter.current_term:
        text += f" {voter.id} first moves to term {request.term}, in which it has not voted yet."
    return text


def _entries_in_words(request: rpc.AppendEntries) -> str:
    match len(request.entries):
        case 0:
            content = "a heartbeat"
        case 1:
            content = f"an entry of term {request.entries[0].term}"
        case _:
            content = _terms_in_words([entry.term for entry in request.entries])
    position = f"prev_log_index {request.prev_log_index}"
    if request.prev_log_index:
        position += f", prev_log_term {request.prev_log_term}"
    return f"{content} with {position} and leader_commit {request.leader_commit}"


def _refusal_in_words(reply: rpc.AppendEntriesReply) -> str:
    text = f"it refuses the message with prev_log_index {reply.prev_log_index}"
    if reply.conflict_index:
        text += f" and suggests trying from entry {reply.conflict_index}"
    return text
