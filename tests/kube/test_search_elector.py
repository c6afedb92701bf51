"""The search contains the rules of an election a second time, as values. In random runs, two such pods do exactly what
two `LeaderElector`s do with a Lease."""

from __future__ import annotations

import os
import random
from typing import Any

import pytest

from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.election.context import Ask, Context, NoAnswer
from raft_lab.kube.election.elector import SECOND, LeaderCallbacks, LeaderElectionConfig, LeaderElector
from raft_lab.kube.records import LeaderElectionRecord
from raft_lab.kube.search.elector import Phase, Rules
from raft_lab.kube.search.pod import Pod, Verb
from raft_lab.kube.search.search import Question, Search

RUNS = int(os.environ.get("RAFT_LAB_RUNS", "300"))
SETTINGS = [(15, 10, 2), (6, 4, 1), (5, 4, 3), (9, 4, 2)]


class FakeLease:
    """The Lease at the API server."""

    record: LeaderElectionRecord | None = None
    version = 0

    def perform(self, verb: str, record: LeaderElectionRecord | None, version: int) -> Any:
        """Return the record and its version, or the API server's error."""
        exists = self.record is not None
        if verb != "create" and not exists:
            return ApiError(404, "NotFound", "")
        if verb == "create" and exists:
            return ApiError(409, "AlreadyExists", "")
        if verb == "update" and version != self.version:
            return ApiError(409, "Conflict", "")
        if verb != "read" and record != self.record:  # the same record again changes nothing
            self.record, self.version = record, self.version + 1
        return self.record, self.version


class Lock:
    """A lock for `LeaderElector` that asks such a Lease."""

    version = 0

    def __init__(self, identity: str, timeout: int) -> None:
        self.identity, self.timeout = identity, timeout

    def _ask(self, context: Context, *request: Any) -> Any:
        record, self.version = yield Ask((*request, self.version), context.with_timeout(self.timeout * SECOND))
        return record

    def get(self, context: Context) -> Any:
        record = yield from self._ask(context, "read", None)
        return record, repr(record).encode()

    def create(self, context: Context, record: LeaderElectionRecord) -> Any:
        return self._ask(context, "create", record)

    def update(self, context: Context, record: LeaderElectionRecord) -> Any:
        return self._ask(context, "update", record)

    def record_event(self, text: str) -> None: ...


class RunningPod:
    """A `LeaderElector` that does what happens in a run of the search."""

    now = 0  # in half seconds

    def __init__(self, name: str, rules: Rules) -> None:
        self.work: list[Context] = []
        self.answer: Any = None
        self.wait: Any = None
        self.slow = False
        self.attempts = 0
        durations = (us * SECOND for us in rules[:3])
        lock: Any = Lock(name, max(1, (rules.deadline + 1) // 2))
        config = LeaderElectionConfig(lock, LeaderCallbacks(self.work.append, lambda: None), *durations)
        self.elector = LeaderElector(config, self, lambda: 0)
        self.program = self.elector.run(Context(self))

    def now_us(self) -> int:
        return self.now // 2 * SECOND  # the search counts whole seconds, by each pod's own clock

    def wall_us(self) -> int:
        self.attempts += 1  # no two records of a pod have the same time
        return self.attempts

    def proceed(self, answer: Any = None) -> None:
        """Continue the program, until it has to wait for time or for an answer."""
        try:
            self.wait = self.program.throw(answer) if isinstance(answer, Exception) else self.program.send(answer)
            while self.wait.context.done:
                error = self.wait.context.error
                self.wait = self.program.throw(error) if isinstance(self.wait, Ask) else self.program.send(None)
        except StopIteration:
            self.wait = None

    def do(self, verb: Verb, lease: FakeLease) -> None:
        match verb:
            case Verb.START:
                self.proceed()
            case Verb.WAKE:
                self.answer = None
                self.proceed(self.wait.context.error or NoAnswer("late") if isinstance(self.wait, Ask) else None)
            case Verb.ANSWER | Verb.TAKE | Verb.RENEW:
                late = self.wait.context.deadline_us < self.now_us()
                answer = lease.perform(*self.wait.request)
                self.answer = NoAnswer("late") if late else answer
            case Verb.MEND if self.answer is not None and self.wait.context.deadline_us < self.now_us():
                self.answer = NoAnswer("late")
            case Verb.HEAR:
                answer, self.answer = self.answer, None
                self.proceed(answer)
            case Verb.SLOW_CLOCK:
                self.slow = True

    def expect_same(self, pod: Pod) -> None:
        """Check that the pod of the search is in the same state."""
        elector = pod.elector
        if elector.phase is Phase.NOT_STARTED:
            return
        assert (self.wait is None) == (elector.phase is Phase.ENDED)
        if self.wait is None:
            return
        assert self.elector.is_leader == elector.leads
        assert bool(self.work and not self.work[0].canceled) == (elector.turn is not None)
        verbs = {Phase.SLEEPING: "", Phase.TAKING: "update", Phase.RENEWING: "update", Phase.CREATING: "create"}
        verb, record, _ = self.wait.request if isinstance(self.wait, Ask) else ("", None, 0)
        assert verb == verbs.get(elector.phase, "read")
        assert record is None or record.leader_transitions == elector.transitions


def run(seed: int) -> None:
    """Let both do the same for a while."""
    pick = random.Random(seed)
    lease, duration, deadline, retry = FakeLease(), *pick.choice(SETTINGS)
    rules = Rules(duration, deadline, retry, (False,) * duration + (True,))
    faults = (Verb.PAUSE, Verb.CUT) * 5 + (Verb.SLOW_CLOCK, Verb.DELETE_LEASE, Verb.DELETE_LEASE)
    search = Search(Question(rules, faults, lambda *_: (True, None), by_transitions=True))
    world, running = search.start(), [RunningPod(name, rules) for name in ("pod-a", "pod-b")]
    for _ in range(300):
        moves = list(search.following(world))
        rare = [move for move in moves if move[0] in faults]
        usual = [move for move in moves if move not in rare and move[0] is not Verb.WRITE]
        verb, pod, world = pick.choice(rare if rare and pick.random() < 0.05 else usual or moves)
        if verb is Verb.TICK:
            for running_pod in running:
                running_pod.now += 1 if running_pod.slow else 2
        elif verb is Verb.DELETE_LEASE:
            lease.record = None
        else:
            running[pod].do(verb, lease)
        for running_pod, model_pod in zip(running, world.pods, strict=True):
            running_pod.expect_same(model_pod)
        assert (lease.record is not None) == world.lease.exists


@pytest.mark.parametrize("part", range(4))
def test_the_pods_of_the_search_do_what_electors_do(part: int) -> None:
    for seed in range(part, RUNS, 4):
        try:
            run(seed)
        except AssertionError as error:
            error.add_note(f"seed {seed}")
            raise
