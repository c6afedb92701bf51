"""The clauses of "Older terms are refused"."""

from functools import partial

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text, open_shop
from raft_lab.course.clauses.script import ClauseScript, PanelCaption


def obey_the_old_leader(s: ClauseScript, struck_reason: str) -> None:
    """Play two moments: the replaced leader S1 sends Cleo's order to S2, and gets the reply."""
    s.tear("S3").take_orders("S1", "Cleo").deliver("S1", "S2")
    s.moment(
        PanelCaption(
            "S2 refuses the old leader.",
            "S1 reaches it again, with Cleo’s order. But that message says “term 1”.",
            fact=s.orders_in("S2") == ["Ben"],
            notes={"S2": "refuses"},
            arrow=("S1", "S2"),
        ),
        PanelCaption(
            "S2 overwrites Ben’s order.",
            struck_reason,
            fact=s.orders_in("S2") == ["Cleo"],
            notes={"S2": "obeys"},
            arrow=("S1", "S2"),
        ),
    )
    s.deliver("S2", "S1")
    s.moment(
        PanelCaption(
            "S1 steps down.",
            "The refusal says “term 2”. Cleo gets no ticket.",
            fact=s.only_buyer_is("Ben") and not s.leads("S1"),
            arrow=("S2", "S1"),
        ),
        PanelCaption(
            "S1 sells Ben’s seat to Cleo.",
            "Two of the three servers have her order, so S1 commits it.",
            fact=s.is_sold_twice,
            arrow=("S2", "S1"),
        ),
    )


def _accept_term_1(s: ClauseScript) -> None:
    moments.s3_replaces_s1(s.begin())
    obey_the_old_leader(s, "S1 reaches it again, with Cleo’s order. S2 obeys, although that message says “term 1”.")


def _leave_s1_in_the_dark(s: ClauseScript) -> None:
    s.begin().tear("S1").elect("S3", "S2").heartbeat("S3").heal()
    s.attempt("cut", "S1", "S3").attempt("cut", "S3", "S1")
    s.moment(
        PanelCaption(
            "S3 wins term 2.",
            "The old leader S1 hears nothing of that, because its cable to S3 is cut.",
            fact=s.leads("S1") and s.leads("S3"),
            notes={"S1": "cut off from S3"},
        )
    )
    s.heartbeat("S1")
    s.moment(
        PanelCaption(
            "S1 steps down.", "S2 refuses its heartbeat, and says “term 2”.", fact=not s.leads("S1"), arrow=("S2", "S1")
        ),
        PanelCaption(
            "S1 still believes that it leads.",
            "S2 refuses its heartbeats, but does not tell it.",
            fact=s.leads("S1"),
            notes={"S2": "no reply"},
            arrow=("S1", "S2"),
        ),
    )
    s.arrive("Ben").take_orders("S1", "Ben")
    moments.ben_waits_in_vain(
        s,
        whole="S1 turns him away at once, so he orders from S3.",
        struck="S1 has taken his order, and can never commit it.",
    )


def _count_an_old_reply(s: ClauseScript) -> None:
    s.begin().take_orders("S1", "Mia", "Dan").lose_all().take_orders("S1", "Eva")
    s.deliver("S1", "S3").hold("S3", "S1").lose_all()
    s.moment(
        PanelCaption(
            "S3 confirms three orders.",
            "Eva’s is entry 4. The reply is slow. A leader of term 2 will erase all three.",
            fact=s.copies_of("Eva") == ["S1", "S3"],
            notes={"S3": "slow reply"},
        )
    )
    s.elect("S5", "S2", "S4").heartbeat("S5").elect("S1", "S2", "S3").heartbeat("S1")
    s.take_orders("S1", "Ben").talk("S1", "S2").deliver_late()
    has_two_copies = s.copies_of("Ben") == ["S1", "S2"] and not s.copies_of("Eva")
    s.moment(
        PanelCaption(
            "S1 leads again, and ignores the reply.",
            "That reply says “term 1”. Ben’s order has only two copies, so he has to wait.",
            fact=has_two_copies and not s.has_ticket("Ben"),
            arrow=("S3", "S1"),
        ),
        PanelCaption(
            "S1 leads again, and counts the reply.",
            "The reply says “I have entry 4”. That was Eva’s order, but S1’s entry 4 is now Ben’s.",
            fact=has_two_copies and s.has_ticket("Ben"),
            notes={"S3": "old reply"},
            arrow=("S3", "S1"),
        ),
    )
    s.tear("S1", "S2").elect("S5", "S3", "S4")
    moments.cleo_buys(s, "S5", struck="Three servers have never seen Ben’s order, and elect one of themselves.")


CLAUSES = (
    Clause(
        **clause_text("Older terms are refused: old requests"),
        script=_accept_term_1,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a follower obeys an old leader",
        reason="A replaced leader knows nothing of its successor’s sales, so its entries overwrite them.",
    ),
    Clause(
        **clause_text("Older terms are refused: replying with its term"),
        script=_leave_s1_in_the_dark,
        harm=UsualHarm.NO_ANSWER,
        condition="If the refusal is silent",
        reason="The term in the refusal tells an old leader to step down, even if its successor cannot reach it.",
    ),
    Clause(
        **clause_text("Older terms are refused: old replies"),
        start=partial(open_shop, servers=5),
        script=_count_an_old_reply,
        harm=UsualHarm.SOLD_TWICE,
        condition="If an old reply counts",
        reason="It describes a situation that is over. Since then, other entries may have taken those places.",
    ),
)
