"""The widget of a running control plane: the sale of seat 14, a line for kubectl, and buttons that break things."""

import dataclasses
import threading
from pathlib import Path
from typing import Any

import traitlets

from raft_lab import Cluster, HandlerError, RaftLabError
from raft_lab.tools.serve.control_plane.kubectl_notes import note_on
from raft_lab.tools.serve.control_plane.picture import frame_of
from raft_lab.tools.serve.control_plane.running import SCHEDULERS, ControlPlane
from raft_lab.tools.serve.control_plane.sale import KubectlCall
from raft_lab.tools.serve.control_plane.story import Story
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
        warning: a sentence to show until Ben orders.

    Attributes:
        cluster: etcd's three servers. `cluster.lab()` shows their messages, and can cut the network.
        kubeconfig: the file with which other programs reach the API server, until it is stopped.
    """

    _esm = Script("tools/serve/control_plane/static/panel.js")
    _seen: Any = traitlets.Dict().tag(sync=True)

    def __init__(self, control_plane: ControlPlane, warning: str = "") -> None:
        self._warning = warning
        self.cluster: Cluster = control_plane.cluster
        self.kubeconfig: Path = control_plane.kubeconfig
        self._plane = control_plane
        self._story = Story(control_plane)
        self._numbers = RequestNumbers()
        self._console: KubectlCall | None = None  # the latest command that the reader has typed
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
            self._seen = {**self._seen, "is_stopped": True}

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
        with self._refreshing:
            try:
                if not self._stopped.is_set():
                    self._story.look()
                    self._carry_out(request)
            except HandlerError as error:
                self._plane.live.pause()
                self._plane.live.trouble = error
            except RaftLabError:
                pass  # such as a second click on Crash
        self._refresh()
        self.send(self._numbers.stamped({}))

    def _carry_out(self, request: Json) -> None:
        match request:
            case {"do": "kubectl", "text": str(line)} if not (self._console and self._console.is_running):
                self._console = self._start_kubectl(line)
            case {"do": "play", "text": str(line)} if not self._story.sale.is_waiting:
                self._start_kubectl(line)
            case {"do": "interrupt"}:
                self._plane.interrupt_kubectl()
            case {"do": "cut the power"}:
                self._story.cut_the_power()
            case {"do": "stop"}:
                self._stop()
            case _:
                self._break_or_repair(request)

    def _break_or_repair(self, request: Json) -> None:
        match request:
            case {"do": "crash", "name": str(server)}:
                self.cluster.crash(server)
            case {"do": "restart", "name": str(server)}:
                self.cluster.restart(server)
            case {"do": "heal"}:
                self.cluster.heal()
            case {"do": "resume", "name": str(server)}:
                self.cluster.wake(server)
            case {"do": "resume"}:
                self._plane.live.resume()
            case {"do": "kill", "name": scheduler} if scheduler in SCHEDULERS:
                self._plane.kill_scheduler(scheduler)
            case {"do": "start", "name": scheduler} if scheduler in SCHEDULERS:
                self._plane.start_scheduler(scheduler)

    def _start_kubectl(self, line: str) -> KubectlCall:
        call = KubectlCall(line.strip().removeprefix("kubectl "))
        self._story.note(call)
        threading.Thread(target=self._run_kubectl, args=[call], daemon=True).start()  # it may take seconds
        return call

    def _run_kubectl(self, call: KubectlCall) -> None:
        def show(output: str) -> None:
            call.output, call.note = output, note_on(output, "")

        try:
            answer = self._plane.kubectl(call.full_line, on_output=show)
            call.output, call.note, call.succeeded = answer.text, answer.note, answer.succeeded
        except (RaftLabError, OSError, ValueError) as error:
            call.note = str(error)
        with self._refreshing:  # so that no picture has this answer beside older logs
            call.is_running = False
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
        story = self._story
        story.look()
        return {
            "raft": "your Raft" if is_the_readers(story.world.behaviour) else "our Raft",
            "move": story.strip(),
            "frame": frame_of(story),
            "schedulers": [{"name": name, "state": state} for name, state in story.schedulers.items()],
            "console": dataclasses.asdict(self._console) if self._console else None,
            "error": self._error(),
            "violation": "" if story.seat.lost_by else self._plane.violation(),  # the picture shows a lost seat
            "has_moved_on": story.has_moved_on,
            "warning": "" if story.sale.orders else self._warning,
            "is_stopped": False,
        }

    def _error(self) -> str:
        try:
            self._plane.check()
        except Exception as error:  # whatever has paused the cluster
            return str(error)
        return ""
