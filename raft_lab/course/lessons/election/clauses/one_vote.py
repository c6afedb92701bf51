"""The clauses of "One vote per term"."""

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text, new_shop
from raft_lab.course.clauses.script import ClauseScript, Column, PanelCaption
from raft_lab.course.lessons.election.clauses.two_leaders import both_sell, s2_elects_s1

_SHORTEST_TIMEOUT_MS = 150


def _vote_twice(s: ClauseScript) -> None:
    s2_elects_s1(s)
    s.ask("S3", "S2")
    s.moment(
        PanelCaption(
            "S2 refuses S3.",
            "It has already voted in term 1.",
            fact=s.vote_of("S2") == "S1",
            notes={"S2": "no"},
            arrow=("S2", "S3"),
        ),
        PanelCaption(
            "S2 elects S3, too.",
            "Each candidate has two of the three votes, so term 1 has two leaders.",
            fact=s.leads("S1") and s.leads("S3"),
            notes={"S2": "votes again"},
            arrow=("S2", "S3"),
        ),
    )
    both_sell(s)


def _lose_the_first_yes(s: ClauseScript) -> None:
    s.begin(column=Column.VOTE).crash("S1").arrive("Ben").attempt("timeout", "S2").attempt("duplicate", "S2", "S3")
    s.deliver("S2", "S3").lose_to("S2")
    s.moment(
        PanelCaption(
            "S3 votes for S2, but the reply is lost.",
            "The leader S1 has crashed, so S2 needs this vote.",
            fact=s.vote_of("S3") == "S2" and not s.leads("S2"),
            notes={"S3": "reply lost"},
        )
    )
    s.ask("S2", "S3")
    s.moment(
        PanelCaption(
            "S2’s request arrives again.",
            "S3 repeats its yes, and S2 wins.",
            fact=s.leads("S2"),
            notes={"S3": "yes"},
            arrow=("S3", "S2"),
        ),
        PanelCaption(
            "S2’s request arrives again.",
            "S3 refuses, because it has already voted. Nobody can use that vote now.",
            fact=not s.leads("S2"),
            notes={"S3": "no"},
            arrow=("S3", "S2"),
        ),
    )
    moments.ben_waits_longer(
        s, whole="One election was enough.", struck="The shop stayed closed until a timeout started another election."
    )


def _ask_again_and_again(s: ClauseScript) -> None:
    s.begin().tear("S3").sell("Mia", "S1").crash("S1").arrive("Ben")
    s.moment(
        PanelCaption(
            "The leader S1 crashes.",
            "S3 has missed Mia’s order, so only S2 can win.",
            fact=s.copies_of("Mia") == ["S1", "S2"],
        )
    )
    for _ in range(5):
        s.cluster.run_until(lambda: s.vote_of("S2") == "S2", at_most_ms=_SHORTEST_TIMEOUT_MS)
        if s.vote_of("S2") != "S2":
            s.elect("S3", "S2", tries=1)
    s.moment(
        PanelCaption(
            "S3 asks first, in vain.",
            "S2 refuses. Its own timer runs on, and soon it asks for votes itself.",
            fact=s.vote_of("S2") == "S2",
            notes={"S2": "candidate"},
        ),
        PanelCaption(
            "S3 asks first, five times in a row.",
            "We give it the shortest timeout each time. S2 refuses, and restarts its own timer.",
            fact=s.term_of("S2") == 6 and not s.cluster.leaders,
            notes={"S2": "timer restarts"},
            arrow=("S3", "S2"),
        ),
    )
    moments.ben_waits_longer(
        s,
        whole="S2 has won at its first timeout.",
        struck="S2 could win only when it happened to draw the shorter timeout.",
    )


CLAUSES = (
    Clause(
        **clause_text("One vote per term: one candidate"),
        start=new_shop,
        script=_vote_twice,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a server votes twice",
        reason="Two majorities share a server. That prevents a second leader only if this server votes once.",
    ),
    Clause(
        **clause_text("One vote per term: the same yes"),
        script=_lose_the_first_yes,
        harm=UsualHarm.LONG_WAIT,
        condition="If a yes is never repeated",
        reason="The first reply may have been lost. Repeating it is safe, because it is still the same vote. "
        "We staged that loss.",
    ),
    Clause(
        **clause_text("One vote per term: no wait after a refusal"),
        script=_ask_again_and_again,
        harm=UsualHarm.LONG_WAIT,
        condition="If a refusal restarts the timer",
        reason="Each request of a hopeless candidate delays the servers that can win. "
        "We staged five in a row, which is rare.",
    ),
)
