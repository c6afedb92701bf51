"""Play pods with the student's elector, an etcd store and a fenced printer.

Everything that takes time is an `Activity`. etcd is linearizable, so each request takes effect at one moment in one
store, and no servers need to be simulated.
"""

import heapq
import itertools
import math
from collections.abc import Generator
from dataclasses import dataclass, field, replace
from string import ascii_lowercase
from typing import Any

from raft_lab.course.challenges.challenge import ChallengeRun
from raft_lab.course.challenges.transcript import HarmDone
from raft_lab.course.lessons.kubernetes.challenge import faults
from raft_lab.course.lessons.kubernetes.challenge.elector_chart import chart_of
from raft_lab.course.lessons.kubernetes.challenge.faults import OF_A_REQUEST, OF_WRITES, PLANNED, Fault, Kind
from raft_lab.course.lessons.kubernetes.challenge.own_elector import KEY, Holder, Period
from raft_lab.course.lessons.kubernetes.challenge.pod import LEASE_DURATION_S, ElectorAgent, is_next_seat
from raft_lab.course.lessons.kubernetes.clauses.fencing import FencedPrinter
from raft_lab.course.lessons.kubernetes.clauses.printer import PrintJob
from raft_lab.kube.election.elector import SECOND
from raft_lab.kv import Put, Unknown, WatchCreate
from raft_lab.kv.clients.instructions import ResumeAtOnce, SendRequest, SleepFor, meaning_of
from raft_lab.kv.clients.one_store import ProgramsWatches
from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.kv.protocol.errors import NO_LEADER
from raft_lab.kv.protocol.requests import LeaseExpire, only_reads
from raft_lab.kv.protocol.responses import LeaseGrantResponse
from raft_lab.kv.server import apply
from raft_lab.kv.store.store import Store

Activity = Generator[float, None, Any]
"""Yields the seconds for which it waits."""

HANDOVER_S = 10
_LONGEST_WORK_S = 12  # without a renewal: RetryPeriod + RenewDeadline
_LEEWAY_S = 0.1  # for these two durations, since an elector may count from a request or from its answer
_CLOCKS_AT_START_S = (3600, 100, 7200)
_ONE_WAY_S = 0.01
_SHORTEST_PAUSE_S = 0.1  # so that an elector that looks at its pod in a tight loop does not slow down the check
_TICKET_S = 0.9
_TIMEOUT_S = 5
_SLOW_S = 7
_SLOW_ANSWER_S = 3.3  # a little more than the gap between the longest work and LeaseDuration
_RESTART_S = 8
_OTHER_WRITES_S = 0.7  # between two writes of another client
_LONG_S = 24  # of a freeze, a cut or a delay: long enough for a successor to start
_RECOVERY_S = 25  # enough to see the last renewal, wait for LeaseDuration, and print a ticket
_MAX_REQUESTS_A_SECOND = 6  # on average; the lesson's elector sends one
_MAX_YIELDS_AT_ONCE = 200  # of one pod, while no time passes
_RECONNECT_S = 0.5  # if a freeze delays a pod's watches, they need this much longer than the pod


@dataclass
class PodState:
    """What the run knows about a pod. All times are seconds since the run began."""

    name: str
    clock_at_start: float
    started_at: float
    is_running: bool = True
    is_stopping: bool = False
    is_printing: bool = False
    is_disturbed: bool = False  # whether a fault has got in the way of its shutdown
    seat: int | None = None
    token: int = 0
    work: list[Period] = field(default_factory=list)
    requests: int = 0
    request_faults: dict[int, Fault] = field(default_factory=dict)  # by the number of the request
    watches: ProgramsWatches = field(default_factory=ProgramsWatches)
    has_late_ticket: bool = False
    slow_until: float = 0
    cut_until: float = 0
    frozen_until: float = 0
    write_fault: Kind | None = None
    write_fault_until: float = 0
    faults_of_next_writes: list[Kind] = field(default_factory=list)
    watches_delayed_until: float = 0

    def works_at(self, now: float) -> bool:
        return bool(self.work) and self.work[-1].end_s > now


