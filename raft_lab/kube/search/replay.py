"""Repeat a run of the search with the lab's pods, to confirm it and to show it.

The search counts whole seconds and lets messages take no time. The lab's pods do neither. Two things keep both in step:
the replay waits until the Lease has been written as often as in the run, and candidates sleep as long as in the run.
"""

from collections.abc import Callable
from contextlib import suppress
from typing import NamedTuple

from raft_lab.kube.api.requests import Delete
from raft_lab.kube.election.context import Clock
from raft_lab.kube.election.elector import JITTER_FACTOR, SECOND, LeaderElectionConfig, LeaderElector
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.scenarios import CALM
from raft_lab.kube.search.elector import Phase
from raft_lab.kube.search.pod import FAULTS, Verb
from raft_lab.kube.search.search import FIRST_TOKEN, Question, Resource, Step
from raft_lab.kv.server import KVServer
from raft_lab.sim import ActionRefused, Cluster

PODS = ("pod-a", "pod-b")
AHEAD_S = 3600  # how far a wrong wall clock is ahead. client-go does not mind, but a student's function may.

_MESSAGE_US = 10_000  # how long each message takes
_EARLY_US = 100_000  # pauses and cuts end this much earlier than in the run, since a request may be about to time out
_EXTRA_SLEEP_S = 0.001  # candidates sleep a little longer, so that a lease that ends at this very moment is over

_EVENTS = (*FAULTS, Verb.RESUME, Verb.MEND, Verb.WRITE, Verb.ARRIVE)  # the moves that electors do not make themselves
_TAKE_ONE_MESSAGE = (Verb.ANSWER, Verb.HEAR, Verb.WAKE)
_CHANGE_THE_LEASE = (Verb.TAKE, Verb.RENEW, Verb.DELETE_LEASE)


class Replayed(NamedTuple):
    """The lab's pods after a replay, and whether they did the same harm as the pods of the search."""

    electors: Electors
    is_harmful: bool


def replay(
    run: list[Step], question: Question, elector: type[LeaderElector], fencing: str, pod_ahead: str | None
) -> Replayed:
    """Repeat a run with the lab's pods. The wall clock of `pod_ahead` is an hour ahead."""
    electors = _new_election(question, _sleeping_as_in(run, question, elector), fencing)
    settings = electors.settings
    patience_s = 2 * settings.lease_duration
    with suppress(ActionRefused):  # the Lease was not written as in the run
        _follow(run, electors, question.unit_us, pod_ahead, patience_s)
        electors.run_until(lambda: _is_harmful(electors, question), patience_s)
    is_harmful = _is_harmful(electors, question)
    electors.run(settings.renew_deadline + settings.retry_period)  # until the former leader has stopped
    return Replayed(electors, is_harmful)


def _new_election(question: Question, elector: type[LeaderElector], fencing: str) -> Electors:
    cluster = Cluster(1, server=KVServer, seed=7, timing=CALM)
    cluster.run_until(leader=True)
    unit_s = question.unit_us / SECOND
    electors = Electors(
        cluster,
        latency=(_MESSAGE_US / SECOND, _MESSAGE_US / SECOND),
        fencing=fencing,
        elector=elector,
        lease_duration=unit_s * question.rules.lease,
        renew_deadline=unit_s * question.rules.deadline,
        retry_period=unit_s * question.rules.retry,
    )
    if question.fence:
        # A new store has revision 1. After these writes, the Lease is created at the revision FIRST_TOKEN.
        for _ in range(FIRST_TOKEN - 2):
            electors.kv.put("other", "")
    return electors


def _sleeping_as_in(run: list[Step], question: Question, elector: type[LeaderElector]) -> type[LeaderElector]:
    """Return a subclass of `elector` whose random sleeps are those of the run, for as long as the run has any."""

    class InStep(elector):  # type: ignore[misc, valid-type]
        def __init__(self, config: LeaderElectionConfig, clock: Clock, jitter: Callable[[], float]) -> None:
            jitters = iter(_jitters(run, PODS.index(config.lock.identity), question.rules.retry))
            super().__init__(config, clock, lambda: next(jitters, jitter()))

    return InStep


