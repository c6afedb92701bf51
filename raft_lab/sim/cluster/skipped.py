"""Tell a repeated command from one that its session only takes for a repeat.

A session remembers one number, and applies no command up to that number. So if a client uses a number twice, or its
numbers arrive out of order, a command is committed and answered, but never applied. No server can notice that. The
ghosts can, because they have the state machine after each committed entry.
"""

from raft_lab.raft import Command, State
from raft_lab.raft.clients import ANSWERED
from raft_lab.raft.state import Applied
from raft_lab.sim.ghosts import Ghosts


def was_skipped(answer: Applied, server: State, ghosts: Ghosts) -> bool:
    """Return whether the server has just answered a command that neither this entry nor an earlier one has applied."""
    command, committed = answer.command, ghosts.committed
    if not command.seq or not committed.first_index <= answer.index <= server.last_applied <= committed.last_index:
        return False
    session = ghosts.machine(answer.index - 1).sessions.get(command.client)
    if session is None or session.seq < command.seq:
        return False
    has_same_data = server.machine.data == ghosts.machine(server.last_applied).data
    if not has_same_data or answer.reply not in (session.reply, ANSWERED):
        return False  # these servers have other sessions than Raft, and may have applied it
    first = _first_to_use_up(command, answer.index, ghosts)
    return first is not None and (first.seq, first.op) != (command.seq, command.op)


def _first_to_use_up(command: Command, index: int, ghosts: Ghosts) -> Command | None:
    """Return the earlier command with which the session reached this one's number, or None if its entry is deleted."""
    for earlier in reversed(range(ghosts.committed.first_index, index)):
        session = ghosts.machine(earlier - 1).sessions.get(command.client)
        if session is None or session.seq < command.seq:
            first = ghosts.committed.entry(earlier).value
            return first if isinstance(first, Command) else None
    return None
