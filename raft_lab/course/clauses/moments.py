"""The moments with which many scripts begin or end. Each function makes its moves, and notes one moment."""

from collections.abc import Mapping

from raft_lab.course.clauses.script import ClauseScript, Column, Count, PanelCaption

# Beginnings


def the_leader_crashes(s: ClauseScript) -> None:
    """Let S1 crash, just as Ben comes."""
    s.begin(column=Column.VOTE).crash("S1").arrive("Ben")
    s.moment(
        PanelCaption(
            "The leader S1 crashes.",
            "S2 and S3 have equal logs, and are a majority. Both voted for S1 in term 1.",
            fact=s.cluster["S2"].log == s.cluster["S3"].log and s.vote_of("S2") == s.vote_of("S3") == "S1",
        )
    )


def ben_buys_without_s3(s: ClauseScript) -> None:
    """Let S1 commit Ben's order with S2, which does not hear of the commit."""
    s.tear("S3").take_orders("S1", "Ben").talk("S1", "S2")
    s.moment(
        PanelCaption(
            "Ben buys seat 14.",
            "S1 and S2 store his order, but only S1 knows that it is committed. S3 is cut off.",
            fact=s.has_ticket("Ben") and s.copies_of("Ben") == ["S1", "S2"] and not s.owner_on("S2"),
            count=Count("Ben"),
        )
    )


def s3_replaces_s1(s: ClauseScript, *stranded: str) -> None:
    """Cut S1 off, with the orders of the `stranded` customers. S3 wins term 2, and sells to Ben."""
    s.tear("S1").take_orders("S1", *stranded).elect("S3", "S2").sell("Ben", "S3").heartbeat("S3")
    fate = "takes orders that it cannot commit" if stranded else "still believes that it leads"
    s.moment(
        PanelCaption(
            "S3 wins term 2, and sells to Ben.",
            f"The old leader S1 is cut off, and {fate}.",
            fact=s.has_ticket("Ben") and s.term_of("S3") == 2 and s.leads("S1") and s.orders_in("S1") == [*stranded],
        )
    )


# Endings. Each takes the reason for the run with the `whole` rule, and that for the run in which a clause is `struck`.


def cleo_orders(s: ClauseScript, server: str, *, whole: str, struck: str) -> None:
    """Let Cleo order Ben's seat at a server. Only without the clause does she get a ticket."""
    s.sell("Cleo", server)
    s.moment(
        PanelCaption("Ben keeps his seat.", whole, fact=s.only_buyer_is("Ben")),
        PanelCaption(f"{server} sells Ben’s seat to Cleo.", struck, fact=s.is_sold_twice),
    )


def cleo_buys(s: ClauseScript, server: str, *, struck: str) -> None:
    """Let Cleo buy the seat from a leader that lacks Ben's order. Only without the clause has he got a ticket, too."""
    s.sell("Cleo", server)
    lacks_it = "Ben" not in s.orders_in(server)
    s.moment(
        PanelCaption(
            f"{server} sells to Cleo.",
            "Ben’s order was never committed, so only she has a ticket.",
            fact=lacks_it and s.only_buyer_is("Cleo"),
        ),
        PanelCaption(f"{server} sells Ben’s seat to Cleo.", struck, fact=lacks_it and s.is_sold_twice),
    )


def s3_asks_s2(s: ClauseScript, *, struck: str) -> None:
    """Let S1 crash, and S3 ask for S2's vote. It lacks Ben's order, and wins only without the clause."""
    s.crash("S1").elect("S3", "S2", tries=1)
    cleo_orders(s, "S3", whole="S1 crashes. S3 lacks Ben’s order, so S2 refuses to elect it.", struck=struck)


def ben_waits_in_vain(s: ClauseScript, *, whole: str, struck: str, cause: Mapping[str, str] | None = None) -> None:
    """Let time pass. Only with the clause does Ben get a ticket. Without it, the servers have the notes in `cause`."""
    s.run_until_served("Ben")
    s.moment(
        served(s, whole),
        PanelCaption(
            f"After {s.patience_s} s, Ben still waits.", struck, fact=not s.has_ticket("Ben"), notes=cause or {}
        ),
    )


def ben_waits_longer(s: ClauseScript, *, whole: str, struck: str) -> None:
    """Let time pass until Ben has his ticket."""
    s.run_until_served("Ben")
    s.moment(served(s, whole), served(s, struck))


def served(s: ClauseScript, reason: str) -> PanelCaption:
    """Return the caption for a run in which Ben has got his ticket."""
    return PanelCaption(f"Ben has his ticket after {s.waited_ms('Ben')} ms.", reason, fact=s.has_ticket("Ben"))
