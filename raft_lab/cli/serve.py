"""`raft-lab serve`: serve etcd's API, the Kubernetes API or real Kubernetes on a simulated cluster, until Ctrl-C."""

import argparse
import contextlib
import functools
import os
import shlex
import signal
import sys
import threading
import warnings
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import refuse_to_replace
from raft_lab.base.terminal import shell_command
from raft_lab.cli.argument_types import Commands, whole_number
from raft_lab.cli.output import complain, say
from raft_lab.sim.timing import AS_ETCD as AS_ETCD

if TYPE_CHECKING:
    from raft_lab import Cluster
    from raft_lab.kv.client import KV
    from raft_lab.tools.serve.live import Live

_PORT = whole_number(0, 65_535)
_POLL_INTERVAL_S = 0.1
_IN_ANOTHER_TERMINAL = "In another terminal, run:\n"


def add_command(commands: Commands) -> None:
    """Declare the command, and its protocols with their arguments."""
    serve = commands.add_parser("serve", help="run a cluster for etcdctl, kubectl and other clients")
    serve.set_defaults(run=run)
    protocols = serve.add_subparsers(dest="protocol", required=True)

    etcd = protocols.add_parser("etcd", help="serve etcd's API (gRPC and HTTP), for etcdctl and other clients")
    _add_common_arguments(etcd, default_port=2379, port_help="the first server's port (default: %(default)s; 0: any)")
    etcd.add_argument("--data-dir", type=Path, metavar="FOLDER", help="store all data here (default: in memory)")
    etcd.add_argument(
        "--accept-lost-writes",
        action="store_true",
        help="start from a data folder that may have lost its latest changes",
    )

    kubernetes = protocols.add_parser("kubernetes", help="serve the Kubernetes API, for kubectl and other clients")
    _add_common_arguments(kubernetes, default_port=0, port_help="the port (default: any)")
    kubernetes.add_argument(
        "--etcd", default="", metavar="HOST:PORT", help="store objects in this etcd, not a new cluster"
    )
    kubernetes.add_argument(
        "--kubeconfig",
        type=Path,
        metavar="FILE",
        help="the file to write for kubectl; it must be new, empty or from raft-lab",
    )

    real = protocols.add_parser("real-kubernetes", help="run kube-apiserver and two kube-schedulers on a cluster")
    real.add_argument(
        "--etcd-port",
        type=_PORT,
        metavar="N",
        help="also serve etcd over TCP, from this port on (default: private sockets only; 0: any)",
    )
    for parser in (etcd, kubernetes, real):
        parser.add_argument(
            "--all-users",
            action="store_true",
            help="admit all users of this machine to the ports (default on Linux: only you and root)",
        )


def _add_common_arguments(parser: argparse.ArgumentParser, default_port: int, port_help: str) -> None:
    parser.add_argument(
        "--servers", type=whole_number(1, 9), default=3, metavar="N", help="number of servers (default: %(default)s)"
    )
    parser.add_argument("--port", type=_PORT, default=default_port, metavar="N", help=port_help)
    parser.add_argument("--host", default="127.0.0.1", metavar="ADDRESS", help="where to listen (default: %(default)s)")


def run(options: argparse.Namespace) -> int:
    """Serve until Ctrl-C or SIGTERM, which are the normal ways to end this command."""
    # Python's default handler for Ctrl-C raises `KeyboardInterrupt`. Here, it handles SIGTERM, too.
    with contextlib.suppress(KeyboardInterrupt), _on_stop_signal(signal.default_int_handler), warnings.catch_warnings():
        warnings.showwarning = _warn_in_one_line
        if options.protocol == "etcd":
            _serve_etcd(options)
        elif options.protocol == "kubernetes":
            _serve_kubernetes(options)
        else:
            _run_real_kubernetes(options)
    return 0


def _serve_etcd(options: argparse.Namespace) -> None:
    os.environ.setdefault("GRPC_VERBOSITY", "NONE")  # we report a port that is taken ourselves, in one line
    from raft_lab.tools.serve.commands import etcdctl
    from raft_lab.tools.serve.etcd_api.endpoints import etcd
    from raft_lab.tools.serve.journal import Journal

    cluster = _new_cluster(options.servers)
    with contextlib.ExitStack() as stack:
        journal = None
        if options.data_dir is not None:
            journal = stack.enter_context(Journal(options.data_dir, accept_lost_writes=options.accept_lost_writes))
            cluster = journal.open(cluster)  # this can take long, so Ctrl-C still interrupts it
            if len(cluster.servers) != options.servers:
                say(f"This continues the cluster of {len(cluster.servers)} servers in {options.data_dir}.")
        stop = stack.enter_context(_orderly_stop())
        endpoints = stack.enter_context(etcd(cluster, journal=journal, **_access(options)))
        _wait_for_leader(stop, endpoints.live)

        place = options.data_dir or "memory"
        say(
            f"A Raft cluster of {len(cluster.servers)} servers is running, with data in {place}. {_IN_ANOTHER_TERMINAL}"
        )
        _suggest(etcdctl(endpoints, "put", "greeting", "hello"), "ETCDCTL_ENDPOINTS", str(endpoints))
        wait(stop, endpoints.live)


def _serve_kubernetes(options: argparse.Namespace) -> None:
    from raft_lab.tools.serve.kubernetes_api.kubeconfig import OWN_KUBECONFIG

    if options.kubeconfig is not None:
        refuse_to_replace(options.kubeconfig, OWN_KUBECONFIG)  # before a cluster starts, or an etcd is contacted
    if options.etcd:
        _serve_kubernetes_on_etcd(options)
    else:
        _serve_kubernetes_on_new_cluster(options)


