"""What the scripts share in which Dan orders any free seat, within a session."""

from raft_lab.course.clauses.clause import OwnHarm
from raft_lab.course.clauses.script import ClauseScript, Column, PanelCaption
from raft_lab.sim.shop.orders import seats_owned

EXTRA_SEAT = OwnHarm("Dan pays for an extra seat", "Dan pays only for what he has ordered")


def open_his_session(s: ClauseScript) -> ClauseScript:
    """Open Dan's session, and let the strip begin after that entry."""
    s.cluster.propose("hello", "S1", client="Dan", seq=0)
    return s.heartbeat("S1").heartbeat("S1").begin(column=Column.DANS_SEATS)


def dan_orders(s: ClauseScript, server: str, number: int = 1) -> ClauseScript:
    """Let Dan order, and let every server that hears of it apply his order."""
    s.cluster.order("Dan", "any", server, client="Dan", seq=number)
    return s.heartbeat(server).heartbeat(server)


def his_seats(s: ClauseScript, server: str) -> int:
    """Return how many seats Dan has in a server's table."""
    return seats_owned(s.cluster[server].machine.data, "Dan")


def lose_his_reply(s: ClauseScript) -> None:
    """Note the moment at which Dan's order is committed, but his server has crashed before it could tell him."""
    open_his_session(s).cluster.order("Dan", "any", "S1", client="Dan", seq=1)
    s.deliver("S1", "S2").crash("S1").elect("S2", "S3").heartbeat("S2").heartbeat("S2")
    s.moment(
        PanelCaption(
            "Dan buys a seat, but gets no reply.",
            "S1 has crashed, and S2 has committed his order number 1.",
            fact=his_seats(s, "S2") == 1 and not s.has_ticket("Dan"),
        )
    )


def s3_takes_over(s: ClauseScript) -> None:
    """Note the last moment: Cleo orders Dan's seat from S3."""
    s.crash("S1").heartbeat("S2").elect("S3", "S2").sell("Cleo", "S3")
    s.judge(is_harmed=s.has_ticket("Dan") and s.has_ticket("Cleo"))
    s.moment(
        PanelCaption(
            "Dan keeps his seat.",
            "S1 crashes, and S3 takes over. Its table agrees with the others.",
            fact=s.only_buyer_is("Dan"),
        ),
        PanelCaption(
            "S3 sells Dan’s seat to Cleo.",
            "S1 crashes, and S3 takes over. In its table, the seat was free.",
            fact=s.is_harmed,
        ),
    )
