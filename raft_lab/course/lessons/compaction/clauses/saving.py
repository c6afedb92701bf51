"""The clauses of "Save before you send". Three of them matter only if writing takes time."""

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text, new_shop
from raft_lab.course.clauses.script import ClauseScript, Count, PanelCaption
from raft_lab.course.lessons.election.clauses.two_leaders import both_sell, s2_elects_s1


def _forget_the_vote(s: ClauseScript) -> None:
    s2_elects_s1(s)
    s.restart("S2").ask("S3", "S2")
    s.moment(
        PanelCaption(
            "S2 restarts, and refuses S3.",
            "It finds its vote for S1 on its disk.",
            fact=s.vote_of("S2") == "S1",
            notes={"S2": "no"},
            arrow=("S2", "S3"),
        ),
        PanelCaption(
            "S2 restarts, and elects S3, too.",
            "Its vote was only in memory. Now term 1 has two leaders.",
            fact=s.leads("S1") and s.leads("S3"),
            notes={"S2": "forgot its vote"},
            arrow=("S2", "S3"),
        ),
    )
    both_sell(s)


def _forget_the_term(s: ClauseScript) -> None:
    s.begin().tear("S1").elect("S3", "S2")
    s.moment(
        PanelCaption(
            "S2 elects S3 in term 2.",
            "The old leader S1 is cut off, and hears nothing of that.",
            fact=s.leads("S1") and s.leads("S3"),
            arrow=("S2", "S3"),
        )
    )
    s.tear("S3").restart("S2").sell("Ben", "S1")
    s.moment(
        PanelCaption(
            "S2 restarts, and refuses S1.",
            "It finds term 2 on its disk. S1 steps down, and sends Ben no ticket.",
            fact=not s.leads("S1") and not s.has_ticket("Ben"),
            notes={"S2": "still in term 2"},
            arrow=("S2", "S1"),
        ),
        PanelCaption(
            "S2 restarts, and obeys S1.",
            "Its last entry says “term 1”, so it confirms Ben’s order. S1 sends his ticket.",
            fact=s.term_of("S2") == 1 and s.has_ticket("Ben"),
            notes={"S2": "forgot term 2"},
            arrow=("S2", "S1"),
        ),
    )
    moments.cleo_buys(s.tear("S1"), "S3", struck="It has never seen Ben’s order, and overwrites S2’s copy.")


def _forget_the_log(s: ClauseScript) -> None:
    moments.ben_buys_without_s3(s)
    s.restart("S2")
    s.moment(
        PanelCaption(
            "S2 restarts with its log.",
            "A majority still has Ben’s order.",
            fact=s.orders_in("S2") == ["Ben"],
            count=Count("Ben"),
        ),
        PanelCaption(
            "S2 restarts with an empty log.",
            "Now only S1 has Ben’s order.",
            fact=s.copies_of("Ben") == ["S1"],
            notes={"S2": "forgot its log"},
            count=Count("Ben"),
        ),
    )
    moments.s3_asks_s2(s, struck="S1 crashes. S2 no longer has Ben’s order, so it elects S3.")


def _has_saved(s: ClauseScript, server: str) -> bool:
    return s.cluster[server].on_disk.log == s.cluster[server].log


def _crash_before_saving(s: ClauseScript, server: str, other: str) -> None:
    """Play two moments: a server loses its unsaved copy of Ben's order, and elects S3 when the other copy is down."""
    s.restart(server)
    s.moment(
        PanelCaption(
            f"{server} crashes, and restarts.",
            f"The order had not reached its disk, so only {other} has it.",
            fact=s.copies_of("Ben") == [other],
            count=Count("Ben"),
        )
    )
    s.crash(other).elect("S3", server)
    moments.cleo_buys(s, "S3", struck=f"{other} crashes. {server} no longer has Ben’s order, so it elects S3.")


