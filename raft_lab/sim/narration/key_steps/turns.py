"""Describe the message behind a step at which a run goes wrong. What a server should do with it is not said here."""

from collections.abc import Iterator

from raft_lab.base.words import counted
from raft_lab.raft import messages as rpc
from raft_lab.sim.narration.facts.server_step import ServerStep, entry_at
from raft_lab.sim.narration.key_steps.phrases import log_end


def circumstances(step: ServerStep) -> Iterator[str]:
    """Yield a sentence that says how the step's message fits the state of its receiver, if there is one to say."""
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
        previous, entry = message.prev_log_index, entry_at(log, message.prev_log_index)
        if entry and entry.term != message.prev_log_term:
            builds_on = f"The message builds on entry {previous} from term {message.prev_log_term}"
            yield f"{builds_on}, but {name}'s entry {previous} is from term {entry.term}."