class HandoverRun(ChallengeRun):
    """Runs two pods. When one exits, Kubernetes starts another."""

    agent = ElectorAgent
    heading = "time"
    what_to_yield = "Of the pod's methods, yield only `pod.next_seat(token)`."
    brief_step = 5  # its runs are long, and the grader's encoding makes each of them several times as slow
    scripts = staticmethod(faults.scripts)

    def play(self) -> None:
        """Go on until the pods have had time to recover from the last fault."""
        self._now = 0.0
        self._agenda: list[tuple[float, int, Activity]] = []
        self._order = itertools.count()
        self._store, _ = apply(Store(), Put(KEY, b""))
        self._holders = [Holder("", Period(0, math.inf))]
        self._printer = FencedPrinter()
        self._pods: list[PodState] = []
        self._last_sale = 0.0
        self._last_renewal = 0.0
        self._faults_end = 0.0  # of the faults that have begun
        self._is_planned = all(fault.kind in PLANNED for fault in self.script.events)
        self._start(self._run_a_pod())
        self._start(self._run_a_pod(), after_s=self.script.start or 0)
        for fault in self.script.events:
            self._start(self._inject(fault), after_s=fault.at_s)
        self._run_until(_RECOVERY_S)
        while (end := self._calm_since() + _RECOVERY_S) > self._now:
            self._run_until(end)
        if self._now - self._last_sale > _TIMEOUT_S:
            why = self._standstill(self._now - self._last_sale)
            if any(fault.kind is Kind.OTHER_KEYS for fault in self.script.events):
                why += " In this run, another client writes other keys, so the store's revision keeps rising."
            raise HarmDone(why)

    def _standstill(self, seconds: float) -> str:
        return f"The printer has stood still for {seconds:.0f} s, although nothing is broken."

    def picture(self) -> str:
        """Return a chart of who worked and who held the Lease, above the steps."""
        if self._now < 1:
            return super().picture()
        chart = chart_of({pod.name: pod.work for pod in self._pods if pod.work}, self._holders, self._now)
        return chart._repr_html_() + super().picture()

    def _run_until(self, end: float) -> None:
        while self._agenda and self._agenda[0][0] < end:
            self._now, _, activity = heapq.heappop(self._agenda)
            if (wait_s := next(activity, None)) is not None:
                self._start(activity, wait_s)
        self._now = end

    def _calm_since(self) -> float:
        """Return when the faults were over, and one of the present pods had started.

        Faults can end both pods, and no elector can do anything until Kubernetes has started another. But electors
        that keep exiting by themselves get no more time than one shutdown and one restart.
        """
        faults_end: float = max([self._faults_end, *(fault.at_s for fault in self.script.events)])
        first_start = min((pod.started_at for pod in self._pods if pod.is_running), default=math.inf)
        return max(faults_end, min(first_start, faults_end + HANDOVER_S + _RESTART_S))

    def _start(self, activity: Activity, after_s: float = 0) -> None:
        heapq.heappush(self._agenda, (self._now + after_s, next(self._order), activity))

    def _tell(self, sentence: str) -> None:
        self.transcript.tell(sentence, f"{self._now:.1f} s")

    def _tell_once(self, sentence: str) -> None:
        if all(step.sentence != sentence for step in self.transcript.steps):
            self._tell(sentence)

    # Faults

    def _inject(self, fault: Fault) -> Activity:
        if fault.kind is Kind.OTHER_KEYS:
            yield from self._write_another_key()
        running = [pod for pod in self._pods if pod.is_running]
        running.sort(key=lambda pod: pod.name != self._holders[-1].name)
        if not running or fault.kind is Kind.SIMILAR_NAMES:
            return
        pod = running[-1] if fault.on_standby else running[0]
        match fault.kind:
            case kind if fault.writes:
                pod.faults_of_next_writes = [kind] * fault.writes
            case kind if kind in OF_A_REQUEST:
                pod.request_faults[pod.requests + 1 + fault.spared] = fault
            case kind if kind in OF_WRITES:
                pod.write_fault, pod.write_fault_until = kind, self._now + _LONG_S
                self._disturb(pod, _LONG_S + _TIMEOUT_S, f"For {_LONG_S} s, {pod.name}'s writes {OF_WRITES[kind]}.")
            case Kind.SLOW_TICKETS:
                pod.slow_until = self._now + 1
            case Kind.LATE_TICKET:
                pod.has_late_ticket = True
            case Kind.CUT:
                pod.cut_until = self._now + _LONG_S
                self._disturb(pod, _LONG_S + _TIMEOUT_S, f"{pod.name} cannot reach etcd for {_LONG_S} s.")
            case Kind.FREEZE:
                pod.frozen_until = self._now + _LONG_S
                self._disturb(pod, _LONG_S, f"{pod.name} freezes for {_LONG_S} s.")
            case Kind.CRASH:
                self._disturb(pod, 0, f"{pod.name} crashes.")
                self._end(pod)
            case _:
                yield from self._shut_down(pod)

    def _write_another_key(self) -> Activity:
        self._tell("Another client keeps writing another key. That raises the store's revision, but not the Lease's.")
        while True:
            self._store, _ = apply(self._store, Put("visits", b"1"), round(self._now * SECOND))
            yield _OTHER_WRITES_S

    def _disturb(self, pod: PodState, seconds: float, sentence: str) -> None:
        self._tell(sentence)
        self._faults_end = max(self._faults_end, self._now + seconds)
        pod.is_disturbed |= pod.is_stopping or seconds >= _LONG_S

    def _shut_down(self, pod: PodState) -> Activity:
        """Ask a pod to stop. Check that it has freed the Lease and exited in time, unless a fault got in its way."""
        self._tell(f"Kubernetes asks {pod.name} to shut down.")
        pod.is_stopping = True
        asked_at = self._now
        while (wait_s := max(asked_at, self._faults_end) + HANDOVER_S - self._now) > _ONE_WAY_S:
            yield wait_s
        late = f"{self._now - asked_at:.0f} s after {pod.name} was asked to shut down"
        if not pod.is_disturbed:
            if pod.works_at(self._now):
                self._tell(f"{pod.name} is still working, and sends new tickets.")
            if self._holders[-1].name == pod.name:
                raise HarmDone(f"The handover is slow: {late}, the Lease still has its name.", "Releasing")
            if pod.is_running:
                raise HarmDone(f"The update is stuck: {late}, its elector has not returned.")
            is_the_only_stop = sum(other.is_stopping for other in self._pods) == 1
            if self._is_planned and is_the_only_stop and not self._workers():
                raise HarmDone(f"The handover is slow: {late}, no pod works.")
        elif pod.is_running:
            self._disturb(pod, 0, f"Kubernetes kills {pod.name}.")
            self._end(pod)

    # Electors

    def _run_a_pod(self) -> Activity:
        number = len(self._pods)
        name = f"pod-{ascii_lowercase[number] if number < len(ascii_lowercase) else number}"
        similar = [name for fault in self.script.events for name in fault.names]
        if number < len(similar):
            name = similar[number]
            self._tell_once(f"The pods are called {' and '.join(similar)}. Only their whole names tell them apart.")
        pod = PodState(name, _CLOCKS_AT_START_S[number % len(_CLOCKS_AT_START_S)], started_at=self._now)
        self._pods.append(pod)
        resume = self.start_a_copy()
        outcome = None
        yields_at_once = 0
        while pod.is_running:
            if pod.frozen_until - self._now > _ONE_WAY_S:
                yield pod.frozen_until - self._now
                continue
            self._update_watches(pod)
            clock = pod.clock_at_start + self._now
            has_ended, yielded, orders = resume(outcome, name, clock, pod.is_stopping, pod.is_printing)
            for order in orders:
                self._obey(pod, order)
            if has_ended:
                self._tell(f"{name} exits.")
                if self._is_planned and not pod.is_stopping:
                    raise HarmDone(f"{name} exits, although nothing has failed, and nobody has asked it to.")
                self._end(pod)
            else:
                began_at = self._now
                outcome = yield from self._carry_out(pod, yielded)
                yields_at_once = yields_at_once + 1 if self._now == began_at else 0
                if yields_at_once > _MAX_YIELDS_AT_ONCE:
                    raise HarmDone(f"{name} goes round in circles, and never waits. It yields {yielded!r:.60}.")

    def _end(self, pod: PodState) -> None:
        pod.is_running = False
        self._work_until(pod, self._now)
        self._start(self._run_a_pod(), after_s=_RESTART_S)

    def _carry_out(self, pod: PodState, yielded: object) -> Activity:
        """Do what an elector has yielded. Return what its `yield` returns or raises."""
        if is_next_seat(yielded):
            return (yield from self._send(pod, yielded, _TIMEOUT_S))
        clock_us = round((pod.clock_at_start + self._now) * SECOND)
        match meaning_of(yielded, clock_us, advice=self.what_to_yield):
            case ResumeAtOnce(outcome):
                if isinstance(outcome, Exception):  # an elector may catch it, and never notice its mistake
                    self._tell_once(f"{pod.name} yields {yielded!r:.60}, which raises {type(outcome).__name__}.")
                return outcome
            case SleepFor(us):
                yield max(_SHORTEST_PAUSE_S, us / SECOND)
                return None
            case SendRequest(request, limit_us):
                timeout_s = _TIMEOUT_S if limit_us is None else min(max(limit_us, 0) / SECOND, _TIMEOUT_S)
                return (yield from self._send(pod, request, timeout_s))
            case WatchCreate() as request:
                yield _SHORTEST_PAUSE_S
                return pod.watches.begin(request, self._store)
            case BaseWatch() as watch:
                return (yield from self._wait_for(pod, watch))

    def _update_watches(self, pod: PodState) -> None:
        """Pass the latest changes to a pod's watches, unless a fault keeps them silent."""
        if self._now >= max(pod.cut_until, pod.watches_delayed_until):
            pod.watches.look(self._store)

    def _wait_for(self, pod: PodState, watch: BaseWatch) -> Activity:
        """Return a watch's next responses, however long they take."""
        looks = 0
        while pod.is_running and not (responses := watch.hand_over()):
            yield _SHORTEST_PAUSE_S
            self._update_watches(pod)
            looks += 1
            if looks == round(_TIMEOUT_S / _SHORTEST_PAUSE_S):
                self._tell(f"{pod.name} has waited on its watch for {_TIMEOUT_S} s. `yield watch` has no timeout.")
        return responses if pod.is_running else None

    def _send(self, pod: PodState, request: Any, timeout_s: float) -> Activity:
        """Send a request to etcd or to the printer. Return its response or its error."""
        yield _ONE_WAY_S
        pod.requests += 1
        if pod.requests > _MAX_REQUESTS_A_SECOND * (self._now + _SLOW_S):
            raise HarmDone(f"{pod.name} floods etcd with requests. `yield Pause(2_000_000)` waits for 2 s.")
        fault = pod.request_faults.get(pod.requests)
        kind = fault.kind if fault else None
        if fault and fault.delays_watches:
            pod.watches_delayed_until = self._now + _LONG_S + _RECONNECT_S
        if kind is Kind.FREEZE_BEFORE:
            yield from self._freeze(pod, f"just before it sends a {_kind_of(request)}")
        if is_next_seat(request):
            _, token = request
            outcome = self._printer.next_seat(token)
            self._tell(f"{pod.name} shows the token {token:g}, and the printer says that seat {outcome} is next.")
        else:
            outcome = yield from self._ask_etcd(pod, request, kind, timeout_s)
        if kind is Kind.FREEZE_AFTER:
            yield from self._freeze(pod, f"right after its {_kind_of(request)}")
        yield _ONE_WAY_S
        return outcome

    def _freeze(self, pod: PodState, when: str) -> Activity:
        pod.frozen_until = self._now + _LONG_S
        self._disturb(pod, _LONG_S, f"{pod.name} freezes for {_LONG_S} s, {when}.")
        yield _LONG_S

    # etcd

    def _ask_etcd(self, pod: PodState, request: Any, fault: Kind | None, timeout_s: float) -> Activity:
        what = f"{pod.name}'s {_kind_of(request)}"
        if self._now < pod.write_fault_until and not only_reads(request):
            fault = pod.write_fault
        if pod.faults_of_next_writes and not only_reads(request):
            fault = pod.faults_of_next_writes.pop()
            if fault in OF_WRITES:
                self._disturb(pod, _TIMEOUT_S, f"{what} {OF_WRITES[fault]}.")
        if self._now < pod.cut_until:  # some requests fail quickly, and the others time out
            fault = Kind.REFUSED_WRITES if pod.requests % 2 else Kind.LOST_WRITES
        if fault is Kind.REFUSED_WRITES:
            yield min(1, timeout_s)
            return replace(NO_LEADER)
        if fault is Kind.SLOW_WRITES:
            response = self._apply(pod, request)
            if timeout_s > _SLOW_ANSWER_S:
                yield _SLOW_ANSWER_S
                return response
        elif fault is Kind.LATE_REQUEST:
            self._disturb(pod, _LONG_S, f"{what} is delayed for {_LONG_S} s, so it will raise Unknown.")
            self._start(self._arrive_late(pod, request))
        elif fault is Kind.LOST_ANSWER:
            self._apply(pod, request)
            self._disturb(pod, _TIMEOUT_S, f"{what} reaches etcd, but its answer is lost, so it will raise Unknown.")
        elif fault is not Kind.LOST_WRITES:
            return self._apply(pod, request)
        yield timeout_s
        return Unknown(request, round(timeout_s * SECOND))

    def _arrive_late(self, pod: PodState, request: Any) -> Activity:
        yield _LONG_S
        self._tell(f"{pod.name}'s delayed {_kind_of(request)} reaches etcd.")
        self._apply(pod, request)

    def _apply(self, pod: PodState, request: Any) -> object:
        earlier_lease = self._store.keys.get(KEY)
        self._store, response = apply(self._store, request, round(self._now * SECOND))
        if isinstance(response, LeaseGrantResponse):
            self._start(self._let_it_expire(pod, response.id))
        lease = self._store.keys.get(KEY)
        unchanged_s = self._now - self._last_renewal
        if lease != earlier_lease:
            self._last_renewal = self._now
        before, after = self._holders[-1].name, lease.value.decode(errors="replace") if lease else ""
        if after == before:
            return response
        self._holders[-1].period.end_s = self._now
        self._holders.append(Holder(after, Period(self._now, math.inf)))
        if not isinstance(request, LeaseExpire):  # no pod has sent that
            self._tell(f"{pod.name} {'takes' if after else 'empties'} the Lease, at revision {self._store.revision}.")
        for worker in self._workers():
            if worker is not pod and not after:
                raise HarmDone(f"{pod.name} erases the name of {worker.name}, which is still working.", "Releasing")
            if worker is not pod:
                left_s = worker.work[-1].end_s - self._now
                raise HarmDone(f"{pod.name} takes the Lease, but {worker.name} will work for another {left_s:.1f} s.")
        is_a_takeover = after == pod.name and any(other.name == before for other in self._pods)
        if is_a_takeover and unchanged_s < LEASE_DURATION_S - _LEEWAY_S:
            raise HarmDone(
                f"{pod.name} takes the Lease too early, {unchanged_s:.1f} s after {before} has written it. "
                f"LeaseDuration is {LEASE_DURATION_S} s.",
                "Taking over",
            )
        return response

    def _let_it_expire(self, pod: PodState, lease_id: int) -> Activity:
        """End one of etcd's leases, which the pod has been granted, when it is no longer renewed."""
        while lease := self._store.leases.get(lease_id):
            if (left_us := lease.deadline_us - round(self._now * SECOND)) > 0:
                yield left_us / SECOND
                continue
            if KEY in lease.keys:
                self._tell(f"The lease that etcd has granted to {pod.name} expires, and its keys are deleted.")
                if self._holders[-1].name and lease.ttl < LEASE_DURATION_S:
                    raise HarmDone(
                        f"The Lease becomes free too early, {lease.ttl} s after its last renewal. "
                        f"LeaseDuration is {LEASE_DURATION_S} s.",
                        "Taking over",
                    )
                for worker in self._workers():
                    raise HarmDone(f"The Lease expires, but {worker.name} is still working.", "Giving up")
            self._apply(pod, LeaseExpire())

    # The work and the printer

    def _workers(self) -> list[PodState]:
        return [pod for pod in self._pods if pod.works_at(self._now)]

    def _obey(self, pod: PodState, order: tuple[Any, ...]) -> None:
        match order:
            case ("sell from", seat, token):
                pod.seat, pod.token = seat, token
            case ("work until", deadline):
                self._work_until(pod, deadline - pod.clock_at_start)
                ahead_s = deadline - pod.clock_at_start - self._now
                if ahead_s > _LONGEST_WORK_S + _LEEWAY_S:
                    raise HarmDone(
                        f"{pod.name} would work for {ahead_s:.1f} s without a renewal. "
                        f"RetryPeriod and RenewDeadline together allow {_LONGEST_WORK_S} s.",
                        "Giving up",
                    )

    def _work_until(self, pod: PodState, end: float) -> None:
        is_now = end < self._now + 1e-6  # converting between the clocks can round
        if pod.works_at(self._now):
            pod.work[-1].end_s = self._now if is_now else end
            if is_now and pod.is_running:
                self._tell(f"{pod.name} stops working" + (", with a ticket on its way." if pod.is_printing else "."))
        elif not is_now:
            others = self._workers()
            pod.work.append(Period(self._now, end))
            self._tell(f"{pod.name} starts to work, with a deadline in {end - self._now:.0f} s.")
            if others:
                raise HarmDone(f"Two pods lead: {pod.name} starts while {others[0].name} is still working.")
            if not any(holder.name for holder in self._holders):
                raise HarmDone(f'{pod.name} starts to work, but no pod has written its name into the key "lease".')
            self._start(self._sell(pod, pod.work[-1]))

    def _sell(self, pod: PodState, work: Period) -> Activity:
        """Sell one seat after another, for as long as this period of work lasts."""
        if pod.seat is None:
            self._tell(f"{pod.name} can sell nothing until it calls sell_from.")
        while self._now < work.end_s:
            if pod.seat is None or pod.is_printing or self._now < pod.frozen_until:
                yield _TICKET_S
                continue
            job = PrintJob(pod.name, pod.token, pod.seat, customer="")
            pod.seat += 1
            pod.is_printing = True
            yield self._delay_of(pod, job)
            yield max(0, pod.frozen_until - self._now)  # it froze after its last look at the clock
            pod.is_printing = False
            self._print(job)

    def _delay_of(self, pod: PodState, job: PrintJob) -> float:
        if pod.has_late_ticket:
            pod.has_late_ticket = False
            self._disturb(pod, _LONG_S, f"{pod.name}'s ticket for seat {job.seat} is delayed for {_LONG_S} s.")
            return _LONG_S
        if self._now < pod.slow_until:
            self._tell(f"{pod.name}'s ticket for seat {job.seat} will take {_SLOW_S} s.")
            self._faults_end = max(self._faults_end, self._now + _SLOW_S)
            return _SLOW_S
        return _TICKET_S

    def _print(self, job: PrintJob) -> None:
        ticket = f"{job.pod}'s ticket for seat {job.seat}, with the token {job.token:g}"
        printed = list(self._printer.printed)
        self._printer.print(job)
        if self._printer.printed == printed:
            self._tell(f"The printer refuses {ticket}. It has seen {self._printer.highest_token:g}.")
            if job.pod == self._holders[-1].name:
                raise HarmDone(
                    f"The fence refuses a ticket of {job.pod}, although that pod holds the Lease.", "Fencing"
                )
            if self._is_planned:
                raise HarmDone(f"A planned handover loses a ticket: seat {job.seat} was still on its way.", "Releasing")
            return
        self._last_sale = self._now
        twin = next((other for other in printed if other.seat == job.seat), None)
        if twin or not printed or printed[-1].pod != job.pod:
            self._tell(f"The printer prints {ticket}.")
        if twin and twin.pod == job.pod:
            raise HarmDone(f"{job.pod} sells seat {job.seat} twice.")
        if twin:
            raise HarmDone(f"Seat {job.seat} is sold twice: by {twin.pod}, and then by {job.pod}.", "Fencing")


def _kind_of(request: Any) -> str:
    if is_next_seat(request):
        return "question to the printer"
    return "read" if only_reads(request) else "write"
