"""The clauses of "A removed leader"."""

from functools import partial

from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import JOINT, SEAT, ClauseScript, Count, PanelCaption
from raft_lab.course.lessons.membership.clauses.growing import FOUR, THREE
from raft_lab.raft import Server
from raft_lab.sim import Cluster
from raft_lab.sim.scenarios.director import committed, led_by_s1

_NEW_THREE = frozenset({"S4", "S5", "S6"})
_SEED_AT_WHICH_AN_OLD_SERVER_WINS = 1


def _with_three_learners(server: type[Server]) -> Cluster:
    cluster = led_by_s1(3, server, seed=_SEED_AT_WHICH_AN_OLD_SERVER_WINS)
    cluster.reconfigure(learners=_NEW_THREE)
    return committed(cluster)


def _replace_all_three(s: ClauseScript) -> None:
    cluster = s.cluster
    cluster.reconfigure(_NEW_THREE)
    for follower in ("S4", "S5", "S6", "S3", "S2"):
        s.deliver("S1", follower)
    for follower in ("S4", "S5", "S2"):
        s.deliver(follower, "S1")
    s.begin("S1 S2 S3 S4 S5 S6", {"old": THREE, "new": _NEW_THREE}).lose_all()
    s.arrive("Ben").attempt("order", "Ben", SEAT, "S1")
    only_s1_has_it = s.use("new", "S1") and s.use(JOINT, *cluster.servers[1:])
    s.moment(
        PanelCaption(
            "S1 appends the new list, and leads on.",
            "The joint entry is committed. S1 is not on the new list, but it takes Ben’s order.",
            fact=only_s1_has_it and s.leads("S1"),
        ),
        PanelCaption(
            "S1 appends the new list, and steps down.",
            "It has not sent that list yet, so the others still use both. Nobody takes Ben’s order.",
            fact=only_s1_has_it and not cluster.leaders,
            notes={"S1": "steps down"},
        ),
    )

    cluster.run_until(lambda: cluster.world.ghosts.committed.last_term > 1)
    second = cluster.world.ghosts.leader_of[cluster.world.ghosts.committed.last_term]
    s.moment(
        PanelCaption(
            f"S1 sells, and hands over to {second}.",
            "The new list is committed, so the old servers are no longer needed.",
            fact=second in _NEW_THREE and s.leads(second) and s.has_ticket("Ben"),
            arrow=("S1", second),
        ),
        PanelCaption(
            f"{second} wins, and steps down, too.",
            "With the joint entry, an old server can still win. It appends the new list, and leaves before sending it.",
            fact=second in THREE and not cluster.leaders and s.use("new", second),
            notes={second: "steps down"},
        ),
    )

    s.run_until_served("Ben")
    is_served = s.has_ticket("Ben") and cluster.leader in _NEW_THREE
    s.moment(
        PanelCaption(
            f"Ben has waited only {s.waited_ms('Ben')} ms.",
            "No election timer had to run out.",
            fact=is_served and cluster.leader == second,
        ),
        PanelCaption(
            f"Ben has his ticket after {s.waited_ms('Ben')} ms.",
            f"By luck, {cluster.leader} wins next. The old servers could have taken turns without end.",
            fact=is_served and cluster.leader != second,
        ),
    )


def _remove_s1(s: ClauseScript) -> None:
    s.attempt("reconfigure", remove={"S1"}).ask("S1", "S2").ask("S1", "S3")
    s.begin("S1 S2 S3 S4", {"new": FOUR - {"S1"}})
    for follower in ("S2", "S3", "S4"):
        s.deliver("S1", follower).deliver("S1", follower).deliver("S1", follower)
    s.tear("S3", "S4")
    s.moment(
        PanelCaption(
            "S1 removes itself.",
            "All have the new list, but their replies are lost. So S1 still leads when the network tears.",
            fact=s.use("new", *FOUR) and s.leads("S1"),
        )
    )

    s.sell("Ben", "S1")
    count = Count("Ben", ("new",))
    s.moment(
        PanelCaption(
            "Ben has to wait.",
            "S1’s copy does not count, and S2 is only one of three.",
            fact=not s.has_ticket("Ben"),
            count=count,
        ),
        PanelCaption(
            "S1 counts two copies, and sells to Ben.",
            "One of them is its own. Of the new list, only S2 has his order.",
            fact=s.has_ticket("Ben") and s.cluster["S3"].log.last_index < s.cluster["S2"].log.last_index,
            notes={"S1": "then leaves"},
            count=Count("Ben", ("new",), outsider="S1"),
        ),
    )

    s.elect("S3", "S4").sell("Cleo", "S3")
    count = Count("Cleo", ("new",))
    s.moment(
        PanelCaption(
            "Only Cleo gets a ticket.",
            "S3 and S4 elect S3. Ben’s order was never committed.",
            fact=s.leads("S3") and s.only_buyer_is("Cleo"),
            count=count,
        ),
        PanelCaption(
            "S3 and S4 sell to Cleo.",
            "They are a majority of the new list, and neither has seen Ben’s order.",
            fact=s.leads("S3") and s.is_sold_twice,
            count=count,
        ),
    )


CLAUSES = (
    Clause(
        **clause_text("A removed leader: leading until the commit"),
        start=_with_three_learners,
        script=_replace_all_three,
        harm=UsualHarm.LONG_WAIT,
        condition="If the leader steps down at once",
        reason="Until the new list is committed, old servers can win. Each turn stops sales for an election timeout. "
        "We staged one such turn.",
        setting=("leader stickiness", "check-quorum"),
    ),
    Clause(
        **clause_text("A removed leader: not counting itself"),
        start=partial(led_by_s1, 4),
        script=_remove_s1,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a removed leader counts itself",
        reason="Later elections do not ask it, so its copy protects nothing.",
    ),
)
