"""The clauses of "Exiting"."""

from functools import partial

from raft_lab.course.clauses.script import SEAT, PanelCaption
from raft_lab.course.lessons.kubernetes.clauses.overlap import WithDeadline, outstay_the_gap
from raft_lab.course.lessons.kubernetes.clauses.pod_script import PodScript, pod_clause, pods_with
from raft_lab.sim.switches.clause_text import Line


def _lead_again(s: PodScript) -> None:
    s.close_up, s.shows_handovers = "pod-a", False
    s.three_pods(restart_after=None).electors.cut("pod-a")
    s.await_work("pod-b").sell("Ben", "pod-b").run_to(19)
    s.moment(
        PanelCaption(
            "pod-b takes over, and sells to Ben.",
            "pod-a was cut off, and has given up. Its next seat was 14.",
            fact=s.has_ticket("Ben") and not s.works("pod-a"),
        )
    )
    s.electors.crash("pod-b")
    s.electors.crash("pod-c")
    s.electors.mend("pod-a")
    s.electors.restart("pod-a")
    s.await_work("pod-a").electors.run(3)
    seat = s.next_seats["pod-a"] = s.line(printer=s.printer, remembered_seat=s.next_seats["pod-a"])
    s.moment(
        PanelCaption(
            "Later, pod-a leads again.",
            "The others have crashed. It remembers nothing, so it asks the printer.",
            fact=seat == SEAT + 1,
            notes={"pod-a": f"asks, and hears {seat}"},
        ),
        PanelCaption(
            "Later, pod-a leads again.",
            "The others have crashed. It goes on counting where it had stopped.",
            fact=seat == SEAT,
            notes={"pod-a": f"remembers seat {seat}"},
        ),
    )
    s.sell("Cleo", "pod-a").count_tickets(
        whole=("pod-a sells seat 15 to Cleo.", "It knows of pod-b’s sale."),
        struck=("pod-a sells Ben’s seat to Cleo.", "No two pods have worked at once, but pod-a’s memory is stale."),
    )


CLAUSES = (
    pod_clause(
        name="ending the process",
        words="exits",
        struck=Line(pods_with(), pods_with(time_to_stop=20), "Without this clause:", starts_the_pods=True),
        director=WithDeadline,
        script=partial(
            outstay_the_gap,
            struck_note="it does not exit",
            struck_reason="Its elector gave up at 12 s. But the thread that prints takes 20 s more to stop.",
        ),
        condition="If the program runs on",
        reason="client-go can only ask your work to stop. Ending the process stops every thread.",
    ),
    pod_clause(
        name="an empty memory",
        words="with an empty memory",
        struck=Line("printer.next_seat()", "remembered_seat"),
        script=_lead_again,
        condition="If a pod keeps its memory",
        reason="What it remembers goes stale as soon as another pod leads.",
    ),
)
