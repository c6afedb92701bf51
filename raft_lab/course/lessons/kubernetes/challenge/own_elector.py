"""Run the reader's elector in pods, as clients of a simulated etcd, and record who works."""

import inspect
import math
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, NamedTuple

from raft_lab.base.errors import HandlerError
from raft_lab.course.lessons.kubernetes.challenge import pod as pods
from raft_lab.guard.explaining import explain, explained
from raft_lab.guard.work_limit import limited
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.starting import USUAL_SEED, running_etcd
from raft_lab.kv import Clients, EtcdError, Pause, Put, Unknown
from raft_lab.kv.clients.instructions import ResumeAtOnce, SendRequest, SleepFor, meaning_of
from raft_lab.kv.clients.one_store import ProgramsWatches
from raft_lab.kv.clients.process import Process, Program, Within, one_request
from raft_lab.kv.clients.watch import BaseWatch, committed_store
from raft_lab.kv.protocol.requests import WatchCreate
from raft_lab.kv.store.store import Store
from raft_lab.sim import Cluster

KEY = b"lease"
RUN_S = 45
CUT_POD = "pod-a"
CUT_AT_S = 15
_CLOCKS_APART_S = 3600  # so that an elector that compares two clocks fails
_TIMEOUT_US = 5 * SECOND
_WATCH_DELAY_US = SECOND // 10  # how often a pod that waits on a watch looks for changes
_HOW_TO_WAIT = "`yield Pause(2_000_000)` waits for 2 s, because a Pause counts microseconds."


@dataclass
class Period:
    """A part of the run, in seconds from its start."""

    begin_s: float
    end_s: float


class Pod(pods.Pod):
    """What an elector can use of its pod: the `name`, the `clock`, `may_take_over` and `work_until`."""

    def __init__(
        self, name: str, clock_s: float, run_time_s: Callable[[], float], work: list[Period], rule: pods.MayTakeOver
    ) -> None:
        super().__init__(rule)
        self._clock_at_start_s = clock_s
        self.name = name
        self._run_time_s = run_time_s
        self._work = work

    def clock(self) -> float:
        """Return the time by this pod's own clock, in seconds."""
        return self._run_time_s() + self._clock_at_start_s

    def work_until(self, deadline: float) -> None:
        """Work in the background until the pod's clock shows `deadline`. This replaces an earlier deadline."""
        if not isinstance(deadline, int | float):
            raise TypeError(f"work_until takes a time in seconds, such as pod.clock() + 12, not {deadline!r:.60}")
        now_s = self._run_time_s()
        is_over = deadline <= self.clock()  # rounding must not turn `work_until(clock())` into a moment of work
        end_s = now_s if is_over else max(now_s, deadline - self._clock_at_start_s)
        if self._work and self._work[-1].end_s >= now_s:
            self._work[-1].end_s = end_s
        elif end_s > now_s:
            self._work.append(Period(now_s, end_s))


Elector = Callable[[Pod], Program]
"""The reader's function. It is a client's program; see `raft_lab.kv.clients.process`. Its pod exits when it returns."""


class Holder(NamedTuple):
    """A value of the key, and how long the key had it."""

    name: str
    period: Period


@dataclass(frozen=True)
class Ticket:
    """A ticket. Its `token` is the revision of the write in the log's `entry`, which is an index and a term."""

    pod: str
    token: int
    entry: tuple[int, int]
    seat: int
    customer: str = ""
    is_refused: bool = False
    time_s: float = 0


