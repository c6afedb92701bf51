"""The clauses of "Take a snapshot"."""

from functools import partial

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text, open_shop
from raft_lab.course.clauses.script import ClauseScript, Column, PanelCaption


def _restart_without_seats(s: ClauseScript) -> None:
    s.begin(column=Column.OWNER).sell("Ben", "S1").heartbeat("S1").attempt("compact", "S2")
    has_seats = bool(s.cluster["S2"].log.snapshot.machine.data)
    s.moment(
        PanelCaption("S2 takes a snapshot.", "It deletes Ben’s order, and saves its table of seats.", fact=has_seats),
        PanelCaption(
            "S2 takes a snapshot.",
            "It deletes Ben’s order. His seat is now only in its memory.",
            fact=not has_seats and not s.orders_in("S2"),
            notes={"S2": "no seats"},
        ),
    )
    s.restart("S2").heartbeat("S1")
    s.moment(
        PanelCaption(
            "S2 restarts.",
            "It loads Ben’s seat from the snapshot.",
            fact=s.owner_on("S2") == "Ben",
            notes={"S2": "restarted"},
        ),
        PanelCaption(
            "S2 restarts with an empty table.",
            "It has nothing to replay. Its log ends where S1’s does, so S1 sends nothing.",
            fact=not s.owner_on("S2"),
        ),
    )
    _s2_takes_over(s)


def _s2_takes_over(s: ClauseScript) -> None:
    s.crash("S1").elect("S2", "S3")
    moments.cleo_orders(
        s,
        "S2",
        whole="S1 crashes, and S2 takes over. In its table, the seat is sold.",
        struck="S1 crashes, and S2 takes over. In its table, the seat was free.",
    )


def _cut_an_unapplied_order(s: ClauseScript) -> None:
    s.column = Column.OWNER  # `begin` would hide entry 1, and with it the snapshot of the run with the whole rule
    moments.ben_buys_without_s3(s)
    s.attempt("compact", "S2")
    s.moment(
        PanelCaption(
            "S2’s snapshot ends before the order.",
            "It has not applied that entry yet, so the entry stays.",
            fact=s.orders_in("S2") == ["Ben"] and s.cluster["S2"].log.first_index == 2,
        ),
        PanelCaption(
            "S2’s snapshot replaces the order.",
            "It has not applied that entry yet. Now it has neither the order nor its result.",
            fact=not s.orders_in("S2") and not s.owner_on("S2"),
        ),
    )
    _s2_takes_over(s)


def _look_newer(s: ClauseScript) -> None:
    moments.ben_buys_without_s3(s)
    s.attempt("timeout", "S3").attempt("compact", "S3")
    last_term = s.cluster["S3"].log.last_term
    s.moment(
        PanelCaption(
            "S3’s snapshot says “term 1”.",
            "A timeout has taken S3 to term 2, but its last entry is from term 1.",
            fact=last_term == 1,
        ),
        PanelCaption(
            "S3’s snapshot says “term 2”.",
            "That is S3’s own term, after a timeout. Now its log looks newer than S2’s.",
            fact=last_term == 2,
            notes={"S3": "wrong term"},
        ),
    )
    s.restart("S2")
    moments.s3_asks_s2(s, struck="S1 and S2 lose power. S2 comes back, elects S3, and copies its log.")


