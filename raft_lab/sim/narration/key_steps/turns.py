"""Tell the step at which a run goes wrong, with the details in which it differs from Raft's usual step.

These sentences say only what the server has done. What it should have done is for the student to find out.
"""

from collections.abc import Iterator, Sequence
from itertools import islice, takewhile

from raft_lab.base.words import counted, inflected, names
from raft_lab.raft import Candidate, Command, Configuration, Leader, State, messages as rpc
from raft_lab.raft.state import Follower, ReadDone
from raft_lab.sim import actions
from raft_lab.sim.narration.captions.choice import Caption
from raft_lab.sim.narration.facts.server_step import ServerStep, entry_at
from raft_lab.sim.narration.key_steps.causes import promise_in
from raft_lab.sim.narration.key_steps.logs import data_in_words, log_change, snapshot_in_words
from raft_lab.sim.narration.key_steps.phrases import (
    listed,
    log_end,
    numbered,
    own_list,
    they,
    unsettled_term,
    voters_of,
)
from raft_lab.sim.tape import Step
from raft_lab.sim.world import Transition

_MAX_RETRIES = 2


def acceptance_caption(step: ServerStep, usual: Transition, own: Caption) -> Caption | None:
    """Return a bare caption for a follower that accepts entries. The step's `own` reason assumes a correct follower."""
    message = step.message
    accepts = any(isinstance(reply, rpc.AppendEntriesReply) and reply.success for reply in step.outgoing())
    if not (isinstance(message, rpc.AppendEntries) and accepts):
        return None
    kept_by_raft = usual.world.servers[step.name].log.common_with(step.old.log)
    erases_more = step.new.log.common_with(step.old.log) < kept_by_raft
    if step.diff.committed and not step.diff.deleted:
        return Caption(
            f"{step.name} marks its {numbered(step.diff.committed)} as committed.", f"It hears from {message.src}."
        )
    return Caption(f"{step.name} accepts {message.src}'s message.", own.headline if erases_more else "")


def particulars(step: ServerStep, effect: Transition, so_far: Sequence[Step]) -> Iterator[str]:
    """Yield a sentence for each part of the step that differs from the `effect` of our own server."""
    usual = effect.world.servers[step.name]
    yield from _about_the_message(step)
    yield _lateness(step, so_far)
    yield from _about_the_role(step, usual)
    yield from _about_the_log(step, usual)
    yield from _about_the_snapshot(step, usual)
    yield from _about_the_memory(step, usual)
    yield from _about_the_replies(step, effect)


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


def _about_the_role(step: ServerStep, usual: State) -> Iterator[str]:
    new, name = step.new, step.name
    if step.message and new.current_term != usual.current_term:
        yield f"{name} is now in term {new.current_term}."
    if step.message and new.voted_for is None and usual.voted_for is not None:
        yield f"{name} now has no record of a vote in term {new.current_term}."
    if isinstance(new.role, Leader) and isinstance(usual.role, Leader):
        for peer, progress in new.role.progress.items():
            if peer in usual.role.progress and progress.match_index != usual.role.progress[peer].match_index:
                yield f"{name} now believes that {peer} has its log up to entry {progress.match_index}."
    elif isinstance(new.role, Candidate) and isinstance(usual.role, Candidate) and new.role != usual.role:
        yield f"{name} now counts the votes of {listed(new.role.votes) or 'no server'}."
    elif step.diff.starts_leading_term and isinstance(step.old.role, Follower) and step.message:
        yield f"Until this message, {name} was a follower."


