"""What the scripts share in which Mia asks about Ben's seat."""

from collections.abc import Mapping

from raft_lab.course.clauses.clause import OwnHarm
from raft_lab.course.clauses.script import ClauseScript, PanelCaption
from raft_lab.sim.shop.orders import FREE, SOLD

STALE_READ = OwnHarm("Mia hears that a sold seat is free", "Mia gets no stale answer")


def judge_her_answer(
    s: ClauseScript,
    *,
    whole: str,
    struck: str,
    cause: Mapping[str, str] | None = None,
    arrow: tuple[str, str] | None = None,
) -> None:
    """Note the last moment. Ben's order has gone as far as it can before Mia asked.

    Only the run without the clause shows the `cause`, as notes beside its servers. Both runs show the `arrow`.
    """
    answer = s.answer_to("Mia")
    s.judge(is_harmed=s.has_ticket("Ben") and answer == FREE)
    headline = f"Mia hears “{answer}”." if answer in (FREE, SOLD) else "Mia gets no answer yet."
    s.moment(
        PanelCaption(headline, whole, fact=not s.is_harmed, arrow=arrow),
        PanelCaption(headline, struck, fact=s.is_harmed, notes=cause or {}, arrow=arrow),
    )
