"""What users can do to pods. Each action is a step on the cluster's tape."""

import copy
from collections.abc import Callable
from functools import wraps
from typing import Any, Unpack, cast

from raft_lab.base.errors import with_python
from raft_lab.base.values import FrozenMap
from raft_lab.guard.numpy_values import without_numpy
from raft_lab.kube.api.dispatch import perform
from raft_lab.kube.api.requests import Request
from raft_lab.kube.election.settings import SettingChanges, duration_us, to_us
from raft_lab.kube.pods.network import FAILURES
from raft_lab.kube.pods.pod import API, BACK, CRASHED, DELETED, STORE, THERE, Pod
from raft_lab.kube.pods.starting import check_all_have_effect
from raft_lab.kube.pods.state import PodState
from raft_lab.kube.pods.timeline import PAUSED
from raft_lab.kv.clients.process import Process
from raft_lab.kv.seconds import in_seconds
from raft_lab.sim import ActionRefused
from raft_lab.sim.actions import Arguments

_ACTIONS: dict[str, Callable[..., Any]] = {}  # what users can do to pods. Saved runs and share lines have these names.


def _action[Method: Callable[..., Any]](method: Method) -> Method:
    """Make a method an action on the cluster's tape, so that the pods can do the same again after going back.

    A call only adds the action to the tape. The cluster then performs it through `obey`, which runs the method's body.
    """

    @wraps(method)
    def on_the_tape(self: "PodActions", *by_place: Any, **by_name: Any) -> Any:
        by_place = tuple(map(_as_recorded, by_place))
        by_name = {name: _as_recorded(value) for name, value in by_name.items()}
        if method.__name__ in ("start", "restart"):  # not in the method's body, which also runs for a saved run
            name = by_place[0] if by_place else by_name.get("name")
            previous = self.pods.get(name) if isinstance(name, str) else None
            check_all_have_effect(by_name, (previous or self).settings.kind)
        return self._clients.instruct(self.name, method.__name__, Arguments(by_place, FrozenMap(by_name)))

    _ACTIONS[method.__name__] = method
    return cast("Method", on_the_tape)


def _as_recorded(argument: Any) -> Any:
    """Return an argument for the tape. A request has dicts, and the past must not change when a user edits those."""
    return copy.deepcopy(argument) if isinstance(argument, Request) else without_numpy(argument)


