"""Applications that elect a leader through the Kubernetes API, in a cluster's simulated time.

    cluster = Cluster(3, server=KVServer)
    electors = Electors(cluster, fencing="resourceVersion")
    for name in ("pod-a", "pod-b", "pod-c"):
        electors.start(name)
    electors.run(20)                     # seconds
    electors.pause(electors.leader, 30)
    electors.run(40)
    electors.overlaps()                  # when two pods worked at the same time
    electors.guarded.rejected            # the writes that fencing has rejected

A run with the same seed is always the same, since every random number is a keyed hash. Arguments are seconds, as in
Kubernetes; recorded times are microseconds. On a live cluster (`raft_lab.serve`), the pods run in real time, and
kubectl shows their lease.

Pods go back in time with their cluster, and what you do then begins a new branch:

    electors.goto(12)                    # seconds
    electors.crash(electors.leader)
"""

from collections.abc import Callable
from contextlib import suppress
from functools import wraps
from typing import Any, TypeVar, cast

from raft_lab.base.values import FrozenMap
from raft_lab.kube.api.dispatch import perform
from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.api.kinds import SYSTEM_NAMESPACES
from raft_lab.kube.api.requests import Create, Delete, Get, List, Patch, Update
from raft_lab.kube.election.settings import CLIENT_GO, SIDECAR, Settings, duration_us, to_us
from raft_lab.kube.pods.guarded import NONE
from raft_lab.kube.pods.history import PodHistory
from raft_lab.kube.pods.network import FAILURES, Faults, Network
from raft_lab.kube.pods.observer import Lease
from raft_lab.kube.pods.pod import CRASHED, DELETED, Pod, PodView
from raft_lab.kube.pods.timeline import PAUSED, WORKS, Overlap
from raft_lab.kube.records import LeaderElectionRecord
from raft_lab.kv.clients.clients import Clients, Process, clients_of
from raft_lab.sim import ActionRefused, Cluster, UnknownName
from raft_lab.sim.actions import Arguments
from raft_lab.sim.questions import condition_of
from raft_lab.sim.saved import values

Method = TypeVar("Method", bound=Callable[..., Any])
_ACTIONS: dict[str, Callable[..., Any]] = {}  # what users can do to pods. Saved runs and share lines have these names.


def _action(method: Method) -> Method:
    """Add the action to the cluster's tape, so that the pods can do the same again after going back."""

    @wraps(method)
    def on_the_tape(self: "Electors", *by_place: Any, **by_name: Any) -> Any:
        return self._clients.instruct(self.name, method.__name__, Arguments(by_place, FrozenMap(by_name)))

    _ACTIONS[method.__name__] = method
    return cast("Method", on_the_tape)


