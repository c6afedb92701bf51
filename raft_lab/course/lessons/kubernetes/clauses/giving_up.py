"""The clause of "Giving up"."""

from functools import partial

from raft_lab.course.lessons.kubernetes.clauses.overlap import WithDeadline, outstay_the_gap
from raft_lab.course.lessons.kubernetes.clauses.pod_script import pod_clause, pods_with
from raft_lab.sim.switches.clause_text import Line

CLAUSES = (
    pod_clause(
        name="leaving a gap",
        words="RetryPeriod + RenewDeadline < LeaseDuration",
        struck=Line(pods_with(), pods_with(renew_deadline=14), "Without this clause:", starts_the_pods=True),
        director=WithDeadline,
        script=partial(
            outstay_the_gap,
            struck_note="it still tries",
            struck_reason="It has waited 2 s, and tries to renew for 14 s. So it works until 16 s.",
        ),
        condition="With a RenewDeadline of 14 s",
        reason="Nobody can tell pod-a to stop, so it must stop by itself before another pod’s 15 s can end.",
    ),
)
