"""Lesson 01: the election restriction, first for equal last terms, and then for different ones."""

from raft_lab import Cluster, Server, Shop, without
from raft_lab.base.words import counted
from raft_lab.course.pictures.handle import Side
from raft_lab.course.pictures.log_rows.contest import Contest, Scale, by_last_term, contest
from raft_lab.course.pictures.log_rows.scene import SEAT, Rail, Shot, rows_picture
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.view.widget import Picture

_ORDERS = (("Mia", 7), ("Ben", SEAT), ("Dan", 8), ("Dan", 9))
_LONGEST_LOG = 4
_BY_LENGTH = Scale(
    _LONGEST_LOG,
    lambda log: log.last_index - 1,
    ("shorter or equal: yes", "longer: no"),
    shows_term=False,
    shows_length=True,
)
_BY_TERM = by_last_term(2)


def missed_sales_picture() -> Picture:
    """Return the scene in which S3 has missed the latest orders, and asks for votes."""
    missed = range(len(_ORDERS) + 1)

    def contests(server: type[Server]) -> list[Contest]:
        return [contest(_after_the_sales(server, count), "S3", owner="Ben", rival="Cleo") for count in missed]

    return rows_picture(
        "Noor picks the candidate",
        Rail("S3 misses", [counted(count, "order") for count in missed]),
        Side(
            "Any log",
            "S3 asks for votes. *Drag the handle: how much can S3 miss without harm?*",
            [_without_comparing(run) for run in contests(without(Shop, "election restriction"))],
        ),
        Side(
            "Raft’s rule",
            "Now voters compare S3’s log with their own. *When can S3 still win?*",
            [_with_equal_terms(run) for run in contests(Shop)],
        ),
    )


def _after_the_sales(server: type[Server], missed: int) -> Cluster:
    """Return a cluster in which Mia and Ben have tickets. Dan has none, because S1 has heard no reply since Ben's."""
    cluster = scenarios.led(3, server)
    director = Director(cluster)
    for number, (customer, seat) in enumerate(_ORDERS):
        if number == len(_ORDERS) - missed:
            cluster.cut("S1", "S3")
        director.order(customer, seat, "S1")
        cluster.deliver_all()
        if customer == "Ben":
            cluster.cut("S1", "S2")
            cluster.cut("S3", "S1")
    director.lose_all().attempt("heal")
    return cluster


def _without_comparing(run: Contest) -> Shot:
    if run.is_sold_twice:
        reason = "Nobody looked at S3’s log before voting. The followers copy that log, so seat 14 seems free for Cleo."
        return run.shot("S3 wins without Ben’s order, and erases it everywhere.", reason, None)
    if run.before.servers["S3"].log.last_index < run.before.servers["S1"].log.last_index:
        reason = "Only S1 had what S3 missed, so it was not committed. Dan has no ticket for it, and can order again."
        return run.shot("S3 erases what it missed, but nobody is harmed.", reason, None)
    reason = "Cleo asks for Ben’s seat, and hears “sold out”."
    return run.shot("S3 has every order, so its win does no harm.", reason, None)


def _with_equal_terms(run: Contest) -> Shot:
    own = run.before.servers["S3"].log.last_index  # the line stays in the middle, between shorter and longer logs
    scale = Scale(3, lambda log: (log.last_index >= own) + (log.last_index > own), _BY_LENGTH.sides, shows_length=True)
    if all(run.votes.values()):
        reason = "An equal log is good enough. Healthy servers have equal logs, and one of them must be able to win."
        return run.shot("S3 has missed nothing, and gets every vote.", reason, scale)
    if run.has_won:
        reason = "A leader does not need the longest log. It only needs every sale, and S3 has both."
        return run.shot("S1 refuses, but S3 wins with S2’s vote.", reason, scale)
    reason = "All three logs end in term 1, so they come from the same leader. The shortest one lacks Ben’s order."
    return run.shot("S1 and S2 have longer logs, so they refuse.", reason, scale)


def long_log_picture() -> Picture:
    """Return the scene in which a leader that was cut off has piled up orders, and asks for votes."""
    piled_up = range(_LONGEST_LOG)

    def contests(server: type[Server]) -> list[Contest]:
        return [contest(_after_the_partition(server, count), "S1", owner="Cleo", rival="Ben") for count in piled_up]

    return rows_picture(
        "Should the longest log win?",
        Rail("S1 piles up", [counted(count, "order") for count in piled_up], start=1),
        Side(
            "Longest log",
            "Voters only count entries. *Make S1’s log longer. Can it win?*",
            [_counting_entries(run) for run in contests(without(Shop, "later term before longer log"))],
        ),
        Side(
            "Raft’s rule",
            "Now voters first compare the last terms. *Does any length help S1?*",
            [_old_leader_asks(run) for run in contests(Shop)],
        ),
    )


def _after_the_partition(server: type[Server], orders: int) -> Cluster:
    """Return a cluster in which S1 took orders while it was cut off, and S2 has meanwhile sold seat 14 to Cleo."""
    cluster = scenarios.led(3, server)
    director = Director(cluster)
    cluster.partition({"S1"})
    for seat in range(orders):
        director.order("Dan", 7 + seat, "S1")
    director.lose_all().elect("S2", "S3").order("Cleo", SEAT, "S2")
    cluster.deliver_all()
    director.lose_all().attempt("heal")
    return cluster


def _counting_entries(run: Contest) -> Shot:
    if run.has_won:
        reason = "S1 was cut off, so none of Dan’s orders is a sale. But Cleo has a ticket, and now Ben buys her seat."
        return run.shot("S1’s log is long enough. It wins, and erases Cleo’s order.", reason, _BY_LENGTH)
    reason = "S1 was cut off, and lacks Cleo’s order. But all that time, it could accept orders from Dan."
    return run.shot("S2 and S3 have longer logs, so they refuse.", reason, _BY_LENGTH)


def _old_leader_asks(run: Contest) -> Shot:
    reason = "Its log ends in term 1, and the others end in term 2. Length counts only if the last terms are equal."
    return run.shot("S1 gets only its own vote, however long its log is.", reason, _BY_TERM)
