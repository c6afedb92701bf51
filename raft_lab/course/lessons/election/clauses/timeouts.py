"""The clauses of "A timeout starts an election". That timeouts are random is up to `Timing`, and not to a server."""

from functools import partial

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text, open_shop
from raft_lab.course.clauses.script import ClauseScript, Column, PanelCaption

_S3_IS_DUE_FIRST = partial(open_shop, seed=2)


def _ms_left(s: ClauseScript, server: str) -> float:
    """Return how soon a server's election timer will run out."""
    return s.cluster.schedule.timers[server, "election"].due_us / 1000 - s.cluster.time_ms


def _s2_wins(s: ClauseScript) -> PanelCaption:
    return PanelCaption(
        "S2 wins term 2.",
        "Its timer runs out, and S3 gives it the second vote.",
        fact=s.leads("S2"),
        arrow=("S3", "S2"),
    )


def _ignore_the_silence(s: ClauseScript) -> None:
    moments.the_leader_crashes(s)
    s.elect("S2", "S3", tries=1)
    s.moment(
        _s2_wins(s),
        PanelCaption(
            "S2’s timer runs out, to no effect.",
            "It goes on waiting for a heartbeat from S1.",
            fact=s.term_of("S2") == 1,
            notes={"S2": "does nothing"},
        ),
    )
    moments.ben_waits_in_vain(
        s,
        whole="S2 has replaced S1.",
        struck="No server has asked for a vote.",
        cause=dict.fromkeys(("S2", "S3"), "never asks"),
    )


def _split_the_vote(s: ClauseScript) -> None:
    moments.the_leader_crashes(s)
    s.attempt("timeout", "S2").attempt("timeout", "S3").talk("S2", "S3")
    s.moment(
        PanelCaption(
            "The vote is split.",
            "Both timers run out together, and each server votes for itself.",
            fact=(s.vote_of("S2"), s.vote_of("S3")) == ("S2", "S3"),
        )
    )
    moments.ben_waits_in_vain(
        s,
        whole="A candidate has tried again, in a term with new votes.",
        struck="Both candidates wait for a vote of term 2, and there is none left.",
        cause=dict.fromkeys(("S2", "S3"), "no second try"),
    )


def _ask_for_spent_votes(s: ClauseScript) -> None:
    moments.the_leader_crashes(s)
    s.elect("S2", "S3", tries=1)
    s.moment(
        _s2_wins(s),
        PanelCaption(
            "S2 asks for votes in term 1.",
            "S3 refuses, because it has already voted in that term.",
            fact=s.term_of("S2") == 1 and not s.leads("S2"),
            notes={"S3": "no"},
            arrow=("S3", "S2"),
        ),
    )
    moments.ben_waits_in_vain(
        s, whole="S2 has replaced S1.", struck="Both servers ask again and again, always in term 1."
    )


def _compete_with_the_winner(s: ClauseScript) -> None:
    s.begin(column=Column.VOTE).crash("S1").cluster.wait(_ms_left(s, "S3") - 1)
    s.elect("S2", "S3").arrive("Ben")
    s.moment(
        PanelCaption(
            "S3 elects S2.",
            "S1 has crashed. S3’s timer had 1 ms left, and starts again.",
            fact=s.leads("S2") and _ms_left(s, "S3") > 100,
            notes={"S3": "timer restarts"},
            arrow=("S3", "S2"),
        ),
        PanelCaption(
            "S3 elects S2.",
            "S1 has crashed. S3’s timer has 1 ms left, and runs on.",
            fact=s.leads("S2") and round(_ms_left(s, "S3")) == 1,
            notes={"S3": "1 ms left"},
            arrow=("S3", "S2"),
        ),
    )
    s.attempt("run", 20)
    s.moment(
        PanelCaption(
            "S3 follows S2.",
            "The first heartbeat arrives in time.",
            fact=s.cluster["S3"].leader_id == "S2",
            arrow=("S2", "S3"),
        ),
        PanelCaption(
            "S3 unseats S2.",
            "It starts term 3 before the first heartbeat arrives.",
            fact=not s.cluster.leaders and s.term_of("S2") == 3,
            arrow=("S3", "S2"),
        ),
    )
    moments.ben_waits_longer(
        s, whole="One election was enough.", struck="Sales stopped until a server won another election."
    )


def _unseat_a_healthy_leader(s: ClauseScript) -> None:
    s.begin().cluster.run(_ms_left(s, "S3") - 1)
    s.arrive("Ben").take_orders("S1", "Ben")
    s.moment(
        PanelCaption(
            "Ben orders from S1.",
            "Nothing has failed. Each heartbeat has restarted S3’s timer.",
            fact=_ms_left(s, "S3") > 50,
            notes={"S3": "timer restarts"},
        ),
        PanelCaption(
            "Ben orders from S1.",
            "Nothing has failed. But S3’s timer has drained, although every heartbeat arrived.",
            fact=round(_ms_left(s, "S3")) == 1,
            notes={"S3": "1 ms left"},
        ),
    )
    s.attempt("run", 2).ask("S3", "S2", "RequestVote")
    s.moment(
        PanelCaption("S3 stays a follower.", "Ben’s order is on its way to the followers.", fact=s.term_of("S3") == 1),
        PanelCaption(
            "S3 wins a needless election.",
            "Its request reaches S2 before Ben’s order does.",
            fact=s.leads("S3"),
            arrow=("S3", "S2"),
        ),
    )
    s.attempt("run", 30)
    s.moment(
        moments.served(s, "S1 has led all the time."),
        PanelCaption(
            "S3 erases Ben’s order.",
            "S1 has stepped down, so it will never answer him.",
            fact=not s.copies_of("Ben") and not s.leads("S1"),
        ),
    )


CLAUSES = (
    Clause(
        **clause_text("A timeout starts an election: becoming a candidate"),
        script=_ignore_the_silence,
        harm=UsualHarm.CLOSED,
        condition="If a timeout starts nothing",
        reason="A crashed leader cannot announce its crash, so silence is the only sign that its followers get.",
    ),
    Clause(
        **clause_text("A timeout starts an election: trying again"),
        script=_split_the_vote,
        harm=UsualHarm.CLOSED,
        condition="If a candidate never tries again",
        reason="An election can end without a winner. So a candidate restarts its timer, and then starts a new term.",
    ),
    Clause(
        **clause_text("A timeout starts an election: the next term"),
        script=_ask_for_spent_votes,
        harm=UsualHarm.CLOSED,
        condition="Without a new term",
        reason="The present term’s votes are spent. Worse, a voter could now vote again, for itself, so two could win.",
    ),
    Clause(
        **clause_text("A timeout starts an election: waiting after a vote"),
        start=_S3_IS_DUE_FIRST,
        script=_compete_with_the_winner,
        harm=UsualHarm.LONG_WAIT,
        condition="If a voter’s timer runs on",
        reason="The voter competes with the candidate that it has just supported. "
        "We staged the run so that its timer is nearly due.",
    ),
    Clause(
        **clause_text("A timeout starts an election: waiting after a heartbeat"),
        start=_S3_IS_DUE_FIRST,
        script=_unseat_a_healthy_leader,
        harm=UsualHarm.NO_ANSWER,
        condition="If heartbeats restart no timer",
        reason="No leader lasts longer than a timeout, and each election can erase the orders that are under way.",
    ),
)
