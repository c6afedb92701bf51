"""Say what a program read in a step. This needs no outcome, so it also serves for a step in which the program fails."""

from raft_lab.raft import Message, messages as rpc
from raft_lab.sim import Action, World, actions
from raft_lab.sim.narration.wording import Entries, entries_text, message_name, shortened
from raft_lab.tools.programs.lines.states import term_of
from raft_lab.tools.programs.narration import wire
from raft_lab.tools.programs.narration.phrases import listed


def event_in_words(before: World, action: Action) -> str:
    """Return one sentence about the line that a server reads."""
    name = action.actor
    match action:
        case actions.Deliver(message):
            return _arrival(before, message)
        case actions.Timeout():
            return f"{name}'s election timer runs out."
        case actions.Heartbeat():
            return f"It is time for {name}'s heartbeats."
        case actions.Propose(op=op, client=client, seq=sequence) if client:
            return f'{name} receives "{shortened(str(op))}" as request {sequence} of the client {shortened(client)}.'
        case actions.Propose(op=op):
            return f'A client sends "{shortened(str(op))}" to {name}.'
        case actions.Reconfigure(voters=voters):
            return f"A client asks {name} to change the members to {listed(voters)}."
        case actions.Compact():
            return f"The lab asks {name} to take a snapshot."
        case actions.Wipe():
            return f"{name} starts again with an empty disk."
    return f"{name} starts again."


def _arrival(before: World, message: Message) -> str:
    what = _message_in_words(before, message)
    term = before.servers[message.dst].current_term
    if 0 < term_of(message) < term:
        return f"{message.dst} is already in term {term} when it receives {what}."
    return f"{message.dst} receives {what}."


def _message_in_words(world: World, message: Message) -> str:
    sender, term = message.src, message.term
    match message:
        case rpc.RequestVote() | rpc.PreVote():
            return f"{message_name(message)} for term {term}"
        case rpc.RequestVoteReply() | rpc.PreVoteReply() if wire.agrees(message):
            if term_of(message) != term:
                return f"{message_name(message)} for term {term_of(message)} (the reply says term {term})"
            return f"{message_name(message)} for term {term}"
        case rpc.RequestVoteReply() | rpc.PreVoteReply() | rpc.AppendEntriesReply() | rpc.InstallSnapshotReply():
            details = [f"term {term}", *wire.quoted_numbers(message)]
            return f"{sender}'s {_kind_of_reply(message)} ({', '.join(details)})"
        case rpc.AppendEntries():
            return f"{cargo_of(world, message)} from {sender} (term {term}{_position(message)})"
        case rpc.InstallSnapshot():
            return f"a snapshot from {sender} (term {term})"
    return message_name(message)


def _kind_of_reply(reply: Message) -> str:
    agrees = wire.agrees(reply)
    if isinstance(reply, rpc.InstallSnapshotReply):
        return "reply to a snapshot"
    if agrees is None:
        return f"reply{wire.lacking_yes(reply)}"
    return "confirmation" if agrees else "refusal"


def _position(message: rpc.AppendEntries) -> str:
    if not message.prev_log_index:
        return ""
    if not message.prev_log_term:
        return f", after entry {message.prev_log_index}"
    return f", after entry {message.prev_log_index} of term {message.prev_log_term}"


def cargo_of(world: World, message: rpc.AppendEntries) -> str:
    """Say what an append request carries: "a heartbeat", or "entries 2 and 3"."""
    if not wire.is_known(message, "entries"):  # they may have a name that we do not know
        return "an append request"
    if not message.entries:
        return "a heartbeat"
    if not is_placed(world, message):
        return entries_text(len(message.entries))
    return str(Entries(message.prev_log_index + 1, message.prev_log_index + len(message.entries)))


def is_placed(world: World, message: rpc.AppendEntries) -> bool:
    """Return whether we know where in the log a request belongs.

    Without `prev_log_index`, that may be the beginning, or the field may have a name that we do not know.
    """
    if wire.is_known(message, "prev_log_index"):
        return True
    whole_logs = [state.log for state in world.servers.values() if state.log.first_index == 1]
    return bool(message.entries) and any(log.after(0, len(message.entries)) == message.entries for log in whole_logs)
