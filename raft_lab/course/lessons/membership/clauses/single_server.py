"""The clauses of "Single-server changes". Each keeps lists that compete from differing by two voters."""

from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import ClauseScript, Count, PanelCaption
from raft_lab.course.lessons.membership.clauses.growing import FIVE, FOUR, ROWS, THREE, s2_sells_to_cleo
from raft_lab.raft import Server
from raft_lab.sim import Cluster
from raft_lab.sim.scenarios.director import committed, led_by_s1
from raft_lab.sim.scenarios.membership import ready_to_grow


def _add_two_voters(s: ClauseScript) -> None:
    s.begin(ROWS, {"old": THREE, "new": FIVE}).tear("S2", "S3").attempt("reconfigure", FIVE, single=True)
    s.moment(
        PanelCaption(
            "S1 refuses to add two voters.",
            "Jonas asks for S4 and S5 in one step, while S2 and S3 are cut off.",
            fact=not s.lists_in("S1"),
            notes={"S1": "refuses"},
        ),
        PanelCaption(
            "S1 adds two voters in one step.",
            "S2 and S3 are cut off, and hear nothing of that.",
            fact=s.lists_in("S1") == ["new"] and not s.lists_in("S2"),
        ),
    )
    s.sell("Ben", "S1")
    s.moment(
        PanelCaption(
            "Ben has to wait.",
            "S4 and S5 are still learners, so their copies do not count.",
            fact=not s.has_ticket("Ben") and s.use("old", "S1"),
            count=Count("Ben", ("old",)),
        ),
        PanelCaption(
            "Three of the new five sell to Ben.",
            "S1 needs neither S2 nor S3.",
            fact=s.has_ticket("Ben") and s.use("new", "S1"),
            count=Count("Ben", ("new",)),
        ),
    )
    s2_sells_to_cleo(s)


def _add_one_and_another(s: ClauseScript) -> None:
    s.begin(ROWS, {"old": THREE, "+S4": FOUR, "+S5": FIVE}).tear("S2", "S3")
    for newcomer in ("S4", "S5"):
        s.attempt("reconfigure", add={newcomer}, single=True)
    s.moment(
        PanelCaption(
            "S1 adds S4, but not yet S5.",
            "The first change is not committed. That would need S2 or S3, which are cut off.",
            fact=s.lists_in("S1") == ["+S4"],
            notes={"S1": "waits"},
        ),
        PanelCaption(
            "S1 adds S4, and at once S5.",
            "Each entry adds one voter. But S2 and S3 are cut off, and miss both.",
            fact=s.lists_in("S1") == ["+S4", "+S5"] and not s.lists_in("S2"),
            notes={"S1": "no wait"},
        ),
    )
    s.sell("Ben", "S1")
    s.moment(
        PanelCaption(
            "Ben has to wait.",
            "S1 and S4 are only two of four. A majority needs S2 or S3.",
            fact=not s.has_ticket("Ben") and s.use("+S4", "S1"),
            count=Count("Ben", ("+S4",)),
        ),
        PanelCaption(
            "Three of five sell to Ben.",
            "S1’s list now differs from the old one by two voters.",
            fact=s.has_ticket("Ben") and s.use("+S5", "S1"),
            count=Count("Ben", ("+S5",)),
        ),
    )
    s2_sells_to_cleo(s)


def _four_voters_and_a_learner(server: type[Server]) -> Cluster:
    cluster = led_by_s1(4, server)
    cluster.reconfigure(learners={"S5"})
    return committed(cluster)


def _two_leaders_change_one_each(s: ClauseScript) -> None:
    s.begin("S2 S3 S4 S5 S1", {"old": FOUR, "+S5": FIVE, "−S1": FOUR - {"S1"}})
    s.attempt("reconfigure", add={"S5"}, single=True).deliver("S1", "S5").lose_all().restart("S1")
    s.elect("S2", "S3", "S4").lose_all()
    s.moment(
        PanelCaption(
            "S1 adds S5, and loses the lead.",
            "Only S5 got that entry. S3 and S4 elect S2, which knows nothing of it.",
            fact=s.use("+S5", "S1", "S5") and s.use("old", "S2", "S3", "S4") and s.leads("S2"),
            count=Count("S2", ("old",)),
        )
    )

    s.tear("S2", "S3").attempt("reconfigure", remove={"S1"}, single=True, server="S2").sell("Ben", "S2")
    s.moment(
        PanelCaption(
            "S2 refuses to remove S1.",
            "It cannot commit its no-op with two of the old four. So it keeps that list, and Ben waits.",
            fact=s.use("old", "S2") and not s.has_ticket("Ben"),
            count=Count("Ben", ("old",)),
        ),
        PanelCaption(
            "S2 removes S1, and sells to Ben.",
            "It did not wait for its no-op. On its new list, two servers are a majority.",
            fact=s.use("−S1", "S2") and s.has_ticket("Ben"),
            count=Count("Ben", ("−S1",)),
        ),
    )

    s.elect("S1", "S4", "S5").sell("Cleo", "S1")
    count = Count("Cleo", ("+S5",))
    s.moment(
        PanelCaption(
            "Only Cleo gets a ticket.",
            "S1 wins again. Had a third server stored S2’s no-op, S1 would have lacked a vote.",
            fact=s.leads("S1") and s.only_buyer_is("Cleo"),
            count=count,
        ),
        PanelCaption(
            "S1 wins again, and sells to Cleo.",
            "Its list has S1 and S5, and S2’s has neither. So their majorities need not share a server.",
            fact=s.leads("S1") and s.is_sold_twice,
            count=count,
        ),
    )


CLAUSES = (
    Clause(
        **clause_text("Single-server changes: one voter"),
        start=ready_to_grow,
        script=_add_two_voters,
        harm=UsualHarm.SOLD_TWICE,
        condition="If one step adds two voters",
        reason="Two of the old three and three of the new five can be five different servers.",
    ),
    Clause(
        **clause_text("Single-server changes: the previous change"),
        start=ready_to_grow,
        script=_add_one_and_another,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a leader does not wait for its previous change",
        reason="S1 may add S5 only once S2 or S3 has the first change. Then the old list can elect nobody.",
    ),
    Clause(
        **clause_text("Single-server changes: an entry of its own term"),
        start=_four_voters_and_a_learner,
        script=_two_leaders_change_one_each,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a new leader changes the list at once",
        reason="Had S2 committed its no-op first, three of the old four would refuse to vote for S1.",
    ),
)
