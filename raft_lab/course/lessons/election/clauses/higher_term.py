"""The clauses of "A higher term wins"."""

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import ClauseScript, PanelCaption
from raft_lab.course.lessons.election.clauses.older_terms import obey_the_old_leader


def _go_on_leading(s: ClauseScript) -> None:
    moments.s3_replaces_s1(s.begin())
    s.tear("S3").heartbeat("S1")
    s.moment(
        PanelCaption(
            "S1 steps down.", "It reaches S2, whose reply says “term 2”.", fact=not s.leads("S1"), arrow=("S2", "S1")
        ),
        PanelCaption(
            "S1 leads term 2 beside S3.",
            "It reaches S2, whose reply says “term 2”. S1 has never won that term.",
            fact=s.leads("S1") and s.term_of("S1") == 2,
            notes={"S1": "stays leader"},
            arrow=("S2", "S1"),
        ),
    )
    moments.cleo_orders(
        s,
        "S1",
        whole="S1 is a follower, so it takes no order from Cleo.",
        struck="Its message says “term 2”, so S2 says yes. S1 counts that as a majority, and sends a ticket.",
    )


def _stay_in_term_1(s: ClauseScript) -> None:
    s.begin().tear("S1").elect("S3", "S2").sell("Ben", "S3")
    s.moment(
        PanelCaption(
            "S3 wins term 2, and sells to Ben.",
            "Its voter S2 is in term 2, too. The old leader S1 is cut off.",
            fact=s.has_ticket("Ben") and s.term_of("S2") == 2,
        ),
        PanelCaption(
            "S3 wins term 2, and sells to Ben.",
            "Its voter S2 stays in term 1. The old leader S1 is cut off.",
            fact=s.has_ticket("Ben") and s.term_of("S2") == 1,
            notes={"S2": "still term 1"},
        ),
    )
    obey_the_old_leader(s, "S1’s message with Cleo’s order says “term 1”. To S2, that does not look old.")


def _keep_the_old_vote(s: ClauseScript) -> None:
    moments.the_leader_crashes(s)
    s.elect("S2", "S3", tries=1)
    s.moment(
        PanelCaption("S3 elects S2.", "In term 2, it has a new vote to give.", fact=s.leads("S2"), arrow=("S3", "S2")),
        PanelCaption(
            "S3 refuses S2.",
            "It moves to term 2, but believes that it has already voted.",
            fact=(s.term_of("S3"), s.vote_of("S3")) == (2, "S1"),
            notes={"S3": "no"},
            arrow=("S3", "S2"),
        ),
    )
    moments.ben_waits_in_vain(
        s, whole="S2 has replaced S1.", struck="The terms rise, but neither server ever has a vote for the other."
    )


CLAUSES = (
    Clause(
        **clause_text("A higher term wins: stepping down"),
        script=_go_on_leading,
        harm=UsualHarm.SOLD_TWICE,
        condition="If the old leader stays",
        reason="It leads a term that it has not won. Followers say yes to both leaders, because both name that term.",
    ),
    Clause(
        **clause_text("A higher term wins: adopting the term"),
        script=_stay_in_term_1,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a server stays in its term",
        reason="Only a server that knows the newer term can recognize a replaced leader’s messages as old.",
    ),
    Clause(
        **clause_text("A higher term wins: clearing its vote"),
        script=_keep_the_old_vote,
        harm=UsualHarm.CLOSED,
        condition="If votes are never cleared",
        reason="A vote belongs to one term. Each later election needs new votes.",
    ),
)
