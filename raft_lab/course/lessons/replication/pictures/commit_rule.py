"""Lesson 02: Figure 8 of the paper, for each moment at which S1 can crash.

Unlike in the paper, only S1 has Ben's order when term 4 begins. Otherwise, S2 could not confirm the order without also
storing the no-op, and Mo's ticket would not leave at three copies.
"""

import copy
from dataclasses import replace

from raft_lab import Cluster, Server, Shop, with_rules, without
from raft_lab.course.lessons.replication.checks.figure_8 import ORDERS_INDEX, before_bens_order, elect_s1_for_term_4
from raft_lab.course.pictures.handle import Side
from raft_lab.course.pictures.log_rows.contest import Contest, by_last_term, contest
from raft_lab.course.pictures.log_rows.scene import (
    SEAT,
    Page,
    Rail,
    Shot,
    Stretch,
    rows_of,
    rows_picture,
    ticket_holders,
)
from raft_lab.sim import World
from raft_lab.sim.scenarios import Director
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture

_NO_OPS_INDEX = ORDERS_INDEX + 1
_ENTRIES = {ORDERS_INDEX: ("Ben’s order", 2), _NO_OPS_INDEX: ("the no-op", 4)}  # each with its term
_FOLLOWERS = ("S2", "S3", "S4")
_COPIES = [(index, follower) for index in _ENTRIES for follower in _FOLLOWERS]
_MAJORITY = 3
_AT_MOS_TICKET = 2  # the number of copies that S1 has made by then
_SCALE = by_last_term(4)
_PAST = (
    {"term": 2, "words": "S1 writes Ben’s order, and is cut off."},
    {"term": 3, "words": "S5 writes Cleo’s order, and is cut off."},
    {"term": 4, "words": "S1 leads again, and writes its no-op."},
)


def figure_8_picture() -> Picture:
    """Return the scene: how the logs came about, then the crash, the election and the sale, and then the handle."""
    cluster, past = _three_terms()
    mos = [_shot(run) for run in _crashes(cluster, without(Shop, "current-term commit"))]
    rafts = [_shot(run) for run in _crashes(cluster, Shop)]
    positions = ["before any copy", *(f"after {_ENTRIES[index][0]} reaches {name}" for index, name in _COPIES)]
    stretches = [Stretch(f"S1 copies {words} to:", term, _FOLLOWERS) for words, term in _ENTRIES.values()]
    return rows_picture(
        "Figure 8",
        Rail("S1 crashes", positions, _AT_MOS_TICKET, stretches),
        Side("Mo’s rule", "Mo counts copies of the order. *Drag the crash: when is it really safe?*", mos),
        Side("Raft’s rule", "Raft counts copies of the no-op. *Can you still cheat Ben?*", rafts),
        story=[*past, *_part_by_part(mos[_AT_MOS_TICKET])],
    )


def _three_terms() -> tuple[Cluster, list[Page]]:
    """Return a cluster in which S1 has just won term 4, and the pages that tell how that came about."""
    director = before_bens_order(5, "S2", "S3")
    cluster = director.cluster
    pages: list[Page] = []

    def tell(leader: str, words: str, headline: str, reason: str, then: str) -> None:
        parts = {"rows": rows_of(cluster.world, {leader: "leader"}), "past": list(_PAST[: len(pages) + 1])}
        pages.append(Page(words, Shot(headline, reason, parts, cluster.world, cluster), then))

    director.order("Ben", SEAT, "S1").lose_all()
    tell(
        "S1",
        "Ben and Cleo both want seat 14. *Follow an unlucky day, term by term.*",
        "In term 2, Ben’s order reaches only the leader S1.",
        "S1’s messages are lost, so Ben has no ticket yet. Mia’s entry is an older sale.",
        "On to term 3",
    )
    director.elect("S5", "S3", "S4").lose_all().order("Cleo", SEAT, "S5").lose_all()
    tell(
        "S5",
        "S1 is silent, so S5 is elected. *Two orders now compete for index 2.*",
        "In term 3, Cleo’s order reaches only the leader S5.",
        "S3 and S4 had never seen Ben’s order, so they could vote for S5. Cleo has no ticket either.",
        "On to term 4",
    )
    elect_s1_for_term_4(director, "S5", "S4", "S3", "S2")
    director.lose_all()
    tell(
        "S1",
        "S1 hears of term 3, steps down, and wins again. *It still has Ben’s order.*",
        "In term 4, S1 leads again, and can finish Ben’s sale.",
        "S2, S3 and S4 have never seen Cleo’s order, so they voted for S1. It now sends its entries one at a time.",
        "Copy Ben’s order",
    )
    return cluster, pages


