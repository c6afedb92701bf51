"""The clauses of "Delete only at a conflict"."""

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import ClauseScript, Count, PanelCaption


def _deliver_a_short_message_late(s: ClauseScript) -> None:
    s.begin().take_orders("S1", "Mia").hold("S1", "S2").talk("S1", "S3")
    s.tear("S3").take_orders("S1", "Ben").talk("S1", "S2")
    s.moment(
        PanelCaption(
            "S2 confirms Ben’s order.",
            "He gets his ticket. An earlier message to S2, with only Mia’s order, is still on its way.",
            fact=s.has_ticket("Ben") and s.orders_in("S2") == ["Mia", "Ben"],
            count=Count("Ben"),
        )
    )
    s.deliver_late()
    s.moment(
        PanelCaption(
            "The late message changes nothing.",
            "S2 already has Mia’s order, so there is no conflict.",
            fact=s.orders_in("S2") == ["Mia", "Ben"],
            count=Count("Ben"),
            arrow=("S1", "S2"),
        ),
        PanelCaption(
            "The late message erases it.",
            "S2 cuts its log where that message ends, after Mia’s order.",
            fact=s.orders_in("S2") == ["Mia"],
            notes={"S2": "cuts here"},
            count=Count("Ben"),
            arrow=("S1", "S2"),
        ),
    )
    moments.s3_asks_s2(s, struck="S1 crashes. S2 no longer has Ben’s order, so it elects S3.")


def _keep_an_old_tail(s: ClauseScript) -> None:
    s.begin("S1 S3 S2").tear("S1").take_orders("S1", "Mia", "Dan", "Eva").elect("S3", "S2").heartbeat("S3")
    s.moment(
        PanelCaption(
            "S3 wins term 2.",
            "The old leader S1 is cut off, and takes orders that it cannot commit.",
            fact=s.leads("S3") and s.copies_of("Eva") == ["S1"],
        )
    )
    s.tear("S2").sell("Ben", "S3")
    s.moment(
        PanelCaption(
            "S1 confirms Ben’s order.",
            "It deletes all three old orders, so its log ends in term 2.",
            fact=s.has_ticket("Ben") and s.orders_in("S1") == ["Ben"],
            arrow=("S1", "S3"),
        ),
        PanelCaption(
            "S1 confirms Ben’s order.",
            "It overwrites two entries, but keeps Eva’s. So its log still ends in term 1.",
            fact=s.has_ticket("Ben") and s.orders_in("S1") == ["Ben", "Eva"],
            arrow=("S1", "S3"),
        ),
    )
    s.crash("S3").elect("S2", "S1", tries=1)
    moments.cleo_orders(
        s,
        "S2",
        whole="S3 crashes. S2 lacks Ben’s order, so S1 refuses to elect it.",
        struck="S3 crashes. S1’s log ends in term 1, and S2’s in term 2. So S1 elects S2.",
    )


CLAUSES = (
    Clause(
        **clause_text("Delete only at a conflict: no other reason"),
        script=_deliver_a_short_message_late,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a late message cuts the log",
        reason="A copy that the leader has counted is gone, so a server without the order can win.",
    ),
    Clause(
        **clause_text("Delete only at a conflict: all later entries"),
        script=_keep_an_old_tail,
        harm=UsualHarm.SOLD_TWICE,
        condition="If the later entries stay",
        reason="They belong to a history that the leader does not have, and they make the log look older than it is.",
    ),
)
