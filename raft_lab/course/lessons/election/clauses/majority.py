"""The clauses of "A majority elects"."""

from functools import partial

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text, new_shop
from raft_lab.course.clauses.script import ClauseScript, Column, Count, PanelCaption
from raft_lab.course.lessons.election.clauses.two_leaders import both_sell, s2_elects_s1

_LONGEST_TIMEOUT_MS = 320  # with the time that a vote request takes


def _win_on_both_sides(s: ClauseScript) -> None:
    s.begin(column=Column.VOTE).tear("S4", "S5").elect("S1", "S2", "S3").sell("Ben", "S1")
    s.moment(
        PanelCaption(
            "S1 wins on the larger side.",
            "It sells seat 14 to Ben. S4 and S5 are cut off.",
            fact=s.has_ticket("Ben"),
            count=Count("S1"),
        )
    )
    s.elect("S5", "S4", tries=1)
    s.moment(
        PanelCaption(
            "Two votes are too few for S5.",
            "It counts all five servers, whether they answer or not.",
            fact=not s.leads("S5"),
            count=Count("S5"),
        ),
        PanelCaption(
            "The other two elect S5.",
            "The two groups share no server, so term 1 has two leaders.",
            fact=s.leads("S5") and s.term_of("S5") == 1,
            count=Count("S5"),
        ),
    )
    s.tear("S1", "S2")
    moments.cleo_orders(
        s,
        "S5",
        whole="S5 does not lead, so it takes no order from Cleo.",
        struck="It now reaches S3, which says yes to any leader of term 1. With S4, that is a majority.",
    )


def _count_a_slow_vote(s: ClauseScript) -> None:
    s.begin(column=Column.VOTE).attempt("timeout", "S3").deliver("S3", "S2").hold("S2", "S3").lose_all()
    s.moment(
        PanelCaption(
            "S2 votes for S3 in term 1.",
            "Its reply is slow, so S3 will try again in term 2. So will S1.",
            fact=s.vote_of("S2") == "S3" and not s.leads("S3"),
            notes={"S2": "slow reply"},
        )
    )
    s.attempt("timeout", "S3").lose_all().elect("S1", "S2").lose_all().deliver_late()
    s1_has_won = s.leads("S1") and s.term_of("S1") == s.term_of("S3") == 2
    s.moment(
        PanelCaption(
            "Only S1 wins term 2.",
            "S2 gives its new vote to S1. S3 ignores the vote from term 1.",
            fact=s1_has_won and not s.leads("S3"),
            notes={"S3": "ignores it"},
            arrow=("S2", "S3"),
        ),
        PanelCaption(
            "S1 and S3 both win term 2.",
            "S2 gives its new vote to S1. Then its old vote reaches S3, which counts it.",
            fact=s1_has_won and s.leads("S3"),
            notes={"S3": "counts old vote"},
            arrow=("S2", "S3"),
        ),
    )
    both_sell(s)


def _stay_a_candidate(s: ClauseScript) -> None:
    s2_elects_s1(s)
    s.heartbeat("S1").cluster.run_until(lambda: not s.leads("S1"), at_most_ms=_LONGEST_TIMEOUT_MS)
    s.arrive("Ben").moment(
        PanelCaption(
            "S3 follows S1.",
            "S1 has a majority of this term’s votes, so S3 cannot get one.",
            fact=s.cluster["S3"].leader_id == "S1",
            arrow=("S1", "S3"),
        ),
        PanelCaption(
            "S3 unseats S1.",
            "It ignores the heartbeats, and waits for votes until its timer runs out. Then it starts term 2.",
            fact=not s.cluster.leaders and s.term_of("S1") == 2,
            notes={"S3": "asks again"},
            arrow=("S3", "S1"),
        ),
    )
    moments.ben_waits_longer(
        s, whole="S1 has led all the time.", struck="Sales stopped until a server won another election."
    )


def _vote_again_after_a_heartbeat(s: ClauseScript) -> None:
    # S2 must be behind. Otherwise, it would store S1's no-op, and then refuse S3 because of its log.
    s.begin(column=Column.VOTE).take_orders("S1", "Mia").talk("S1", "S3").restart("S1")
    s.attempt("timeout", "S3").elect("S1", "S2")
    s.moment(
        PanelCaption(
            "S2 elects S1.",
            "S3 is a candidate in term 2, too. S2 has missed Mia’s order.",
            fact=s.leads("S1") and not s.orders_in("S2"),
            arrow=("S2", "S1"),
        )
    )
    s.deliver("S1", "S2").ask("S3", "S2")
    s.moment(
        PanelCaption(
            "S2 refuses S3.",
            "It has heard from the leader, and still knows its vote.",
            fact=s.vote_of("S2") == "S1",
            notes={"S2": "no"},
            arrow=("S2", "S3"),
        ),
        PanelCaption(
            "S2 elects S3, too.",
            "S1’s heartbeat has cleared its vote. S3’s request arrives before the missing entries do.",
            fact=s.leads("S1") and s.leads("S3") and s.term_of("S3") == 2,
            notes={"S2": "votes again"},
            arrow=("S2", "S3"),
        ),
    )
    both_sell(s)


CLAUSES = (
    Clause(
        **clause_text("A majority elects: a majority of all"),
        start=partial(new_shop, servers=5),
        script=_win_on_both_sides,
        harm=UsualHarm.SOLD_TWICE,
        condition="If two of five votes are enough",
        reason="Any two majorities share a server, which votes only once. Smaller groups can avoid each other.",
    ),
    Clause(
        **clause_text("A majority elects: votes of one term"),
        start=new_shop,
        script=_count_a_slow_vote,
        harm=UsualHarm.SOLD_TWICE,
        condition="If an old vote counts",
        reason="A server has a new vote in each term. With its old vote and its new one, it elects two leaders.",
    ),
    Clause(
        **clause_text("A majority elects: following the winner"),
        start=new_shop,
        script=_stay_a_candidate,
        harm=UsualHarm.LONG_WAIT,
        condition="If the loser does not give up",
        reason="It can no longer win this term, and its next election unseats a healthy leader. "
        "We staged Ben’s arrival for that moment.",
    ),
    Clause(
        **clause_text("A majority elects: keeping its vote"),
        script=_vote_again_after_a_heartbeat,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a heartbeat clears the vote",
        reason="A rival’s request can arrive after the winner’s heartbeat. So only a new term brings a new vote.",
    ),
)
