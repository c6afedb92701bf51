"""Run the reader's elector in two pods, as clients of a simulated etcd, and record who works."""

import inspect
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, NamedTuple

from raft_lab.base.errors import HandlerError
from raft_lab.guard.explaining import explain, explained
from raft_lab.guard.work_limit import limited
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.starting import USUAL_SEED, running_etcd
from raft_lab.kv import Clients, EtcdError, Pause, Put, Unknown
from raft_lab.kv.clients.process import Program, one_request
from raft_lab.kv.protocol.requests import WatchCreate
from raft_lab.kv.server import REQUESTS

KEY = b"lease"
RUN_S = 45
CUT_POD = "pod-a"
CUT_AT_S = 15
_CLOCKS_AT_START_S = {"pod-a": 0, "pod-b": 3600}  # they differ, so an elector that compares two clocks fails
_TIMEOUT_US = 5 * SECOND
_MAX_YIELDS = 600  # of one pod; the lesson's elector needs fewer than 70
_HOW_TO_WAIT = "`yield Pause(2_000_000)` waits for 2 s, because a Pause counts microseconds."


@dataclass
class Period:
    """A part of the run, in seconds from its start."""

    begin_s: float
    end_s: float


class Pod:
    """What an elector can use of its pod: the `name`, the `clock`, and `work_until`."""

    def __init__(self, name: str, run_time_s: Callable[[], float], work: list[Period]) -> None:
        self.name = name
        self._run_time_s = run_time_s
        self._work = work

    def clock(self) -> float:
        """Return the time by this pod's own clock, in seconds."""
        return self._run_time_s() + _CLOCKS_AT_START_S[self.name]

    def work_until(self, deadline: float) -> None:
        """Work in the background until the pod's clock shows `deadline`. This replaces an earlier deadline."""
        if not isinstance(deadline, int | float):
            raise TypeError(f"work_until takes a time in seconds, such as pod.clock() + 12, not {deadline!r:.60}")
        now_s = self._run_time_s()
        end_s = min(max(now_s, deadline - _CLOCKS_AT_START_S[self.name]), RUN_S)
        if self._work and self._work[-1].end_s >= now_s:
            self._work[-1].end_s = end_s
        elif end_s > now_s:
            self._work.append(Period(now_s, end_s))


Elector = Callable[[Pod], Program]
"""The reader's function. It yields requests to etcd, and pauses. When it returns, its pod exits."""


class Holder(NamedTuple):
    """A value of the key, and how long the key had it."""

    name: str
    period: Period


class ElectorRun:
    """A finished run. Both pods start at once with an empty key, and one of them is cut off later.

    Attributes:
        work: when each pod worked, by its name.
        holders: the values of the key, in order.

    Raises:
        HandlerError: the elector has a mistake that keeps it from running.
    """

    def __init__(self, elector: Elector) -> None:
        if not (inspect.isfunction(elector) and inspect.isgeneratorfunction(elector)):
            raise HandlerError("An elector is a function that uses `yield`. Pass its name: two_pods_run(elector).")
        if "sleep" in elector.__code__.co_names:  # the limit on its work would stop it only after days
            raise HandlerError(f"`sleep` does not move the pods' simulated clocks. {_HOW_TO_WAIT}")
        self._elector: Elector = elector
        self.work: dict[str, list[Period]] = {name: [] for name in _CLOCKS_AT_START_S}
        self.holders = [Holder("", Period(0, RUN_S))]

        cluster = running_etcd(USUAL_SEED)
        self._clients = clients = Clients(cluster)
        clients.finish(clients.start(one_request(Put(KEY, b"")), member=cluster.leader))
        self._start_us = clients.now_us
        clients.start(self._watch_the_key())
        processes = [clients.start(self._run_pod(name), name, cluster.leader) for name in self.work]
        clients.run_until(lambda: self._time_s() >= RUN_S or any(process.error for process in processes))
        for process in processes:
            clients.stop(process)
        for process in processes:
            if process.error:
                raise process.error.with_traceback(None) from None

    def overlaps(self) -> list[Period]:
        """Return the periods in which both pods worked."""
        of_a, of_b = self.work.values()
        shared = [Period(max(a.begin_s, b.begin_s), min(a.end_s, b.end_s)) for a in of_a for b in of_b]
        return [period for period in shared if period.begin_s < period.end_s]

    def _time_s(self) -> float:
        return min((self._clients.now_us - self._start_us) / SECOND, RUN_S)

    def _watch_the_key(self) -> Program:
        watch = yield WatchCreate(KEY)
        while True:
            for response in (yield watch):
                for event in response.events:
                    self._note_holder(event.kv.value.decode(errors="replace"))

    def _note_holder(self, name: str) -> None:
        if name != self.holders[-1].name:
            self.holders[-1].period.end_s = self._time_s()
            self.holders.append(Holder(name, Period(self._time_s(), RUN_S)))

    def _run_pod(self, name: str) -> Program:
        pod = Pod(name, self._time_s, self.work[name])
        program = explained("An elector takes one argument, its pod", self._elector, pod)
        outcome = None
        try:
            for _ in range(_MAX_YIELDS):
                instruction = self._resume(name, program, outcome)
                outcome = yield from self._carry_out(name, instruction)
        except StopIteration:
            pod.work_until(pod.clock())  # the work ends with its process
            return
        finally:
            with suppress(Exception):  # its `finally` blocks can loop or yield, too
                limited(self._elector, name, program.close)
        raise HandlerError(
            f"The elector of {name} has yielded {_MAX_YIELDS} times in {self._time_s():.1f} s. "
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
            advice = "A request can fail, so catch EtcdError and Unknown." if error is outcome else ""
            raise HandlerError(f"The elector of {name} fails: {explain(error, advice)}") from None

    def _carry_out(self, name: str, instruction: Any) -> Program:
        """Pause, or send a request. Return its response or its error."""
        if isinstance(instruction, Pause):
            return (yield instruction)
        if not isinstance(instruction, REQUESTS):
            advice = 'Yield a request such as Range("lease"), or a Pause. `pod.work_until` needs no `yield`.'
            raise HandlerError(f"The elector of {name} yields {instruction!r:.60}. {advice}")
        request: Any = instruction
        if name == CUT_POD and self._time_s() >= CUT_AT_S:
            yield Pause(_TIMEOUT_US)
            return Unknown(request, _TIMEOUT_US)
        try:
            return (yield request)
        except (EtcdError, Unknown) as error:
            return error