def _jitters(run: list[Step], pod: int, retry: int) -> list[float]:
    """Return the random numbers that a candidate must draw to sleep as long between its attempts as in the run.

    A candidate that draws the number `jitter` sleeps `jitter * JITTER_FACTOR * retry` longer than the retry period.
    """
    jitters = []
    for step in run:
        elector = step.before[pod].elector
        is_sleeping_candidate = elector.phase is Phase.SLEEPING and elector.turn is None
        if step.verb is Verb.WAKE and step.pod == pod and is_sleeping_candidate:
            overslept = -elector.wakes_in
            jitters.append((overslept + _EXTRA_SLEEP_S) / (JITTER_FACTOR * retry))
    return jitters


def _follow(run: list[Step], electors: Electors, unit_us: int, pod_ahead: str | None, patience_s: float) -> None:
    """Start the pods and cause the faults of a run, each at its time."""
    due_us = electors.now_us  # when the next step of the run happens in the lab
    lease_versions = 0
    ticks_left = sum(step.verb is Verb.TICK for step in run)
    for step in run:
        pod = PODS[step.pod]
        if step.verb is Verb.START:
            electors.start(pod, offset=AHEAD_S if pod == pod_ahead else 0)
        elif step.verb is Verb.TICK:
            due_us += unit_us
            ticks_left -= 1
        elif step.verb in _TAKE_ONE_MESSAGE:
            due_us += _MESSAGE_US
        elif step.verb in _EVENTS:
            _run_to_event(step.verb, electors, due_us)
            units_left = ticks_left + 1  # the steps after the last tick also take time in the lab
            _cause(step.verb, electors, pod, rest_of_run_s=unit_us / SECOND * units_left)
        if step.verb in _CHANGE_THE_LEASE:
            lease_versions += 1
            _wait_for_versions(electors, lease_versions, patience_s)
            # Count from the real time of the write. Half a message later, the reply is still on its way.
            due_us = electors.now_us + _MESSAGE_US // 2


def _run_to_event(event: Verb, electors: Electors, due_us: int) -> None:
    """Let time pass until an event is due. The end of a pause or a cut comes a little earlier."""
    if event in (Verb.MEND, Verb.RESUME):
        due_us -= _EARLY_US
    electors.run(max(due_us - electors.now_us, 1) / SECOND)  # `run` needs a positive time


def _cause(event: Verb, electors: Electors, pod: str, rest_of_run_s: float) -> None:
    match event:
        case Verb.PAUSE:
            electors.pause(pod, rest_of_run_s)  # a later step of the run may end the pause earlier
        case Verb.RESUME:
            electors.resume(pod)
        case Verb.CUT:
            electors.cut(pod)
        case Verb.MEND:
            electors.mend(pod)
        case Verb.SLOW_CLOCK:
            electors.set_clock(pod, speed=0.5)
        case Verb.DELETE_LEASE:
            electors.ask(Delete("leases", "default", "demo"))
        case Verb.ARRIVE:
            _write_late(electors, pod)
        case Verb.WRITE | Verb.DELAY_WRITE:
            pass  # the lab's leaders write once a second anyway


def _wait_for_versions(electors: Electors, versions: int, patience_s: float) -> None:
    electors.run_until(lambda: len(electors.leases) >= versions, patience_s)


def _write_late(electors: Electors, pod: str) -> None:
    """Send one more write with the token of the pod's last one, as if the network had delayed it until now."""
    last = [write for write in electors.guarded.writes if write.who == pod][-1]
    electors.kv.ask(electors.guarded.request(last.token, last.turn, pod, last.number + 1))


def _is_harmful(electors: Electors, question: Question) -> bool:
    if question.fence is None:
        return len(electors.workers) > 1
    resource = Resource()
    for write in electors.guarded.writes:
        resource = resource.after_write(question.fence, write.turn, write.token)
    return resource.harmed
