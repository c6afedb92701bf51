"""One function for each lab of lesson 02."""

from contextlib import suppress
from functools import partial

from raft_lab import ActionRefused, AppendEntries, Cluster, Shop
from raft_lab.course import ADVANCE_COMMIT_INDEX, APPEND_ENTRIES, my_answer, my_shop, question
from raft_lab.course.figure_8 import ORDERS_INDEX, SEAT, with_five_servers
from raft_lab.course.scenes.alarms import judged_by_customers
from raft_lab.course.scenes.replication.mos_shop import after_bens_ticket, cheating_ben
from raft_lab.course.scenes.replication.postman import after_bens_order, serving_ben
from raft_lab.raft import Message
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.view.lab import Lab
from raft_lab.view.tours import Move, Tour

_MAX_STEPS = 200  # how long a customer waits for servers that run a student's code


def mos_plan() -> Lab:
    """Show Mo's shop, which has just sent Ben his ticket after two copies, and ask what Cleo will get."""
    return after_bens_ticket(copies=2).lab(show="ring", ask=question("02-mos-plan"), speed=2)


def ticket_after(copies: int) -> Lab:
    """Show a shop that has just sent Ben his ticket, and let the reader try to sell his seat again.

    Args:
        copies: how many of the five servers must have an order before the shop sends the ticket.

    Raises:
        ValueError: if `copies` is not a number from 1 to 5.
    """
    cluster = after_bens_ticket(copies)
    title = f"This shop sends a ticket after {copies} of 5 copies."
    return cluster.lab(title=title, goal=partial(cheating_ben, copies), show="commands", speed=2)


def you_deliver_the_messages() -> Lab:
    """Let the reader deliver the messages that Ben's ticket has to wait for, and no others."""
    return after_bens_order().lab(show="network", goal=serving_ben)


def bens_order_arrives() -> Lab:
    """Show what a Raft leader knows about each log, and ask when Ben will get his ticket."""
    cluster = scenarios.led(5, Shop)
    cluster.crash("S4")
    cluster.crash("S5")
    cluster.order("Ben", seat=SEAT)
    return cluster.lab(show=["logs", "progress"], ask=question("02-ticket"))


def two_logs() -> Lab:
    """Show the figure of the talk, and ask what S2 should do with the leader's first message."""
    return scenarios.log_conflict_start().lab(show=["large-logs", "progress"], ask=question("02-check"))


def figure_7() -> Lab:
    """Show Figure 7 of the paper, and ask about the entries that only d has."""
    return scenarios.figure_7_start().lab(show=["large-logs", "play"], speed=4, ask=question("02-figure-7"))


def a_little_later() -> Lab:
    """Show Figure 8 (e), in which S1 crashes a few steps later than in the puzzle, and ask what S5 can do."""
    cluster = with_five_servers()
    director = Director(cluster).ask("S1", "S3", "AppendEntries", times=3)
    director.attempt("heartbeat", "S1").deliver("S1", "S2")
    director.attempt("crash", "S1").lose_all().attempt("restart", "S5")
    return cluster.lab(show="large-logs", ask=question("02-second-try"))


def your_commit_rule() -> Lab:
    """Lead you through Figure 8 with your commit rule. S1 crashes as soon as it has sent Ben his ticket."""
    cluster = with_five_servers(judged_by_customers(my_shop(ADVANCE_COMMIT_INDEX)))
    director = Director(cluster).attempt("heartbeat", "S1").ask("S1", "S2").ask("S1", "S3")
    director.lose_all(lambda message: not _carries_bens_order(message))
    cluster = Cluster.at(cluster.world, seed=1)  # the reader's run begins here, without the lost messages
    return cluster.lab(show="large-logs", speed=2, goal=attack_on_ben(cluster))


def attack_on_ben(cluster: Cluster) -> Tour:
    """Return the moves of Figure 8 from this step on. They depend on the commit rule, so a copy plays them first."""
    copy = Cluster.resume(cluster.world, cluster.schedule)
    task = "Try to cheat Ben under your commit rule"
    _serve_ben(copy)
    if not copy.world.customers.tickets():
        return Tour(task, (_THIRD_COPY,), "Ben is still waiting. Your rule must let S1 commit at some point.")
    moves = (_THIRD_COPY, _CRASH, _ELECTION)
    _CRASH.run(copy)
    _ELECTION.run(copy)
    if not copy["S5"].is_leader:
        return Tour(
            task, moves, "S5 lost. S1 sent the ticket only after its no-op was on a majority, so *Ben is safe*."
        )
    ending = "Ben’s order was on three servers, and S5 still erased it. *Change your rule*, and try again."
    return Tour(task, (*moves, _CLEO_RETURNS), ending)


def _serve_ben(cluster: Cluster) -> None:
    Director(cluster).ask("S1", "S3")
    _wait_for_answer(cluster, "Ben")


def _serve_cleo(cluster: Cluster) -> None:
    Director(cluster).order("Cleo", SEAT, "S5")
    _wait_for_answer(cluster, "Cleo")


_THIRD_COPY = Move(
    text="A third copy of Ben’s order is on its way to S3. When will your rule send him his ticket?",
    label="Deliver the copy",
    run=_serve_ben,
    watch="Watch entries 2 and 3.",
)
_CRASH = Move(
    text="Ben has his ticket, so the shop must keep his order. Now crash S1, and bring S5 back.",
    label="Crash S1, restart S5",
    run=lambda cluster: Director(cluster).attempt("crash", "S1").lose_all().attempt("restart", "S5"),
)
_ELECTION = Move(
    text="S5 has Cleo’s order where the others have Ben’s. Can it win an election?",
    label="Let S5 time out",
    run=lambda cluster: Director(cluster).elect("S5", "S4", "S2", "S3", tries=1),
    watch="Each voter compares the term of its last entry with S5’s.",
)
_CLEO_RETURNS = Move(
    text="S5 leads without Ben’s order. Cleo never got an answer, so she asks again.",
    label="Send Cleo to S5",
    run=_serve_cleo,
    watch="Watch Ben’s order in the logs of S2 and S3.",
)


def _carries_bens_order(message: Message) -> bool:
    return isinstance(message, AppendEntries) and message.prev_log_index == ORDERS_INDEX - 1


def _wait_for_answer(cluster: Cluster, customer: str) -> None:
    def is_answered() -> bool:
        visit = cluster.world.customers.latest(customer)
        return visit is not None and visit.answer is not None

    if not is_answered():
        with suppress(ActionRefused):  # with a wrong rule, a customer may never get an answer
            cluster.run_until(is_answered, max_steps=_MAX_STEPS)


def your_follower() -> Lab:
    """Show Figure 7 with the reader's handler of AppendEntries."""
    cluster = scenarios.figure_7_start(my_answer(APPEND_ENTRIES))
    return cluster.lab(title="The followers run your handler", show=["large-logs", "play"], speed=4)
