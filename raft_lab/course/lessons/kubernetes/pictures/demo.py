"""A demo application: three pods behind one address, and a page that says whether the leader answered.

Each pod runs the application and a sidecar. The application asks its sidecar who the leader is, and compares the
answer with its own name. An application needs no more than that to have a leader.
"""

import json

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.kube.api.objects import kind_of
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.pods.pod import RUNNING, Pod, PodView, view
from raft_lab.kube.pods.timeline import PAUSED
from raft_lab.sim import Cluster
from raft_lab.view.assets import Script
from raft_lab.view.elections.record import explained_fields, stored_record
from raft_lab.view.elections.requests import perform
from raft_lab.view.loopback import PageWidget
from raft_lab.view.payload import Json, error_text
from raft_lab.view.request_numbers import RequestNumbers

SHOWN = 24  # how many of the latest answers the page lists
BETWEEN_S = 1.0  # how much of the cluster's time passes before the page is loaded again


class PageLoad(Value):
    """The result of loading the demo's page once.

    Attributes:
        pod: the pod that was asked; "" if no pod was running.
        name: the leader according to that pod's sidecar; "" if it knows of none; None if the pod did not answer.
        us: the time of the request in microseconds, by the cluster's clock.
        step: the number of the cluster's step at that time.
    """

    pod: str
    name: str | None
    us: int
    step: int = 0

    @property
    def is_leader(self) -> bool:
        """Whether the pod that answered believes that it is the leader."""
        return self.name is not None and self.name == self.pod

    def __str__(self) -> str:
        if not self.pod:
            return "503: no pod can answer"
        if self.name is None:
            return f"{self.pod} does not answer"
        if self.is_leader:
            return f"{self.pod}, the leader"
        if not self.name:
            return f"{self.pod}, not the leader (it knows no leader)"
        return f"{self.pod}, not the leader (that is {self.name})"


class Demo(PageWidget):
    """A page that says whether the leader answered, with the pods and their sidecars below it.

    After `serve()`, `<address>answer` loads the page as JSON, and `<address>pod-a` returns what that sidecar says.

    Args:
        electors: pods that report the leader, such as those of `demo_of_2019()`.

    Attributes:
        electors: the pods behind the page.
        answers: the results of all page loads so far. The page lists those on the cluster's present branch.

    Raises:
        TypeError: if `electors` is not an `Electors`.

    Example:
        >>> from raft_lab.kube.scenarios import demo_of_2019
        >>> from raft_lab.course.lessons.kubernetes.pictures.demo import Demo
        >>> demo = Demo(demo_of_2019())
        >>> print(demo.reload())
        pod-a, the leader
        >>> print(demo.reload())
        pod-b, not the leader (that is pod-a)
    """

    page_title = "Who leads?"
    script = "course/lessons/kubernetes/static/demo/demo"
    _esm = Script("course/lessons/kubernetes/static/demo/demo.js")

    def __init__(self, electors: Electors) -> None:
        if not isinstance(electors, Electors):
            raise TypeError(f"the demo shows Electors, not {electors!r}"[:200])
        self.electors = electors
        self.answers: list[PageLoad] = []
        self._next_turn = 0  # the position of the pod that gets the next request
        self._refusal = ""  # why the latest click failed
        self._numbers = RequestNumbers()
        super().__init__(seen=self._content())
        self.on_msg(self._receive)
        self._stop_listening = electors.on_change(self._refresh)

    @property
    def state(self) -> Json:
        """What the page shows, as JSON."""
        return dict(self.seen)

    def get(self, pod: str = "") -> PageLoad:
        """Load the page now, without letting time pass.

        Args:
            pod: the name of the pod to ask. By default, the pods take turns, as behind a load balancer.

        Raises:
            UnknownName: if there is no such pod.
        """
        with self.electors.cluster.lock:
            load = self._load_from(self.electors[pod] if pod else self._take_turn())
            self.answers.append(load)
            self._refresh()
            return load

    def reload(self) -> PageLoad:
        """Let a second of the cluster's time pass, then load the page from the next pod."""
        with self.electors.cluster.lock:
            self.electors.run(BETWEEN_S)
            return self.get()

    def _load_from(self, pod: Pod | None) -> PageLoad:
        now_us = self.electors.now_us
        step = self.electors.cluster.now.id
        if pod is None:
            return PageLoad("", None, now_us, step)
        can_answer = pod.lives and pod.state != PAUSED
        return PageLoad(pod.name, pod.leader if can_answer else None, now_us, step)

    def _take_turn(self) -> Pod | None:
        """Return the next pod in turn whose process exists."""
        pods = list(self.electors.pods.values())
        for pod in pods[self._next_turn :] + pods[: self._next_turn]:
            if pod.lives:
                self._next_turn = pods.index(pod) + 1
                return pod
        return None

    def _over_http(self, path: str) -> str | None:
        name = path.removeprefix("/")
        if name == "answer":
            return json.dumps(_encode_load(self.get()))
        with self.electors.cluster.lock:
            pod = self.electors.pods.get(name)
            return pod.answer if pod else None

    def _content(self) -> Json:
        """Return what the page shows at the cluster's current step, which may lie in the past."""
        electors = self.electors
        on_this_branch = {step.id for step in electors.cluster.history}
        loads = [load for load in self.answers if load.step in on_this_branch]
        return {
            "time_us": electors.now_us,
            "pods": [_encode_pod(view(pod)) for pod in electors.pods.values()],
            "answers": [_encode_load(load) for load in loads[-SHOWN:]],
            "kind": kind_of(electors.settings.resource).name,
            "name": f"{electors.namespace}/{electors.election}",
            "record": [[name, value] for name, value, _ in explained_fields(stored_record(electors))],
            "servers": [_encode_server(electors.cluster, name) for name in electors.cluster.servers],
            "said": self._refusal,
        }

    def _receive(self, _widget: object, request: object, _buffers: object) -> None:
        with self.electors.cluster.lock:
            request = self._numbers.read(request)
            self._refusal = ""
            try:
                if request == {"do": "reload"}:
                    self.reload()
                else:
                    perform(self.electors, request)
            except RaftLabError as error:
                self._refusal = error_text(error)
            self._refresh()
            self.send(self._numbers.stamped({"type": "done"}))

    def _draw(self) -> dict[str, str]:
        lines = [str(self.answers[-1])] if self.answers else []
        lines += [f"{pod.name}: {pod.answer or pod.state}" for pod in self.electors.pods.values()]
        return {"text/plain": "\n".join(lines)}


def _encode_pod(pod: PodView) -> Json:
    leads = pod.state in (RUNNING, PAUSED) and pod.leader == pod.identity
    return {"name": pod.name, "state": pod.state, "answer": pod.answer or "", "leads": leads, "cut": pod.cut}


def _encode_server(cluster: Cluster, name: str) -> Json:
    term = cluster.world.servers[name].current_term
    return {
        "name": name,
        "leads": name in cluster.world._newest_leaders(),
        "down": name in cluster.world.crashed,
        "term": term,
    }


def _encode_load(load: PageLoad) -> Json:
    return {"pod": load.pod, "name": load.name, "leader": load.is_leader, "us": load.us, "text": str(load)}
