"""Lesson 01: Noor attacks the shop's elections, and tries to sell seat 14 twice."""

from functools import partial

from raft_lab import Cluster, Server, Shop
from raft_lab.course.majorities import two_majorities_picture
from raft_lab.course.questions import question
from raft_lab.course.scenes import outcomes
from raft_lab.course.scenes.races import timeouts
from raft_lab.sim import scenarios
from raft_lab.view.lab import Lab
from raft_lab.view.lanes.scene import lanes_picture
from raft_lab.view.tours import Move, Tour
from raft_lab.view.widget import Widget


def five_servers_start() -> Lab:
    """Ask who will win, shortly before the first of five election timers runs out."""
    cluster = Cluster(5, seed=5, server=Shop)
    cluster.run(160)
    return cluster.lab(show="ring", ask=question("01-stopwatches"))


def the_network_heals() -> Lab:
    """Ask what becomes of an order that only the smaller side of a partition has stored."""
    return scenarios.healed_partition().lab(show="ring", ask=question("01-ben"))


def two_groups_of_voters() -> Widget:
    """Let the reader look for two majorities that share no server."""
    return two_majorities_picture()


def noor_sets_the_stopwatches() -> Widget:
    """Let the reader spread the election timeouts, until a crashed leader is replaced at the first try."""
    return lanes_picture(timeouts.scene())


def choose_a_candidate() -> Lab:
    """Let the reader start elections among three servers, one of which has a short log."""
    moves = (
        Move(
            text="S3 lacks Commands 2 and 3. Who would vote for it? *Click S3* to start its election.",
            label="Let S3 ask for votes",
            run=partial(_ask_for_votes, "S3"),
            at="S3",
            watch="S3 asks for votes. Watch how the others answer.",
        ),
        Move(
            text="S3 was the first to ask, and both others refused. *Click S2* to try another candidate.",
            label="Let S2 ask for votes",
            run=partial(_ask_for_votes, "S2"),
            at="S2",
            watch="S2 has all three commands, and asks for votes in the next term.",
        ),
    )
    ending = (
        "S2 won, and S1 could have won too. A request for a vote describes the candidate’s last entry, and "
        "*a voter refuses a candidate whose log is behind its own*."
    )
    title = "From a talk on Raft: find a server that can win"
    tour = Tour(title, moves, ending, outcome=outcomes.a_server_has_won)
    return scenarios.voting_criteria().lab(show="large-logs", goal=tour)


def _ask_for_votes(candidate: str, cluster: Cluster) -> None:
    """Start an election, and run until the candidate has won or has all replies."""
    cluster.timeout(candidate)
    cluster.run_until(lambda: cluster[candidate].is_leader or not cluster.messages)


def an_old_leader_asks_for_votes() -> Lab:
    """Ask whether a voter prefers a longer log to its own, which ends in a later term."""
    cluster = scenarios.led(3, Shop)
    director = scenarios.Director(cluster)
    cluster.partition({"S1"})
    for seat in (16, 15, 14):
        director.order("Ben", seat, "S1")
    director.lose_all().elect("S2", "S3").order("Cleo", 14, "S2")
    cluster.deliver_all()
    director.heartbeat("S2").lose_all()
    cluster.crash("S2")
    cluster.heal()
    director.heartbeat("S1").lose_all()  # S3's reply tells S1 that term 1 is over
    cluster.timeout("S1")
    return cluster.lab(show="large-logs", ask=question("01-longer-log"))


def noors_last_try() -> Lab:
    """Show Noor's attack on five servers that vote with the reader's latest answer to `REQUEST_VOTE`."""
    from raft_lab.course import REQUEST_VOTE, my_shop  # with these, the first lab would wait for the whole checker

    cluster = _attack_on_bens_seat(my_shop(REQUEST_VOTE))
    return cluster.lab(show="ring", title=_outcome_of_the_attack(cluster))


def _outcome_of_the_attack(cluster: Cluster) -> str:
    if cluster["S5"].is_leader:
        return "Your rule elected S5, without Ben’s order"
    if cluster["S2"].is_leader:
        return "Your rule refused S5, so Ben keeps his seat"
    return "Your rule refused S5, but also S2"


def _attack_on_bens_seat(server: type[Server]) -> Cluster:
    """Let S5, which has missed Ben's order, ask for votes first. Then Cleo orders his seat from the new leader."""
    cluster = scenarios.led(5, Shop)
    director = scenarios.Director(cluster)
    cluster.partition({"S5"})
    director.order("Ben", 14, "S1")
    cluster.deliver_all()
    director.heartbeat("S1").lose_all()
    cluster.heal()
    cluster.swap(server)
    for candidate in ("S5", "S2"):
        cluster.timeout(candidate)
        cluster.deliver_all()
        if cluster[candidate].is_leader:
            director.order("Cleo", 14, candidate)
            cluster.deliver_all()
            if candidate == "S5":
                _go_back_to_cleos_answer(cluster)
            else:
                _tell_the_followers(cluster, candidate)
            break
    return cluster


def _tell_the_followers(cluster: Cluster, leader: str) -> None:
    """Run until every card says "sold out". While Cleo's order is pending, a card reads as if she had the seat."""
    scenarios.Director(cluster).attempt("heartbeat", leader)
    for message in list(cluster.messages):
        cluster.deliver(message)


def _go_back_to_cleos_answer(cluster: Cluster) -> None:
    for step in cluster.history:
        visit = step.world.customers.latest("Cleo")
        if visit and visit.answer:
            cluster.goto(step.id)
            return
