"""The clauses of "The commit rule". The first plays Figure 8 of the paper, with three servers."""

from functools import partial

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text, open_shop
from raft_lab.course.clauses.script import ClauseScript, Count, PanelCaption


def _count_an_old_entry(s: ClauseScript) -> None:
    s.begin().tear("S1").take_orders("S1", "Ben").elect("S3", "S2").lose_all()
    s.moment(
        PanelCaption(
            "Two leaders write one entry each.",
            "S1 has Ben’s order, from term 1. S3 has its no-op, from term 2. Nobody gets a copy.",
            fact=s.copies_of("Ben") == ["S1"] and s.leads("S3") and s.cluster["S2"].log.last_index == 1,
        )
    )
    s.tear("S3").heartbeat("S1").elect("S1", "S2").ask("S1", "S2", times=2)
    has_two_copies = s.copies_of("Ben") == ["S1", "S2"] and s.cluster["S2"].log.last_term == 1
    s.moment(
        PanelCaption(
            "S1 wins again, and copies the order.",
            "A majority has it, but it is from term 1. So S1 waits for a copy of its no-op.",
            fact=has_two_copies and not s.has_ticket("Ben"),
            count=Count("Ben"),
            arrow=("S1", "S2"),
        ),
        PanelCaption(
            "S1 wins again, and copies the order.",
            "With S2’s vote and copy, S1 sends the ticket. But S2’s log still ends in term 1.",
            fact=has_two_copies and s.has_ticket("Ben"),
            count=Count("Ben"),
            arrow=("S1", "S2"),
        ),
    )
    s.crash("S1").heartbeat("S3").elect("S3", "S2")
    moments.cleo_buys(s, "S3", struck="S1 crashes. S3’s log ends in term 2, so S2 elects it. S3 erases Ben’s order.")


# Reads and leases call `quorum_min`, too. The next two classes change only how it counts copies.


def _commit_on_the_small_side(s: ClauseScript, struck_headline: str, struck_reason: str) -> None:
    s.begin().tear("S1", "S2").sell("Ben", "S1")
    s.moment(
        PanelCaption(
            "Ben has to wait.",
            "Only S1 and S2 have stored his order.",
            fact=not s.has_ticket("Ben"),
            count=Count("Ben"),
        ),
        PanelCaption(struck_headline, struck_reason, fact=s.has_ticket("Ben"), count=Count("Ben")),
    )
    s.elect("S5", "S3", "S4")
    s.moment(
        PanelCaption(
            "The other three elect S5.",
            "None of them has Ben’s order, so none of them refuses.",
            fact=s.leads("S5") and s.copies_of("Ben") == ["S1", "S2"],
            count=Count("S5"),
        )
    )
    moments.cleo_buys(s, "S5", struck="It has never seen Ben’s order.")


CLAUSES = (
    Clause(
        **clause_text("The commit rule: its own term"),
        script=_count_an_old_entry,
        harm=UsualHarm.SOLD_TWICE,
        condition="If an older entry’s copies count",
        reason="A copy helps only if its server refuses candidates that lack it, and voters compare only last entries.",
        setting=("one entry a message",),
    ),
    Clause(
        **clause_text("The commit rule: a majority"),
        start=partial(open_shop, servers=5),
        script=partial(
            _commit_on_the_small_side,
            struck_headline="Two copies are enough for S1.",
            struck_reason="It sends Ben’s ticket as soon as S2 has confirmed.",
        ),
        harm=UsualHarm.SOLD_TWICE,
        condition="If two of five copies are enough",
        reason="The servers without the order are a majority, and can elect one of themselves.",
    ),
    Clause(
        **clause_text("The commit rule: confirmed copies"),
        start=partial(open_shop, servers=5),
        script=partial(
            _commit_on_the_small_side,
            struck_headline="S1 does not wait for replies.",
            struck_reason="It has sent Ben’s order to all four followers, but three of those messages are lost.",
        ),
        harm=UsualHarm.SOLD_TWICE,
        condition="If sending is enough",
        reason="A message can be lost. Only a reply proves that a copy exists.",
    ),
)
