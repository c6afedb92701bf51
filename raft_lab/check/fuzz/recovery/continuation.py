"""Try out what happens if just enough servers must go on from the middle of a run. The run itself does not change.

Further random actions often repair a wrong step before it does harm. A continuation gives them no chance.
"""

from typing import NamedTuple

from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.check.fuzz.recovery.liveness import PROGRESS, healing, recover
from raft_lab.check.fuzz.stepper import Stepper
from raft_lab.sim import Action, Violation
from raft_lab.sim.actions import Drop, Read


class Continuation(NamedTuple):
    """The actions that were tried, and what they broke. A wait for progress that never comes is not among them."""

    actions: list[Action]
    violation: Violation | None


def continue_aside(run: RandomRun, loses_messages: bool) -> Continuation:
    """Heal just enough servers in a copy of the run, wait for progress, and then let clients read.

    Args:
        run: the run, at the point from which to continue.
        loses_messages: whether all messages in flight are lost first.
    """
    stepper = run.stepper.fork()
    faults: list[Action] = []
    if loses_messages:
        for message, copies in run.world.network.items():
            faults += [Drop(message)] * copies
    for fault in faults:
        stepper.perform(fault)
    for fault in healing(stepper.world, run.key, run.number):
        faults.append(fault)
        _, broken = stepper.check(fault)
        if broken:
            return Continuation(faults, broken[0])
    recovery = recover(stepper, PROGRESS)
    actions = faults if recovery.missed_its_goal else faults + recovery.actions
    if recovery.violation is not None:
        return Continuation(actions, recovery.violation)
    for read in _reads_at_leaders(stepper):
        actions.append(read)
        _, broken = stepper.check(read)
        if broken:
            return Continuation(actions, broken[0])
    return Continuation(actions, None)


def _reads_at_leaders(stepper: Stepper) -> list[Read]:
    """Return a read for each running server that believes it leads. One that was replaced must not answer."""
    leaders = [state.id for state in stepper.world.servers.values() if state.is_leader]
    reads = [strong_read(stepper, leader) for leader in leaders]
    return [read for read in reads if stepper.refusal(read) is None]


def strong_read(stepper: Stepper, leader: str) -> Read:
    """Return a read at `leader` that Raft never answers with stale data in this run."""
    how = "read-index" if stepper.timing is None else "lease"  # without clocks, even Raft's leases are not safe
    return Read(leader, f"r{leader}", how)
