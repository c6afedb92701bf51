"""The clauses of "ReadIndex". "It has applied its log" has no strip, because our servers never lag behind."""

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, clause_text
from raft_lab.course.clauses.script import SEAT, ClauseScript, Column, PanelCaption
from raft_lab.course.lessons.clients.clauses.reading import STALE_READ, judge_her_answer


def _s1_leads(s: ClauseScript) -> None:
    s.moment(
        PanelCaption(
            "S1 leads, and the seat is free.",
            "S2 and S3 have just answered its heartbeats.",
            fact=s.leads("S1") and not s.owner_on("S1"),
        )
    )


def _ask_a_replaced_leader(s: ClauseScript) -> None:
    _s1_leads(s.begin(column=Column.OWNER))
    moments.s3_replaces_s1(s)
    s.cluster.ask("Mia", SEAT, "S1")
    judge_her_answer(
        s,
        whole="She asks S1, whose heartbeats get no reply.",
        struck="She asks S1, which answers from its own table.",
        cause={"S1": "asks nobody"},
    )


def _ask_a_new_leader(s: ClauseScript) -> None:
    moments.ben_buys_without_s3(s.begin(column=Column.OWNER))
    s.crash("S1").elect("S2", "S3").lose_all().cluster.ask("Mia", SEAT, "S2")
    s.moment(
        PanelCaption(
            "S2 takes over, and Mia asks it.",
            "It has Ben’s order, but has not applied it. It sends a round of heartbeats.",
            fact=s.leads("S2") and not s.owner_on("S2"),
        )
    )
    for _ in range(2):
        if s.answer_to("Mia") is None:
            s.ask("S2", "S3")
    judge_her_answer(
        s,
        whole="S2 has first committed its no-op, and with it Ben’s order.",
        struck="S3’s reply confirms that S2 leads. But S3 lacks Ben’s entry, so S2 has committed nothing.",
        cause={"S2": "no commit yet"},
        arrow=("S3", "S2"),
    )


def _count_a_slow_reply(s: ClauseScript) -> None:
    s.begin(column=Column.OWNER).attempt("heartbeat", "S1").deliver("S1", "S2").hold("S2", "S1")
    s.moment(
        PanelCaption(
            "S2 answers a heartbeat.",
            "Its reply says “term 1”, and is very slow.",
            fact=s.term_of("S2") == 1,
            notes={"S2": "slow reply"},
        )
    )
    moments.s3_replaces_s1(s)
    s.cluster.ask("Mia", SEAT, "S1")
    s.heal().deliver_late()
    judge_her_answer(
        s,
        whole="She asks S1. Then the slow reply arrives, but it belongs to an earlier round.",
        struck="She asks S1. Then the slow reply arrives, and S1 takes it as proof that it still leads.",
        cause={"S1": "old reply"},
        arrow=("S2", "S1"),
    )


CLAUSES = (
    Clause(
        **clause_text("ReadIndex: a round of heartbeats"),
        script=_ask_a_replaced_leader,
        harm=STALE_READ,
        condition="If a leader asks nobody",
        reason="A leader that is cut off cannot commit, but nothing stops it from answering.",
    ),
    Clause(
        **clause_text("ReadIndex: an entry of its own term"),
        script=_ask_a_new_leader,
        harm=STALE_READ,
        condition="If a new leader does not wait",
        reason="It has every committed entry, but does not yet know which they are.",
    ),
    Clause(
        **clause_text("ReadIndex: a new round"),
        script=_count_a_slow_reply,
        harm=STALE_READ,
        condition="If any reply counts",
        reason="A reply describes the moment when it was sent, and an election can have come after that.",
    ),
)
