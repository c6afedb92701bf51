"""The optional rule "Check-quorum"."""

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import ClauseScript, PanelCaption

TWO_TIMEOUTS_MS = 600
"""Check-quorum has noticed a lost majority by then."""


def _order_from_a_lonely_leader(s: ClauseScript) -> None:
    s.begin().tear("S1").elect("S3", "S2").heartbeat("S3")
    s.moment(
        PanelCaption(
            "S1 is cut off, and S3 replaces it.",
            "No message can tell S1 of the higher term.",
            fact=s.leads("S1") and s.leads("S3"),
        )
    )
    s.attempt("run", TWO_TIMEOUTS_MS).arrive("Ben").take_orders("S1", "Ben")
    s.moment(
        PanelCaption(
            "S1 turns Ben away.",
            "It has stepped down, because no majority answered it.",
            fact=not s.leads("S1") and not s.copies_of("Ben"),
        ),
        PanelCaption(
            "S1 takes Ben’s order.",
            f"Nobody has answered it for {TWO_TIMEOUTS_MS} ms, but it still believes that it leads.",
            fact=s.copies_of("Ben") == ["S1"],
        ),
    )
    moments.ben_waits_in_vain(
        s,
        whole="He has tried another server.",
        struck="S3 could sell him the seat, but nothing tells him to go there.",
        cause={"S1": "still leads"},
    )


CLAUSES = (
    Clause(
        **clause_text("Check-quorum: stepping down"),
        script=_order_from_a_lonely_leader,
        harm=UsualHarm.NO_ANSWER,
        condition="Without check-quorum",
        reason="A leader that is cut off never hears of a higher term, so it has to notice the silence by itself.",
        setting=("check-quorum",),
    ),
)