class Electors(PodHistory):
    """Pods that elect a leader.

    Args:
        cluster: a cluster of `KVServer`s, which is the etcd behind the API server.
        election: the name of the object that is the lock.
        namespace: its namespace. It is created if it does not exist.
        fencing: what a write to the guarded key must contain: "none", "resourceVersion" or "leaseTransitions".
        latency: the shortest and the longest time of a message between a pod and a server, in seconds.
        faults: how often the API server fails at random.
        seed: determines all random numbers; None for the cluster's seed.
        settings: fields of `Settings` for all pods, such as `lease_duration=6, renew_deadline=4, retry_period=1`.

    Attributes:
        pods: the pods by name.
        timeline: when each pod believed that it led, had a valid lease and worked, and all events.
        guarded: the key that only the leader should write.
        views: the states of the pods, each with the number of its step on the tape.
        network: the messages between pods and servers. `network.calls` lists all calls.
    """

    def __init__(
        self,
        cluster: Cluster,
        *,
        election: str = "demo",
        namespace: str = "default",
        fencing: str = NONE,
        latency: tuple[float, float] = (0.001, 0.005),
        faults: Faults = Faults(),  # noqa: B008 - an immutable value
        seed: int | None = None,
        **settings: Any,
    ) -> None:
        if not isinstance(cluster, Cluster):
            raise TypeError(
                f"Electors takes a cluster, as in Electors(Cluster(3, server=KVServer)), not {cluster!r:.100}. "
                "Then start each pod with electors.start('pod-a')"
            )
        if not (isinstance(latency, tuple | list) and len(latency) == 2):
            raise TypeError(f"latency is the shortest and the longest time, such as (0.001, 0.005), not {latency!r}")
        if not isinstance(faults, Faults):
            raise TypeError(f"faults must be a Faults, such as Faults(error=0.1), not {faults!r:.100}")
        if not (isinstance(election, str) and isinstance(namespace, str)):
            raise TypeError(f"election and namespace are names such as 'demo', not {election!r} and {namespace!r}")
        clients = clients_of(cluster)
        others = len(clients.elections)
        self._join(clients, f"electors{others + 1 if others else ''}")
        given: dict[str, Any] = {"election": election, "namespace": namespace, "fencing": fencing, "latency": latency}
        given |= {"faults": faults, "seed": seed, **settings}
        usual = self.usual()
        changes = FrozenMap({name: value for name, value in given.items() if value != usual.get(name, usual)})
        clients.instruct(self.name, "elect", Arguments((changes,)), self)
        if namespace not in SYSTEM_NAMESPACES:
            with suppress(ApiError):  # it exists
                self.ask(Create("namespaces", "", {"metadata": {"name": namespace}}))

    @classmethod
    def joining(cls, clients: Clients, name: str) -> "Electors":
        """Return the electors whose election is about to begin, in a run that was saved or shared."""
        electors = cls.__new__(cls)
        electors._join(clients, name)
        return electors

    def obey(self, action: str, how: Arguments) -> Any:
        """Perform an action that is on the tape."""
        if action not in _ACTIONS:
            raise ActionRefused(f"pods cannot {action!r}"[:100])
        if not self.has_begun:
            raise ActionRefused("these pods do not exist at this step of the cluster")
        return _ACTIONS[action](self, *how.by_place, **how.by_name)

    # Actions

    @_action
    def start(self, name: str, *, identity: str = "", **settings: Any) -> Pod:
        """Start a pod. `settings` are the fields of `Settings` that differ for it; invalid ones raise `BadConfig`.

        Its `identity` in the election is by default its name, like the host name of a container. If a pod of this name
        is running, raise `ActionRefused`.
        """
        if not (isinstance(name, str) and name):
            raise TypeError(f"the name of a pod must be text such as 'pod-a', not {name!r}"[:100])
        if name in self.pods and self.pods[name].lives:
            raise ActionRefused(f"{name} is already running; call electors.crash({name!r}) first, or start another pod")
        return self._start_process(name, identity, settings)

    @_action
    def stop(self, name: str) -> None:
        """Tell a pod to end (SIGTERM). Its context is canceled, and it may release the lease."""
        pod = self._running(name)
        pod.context.cancel()
        self._changed(pod, "is asked to stop")

    @_action
    def crash(self, name: str) -> None:
        """Kill the process of a pod. Messages that it has sent still arrive."""
        self._end(self._running(name), CRASHED, "crashes")

    @_action
    def delete(self, name: str) -> None:
        """Delete a pod. Its process is killed and not restarted. A Deployment would now start a pod with a new name."""
        self._end(self[name], DELETED, "is deleted")

    @_action
    def restart(self, name: str, **settings: Any) -> Pod:
        """Start a pod whose process has ended, with the same identity."""
        if self[name].lives:
            raise ActionRefused(f"{name} is still running; call electors.crash({name!r}) first")
        return self._start_process(name, "", settings)

    @_action
    def pause(self, name: str, seconds: float) -> None:
        """Pause a process. Its clock continues, and messages wait for it."""
        pod, lasts_us = self._running(name), duration_us(seconds)
        pod.state, pod.paused_until_us = PAUSED, self.now_us + lasts_us
        self._clients.at(pod.paused_until_us, lambda: self._resume(pod))
        self._changed(pod, f"is paused for {seconds:g} s")

    @_action
    def resume(self, name: str) -> None:
        """End a pause."""
        pod = self[name]
        if pod.state != PAUSED:
            raise ActionRefused(f"{name} is not paused: it is {pod.state}")
        pod.paused_until_us = self.now_us
        self._resume(pod)

    @_action
    def cut(self, name: str, server: str = "api", way: str = "both") -> None:
        """Disconnect a pod. Messages are stuck until `mend`.

        `server` is "api", or "store" for the connection from the leader to the guarded key.
        `way` is "there", "back" (requests are performed, but the answers are stuck), or "both".
        """
        pod, ways = self[name], ("there", "back") if way == "both" else (way,)
        if server not in ("api", "store") or not set(ways) <= {"there", "back"}:
            known = 'server is "api" or "store", way is "there", "back" or "both"'
            raise ActionRefused(f"{known}, not {server!r}, {way!r}")
        pod.cuts |= {(server, way) for way in ways}
        self._changed(pod, f"is cut off from the {'API server' if server == 'api' else 'store'}")

    @_action
    def mend(self, name: str) -> None:
        """Connect a pod again. Stuck messages arrive."""
        pod = self[name]
        pod.cuts.clear()
        self.network.reconnect(pod)
        self._changed(pod, "is connected again")

    @_action
    def set_clock(self, name: str, *, speed: float | None = None, step: float = 0.0) -> None:
        """Change the speed of a pod's clock, or move its wall clock by `step` seconds."""
        pod, step_us = self[name], to_us(step)
        if speed is not None:
            pod.settings = pod.settings.with_changes({"speed": speed})
            pod.clock.run_at(speed)
        pod.clock.offset_us += step_us
        self._changed(pod)

    @_action
    def fail_api(self, seconds: float, how: str = "errors") -> None:
        """Let the API server fail for a while: "errors" (500), "hangs" (no answer) or "refuses" (no connection)."""
        if how not in FAILURES:
            raise ActionRefused(f"the failure must be one of {', '.join(FAILURES)}, not {how!r}")
        self.network.fails_until_us = self.now_us + duration_us(seconds)
        self.network.fails = how
        self.timeline.note(self.now_us, "api", f"{how} for {seconds:g} s")

    def ask(self, request: Any) -> Any:
        """Send a request to the API, like kubectl. Time passes until the answer arrives."""
        with self.cluster.lock:
            return self._clients.finish(self.send(request))

    @_action
    def send(self, request: Any) -> Process:
        """Send a request to the API, like kubectl, and do not wait. The process gets the answer as its `result`."""
        return self._clients.begin(Process(self.network.new_caller("kubectl"), perform(request, self.network.wall_us)))

    # Time

    def step(self) -> None:
        """Let the next event happen, in the cluster or in a pod."""
        self.cluster.step()

    def run(self, seconds: float) -> None:
        """Let this many seconds of the cluster's time pass."""
        self.cluster.run(duration_us(seconds) / 1000)

    def run_until(self, condition: "Callable[[Electors], bool] | Callable[[], bool]", seconds: float = 120) -> None:
        """Let time pass until `condition(electors)` is true. The condition may also be a function without arguments.

        After `seconds` of the cluster's time, raise `ActionRefused`. The time has passed anyway.
        """
        is_true = condition_of(condition, self, "electors", "electors.leader is not None")
        end_us = self.now_us + duration_us(seconds)
        self._clients.run_until(lambda: is_true() or self.now_us >= end_us, max_steps=1_000_000)
        if self.now_us >= end_us and not is_true():
            stand = "; ".join(map(str, self.pods.values()))
            raise ActionRefused(
                f"the condition did not become true in {seconds:g} s of the cluster's time ({stand}); "
                "act on a pod first, or wait longer: run_until(condition, seconds=…)"
            )

    # Pictures

    def lab(self, **options: Any) -> Any:
        """Show pods, API server, etcd and Raft on one time axis, live; see `raft_lab.view.elections`."""
        from raft_lab.view.elections.widget import ElectorsLab

        return ElectorsLab(self, **options)

    def _repr_mimebundle_(self, **_: Any) -> Any:
        from raft_lab.view.elections.still import mimebundle

        return mimebundle(self)

    def on_change(self, listener: Callable[[], None]) -> Callable[[], None]:
        """Call `listener()` when time has passed or a pod has changed. Return a function that ends this."""
        return self.cluster.on_change(listener)

    # State

    def __getitem__(self, name: str) -> Pod:
        if isinstance(name, Pod):
            raise UnknownName(f"give the pod's name, {name.name!r}, instead of the pod itself")
        if name is None and self.pods and self.leader is None:
            raise UnknownName("no pod leads now; call electors.run_until(lambda: electors.leader) first")
        if not isinstance(name, str) or name not in self.pods:
            raise UnknownName(f"there is no pod {name!r}; the pods are: {', '.join(self.pods) or 'none yet'}")
        return self.pods[name]

    @property
    def wires(self) -> Network:
        """Return `network` under its earlier name."""
        return self.network

    @property
    def workers(self) -> tuple[str, ...]:
        """The pods that work. There should never be two. A paused pod does not work."""
        return tuple(name for name, pod in self.pods.items() if pod.works and pod.state != PAUSED)

    @property
    def believers(self) -> tuple[str, ...]:
        """The pods that believe that they lead."""
        return tuple(name for name, pod in self.pods.items() if pod.believes)

    @property
    def leader(self) -> str | None:
        """The pod that was not told to stop working, paused or not. If there are several, the one that led last."""
        working = [pod for pod in self.pods.values() if pod.works and pod.turn]
        return max(working, key=lambda pod: pod.turn.version if pod.turn else 0).name if working else None

    @property
    def leases(self) -> list[Lease]:
        """All versions of the lease, in order."""
        return self._observer.leases

    @property
    def lease(self) -> LeaderElectionRecord | None:
        """The current record of the election."""
        return self.leases[-1].record if self.leases else None

    def overlaps(self, what: str = WORKS) -> list[Overlap]:
        """Return the periods during which `what` was true for two pods: "works", "believes" or "may"."""
        return self.timeline.overlaps(what, self.now_us)

    def seen_at(self, step: int) -> tuple[PodView, ...]:
        """Return the pods as they were at this step of the cluster's tape."""
        return next((pods for at, pods in reversed(self.views) if at <= step), ())

    def __repr__(self) -> str:
        return f"<Electors of {self.namespace}/{self.election}: {'; '.join(map(str, self.pods.values())) or 'no pods'}>"

    def _running(self, name: str) -> Pod:
        pod = self[name]
        if not pod.lives:
            raise ActionRefused(f"{name} is not running: it is {pod.state}; call electors.restart({name!r}) first")
        return pod


values.register(Faults, Get, List, Create, Update, Patch, Delete)
__all__ = ["CLIENT_GO", "SIDECAR", "Electors", "Lease", "Settings"]
