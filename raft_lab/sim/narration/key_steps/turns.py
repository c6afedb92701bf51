"""Tell the step at which a run goes wrong, with the details in which it differs from Raft's usual step.

These sentences say only what the server has done. What it should have done is for the student to find out.
"""

from collections.abc import Iterator

from raft_lab.raft import Leader, State, messages as rpc
from raft_lab.raft.state import ReadDone
from raft_lab.sim.narration.facts.server_step import ServerStep, entry_at
from raft_lab.sim.narration.key_steps.causes import usual_effect
from raft_lab.sim.narration.key_steps.logs import data_in_words, snapshot_in_words
from raft_lab.sim.narration.key_steps.phrases import log_end, numbered, own_list, they, unsettled_term, voters_of
from raft_lab.sim.world import Transition


def particulars(step: ServerStep) -> Iterator[str]:
    """Yield a sentence for each part of the step that our own server would have done differently."""
    effect = usual_effect(step)
    if effect is None:
        return
    usual = effect.world.servers[step.name]
    yield from _about_the_message(step, usual)
    yield from _about_the_role(step, usual)
    yield from _about_the_log(step, usual)
    yield from _about_the_snapshot(step, usual)
    yield from _about_the_replies(step, effect)


def _about_the_message(step: ServerStep, usual: State) -> Iterator[str]:
    message, name, log = step.message, step.name, step.old.log
    if message is None or step.new == usual:
        return
    if message.term < step.old.current_term:
        yield f"The message is from term {message.term}, and {name} is already in term {step.old.current_term}."
    elif isinstance(message, rpc.RequestVote):
        if (message.last_log_term, message.last_log_index) < (log.last_term, log.last_index):
            theirs, own = log_end(message.last_log_index, message.last_log_term), log_end(log.last_index, log.last_term)
            yield f"{message.src}'s log {theirs}, and {name}'s {own}."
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
    return f"The message carries {numbered(carried)}, and ends in term {message.entries[-1].term}."


def _about_the_role(step: ServerStep, usual: State) -> Iterator[str]:
    new, name = step.new, step.name
    if step.message and new.current_term != usual.current_term:
        yield f"{name} is now in term {new.current_term}."
    if step.message and new.voted_for is None and usual.voted_for is not None:
        yield f"{name} now has no record of a vote in term {new.current_term}."
    if isinstance(new.role, Leader) and isinstance(usual.role, Leader):
        for peer, progress in new.role.progress.items():
            if peer in usual.role.progress and progress.match_index > usual.role.progress[peer].match_index:
                yield f"{name} notes that {peer} has its log up to entry {progress.match_index}."
    elif new.is_leader and not step.old.is_leader:
        yield f"The voters on {name}'s list are {voters_of(new.configuration)}."


def _about_the_log(step: ServerStep, usual: State) -> Iterator[str]:
    new, name = step.new, step.name
    if new.configuration != step.old.configuration == usual.configuration and new.is_leader:
        yield f"It appends a list with the voters {voters_of(new.configuration)}."
        is_previous_open = new.commit_index < step.old.log.configuration_index
        yield f"{name} has not committed the previous list yet." if is_previous_open else unsettled_term(new)
    elif step.message and (new.log.last_index, new.log.last_term) != (usual.log.last_index, usual.log.last_term):
        yield f"Afterwards, {name}'s log {log_end(new.log.last_index, new.log.last_term)}."
    if new.commit_index == usual.commit_index:
        return
    if new.is_leader and step.diff.committed and (holders := step.holders(new.commit_index)):
        yield f"{they(holders, 'has', 'have')} entry {new.commit_index} on disk."
        yield own_list(name, step.before)
    elif new.commit_index != step.old.commit_index:
        yield f"Its commit index goes from {step.old.commit_index} to {new.commit_index}."
    else:
        yield f"Its commit index stays at {new.commit_index}."


def _about_the_snapshot(step: ServerStep, usual: State) -> Iterator[str]:
    new, world = step.new, step.before
    own, other = new.log.snapshot, usual.log.snapshot
    if own != step.old.log.snapshot:
        if (own.last_included_index, own.last_included_term) != (other.last_included_index, other.last_included_term):
            yield f"The snapshot {log_end(own.last_included_index, own.last_included_term)}."
        if own.configuration != other.configuration:
            yield f"The voters in the snapshot are {voters_of(own.configuration)}."
        if own.machine != other.machine:
            yield snapshot_in_words(own, world)
    if new.commit_index == usual.commit_index and new.machine != usual.machine:
        data = data_in_words(new.machine.data, world)
        yield f"In memory, {step.name} now has {data}." if data else ""


def _about_the_replies(step: ServerStep, usual: Transition) -> Iterator[str]:
    for reply in step.done.sent:
        confirms = isinstance(reply, rpc.AppendEntriesReply) and reply.success
        if reply not in usual.sent and (confirms or isinstance(reply, rpc.InstallSnapshotReply)):
            assert isinstance(reply, rpc.AppendEntriesReply | rpc.InstallSnapshotReply)
            yield f"Its reply confirms {reply.dst}'s log up to entry {reply.match_index}."
    if any(isinstance(answer, ReadDone) and answer not in usual.answers for answer in step.done.answers):
        yield unsettled_term(step.new) if step.new.is_leader else ""
