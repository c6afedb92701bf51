"""The clauses of "Apply in order"."""

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import ClauseScript, Column, PanelCaption


def _apply_an_order_that_is_erased(s: ClauseScript) -> None:
    s.begin(column=Column.OWNER).tear("S1").take_orders("S1", "Ben")
    s.moment(
        PanelCaption("Ben has to wait.", "S1 is cut off, so it cannot commit his order.", fact=not s.owner_on("S1")),
        PanelCaption(
            "S1 applies Ben’s order at once.",
            "It sends his ticket, although it is cut off, and has the only copy.",
            fact=s.has_ticket("Ben") and s.copies_of("Ben") == ["S1"],
        ),
    )
    s.elect("S3", "S2").heal().heartbeat("S3")
    s.moment(
        PanelCaption(
            "S3 wins, and erases the order.",
            "S1’s table has never changed, so there is nothing to take back.",
            fact=not s.copies_of("Ben") and not s.owner_on("S1"),
            arrow=("S3", "S1"),
        ),
        PanelCaption(
            "S3 wins, and erases the order.",
            "S1 deletes the entry, but it cannot take the sale back.",
            fact=not s.copies_of("Ben") and s.owner_on("S1") == "Ben",
            arrow=("S3", "S1"),
        ),
    )
    moments.cleo_buys(s, "S3", struck="In its table, the seat was free.")


def _apply_cleo_first(s: ClauseScript) -> None:
    s.begin(column=Column.OWNER).tear("S3").sell("Ben", "S1").sell("Cleo", "S1")
    s.moment(
        PanelCaption(
            "Ben orders first, and gets the seat.",
            "Cleo’s order comes next in the log. S3 is cut off.",
            fact=s.only_buyer_is("Ben") and s.orders_in("S1") == ["Ben", "Cleo"],
        )
    )
    s.heal().heartbeat("S1")
    s.moment(
        PanelCaption(
            "S3 gets both orders together.",
            "It applies Ben’s first, so all three tables agree.",
            fact=s.owner_on("S3") == "Ben",
            arrow=("S1", "S3"),
        ),
        PanelCaption(
            "S3 gets both orders together.",
            "It applies Cleo’s first. The logs agree, but the tables do not.",
            fact=s.owner_on("S3") == "Cleo",
            arrow=("S1", "S3"),
        ),
    )
    s.crash("S1").elect("S3", "S2")
    moments.cleo_orders(
        s,
        "S3",
        whole="S3 takes over. Cleo tries again, and gets the same answer.",
        struck="S3 takes over, and Cleo tries again. In its table, the seat is hers.",
    )


CLAUSES = (
    Clause(
        **clause_text("Apply in order: only when committed"),
        script=_apply_an_order_that_is_erased,
        harm=UsualHarm.SOLD_TWICE,
        condition="If servers apply at once",
        reason="An uncommitted entry can still be erased, and a state machine cannot take a sale back.",
    ),
    Clause(
        **clause_text("Apply in order: log order"),
        script=_apply_cleo_first,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a server swaps two orders",
        reason="If two orders ask for one seat, the one that is applied first gets it.",
    ),
)