class PodActions(PodState):
    """Start and stop pods, disturb them, and send requests to their API server."""

    def obey(self, action: str, how: Arguments) -> Any:
        """Perform an action that is on the tape. The cluster's clients call this.

        Args:
            action: the name of a method, such as "pause".
            how: its arguments.

        Raises:
            ActionRefused: there is no such action, or the election has not begun at this step.
        """
        if action not in _ACTIONS:
            raise ActionRefused(f"pods cannot {action!r}"[:100])
        if not self.has_begun:
            raise ActionRefused("these pods do not exist at this step of the cluster")
        return _ACTIONS[action](self, *how.by_place, **how.by_name)

    @_action
    def start(self, name: str, *, identity: str = "", **settings: Unpack[SettingChanges]) -> Pod:
        """Start a pod, and return it.

        Args:
            name: the pod's name.
            identity: its identity in the election. By default it is its name, like the host name of a container.
            **settings: the fields of `Settings` that differ for this pod, such as `speed=0.5`.

        Raises:
            ActionRefused: a pod of this name is running or paused.
            BadConfig: client-go refuses the durations.
            TypeError: the name is not text, or there is no such setting.
            ValueError: a setting has an impossible value, or a pod of this `kind` would ignore it.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> print(electors.start("pod-d"))
            pod-d: running
        """
        if not (isinstance(name, str) and name):
            raise TypeError(f"the name of a pod must be text such as 'pod-a', not {name!r}"[:100])
        if name in self.pods and self.pods[name].lives:
            raise ActionRefused(
                with_python(
                    f"{name} is already running", f"; call electors.crash({name!r}) first, or start another pod"
                )
            )
        return self._start_process(name, identity, settings)

    @_action
    def stop(self, name: str) -> None:
        """Ask a pod to end (SIGTERM). It stops working, and with `release_on_cancel` it releases the lease.

        Args:
            name: the pod's name.

        Raises:
            UnknownName: there is no such pod.
            ActionRefused: the pod has no process.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> electors.stop("pod-a")
            >>> electors.run(1)
            >>> electors["pod-a"].state
            'ended'
        """
        pod = self._running(name)
        pod.context.cancel()
        self._changed(pod, "is asked to stop")

    @_action
    def crash(self, name: str) -> None:
        """Kill the process of a pod. Messages that it has sent still arrive.

        If the pod has the setting `restart_after`, it starts a new process after that time.

        Args:
            name: the pod's name.

        Raises:
            UnknownName: there is no such pod.
            ActionRefused: the pod has no process.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> electors.crash("pod-a")
            >>> electors.workers
            ()
        """
        self._end(self._running(name), CRASHED, "crashes")

    @_action
    def delete(self, name: str) -> None:
        """Delete a pod. Its process is killed and not restarted. A Deployment would now start a pod with a new name.

        Args:
            name: the pod's name.

        Raises:
            UnknownName: there is no such pod.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> electors.delete("pod-c")
            >>> print(electors["pod-c"])
            pod-c: deleted
        """
        self._end(self[name], DELETED, "is deleted")

    @_action
    def restart(self, name: str, **settings: Unpack[SettingChanges]) -> Pod:
        """Start a new process of a pod, and return the pod. It keeps its identity, unless it has `unique_identity`.

        Args:
            name: the pod's name.
            **settings: the fields of `Settings` that differ from those of its last process.

        Raises:
            UnknownName: there is no such pod.
            ActionRefused: the pod still has a process.
            BadConfig: client-go refuses the durations.
            ValueError: a setting has an impossible value, or a pod of this `kind` would ignore it.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> electors.crash("pod-b")
            >>> electors.restart("pod-b").starts
            2
        """
        if self[name].lives:
            raise ActionRefused(with_python(f"{name} is still running", f"; call electors.crash({name!r}) first"))
        return self._start_process(name, identity="", changes=settings)

    @_action
    def pause(self, name: str, seconds: float | None = None, *, ms: float | None = None) -> None:
        """Pause a process, as a long garbage collection does. Its clock continues, and messages wait for it.

        This call lets no time pass; `run` does.

        Args:
            name: the pod's name.
            seconds: how long the pause lasts.
            ms: the same in milliseconds, instead of `seconds`.

        Raises:
            UnknownName: there is no such pod.
            ActionRefused: the pod has no process.
            ValueError: `seconds` is not a positive number.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> electors.pause("pod-a", 30)
            >>> electors.run(25)
            >>> len(electors.believers)  # the paused pod does not know that another one leads
            2
        """
        pod = self._running(name)
        seconds = in_seconds("electors.pause", ms=ms, seconds=seconds)
        pod.paused_until_us = self.now_us + duration_us(seconds, "a pause")
        pod.state = PAUSED
        self._clients.at(pod.paused_until_us, lambda: self._resume(pod))
        self._changed(pod, f"is paused for {seconds:g} s")

    @_action
    def resume(self, name: str) -> None:
        """End a pause early.

        Args:
            name: the pod's name.

        Raises:
            UnknownName: there is no such pod.
            ActionRefused: the pod is not paused.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> electors.pause("pod-a", 30)
            >>> electors.resume("pod-a")
            >>> electors.workers
            ('pod-a',)
        """
        pod = self[name]
        if pod.state != PAUSED:
            raise ActionRefused(f"{name} is not paused: it is {pod.state}")
        pod.paused_until_us = self.now_us
        self._resume(pod)

    @_action
    def cut(self, name: str, server: str = "api", way: str = "both") -> None:
        """Disconnect a pod. Its messages are stuck until you call `mend`.

        Args:
            name: the pod's name.
            server: "api" for the API server, or "store" for the connection from a leader to the guarded key.
            way: "there" (requests are stuck), "back" (requests are performed, but the answers are stuck), or "both".

        Raises:
            UnknownName: there is no such pod.
            ActionRefused: `server` or `way` is unknown.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> electors.cut("pod-a")
            >>> electors.run(13)
            >>> electors["pod-a"].state  # it could not renew its lease, and gave up
            'ended'
        """
        pod = self[name]
        if server not in (API, STORE) or way not in (THERE, BACK, "both"):
            known = 'server is "api" or "store", way is "there", "back" or "both"'
            raise ActionRefused(f"{known}, not {server!r}, {way!r}")
        directions = (THERE, BACK) if way == "both" else (way,)
        pod.cuts |= {(server, direction) for direction in directions}
        self._changed(pod, "is cut off from the API server" if server == API else "is cut off from the store")

    @_action
    def mend(self, name: str) -> None:
        """Connect a pod again. Stuck messages arrive, unless their sender has stopped waiting for the answer.

        Args:
            name: the pod's name.

        Raises:
            UnknownName: there is no such pod.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> electors.cut("pod-a")
            >>> electors.run(4)
            >>> electors.mend("pod-a")
            >>> electors.run(12)
            >>> electors.leader
            'pod-a'
        """
        pod = self[name]
        pod.cuts.clear()
        self.network.reconnect(pod)
        self._changed(pod, "is connected again")

    @_action
    def set_clock(self, name: str, *, speed: float | None = None, step: float = 0.0) -> None:
        """Change the speed of a pod's clock, or move its wall clock.

        Args:
            name: the pod's name.
            speed: the new speed; 1 is correct, and 0.5 is half as fast. None keeps the speed.
            step: how many seconds the wall clock jumps; negative for backward. A jump does not affect any wait,
                and lasts until the pod restarts. For a wrong time that survives restarts, use the setting `offset`.

        Raises:
            UnknownName: there is no such pod.
            ValueError: `speed` is not between 0 and 1000, or `step` is not a number.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> electors.set_clock("pod-b", step=3600)
            >>> electors.run(5)
            >>> electors.leader  # nobody compares wall clocks
            'pod-a'
        """
        pod = self[name]
        step_us = to_us(step)
        if speed is not None:
            pod.settings = pod.settings.with_changes({"speed": speed})
            pod.clock.run_at(speed)
        pod.clock.offset_us += step_us
        self._changed(pod)

    @_action
    def write(self, name: str) -> None:
        """Let a pod that works send one write to the guarded key now. It does not wait for the answer.

        With the setting `work_every=0`, these are the only writes, so you choose their order.

        Args:
            name: the pod's name.

        Raises:
            UnknownName: there is no such pod.
            ActionRefused: the pod does not work.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods(work_every=0)
            >>> electors.write("pod-a")
            >>> electors.run(1)
            >>> [write.who for write in electors.guarded.writes]
            ['pod-a']
        """
        pod = self[name]
        if pod.turn is None or name not in self.workers:
            raise ActionRefused(with_python(f"{name} does not work, so it cannot write", "; see electors.workers"))
        earlier_writes = sum(call.pod == name and call.to == STORE for call in self.network.calls)
        self.network.send(pod, self.guarded.request(pod.turn.token, pod.turn.version, pod.turn.who, earlier_writes + 1))

    @_action
    def fail_api(self, seconds: float | None = None, how: str = "errors", *, ms: float | None = None) -> None:
        """Let the API server fail all requests of the pods for a while.

        Args:
            seconds: how long the outage lasts.
            how: "errors" (status 500), "hangs" (no answer) or "refuses" (no connection).
            ms: the duration in milliseconds, instead of `seconds`.

        Raises:
            ActionRefused: `how` is unknown.
            ValueError: `seconds` is not a positive number.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> electors.fail_api(60)
            >>> electors.run(13)
            >>> electors.workers
            ()
        """
        if how not in FAILURES:
            raise ActionRefused(f"the failure must be one of {', '.join(FAILURES)}, not {how!r}")
        seconds = in_seconds("electors.fail_api", ms=ms, seconds=seconds)
        self.network.fails_until_us = self.now_us + duration_us(seconds, "an outage")
        self.network.fails = how
        self.timeline.note(self.now_us, "api", f"{how} for {seconds:g} s")

    def ask(self, request: Request) -> Any:
        """Send a request to the API, like kubectl. Time passes until the answer arrives.

        Args:
            request: a `Get`, `List`, `Create`, `Update`, `Patch` or `Delete`.

        Returns:
            The object, the list, or the Status of a deletion, as a dict like Kubernetes' JSON.

        Raises:
            ApiError: the API refuses the request, or etcd does not answer in time.

        Example:
            >>> from raft_lab.kube import Get, scenarios
            >>> electors = scenarios.three_pods()
            >>> electors.ask(Get("leases", "default", "demo"))["spec"]["holderIdentity"]
            'pod-a'
        """
        with self.cluster.lock:
            return self._clients.finish(self.send(request))

    @_action
    def send(self, request: Request) -> Process:
        """Send a request to the API, like kubectl, and do not wait.

        Args:
            request: a `Get`, `List`, `Create`, `Update`, `Patch` or `Delete`.

        Returns:
            The process that waits for the answer. When it is `done`, it has a `result` or an `error`.

        Raises:
            TypeError: `request` is not a request of the API.

        Example:
            >>> from raft_lab.kube import Get, scenarios
            >>> electors = scenarios.three_pods()
            >>> reading = electors.send(Get("leases", "default", "demo"))
            >>> electors.run_until(lambda: reading.done)
            >>> reading.result["kind"]
            'Lease'
        """
        if not isinstance(request, Request):
            raise TypeError(
                f"send a request of the API, such as Get('leases', 'default', 'demo'), not {request!r:.100}"
            )
        return self._clients.begin(Process(self.network.new_caller("kubectl"), perform(request, self.network.wall_us)))

    def _running(self, name: str) -> Pod:
        pod = self[name]
        if not pod.lives:
            raise ActionRefused(
                with_python(f"{name} is not running: it is {pod.state}", f"; call electors.restart({name!r}) first")
            )
        return pod
