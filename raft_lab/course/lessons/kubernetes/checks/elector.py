"""Check `elector(pod)` with the runs of the challenge, but without shutdowns, tokens and tickets.

Whether two pods really overlap can depend on the moment at which one of them reads. So the run also refuses every
deadline that outlasts the Lease, because a pod that freezes then would work beside its successor.
"""

import itertools
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

from raft_lab.course.challenges.challenge import Challenge, FaultScript
from raft_lab.course.challenges.transcript import HarmDone
from raft_lab.course.exercises.feedback.card import folded
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.kubernetes.challenge import faults
from raft_lab.course.lessons.kubernetes.challenge.faults import Fault, Kind
from raft_lab.course.lessons.kubernetes.challenge.own_elector import KEY, Period
from raft_lab.course.lessons.kubernetes.challenge.pod import LEASE_DURATION_S
from raft_lab.course.lessons.kubernetes.challenge.run import Activity, HandoverRun, PodState
from raft_lab.kube.election.elector import SECOND
from raft_lab.kv import Put, Txn
from raft_lab.sim.choices import Choices

if TYPE_CHECKING:
    from raft_lab.course.lessons.kubernetes.pictures.turns import Turns

_OF_THE_CHALLENGE = (Kind.STOP, Kind.SLOW_TICKETS, Kind.LATE_TICKET)


class ElectionRun(HandoverRun):
    """Runs two pods, of which exactly one must work. Only the run that a notebook shows has `turns`."""

    standstill = "No pod has worked"
    turns: "Turns | None" = None

    @staticmethod
    def scripts(choices: Choices) -> Iterator[FaultScript]:
        """Yield the challenge's scripts without its own faults, and those that tempt a leader to work too long."""
        scripts = [
            script._replace(events=tuple(fault for fault in script.events if fault.kind not in _OF_THE_CHALLENGE))
            for script in faults.scripts(choices)
        ]
        for at_s in (0, 3):  # before the first write, and before a renewal
            scripts += [FaultScript((Fault(at_s, kind),)) for kind in faults.OF_WRITES]
        yield from dict.fromkeys(scripts)

    def play(self) -> None:
        """Play the script. Without faults, the first leader must also keep working."""
        super().play()
        first = min((period for pod in self._pods for period in pod.work), key=lambda period: period.begin_s)
        if not self.script.events and first.end_s < self._now:
            raise HarmDone(
                f"The leader stops working after {first.end_s - first.begin_s:.0f} s, although nothing has failed. "
                "It must renew the Lease, and move its deadline."
            )

    def picture(self) -> str:
        """Return the chart and the steps, folded, because a notebook shows the run on lanes."""
        whole = super().picture()
        return whole and folded("The whole run, in a chart and in words", whole)

    def _disturb(self, pod: PodState, seconds: float, sentence: str) -> None:
        super()._disturb(pod, seconds, sentence)
        if self.turns:
            self.turns.disturb(pod.name, sentence)

    def _apply(self, pod: PodState, request: Any) -> object:
        holder = self._holders[-1].name
        try:
            return super()._apply(pod, request)
        except HarmDone:
            if holder and (isinstance(request, Put) or (isinstance(request, Txn) and not request.compare)):
                raise HarmDone(
                    f"{pod.name} overwrites the name of {holder}, because its write has no condition. "
                    "So two pods can lead at once.",
                    "One winner",
                ) from None
            raise
        finally:
            if self.turns:
                self.turns.arrive(pod.name, self._holders[-1].name)

    def _obey(self, pod: PodState, order: tuple[Any, ...]) -> None:
        super()._obey(pod, order)
        if not pod.works_at(self._now):
            return
        holder, lease = self._holders[-1].name, self._store.keys.get(KEY)
        if not (lease and holder) or any(other.name == holder for other in self._pods if other is not pod):
            raise HarmDone(f"{pod.name} works, although the Lease names {holder or 'nobody'}.", "One winner")
        granted = self._store.leases.get(lease.lease)  # the key may end with one of etcd's own leases
        free_at = granted.deadline_us / SECOND if granted else self._last_renewal + LEASE_DURATION_S
        if (too_long_s := pod.work[-1].end_s - free_at) > 0:
            raise HarmDone(
                f"{pod.name} would work until {LEASE_DURATION_S + too_long_s:.1f} s after the last renewal that "
                f"has reached etcd. After {LEASE_DURATION_S} s, another pod may take over, and then two pods work.",
                "Giving up",
            )

    def _sell(self, pod: PodState, work: Period) -> Activity:
        while self._now < work.end_s:
            self._last_sale = self._now
            yield 1


class ElectorExercise(Challenge):
    """Write `elector(pod)`, the loop with which pods elect the one that works."""

    def _picture_of(self, verdict: Verdict, elector: Any, seed: int) -> object:
        """Repeat the run that has failed, and draw it. Return None if the code could not run, or would not stop."""
        from raft_lab.course.lessons.kubernetes.pictures.turns import Turns  # the grader draws nothing

        if not verdict.states or verdict.failure_kind:
            return None
        script = next(itertools.islice(ElectionRun.scripts(Choices(self._expected, seed)), verdict.states - 1, None))
        contestant = self._contestant(elector)
        script = self._shortened(ElectionRun(contestant, script).finished(), contestant).script
        turns = Turns()
        run = ElectionRun(self._contestant(turns.following(elector)), script)
        run.turns, turns.time_s = turns, lambda: run._now
        run.finished()
        return turns.picture("Your elector", {pod.name: pod.work for pod in run._pods}, harm=str(run.failure))
