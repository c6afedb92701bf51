"""The first and the last moment of the scripts in which S1 and S3 compete for one term."""

from raft_lab.course.clauses.script import ClauseScript, Column, PanelCaption


def s2_elects_s1(s: ClauseScript) -> None:
    """Let S1 win term 1, while S3's request is still on its way to S2."""
    s.begin(column=Column.VOTE).attempt("timeout", "S3").elect("S1", "S2")
    s.moment(
        PanelCaption(
            "S2 elects S1.",
            "S3 is a candidate in term 1, too. Its request is still on its way.",
            fact=s.leads("S1") and s.term_of("S3") == 1,
            notes={"S3": "candidate"},
            arrow=("S2", "S1"),
        )
    )


def both_sell(s: ClauseScript) -> None:
    """Let Ben order at S1, and Cleo at S3. Each of these reaches only S2."""
    s.lose_all().take_orders("S1", "Ben").talk("S1", "S2").take_orders("S3", "Cleo").talk("S3", "S2")
    s.moment(
        PanelCaption(
            "Only Ben gets a ticket.",
            "S3 does not lead, so it takes no order from Cleo.",
            fact=s.only_buyer_is("Ben") and not s.leads("S3"),
        ),
        PanelCaption(
            "Both leaders sell seat 14.",
            "S2 says yes to both leaders. Each counts that as a majority, and sends a ticket.",
            fact=s.is_sold_twice and s.copies_of("Cleo") == ["S3"],
        ),
    )
