"""A puzzle in which the reader delivers the messages, and finds out which of them a ticket has to wait for."""

from raft_lab import Cluster, Shop
from raft_lab.sim import actions, scenarios
from raft_lab.view.questions import Progress

SEAT = 14
_FEWEST_MESSAGES = 4  # two copies, and their replies
_TASK = "Get Ben his ticket with as few messages as you can."


def after_bens_order() -> Cluster:
    """Return a shop whose leader has just sent Ben's order to its four followers."""
    origin = "from raft_lab import Cluster, Shop\nfrom raft_lab.sim import scenarios\n"
    origin += "cluster = Cluster.at(scenarios.led(5, Shop).world, seed=1)"
    cluster = Cluster.at(scenarios.led(5, Shop).world, seed=1, origin=origin)
    cluster.order("Ben", seat=SEAT)
    return cluster


def serving_ben(cluster: Cluster) -> Progress:
    """Return how many messages the reader has delivered for Ben's ticket, and what that has shown."""
    delivered = 0
    for step in cluster.history:
        delivered += isinstance(step.action, actions.Deliver)
        if step.world.customers.tickets("Ben"):
            return Progress(_TASK, _result(delivered), delivered <= _FEWEST_MESSAGES, asks_for="Back")
    if delivered == 0:
        summary = "Each tile with Ben’s face is a message. Double-click one to deliver it."
    else:
        summary = f"Messages so far: {delivered}. Each round token is a follower’s reply."
    return Progress(_TASK, summary, False, asks_for="a message")


def _result(delivered: int) -> str:
    if delivered > _FEWEST_MESSAGES:
        return f"Ben got his ticket after {delivered} messages. Fewer are enough. Go back, and try again."
    return "Four messages: two copies and two replies. S1 must know that a majority has the order."
