"""Lesson 01: Noor attacks the shop's elections, and tries to sell seat 14 twice."""

from functools import partial

from raft_lab import Cluster, Server, Shop, Timing, with_rules
from raft_lab.course.majorities import two_majorities_picture
from raft_lab.course.questions import question
from raft_lab.sim import scenarios
from raft_lab.view.lab import Lab
from raft_lab.view.tours import Move, Tour
from raft_lab.view.widget import Widget


def five_servers_start() -> Lab:
    """Ask who will win, shortly before the first of five election timers runs out."""
    cluster = Cluster(5, seed=5, server=Shop)
    cluster.run(160)
    return cluster.lab(show="ring", ask=question("01-stopwatches"))


def noor_splits_the_network() -> Lab:
    """Let the reader make a partition, and order seat 14 from a leader on each side."""
    moves = (
        Move(
            text="This time, S1 keeps a follower. *Click S2* to cut S1 and S2 off from the rest.",
            label="Cut off S1 and S2",
            run=_cut_off_s1_and_s2,
            at="S2",
            watch="Heartbeats still refill S2’s stopwatch. Watch the other three drain.",
        ),
        Move(
            text="S3 leads term 2, but S1 and S2 have not heard of that. *Click Ben* to send him to S1.",
            label="Send Ben to S1",
            run=_ben_orders_from_s1,
            at="Ben",
            watch="S1 sends out copies of Ben’s order. Count them above his head.",
        ),
        Move(
            text="Two servers have stored Ben’s order, and he still waits. *Click Cleo* to send her to S3.",
            label="Send Cleo to S3",
            run=_cleo_buys_from_s3,
            at="Cleo",
            watch="S3 sends out copies of Cleo’s order.",
        ),
    )
    ending = "Two leaders, but only one ticket. *A sale needs three of the five servers*, and S1 has only two."
    cluster = Cluster.at(scenarios.led(5, Shop).world, seed=10)  # with this seed, S3 wins term 2 unopposed
    return cluster.lab(show="ring", speed=2, goal=Tour("Try to sell seat 14 twice", moves, ending))


def _cut_off_s1_and_s2(cluster: Cluster) -> None:
    cluster.partition({"S1", "S2"})
    cluster.run_until(lambda: cluster["S3"].is_leader)


def _ben_orders_from_s1(cluster: Cluster) -> None:
    cluster.order("Ben", seat=14, server="S1")
    cluster.run_until(lambda: cluster["S2"].log.last_index == cluster["S1"].log.last_index)


def _cleo_buys_from_s3(cluster: Cluster) -> None:
    order = cluster.order("Cleo", seat=14, server="S3")
    cluster.run_until(lambda: order.status == "committed")


def the_network_heals() -> Lab:
    """Ask what becomes of an order that only the smaller side of a partition has stored."""
    return scenarios.healed_partition().lab(show="ring", ask=question("01-ben"))


def two_groups_of_voters() -> Widget:
    """Let the reader look for two majorities that share no server."""
    return two_majorities_picture()


def noor_sets_the_stopwatches() -> Lab:
    """Ask who will win if all election timeouts are the same."""
    cluster = Cluster(5, seed=1, server=Shop, timing=Timing(election_timeout_ms=(150, 150)))
    cluster.run(100)
    return cluster.lab(show="ring", speed=4, ask=question("01-same-timeout"))


def range_of_timeouts() -> Widget:
    """Let the reader drag the longest election timeout, and see twenty runs. Saved notebooks call this."""
    from raft_lab.course import timeouts  # so that the site's first download does not need it

    return timeouts.timeout_slider()


def replay(longest_ms: int, seed: int) -> Lab:
    """Open one run of `range_of_timeouts` in a lab, at its start.

    Args:
        longest_ms: the longest election timeout. The shortest is 150 ms.
        seed: the number of the run.
    """
    from raft_lab.course import sweeps, timeouts  # so that the site's first download does not need them

    cluster = timeouts.new_cluster(longest_ms, seed)
    sweeps.until_led(cluster)
    cluster.goto(0)
    return cluster.lab(show="timeline", speed=2)


def s5_comes_back() -> Lab:
    """Ask what happens when a server returns with a high term, but without the latest sale."""
    return scenarios.returning_server(Shop).lab(show="ring", speed=2, ask=question("01-away"))


def choose_a_candidate() -> Lab:
    """Let the reader start elections among three servers, one of which has a short log."""
    moves = (
        Move(
            text="S3 lacks Commands 2 and 3. Who would vote for it? *Click S3* to empty its stopwatch.",
            label="Let S3 ask for votes",
            run=partial(_ask_for_votes, "S3"),
            at="S3",
            watch="S3 asks for votes. Watch the replies arrive on its card.",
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
    return scenarios.voting_criteria().lab(show="logs", goal=Tour("Find a server that can win", moves, ending))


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


def s5_comes_back_with_pre_vote() -> Lab:
    """Ask the question of `s5_comes_back` again, about servers that use pre-vote. Saved notebooks call this."""
    cluster = scenarios.returning_server(with_rules(Shop, "pre-vote"))
    return cluster.lab(show="ring", ask=question("01-pre-vote"))


def friday_once_more() -> Lab:
    """Let the reader repeat S5's outage, with servers that use pre-vote. Saved notebooks call this."""
    moves = (
        Move(
            text="Pre-vote is on. Last time, S5 reached term 7 while it was alone. *Click S5* to pull its cable.",
            label="Unplug S5",
            run=_unplug_s5,
            at="S5",
            watch="S5’s stopwatch runs out again and again. Watch its term.",
        ),
        Move(
            text="Nobody has answered S5’s question, so it is still in term 1. *Click Ben* to let him order.",
            label="Send Ben to S1",
            run=_ben_buys_from_s1,
            at="Ben",
            watch="S1 sells seat 14, and S5 misses the sale.",
        ),
        Move(
            text="Last time, S5’s return cost S1 its crown. *Click S5* to plug it back in.",
            label="Plug S5 in",
            run=_plug_s5_in,
            at="S5",
            watch="Watch the crown, and S5’s card.",
        ),
    )
    ending = "S1 kept its crown, and S5 has copied Ben’s order. *S5 never raised its term, so it unseated nobody.*"
    cluster = scenarios.led(5, with_rules(Shop, "pre-vote"))
    return cluster.lab(show="ring", speed=4, goal=Tour("Halt the sale with one cable", moves, ending))


def _unplug_s5(cluster: Cluster) -> None:
    cluster.partition({"S5"})
    cluster.run(600)


def _ben_buys_from_s1(cluster: Cluster) -> None:
    order = cluster.order("Ben", seat=14, server="S1")
    cluster.run_until(lambda: order.status == "committed")


def _plug_s5_in(cluster: Cluster) -> None:
    cluster.heal()
    cluster.run_until(lambda: cluster["S5"].commit_index == cluster["S1"].commit_index)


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
