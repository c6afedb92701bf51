"""The clauses of "Joint consensus". Each script asks S1 for five voters, just after S2 and S3 have been cut off."""

from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import JOINT, MERGED, ClauseScript, Count, PanelCaption
from raft_lab.course.lessons.membership.clauses.growing import FIVE, ROWS, THREE, s2_sells_to_cleo
from raft_lab.sim.scenarios.membership import ready_to_grow


def _ask_for_five_voters(s: ClauseScript) -> PanelCaption:
    """Begin the change, and return the caption for a leader that has the whole rule."""
    s.begin(ROWS, {"old": THREE, "new": FIVE}).tear("S2", "S3").attempt("reconfigure", FIVE)
    return PanelCaption(
        "S1 appends the joint entry.",
        "S4 and S5 are to become voters. S2 and S3 are cut off, and hear nothing of that.",
        fact=s.lists_in("S1") == [JOINT] and not s.lists_in("S2"),
    )


def _ben_orders(s: ClauseScript) -> PanelCaption:
    """Let Ben order at S1, and return the caption for a leader that has the whole rule."""
    s.sell("Ben", "S1")
    return PanelCaption(
        "Ben has to wait.",
        "Three of the new five store his order. But S1 also needs two of the old three.",
        fact=not s.has_ticket("Ben") and s.use(JOINT, "S1"),
        count=Count("Ben", ("old", "new")),
    )


def _new_list_sells_to_ben(s: ClauseScript) -> None:
    s.moment(
        _ben_orders(s),
        PanelCaption(
            "Three of the new five sell to Ben.",
            "S1 uses the new list alone, so it needs neither S2 nor S3.",
            fact=s.has_ticket("Ben") and s.use("new", "S1"),
            count=Count("Ben", ("new",)),
        ),
    )
    s2_sells_to_cleo(s)


def _switch_directly(s: ClauseScript) -> None:
    s.moment(
        _ask_for_five_voters(s),
        PanelCaption(
            "S1 appends only the new list.",
            "It adds S4 and S5. S2 and S3 are cut off, and hear nothing of that.",
            fact=s.lists_in("S1") == ["new"] and not s.lists_in("S2"),
            notes={"S1": "no joint entry"},
        ),
    )
    _new_list_sells_to_ben(s)


def _count_all_together(s: ClauseScript) -> None:
    s.moment(_ask_for_five_voters(s))
    s.moment(
        _ben_orders(s),
        PanelCaption(
            "S1 counts all five as one list.",
            "Three copies seem enough, with only one on the old list. It ends the change, and sells.",
            fact=s.has_ticket("Ben") and s.use("new", "S1") and not s.lists_in("S2") and not s.lists_in("S3"),
            count=Count("Ben", (MERGED,)),
        ),
    )
    s2_sells_to_cleo(s)


def _do_not_wait(s: ClauseScript) -> None:
    s.moment(
        _ask_for_five_voters(s),
        PanelCaption(
            "S1 appends both entries at once.",
            "The new list adds S4 and S5. S2 and S3 are cut off, and get neither entry.",
            fact=s.lists_in("S1") == [JOINT, "new"] and not s.lists_in("S2"),
            notes={"S1": "no wait"},
        ),
    )
    _new_list_sells_to_ben(s)


CLAUSES = (
    Clause(
        **clause_text("Joint consensus: both lists"),
        start=ready_to_grow,
        script=_switch_directly,
        harm=UsualHarm.SOLD_TWICE,
        condition="Without the joint entry",
        reason="A majority of the old list and a majority of the new one need not share a server.",
    ),
    Clause(
        **clause_text("Joint consensus: each list"),
        start=ready_to_grow,
        script=_count_all_together,
        harm=UsualHarm.SOLD_TWICE,
        condition="If the two lists are counted as one",
        reason="Servers without the joint entry can still elect a leader, unless a majority of the old list has it.",
    ),
    Clause(
        **clause_text("Joint consensus: waiting for the commit"),
        start=ready_to_grow,
        script=_do_not_wait,
        harm=UsualHarm.SOLD_TWICE,
        condition="If the leader does not wait",
        reason="Until the joint entry is committed, a majority of the old list can lack it, and elect a leader.",
    ),
)
