"""The clauses of "The latest list counts"."""

from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import JOINT, ClauseScript, Count, PanelCaption
from raft_lab.course.lessons.membership.clauses.growing import FIVE, ROWS, THREE
from raft_lab.sim.scenarios.membership import ready_to_grow


def _forget_the_commit(s: ClauseScript) -> None:
    s.begin(ROWS, {"old": THREE, "new": FIVE}).attempt("reconfigure", FIVE).heartbeat("S1").heartbeat("S1")
    s.moment(
        PanelCaption(
            "The shop has grown to five voters.",
            "All five store both entries, and know that they are committed.",
            fact=s.use("new", *FIVE) and all(s.cluster[name].commit_index == s.earlier_entries + 2 for name in FIVE),
        )
    )

    s.tear("S2", "S3").restart("S2", "S3").sell("Ben", "S1")
    has_forgotten = s.has_ticket("Ben") and s.cluster["S2"].commit_index == s.cluster["S3"].commit_index == 0
    s.moment(
        PanelCaption(
            "S2 and S3 restart, and keep the new list.",
            "They forget what is committed, but the list is in their logs. The others sell to Ben.",
            fact=has_forgotten and s.use("new", "S2", "S3"),
            count=Count("Ben", ("new",)),
        ),
        PanelCaption(
            "S2 and S3 restart with the old list.",
            "The commit index is not on disk, so they forget the commit. The others sell to Ben.",
            fact=has_forgotten and s.use("old", "S2", "S3"),
            count=Count("Ben", ("new",)),
        ),
    )

    s.elect("S2", "S3", tries=1).lose_all().sell("Cleo", "S2")
    s.moment(
        PanelCaption(
            "S2 cannot win.",
            "Two votes are no majority of five. Only Ben has a ticket.",
            fact=not s.leads("S2") and s.only_buyer_is("Ben"),
            count=Count("S2", ("new",)),
        ),
        PanelCaption(
            "Two of the old three sell to Cleo.",
            "S2 wins by the old list. Its first commit includes her order. Only then does it switch lists.",
            fact=s.leads("S2") and s.is_sold_twice,
            count=Count("Cleo", ("old",)),
        ),
    )


def _overwrite_the_change(s: ClauseScript) -> None:
    s.begin("S1 S2 S3 S4 S5", {"old": THREE, "new": FIVE}).attempt("reconfigure", FIVE).lose_all()
    s.moment(
        PanelCaption(
            "Only S1 has the joint entry.",
            "It would make S4 and S5 voters, but all messages with it are lost.",
            fact=s.lists_in("S1") == [JOINT] and not any(s.lists_in(name) for name in FIVE - {"S1"}),
        )
    )

    s.elect("S2", "S3").ask("S2", "S1", "AppendEntries").lose_all()
    is_overwritten = s.leads("S2") and not any(map(s.lists_in, FIVE))
    s.moment(
        PanelCaption(
            "S2’s no-op overwrites that entry.",
            "S2 was elected without it. The no-op reaches only S1, which goes back to the old list.",
            fact=is_overwritten and s.use("old", "S1"),
        ),
        PanelCaption(
            "S2’s no-op overwrites that entry.",
            "S2 was elected without it. The no-op reaches only S1, which goes on using both lists.",
            fact=is_overwritten and s.use(JOINT, "S1"),
            notes={"S1": "keeps both lists"},
        ),
    )

    for name in ("S2", "S4", "S5"):
        s.attempt("crash", name)
    s.arrive("Ben").run_until_served("Ben")
    s.moment(
        PanelCaption(
            "S2 fails, and S1 takes over.",
            "S4 and S5 are off, but S1 and S3 are two of the old three. Ben gets his ticket.",
            fact=s.leads("S1") and s.has_ticket("Ben"),
            count=Count("Ben", ("old",)),
        ),
        PanelCaption(
            "S2 fails, and nobody can win.",
            "S3 lacks the no-op. S1 waits for a third vote, but the unused S4 and S5 are switched off.",
            fact=not s.cluster.leaders and s.cluster["S3"].log.last_index < s.cluster["S1"].log.last_index,
        ),
    )


CLAUSES = (
    Clause(
        **clause_text("The latest list counts: committed or not"),
        start=ready_to_grow,
        script=_forget_the_commit,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a list counts only once it is committed",
        reason="A commit proves that a majority has stored the entry, but not that it knows of the commit.",
    ),
    Clause(
        **clause_text("The latest list counts: going back"),
        start=ready_to_grow,
        script=_overwrite_the_change,
        harm=UsualHarm.CLOSED,
        condition="If a server keeps an overwritten list",
        reason="That change never happened, so its new servers may never be there to vote.",
    ),
)
