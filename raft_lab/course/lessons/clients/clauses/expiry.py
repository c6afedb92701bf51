"""The clauses of "Sessions expire". A session lasts 60 idle seconds, which the scripts skip without heartbeats."""

from raft_lab.course.clauses.clause import SOLD_TWICE, Clause, clause_text
from raft_lab.course.clauses.script import ClauseScript, PanelCaption
from raft_lab.course.lessons.clients.clauses.ordering import (
    EXTRA_SEAT,
    dan_orders,
    his_seats,
    lose_his_reply,
    open_his_session,
    s3_takes_over,
)
from raft_lab.raft.clients import EXPIRED


def _apply_two_seconds_later(s: ClauseScript) -> None:
    open_his_session(s).cluster.stall(seconds=59)
    dan_orders(s.tear("S3"), "S1")
    s.moment(
        PanelCaption(
            "After 59 idle seconds, Dan buys.",
            "His session lasts 60 s, so S1 and S2 execute his order. S3 is cut off.",
            fact=s.only_buyer_is("Dan"),
            notes={"S1": "at 59 s"},
        )
    )
    s.cluster.stall(seconds=2)
    s.heal().heartbeat("S1")
    s.moment(
        PanelCaption(
            "S3 applies the order at 61 s.",
            "The entry says “59 s”, so S3 executes it, too.",
            fact=his_seats(s, "S3") == 1,
            notes={"S3": "log: 59 s"},
            arrow=("S1", "S3"),
        ),
        PanelCaption(
            "S3 applies the order at 61 s.",
            "By its own clock, the session is over. So it refuses what the others have executed.",
            fact=s.orders_in("S3") == ["Dan"] and not his_seats(s, "S3"),
            notes={"S3": "own clock: 61 s"},
            arrow=("S1", "S3"),
        ),
    )
    s3_takes_over(s)


def _retry_after_a_minute(s: ClauseScript) -> None:
    lose_his_reply(s)
    s.cluster.stall(seconds=61)
    s.sell("Mia", "S2").heartbeat("S2")
    s.moment(
        PanelCaption(
            "A minute later, his session ends.",
            "Mia’s order carries the leader’s time. When they apply it, the servers delete Dan’s row.",
            fact="Dan" not in s.cluster["S2"].machine.sessions,
            notes={"S2": "at 61 s"},
        )
    )
    dan_orders(s, "S2").judge(is_harmed=his_seats(s, "S2") == 2)
    s.moment(
        PanelCaption(
            "His retry gets an error.", "Dan must look up whether he has a seat.", fact=s.answer_to("Dan") == EXPIRED
        ),
        PanelCaption(
            "His retry buys another seat.", "It opens a new session, in which number 1 looks new.", fact=s.is_harmed
        ),
    )


CLAUSES = (
    Clause(
        **clause_text("Sessions expire: by the log alone"),
        script=_apply_two_seconds_later,
        harm=SOLD_TWICE,
        condition="If each server uses its own clock",
        reason="Servers apply an entry at different times, so they would treat the same entry differently.",
    ),
    Clause(
        **clause_text("Sessions expire: unknown sessions"),
        script=_retry_after_a_minute,
        harm=EXTRA_SEAT,
        condition="If an order can open a session",
        reason="Without the row, a server cannot tell a retry from a new order.",
    ),
)
