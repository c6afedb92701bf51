"""The command `raft-lab serve`: serve a cluster, or the Kubernetes API on top of an etcd, until Ctrl-C."""

import argparse
import contextlib
import os
import shlex
import signal
import sys
import threading
import warnings
from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING, Any

from raft_lab import Cluster, RaftLabError, Timing
from raft_lab.base.terminal import shell_command
from raft_lab.serve.commands import etcdctl

if TYPE_CHECKING:
    from raft_lab.kv.client import KV
    from raft_lab.serve.live import Live


def run(options: argparse.Namespace) -> None:
    """Serve until Ctrl-C."""
    serve = {"etcd": _etcd, "kubernetes": _kubernetes}[options.protocol]
    with contextlib.suppress(KeyboardInterrupt), _at_stop(signal.default_int_handler), warnings.catch_warnings():
        warnings.showwarning = _warn
        serve(options)


def _etcd(options: argparse.Namespace) -> None:
    os.environ.setdefault("GRPC_VERBOSITY", "NONE")  # we report a port that is taken ourselves, in one line
    from raft_lab.serve.etcd_api.endpoints import etcd
    from raft_lab.serve.journal import Journal

    cluster, journal = _cluster(options), None
    with contextlib.ExitStack() as stack:
        if options.data_dir is not None:
            journal = stack.enter_context(Journal(options.data_dir))
            cluster = journal.open(cluster)
            if len(cluster.servers) != options.servers:
                say(f"This continues the cluster of {len(cluster.servers)} servers in {options.data_dir}.")
        stop = threading.Event()  # from now on, only `wait` reacts, so that everything closes in order
        stack.enter_context(_at_stop(lambda *_: stop.set()))
        endpoints = stack.enter_context(etcd(cluster, port=options.port, host=options.host, journal=journal))
        # Like an etcd that joins a cluster, it answers only once there is a leader.
        wait(stop, endpoints.live, lambda: _has_leader(endpoints.live))
        kept = f"with data in {options.data_dir}" if options.data_dir is not None else "with data in memory"
        say(f"A Raft cluster of {len(cluster.servers)} servers is running, {kept}. In another terminal, run:\n")
        _invite(etcdctl(endpoints, "put", "greeting", "hello"), "ETCDCTL_ENDPOINTS", str(endpoints))
        wait(stop, endpoints.live)


def _kubernetes(options: argparse.Namespace) -> None:
    from raft_lab.serve.kubernetes_api.apiserver import Kubernetes
    from raft_lab.serve.live import living

    with contextlib.ExitStack() as stack:
        store: Any = _connected(options.etcd) if options.etcd else _cluster(options)
        stop = threading.Event()  # from now on, only `wait` reacts, so that everything closes in order
        stack.enter_context(_at_stop(lambda *_: stop.set()))
        live = None if options.etcd else stack.enter_context(living(store))
        api = Kubernetes(live or store, port=options.port, host=options.host, kubeconfig=options.kubeconfig)
        k8s = stack.enter_context(api)
        if live is not None:
            wait(stop, live, lambda: _has_leader(live))
        over = f"the etcd at {options.etcd}" if options.etcd else f"a Raft cluster of {options.servers} servers"
        say(f"The Kubernetes API is at {k8s.url}, on top of {over}. In another terminal, run:\n")
        watching = shell_command("kubectl", "--kubeconfig", k8s.kubeconfig, "get", "leases", "--watch")
        _invite(watching, "KUBECONFIG", str(k8s.kubeconfig))
        wait(stop, live)


def _invite(command: str, variable: str, value: str) -> None:
    """Print a command to try. If a script reads the output, also print the variable that tells clients where we are.

    Scripts wait for that line, and parse or evaluate it, so its form must not change.
    """
    say(f"{command}\n")
    if not sys.stdout.isatty():
        quoted = value if os.name == "nt" else shlex.quote(value)
        say(f"For shell scripts:\n    export {variable}={quoted}\n")
    say("Press Ctrl-C to stop.")


def _connected(address: str) -> "KV":
    from raft_lab.kv.client import KV

    try:
        return KV.connect(address)
    except ValueError as error:
        raise RaftLabError(f"--etcd: {error}") from None


AS_ETCD = Timing(election_timeout_us=(1_000_000, 2_000_000), heartbeat_us=100_000, latency_us=(100, 300))
"""Timing like that of an etcd in one data center."""


def _cluster(options: argparse.Namespace) -> Cluster:
    from raft_lab.kv.server import KVServer

    return Cluster(options.servers, server=KVServer, timing=AS_ETCD)


def _has_leader(live: "Live") -> bool:
    """Return whether all running servers know a leader."""
    return all(state.leader_id for name, state in live.world.servers.items() if name not in live.world.crashed)


def whole_number(least: int, most: int) -> Callable[[str], int]:
    """Return an argument type for numbers in a range."""

    def number(text: str) -> int:
        if not text.isdecimal() or not least <= int(text) <= most:
            raise argparse.ArgumentTypeError(f"it must be a number from {least} to {most}, not {text!r}")
        return int(text)

    return number


@contextlib.contextmanager
def _at_stop(react: Callable[..., Any]) -> Iterator[None]:
    """React in this way to Ctrl-C and SIGTERM. Only a main thread can."""
    numbers = (signal.SIGINT, signal.SIGTERM) if threading.current_thread() is threading.main_thread() else ()
    before = {number: signal.signal(number, react) for number in numbers}
    try:
        yield
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)


def wait(stop: threading.Event, live: "Live | None", so: Callable[[], bool] = lambda: False) -> None:
    """Wait until a condition holds. Raise `KeyboardInterrupt` at `stop`, or the error that stops the live cluster."""
    while not so():
        if stop.wait(0.1):
            raise KeyboardInterrupt
        if live is not None and live.trouble is not None:
            raise live.trouble


def _warn(message: Warning | str, *_: Any, **__: Any) -> None:
    sys.stderr.write(f"raft-lab: {message}\n")


def say(text: str) -> None:
    """Write lines to the terminal at once. Control characters, which a file may contain, could clear the screen."""
    sys.stdout.write("".join(char if char.isprintable() or char == "\n" else "\ufffd" for char in text) + "\n")
    sys.stdout.flush()
