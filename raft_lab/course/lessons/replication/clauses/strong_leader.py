"""The clause of "The strong leader" that lesson 02 argues for."""

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import ClauseScript, PanelCaption


def _delete_what_looks_uncommitted(s: ClauseScript) -> None:
    moments.ben_buys_without_s3(s.begin())
    s.crash("S1").elect("S2", "S3")
    s.moment(
        PanelCaption(
            "S2 takes over, and keeps the order.",
            "S1 has crashed, so S2 cannot tell whether Ben has a ticket.",
            fact=s.leads("S2") and s.orders_in("S2") == ["Ben"],
        ),
        PanelCaption(
            "S2 takes over, and deletes the order.",
            "S1 has crashed, and never told S2 of the commit.",
            fact=s.leads("S2") and not s.orders_in("S2"),
            notes={"S2": "tidies up"},
        ),
    )
    moments.cleo_orders(
        s, "S2", whole="S2 still has his order, and applies it first.", struck="No running server has Ben’s order."
    )


CLAUSES = (
    Clause(
        **clause_text("The strong leader: only appending"),
        script=_delete_what_looks_uncommitted,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a leader deletes entries",
        reason="A new leader has every committed entry, but it may not know which they are. So it keeps them all.",
    ),
)
