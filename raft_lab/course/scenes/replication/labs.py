"""One function for each lab of lesson 02."""

from raft_lab.course import APPEND_ENTRIES, my_answer, question
from raft_lab.course.figure_8 import with_five_servers
from raft_lab.course.scenes.replication.mos_shop import after_bens_ticket
from raft_lab.course.scenes.replication.postman import after_bens_order, serving_ben
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.view.lab import Lab


def mos_plan() -> Lab:
    """Show Mo's shop, which has just sent Ben his ticket after two copies, and ask what Cleo will get."""
    return after_bens_ticket(copies=2).lab(show="ring", ask=question("02-mos-plan"), speed=2)


def you_deliver_the_messages() -> Lab:
    """Let the reader deliver the messages that Ben's ticket has to wait for, and no others."""
    return after_bens_order().lab(show="network", goal=serving_ben)


def two_logs() -> Lab:
    """Show the figure of the talk, and ask what S2 should do with the leader's first message."""
    return scenarios.log_conflict_start().lab(show=["large-logs", "progress"], ask=question("02-check"))


def a_little_later() -> Lab:
    """Show Figure 8 (e), in which S1 crashes a few steps later than in the puzzle, and ask what S5 can do."""
    cluster = with_five_servers()
    director = Director(cluster).ask("S1", "S3", "AppendEntries", times=3)
    director.attempt("heartbeat", "S1").deliver("S1", "S2")
    director.attempt("crash", "S1").lose_all().attempt("restart", "S5")
    return cluster.lab(show="large-logs", ask=question("02-second-try"))


def your_follower() -> Lab:
    """Show Figure 7 with the reader's handler of AppendEntries."""
    cluster = scenarios.figure_7_start(my_answer(APPEND_ENTRIES))
    return cluster.lab(title="The followers run your handler", show=["large-logs", "play"], speed=4)
