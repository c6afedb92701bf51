"""Lesson 01: Noor attacks the shop's elections, and tries to sell seat 14 twice."""

from raft_lab import Cluster, Server, Shop
from raft_lab.course.lessons.election.pictures import restriction, timeouts
from raft_lab.course.lessons.election.pictures.majorities import two_majorities_picture
from raft_lab.course.pictures.lanes.scene import lanes_picture
from raft_lab.course.questions import question
from raft_lab.sim import scenarios
from raft_lab.view.lab import Lab
from raft_lab.view.widget import Picture, Widget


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


def choose_a_candidate() -> Picture:
    """Let the reader choose how many orders a candidate has missed, without and with the election restriction."""
    return restriction.missed_sales_picture()


def an_old_leader_asks_for_votes() -> Picture:
    """Let the reader lengthen an old leader's log, while voters compare lengths, and then while they compare terms."""
    return restriction.long_log_picture()


def noors_last_try() -> Lab:
    """Show Noor's attack on five servers that vote with the reader's latest answers. All other code is ours."""
    from raft_lab.course import LOG_IS_UP_TO_DATE, REQUEST_VOTE  # with these, the first lab would wait for the checker
    from raft_lab.course.own_raft.sections import BY_TASK
    from raft_lab.course.own_raft.servers import alone, latest_or_passed

    voter, comparison = latest_or_passed(REQUEST_VOTE), latest_or_passed(LOG_IS_UP_TO_DATE)
    answers = [trial for trial in (voter, comparison) if trial]
    cluster = _attack_on_bens_seat(alone(answers, unwritten=[] if comparison else [BY_TASK["up-to-date"]]))
    return cluster.lab(show="ring", title=_outcome_of_the_attack(cluster, "Your" if answers else "The"))


def _outcome_of_the_attack(cluster: Cluster, whose: str) -> str:
    if cluster["S5"].is_leader:
        return f"{whose} voters elected S5, without Ben’s order"
    if cluster["S2"].is_leader:
        return f"{whose} voters refused S5, so Ben keeps his seat"
    return f"{whose} voters refused S5, but also S2"


def _attack_on_bens_seat(server: type[Server]) -> Cluster:
    """Let S5, which has missed Ben's order, ask for votes first. Then Cleo orders his seat from the new leader."""
    from raft_lab.course.lessons.election.milestones import before_noors_attack

    cluster = before_noors_attack()
    director = scenarios.Director(cluster)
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
