"""The processes of pods: how they start, run and end, and what the timeline records about them."""

import copy
from collections.abc import Hashable, Mapping
from functools import cached_property
from typing import Any, NamedTuple, Self

from raft_lab.kube.election.context import DEADLINE_EXCEEDED, Ask, Context, NoAnswer, Sleep, Wait
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.election.settings import MAX_DURATION_S, OLDER_VERSION, Settings, duration_us, new_candidate, to_us
from raft_lab.kube.pods.guarded import TRANSITIONS, Guarded, Turn, work
from raft_lab.kube.pods.network import Chance, Network
from raft_lab.kube.pods.observer import Observer
from raft_lab.kube.pods.pod import DELETED, ENDED, FOREVER_US, NOT_STARTED, RUNNING, Call, Pod, PodClock, PodView, view
from raft_lab.kube.pods.timeline import BELIEVES, CUT, DOWN, PAUSED, WORKS, Timeline
from raft_lab.kv.client import KV
from raft_lab.kv.clients.clients import Clients, clients_of
from raft_lab.kv.clients.process import NOBODY, Process, Program, Until
from raft_lab.sim import ActionRefused, Cluster

_FROM_THE_TAPE = frozenset({
    "cluster", "election", "guarded", "has_begun", "name", "namespace", "network", "pods", "settings", "timeline",
    "views", "_chance", "_clients", "_given", "_handles", "_latest_views", "_observer",
})  # fmt: skip
"""The attributes that a copy gets by repeating the run."""


class _EndOfWait(NamedTuple):
    """When a thread's wait ends, unless something changes before that."""

    due_us: int  # in the cluster's time
    is_answered: bool  # whether the answer to its request came in time


