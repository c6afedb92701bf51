"""The one run of "Linearizability", which is a definition. A client gives it up by asking for a local read."""

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause
from raft_lab.course.clauses.script import SEAT, ClauseScript, Column, PanelCaption
from raft_lab.course.lessons.clients.clauses.reading import STALE_READ, judge_her_answer
from raft_lab.sim.switches.clause_text import Line


def _ask_a_follower(s: ClauseScript) -> None:
    moments.ben_buys_without_s3(s.begin(column=Column.OWNER))
    s.heartbeat("S1")
    s.moment(
        PanelCaption(
            "S3’s table is out of date.",
            "Ben shows Mia his ticket. Her app is connected to S3.",
            fact=s.owner_on("S2") == "Ben" and not s.owner_on("S3"),
        )
    )
    s.cluster.ask("Mia", SEAT, "S3", how=s.line())
    judge_her_answer(
        s,
        whole="S3 refuses to answer, so her app must ask the leader.",
        struck="S3 answers from its own table, although Ben had his ticket before she asked.",
        cause={"S3": "local read"},
    )


CLAUSES = (
    Clause(
        name="every confirmed write",
        words="reflects every write that was confirmed",
        struck=Line('"read-index"', '"local"', "As how= in the lesson’s cluster.ask:"),
        script=_ask_a_follower,
        harm=STALE_READ,
        condition="With a local read",
        reason="No single server could have given Ben his ticket, and then Mia this answer.",
    ),
)
