"""The clauses of "Commit with the leader"."""

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import SEAT, ClauseScript, Column, PanelCaption
from raft_lab.course.lessons.replication.clauses.short_messages import SHORT_MESSAGES
from raft_lab.sim.shop.orders import FREE, SOLD


def _apply_the_old_orders(s: ClauseScript) -> None:
    # There is no `begin`, which would hide entry 1.
    moments.s3_replaces_s1(s, "Mia", "Dan")
    s.crash("S3").elect("S2", "S1").ask("S2", "S1").deliver("S2", "S1")
    has_old_orders = s.orders_in("S1") == ["Mia", "Dan"]
    s.moment(
        PanelCaption(
            "S1 commits neither old order.",
            "The new leader S2 says “commit up to 3”. But its message reaches only to entry 1.",
            fact=has_old_orders and s.cluster["S1"].last_applied == 1,
            arrow=("S2", "S1"),
        ),
        PanelCaption(
            "S1 applies Mia’s and Dan’s orders.",
            "The new leader S2 says “commit up to 3”. It means Ben’s order, but has not sent it yet.",
            fact=has_old_orders and s.cluster["S1"].last_applied == 3,
            arrow=("S2", "S1"),
        ),
    )
    s.heartbeat("S2").elect("S1", "S2")
    moments.cleo_orders(
        s,
        "S1",
        whole="S1’s log is repaired, and it wins term 4. It has applied Ben’s order.",
        struck="S1 gets Ben’s order, but has applied Dan’s in its place. Later, it wins term 4.",
    )


def _ask_a_follower(s: ClauseScript) -> None:
    s.begin(column=Column.OWNER).take_orders("S1", "Ben").talk("S1", "S2", "S3")
    s.moment(
        PanelCaption(
            "Ben buys seat 14.",
            "All three store his order. Only S1 gets the replies, so only S1 knows of the commit.",
            fact=s.has_ticket("Ben") and len(s.copies_of("Ben")) == 3 and not s.owner_on("S2"),
        )
    )
    s.heartbeat("S1")
    s.moment(
        PanelCaption(
            "The followers apply the order.",
            "The next heartbeat carries S1’s commit index.",
            fact=s.owner_on("S2") == s.owner_on("S3") == "Ben",
            arrow=("S1", "S2"),
        ),
        PanelCaption(
            "The followers apply nothing.",
            "They ignore the commit index in S1’s heartbeats.",
            fact=s.owner_on("S2") == s.owner_on("S3") == "",
            arrow=("S1", "S2"),
        ),
    )
    s.attempt("run", 1000 * s.patience_s).cluster.ask("Cleo", SEAT, "S2", how="local")
    headline = f"After {s.patience_s} s, Cleo looks at S2’s table."
    s.moment(
        PanelCaption(headline, "S2 has applied Ben’s order.", fact=s.answer_to("Cleo") == SOLD),
        PanelCaption(
            headline,
            "It has not changed, although S2 has had Ben’s order all the time.",
            fact=s.answer_to("Cleo") == FREE,
        ),
    )


CLAUSES = (
    Clause(
        **clause_text("Commit with the leader: not beyond the message"),
        script=_apply_the_old_orders,
        harm=UsualHarm.SOLD_TWICE,
        condition="If a follower commits further",
        reason="The commit index is about the leader’s entries. Beyond the message, the follower may have others.",
        setting=SHORT_MESSAGES,
    ),
    Clause(
        **clause_text("Commit with the leader: raising its commit index"),
        script=_ask_a_follower,
        harm=UsualHarm.OLD_ANSWER,
        condition="If followers never commit",
        reason="No sale is lost. But a follower’s table stays behind until it becomes leader itself.",
    ),
)