class PodLifecycle:
    """Pods, and everything between them and the cluster. `PodActions` adds the actions for users.

    Everything here follows from the steps of the cluster; see `raft_lab.kv.clients.replaying`. When the cluster
    goes back to an earlier step, the pods start over and repeat what they did up to that step.
    """

    def _join(self, clients: Clients, name: str) -> None:
        self.name = name  # the name of these pods together, on the cluster's tape
        self.cluster: Cluster = clients.cluster
        self._clients = clients
        self._handles: dict[Hashable, Any] = {}  # the objects that users can hold; see `_as_handle`

    @classmethod
    def _in_cluster(cls, cluster: Cluster, name: str, given: Mapping[str, Any]) -> Self:
        """Return the electors of this name in a copied or saved run, even if it is at a step before their election."""
        clients = clients_of(cluster)
        if name not in clients.elections:
            absent = cls.__new__(cls)
            absent._join(clients, name)
            absent._given = given
            absent.start_over()
            clients.elections[name] = absent
        electors: Self = clients.elections[name]
        electors.__class__ = cls  # the tape does not know of a user's subclass
        return electors

    def __reduce__(self) -> tuple[Any, ...]:
        """Copy or pickle only the cluster, whose copy repeats what the pods did."""
        if self.cluster.tape.first:
            raise ActionRefused("the beginning of this run was deleted, so its pods cannot be copied")
        other_attributes = {name: value for name, value in vars(self).items() if name not in _FROM_THE_TAPE}
        return self._in_cluster, (self.cluster, self.name, self._given), other_attributes

    def _pod_in_copy(self, name: str, starts: int) -> Pod:
        if (name, starts) not in self._handles:
            raise ActionRefused(f"{name} cannot be copied, because the cluster has gone back to before its start")
        pod: Pod = self._handles[name, starts]
        return pod

    def __copy__(self) -> Self:
        return copy.deepcopy(self)

    @cached_property
    def kv(self) -> KV:
        """A client of the etcd cluster, for a look at the keys behind the API."""
        return KV(self.cluster, name="kubectl")

    def _as_handle[T](self, key: Hashable, new: T) -> T:
        """Return `new`, or give its state to the object that users got for the same thing before going back."""
        handle: T = self._handles.setdefault(key, new)
        vars(handle).update(vars(new))
        return handle

    @classmethod
    def usual(cls) -> dict[str, Any]:
        """Return the defaults of the keyword arguments of `Electors`. Saved runs omit arguments that have them."""
        return dict(cls.__init__.__kwdefaults__ or {})

    def start_over(self) -> None:
        """Forget the pods and all that they did. The cluster's clients call this before they repeat a run."""
        arguments = {**self.usual(), **self._given}
        latency_us = _latency_us(arguments.pop("latency"))
        faults = arguments.pop("faults")
        seed = arguments.pop("seed")
        self.namespace: str = arguments.pop("namespace")
        self.election: str = arguments.pop("election")
        guarded = Guarded(f"guarded/{self.namespace}/{self.election}", arguments.pop("fencing"))
        self.guarded = self._as_handle("guarded", guarded)
        # All remaining arguments are settings. Only a run from before raft_lab 2.1 names no version of client-go.
        self.settings = Settings(client_go=OLDER_VERSION).with_changes(arguments)

        self.has_begun = False
        self.pods: dict[str, Pod] = {}
        for handle in self._handles.values():
            if isinstance(handle, Pod):
                handle.state = NOT_STARTED
        self.timeline = self._as_handle("timeline", Timeline(self.cluster))
        self.views: list[tuple[int, tuple[PodView, ...]]] = []
        self._latest_views: dict[str, PodView] = {}
        self._chance = Chance(self.cluster.seed if seed is None else seed)
        self._observer = Observer(
            self.namespace, self.election, self.settings.resource, self.guarded, self.timeline, self._clients
        )
        network = Network(
            self._clients,
            self._chance,
            latency_us,
            faults,
            on_performed=self._observer.server_answered,
            owner=self.name,
        )
        self.network = self._as_handle("network", network)

    def begin(self, given: Mapping[str, Any]) -> None:
        """Begin the election, without any pods. The cluster's clients call this when they reach its step on the tape.

        Args:
            given: the keyword arguments of `Electors` that differ from their defaults, and always `client_go`.
        """
        self._given = given
        self.start_over()
        self._observer.listen()
        self.has_begun = True

    @property
    def now_us(self) -> int:
        """The cluster's time, in microseconds."""
        return self._clients.now_us

    # Processes

    def _start_process(self, name: str, identity: str, changes: Mapping[str, Any]) -> Pod:
        """Start a pod's first process, or the next one. It inherits the settings and the cuts of the previous one.

        If `identity` is empty, the process gets a unique one, that of the previous process, or the pod's name.
        """
        previous = self.pods.get(name)
        starts = previous.starts + 1 if previous else 1
        inherited = previous.settings if previous else self.settings
        settings = inherited.with_changes(changes)
        if not identity:
            identity = _default_identity(name, starts, settings, previous)

        clock = PodClock(lambda: self.now_us, settings.speed, to_us(settings.offset))
        pod: Pod  # the callbacks use it only after it exists
        candidate = new_candidate(
            settings,
            namespace=self.namespace,
            election=self.election,
            identity=identity,
            clock=clock,
            jitter=lambda: self._jitter(pod),
            on_started_leading=lambda leading: self._started_leading(pod, leading),
            on_event=lambda text: self._note(pod, text),
        )
        pod = self._as_handle((name, starts), Pod(name, identity, settings, clock, Context(clock), starts, candidate))
        pod._found_by = PodLifecycle._pod_in_copy, (self, name, starts)
        if previous:
            pod.cuts = previous.cuts
        self.pods[name] = pod
        self._start_thread(pod, _main(pod))
        self._changed(pod, "starts")
        return pod

    def _jitter(self, pod: Pod) -> float:
        if pod.settings.jitter is not None:
            return pod.settings.jitter
        return self._chance.fraction(f"jitter {pod.name} {pod.starts}")

    def _started_leading(self, pod: Pod, leading: Context) -> None:
        """Handle OnStartedLeading: start the leader's work, with its fencing token."""
        work_context = leading
        if pod.settings.time_to_stop:
            work_context = Context(pod.clock)
            self._start_thread(pod, _cancel_late(leading, work_context, to_us(pod.settings.time_to_stop)))
        version = int(pod.candidate.lock.resource_version)
        transitions = pod.elector.observed_record.leader_transitions
        token = transitions if self.guarded.fencing == TRANSITIONS else version
        pod.work = work_context
        pod.turn = Turn(pod.identity, version, token)
        self._note(pod, f"OnStartedLeading, acquired at resourceVersion {version}")
        if pod.settings.work_every:
            self._start_thread(pod, work(self.guarded, pod.turn, to_us(pod.settings.work_every), work_context))

    def _start_thread(self, pod: Pod, program: Program) -> None:
        thread = Process(NOBODY, program)  # `_run_thread` needs the thread, so the program is wrapped afterwards
        thread.program = self._run_thread(pod, thread, program)
        thread.wakes_us = self.now_us
        pod.threads.append(thread)
        self._clients.processes.append(thread)

    def _run_thread(self, pod: Pod, thread: Process, program: Program) -> Program:
        """Run a pod's program, which yields `Ask` and `Sleep`, as a program of the cluster's clients."""
        outcome: Any = None  # of the last wait: an answer, an error, or None after a sleep
        while True:
            try:
                wait = program.throw(outcome) if isinstance(outcome, Exception) else program.send(outcome)
            except StopIteration as end:
                self._thread_ended(pod, thread, reason=end.value)
                return
            call = None
            if isinstance(wait, Ask) and not wait.context.done:  # otherwise the request fails without being sent
                call = self.network.send(pod, wait.request)
            self._changed(pod)
            outcome = yield from self._wait(pod, wait, call)

    def _thread_ended(self, pod: Pod, thread: Process, reason: str | None) -> None:
        """Remove a thread. If it was the candidate, the whole process ends."""
        is_candidate = thread is pod.threads[0]
        pod.threads.remove(thread)
        if is_candidate:
            self._end(pod, ENDED, f"ends: {reason}" if reason else "ends")
        else:
            self._changed(pod)

    def _wait(self, pod: Pod, wait: Wait, call: Call | None) -> Program:
        """Wait until a pod's program can go on. Return the answer or the error of a request, and None after a sleep."""
        limit_us = _limit_us(wait, pod.clock)
        end = self._end_of_wait(pod, wait, call, limit_us)
        try:
            while True:
                yield Until(pod.alarm_us(end.due_us))
                if end.due_us <= self.now_us and pod.state == RUNNING:
                    break
                # A change of the pod has woken the thread early: an answer, a pause, a new clock speed or a stop.
                end = self._end_of_wait(pod, wait, call, limit_us)
        finally:  # also if the process is killed while it waits
            if call is not None and not end.is_answered:
                call.given_up = True
        if isinstance(wait, Sleep):
            return None
        if call is not None and end.is_answered:
            return call.outcome
        return wait.context.error or NoAnswer(DEADLINE_EXCEEDED)

    def _end_of_wait(self, pod: Pod, wait: Wait, call: Call | None, limit_us: int | None) -> _EndOfWait:
        """Return when a wait ends: now if it is canceled, otherwise with the answer, or at the pod's `limit_us`."""
        due_us = FOREVER_US if limit_us is None else pod.clock.real_us(limit_us)
        is_answered = False
        if call is not None and call.received_us is not None:
            is_answered = call.received_us <= due_us  # it counts even if the pod was paused when it came
            due_us = min(due_us, call.received_us)
        if wait.context.canceled:
            due_us = self.now_us
        return _EndOfWait(due_us, is_answered)

    def _end(self, pod: Pod, state: str, event: str) -> None:
        """End a pod's process, and plan the next one if its settings say so."""
        for thread in pod.threads:
            self._clients.end(thread)
        pod.threads = []
        pod.state = state
        restart_after = pod.settings.restart_after
        if restart_after is not None and state != DELETED:
            self._clients.at(self.now_us + to_us(restart_after), lambda: self._restart(pod))
        self.timeline.note(self.now_us, pod.name, event, is_exit=state == ENDED)
        self._changed(pod)

    def _restart(self, pod: Pod) -> None:
        """Perform a planned restart, unless the user has restarted or deleted the pod in the meantime."""
        is_replaced = self.pods[pod.name] is not pod
        if not is_replaced and pod.state != DELETED:
            self._start_process(pod.name, identity="", changes={})

    def _resume(self, pod: Pod) -> None:
        """End a pause, unless it has already ended, or a second pause has made it longer."""
        if pod.state == PAUSED and self.now_us >= pod.paused_until_us:
            pod.state = RUNNING
            self._changed(pod, "resumes")

    # Records

    def _note(self, pod: Pod, event: str) -> None:
        self.timeline.note(self.now_us, pod.name, event)

    def _changed(self, pod: Pod, event: str = "") -> None:
        """Wake a pod's threads, and record its new state. `event` says in a few words what has happened."""
        if event:
            self._note(pod, event)
        pod.wake(self.now_us)

        seen = view(pod)
        self._latest_views[pod.name] = seen
        step = self._clients.heard  # the latest step of the cluster that the pods know of
        self.views.append((step.id, tuple(self._latest_views.values())))
        self._mark_intervals(pod, seen)

    def _mark_intervals(self, pod: Pod, seen: PodView) -> None:
        """Begin or end the pod's intervals on the timeline, so that they match its present state."""
        is_paused = seen.state == PAUSED
        facts = {
            BELIEVES: seen.believes,
            WORKS: seen.works and not is_paused,
            PAUSED: is_paused,
            CUT: seen.cut,
            DOWN: not pod.lives,
        }
        for fact, is_true in facts.items():
            self.timeline.mark(self.now_us, pod.name, fact, is_true)


