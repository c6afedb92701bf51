"""Say which command of a session an answer has treated wrongly, in a run that ends with a wrong state machine."""

from dataclasses import replace

from raft_lab import AppendEntries, Command, Counterexample, HandlerError
from raft_lab.check.compare.situations.situation import make_state
from raft_lab.raft import Machine
from raft_lab.raft.state import Receive
from raft_lab.sim import World


def first_wrong_command(run: Counterexample) -> str:
    """Let the run's class apply the committed commands one by one, and describe its first mistake. Return '' if none.

    The words complete the sentence "With your handler, …".
    """
    world = run.cluster().world
    ghosts = world.ghosts
    for index, entry in ghosts.committed:
        command, before, right = entry.value, ghosts.machine(index - 1), ghosts.machine(index)
        if not (isinstance(command, Command) and command.seq and command.client in before.sessions):
            continue
        try:
            found = _after_applying(world, index)
        except HandlerError:  # the run has not met this error, so it explains nothing
            return ""
        if found != right:
            return _in_words(command, before, right, found)
    return ""


def _after_applying(world: World, index: int) -> Machine:
    """Return the state machine of a follower that was right up to `index`, and has now applied that entry."""
    log, term = world.ghosts.committed, world.ghosts.committed.last_term
    follower = make_state(term, log=log)
    follower = replace(
        follower, commit_index=index - 1, last_applied=index - 1, machine=world.ghosts.machine(index - 1)
    )
    heartbeat = AppendEntries("S2", follower.id, term, log.last_index, term, entries=(), leader_commit=index)
    return world.behaviour.step(follower, Receive(heartbeat)).state.machine


def _in_words(command: Command, before: Machine, right: Machine, found: Machine) -> str:
    last = before.sessions[command.client].seq
    named = f"{command.client}'s command {command.seq}"
    if command.seq <= last and found.data != before.data:
        if command.seq == last:
            return f"a server applies {named} a second time."
        return f"a server applies {named}, although that number is older than the last applied one, {last}."
    if found.data == before.data != right.data:
        return f"a server skips {named}, although that number is newer than the last applied one, {last}."
    if found.data != right.data:
        return f"a server has the wrong data after {named}."
    return f"a server has the right data after {named}, but a wrong table of sessions."
