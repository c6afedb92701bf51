"""The clauses of "Lease reads"."""

from functools import partial

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, OwnHarm, clause_text, new_shop
from raft_lab.course.clauses.script import SEAT, ClauseScript, Column, PanelCaption
from raft_lab.course.lessons.clients.clauses.lease_times import show_the_lease
from raft_lab.course.lessons.clients.clauses.reading import STALE_READ, judge_her_answer
from raft_lab.raft.state import Follower
from raft_lab.sim import Cluster, Timing
from raft_lab.sim.shop.orders import FREE

_AFTER_THE_PROMISE_MS = 160
_DURING_THE_PROMISE_MS = 60

_lease_clause = partial(
    Clause,
    harm=STALE_READ,
    setting=("leader stickiness", "check-quorum"),
    caveat='This matters only for reads with how="lease", which need “leader stickiness”.',
)


def _has_promised(s: ClauseScript, server: str) -> bool:
    role = s.cluster[server].role
    return isinstance(role, Follower) and role.in_touch


def _let_the_promises_end(s: ClauseScript, *servers: str) -> None:
    """Move the clock past the promises of these servers. No message arrives in that time."""
    s.cluster.stall(_AFTER_THE_PROMISE_MS)
    for server in servers:
        s.attempt("silence", server)


def _s1_has_a_lease(s: ClauseScript) -> None:
    show_the_lease(s.begin(column=Column.OWNER)).heartbeat("S1")
    s.moment(
        PanelCaption(
            "S1 has a lease.",
            "S2 and S3 have answered its heartbeat. They will vote for nobody for 150 ms.",
            fact=_has_promised(s, "S2") and _has_promised(s, "S3"),
        )
    )


def _s3_sells_after_the_promises(s: ClauseScript) -> None:
    _let_the_promises_end(s.tear("S1"), "S2", "S3")
    s.elect("S3", "S2").sell("Ben", "S3")
    s.moment(
        PanelCaption(
            f"After {_AFTER_THE_PROMISE_MS} ms, S3 sells to Ben.",
            "S1 is cut off. The promises have ended, so S2 has elected S3.",
            fact=s.has_ticket("Ben"),
        )
    )


def _mia_asks(s: ClauseScript, *, whole: str, struck: str) -> None:
    s.cluster.ask("Mia", SEAT, "S1", how="lease")
    judge_her_answer(s, whole=whole, struck=struck)


def _wait_for_a_round(s: ClauseScript) -> None:
    _s1_has_a_lease(s)
    asked_ms = s.cluster.time_ms
    read = s.cluster.ask("Mia", SEAT, "S1", how="lease")
    s.moment(
        PanelCaption(
            "S1 answers Mia from memory.",
            "While the promises last, no other server can have sold the seat.",
            fact=read.status == "done",
            notes={"S1": "uses its lease"},
        ),
        PanelCaption(
            "S1 lets Mia wait.",
            "It sends a round of heartbeats, although no rival can have won.",
            fact=read.status == "pending",
            notes={"S1": "ignores lease"},
        ),
    )
    s.cluster.run_until(read)
    waited_ms = round(s.cluster.time_ms - asked_ms)
    s.judge(is_harmed=waited_ms > 0, measured=waited_ms)
    s.moment(
        PanelCaption(
            f"Mia has her answer after {waited_ms} ms.",
            "It is right: nobody has bought the seat.",
            fact=s.answer_to("Mia") == FREE,
        )
    )


def _ask_a_new_leader(s: ClauseScript) -> None:
    moments.ben_buys_without_s3(s.begin(column=Column.OWNER))
    _let_the_promises_end(s.crash("S1"), "S2", "S3")
    s.elect("S2", "S3").ask("S2", "S3")
    s.moment(
        PanelCaption(
            "S2 takes over, and gets a lease.",
            "S3 promises, but lacks Ben’s entry. So S2 cannot commit its no-op, or apply the sale.",
            fact=_has_promised(s, "S3") and not s.owner_on("S2"),
            notes={"S2": "has a lease", "S3": "promises"},
            arrow=("S3", "S2"),
        )
    )
    s.cluster.ask("Mia", SEAT, "S2", how="lease")
    judge_her_answer(
        s,
        whole="S2 lets her wait until its no-op is committed.",
        struck="S2 really leads, but its table lacks Ben’s sale.",
        cause={"S2": "no commit yet"},
    )


def _count_from_a_slow_reply(s: ClauseScript) -> None:
    show_the_lease(s.begin(column=Column.OWNER)).attempt("heartbeat", "S1").deliver("S1", "S2").hold("S2", "S1")
    s.moment(
        PanelCaption(
            "S2 answers a heartbeat.",
            "Its promise begins now, but its reply is very slow.",
            fact=_has_promised(s, "S2"),
            notes={"S1": "awaits S2’s reply"},
        )
    )
    _s3_sells_after_the_promises(s)
    s.heal().deliver_late().cluster.ask("Mia", SEAT, "S1", how="lease")
    judge_her_answer(
        s,
        whole="The slow reply arrives, but its heartbeat left too long ago. S1 has no lease.",
        struck="The slow reply arrives, and S1 starts a new lease. Then she asks S1.",
        cause={"S1": "counts from reply"},
    )


def _use_a_long_lease(s: ClauseScript, struck_reason: str = "She asks S1, whose lease lasts 300 ms.") -> None:
    _s1_has_a_lease(s)
    _s3_sells_after_the_promises(s)
    _mia_asks(s, whole="S1’s lease has ended after 135 ms, and its heartbeats get no reply.", struck=struck_reason)


