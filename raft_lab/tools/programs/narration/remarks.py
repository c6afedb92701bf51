"""Add the facts that a reader needs to judge what a program did. Each is a sentence, and none claims to be a reason."""

from collections.abc import Iterator

from raft_lab.base.words import names
from raft_lab.raft import Accepted, Applied, Candidate, Message, State, messages as rpc
from raft_lab.sim import actions
from raft_lab.sim.external import REFUSED
from raft_lab.sim.ghosts import ballot_of
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.wording import shortened
from raft_lab.sim.recording import RecordedMessage
from raft_lab.tools.programs.lines.states import term_of
from raft_lab.tools.programs.narration import wire
from raft_lab.tools.programs.narration.changes import first_conflict, vote_and_log, votes_received
from raft_lab.tools.programs.narration.events import is_placed
from raft_lab.tools.programs.narration.outputs import reply_of
from raft_lab.tools.programs.narration.phrases import listed


def remarks(step: ServerStep) -> list[str]:
    """Return the remarks on a step."""
    return [*_on_the_event(step), *_on_fields_left_out(step)]


def _on_the_event(step: ServerStep) -> Iterator[str]:
    old, new, message = step.old, step.new, step.message
    if message is not None:
        yield from _on_a_message(step, message)
    elif isinstance(step.action, actions.Restart) and not isinstance(step.action, actions.Wipe):
        if (old.current_term, vote_and_log(old)) != (new.current_term, vote_and_log(new)):
            yield f"Before its crash, it was in term {old.current_term}, with {vote_and_log(old)}."
    elif isinstance(step.action, actions.Compact) and new.log.snapshot.last_included_index > old.commit_index:
        yield f"Its commit index was only {old.commit_index}."
    elif isinstance(step.action, actions.Reconfigure) and new.log.last_index > old.log.last_index:
        yield from _on_a_change_of_members(old)
    elif isinstance(step.action, actions.Propose):
        yield from _on_an_answer_at_once(step)


def _on_a_change_of_members(old: State) -> Iterator[str]:
    if old.log.configuration_index > old.commit_index:
        yield f"It has not committed the previous change, entry {old.log.configuration_index}."
    elif old.commit_index <= old.log.last_index and old.log.term(old.commit_index) != old.current_term:
        yield "It has not committed an entry of its own term."


def _on_an_answer_at_once(step: ServerStep) -> Iterator[str]:
    state, reply = step.new, step.done.reply
    if not any(isinstance(answer, Applied) and answer.reply != REFUSED for answer in step.done.answers):
        return
    if isinstance(reply, Accepted) and state.commit_index < reply.index:
        yield f"It has not committed entry {reply.index}."
    elif not state.is_leader:
        yield "It is not a leader."
    elif (latest := max(step.before.ghosts.leader_of, default=0)) > state.current_term:
        yield f"It leads term {state.current_term}, but {step.before.ghosts.leader_of[latest]} has won term {latest}."


def _on_a_message(step: ServerStep, message: Message) -> Iterator[str]:
    term = step.new.current_term
    if message.term > term and not isinstance(message, rpc.PreVote | rpc.PreVoteReply):
        yield f"It stays in term {term}."
    match message:
        case rpc.RequestVote() | rpc.PreVote() if message.term >= step.old.current_term:
            yield from _on_a_vote_request(step, message)
        case rpc.RequestVoteReply(vote_granted=True) if term_of(message) == term:
            yield from _on_a_vote(step, message)
        case rpc.AppendEntries():
            yield from _on_an_append_request(step, message)
        case RecordedMessage():
            yield from _lacks(message)


def _lacks(message: Message) -> Iterator[str]:
    if missing := wire.missing_fields(message):
        yield f"The message lacks {_quoted(missing)}."


def _quoted(fields: list[str]) -> str:
    return names([f'"{field}"' for field in fields])


def _on_fields_left_out(step: ServerStep) -> Iterator[str]:
    """Name the fields that the server leaves out of its requests, although they would not be 0."""
    state = step.new
    values = {"last_log_index": state.log.last_index, "last_log_term": state.log.last_term, "term": state.current_term}
    values["leader_commit"] = step.old.commit_index
    for message in step.done.sent:
        if isinstance(message, rpc.AppendEntries):
            values["prev_log_term"] = message.prev_log_index
        if missing := [field for field in wire.missing_fields(message) if values.get(field)]:
            yield f"Its message to {message.dst} lacks {_quoted(missing)}."
            return


# Elections


