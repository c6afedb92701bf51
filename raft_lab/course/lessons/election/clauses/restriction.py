"""The clauses of "The election restriction"."""

from functools import partial

from raft_lab.course.clauses import moments
from raft_lab.course.clauses.clause import Clause, UsualHarm, clause_text
from raft_lab.course.clauses.script import ClauseScript, PanelCaption


def _elect_s3(s: ClauseScript, struck_reason: str, struck_note: str) -> None:
    moments.ben_buys_without_s3(s.begin())
    s.crash("S1").elect("S3", "S2", tries=1)
    s.moment(
        PanelCaption(
            "S1 crashes, and S2 refuses S3.",
            "Both logs end in term 1, and S2’s is longer.",
            fact=s.vote_of("S2") is None,
            notes={"S2": "no"},
            arrow=("S2", "S3"),
        ),
        PanelCaption(
            "S1 crashes, and S2 elects S3.",
            struck_reason,
            fact=s.leads("S3"),
            notes={"S2": struck_note},
            arrow=("S2", "S3"),
        ),
    )
    moments.cleo_orders(
        s,
        "S3",
        whole="S3 does not lead, so it takes no order from Cleo.",
        struck="It has never seen Ben’s order, and overwrites S2’s copy.",
    )


def _elect_the_longest_log(s: ClauseScript) -> None:
    moments.s3_replaces_s1(s.begin(), "Mia", "Dan", "Eva")
    s.crash("S3").heartbeat("S1").elect("S1", "S2", tries=1)
    s.moment(
        PanelCaption(
            "S3 crashes, and S2 refuses S1.",
            "S1’s log is longer, but S2’s ends in a higher term.",
            fact=s.vote_of("S2") is None,
            notes={"S2": "no"},
            arrow=("S2", "S1"),
        ),
        PanelCaption(
            "S3 crashes, and S2 elects S1.",
            "S2 compares only the lengths, and S1’s log is longer.",
            fact=s.leads("S1"),
            notes={"S2": "yes"},
            arrow=("S2", "S1"),
        ),
    )
    moments.cleo_orders(
        s,
        "S1",
        whole="S1 does not lead, so it takes no order from Cleo.",
        struck="It has never seen Ben’s order, and overwrites S2’s copy.",
    )


def _refuse_an_equal_log(s: ClauseScript) -> None:
    moments.the_leader_crashes(s)
    s.elect("S2", "S3", tries=1)
    s.moment(
        PanelCaption("S3 elects S2.", "An equal log is good enough.", fact=s.leads("S2"), arrow=("S3", "S2")),
        PanelCaption(
            "S3 refuses S2.",
            "S2’s log is no better than its own.",
            fact=s.vote_of("S3") is None,
            notes={"S3": "no"},
            arrow=("S3", "S2"),
        ),
    )
    moments.ben_waits_in_vain(s, whole="S2 has replaced S1.", struck="Each server refuses the other, in every term.")


CLAUSES = (
    Clause(
        **clause_text("The election restriction: comparing logs"),
        script=partial(_elect_s3, struck_reason="S2 does not look at the candidate’s log.", struck_note="any log"),
        harm=UsualHarm.SOLD_TWICE,
        condition="If any log can win",
        reason="Followers copy their leader’s log, so a leader without Ben’s order erases it everywhere.",
    ),
    Clause(
        **clause_text("The election restriction: equal logs"),
        script=_refuse_an_equal_log,
        harm=UsualHarm.CLOSED,
        condition="If an equal log is not enough",
        reason="Healthy servers have equal logs, so none of them could win.",
    ),
    Clause(
        **clause_text("The election restriction: uncommitted entries"),
        script=partial(
            _elect_s3,
            struck_reason="S2 leaves Ben’s order out of the comparison, because it has not heard of the commit.",
            struck_note="skips Ben",
        ),
        harm=UsualHarm.SOLD_TWICE,
        condition="If only known commits count",
        reason="A leader can send a ticket, and crash before it tells any follower.",
    ),
    Clause(
        **clause_text("The election restriction: the higher term"),
        script=_elect_the_longest_log,
        harm=UsualHarm.SOLD_TWICE,
        condition="If only the length counts",
        reason="A leader that is cut off can pile up any number of entries, and commits none of them.",
    ),
    Clause(
        **clause_text("The election restriction: the longer log"),
        script=partial(
            _elect_s3,
            struck_reason="Both logs ended in term 1, and S3’s was shorter. The winner adds its no-op.",
            struck_note="ignores length",
        ),
        harm=UsualHarm.SOLD_TWICE,
        condition="If only the term counts",
        reason="Both logs come from the same leader, so the shorter one lacks an entry that may be committed.",
    ),
)
