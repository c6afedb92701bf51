"""The clause of "Go back and retry"."""

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import ClauseScript, PanelCaption


def _repeat_the_refused_message(s: ClauseScript) -> None:
    s.begin().tear("S3").sell("Mia", "S1").crash("S1").elect("S2", "S3").ask("S2", "S3").arrive("Ben")
    s.moment(
        PanelCaption(
            "S3 refuses its new leader’s no-op.",
            "It has missed the entry before it. S1 has crashed, so S2 needs S3 for a majority.",
            fact=s.leads("S2") and s.cluster["S3"].log.last_term == 1,
            notes={"S3": "refuses"},
            arrow=("S3", "S2"),
        )
    )
    s.heartbeat("S2")
    s.moment(
        PanelCaption(
            "S2 goes back.",
            "It sends Mia’s order, too, and S3 accepts both entries.",
            fact=s.orders_in("S3") == ["Mia"],
            arrow=("S2", "S3"),
        ),
        PanelCaption(
            "S2 sends the same message again.",
            "S3 still lacks Mia’s order, so the check fails again.",
            fact=not s.orders_in("S3"),
            notes={"S3": "refuses"},
            arrow=("S2", "S3"),
        ),
    )
    moments.ben_waits_in_vain(
        s,
        whole="S2 and S3 are a majority.",
        struck="S2 can commit nothing, and its messages keep S3 from starting an election.",
    )


CLAUSES = (
    Clause(
        **clause_text("Go back and retry: going back"),
        script=_repeat_the_refused_message,
        harm=UsualHarm.CLOSED,
        condition="If the leader never goes back",
        reason="The next index is only a guess. If it is too high, the follower can accept nothing.",
    ),
)
