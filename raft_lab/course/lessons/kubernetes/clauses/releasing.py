"""The clauses of "Releasing". The last two are the traps of client-go's option ReleaseOnCancel.

client-go 0.38 has fixed the last one, so its run has pods with an older version.
"""

from functools import partial

from raft_lab.course.clauses.clause import OwnHarm
from raft_lab.course.clauses.script import PanelCaption
from raft_lab.course.lessons.kubernetes.clauses.overlap import WithDeadline, outstay_the_gap
from raft_lab.course.lessons.kubernetes.clauses.pod_script import PodScript, pod_clause, pods_with
from raft_lab.sim.switches.clause_text import Line

_RELEASES = pods_with(release_on_cancel=True)
_LONGEST_READ_INTERVAL_S = 4.4
_UNTIL_JUST_AFTER_THE_TAKEOVER_S = 14.9  # pod-a then wakes up between pod-b's takeover and pod-c's next read


def _stop_the_leader(s: PodScript) -> None:
    s.start_by_the_line().electors.stop("pod-a")
    s.run_to(1)


def _leave_the_name(s: PodScript) -> None:
    _stop_the_leader(s.arrive("Ben"))
    stopped_s = s.time_s
    s.moment(
        PanelCaption("Ada stops pod-a on purpose.", "It erases its name, and exits.", fact=not s.holder),
        PanelCaption(
            "Ada stops pod-a on purpose.",
            "It exits, and leaves its name in the Lease.",
            fact=s.holder == "pod-a",
            notes={"Lease": "not erased"},
        ),
    )
    s.run_to(3)
    s.moment(
        PanelCaption("pod-b takes over at its next read.", "There is no holder to wait for.", fact=s.works("pod-b")),
        PanelCaption(
            "The others wait.",
            "They cannot tell a pod that has exited from one that is cut off.",
            fact=not s.electors.workers,
        ),
    )
    s.await_work("pod-b").sell("Ben", "pod-b")
    waited_s = round(s.time_s - stopped_s)
    s.judge(is_harmed=waited_s > _LONGEST_READ_INTERVAL_S, measured=waited_s).run_to(19)
    s.moment(
        PanelCaption(
            f"Ben has his ticket after {waited_s} s.", "pod-b is the only pod that works.", fact=s.has_ticket("Ben")
        )
    )


def _release_beside_unfinished_work(s: PodScript) -> None:
    _stop_the_leader(s)
    s.moment(
        PanelCaption(
            "Ada stops pod-a on purpose.",
            "It first ends its work, which is quick here. Then it erases its name.",
            fact=not s.holder and not s.works("pod-a"),
        ),
        PanelCaption(
            "Ada stops pod-a on purpose.",
            "It erases its name at once, but its work needs 6 s to stop.",
            fact=not s.holder and s.works("pod-a"),
            notes={"Lease": "erased early"},
        ),
    )
    s.await_work("pod-b").sell("Ben", "pod-b")
    s.moment(
        PanelCaption(
            "pod-b takes over at its next read.",
            "There is no holder to wait for. It sells seat 14 to Ben.",
            fact=s.has_ticket("Ben"),
        )
    )
    s.sell("Cleo", "pod-a").run_to(9).count_tickets(
        whole=("pod-a sells nothing more.", "Cleo has to order from pod-b."),
        struck=("pod-a finishes Cleo’s order.", "Its next seat is still 14."),
    )


def _release_late(s: PodScript) -> None:
    s.lanes = ("pod-a", "pod-b", "pod-c")
    s.start_by_the_line().electors.pause("pod-a", _UNTIL_JUST_AFTER_THE_TAKEOVER_S)
    s.electors.stop("pod-a")
    s.await_work("pod-b").ask_the_printer("pod-b")
    s.moment(
        PanelCaption(
            "pod-b takes over after 15 s.",
            "pod-a is shutting down, but has frozen just before its release.",
            fact=s.electors.workers == ("pod-b",),
        )
    )
    s.electors.run_until(lambda: not s.electors["pod-a"].lives)
    s.moment(
        PanelCaption(
            "pod-a wakes up, and exits.", "It finds pod-b’s name, and leaves it there.", fact=s.holder == "pod-b"
        ),
        PanelCaption(
            "pod-a wakes up, and releases.",
            "It reads first, so its compare-and-swap succeeds. But it ignores pod-b’s name.",
            fact=not s.holder,
            notes={"Lease": "erased by pod-a"},
        ),
    )
    s.electors.run(1)
    s.sell("Cleo", "pod-c").sell("Ben", "pod-b").run_to(23).count_tickets(
        whole=("Only pod-b sells.", "pod-c stays on standby."),
        struck=("pod-c starts, and both sell.", "pod-c has found no holder. pod-b works on until its RenewDeadline."),
    )


CLAUSES = (
    pod_clause(
        name="erasing its name",
        words="may empty holderIdentity",
        struck=Line(_RELEASES, pods_with(), "Without this clause:", starts_the_pods=True),
        script=_leave_the_name,
        harm=OwnHarm("Ben waits {} s in this staged run", "Ben waits only {} s in this staged run"),
        condition="Without a release",
        reason="Nothing is sold twice, but a planned stop costs as much time as a crash.",
    ),
    pod_clause(
        name="stopping first",
        words="only after all its work has stopped",
        struck=Line(
            _RELEASES, pods_with(release_on_cancel=True, time_to_stop=6), "Without this clause:", starts_the_pods=True
        ),
        script=_release_beside_unfinished_work,
        condition="If the release comes first",
        reason="Another pod’s next read may come at once, so no gap protects work that is still under way.",
    ),
    pod_clause(
        name="a release that hangs",
        words="a timeout that is shorter than the gap",
        struck=Line(
            pods_with(release_on_cancel=True, request_timeout=2),
            _RELEASES,
            "Without this clause:",
            starts_the_pods=True,
        ),
        director=WithDeadline,
        script=partial(
            outstay_the_gap,
            struck_note="its release hangs",
            struck_reason="At 12 s, it tries to erase its name. It works until that request times out, here for 5 s.",
            whole_reason="As in client-go, it worked while its release hung. But that timed out after only 2 s.",
        ),
        condition="If a release hangs for too long",
        reason="A leader that is cut off tries to release, too. client-go lets it work until that request ends.",
    ),
    pod_clause(
        name="only its own name",
        words="only its own name",
        struck=Line(
            _RELEASES,
            pods_with(release_on_cancel=True, client_go="0.37"),
            "Before 0.38, client-go lacks this clause:",
            starts_the_pods=True,
        ),
        script=_release_late,
        condition="If a late release erases any name",
        reason="Two pods without any fault then work together, for about 10 s.",
    ),
)
