"""The script in which a leader that is cut off works for too long. Three rules each prevent one way to that."""

from raft_lab.course.clauses.panel_facts import Bar
from raft_lab.course.clauses.script import PanelCaption
from raft_lab.course.lessons.kubernetes.clauses.pod_bars import last_steps_of
from raft_lab.course.lessons.kubernetes.clauses.pod_script import PodScript

_CUT_OFF = {"Lease": "pod-a cut off"}


class WithDeadline(PodScript):
    """Also shows the timer of pod-a, which is cut off."""

    def bars_of(self, pod: str) -> list[Bar]:
        timer = last_steps_of(self.electors, pod) if pod == "pod-a" else ()
        return [*super().bars_of(pod), *timer]


def outstay_the_gap(
    s: PodScript,
    *,
    struck_reason: str,
    struck_note: str,
    whole_reason: str = "It has tried to renew from 2 s to 12 s, and has exited.",
) -> None:
    """Cut pod-a off, and let it sell once more if it still works when pod-b starts."""
    s.start_by_the_line().electors.cut("pod-a")
    s.moment(
        PanelCaption(
            "pod-a loses the API server.",
            "It last wrote the Lease at 0 s. It still reaches the printer, and its next seat is 14.",
            fact=s.works("pod-a"),
            notes=_CUT_OFF,
        )
    )
    s.run_to(14.5)
    s.moment(
        PanelCaption("pod-a has stopped.", whole_reason, fact=not s.electors.workers, notes=_CUT_OFF),
        PanelCaption("pod-a still works.", struck_reason, fact=s.works("pod-a"), notes={"Lease": struck_note}),
    )
    s.await_work("pod-b").sell("Ben", "pod-b").sell("Cleo", "pod-a").run_to(22)
    s.count_tickets(
        whole=("pod-b takes over, and works alone.", "It has seen no change for 15 s, and sells seat 14 to Ben."),
        struck=(
            "pod-b takes over, and both sell.",
            "After its 15 s, pod-b sells seat 14 to Ben. pod-a still works, and sells it to Cleo.",
        ),
    )
