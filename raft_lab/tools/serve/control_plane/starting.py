"""Start the real control plane from a notebook's cell, at most once at a time."""

import atexit
import time

from raft_lab import Server
from raft_lab.base.browser import refuse_in_browser
from raft_lab.course.progress.answers import memory
from raft_lab.kv import KVServer
from raft_lab.kv.protocol.errors import MissingLibrary
from raft_lab.tools.serve.control_plane.panel import KubernetesPanel
from raft_lab.tools.serve.control_plane.programs import CannotStart
from raft_lab.tools.serve.control_plane.running import ControlPlane

_FAILED_ITS_CHECK = "Your Raft has failed its last check."
_panels: list[KubernetesPanel] = []  # the one that runs, if any


def real_kubernetes(
    server: type[Server] = KVServer, *, etcd_port: int | None = None, all_users: bool = False
) -> KubernetesPanel | None:
    """Start the unmodified kube-apiserver and two kube-schedulers, with three of the lab's servers as their etcd.

    Make this the last line of a cell. Its panel tries to sell seat 14 twice. It also runs kubectl and etcdctl, crashes
    servers, and kills schedulers. If kube-controller-manager is installed, it starts, too. No container runs, because
    there is no node. The programs never see your own kubeconfig, and end with Python. A second call stops them, and
    starts new ones.

    Args:
        server: the class of etcd's servers. For a Raft of your own, give `as_server(Raft, KVServer)`.
        etcd_port: also serve etcd on 127.0.0.1, at this port and the next two; 0 means any free ports. By default,
            etcd has only sockets in a private folder.
        all_users: let the other users of this machine use those ports, too. By default, Linux admits only you and root.

    Returns:
        The panel. Its `cluster` has etcd's servers, its `kubeconfig` is a file for other clients, and `close()` stops
        everything. If a program is missing, or a page lacks a handler, this prints what to do, and returns None.

    Raises:
        TypeError: `server` is not a class of etcd's servers.
        ValueError: `etcd_port` is out of range.
        PortTaken: another program uses one of those ports.
        HandlerError: a handler has failed during the start. The message has its line.
        RaftLabError: a program has ended during the start, or that takes too long.
    """
    refuse_in_browser("start other programs", "Install raft_lab on your machine for this, or open it on Binder.")
    try:
        control_plane = ControlPlane(server, etcd_port, all_users)
    except (CannotStart, MissingLibrary) as refusal:
        print(refusal)  # noqa: T201  an error would stop Run All
        return None
    warning = _FAILED_ITS_CHECK if _has_failed_its_check(getattr(server, "page", None)) else ""
    progress = _Progress(control_plane)
    try:
        if any(panel._plane.is_open for panel in _panels):
            progress.say("Stopping the Kubernetes that is still running…")
        _stop_running_panel()
        control_plane.start(progress.show)
        _panels.append(KubernetesPanel(control_plane, warning))
    except BaseException as error:
        control_plane.close()
        if isinstance(error, KeyboardInterrupt):  # a notebook would show dozens of our lines
            vars(error)["_render_traceback_"] = lambda: ["Interrupted. Run this cell again to start Kubernetes."]
        raise
    finally:
        progress.hide()
    return _panels[0]


def _has_failed_its_check(page: object) -> bool:
    """Return whether a page was checked, but has not passed. The capstone has just asked its reader to break it."""
    return any(answer is page for _, answer in memory.latest.values()) and page not in memory.passed.values()


@atexit.register
def _stop_running_panel() -> None:
    while _panels:
        _panels.pop()._stop()


class _Progress:
    """One line that says how far the start has got. It goes away when the panel comes."""

    def __init__(self, control_plane: ControlPlane) -> None:
        self._cluster = control_plane.cluster
        self._begun_s = time.monotonic()
        self._steps: list[str] = []
        self._width = 0

    def show(self, step: str) -> None:
        if step not in self._steps:
            self._steps.append(step)
        entries = max(state.log.last_index for state in self._cluster.world.servers.values())
        seconds = time.monotonic() - self._begun_s
        self.say(f"Step {len(self._steps)} of 3: {step}… ({seconds:.0f} s; Raft’s log ends at entry {entries})")

    def hide(self) -> None:
        self.say("")

    def say(self, line: str) -> None:
        self._width = max(self._width, len(line))
        print(f"\r{line:{self._width}}\r", end="", flush=True)  # noqa: T201