def _on_a_vote_request(step: ServerStep, request: rpc.RequestVote | rpc.PreVote) -> Iterator[str]:
    reply = reply_of(step)
    if reply is None:
        if not step.done.sent:
            yield from _lacks(request)
        return
    logs = list(_on_a_newer_log(step, request))
    vote = step.new.voted_for
    is_real = isinstance(request, rpc.RequestVote)
    if wire.agrees(reply):
        yield from logs
        if is_real and vote != request.src:
            yield f"Its `done` does not show a vote for {request.src}."
    elif is_real and vote not in (None, request.src) and step.new.current_term == request.term:
        if step.old.current_term == request.term:  # otherwise, the vote is told as a change
            name = "itself" if vote == step.name else shortened(str(vote))
            if ballot_of(step.new):
                yield f"Its vote in term {request.term} is for {name}."
            else:
                yield f'Its "vote" names {name}.'
    else:
        yield from logs or _lacks(request)


def _on_a_newer_log(step: ServerStep, request: rpc.RequestVote | rpc.PreVote) -> Iterator[str]:
    """Compare the ends of two logs, if the server's is more up-to-date than the request says."""
    log = step.old.log
    if (log.last_term, log.last_index) <= (request.last_log_term, request.last_log_index):
        return
    own = f"Its own log ends with entry {log.last_index} of term {log.last_term}"
    if missing := wire.missing_fields(request):
        yield f"{own}. The request lacks {_quoted(missing)}, which the lab reads as 0."
    elif request.last_log_index:
        yield f"{own}, and the request names entry {request.last_log_index} of term {request.last_log_term}."
    else:
        yield f"{own}, and the request names an empty log."


def _on_a_vote(step: ServerStep, vote: rpc.RequestVoteReply) -> Iterator[str]:
    old_role = step.old.role
    if not isinstance(old_role, Candidate) or step.old.current_term != term_of(vote):
        return
    if vote.src in old_role.votes:
        yield f"{vote.src}'s vote had already arrived once."
    votes = votes_received(step)
    if isinstance(step.new.role, Candidate):
        but = ", a majority, but it is still a candidate" if step.new.configuration.has_quorum(votes) else ""
        yield f"So far, it has votes from {listed(votes)}{but}."


# Entries


def _on_an_append_request(step: ServerStep, request: rpc.AppendEntries) -> Iterator[str]:
    reply = reply_of(step)
    agrees = reply is not None and wire.agrees(reply)
    if request.term < step.old.current_term and not agrees:
        return
    if mismatch := _mismatch(step.old, request):
        yield f"But {mismatch}." if agrees else f"{mismatch[0].upper()}{mismatch[1:]}."
    elif reply is not None and agrees and is_placed(step.before, request):
        yield from _on_a_confirmation(step.new, request, reply)
    elif not agrees and not step.diff.changes_log and (reply is not None or not step.done.sent):
        yield from _lacks(request)
    yield from _on_following(step, request)


def _on_following(step: ServerStep, request: rpc.AppendEntries) -> Iterator[str]:
    if step.new.commit_index > max(step.old.commit_index, request.leader_commit):
        if wire.has(request, "leader_commit"):
            yield f"The leader's commit index in the message is {request.leader_commit}."
        else:
            yield 'The message lacks "leader_commit".'
    if request.term == step.new.current_term and not step.new.is_leader and not step.done.timer_reset:
        yield "It does not reset its election timer."


def _mismatch(state: State, request: rpc.AppendEntries) -> str:
    """Say how a log differs from the entry on which a request builds, or return ''."""
    log, index = state.log, request.prev_log_index
    if index > log.last_index:
        return f"it had no entry {index}"
    if index <= 0 or log.matches(index, request.prev_log_term):
        return ""
    if not wire.has(request, "prev_log_term"):
        return 'the message lacks "prev_log_term"'
    return f"its own entry {index} was from term {log.term(index)}"


def _on_a_confirmation(state: State, request: rpc.AppendEntries, reply: Message) -> Iterator[str]:
    log, end = state.log, request.prev_log_index + len(request.entries)
    if (index := first_conflict(log, request)) is not None:
        sent_term = request.entries[index - request.prev_log_index - 1].term
        yield f"Its entry {index} is still from term {log.term(index)}, while the leader's is from term {sent_term}."
    elif log.last_index < end:
        yield f"Its log ends at index {log.last_index}."
    if wire.claimed_index(reply) > end and wire.is_known(request, "entries"):
        yield f"The request reached only up to index {end}."
