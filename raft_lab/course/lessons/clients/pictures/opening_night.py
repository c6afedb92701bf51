"""The story of the finale, in which each handler of lessons 01 to 05 has something to do."""

from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from raft_lab.course.staging.directing import (
    Stuck,
    answer_to,
    catch_up,
    elect,
    run_until,
    sell,
    settle,
    try_in_vain,
    until_ticket,
)
from raft_lab.sim import Cluster
from raft_lab.sim.scenarios import Director
from raft_lab.sim.shop.orders import FREE, SOLD_OUT
from raft_lab.view.tours import Detour


class Act(NamedTuple):
    """One part of the story.

    Attributes:
        invitation: what the reader is about to see, or has to decide.
        label: the words on its button.
        watch: what to look at while it plays.
        run: plays it, from the end of the act before it.
        result: what has happened by its end. `run` raises `Stuck` if that is not so.
        handlers: the handlers to which this act gives credit, if they are the student's and have run in it.
        detours: the wrong choices that the reader can make in its place.
    """

    invitation: str
    label: str
    watch: str
    run: Callable[[Cluster], object]
    result: str
    handlers: tuple[str, ...]
    detours: tuple[Detour, ...] = ()


def _open_the_doors(cluster: Cluster) -> None:
    elect(cluster, "S1")
    cluster.partition(["S1"], ["S2", "S3"])
    elect(cluster, "S2")
    cluster.order("Ben", 14, "S1")


def _send_cleo_to_s1(cluster: Cluster) -> None:
    cluster.order("Cleo", 14, "S1")
    try_in_vain(cluster, "S1")


def _send_cleo_to_s2(cluster: Cluster) -> None:
    sell(cluster, "Cleo", 14, "S2")


def _reboot_s1(cluster: Cluster) -> None:
    cluster.crash("S1")
    cluster.restart("S1")


def _mend_the_network(cluster: Cluster) -> None:
    settle(cluster)
    cluster.heal()
    catch_up(cluster, "S1", "S2")
    settle(cluster)
    cluster.order("Ben", 14, "S2")
    run_until(cluster, "S2", lambda: answer_to("Ben", cluster) == SOLD_OUT, "Ben does not hear that his seat is sold")


def _crash_the_leader(cluster: Cluster) -> None:
    """Mia's order reaches only S3. So S1 cannot win an election, and S3 will have to go back in S1's log."""
    settle(cluster)
    cluster.propose("open", "S2", client="Mia", seq=0)
    settle(cluster)
    cluster.order("Mia", "any", "S2", client="Mia", seq=1)
    if not cluster.messages:  # a student's leader may wait for its next heartbeat
        cluster.heartbeat("S2")
    Director(cluster).deliver("S2", "S3").lose_all()
    cluster.crash("S2")


def _mend_and_crash(cluster: Cluster) -> None:
    _mend_the_network(cluster)
    _crash_the_leader(cluster)


def _let_s1_run(cluster: Cluster) -> None:
    cluster.timeout("S1")
    settle(cluster)
    if cluster["S1"].is_leader:
        raise Stuck("S1 wins an election, although its log is behind.")


def _let_s3_run(cluster: Cluster) -> None:
    elect(cluster, "S3")
    catch_up(cluster, "S1", "S3")


def _let_mia_order(cluster: Cluster, number: int) -> None:
    settle(cluster)
    cluster.order("Mia", "any", "S3", client="Mia", seq=number)
    until_ticket(cluster, "Mia", "S3")


def _switch_s1_off(cluster: Cluster) -> None:
    settle(cluster)
    cluster.crash("S1")
    cluster.order("Dan", 13, "S3")
    try_in_vain(cluster, "S3")


def _restart_from_a_snapshot(cluster: Cluster) -> None:
    settle(cluster)
    cluster.compact("S3")
    cluster.restart("S2")
    catch_up(cluster, "S2", "S3")
    if cluster["S2"].log.snapshot.last_included_index == 0:
        raise Stuck("S2 gets no snapshot.")
    sell(cluster, "Dan", 13, "S3")


