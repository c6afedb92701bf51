"""The clauses of "Install a snapshot".

"It deletes its whole log" has a switch, but no strip, because we know no run in which a customer needs it. The entries
that would stay break Log Matching, but the leader's next entry overwrites them.
"""

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import ClauseScript, Column, Count, PanelCaption


def _s3_misses_an_order(s: ClauseScript) -> None:
    s.begin().tear("S3").sell("Mia", "S1").attempt("compact", "S1").crash("S2").arrive("Ben")
    s.moment(
        PanelCaption(
            "S3 needs an entry that S1 has deleted.",
            "It has missed Mia’s order. S2 has crashed, so S1 needs S3 for a majority.",
            fact=s.copies_of("Mia") == ["S2"],
        )
    )


def _snapshot_end(s: ClauseScript, server: str) -> int:
    return s.cluster[server].log.snapshot.last_included_index


def _send_only_entries(s: ClauseScript) -> None:
    _s3_misses_an_order(s)
    s.heartbeat("S1")
    s.moment(
        PanelCaption(
            "S1 sends its snapshot.",
            "S3 loads it, and has caught up.",
            fact=_snapshot_end(s, "S3") == 2,
            arrow=("S1", "S3"),
        ),
        PanelCaption(
            "S1 cannot go back far enough.",
            "Its messages begin after Mia’s order, so they fail S3’s check.",
            fact=s.cluster["S3"].log.last_index == 1,
            notes={"S3": "refuses"},
            arrow=("S1", "S3"),
        ),
    )
    moments.ben_waits_in_vain(
        s, whole="S1 and S3 are a majority.", struck="S3 never catches up, so his order gets no second copy."
    )


def _overtake_a_snapshot(s: ClauseScript) -> None:
    """Let S2 confirm Ben's order, while a snapshot that ends before it is still on its way."""
    s.take_orders("S1", "Mia").deliver("S1", "S3").take_orders("S1", "Ben").hold("S1", "S2").deliver("S3", "S1")
    s.attempt("compact", "S1").attempt("heartbeat", "S1").hold("S1", "S2").tear("S3").deliver_late().deliver("S2", "S1")


def _go_back_in_time(s: ClauseScript) -> None:
    _overtake_a_snapshot(s.begin(column=Column.OWNER))
    s.heartbeat("S1").attempt("compact", "S2")
    s.moment(
        PanelCaption(
            "S2’s own snapshot has Ben’s seat.",
            "An older snapshot from S1, which ends before his order, is still on its way.",
            fact=s.has_ticket("Ben") and _snapshot_end(s, "S2") == 3,
        )
    )
    s.deliver_late()
    s.moment(
        PanelCaption(
            "The old snapshot changes nothing.",
            "It ends before S2’s commit index, so it has no news.",
            fact=s.owner_on("S2") == "Ben",
            arrow=("S1", "S2"),
        ),
        PanelCaption(
            "The old snapshot replaces it.",
            "That takes Ben’s seat out of S2’s table, and S2 has no entry to replay.",
            fact=not s.owner_on("S2") and not s.orders_in("S2"),
            arrow=("S1", "S2"),
        ),
    )
    moments.s3_asks_s2(s, struck="S1 crashes. S2 knows nothing of Ben’s order, so it elects S3.")


def _store_without_loading(s: ClauseScript) -> None:
    moments.ben_buys_without_s3(s.begin(column=Column.OWNER))
    s.attempt("compact", "S1").heal().heartbeat("S1")
    s.moment(
        PanelCaption(
            "S3 gets S1’s snapshot.",
            "It loads the table, which has Ben’s seat.",
            fact=s.owner_on("S3") == "Ben",
            arrow=("S1", "S3"),
        ),
        PanelCaption(
            "S3 gets S1’s snapshot.",
            "It stores it, but keeps its own table. It will never get Ben’s order to apply.",
            fact=_snapshot_end(s, "S3") == 2 and not s.owner_on("S3"),
            arrow=("S1", "S3"),
        ),
    )
    s.crash("S1").elect("S3", "S2")
    moments.cleo_orders(
        s,
        "S3",
        whole="S1 crashes, and S3 takes over. In its table, the seat is sold.",
        struck="S1 crashes, and S3 takes over. In its table, the seat was free.",
    )


def _delete_a_counted_copy(s: ClauseScript) -> None:
    _overtake_a_snapshot(s.begin())
    s.moment(
        PanelCaption(
            "S2 confirms Ben’s order, at last.",
            "It replied late, so S1 has also sent it a snapshot. That ends before Ben’s order.",
            fact=s.has_ticket("Ben") and s.orders_in("S2") == ["Mia", "Ben"],
            count=Count("Ben"),
        )
    )
    s.deliver_late()
    s.moment(
        PanelCaption(
            "The snapshot replaces Mia’s order.",
            "S2 has that entry, with the same term. So it keeps Ben’s.",
            fact=s.orders_in("S2") == ["Ben"],
            count=Count("Ben"),
            arrow=("S1", "S2"),
        ),
        PanelCaption(
            "The snapshot replaces S2’s whole log.",
            "Ben’s order is gone, although S1 has counted that copy for his ticket.",
            fact=not s.orders_in("S2"),
            count=Count("Ben"),
            arrow=("S1", "S2"),
        ),
    )
    moments.s3_asks_s2(s, struck="S1 crashes. S2 no longer has Ben’s order, so it elects S3.")


def _lose_the_only_reply(s: ClauseScript) -> None:
    _s3_misses_an_order(s)
    s.attempt("heartbeat", "S1").deliver("S1", "S3").lose_all()
    s.moment(
        PanelCaption(
            "S3 installs S1’s snapshot.",
            "Its reply is lost, so S1 will send the snapshot again.",
            fact=_snapshot_end(s, "S3") == 2,
            notes={"S3": "reply lost"},
            arrow=("S1", "S3"),
        )
    )
    moments.ben_waits_in_vain(
        s,
        whole="S3 replies again, so S1 goes on with Ben’s order.",
        struck="S3 stays silent. S1 sends the snapshot forever, and never Ben’s order.",
    )


CLAUSES = (
    Clause(
        **clause_text("Install a snapshot: sending it"),
        script=_send_only_entries,
        harm=UsualHarm.CLOSED,
        condition="If the leader sends only entries",
        reason="A follower accepts an entry only if it has the one before, and the leader has deleted that.",
    ),
    Clause(
        **clause_text("Install a snapshot: old snapshots"),
        script=_go_back_in_time,
        harm=UsualHarm.SOLD_TWICE,
        condition="If an old snapshot is installed",
        reason="A snapshot can arrive late, or twice. Loading it then takes later sales out of the table.",
    ),
    Clause(
        **clause_text("Install a snapshot: loading it"),
        script=_store_without_loading,
        harm=UsualHarm.SOLD_TWICE,
        condition="If the follower keeps its table",
        reason="The snapshot’s table is all that it will ever get of the deleted orders.",
    ),
    Clause(
        **clause_text("Install a snapshot: keeping later entries"),
        script=_delete_a_counted_copy,
        harm=UsualHarm.SOLD_TWICE,
        condition="If the later entries go",
        reason="By Log Matching, the snapshot is the result of S2’s own entries, and says nothing against later ones.",
    ),
    Clause(
        **clause_text("Install a snapshot: always replying"),
        script=_lose_the_only_reply,
        harm=UsualHarm.CLOSED,
        condition="If a repeat gets no reply",
        reason="The first reply may have been lost, and only a reply tells the leader to go on.",
    ),
)