def _part_by_part(whole: Shot) -> list[Page]:
    """Return two pages that show only the beginning of a shot: its logs, and then its election."""
    election = {name: part for name, part in whole.parts.items() if name != "sale"}
    logs = {name: part for name, part in election.items() if name != "ballot"}
    logs |= {"rows": rows_of(whole.world, {"S1": "leader"}), "past": list(_PAST)}
    copied = Shot(
        "Three of five servers have Ben’s order, so Mo sends the ticket.",
        "The copies keep term 2, in which the order was first written.",
        logs,
        whole.world,
        whole.run,
    )
    voted = replace(
        copied,
        headline="S2 and S3 have Ben’s order, but still vote for S5.",
        reason="A voter compares only the last entries. Ben’s term 2 is older than Cleo’s term 3.",
        parts=election,
    )
    return [
        Page("Ben’s order is on a majority. *If S1 crashes now, could S5 still win?*", copied, "Crash S1"),
        Page("S1 restarts, and S5 asks for votes. *What will S5 do with Ben’s order?*", voted, "Let S5 lead"),
    ]


def _crashes(start: Cluster, server: type[Server]) -> list[Contest]:
    """Return a run for each number of copies that S1 makes before it crashes. Each copy includes its reply."""
    cluster = copy.copy(start)
    cluster.swap(with_rules(server, "one entry a message"))
    director = Director(cluster)
    runs = [contest(cluster, "S5", owner="Ben", rival="Cleo")]
    for index, follower in _COPIES:
        while cluster[follower].log.last_index < index:
            director.lose_all().attempt("heartbeat", "S1").ask("S1", follower)
        runs.append(contest(cluster, "S5", owner="Ben", rival="Cleo"))
    return runs


def _copies_of(index: int, world: World) -> int:
    return sum(state.log.matches(index, _ENTRIES[index][1]) for state in world.servers.values())


def _shot(run: Contest) -> Shot:
    counts: list[Json] = [
        {"index": index, "name": name, "copies": _copies_of(index, run.before)}
        for index, name in zip(_ENTRIES, ("Ben", "no-op"), strict=True)
    ]
    return run.shot(*_caption(run), _SCALE, counts=counts, has_ticket="Ben" in ticket_holders(run.before))


def _caption(run: Contest) -> tuple[str, str]:
    orders, no_ops = (_copies_of(index, run.before) for index in _ENTRIES)
    if not run.has_won:
        return (
            f"The no-op is on {no_ops} of 5, so S5 cannot win. Ben’s order is safe.",
            "Every majority includes a server whose log ends in term 4, and that server refuses S5.",
        )
    if orders < _MAJORITY:
        return (
            f"Ben’s order is on only {orders} of 5, and S5 erases it.",
            "Ben has no ticket yet, so nobody is cheated.",
        )
    if not run.is_sold_twice:
        return (
            "S5 still erases Ben’s order, but he has no ticket yet.",
            "Raft’s leader waits until an entry of its own term is on a majority. So nobody is cheated.",
        )
    if no_ops > 1:
        return (
            "The no-op has cost S5 one vote, but three are enough.",
            "S2’s log now ends in term 4, so S2 refuses. Ben has a ticket, and S5 still erases his order.",
        )
    return (
        f"Ben’s order is on {orders} of 5, and S5 still erases it.",
        "His order is from term 2, which is older than S5’s term 3. So its copies cost S5 no vote.",
    )
