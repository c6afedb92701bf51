"""The clauses of "Taking over". Their lines show only a piece of the answer to the task below the card."""

from raft_lab.course.clauses.clause import OwnHarm
from raft_lab.course.clauses.script import PanelCaption
from raft_lab.course.lessons.kubernetes.clauses.pod_script import PodScript, pod_clause
from raft_lab.kube.election.elector import SECOND, elector_with
from raft_lab.kube.records import LeaderElectionRecord
from raft_lab.sim.switches.clause_text import Line

_HOUR_S = 3600


def _start(s: PodScript) -> None:
    def may_take_over(record: LeaderElectionRecord, observed_at: int, now: int) -> bool:
        since_us: int = s.line(record=record, observed_at=observed_at, now=now)
        return not record.holder_identity or now - since_us > record.lease_duration_seconds * SECOND

    s.three_pods(elector=elector_with(may_take_over), restart_after=None)


def _set_a_clock_ahead(s: PodScript) -> None:
    s.close_up = "pod-b"
    _start(s)
    s.electors.set_clock("pod-b", step=_HOUR_S)
    ahead = {"pod-b": "clock: 1 h ahead"}
    s.moment(
        PanelCaption(
            "pod-a leads, and is healthy.",
            "It renews every 2 s. But pod-b’s clock is an hour ahead.",
            fact=s.works("pod-a"),
            notes=ahead,
        )
    )
    s.run_to(3).ask_the_printer("pod-b")
    s.moment(
        PanelCaption(
            "pod-b stays on standby.",
            "It has just seen the record change, so its stopwatch starts again.",
            fact=s.holder == "pod-a",
            notes=ahead,
        ),
        PanelCaption(
            "pod-b takes the Lease.",
            "To its clock, the latest renewal looks an hour old.",
            fact=s.holder == "pod-b",
            notes={"pod-b": "Lease looks 1 h old"},
        ),
    )
    s.sell("Ben", "pod-a").sell("Cleo", "pod-b").run_to(7)
    s.count_tickets(
        whole=("Only pod-a sells.", "The time of day has played no part."),
        struck=("Both pods sell seat 14.", "pod-a still believes that it leads, and works on."),
    )


def _wait_for_a_dead_leader(s: PodScript) -> None:
    _start(s)
    s.arrive("Ben").electors.crash("pod-a")
    s.moment(
        PanelCaption("pod-a crashes.", "Nobody reports that, so its name stays in the Lease.", fact=s.holder == "pod-a")
    )
    s.run_to(16)
    s.moment(
        PanelCaption("pod-b takes the Lease.", "It has seen no change for 15 s.", fact=s.holder == "pod-b"),
        PanelCaption(
            "The others stay on standby.",
            "They never count how long it has been silent.",
            fact=s.holder == "pod-a",
            notes={"Lease": "never too old"},
        ),
    )
    s.await_work("pod-b", at_most_s=14).sell("Ben", "pod-b").run_to(31).judge(is_harmed=not s.has_ticket("Ben"))
    s.moment(
        PanelCaption("Ben gets his ticket.", "The sale goes on.", fact=s.has_ticket("Ben")),
        PanelCaption(
            "Ben finds nobody who sells.", "The Lease still names the dead pod-a.", fact=not s.electors.workers
        ),
    )


CLAUSES = (
    pod_clause(
        name="its own clock",
        words="with its own clock",
        struck=Line("observed_at", "record.renew_time_us", "In the body of your may_take_over:"),
        script=_set_a_clock_ahead,
        condition="If a pod compares two clocks",
        reason="renewTime comes from the leader’s clock. A pod whose clock is ahead unseats a healthy leader.",
    ),
    pod_clause(
        name="after a silence",
        words="not seen change for LeaseDuration",
        struck=Line("observed_at", "now", "In the body of your may_take_over:"),
        script=_wait_for_a_dead_leader,
        harm=OwnHarm("the shop stays closed", "another pod takes over", is_a_wait=True),
        condition="If a silent leader is never replaced",
        reason="A Lease is plain data, which never runs out by itself.",
    ),
)
