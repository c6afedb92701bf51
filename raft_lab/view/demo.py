"""The demo application of the talk: three pods behind one address, and a page that says whether the leader answered.

Each pod runs the application and a sidecar. The application asks its sidecar who the leader is, and compares the
answer with its own name. An application needs no more than that to have a leader.
"""

import json
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.kube.api.objects import kind_of
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.pods.pod import RUNNING, Pod, PodView, view
from raft_lab.kube.pods.timeline import PAUSED
from raft_lab.view.assets import STATIC, packed
from raft_lab.view.elections.frames import explained, stored_record
from raft_lab.view.elections.requests import perform
from raft_lab.view.loopback import PageWidget

SHOWN = 24  # how many of the latest answers the page lists
BETWEEN_S = 1.0  # how much of the cluster's time passes before the page is loaded again


class Answer(Value):
    """The result of loading the page once."""

    pod: str  # the pod that was asked; "" if no pod was running
    name: str | None  # the leader according to its sidecar; "" if it knows of none; None if the pod did not answer
    us: int  # the time of the request, by the cluster's clock
    step: int = 0  # the cluster's step at that time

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
        return f"{self.pod}, not the leader ({f'that is {self.name}' if self.name else 'it knows no leader'})"


class Demo(PageWidget):
    """The page for electors that report the leader, such as `demo_of_2019()`, with their pods and sidecars below it.

    After `serve()`, `<address>answer` loads the page as JSON, and `<address>pod-a` returns what the sidecar says.
    """

    page_title = "Who leads?"
    script = "demo/demo"
    _esm = packed("demo/demo.js")
    _css = STATIC / "demo" / "demo.css"

    def __init__(self, electors: Electors) -> None:
        if not isinstance(electors, Electors):
            raise TypeError(f"the demo shows Electors, not {electors!r}"[:200])
        self.electors = electors
        self.answers: list[Answer] = []  # all so far; the page shows those on the cluster's present branch
        self._turn = 0
        self._said = ""
        super().__init__(seen=self._seen())
        self.on_msg(self._receive)
        self._stop_listening = electors.on_change(self._look)

    state = property(lambda self: dict(self.seen))  # what the page shows

    def get(self, pod: str = "") -> Answer:
        """Load the page now, from `pod` or the next running one."""
        with self.electors.cluster.lock:
            asked = self.electors[pod] if pod else self._next()
            name = None if asked is None or asked.state == PAUSED or not asked.lives else asked.leader
            answer = Answer(asked.name if asked else "", name, self.electors.now_us, self.electors.cluster.now.id)
            self.answers.append(answer)
            self._look()
            return answer

    def reload(self) -> Answer:
        """Let a second of the cluster's time pass, then load the page."""
        with self.electors.cluster.lock:
            self.electors.run(BETWEEN_S)
            return self.get()

    def _next(self) -> Pod | None:
        """Return the next pod in turn whose process exists."""
        pods = list(self.electors.pods.values())
        for pod in pods[self._turn :] + pods[: self._turn]:
            if pod.lives:
                self._turn = pods.index(pod) + 1
                return pod
        return None

    def _over_http(self, path: str) -> str | None:
        name = path.removeprefix("/")
        if name == "answer":
            return json.dumps(_told(self.get()))
        with self.electors.cluster.lock:
            pod = self.electors.pods.get(name)
            return pod.answer if pod else None

    def _seen(self) -> dict[str, Any]:
        """Return what the page shows at the cluster's current step, which may lie in the past."""
        electors = self.electors
        world, steps = electors.cluster.world, {step.id for step in electors.cluster.history}
        return {
            "time_us": electors.now_us,
            "pods": [_pod(view(pod)) for pod in electors.pods.values()],
            "answers": [_told(answer) for answer in self.answers if answer.step in steps][-SHOWN:],
            "kind": kind_of(electors.settings.resource).name,
            "name": f"{electors.namespace}/{electors.election}",
            "record": [[name, value] for name, value, _ in explained(stored_record(electors))],
            "servers": [
                {"name": name, "leads": name == electors.cluster.leader, "down": name in world.crashed}
                for name in electors.cluster.servers
            ],
            "said": self._said,
        }

    def _receive(self, _: Any, content: Any, __: Any) -> None:
        with self.electors.cluster.lock:
            self._said = ""
            try:
                if content == {"do": "reload"}:
                    self.reload()
                else:
                    perform(self.electors, content)
            except RaftLabError as error:
                self._said = str(error)
            self._look()
            self.send({"type": "done"})

    def _draw(self) -> dict[str, str]:
        lines = [f"{pod.name}: {pod.answer or pod.state}" for pod in self.electors.pods.values()]
        return {"text/plain": "\n".join([*map(str, self.answers[-1:]), *lines])}


def _pod(pod: PodView) -> dict[str, Any]:
    leads = pod.state in (RUNNING, PAUSED) and pod.leader == pod.identity
    return {"name": pod.name, "state": pod.state, "answer": pod.answer or "", "leads": leads, "cut": pod.cut}


def _told(answer: Answer) -> dict[str, Any]:
    return {"pod": answer.pod, "name": answer.name, "leader": answer.is_leader, "us": answer.us, "text": str(answer)}