def _use_a_slow_clock(s: ClauseScript) -> None:
    s.cluster = Cluster.at(s.cluster.world, timing=s.line(Timing=Timing))
    _use_a_long_lease(s, "She asks S1. By its clock, only 80 of the lease’s 135 ms have passed.")


def _only_s2_promises(s: ClauseScript) -> None:
    _let_the_promises_end(s.begin(column=Column.OWNER).tear("S3"), "S3")
    _let_the_promises_end(s.attempt("timeout", "S3"))  # so that its next timeout can come at once
    show_the_lease(s).heartbeat("S1")
    s.moment(
        PanelCaption(
            "S1’s lease rests on S2.",
            "S2 promises to vote for nobody for 150 ms. S3 is cut off, and has timed out.",
            fact=_has_promised(s, "S2") and not _has_promised(s, "S3"),
        )
    )
    s.cluster.stall(_DURING_THE_PROMISE_MS)


def _s3_asks_early(s: ClauseScript, event: str, struck_reason: str) -> None:
    s.elect("S3", "S2", tries=1).sell("Ben", "S3")
    s.moment(
        PanelCaption(
            f"S2 {event}, and ignores S3.",
            "A lease may still rest on it, so it waits. S3 cannot sell to Ben yet.",
            fact=not s.has_ticket("Ben"),
            notes={"S3": "ignored by S2"},
        ),
        PanelCaption(f"S2 {event}, and elects S3.", struck_reason, fact=s.has_ticket("Ben")),
    )
    _mia_asks(
        s,
        whole="S1 answers from memory, and is right: nobody has a ticket.",
        struck="She asks S1, whose lease has not ended yet.",
    )


def _restart_and_vote(s: ClauseScript) -> None:
    _only_s2_promises(s)
    _s3_asks_early(s.tear("S1").restart("S2"), "restarts", "Its promise was only in memory. S3 sells to Ben at once.")


def _hear_of_a_term_and_vote(s: ClauseScript) -> None:
    s.attempt("timeout", "S2").hold("S2", "S3").lose_all().elect("S1", "S3").heartbeat("S1")  # S2 has lost term 1
    _only_s2_promises(s)
    s.tear("S1").deliver_late().deliver("S3", "S2")
    _s3_asks_early(
        s, "hears of term 2", "A late reply from S3 says “term 2”. S2 drops its promise, and S3 wins term 3 and sells."
    )


def _hand_over(s: ClauseScript) -> None:
    _s1_has_a_lease(s)
    s.cluster.stall(_DURING_THE_PROMISE_MS)
    s.attempt("transfer_leadership", "S3").deliver("S1", "S3").talk("S2", "S3").tear("S1").sell("Ben", "S3")
    s.moment(
        PanelCaption(
            "S1 hands over, and S3 sells to Ben.",
            "TimeoutNow has lifted S2’s promise. S1 is cut off before it hears of the result.",
            fact=s.has_ticket("Ben") and s.leads("S1"),
            notes={"S1": "hands over"},
            arrow=("S1", "S3"),
        )
    )
    _mia_asks(
        s, whole="S1 gave up its lease when it sent TimeoutNow.", struck="She asks S1, whose lease has not ended yet."
    )


CLAUSES = (
    _lease_clause(
        **clause_text("Lease reads: answering from memory"),
        script=_wait_for_a_round,
        harm=OwnHarm("Mia waits {} ms for her answer", "Mia has her answer at once"),
        condition="Without a lease",
        reason="Reads stay correct. A lease only saves their round of heartbeats.",
    ),
    _lease_clause(
        **clause_text("Lease reads: an entry of its own term"),
        script=_ask_a_new_leader,
        condition="If a new leader does not wait",
        reason="Promises keep rivals out from now on. They say nothing about earlier sales.",
    ),
    _lease_clause(
        **clause_text("Lease reads: counting from the sending"),
        script=_count_from_a_slow_reply,
        condition="If it counts from the reply",
        reason="A promise can end before a slow reply arrives. But it cannot begin before the heartbeat is sent.",
    ),
    _lease_clause(
        **clause_text("Lease reads: ending in time"),
        script=_use_a_long_lease,
        condition="If the lease lasts longer",
        reason="Once the promises have ended, a rival can win and sell.",
    ),
    _lease_clause(
        **clause_text("Lease reads: surviving a restart"),
        script=_restart_and_vote,
        condition="If a restart ends a promise",
        reason="A restarted server cannot know what it has just promised, so it must not vote for 150 ms.",
    ),
    _lease_clause(
        **clause_text("Lease reads: surviving a new term"),
        start=new_shop,
        script=_hear_of_a_term_and_vote,
        condition="If a new term ends a promise",
        reason="The follower no longer follows the old leader, but that leader does not know it.",
    ),
    _lease_clause(
        **clause_text("Lease reads: ending at a transfer"),
        script=_hand_over,
        condition="If a transfer keeps the lease",
        reason="After TimeoutNow, the successor can win at once, in spite of all promises.",
    ),
    _lease_clause(
        **clause_text("Lease reads: equal clock speeds"),
        script=_use_a_slow_clock,
        condition="If the leader’s clock is slow",
        reason="Each server measures time on its own clock, so the lease outlasts the promises.",
    ),
)
