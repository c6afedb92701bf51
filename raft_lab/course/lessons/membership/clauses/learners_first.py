"""The clause of "Learners first". Each message carries one entry, so that ten sales stand in for gigabytes."""

from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import JOINT, SEAT, ClauseScript, Count, PanelCaption
from raft_lab.course.lessons.membership.clauses.growing import THREE
from raft_lab.raft import Server
from raft_lab.sim import Cluster
from raft_lab.sim.scenarios.director import committed

_NEWCOMERS = frozenset({"S4", "S5", "S6"})
_USUAL_WAIT_MS = 60  # the old servers have stored an order by then


def _shop_with_ten_sales(server: type[Server]) -> Cluster:
    sales = [(1, f"buy B{seat} Mia") for seat in range(1, 11)]
    cluster = Cluster(3, server=server, logs=dict.fromkeys(sorted(THREE), sales))
    cluster.elect("S1")
    return committed(cluster)


def _add_three_empty_voters(s: ClauseScript) -> None:
    cluster = s.cluster
    s.attempt("reconfigure", learners=_NEWCOMERS).ask("S1", "S2").ask("S1", "S3")
    s.begin("S1 S2 S3 S4 S5 S6", {"old": THREE, "new": THREE | _NEWCOMERS}).attempt("reconfigure", add=_NEWCOMERS)
    are_empty = all(cluster[name].log.last_index == 0 for name in _NEWCOMERS)
    s.moment(
        PanelCaption(
            "S1 refuses three empty voters.",
            "S4, S5 and S6 have just started, so they stay learners.",
            fact=are_empty and s.use("old", "S1"),
            notes={"S1": "refuses"},
        ),
        PanelCaption(
            "S1 gives three empty servers a vote.",
            "S4, S5 and S6 have just started. A majority of six is four.",
            fact=are_empty and s.use(JOINT, "S1"),
        ),
    )

    s.arrive("Ben").attempt("order", "Ben", SEAT).attempt("run", _USUAL_WAIT_MS)
    are_behind = all(cluster[name].log.last_index < s.earlier_entries for name in _NEWCOMERS)
    s.moment(
        PanelCaption(
            f"Ben has his ticket after {s.waited_ms('Ben')} ms.",
            "The learners are still copying the log, but no majority needs them.",
            fact=are_behind and s.has_ticket("Ben"),
            count=Count("Ben", ("old",)),
        ),
        PanelCaption(
            "Ben waits, although nothing has failed.",
            "A newcomer can store his order only after all earlier entries.",
            fact=are_behind and not s.has_ticket("Ben"),
            count=Count("Ben", ("old", "new")),
        ),
    )

    cluster.run_until(lambda: any(cluster[name].log.last_index > s.earlier_entries for name in _NEWCOMERS))
    s.run_until_served("Ben")
    s.moment(
        PanelCaption(
            "The learners catch up in peace.",
            "Once they have the whole log, Ada can ask again.",
            fact=s.use("old", "S1") and s.has_ticket("Ben"),
        ),
        PanelCaption(
            f"Ben has his ticket after {s.waited_ms('Ben')} ms.",
            "At last, a newcomer has the whole log. With a real log, that takes minutes.",
            fact=s.has_ticket("Ben"),
            count=Count("Ben", ("old", "new")),
        ),
    )


CLAUSES = (
    Clause(
        **clause_text("Learners first: catching up"),
        start=_shop_with_ten_sales,
        script=_add_three_empty_voters,
        harm=UsualHarm.LONG_WAIT,
        condition="If empty servers vote",
        reason="Sales stop while a majority needs a server that is still copying. We staged a short log.",
        setting=("one entry a message",),
    ),
)
