"""Several scripts let the shop grow from three voters to five, while S2 and S3 are cut off."""

from raft_lab.course.clauses.script import ClauseScript, Count, PanelCaption

THREE = frozenset({"S1", "S2", "S3"})
FOUR = THREE | {"S4"}
FIVE = FOUR | {"S5"}
ROWS = "S1 S4 S5 S2 S3"


def s2_sells_to_cleo(s: ClauseScript, old_list: str = "old") -> None:
    """End the run: S2 and S3 have missed the whole change, so they elect S2, which sells the seat."""
    s.elect("S2", "S3").sell("Cleo", "S2")
    count = Count("Cleo", (old_list,))
    knows_no_change = s.use(old_list, "S2", "S3") and s.leads("S2")
    s.moment(
        PanelCaption(
            "Only Cleo gets a ticket.",
            "S2 and S3 elect S2. The other side could commit nothing without one of them.",
            fact=knows_no_change and s.only_buyer_is("Cleo"),
            count=count,
        ),
        PanelCaption(
            "Two of the old three sell to Cleo.",
            "S2 and S3 know only the old list, so they elect S2. It has never seen Ben’s order.",
            fact=knows_no_change and s.is_sold_twice,
            count=count,
        ),
    )
