"""The widget of a running control plane: who leads, a line for kubectl, and a search of Raft's logs."""

import contextlib
import threading
from pathlib import Path
from typing import Any

import traitlets

from raft_lab import Cluster, RaftLabError
from raft_lab.sim import World
from raft_lab.tools.serve.control_plane.running import SCHEDULERS, ControlPlane
from raft_lab.tools.serve.control_plane.search import Write, find_writes
from raft_lab.tools.serve.control_plane.story import READ, Story
from raft_lab.view.assets import Script
from raft_lab.view.lab.encoding.badge import is_the_readers
from raft_lab.view.payload import Json
from raft_lab.view.request_numbers import RequestNumbers
from raft_lab.view.widget import Widget

_REFRESH_S = 0.4
_NO_CONTAINER = "The API server and the schedulers are real. There is no node, so no container runs."


class KubernetesPanel(Widget):
    """Shows the real control plane, and lets you use it and break it. `real_kubernetes` returns one.

    Args:
        control_plane: the programs, which have started.
        warning: a sentence to show all the time.

    Attributes:
        cluster: etcd's three servers. `cluster.lab()` shows their messages, and can cut the network.
        kubeconfig: the file with which other programs reach the API server, until it is stopped.
    """

    _esm = Script("control_plane/panel.js")
    _seen: Any = traitlets.Dict().tag(sync=True)

    def __init__(self, control_plane: ControlPlane, warning: str = "") -> None:
        self._warning = warning
        self.cluster: Cluster = control_plane.cluster
        self.kubeconfig: Path = control_plane.kubeconfig
        self._plane = control_plane
        self._story = Story(control_plane)
        self._numbers = RequestNumbers()
        self._console = {"command": "", "output": "", "is_running": False}
        self._search = ""
        self._found: list[Write] = []
        self._searched: object = None  # the words and the logs from which that result came
        self._refreshing = threading.RLock()
        self._stopped = threading.Event()
        super().__init__()
        self._refresh()
        threading.Thread(target=self._keep_refreshing, name="raft-lab-panel", daemon=True).start()

    def _stop(self) -> None:
        """End all programs, and delete their files. The panel stays, and says so."""
        with self._refreshing:
            self._stopped.set()
            self._plane.close()
            self._seen = {**self._seen, "is_stopped": True, "console": {**self._console, "is_running": False}}

    def close(self) -> None:
        """End all programs, delete their files, and remove the panel from the notebook."""
        self._stop()
        super().close()

    def _draw(self) -> dict[str, str]:
        return {"text/plain": f"Real Kubernetes on three servers of Raft. {_NO_CONTAINER}"}

    # The reader's requests

    def _handle_custom_msg(self, content: Any, buffers: Any) -> None:
        if not (isinstance(content, dict) and "n" in content):  # the widget's own messages have no number
            super()._handle_custom_msg(content, buffers)
            return
        request = self._numbers.read(content)
        with self._refreshing, contextlib.suppress(RaftLabError):  # such as a second click on Crash
            if not self._stopped.is_set():
                self._carry_out(request)
        self._refresh()
        self.send(self._numbers.stamped({}))

    def _carry_out(self, request: Json) -> None:
        match request:
            case {"do": "kubectl", "text": str(line)} if not self._console["is_running"]:
                self._console = {"command": line, "output": "", "is_running": True}
                threading.Thread(target=self._run_kubectl, args=[line], daemon=True).start()  # it may take seconds
            case {"do": "find", "text": str(words)}:
                self._search = words.strip()
            case {"do": "crash", "name": str(server)}:
                self.cluster.crash(server)
            case {"do": "restart", "name": str(server)}:
                self.cluster.restart(server)
            case {"do": "heal"}:
                self.cluster.heal()
            case {"do": "resume"}:
                self._plane.live.resume()
            case {"do": "kill", "name": scheduler} if scheduler in SCHEDULERS:
                self._plane.kill_scheduler(scheduler)
            case {"do": "start", "name": scheduler} if scheduler in SCHEDULERS:
                self._plane.start_scheduler(scheduler)
            case {"do": "stop"}:
                self._stop()

    def _run_kubectl(self, line: str) -> None:
        try:
            output = self._plane.kubectl(line).text
            self._story.has_asked = line == READ
        except (RaftLabError, OSError, ValueError) as error:
            output = str(error)
        self._console = {"command": line, "output": output, "is_running": False}
        self._refresh()

    # What the script shows

    def _keep_refreshing(self) -> None:
        while not self._stopped.wait(_REFRESH_S):
            self._refresh()

    def _refresh(self) -> None:
        with self._refreshing:
            if not self._stopped.is_set():
                self._seen = self._content()

    def _content(self) -> Json:
        with self.cluster.lock:
            world, leader = self.cluster.world, self.cluster.leader
        searching = (self._search, [state.log for state in world.servers.values()])
        if searching != self._searched:
            self._searched = searching
            self._found = find_writes(world, self._search) if self._search else []
        return {
            "raft": "your Raft" if is_the_readers(world.behaviour) else "our Raft",
            "move": self._story.strip(world, leader, self._found),
            "schedulers": [{"name": name, "state": self._plane.state_of(name)} for name in SCHEDULERS],
            "servers": [_encode_server(world, name) for name in world.servers],
            "console": self._console,
            "search": self._search,
            "found": [write._asdict() for write in self._found],
            "error": self._error(),
            "violation": self._plane.violation(),
            "warning": self._warning,
            "is_stopped": False,
        }

    def _error(self) -> str:
        try:
            self._plane.check()
        except Exception as error:  # whatever has paused the cluster
            return str(error)
        return ""


def _encode_server(world: World, name: str) -> Json:
    state = world.servers[name]
    return {"name": name, "role": world.role(name), "term": state.current_term, "entries": state.log.last_index}