def _serve_kubernetes_on_new_cluster(options: argparse.Namespace) -> None:
    from raft_lab.tools.serve.kubernetes_api.apiserver import Kubernetes
    from raft_lab.tools.serve.live import living

    with (
        _orderly_stop() as stop,
        living(_new_cluster(options.servers)) as live,
        Kubernetes(live, kubeconfig=options.kubeconfig, **_access(options)) as api,
    ):
        _wait_for_leader(stop, live)
        _announce_kubernetes(api.url, api.kubeconfig, store=f"a Raft cluster of {options.servers} servers")
        wait(stop, live)


def _serve_kubernetes_on_etcd(options: argparse.Namespace) -> None:
    from raft_lab.tools.serve.kubernetes_api.apiserver import Kubernetes

    client = _connect(options.etcd)
    with _orderly_stop() as stop, Kubernetes(client, kubeconfig=options.kubeconfig, **_access(options)) as api:
        _announce_kubernetes(api.url, api.kubeconfig, store=f"the etcd at {options.etcd}")
        wait(stop, live=None)


def _run_real_kubernetes(options: argparse.Namespace) -> None:
    from raft_lab.kv.server import KVServer
    from raft_lab.tools.serve.control_plane.programs import how_to_get_them
    from raft_lab.tools.serve.control_plane.running import ControlPlane

    control_plane = ControlPlane(KVServer, options.etcd_port, options.all_users)
    if not control_plane.has_controllers:
        say(f"kube-controller-manager is missing, so a deployment will get no pods.\n{how_to_get_them()}\n")
    say_once = functools.cache(lambda step: say(f"Waiting while {step}…"))
    control_plane.start(say_once)
    with _orderly_stop() as stop, contextlib.closing(control_plane):
        say(f"\nReal Kubernetes is running on a Raft cluster of 3 servers. No container runs. {_IN_ANOTHER_TERMINAL}")
        kubectl = control_plane.kubectl_command("get", "leases", "--all-namespaces")
        etcdctl = control_plane.etcdctl_command("get", "/registry/leases", "--prefix", "--keys-only")
        _suggest(f"{kubectl}\n\nTo see their keys in etcd:\n\n{etcdctl}", "KUBECONFIG", str(control_plane.kubeconfig))
        while not stop.wait(_POLL_INTERVAL_S):
            control_plane.check()


def _access(options: argparse.Namespace) -> dict[str, Any]:
    return {"port": options.port, "host": options.host, "all_users": options.all_users}


def _new_cluster(servers: int) -> "Cluster":
    from raft_lab import Cluster
    from raft_lab.kv.server import KVServer

    return Cluster(servers, server=KVServer, timing=AS_ETCD)


def _connect(address: str) -> "KV":
    from raft_lab.kv.client import KV

    try:
        return KV.connect(address)
    except ValueError as error:
        raise RaftLabError(f"--etcd: {error}") from None


# --- Messages ---


def _announce_kubernetes(url: str, kubeconfig: Path | None, store: str) -> None:
    say(f"The Kubernetes API is at {url}, on top of {store}. {_IN_ANOTHER_TERMINAL}")
    command = shell_command("kubectl", "--kubeconfig", kubeconfig, "get", "leases", "--watch")
    _suggest(command, "KUBECONFIG", str(kubeconfig))


def _suggest(command: str, variable: str, value: str) -> None:
    """Print a command to try. If a script reads the output, also print the variable that tells clients where we are.

    Scripts wait for that line, and parse or evaluate it, so its form must not change.
    """
    say(f"{command}\n")
    if not sys.stdout.isatty():
        quoted = value if os.name == "nt" else shlex.quote(value)
        say(f"For shell scripts:\n    export {variable}={quoted}\n")
    say("Press Ctrl-C to stop.")


def _warn_in_one_line(message: Warning | str, *_: object, **__: object) -> None:
    complain(str(message))


# --- Waiting and stopping ---


def _wait_for_leader(stop: threading.Event, live: "Live") -> None:
    """Wait until all running servers know a leader. A real etcd, too, reports that it is ready only then."""

    def all_know_a_leader() -> bool:
        world = live.world
        return all(state.leader_id for name, state in world.servers.items() if name not in world.crashed)

    wait(stop, live, until=all_know_a_leader)


def wait(stop: threading.Event, live: "Live | None", until: Callable[[], bool] = lambda: False) -> None:
    """Wait until a condition is true. If the live cluster fails before that, raise its error.

    Args:
        stop: the event that Ctrl-C and SIGTERM set.
        live: the cluster that is served. None if the data is in an etcd elsewhere.
        until: the condition. By default, only an error or `stop` ends the wait.

    Raises:
        KeyboardInterrupt: `stop` was set.
    """
    while not until():
        if stop.wait(_POLL_INTERVAL_S):
            raise KeyboardInterrupt
        if live is not None and live.trouble is not None:
            raise live.trouble


@contextlib.contextmanager
def _orderly_stop() -> Iterator[threading.Event]:
    """Let Ctrl-C and SIGTERM only set an event, to which `wait` reacts. So nothing is interrupted while it closes."""
    stop = threading.Event()
    with _on_stop_signal(lambda *_: stop.set()):
        yield stop


@contextlib.contextmanager
def _on_stop_signal(handler: Callable[..., object]) -> Iterator[None]:
    """Use this handler for Ctrl-C and SIGTERM. In other threads than the main one, Python does not allow that."""
    old_handlers = {}
    if threading.current_thread() is threading.main_thread():
        for number in (signal.SIGINT, signal.SIGTERM):
            old_handlers[number] = signal.signal(number, handler)
    try:
        yield
    finally:
        for number, old_handler in old_handlers.items():
            signal.signal(number, old_handler)
