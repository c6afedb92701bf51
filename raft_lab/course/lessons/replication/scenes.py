"""One function for each lab of lesson 02, and for the two proofs about its rules, which lesson 13 shows."""

from raft_lab import Cluster, Shop
from raft_lab.course import APPEND_ENTRIES, my_answer, question
from raft_lab.course.lessons.replication.pictures.commit_rule import figure_8_picture
from raft_lab.course.lessons.replication.pictures.mos_shop import after_bens_ticket
from raft_lab.sim import actions, scenarios
from raft_lab.view.lab import Lab
from raft_lab.view.questions import Progress
from raft_lab.view.widget import Picture

SEAT = 14
_FEWEST_MESSAGES = 4  # two copies, and their replies
_TASK = "Click messages to deliver them. Can you get Ben his ticket with as few as possible?"


def mos_plan() -> Lab:
    """Show Mo's shop, which has just sent Ben his ticket after two copies, and ask what Cleo will get."""
    return after_bens_ticket(copies=2).lab(show="ring", ask=question("02-mos-plan"), speed=2)


def you_deliver_the_messages() -> Lab:
    """Let the reader deliver the messages that Ben's ticket has to wait for, and no others."""
    return after_bens_order().lab(show="network", goal=serving_ben)


def two_logs(*, indexes: bool = True) -> Lab:
    """Show the figure of the talk, and ask what S2 should do with the leader's first message.

    Args:
        indexes: whether to show the leader's `next_index` and `match_index` below each log.
    """
    show = ["large-logs", "progress"] if indexes else ["large-logs"]
    return _with_request(scenarios.log_conflict_start().lab(show=show, ask=question("02-check")))


def the_leaders_indexes() -> Lab:
    """Show the figure of the talk with the leader's `next_index` and `match_index`, and without a question."""
    return _with_request(scenarios.log_conflict_start().lab(show=["large-logs", "progress"]))


def _with_request(lab: Lab) -> Lab:
    lab.options = {**lab.options, "show": [*lab.options["show"], "request"]}  # see view/static/tabs/log_request.js
    return lab


def a_little_later() -> Picture:
    """Show Figure 8, and let the reader make S1 crash later and later, until Ben's order is safe."""
    return figure_8_picture()


def your_follower() -> Lab:
    """Show Figure 7 with the reader's handler of AppendEntries."""
    cluster = scenarios.figure_7_start(my_answer(APPEND_ENTRIES))
    return cluster.lab(title="The followers run your handler", show=["large-logs", "play"], speed=4)


def why_one_comparison_is_enough() -> Picture:
    """Show the proof of Log Matching, one step at a time, beside the logs that it speaks of."""
    from raft_lab.course.lessons.proof.pictures import (
        illustrated,  # the site loads this later than the lesson's first lab
    )

    return illustrated.log_matching_picture()


def why_no_leader_loses_the_order() -> Picture:
    """Show the proof of Leader Completeness, one step at a time, beside the logs and voters that it speaks of."""
    from raft_lab.course.lessons.proof.pictures import (
        illustrated,  # the site loads this later than the lesson's first lab
    )

    return illustrated.leader_completeness_picture()


# --- The puzzle in which the reader finds out which messages a ticket has to wait for ---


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
        summary = "Each tile with Ben’s face is a message. Click one, and choose Deliver."
    else:
        summary = f"Messages so far: {delivered}. Each round token is a follower’s reply."
    return Progress(_TASK, summary, False, asks_for="a message")


def _result(delivered: int) -> str:
    if delivered > _FEWEST_MESSAGES:
        return f"Ben got his ticket after {delivered} messages. Fewer are enough. Go back, and try again."
    return "Four messages: two copies and two replies. S1 must know that a majority has the order."