def _replace_a_server(cluster: Cluster) -> None:
    def has_moved() -> bool:
        leader = cluster["S3"]
        return leader.configuration.members == ("S2", "S3", "S4") and leader.commit_index == leader.log.last_index

    settle(cluster)
    cluster.reconfigure(learners={"S4"}, server="S3")
    catch_up(cluster, "S4", "S3")
    settle(cluster)
    cluster.reconfigure({"S2", "S3", "S4"}, server="S3")
    run_until(cluster, "S3", has_moved, "the change of members does not end")
    settle(cluster)
    cluster.crash("S1")


def _sell_the_last_ticket(cluster: Cluster) -> None:
    cluster.ask("Ben", 16, "S3")
    run_until(cluster, "S3", lambda: answer_to("Ben", cluster) == FREE, "Ben does not hear that seat 16 is free")
    sell(cluster, "Ben", 16, "S3")


def _close_the_evening(cluster: Cluster) -> None:
    _replace_a_server(cluster)
    _sell_the_last_ticket(cluster)


ACTS = (
    Act(
        "Ben and Cleo both want seat 14. Noor is in the server room, with her scissors.",
        "Open the shop",
        "S1 wins the first election. Then Noor cuts its cables.",
        _open_the_doors,
        "Two servers wear a crown.",
        ("on_election_timeout", "on_request_vote", "on_request_vote_reply"),
    ),
    Act(
        "Ben has ordered at S1. *Where do you send Cleo?*",
        "To S2",
        "Can Cleo’s order reach a majority?",
        _send_cleo_to_s2,
        "Cleo has seat 14.",
        ("on_client_request", "on_append_entries_reply", "advance_commit_index"),
        (Detour("To S1", _send_cleo_to_s1, "S1 takes her order, but it cannot reach a majority. *Now both wait.*"),),
    ),
    Act(
        "S1 still has Ben’s order for the same seat. *Is it safe to mend the network?*",
        "Yes, mend it",
        "Watch Ben’s order on S1.",
        _mend_and_crash,
        "It was safe: Ben got no ticket.",
        ("observe_term", "on_append_entries", "persist"),
        (
            Detour(
                "No, reboot S1",
                _reboot_s1,
                "Ben’s order is on S1’s disk, so *it is still there*. Only a newer leader can erase it.",
            ),
        ),
    ),
    Act(
        "Then Mia ordered, and S2 crashed. *Who can take over?*",
        "Let S3 try",
        "The candidate needs the other server’s vote.",
        _let_s3_run,
        "S3 leads.",
        ("log_is_up_to_date", "has_quorum", "refuse_entries"),
        (Detour("Let S1 try", _let_s1_run, "*S3 refuses its vote.* It has Mia’s order, so its log is newer."),),
    ),
    Act(
        "Mia’s order number 1 has no reply. *How should she retry?*",
        "As number 1",
        "Which seat does Mia get?",
        partial(_let_mia_order, number=1),
        "Mia paid once.",
        ("replicate", "apply_in_session"),
        (
            Detour(
                "As number 2",
                partial(_let_mia_order, number=2),
                "A new number means a new order. Mia gets seat 16, and *she has paid for seat 15, too*.",
            ),
        ),
    ),
    Act(
        "Now S1’s disk is failing, and Dan is on his way. *What do you do first?*",
        "Restart S2",
        "Will Dan get a ticket?",
        _restart_from_a_snapshot,
        "S3 had compacted its log, so S2 caught up from a snapshot.",
        ("on_compact", "on_install_snapshot"),
        (Detour("Shut S1 down", _switch_s1_off, "Two of the three servers are down, so *Dan waits in vain*."),),
    ),
    Act(
        "Now S1 can go.",
        "Replace S1 with S4",
        "S4 catches up as a learner before it gets a vote. Then Ben asks about seat 16.",
        _close_the_evening,
        "Ben has a seat at last.",
        ("after_commit", "answer_reads"),
    ),
)