def _about_the_log(step: ServerStep, usual: State) -> Iterator[str]:
    new, name = step.new, step.name
    is_told_elsewhere = step.diff.starts_leading_term or isinstance(step.action, actions.Crash | actions.Compact)
    if new.configuration != usual.configuration and new.is_leader and step.diff.appended:
        if not isinstance(step.action, actions.Reconfigure) or step.diff.committed:  # else the headline says it
            yield f"{name} appends a list with the voters {voters_of(new.configuration)}."
        is_previous_open = new.commit_index < step.old.log.configuration_index
        yield f"{name} has not committed the previous list yet." if is_previous_open else unsettled_term(new)
    elif new.log != usual.log and not is_told_elsewhere:
        yield log_change(step)
    if new.commit_index == usual.commit_index:
        return
    if new.is_leader and step.diff.committed and (holders := step.holders(new.commit_index)):
        yield f"It commits its log up to entry {new.commit_index} at once." if step.diff.starts_leading_term else ""
        yield f"{they(holders, 'has', 'have')} entry {new.commit_index} on disk."
        yield own_list(name, step.done.world)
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
            replaced = entry_at(step.old.log, own.last_included_index)
            if replaced and replaced.term != own.last_included_term:
                yield f"But that entry was from term {replaced.term}."
        if own.last_included_index == other.last_included_index and own.configuration != other.configuration:
            yield _about_the_list(own.configuration, other.configuration)
        if own.machine != other.machine:
            yield snapshot_in_words(own, world)
            in_memory = data_in_words(step.old.machine.data, world)
            if in_memory and in_memory != data_in_words(own.machine.data, world) and step.message is None:
                yield f"{step.name}'s memory has {in_memory}."
        if forgotten := set(other.machine.sessions) - set(own.machine.sessions):
            yield f"The snapshot has no session for {listed(forgotten)}."


def _about_the_list(in_snapshot: Configuration, usual: Configuration) -> str:
    if (in_snapshot.old, in_snapshot.voters) != (usual.old, usual.voters):
        return (
            f"The voters in the snapshot are {voters_of(in_snapshot)}, but at that entry they were {voters_of(usual)}."
        )
    learners, earlier = listed(in_snapshot.learners) or "no server", listed(usual.learners) or "none"
    return f"The snapshot names {learners} as a learner, but the list at that entry named {earlier}."


def _about_the_memory(step: ServerStep, usual: State) -> Iterator[str]:
    new, name = step.new, step.name
    if new.commit_index != usual.commit_index:
        return  # that explains any other difference
    if new.last_applied != usual.last_applied:
        yield f"{name} believes that it has applied its log up to entry {new.last_applied}."
    if new.machine == usual.machine:
        return
    yield from islice(_retries(step), _MAX_RETRIES)
    yield from _about_the_data(step, usual)
    for client, session in usual.machine.sessions.items():
        own = new.machine.sessions.get(client)
        if own is None:
            yield f"{name} has no session for {client}."
        elif own.seq != session.seq:
            yield f"It notes request {own.seq} as {client}'s latest."
        elif own.reply is None and session.reply is not None:
            yield f"It keeps no reply for {client}."


def _about_the_data(step: ServerStep, usual: State) -> Iterator[str]:
    data = data_in_words(step.new.machine.data, step.before)
    if not data or data == data_in_words(usual.machine.data, step.before):
        return
    if isinstance(step.message, rpc.InstallSnapshot):
        yield snapshot_in_words(step.message.snapshot, step.before)
    is_unchanged = data == data_in_words(step.old.machine.data, step.before)
    yield f"In memory, {step.name} {'still' if is_unchanged else 'now'} has {data}."


def _retries(step: ServerStep) -> Iterator[str]:
    """Say which of the entries that a server applies have the client and the number of an earlier one."""
    first_places: dict[tuple[str, int], int] = {}
    for index, entry in step.new.log:
        command = entry.value
        if isinstance(command, Command) and command.client and index <= step.new.last_applied:
            first = first_places.setdefault((command.client, command.seq), index)
            if first < index and index > step.old.last_applied:
                session = step.old.machine.sessions.get(command.client)
                is_noted = session is not None and session.seq == command.seq
                noted = f", which {step.name} had noted as done" if is_noted else ""
                yield f"Entry {index} is {command.client}'s retry of entry {first}{noted}."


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


def _about_the_replies(step: ServerStep, usual: Transition) -> Iterator[str]:
    if usual.world.servers[step.name].waiting and step.done.sent and not usual.sent:
        yield f"{step.name} sends its message before its disk has finished writing."
    is_log_usual = step.new.log == usual.world.servers[step.name].log
    usual_promises = [promise_in(reply) for reply in usual.sent]
    for reply in step.done.sent:
        index = promise_in(reply)
        if isinstance(index, int) and not (is_log_usual and index in usual_promises):
            yield f"Its reply confirms {reply.dst}'s log up to entry {index}."
    if any(isinstance(answer, ReadDone) and answer not in usual.answers for answer in step.done.answers):
        yield unsettled_term(step.new) if step.new.is_leader else ""
