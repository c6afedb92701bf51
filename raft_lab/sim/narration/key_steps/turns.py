"""Describe the message behind a step at which a run goes wrong. What a server should do with it is not said here."""

from collections.abc import Iterator, Sequence
from itertools import takewhile

from raft_lab.base.words import counted, inflected, names
from raft_lab.raft import State, messages as rpc
from raft_lab.sim import actions
from raft_lab.sim.narration.facts.server_step import ServerStep, entry_at
from raft_lab.sim.narration.key_steps.phrases import log_end, numbered
from raft_lab.sim.tape import Step


def circumstances(step: ServerStep, so_far: Sequence[Step]) -> list[str]:
    """Return sentences that say how the step's message fits the state of its receiver. Some may be empty."""
    return [*_about_the_message(step), _lateness(step, so_far)]


def _about_the_message(step: ServerStep) -> Iterator[str]:
    message, name, log = step.message, step.name, step.old.log
    if message is None:
        return
    if message.term < step.old.current_term:
        kind = "reply" if isinstance(message, rpc.RequestVoteReply | rpc.AppendEntriesReply) else "message"
        yield f"{message.src}'s {kind} is from term {message.term}, but {name} is in term {step.old.current_term}."
    elif isinstance(message, rpc.RequestVote):
        if (message.last_log_term, message.last_log_index) < (log.last_term, log.last_index):
            theirs, own = log_end(message.last_log_index, message.last_log_term), log_end(log.last_index, log.last_term)
            yield f"{message.src}'s log {theirs}, and {name}'s {own}."
    elif isinstance(message, rpc.InstallSnapshot):
        yield f"Before, {name} had applied {counted(step.old.last_applied, 'entry', 'entries')}."
    elif isinstance(message, rpc.AppendEntries):
        yield _what_it_carries(message, step.old)


def _what_it_carries(message: rpc.AppendEntries, follower: State) -> str:
    previous = message.prev_log_index
    entry = entry_at(follower.log, previous)
    builds_on = f"The message builds on entry {previous} from term {message.prev_log_term}"
    if previous > follower.log.last_index:
        return f"{builds_on}, which {follower.id} did not have."
    if entry and entry.term != message.prev_log_term:
        return f"{builds_on}, but {follower.id}'s entry {previous} is from term {entry.term}."
    if not message.entries:
        return f"The message has no entries, and shows only that the logs match up to entry {previous}."
    carried = range(previous + 1, previous + len(message.entries) + 1)
    numbers = list(dict.fromkeys(str(entry.term) for entry in message.entries))
    terms = f"{inflected(len(numbers), 'term')} {names(numbers)}"
    is_old_news = follower.log.matches(carried[-1], message.entries[-1].term)
    standing = f", which {follower.id} already had" if is_old_news else ""
    return f"The message carries {numbered(carried)} from {terms}{standing}."


def _lateness(step: ServerStep, so_far: Sequence[Step]) -> str:
    """Say that a leader's message arrives after one that was sent later, or return ''."""
    message = step.message
    sent = [other for earlier in so_far for other in earlier.transition.sent]
    if not isinstance(message, rpc.AppendEntries | rpc.InstallSnapshot) or message not in sent:
        return ""
    sent_later = takewhile(lambda other: other != message, reversed(sent))
    newer = [other for other in sent_later if (other.src, other.dst) == (message.src, message.dst)]
    is_late = any(isinstance(earlier.action, actions.Deliver) and earlier.action.message in newer for earlier in so_far)
    return "A newer message has overtaken it." if is_late else ""
