"""The optional rule "Pre-vote". It plays together with the other two rules that etcd uses for elections."""

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import ClauseScript, PanelCaption


def _return_after_a_second(s: ClauseScript) -> None:
    s.begin().tear("S3").sell("Mia", "S1").attempt("run", 1000)
    s.moment(
        PanelCaption(
            "S3 is cut off for a second.",
            "It asks whether it could win, and gets no answer. So it stays in term 1.",
            fact=s.term_of("S3") == 1,
        ),
        PanelCaption(
            "S3 is cut off for a second.",
            f"It hears no heartbeats, starts one election after another, and reaches term {s.term_of('S3')}.",
            fact=s.term_of("S3") > 2,
        ),
    )
    s.heal().heartbeat("S1").arrive("Ben")
    s.moment(
        PanelCaption(
            "S3 returns, and follows S1.",
            "It catches up, and disturbs nobody.",
            fact=s.leads("S1") and s.orders_in("S3") == ["Mia"],
            arrow=("S1", "S3"),
        ),
        PanelCaption(
            "S3 returns, and unseats S1.",
            "Its higher term makes the healthy leader step down.",
            fact=not s.cluster.leaders,
            notes={"S1": "steps down"},
            arrow=("S3", "S1"),
        ),
    )
    moments.ben_waits_longer(s, whole="S1 has led all the time.", struck="The shop was closed for a needless election.")


CLAUSES = (
    Clause(
        **clause_text("Pre-vote: asking first"),
        script=_return_after_a_second,
        harm=UsualHarm.LONG_WAIT,
        condition="Without pre-vote",
        reason="With it, a server that gets no majority stays in its term, and disturbs nobody when it returns. "
        "We staged Ben’s arrival for that moment.",
        setting=("pre-vote", "leader stickiness", "check-quorum"),
    ),
)