def _forget_the_new_servers(s: ClauseScript) -> None:
    s.attempt("reconfigure", learners={"S2", "S3"}).heartbeat("S1").heartbeat("S1")
    s.attempt("reconfigure", add={"S2"}, single=True).heartbeat("S1")
    s.begin(lists={"old": frozenset({"S1"}), "new": frozenset({"S1", "S2", "S3"})})
    s.attempt("reconfigure", add={"S3"}, single=True).heartbeat("S1").heartbeat("S1")
    s.moment(
        PanelCaption(
            "The shop has grown to three servers.",
            "It began with S1 alone. The new list is an entry in the log.",
            fact=s.use("new", "S1", "S2", "S3"),
        )
    )
    s.tear("S1").attempt("compact", "S1").sell("Ben", "S1")
    s.moment(
        PanelCaption(
            "S1’s snapshot has the new list.",
            "S1 is cut off, and needs a second copy. So Ben has to wait.",
            fact=s.use("new", "S1") and not s.has_ticket("Ben"),
        ),
        PanelCaption(
            "S1’s snapshot loses the new list.",
            "S1 is cut off. But it believes that it is the only server, so it sells to Ben.",
            fact=s.use("old", "S1") and s.has_ticket("Ben"),
        ),
    )
    moments.cleo_buys(
        s.elect("S2", "S3"), "S2", struck="S2 and S3 are a majority of the new list, and have elected S2."
    )


def _save_an_uncommitted_list(s: ClauseScript) -> None:
    three = frozenset({"S1", "S2", "S3"})
    s.begin(lists={"old": three, "new": three - {"S3"}}).sell("Mia", "S1")
    s.tear("S1").attempt("reconfigure", remove={"S3"}, single=True).attempt("compact", "S1")
    saved = s.name_of(s.cluster["S1"].log.snapshot.configuration)
    s.moment(
        PanelCaption(
            "S1’s snapshot has the old list.",
            "An uncommitted entry removes S3. It comes after the snapshot, so it stays in the log.",
            fact=saved == "old",
        ),
        PanelCaption(
            "S1’s snapshot has the new list.",
            "An uncommitted entry removes S3. S1 already saves that shorter list in its snapshot.",
            fact=saved == "new",
            notes={"S1": "wrong"},
        ),
    )
    s.elect("S2", "S3").tear("S3").heartbeat("S2")
    s.moment(
        PanelCaption(
            "S2 wins, and overwrites that entry.",
            "S1 goes back to the list in its snapshot.",
            fact=s.use("old", "S1"),
            arrow=("S2", "S1"),
        ),
        PanelCaption(
            "S2 wins, and overwrites that entry.",
            "S1 cannot go back to the old list, because it has deleted it.",
            fact=s.use("new", "S1") and not s.lists_in("S1"),
            arrow=("S2", "S1"),
        ),
    )
    s.crash("S2").arrive("Ben")
    moments.ben_waits_in_vain(
        s,
        whole="S2 has crashed, and S3 has elected S1.",
        struck="S2 has crashed. S3’s log is too old to win, and S1 never asks for S3’s vote.",
    )


CLAUSES = (
    Clause(
        **clause_text("Take a snapshot: the state machine"),
        script=_restart_without_seats,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a snapshot lacks the seats",
        reason="A server cannot replay entries that it has deleted, so the snapshot must contain their result.",
    ),
    Clause(
        **clause_text("Take a snapshot: only applied entries"),
        script=_cut_an_unapplied_order,
        harm=UsualHarm.SOLD_TWICE,
        condition="If unapplied entries are cut",
        reason="The server treats everything up to the snapshot’s index as applied, so it skips those orders.",
    ),
    Clause(
        **clause_text("Take a snapshot: the last term"),
        script=_look_newer,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a snapshot has a later term",
        reason="A snapshot can stand for the last entry. With a later term, an outdated log wins an election.",
    ),
    Clause(
        **clause_text("Take a snapshot: the list of servers"),
        start=partial(open_shop, servers=1),
        script=_forget_the_new_servers,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a snapshot lacks the list",
        reason="The server falls back on the list that it started with, and takes too few servers for a majority.",
    ),
    Clause(
        **clause_text("Take a snapshot: the list at that entry"),
        script=_save_an_uncommitted_list,
        harm=UsualHarm.CLOSED,
        condition="If a snapshot has a later list",
        reason="The server keeps a list that was never committed. In other runs, that can also lose a sale.",
    ),
)
