"""The scenes that only earlier editions of lesson 02 show."""

from contextlib import suppress
from functools import partial

from raft_lab import ActionRefused, AppendEntries, Cluster, Shop
from raft_lab.course import ADVANCE_COMMIT_INDEX, my_shop, question
from raft_lab.course.figure_8 import ORDERS_INDEX, SEAT, with_five_servers
from raft_lab.course.scenes.alarms import judged_by_customers
from raft_lab.course.scenes.replication.mos_shop import SERVERS, after_bens_ticket
from raft_lab.raft import Candidate, Message
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.shop.customers import Visit
from raft_lab.sim.shop.orders import SOLD_OUT
from raft_lab.view.lab import Lab
from raft_lab.view.questions import Progress
from raft_lab.view.tours import Move, Tour

MAJORITY = 3
_CELL = "the cell"  # the next step is outside the lab


def cheating_ben(copies: int, cluster: Cluster) -> Progress:
    """Return how far the reader has come in testing a number of copies, and what the test has shown."""
    leaders = (state for step in cluster.history for state in step.world.servers.values() if state.is_leader)
    has_new_leader = any(state.current_term > 1 for state in leaders)
    is_sold_twice = sum(ticket.seat == str(SEAT) for ticket in cluster.world.customers.tickets()) > 1
    is_sold_out = any(visit.answer == SOLD_OUT for visit in _other_visits(cluster))
    milestones = (
        ("Another server becomes leader.", has_new_leader),
        (f"It answers a second order for seat {SEAT}.", is_sold_twice or is_sold_out),
    )
    is_settled = is_sold_twice or (has_new_leader and is_sold_out and copies >= MAJORITY)
    asks_for = ""
    if is_sold_twice and copies < MAJORITY:
        summary = "This number of copies is not enough."
    elif is_sold_twice:
        summary = "That took more than crashes. Raft needs servers that keep their disks and follow its rules."
    elif is_settled:
        summary = _why_ben_is_safe(copies)
    else:
        summary, asks_for = _advice(copies, cluster)
    return Progress(f"Try to sell seat {SEAT} a second time.", summary, is_settled, milestones, asks_for=asks_for)


def _other_visits(cluster: Cluster) -> list[Visit]:
    return [visit for visit in cluster.world.customers.all_visits() if visit.customer != "Ben"]


def _why_ben_is_safe(copies: int) -> str:
    if copies == MAJORITY:
        return (
            "Ben is safe. Only two servers lacked his order, and a leader needs three votes. No smaller number works."
        )
    return f"Ben is safe, but with {SERVERS - copies + 1} of {SERVERS} servers down, sales stop. Try a smaller number."


def _advice(copies: int, cluster: Cluster) -> tuple[str, str]:
    """Return what the reader can do next, and what to press for it."""
    leader = cluster.leader
    if leader is None:
        if any(isinstance(state.role, Candidate) for state in cluster.world.servers.values()):
            return "An election has begun. Press Play.", "Play"
        return "There is no leader. Click S5, and choose Election timeout.", "S5"
    if cluster[leader].current_term == 1:
        return f"{leader} knows that the seat is Ben’s. Click {leader} to crash it.", leader
    if copies < MAJORITY and cluster[leader].log.matches(2, 1):
        return f"Ben was lucky: {leader} has his order. Go Back, and let a server without it time out first.", "Back"
    waiting = [visit.customer for visit in _other_visits(cluster) if visit.answer is None and visit.server == leader]
    if not waiting:
        return f"{leader} leads now. Press Order to send a customer there.", "Order"
    running = SERVERS - len(cluster.world.crashed)
    if running < copies:
        return (
            f"{waiting[0]} waits for {copies} copies, but only {running} servers are up. Try a smaller number.",
            _CELL,
        )
    return f"{waiting[0]} has ordered. Press Play.", "Play"


_MAX_STEPS = 200  # how long a customer waits for servers that run a student's code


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


def bens_order_arrives() -> Lab:
    """Show what a Raft leader knows about each log, and ask when Ben will get his ticket."""
    cluster = scenarios.led(5, Shop)
    cluster.crash("S4")
    cluster.crash("S5")
    cluster.order("Ben", seat=SEAT)
    return cluster.lab(show=["logs", "progress"], ask=question("02-ticket"))


def figure_7() -> Lab:
    """Show Figure 7 of the paper, and ask about the entries that only d has."""
    return scenarios.figure_7_start().lab(show=["large-logs", "play"], speed=4, ask=question("02-figure-7"))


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
