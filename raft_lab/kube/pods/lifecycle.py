"""The processes of pods: how they start, run and end, and what the timeline records about them."""

from collections.abc import Mapping
from typing import Any

from raft_lab.kube.election.context import DEADLINE_EXCEEDED, Ask, Context, NoAnswer, Sleep, Wait
from raft_lab.kube.election.settings import Settings, duration_us, to_us
from raft_lab.kube.pods.guarded import TRANSITIONS, Guarded, Turn, work
from raft_lab.kube.pods.network import Chance, Network
from raft_lab.kube.pods.observer import Observer
from raft_lab.kube.pods.pod import DELETED, ENDED, FOREVER_US, RUNNING, Call, Pod, PodClock, PodView, view
from raft_lab.kube.pods.timeline import BELIEVES, CUT, DOWN, PAUSED, WORKS, Timeline
from raft_lab.kv.client import KV
from raft_lab.kv.clients.clients import Clients, Process, Program
from raft_lab.kv.clients.process import NOBODY, Until


class PodLifecycle:
    """Pods, and everything between them and the cluster. `Electors` adds the actions for users.

    All this follows from the steps of the cluster; see `raft_lab.kv.clients.Clients`. So when the cluster goes to
    another step, the pods go along: they start over, and do the same again.
    """

    def _join(self, clients: Clients, name: str) -> None:
        self.name = name  # of these pods together, on the tape of the cluster
        self.cluster = clients.cluster
        self.kv = KV(clients.cluster, name="kubectl")
        self._clients = clients

    @classmethod
    def usual(cls) -> dict[str, Any]:
        """Return the usual arguments, by name."""
        return dict(cls.__init__.__kwdefaults__ or {})

    def start_over(self) -> None:
        """Forget everything."""
        given = {**self.usual(), **self._given}
        latency, faults, seed = (given.pop(name) for name in ("latency", "faults", "seed"))
        latency_us = (duration_us(latency[0]), duration_us(latency[1]))
        if latency_us[0] > latency_us[1]:
            raise ValueError(f"latency must be the shortest and the longest time of a message, not {latency!r}")
        self.namespace = given.pop("namespace")
        self.election = given.pop("election")
        self.guarded = Guarded(f"guarded/{self.namespace}/{self.election}", given.pop("fencing"))
        self.settings = Settings().with_changes(given)
        self.has_begun = False
        self.pods: dict[str, Pod] = {}
        self.timeline = Timeline()
        self.views: list[tuple[int, tuple[PodView, ...]]] = []
        self._views: dict[str, PodView] = {}  # the latest of each pod
        self._chance = Chance(self.cluster.seed if seed is None else seed)
        self._observer = Observer(
            (self.namespace, self.election), self.settings.resource, self.guarded, self.timeline, self._clients
        )
        answered = self._observer.server_answered
        self.network = Network(self._clients, self._chance, latency_us, faults, answered, self.name)

    def begin(self, given: Mapping[str, Any]) -> None:
        """Begin the election, with these arguments of `Electors` that are not the usual ones. There are no pods yet."""
        self._given = given
        self.start_over()
        self._observer.listen()
        self.has_begun = True

    @property
    def now_us(self) -> int:
        return self._clients.now_us

    # Processes

    def _start_process(self, name: str, identity: str, settings: dict[str, Any]) -> Pod:
        """Start a pod's first process, or the next one."""
        before = self.pods.get(name)
        starts = before.starts + 1 if before else 1
        mine = (before or self).settings.with_changes(settings)
        if not identity and mine.unique_identity:
            identity = f"{name}_{starts}"
        identity = identity or (before.identity if before else name)
        clock = PodClock(lambda: self.now_us, mine.speed, to_us(mine.offset))
        pod: Pod
        candidate = mine.candidate(
            (self.namespace, self.election),
            identity,
            clock,
            lambda: self._chance.fraction(f"jitter {name} {starts}"),
            lambda work_context: self._started_leading(pod, work_context),
            lambda text: self._note(pod, text),
        )
        pod = Pod(name, identity, mine, clock, Context(clock), starts, candidate)
        if before:
            pod.cuts = before.cuts
        self.pods[name] = pod
        self._start_thread(pod, candidate.run(pod.context))
        self._changed(pod, "starts")
        return pod

    def _started_leading(self, pod: Pod, work_context: Context) -> None:
        """Handle OnStartedLeading: start the leader's work, with its fencing token."""
        pod.work = work_context
        version = int(pod.candidate.lock.resource_version)
        counts = self.guarded.fencing == TRANSITIONS
        pod.turn = Turn(pod.identity, version, pod.elector.observed_record.leader_transitions if counts else version)
        self._note(pod, f"OnStartedLeading, acquired at resourceVersion {version}")
        if every := pod.settings.work_every:
            self._start_thread(pod, work(self.guarded, pod.turn, to_us(every), work_context))

    def _start_thread(self, pod: Pod, program: Program) -> None:
        thread = Process(NOBODY, program)
        thread.program, thread.wakes_us = self._run(pod, thread, program), self.now_us
        pod.threads.append(thread)
        self._clients.processes.append(thread)

    def _run(self, pod: Pod, thread: Process, program: Program) -> Program:
        """Run a program of a pod as a client of the cluster."""
        told: Any = None
        while True:
            try:
                wish = program.throw(told) if isinstance(told, Exception) else program.send(told)
            except StopIteration as end:
                is_main = thread is pod.threads[0]
                pod.threads.remove(thread)
                if is_main:
                    self._end(pod, ENDED, f"ends: {end.value}" if end.value else "ends")
                else:
                    self._changed(pod)
                return
            call = self.network.send(pod, wish.request) if isinstance(wish, Ask) and not wish.context.done else None
            self._changed(pod)
            told = yield from self._wait(pod, wish, call)

    def _wait(self, pod: Pod, wish: Wait, call: Call | None) -> Program:
        """Wait by the pod's own clock until its program can go on, and return what the program is told then."""
        clock, context, is_answered = pod.clock, wish.context, False
        ends = [context.deadline_us, clock.now_us() + wish.us if isinstance(wish, Sleep) else None]
        due_us = FOREVER_US
        try:
            while due_us > self.now_us or pod.state != RUNNING:
                due = [clock.real_us(us) for us in ends if us is not None]
                if call is not None and call.received_us is not None:
                    # An answer counts if it came before the deadline, even if the pod was paused then.
                    is_answered = call.received_us <= min(due, default=FOREVER_US)
                    due.append(call.received_us)
                due_us = self.now_us if context.canceled else min(due, default=FOREVER_US)
                yield Until(due_us if pod.state == RUNNING else due_us + FOREVER_US)
        finally:
            if call is not None and not is_answered:
                call.given_up = True
        if call is not None and is_answered:
            return call.outcome
        return (context.error or NoAnswer(DEADLINE_EXCEEDED)) if isinstance(wish, Ask) else None

    def _end(self, pod: Pod, state: str, words: str) -> None:
        for thread in pod.threads:
            self._clients.end(thread)
        pod.state, pod.threads = state, []
        after = pod.settings.restart_after
        if after is not None and state != DELETED:
            self._clients.at(self.now_us + to_us(after), lambda: self._restart(pod))
        self._changed(pod, words)

    def _restart(self, pod: Pod) -> None:
        if self.pods[pod.name] is pod and pod.state != DELETED:
            self._start_process(pod.name, "", {})

    def _resume(self, pod: Pod) -> None:
        if pod.state == PAUSED and self.now_us >= pod.paused_until_us:
            pod.state = RUNNING
            self._changed(pod, "resumes")

    # Records

    def _note(self, pod: Pod, what: str) -> None:
        self.timeline.note(self.now_us, pod.name, what)

    def _changed(self, pod: Pod, what: str = "") -> None:
        """Record the new state of a pod, and in a few words what has happened."""
        if what:
            self._note(pod, what)
        pod.wake(self.now_us)
        now = self._views[pod.name] = view(pod)
        self.views.append((self._clients.heard.id, tuple(self._views.values())))
        is_paused = now.state == PAUSED
        facts = (BELIEVES, now.believes), (WORKS, now.works and not is_paused), (PAUSED, is_paused), (CUT, now.cut)
        for fact, is_so in (*facts, (DOWN, not pod.lives)):
            self.timeline.mark(self.now_us, pod.name, fact, is_so)
