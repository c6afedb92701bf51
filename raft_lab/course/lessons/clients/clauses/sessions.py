"""The clauses of "Sessions"."""

from raft_lab.course.clauses.clause import SOLD_TWICE, Clause, OwnHarm, clause_text
from raft_lab.course.clauses.script import ClauseScript, PanelCaption
from raft_lab.course.lessons.clients.clauses.ordering import (
    EXTRA_SEAT,
    dan_orders,
    his_seats,
    lose_his_reply,
    open_his_session,
    s3_takes_over,
)
from raft_lab.raft.clients import ANSWERED


def _retry(s: ClauseScript) -> None:
    lose_his_reply(s)
    s.cluster.order("Dan", "any", "S2", client="Dan", seq=1)
    s.moment(
        PanelCaption(
            "His app tries again at S2.",
            "The retry keeps its number, and enters the log.",
            fact=s.orders_in("S2") == ["Dan", "Dan"],
        )
    )
    s.heartbeat("S2").heartbeat("S2")


def _repeats_the_reply(s: ClauseScript, server: str) -> PanelCaption:
    return PanelCaption(
        f"{server} repeats the stored reply.",
        "It has already executed number 1, so the retry sells nothing.",
        fact=s.only_buyer_is("Dan") and his_seats(s, server) == 1,
    )


def _execute_the_retry(s: ClauseScript) -> None:
    _retry(s)
    s.judge(is_harmed=his_seats(s, "S2") == 2)
    s.moment(
        _repeats_the_reply(s, "S2"),
        PanelCaption(
            "The retry buys another seat.",
            "Dan gets a ticket for seat 15, and has paid for seat 14, too.",
            fact=s.is_harmed,
        ),
    )


def _retry_at_another_leader(s: ClauseScript) -> None:
    lose_his_reply(s)
    s.restart("S2").elect("S3", "S2").heartbeat("S3").heartbeat("S3")
    number = s.cluster["S3"].machine.sessions["Dan"].seq
    s.moment(
        PanelCaption(
            "S2 restarts, and S3 takes over.",
            "S3 has built Dan’s row by itself, as it applied the log.",
            fact=number == 1,
        ),
        PanelCaption(
            "S2 restarts, and S3 takes over.",
            "Dan’s number was only in the memory of the leader S2.",
            fact=number == 0,
            notes={"S2": "restarted"},
        ),
    )
    dan_orders(s, "S3").judge(is_harmed=his_seats(s, "S3") == 2)
    s.moment(
        _repeats_the_reply(s, "S3"),
        PanelCaption("The retry buys another seat.", "To S3, number 1 looks new.", fact=s.is_harmed),
    )


def _say_only_done(s: ClauseScript) -> None:
    _retry(s)
    s.judge(is_harmed=his_seats(s, "S2") == 1 and not s.has_ticket("Dan"))
    s.moment(
        _repeats_the_reply(s, "S2"),
        PanelCaption(
            "S2 has no ticket to send.",
            "It knows that number 1 is done, but not what the reply was.",
            fact=s.answer_to("Dan") == ANSWERED,
        ),
    )


def _deliver_a_slow_copy(s: ClauseScript) -> None:
    dan_orders(open_his_session(s), "S1")
    s.moment(
        PanelCaption(
            "Dan buys a seat, with number 1.",
            "His app has sent that order twice, and one copy is still on its way.",
            fact=his_seats(s, "S1") == 1,
        )
    )
    dan_orders(s, "S1", number=2)
    s.moment(
        PanelCaption(
            "He buys a second one, with number 2.", "His row now has only that number.", fact=his_seats(s, "S1") == 2
        )
    )
    dan_orders(s, "S1").judge(is_harmed=his_seats(s, "S1") == 3)
    s.moment(
        PanelCaption(
            "The slow copy sells nothing.", "Its number is older than the one in his row.", fact=his_seats(s, "S1") == 2
        ),
        PanelCaption(
            "The slow copy buys a third seat.",
            "Its number differs from the one in his row, so it looks new.",
            fact=s.is_harmed,
        ),
    )


def _restart_without_sessions(s: ClauseScript) -> None:
    open_his_session(s).attempt("compact", "S3").restart("S3")
    knows_him = "Dan" in s.cluster["S3"].machine.sessions
    s.moment(
        PanelCaption(
            "S3 restarts from a snapshot.",
            "Dan has opened a session, and the snapshot has his row.",
            fact=knows_him,
            notes={"S3": "from snapshot"},
        ),
        PanelCaption(
            "S3 restarts from a snapshot.",
            "Dan has opened a session, but the snapshot lacks his row.",
            fact=not knows_him,
            notes={"S3": "from snapshot"},
        ),
    )
    dan_orders(s, "S1")
    s.moment(
        PanelCaption("Dan buys seat 14.", "All three servers execute his order.", fact=his_seats(s, "S3") == 1),
        PanelCaption(
            "Dan buys seat 14.",
            "An order needs an open session, so S3 skips what the others execute.",
            fact=s.has_ticket("Dan") and not his_seats(s, "S3"),
        ),
    )
    s3_takes_over(s)


CLAUSES = (
    Clause(
        **clause_text("Sessions: no second execution"),
        script=_execute_the_retry,
        harm=EXTRA_SEAT,
        condition="If a retry is executed",
        reason="To Raft, a retry is just another command. Only its number shows that it is no new order.",
    ),
    Clause(
        **clause_text("Sessions: on every server"),
        script=_retry_at_another_leader,
        harm=EXTRA_SEAT,
        condition="If only the leader has the table",
        reason="A retry often goes to a later leader, so every server needs the row.",
    ),
    Clause(
        **clause_text("Sessions: storing the reply"),
        script=_say_only_done,
        harm=OwnHarm("Dan pays, but gets no ticket", "Dan gets his ticket"),
        condition="If no reply is stored",
        reason="He retries because he never got the first reply. “Already done” does not say which seat is his.",
    ),
    Clause(
        **clause_text("Sessions: older numbers"),
        script=_deliver_a_slow_copy,
        harm=EXTRA_SEAT,
        condition="If older numbers are executed",
        reason="A slow copy of an order can arrive after the client’s next order.",
    ),
    Clause(
        **clause_text("Sessions: in snapshots"),
        script=_restart_without_sessions,
        harm=SOLD_TWICE,
        condition="If a snapshot lacks the sessions",
        reason="A server that loads it treats later orders differently from the others.",
    ),
)
