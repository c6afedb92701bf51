"""A scripted API server that records its calls, like the one in client-go's own tests, and a clock that only tests
move."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.election.context import Ask, Context, Sleep
from raft_lab.kube.election.elector import LeaderCallbacks, LeaderElectionConfig, LeaderElector
from raft_lab.kube.election.locks import new_lock
from raft_lab.kube.records import ANNOTATION, LeaderElectionRecord, annotation_of, spec_of
from raft_lab.kv.clients.process import Program

SECOND = 1_000_000
BEGIN = 1_700_000_000 * SECOND

NOT_FOUND = ApiError(404, "NotFound", 'leases.coordination.k8s.io "bar" not found')
CONFLICT = ApiError(409, "Conflict", "the object has been modified; please apply your changes to the latest version")


def verb(request: Any) -> str:
    return type(request).__name__.lower()


def object_with(record: LeaderElectionRecord | None, lock_type: str = "leases") -> dict[str, Any]:
    """Return the object foo/bar as the API would, without a record if it is None."""
    metadata: dict[str, Any] = {"namespace": "foo", "name": "bar", "resourceVersion": "1"}
    if lock_type == "leases":
        return {"metadata": metadata, "spec": spec_of(record) if record else {}}
    if record:
        metadata["annotations"] = {ANNOTATION: annotation_of(record)}
    return {"metadata": metadata}


class ScriptedApi:
    """Answer each verb with a given function, and record the calls."""

    def __init__(self, **answers: Callable[[Any], Any]) -> None:
        self.answers = answers
        self.calls: list[str] = []

    def __call__(self, request: Any) -> Any:
        self.calls.append(verb(request))
        assert verb(request) in self.answers, f"nobody expected {request}"
        answer = self.answers[verb(request)](request)
        if isinstance(answer, Exception):
            raise answer
        return answer


class OneObject(ScriptedApi):
    """An API with one object, which can be read, created and updated. Its versions grow as in etcd."""

    def __init__(self, stored: dict[str, Any] | None = None) -> None:
        super().__init__(get=self.get, create=self.create, update=self.update)
        self.object = stored
        self.version = 1

    def get(self, request: Any) -> Any:
        return self.object or NOT_FOUND

    def create(self, request: Any) -> Any:
        return ApiError(409, "AlreadyExists", "already exists") if self.object else self.written(request.object)

    def update(self, request: Any) -> Any:
        if self.object is None:
            return NOT_FOUND
        if request.object["metadata"].get("resourceVersion") != self.object["metadata"]["resourceVersion"]:
            return CONFLICT
        return self.written(request.object)

    def written(self, changed: dict[str, Any]) -> dict[str, Any]:
        self.version += 1
        self.object = {**changed, "metadata": {**changed["metadata"], "resourceVersion": str(self.version)}}
        return self.object


class Reports:
    """What an elector has reported to its callbacks and its recorder."""

    def __init__(self) -> None:
        self.calls: list[str] = []
        self.events: list[str] = []
        self.leading: Context | None = None

    def started(self, context: Context) -> None:
        self.leading = context
        self.calls.append("started")

    def callbacks(self) -> LeaderCallbacks:
        return LeaderCallbacks(
            self.started,
            lambda: self.calls.append("stopped"),
            lambda identity: self.calls.append(f"leader is {identity!r}"),
        )


class FakeClock:
    """A clock that moves only when it is told to, as in client-go's tests, and by `tick_us` at every look."""

    def __init__(self, now_us: int = 0, tick_us: int = 0) -> None:
        self.time_us = now_us
        self.tick_us = tick_us

    def now_us(self) -> int:
        self.time_us += self.tick_us
        return self.time_us

    def wall_us(self) -> int:
        return self.now_us()

    def step(self, us: int) -> None:
        self.time_us += us


def run_program(program: Program, answer: Callable[[Any], Any], clock: FakeClock) -> Any:
    """Run a program to its end. Its requests are answered at once, and the clock steps over its sleeps."""
    result: Any = None
    try:
        while True:
            wait = program.throw(result) if isinstance(result, Exception) else program.send(result)
            result = _answer_to(wait, answer) if isinstance(wait, Ask) else _sleep(wait, clock)
    except StopIteration as end:
        return end.value


def _answer_to(ask: Ask, answer: Callable[[Any], Any]) -> Any:
    """Return the answer to a request, or its error."""
    if error := ask.context.error:
        return error
    try:
        return answer(ask.request)
    except RaftLabError as refusal:
        return refusal


def _sleep(sleep: Sleep, clock: FakeClock) -> None:
    if sleep.context.done:
        return
    deadline_us = sleep.context.deadline_us
    lasts_us = sleep.us if deadline_us is None else min(sleep.us, deadline_us - clock.time_us)
    clock.step(max(lasts_us, 0))


class Candidate:
    """The candidate "baz" for the lock foo/bar. The test runs it step by step."""

    def __init__(self, api: Callable[[Any], Any], lock_type: str = "leases", **config: Any) -> None:
        self.api = api
        self.clock = FakeClock(BEGIN, tick_us=1)
        self.reports = Reports()
        self.lock = new_lock(lock_type, "foo", "bar", "baz", recorder=self.reports.events.append)
        self.context = Context(self.clock)
        durations = {"lease_duration_us": 10 * SECOND, "renew_deadline_us": 5 * SECOND, "retry_period_us": 2 * SECOND}
        self.elector = LeaderElector(
            LeaderElectionConfig(self.lock, self.reports.callbacks(), **{**durations, **config}), self.clock
        )

    def do(self, program: Any) -> Any:
        return run_program(program, self.api, self.clock)

    def observes(self, record: LeaderElectionRecord, time_us: int) -> None:
        self.elector.observed_record = record
        self.elector.observed_raw_record = annotation_of(record).encode()
        self.elector.observed_time_us = time_us
