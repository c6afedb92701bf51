"""The clauses of "Leader stickiness". The rule is optional, so the runs with the whole rule turn it on."""

from functools import partial

from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import JOINT, ClauseScript, PanelCaption
from raft_lab.course.lessons.election.clauses.check_quorum import TWO_TIMEOUTS_MS
from raft_lab.course.lessons.membership.clauses.growing import THREE
from raft_lab.sim.scenarios.director import led_by_s1

_WHOLE_RULE = ("leader stickiness", "check-quorum")
_CUT_OFF = dict.fromkeys(("S3", "S4"), "cut off from S1")


def _remove_s3_and_let_it_ask(s: ClauseScript, struck_reason: str) -> None:
    """Play the first two moments: S3 is removed, and asks for votes. Then let Ben wait for a ticket."""
    cluster = s.cluster
    s.attempt("reconfigure", remove={"S3"}).ask("S1", "S3").ask("S1", "S2")
    s.begin("S1 S2 S3", {"old": THREE, "new": THREE - {"S3"}})
    s.heartbeat("S1").heartbeat("S1")
    s.moment(
        PanelCaption(
            "S3 is removed, but runs on.",
            "The new list went only to S1 and S2. S3 gets no more heartbeats, and does not know why.",
            fact=s.use("new", "S1", "S2") and s.use(JOINT, "S3"),
            notes={"S3": "removed"},
        )
    )

    _s3_asks_for_votes(s).arrive("Ben")
    s.moment(
        PanelCaption(
            "S1 and S2 ignore S3.",
            "It asks for votes in term 2, but they know that their leader is alive.",
            fact=s.leads("S1") and cluster["S2"].current_term == 1,
            notes={"S3": "asks for votes"},
        ),
        PanelCaption(
            "S3’s term unseats S1.",
            struck_reason,
            fact=not cluster.leaders and cluster["S1"].current_term == 2 and cluster["S1"].voted_for is None,
            notes={"S1": "steps down", "S3": "asks for votes"},
        ),
    )
    s.run_until_served("Ben")


def _s3_asks_for_votes(s: ClauseScript) -> ClauseScript:
    return s.lose_all().attempt("silence", "S3").attempt("timeout", "S3").ask("S3", "S1").ask("S3", "S2")


def _s1_has_led_all_the_time(s: ClauseScript) -> PanelCaption:
    return PanelCaption(
        f"Ben has his ticket after {s.waited_ms('Ben')} ms.",
        "S1 has led all the time, however often S3 asks.",
        fact=s.has_ticket("Ben") and s.leads("S1") and s.cluster["S1"].current_term == 1,
    )


def _unseat_two_leaders(s: ClauseScript) -> None:
    _remove_s3_and_let_it_ask(s, "S3 asks for votes in term 2. It loses, but its higher term stops the sales.")
    leader = str(s.cluster.leader)
    _s3_asks_for_votes(s)
    s.moment(
        _s1_has_led_all_the_time(s),
        PanelCaption(
            "S3 unseats the leader again.",
            f"{leader} has won an election, and sold to Ben at last. But it sends S3 no heartbeats either.",
            fact=s.has_ticket("Ben") and not s.cluster.leaders,
            notes={"S3": "asks again"},
        ),
    )


def _unseat_without_a_vote(s: ClauseScript) -> None:
    _remove_s3_and_let_it_ask(s, "S1 and S2 give S3 no vote. But they adopt its term 2, so S1 steps down.")
    s.moment(
        _s1_has_led_all_the_time(s),
        PanelCaption(
            f"Ben has his ticket after {s.waited_ms('Ben')} ms.",
            f"Sales stopped until {s.cluster.leader} won an election.",
            fact=s.has_ticket("Ben") and s.cluster["S1"].current_term > 2,
        ),
    )


def _reach_only_s2(s: ClauseScript) -> None:
    cluster = s.cluster
    s.heartbeat("S1").begin("S1 S2 S3 S4 S5").attempt("crash", "S5")
    for other in ("S3", "S4"):
        s.attempt("cut", "S1", other).attempt("cut", other, "S1")
    s.arrive("Ben").moment(
        PanelCaption(
            "S1 reaches only S2.",
            "It cannot commit. But S2, S3 and S4 reach each other, and are a majority.",
            fact=s.leads("S1") and len(cluster.world.cuts) == 4,
            notes=_CUT_OFF,
        )
    )

    cluster.run_until(lambda: cluster["S3"].current_term > 1 or cluster["S4"].current_term > 1)
    cluster.run_until(lambda: not s.leads("S1"), at_most_ms=TWO_TIMEOUTS_MS)
    s.moment(
        PanelCaption(
            "S1 steps down.",
            "It has not heard from a majority for an election timeout. Its heartbeats stop.",
            fact=not s.leads("S1"),
            notes={"S1": "steps down", **_CUT_OFF},
        ),
        PanelCaption(
            "S2 ignores every candidate.",
            "S3 and S4 need its vote. But it still gets S1’s heartbeats.",
            fact=s.leads("S1") and cluster["S2"].current_term == 1 < cluster["S3"].current_term,
            notes={"S2": "sticks to S1", **_CUT_OFF},
        ),
    )

    s.run_until_served("Ben")
    s.moment(
        PanelCaption(
            f"{cluster.leader} wins, and sells to Ben.",
            "Without heartbeats, S2 listens to candidates again.",
            fact=s.has_ticket("Ben") and cluster.leader != "S1",
        ),
        PanelCaption(
            f"After {s.patience_s} s, Ben still waits.",
            "S1 cannot sell, and nobody can replace it for as long as the fault lasts.",
            fact=not s.has_ticket("Ben") and s.leads("S1") and cluster["S2"].current_term == 1,
            notes={"S2": "sticks to S1", **_CUT_OFF},
        ),
    )


CLAUSES = (
    Clause(
        **clause_text("Leader stickiness: ignoring vote requests"),
        start=partial(led_by_s1, 3),
        script=_unseat_two_leaders,
        harm=UsualHarm.LONG_WAIT,
        condition="If servers listen to a removed one",
        reason="It never learns that it was removed, so it unseats one leader after another. "
        "We staged Ben’s arrival for such a moment.",
        setting=_WHOLE_RULE,
    ),
    Clause(
        **clause_text("Leader stickiness: keeping its term"),
        start=partial(led_by_s1, 3),
        script=_unseat_without_a_vote,
        harm=UsualHarm.LONG_WAIT,
        condition="If servers only refuse their votes",
        reason="A candidate need not win to do harm. Its higher term alone makes the leader step down. "
        "We staged Ben’s arrival for that moment.",
        setting=_WHOLE_RULE,
    ),
    Clause(
        **clause_text("Leader stickiness: check-quorum"),
        start=partial(led_by_s1, 5),
        script=_reach_only_s2,
        harm=UsualHarm.CLOSED,
        condition="Without check-quorum",
        reason="With it, a leader that has lost its majority steps down, and its last followers vote again.",
        setting=_WHOLE_RULE,
    ),
)