def _reply_before_saving(s: ClauseScript) -> None:
    s.begin().tear("S3").take_orders("S1", "Ben").write()
    s.attempt("deliver", "S1", "S2").attempt("deliver", "S2", "S1")  # `deliver` itself would let the disk write
    is_unsaved = not _has_saved(s, "S2")
    s.moment(
        PanelCaption(
            "S2 holds its reply back.",
            "It is still writing Ben’s order to disk, so Ben has to wait.",
            fact=is_unsaved and not s.has_ticket("Ben"),
            notes={"S2": "not on disk yet"},
        ),
        PanelCaption(
            "S2 confirms Ben’s order at once.",
            "It is still writing to disk. S1 counts two copies, and sends the ticket.",
            fact=is_unsaved and s.has_ticket("Ben"),
            notes={"S2": "not on disk yet"},
            arrow=("S2", "S1"),
        ),
    )
    _crash_before_saving(s, "S2", other="S1")


def _count_an_unsaved_copy(s: ClauseScript) -> None:
    s.begin().tear("S3").take_orders("S1", "Ben")
    s.attempt("deliver", "S1", "S2").attempt("write_disk", "S2").attempt("deliver", "S2", "S1")
    is_unsaved = not _has_saved(s, "S1")
    s.moment(
        PanelCaption(
            "S1 counts only S2’s copy.",
            "It is still writing Ben’s order to disk, so Ben has to wait.",
            fact=is_unsaved and not s.has_ticket("Ben"),
            notes={"S1": "not on disk yet"},
        ),
        PanelCaption(
            "S1 counts its own unsaved copy.",
            "With S2’s, that makes two, so it sends Ben’s ticket.",
            fact=is_unsaved and s.has_ticket("Ben"),
            notes={"S1": "not on disk yet"},
        ),
    )
    _crash_before_saving(s, "S1", other="S2")


def _lead_on_after_a_crash(s: ClauseScript) -> None:
    s.begin().take_orders("S1", "Mia").attempt("deliver", "S1", "S2").attempt("write_disk", "S2").lose_all()
    s.moment(
        PanelCaption(
            "S1 sends an order while it saves it.",
            "A leader may do that. Only S2 gets the message.",
            fact=not _has_saved(s, "S1") and s.copies_of("Mia") == ["S1", "S2"],
            notes={"S1": "not on disk yet"},
            arrow=("S1", "S2"),
        )
    )
    s.restart("S1").take_orders("S1", "Ben").talk("S1", "S2")
    s.moment(
        PanelCaption(
            "S1 restarts as a follower.",
            "It has lost Mia’s order. It turns Ben away, so term 1 gets no other entry in that place.",
            fact=not s.leads("S1") and not s.orders_in("S1"),
        ),
        PanelCaption(
            "S1 restarts, and goes on leading.",
            "Ben’s order gets the index of Mia’s lost one. S2 mistakes it for Mia’s, and confirms.",
            fact=s.has_ticket("Ben") and s.copies_of("Ben") == ["S1"],
            arrow=("S2", "S1"),
        ),
    )
    s.crash("S1").elect("S2", "S3")
    moments.cleo_buys(s, "S2", struck="S1 has crashed again, with the only copy of Ben’s order.")


CLAUSES = (
    Clause(
        **clause_text("Save before you send: its vote"),
        start=new_shop,
        script=_forget_the_vote,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a server forgets its vote",
        reason="A vote is a promise to refuse every other candidate of that term.",
    ),
    Clause(
        **clause_text("Save before you send: its term"),
        script=_forget_the_term,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a server forgets its term",
        reason="A vote is also a promise to refuse the leaders of all earlier terms.",
    ),
    Clause(
        **clause_text("Save before you send: its log"),
        script=_forget_the_log,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a server forgets its log",
        reason="A confirmation is a promise to keep the entry, and to refuse candidates that lack it.",
    ),
    Clause(
        **clause_text("Save before you send: saving first"),
        script=_reply_before_saving,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a server replies first",
        reason="A follower can crash between the two steps, and forget a promise that the leader counts on.",
        setting=("slow disk",),
    ),
    Clause(
        **clause_text("Save before you send: its own copy"),
        script=_count_an_unsaved_copy,
        harm=UsualHarm.SOLD_TWICE,
        condition="If an unsaved copy counts",
        reason="After the leader’s crash, a committed order has one copy too few.",
        setting=("slow disk",),
    ),
    Clause(
        **clause_text("Save before you send: restarting as a follower"),
        script=_lead_on_after_a_crash,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a leader restarts as leader",
        reason="It may have sent entries that it has lost, and would write others with the same index and term.",
        setting=("slow disk",),
    ),
)