class PodsOnEtcd:
    """Pods that run an elector as clients of a cluster. At first, the key is empty.

    Attributes:
        work: when each pod worked, by its name.
        holders: the values of the key, in order.
    """

    max_yields = 600  # of one pod; the lesson's elector needs fewer than 70 in 45 s

    def __init__(self, elector: Elector, cluster: Cluster, rule: pods.MayTakeOver = pods.usual_may_take_over) -> None:
        self._elector = elector
        self._rule = rule
        self.work: dict[str, list[Period]] = {}
        self.holders = [Holder("", Period(0, math.inf))]
        self._clients = clients = Clients(cluster)
        clients.finish(clients.start(one_request(Put(KEY, b"")), member=cluster.leader))
        self._start_us = clients.now_us
        clients.start(self._watch_the_key())

    def time_s(self) -> float:
        """Return how long the run has lasted."""
        return (self._clients.now_us - self._start_us) / SECOND

    def _start_pod(self, name: str, member: str | None = None) -> Process:
        clock_s = len(self.work) * _CLOCKS_APART_S
        pod = Pod(name, clock_s, self.time_s, self.work.setdefault(name, []), self._rule)
        return self._clients.start(self._run_pod(pod), name, member)

    def _watch_the_key(self) -> Program:
        watch = yield WatchCreate(KEY)
        while True:
            for response in (yield watch):
                for event in response.events:
                    self._note_holder(event.kv.value.decode(errors="replace"))

    def _note_holder(self, name: str) -> None:
        if name != self.holders[-1].name:
            self.holders[-1].period.end_s = self.time_s()
            self.holders.append(Holder(name, Period(self.time_s(), math.inf)))

    def _run_pod(self, pod: Pod) -> Program:
        name = pod.name
        program = explained("An elector takes one argument, its pod", self._elector, pod)
        watches = ProgramsWatches()
        outcome = None
        try:
            for _ in range(self.max_yields):
                self._update(name, watches)
                yielded = self._resume(name, program, outcome)
                outcome = yield from self._carry_out(pod, watches, yielded)
        except StopIteration:
            pod.work_until(pod.clock())  # the work ends with its process
            return
        finally:
            with suppress(Exception):  # its `finally` blocks can loop or yield, too
                limited(self._elector, name, program.close)
        raise HandlerError(
            f"The elector of {name} has yielded {self.max_yields} times in {self.time_s():.1f} s. "
            f"Let it wait longer in every round. {_HOW_TO_WAIT}"
        )

    def _resume(self, name: str, program: Program, outcome: Any) -> Any:
        """Run an elector up to its next `yield`, and return what it yields."""
        resume = program.throw if isinstance(outcome, Exception) else program.send
        try:
            return limited(self._elector, name, resume, outcome)
        except (StopIteration, HandlerError):
            raise
        except Exception as error:
            is_from_etcd = error is outcome and isinstance(error, EtcdError | Unknown)
            advice = "A request can fail, so catch EtcdError and Unknown." if is_from_etcd else ""
            raise HandlerError(f"The elector of {name} fails: {explain(error, advice)}") from None

    def _carry_out(self, pod: Pod, watches: ProgramsWatches, yielded: object) -> Program:
        """Do what an elector has yielded. Return what its `yield` returns or raises."""
        match meaning_of(yielded, round(pod.clock() * SECOND), advice="`pod.work_until` needs no `yield`."):
            case ResumeAtOnce(outcome):
                return outcome
            case SleepFor(us):
                return (yield Pause(us))
            case SendRequest(request, limit_us):
                return (yield from self._send(pod.name, request, limit_us))
            case WatchCreate() as request:
                return watches.begin(request, self._store())
            case BaseWatch() as watch:
                while not (responses := watch.hand_over()):
                    yield Pause(_WATCH_DELAY_US)
                    self._update(pod.name, watches)
                return responses

    def _send(self, name: str, request: Any, limit_us: int | None) -> Program:
        if self._is_cut_off(name):
            timeout_us = _TIMEOUT_US if limit_us is None else min(limit_us, _TIMEOUT_US)
            yield Pause(timeout_us)
            return Unknown(request, timeout_us)
        try:
            return (yield request if limit_us is None else Within(limit_us, request))
        except (EtcdError, Unknown) as error:
            return error

    def _update(self, name: str, watches: ProgramsWatches) -> None:
        """Pass the latest changes to a pod's watches. Those of a pod that is cut off fall silent."""
        if not self._is_cut_off(name):
            watches.look(self._store())

    def _is_cut_off(self, name: str) -> bool:
        return False

    def _store(self) -> Store:
        return committed_store(self._clients.heard.world)


class ElectorRun(PodsOnEtcd):
    """A finished run. Two pods start at once, and one of them is cut off later.

    Raises:
        HandlerError: the elector has a mistake that keeps it from running.
    """

    def __init__(self, elector: Elector) -> None:
        if not (inspect.isfunction(elector) and inspect.isgeneratorfunction(elector)):
            raise HandlerError("An elector is a function that uses `yield`. Pass its name: two_pods_run(elector).")
        if "sleep" in elector.__code__.co_names:  # the limit on its work would stop it only after days
            raise HandlerError(f"`sleep` does not move the pods' simulated clocks. {_HOW_TO_WAIT}")
        cluster = running_etcd(USUAL_SEED)
        super().__init__(elector, cluster)
        processes = [self._start_pod(name, cluster.leader) for name in (CUT_POD, "pod-b")]
        self._clients.run_until(lambda: self.time_s() >= RUN_S or any(process.error for process in processes))
        for process in processes:
            self._clients.stop(process)
        for process in processes:
            if process.error:
                raise process.error.with_traceback(None) from None

    def overlaps(self) -> list[Period]:
        """Return the periods in which both pods worked."""
        of_a, of_b = self.work.values()
        shared = [Period(max(a.begin_s, b.begin_s), min(a.end_s, b.end_s, RUN_S)) for a in of_a for b in of_b]
        return [period for period in shared if period.begin_s < period.end_s]

    def time_s(self) -> float:
        """Return how long the run has lasted, but at most its planned length."""
        return min(super().time_s(), RUN_S)

    def _is_cut_off(self, name: str) -> bool:
        return name == CUT_POD and self.time_s() >= CUT_AT_S
