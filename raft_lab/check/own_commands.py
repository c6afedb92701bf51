"""Make sure that a search sends a user's program commands that it understands, and that reach its code."""

from collections.abc import Iterable

from raft_lab.base.errors import RaftLabError
from raft_lab.guard.checks import mistake
from raft_lab.guard.overrides import own_message_handlers
from raft_lab.raft.own_messages import handler_of
from raft_lab.raft.state import Receive
from raft_lab.sim import Cluster
from raft_lab.sim.traits import ServerTraits

HOW_TO_REACH_A_HANDLER = (
    "If a command makes a server send your message, list it in your class, as in "
    "example_commands = ['set x 1', 'shutdown']."
)
_USUAL_COMMANDS = ("set x 1", "add x 1")


def check_commands(behaviour: object) -> None:
    """Refuse a program that names no `example_commands`, and on which the usual ones fail or do nothing.

    Otherwise, a report would blame the program for commands that it was never meant for, or test nothing.

    Raises:
        RaftLabError: the usual commands make `apply` fail, or change no data.
    """
    traits = ServerTraits(behaviour)
    if traits.example_commands or traits.sells_tickets or not traits.changes_only_the_program:
        return
    cluster = Cluster(1, server=traits.server)
    cluster.run_until(leader=True)
    advice = mistake("no example commands", traits.server)
    try:
        for command in _USUAL_COMMANDS:
            cluster.propose(command)
            cluster.run(100)
    except RaftLabError as error:
        raise RaftLabError(advice) from error
    if cluster["S1"].machine.data == traits.first_data:
        raise RaftLabError(advice)


def untested_handlers(behaviour: object, events: Iterable[object]) -> list[str]:
    """Return the class's handlers for messages of its own that none of these events has called."""
    handlers = own_message_handlers(ServerTraits(behaviour).server)
    if handlers:
        handlers -= {handler_of(type(event.message).__name__) for event in events if isinstance(event, Receive)}
    return sorted(handlers)
