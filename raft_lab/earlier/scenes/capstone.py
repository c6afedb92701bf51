"""The scenes that only earlier editions of lesson 14 show."""

from itertools import pairwise

from raft_lab.raft import Command
from raft_lab.sim import Cluster, World
from raft_lab.view.questions import Progress


def noors_list(cluster: Cluster) -> Progress:
    """Return which of three alarming things you have done to a shop. Give this function to a lab as its `goal`."""
    worlds = [step.world for step in cluster.history]
    milestones = (
        ("Two servers lead at once.", any(map(_has_two_leaders, worlds))),
        ("A server deletes an order.", any(_deletes_an_order(*pair) for pair in pairwise(worlds))),
        ("A ticket is sold while a server is down.", any(_sells_in_an_outage(*pair) for pair in pairwise(worlds))),
    )
    is_done = all(is_reached for _, is_reached in milestones)
    if cluster.violations:
        summary = "Your servers have broken a promise. Go back to see how."
    elif is_done:
        summary = "You did all that, and no promise broke."
    else:
        summary = "No promise has broken so far."
    return Progress("Work through Noor’s list.", summary, is_done and not cluster.violations, milestones)


def _has_two_leaders(world: World) -> bool:
    return sum(state.is_leader for name, state in world.servers.items() if name not in world.crashed) > 1


def _deletes_an_order(before: World, after: World) -> bool:
    for name, state in before.servers.items():
        log = after.servers[name].log
        if log is not state.log:
            deleted = set(state.log) - set(log)
            if any(isinstance(entry.value, Command) for _, entry in deleted):
                return True
    return False


def _sells_in_an_outage(before: World, after: World) -> bool:
    return bool(after.crashed) and len(after.customers.tickets()) > len(before.customers.tickets())
