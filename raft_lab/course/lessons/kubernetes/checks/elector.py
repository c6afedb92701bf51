"""Check `elector(pod)` with the runs of the challenge, but without shutdowns, tokens and tickets.

Whether two pods really overlap can depend on the moment at which one of them reads. So the run also refuses every
deadline that outlasts the Lease, because a pod that freezes then would work beside its successor. For the same
reason, it refuses every write that would overwrite a successor's name if it were delayed.
"""

import itertools
import math
from collections.abc import Iterator
from contextlib import contextmanager, suppress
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
from raft_lab.course.lessons.kubernetes.checks.blame import Blame
from raft_lab.kube.election.elector import SECOND
from raft_lab.kv import Put
from raft_lab.kv.protocol.requests import only_reads
from raft_lab.kv.server import apply
from raft_lab.sim.choices import Choices

if TYPE_CHECKING:
    from raft_lab.course.lessons.kubernetes.pictures.turns import Turns
    from raft_lab.course.pictures.programs.run import ProgramRun

_OF_THE_CHALLENGE = (Kind.STOP, Kind.SLOW_TICKETS, Kind.LATE_TICKET)
_LONG_CALM_S = 240


class ElectionRun(HandoverRun):
    """Runs two pods, of which exactly one must work. Only the run that a notebook shows has `turns`."""

    what_to_yield = "`pod.work_until` needs no `yield`."
    turns: "Turns | None" = None
    _past_deadline = ""  # describes a call of `work_until` with what looks like a duration

    @staticmethod
    def scripts(choices: Choices) -> Iterator[FaultScript]:
        """Yield the challenge's scripts without its own faults, and those that tempt a leader to work too long."""
        scripts = [
            script._replace(events=tuple(fault for fault in script.events if fault.kind not in _OF_THE_CHALLENGE))
            for script in faults.scripts(choices)
        ]
        crash = Fault(3, Kind.CRASH)
        for earlier, at_s in (((), 0), ((), 3), ((crash,), 10)):  # before the first write, a renewal, and a takeover
            for kind, writes in itertools.product(faults.OF_WRITES, (0, 1)):  # all of them for a while, or only one
                scripts.append(FaultScript((*earlier, Fault(at_s, kind, writes=writes))))
        scripts += [FaultScript((crash, Fault(10, kind, writes=1))) for kind in (Kind.LOST_ANSWER, Kind.LATE_REQUEST)]
        scripts.append(FaultScript((Fault(_LONG_CALM_S, Kind.CRASH),)))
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

    def _standstill(self, seconds: float) -> str:
        holder = self._holders[-1].name
        if self._past_deadline and not any(pod.work for pod in self._pods):
            why = f"{self._past_deadline} A deadline is a time on that clock, not a duration."
        elif not holder:
            why = "The Lease is free, so a pod must write its name there."
        elif any(pod.name == holder and not pod.is_running for pod in self._pods):
            why = f"The Lease still names {holder}, which is gone. After {LEASE_DURATION_S} s without a change, "
            why += "another pod must take over."
        else:
            why = f"The Lease names {holder}. That pod must renew it, and call `pod.work_until` after each success."
        return f"No pod has worked for {seconds:.0f} s. {why}"

    def picture(self) -> str:
        """Return the chart and the steps, folded, because a notebook shows the run on lanes."""
        whole = super().picture()
        return whole and folded("The whole run, in a chart and in words", whole)

    def _disturb(self, pod: PodState, seconds: float, sentence: str) -> None:
        super()._disturb(pod, seconds, sentence)
        if self.turns:
            self.turns.disturb(pod.name, sentence, seconds if pod.frozen_until == self._now + seconds else 0)

    def _ask_etcd(self, pod: PodState, request: Any, fault: Kind | None, timeout_s: float) -> Activity:
        # The very first write may pass, so that the run shows how a second one overwrites it.
        if len(self._holders) == 1 or not self._would_overwrite_a_successor(request):
            return (yield from super()._ask_etcd(pod, request, fault, timeout_s))
        holder = self._holders[-1].name
        with suppress(HarmDone):  # the verdict names the cause instead
            yield from super()._ask_etcd(pod, request, fault, timeout_s)
        if self.turns:
            self.turns.blame = Blame(pod.name, "request", request, math.inf)
        flaw = "its write has no condition"
        if getattr(request, "compare", ()):
            flaw = "its transaction writes even if another pod has taken the Lease"
        harm = f"If this request is delayed, {pod.name} overwrites the name of its successor"
        if holder not in ("", pod.name, self._holders[-1].name):
            harm = f"{pod.name} overwrites the name of {holder}"
        raise HarmDone(f"{harm}, because {flaw}. So two pods can lead at once.", "One winner")

    def _would_overwrite_a_successor(self, request: Any) -> bool:
        if only_reads(request) or any(kv.key != KEY for kv in self._store.keys):  # another key may be its lock
            return False
        taken, _ = apply(self._store, Put(KEY, b"successor"))
        after, _ = apply(taken, request, round(self._now * SECOND))
        return bool(after.keys.get(KEY) != taken.keys.get(KEY))

    @contextmanager
    def _blaming(self, blame: Blame) -> Iterator[None]:
        """If harm is done in this block, tell the run that is shown what has done it."""
        try:
            yield
        except HarmDone:
            if self.turns:
                self.turns.blame = blame
            raise

    def _apply(self, pod: PodState, request: Any) -> object:
        with self._blaming(Blame(pod.name, "request", request, self._last_renewal)):
            return self._apply_and_check(pod, request)

    def _obey(self, pod: PodState, order: tuple[Any, ...]) -> None:
        with self._blaming(Blame(pod.name, "deadline")):
            self._obey_and_check(pod, order)

    def _apply_and_check(self, pod: PodState, request: Any) -> object:
        holder = self._holders[-1].name
        try:
            response = super()._apply(pod, request)
        finally:
            if self.turns:
                self.turns.arrive(pod.name, self._holders[-1].name)
        if pod.works_at(self._now) and pod.name in holder and pod.name not in self._holders[-1].name:
            raise HarmDone(
                f"{pod.name} gives the Lease away, but will work for another {pod.work[-1].end_s - self._now:.1f} s. "
                "Another pod may start at once, so first stop the work with `pod.work_until(pod.clock())`.",
                "Releasing",
            )
        return response

    def _obey_and_check(self, pod: PodState, order: tuple[Any, ...]) -> None:
        super()._obey(pod, order)
        if order[0] == "work until" and 0 < order[1] < pod.clock_at_start:
            shown = f"pod.clock() showed {pod.clock_at_start + self._now:.0f}"
            self._past_deadline = f"{pod.name}'s deadline, {order[1]:g}, was already past, because {shown}."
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

    def _run_of_programs(self, verdict: Verdict, elector: Any, seed: int) -> "ProgramRun | None":
        """Repeat the run that has failed, with its lines. Return None if the code could not run, or would not stop."""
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
        running = [pod.name for pod in run._pods if pod.is_running]
        holder = run._holders[-1].name
        if isinstance(run.failure, HarmDone) and running and not turns.blame:
            turns.blame = Blame(holder if holder in running else running[0], "waiting")
        return turns.run({pod.name: pod.work for pod in run._pods}, harm=str(run.failure))