def _main(pod: Pod) -> Program:
    """Run a pod's candidate, and then give its work the time that it needs to stop. Return why the candidate ended."""
    reason = yield from pod.candidate.run(pod.context)
    if pod.settings.time_to_stop and pod.work is not None:
        yield Sleep(to_us(pod.settings.time_to_stop), pod.work)
    return reason


def _cancel_late(leading: Context, work_context: Context, delay_us: int) -> Program:
    """Cancel the work some time after the elector has asked it to stop."""
    yield Sleep(int(MAX_DURATION_S) * SECOND, leading)
    yield Sleep(delay_us, work_context)
    work_context.cancel()


def _default_identity(name: str, starts: int, settings: Settings, previous: Pod | None) -> str:
    """Return the identity of a new process for which the user has not chosen one."""
    if settings.unique_identity:
        return f"{name}_{starts}"
    if previous:
        return previous.identity
    return name


def _latency_us(latency: tuple[float, float]) -> tuple[int, int]:
    shortest_us, longest_us = duration_us(latency[0], "a latency"), duration_us(latency[1], "a latency")
    if shortest_us > longest_us:
        raise ValueError(f"latency must be the shortest and the longest time of a message, not {latency!r}")
    return shortest_us, longest_us


def _limit_us(wait: Wait, clock: PodClock) -> int | None:
    """Return when a wait ends at the latest, by the pod's clock; None for a request without a deadline."""
    deadline_us = wait.context.deadline_us
    if isinstance(wait, Ask):
        return deadline_us
    end_us = clock.now_us() + wait.us
    return end_us if deadline_us is None else min(end_us, deadline_us)
