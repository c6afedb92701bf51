"""The clauses of "The consistency check".

"It checks heartbeats, too" has no strip. Our leader repeats its no-op until a follower has confirmed it, so its empty
messages go only to logs that already match.
"""

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import ClauseScript, PanelCaption
from raft_lab.course.lessons.replication.clauses.short_messages import SHORT_MESSAGES


def _compare_only_the_length(s: ClauseScript) -> None:
    moments.s3_replaces_s1(s.begin(), "Mia", "Dan")
    s.crash("S3").elect("S2", "S1").heartbeat("S2")
    s.moment(
        PanelCaption(
            "S2 takes over, and repairs S1’s log.",
            "S1 refuses the no-op until S2 has gone back to where the logs agree.",
            fact=s.orders_in("S1") == ["Ben"],
            arrow=("S2", "S1"),
        ),
        PanelCaption(
            "S1 accepts the new leader’s entry.",
            "It ignores the term of the entry before. Its log now ends like S2’s, but lacks Ben’s order.",
            fact=s.orders_in("S1") == ["Mia", "Dan"] and s.cluster["S1"].log.last_term == 3,
            arrow=("S2", "S1"),
        ),
    )
    s.elect("S1", "S2")
    moments.cleo_orders(
        s,
        "S1",
        whole="S1 wins the next election, and has his order.",
        struck="Its log ends in term 3, so it wins the next election.",
    )


def _confirm_the_old_orders(s: ClauseScript) -> None:
    s.tear("S1").take_orders("S1", "Mia", "Dan", "Eva").elect("S2", "S3").heartbeat("S2")
    s.elect("S3", "S2").heartbeat("S3").take_orders("S3", "Ben").lose_all()
    s.moment(
        PanelCaption(
            "Only S3 has Ben’s order.",
            "The old leader S1 is cut off, and has other orders in those places.",
            fact=s.copies_of("Ben") == ["S3"] and s.leads("S3"),
        )
    )
    s.heal().attempt("heartbeat", "S3").ask("S3", "S1", times=2)
    is_alone = s.copies_of("Ben") == ["S3"]
    s.moment(
        PanelCaption(
            "S1 confirms only entry 1.",
            "S3 has gone back, and its message reaches only that far. Ben has to wait.",
            fact=is_alone and not s.has_ticket("Ben"),
            arrow=("S1", "S3"),
        ),
        PanelCaption(
            "S1 confirms all its four entries.",
            "S3 has sent only entry 1. But S1 replies “I have 4”, so S3 counts Eva’s order as Ben’s.",
            fact=is_alone and s.has_ticket("Ben"),
            arrow=("S1", "S3"),
        ),
    )
    s.lose_all().elect("S2", "S1")
    moments.cleo_buys(s, "S2", struck="It has won with S1’s vote, and overwritten the only copy of Ben’s order.")


CLAUSES = (
    Clause(
        **clause_text("The consistency check: the same term"),
        script=_compare_only_the_length,
        harm=UsualHarm.SOLD_TWICE,
        condition="If any entry in that place will do",
        reason="The follower keeps an old leader’s entries, and applies them in place of the committed ones.",
    ),
    Clause(
        **clause_text("The consistency check: confirming what was compared"),
        script=_confirm_the_old_orders,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a follower confirms its whole log",
        reason="The leader counts each confirmed entry as a copy of its own, although nothing has compared them.",
        setting=SHORT_MESSAGES,
    ),
)
