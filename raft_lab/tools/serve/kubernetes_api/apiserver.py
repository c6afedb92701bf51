"""Serve the Kubernetes API, so that kubectl and other clients can use the cluster in the notebook.

    with Kubernetes(cluster) as k8s:
        print(k8s)                           # kubectl --kubeconfig "..." get leases -w

Needs the extra `serve`. Without it, a `MissingLibrary` says what to install.
"""

import asyncio
import contextlib
import shutil
import socket
import tempfile
import warnings
from pathlib import Path
from typing import TypedDict, Unpack

from raft_lab import Cluster, RaftLabError
from raft_lab.base.files import refuse_to_replace
from raft_lab.base.terminal import shell_command
from raft_lab.kube.api.compaction import SECONDS, compact
from raft_lab.kube.api.dispatch import bootstrap
from raft_lab.kv.client import KV
from raft_lab.kv.protocol.errors import MissingLibrary
from raft_lab.tools.serve.addresses import HERE, is_loopback, listen, local_names, reached_at, written
from raft_lab.tools.serve.admission import accept, is_private
from raft_lab.tools.serve.kubernetes_api.kubeconfig import OWN_KUBECONFIG, write_kubeconfig
from raft_lab.tools.serve.kubernetes_api.storage import EtcdStorage, Storage
from raft_lab.tools.serve.live import Live, living

try:
    from aiohttp import web

    from raft_lab.tools.serve.http_log import LOG
    from raft_lab.tools.serve.kubernetes_api.parsing import MAX_BODY_BYTES
    from raft_lab.tools.serve.kubernetes_api.rest import Rest
    from raft_lab.tools.serve.kubernetes_api.watches import now_us
except ModuleNotFoundError as missing:
    raise MissingLibrary(f"serving the Kubernetes API requires {missing.name}") from None


Store = Cluster | Live | KV | str


class KubernetesOptions(TypedDict, total=False):
    """The keyword arguments of `Kubernetes`."""

    port: int
    host: str
    all_users: bool
    kubeconfig: str | Path | None
    compaction_seconds: float | None


def kubernetes(store: Store, **options: Unpack[KubernetesOptions]) -> "Kubernetes":
    """Return the Kubernetes API over a store, for use in a `with`.

    Args:
        store: a cluster of `KVServer`s, which then runs in real time, a client of a real etcd (`KV.connect`), or the
            address of one.
        **options: `port`, `host`, `all_users`, `kubeconfig` and `compaction_seconds`; see `Kubernetes`.

    Raises:
        ValueError: `port` is not a port number.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.tools import serve
        >>> from raft_lab.kv import KVServer
        >>> with serve.kubernetes(Cluster(3, server=KVServer)) as k8s:
        ...     k8s.kubeconfig.exists()  # pass this file to kubectl --kubeconfig
        True
    """
    return Kubernetes(store, **options)


class Kubernetes:
    """The Kubernetes API over a store. Use it in a `with`, or call `start` and `close`.

    Args:
        store: a cluster of `KVServer`s, which then runs in real time (see `living`), a client of a real etcd
            (`KV.connect`), or the address of one. If no etcd answers there, starting raises `ConnectionError`.
        port: the port; 0 for any free port. A port that is in use raises `OSError`.
        host: an address of this machine. Unless it is a loopback address, everyone who can reach it has access.
        all_users: also admit the other users of this machine. By default, Linux admits only you and root.
        kubeconfig: where to write the file for kubectl; by default into a temporary directory. If the file exists, it
            must be empty or from raft_lab. Otherwise, starting raises `RaftLabError`.
        compaction_seconds: how often to compact revisions older than this; 0 for never. The default is five minutes for
            a cluster, as in Kubernetes, and never for a real etcd, since others may need its history.

    Attributes:
        store: the store behind the API.
        url: the address of the API while it is served; otherwise "".
        kubeconfig: the path of the file for kubectl while the API is served; otherwise None.
        rest: the handler of the HTTP requests, once the API has been started.

    Raises:
        ValueError: `port` is not a port number.
    """

    def __init__(
        self,
        store: Store,
        *,
        port: int = 0,
        host: str = HERE,
        all_users: bool = False,
        kubeconfig: str | Path | None = None,
        compaction_seconds: float | None = None,
    ) -> None:
        if not (type(port) is int and 0 <= port < 65536):
            raise ValueError(f"port must be a number from 1 to 65535, or 0 for any free port, not {port!r}")
        self.store = store
        if compaction_seconds is None:
            compaction_seconds = SECONDS if isinstance(store, Cluster | Live) else 0
        self._address = (host, port)
        self._all_users = all_users
        self._compaction_seconds = compaction_seconds
        self._stack = contextlib.ExitStack()
        self._kubeconfig_path = Path(kubeconfig) if kubeconfig is not None else None
        self.kubeconfig: Path | None = None
        self.url = ""
        self.rest: Rest | None = None

    def start(self) -> "Kubernetes":
        """Start serving, and return this object.

        Raises:
            RaftLabError: the API is already being served, or `kubeconfig` names a file that must not be replaced.
            OSError: the port is in use.
            ConnectionError: no etcd answers at the store's address.
            TypeError: the store is none of the supported kinds.
        """
        if self.url:
            raise RaftLabError(f"this API is already running at {self.url}")
        if self._kubeconfig_path is not None:
            refuse_to_replace(self._kubeconfig_path, OWN_KUBECONFIG)
        host, port = self._address
        with contextlib.ExitStack() as stack:
            listening = stack.enter_context(contextlib.closing(listen(host, port)))
            if not is_loopback(host):
                text = f"the API listens on {host}: everyone who can reach this machine can change everything"
                warnings.warn(text, stacklevel=2)
            storage = self._open_storage(stack)
            self.rest = Rest(storage, local_names(host))
            server, runner = storage.call(_serve(self.rest, listening, is_private(listening, self._all_users)))
            stack.callback(lambda: storage.call(_stop_serving(server, runner)))
            if self._compaction_seconds:
                compacting = _compact_regularly(storage, self._compaction_seconds)
                stack.callback(asyncio.run_coroutine_threadsafe(compacting, storage.loop).cancel)
            storage.call(storage.ask(bootstrap(now_us)))
            actual_port = listening.getsockname()[1]
            url = f"http://{written(reached_at(host), actual_port)}"
            self.kubeconfig = write_kubeconfig(self._kubeconfig_path or _temporary_kubeconfig(stack), url)
            self.url = url
            self._stack = stack.pop_all()  # everything has started, so keep it open until `close`
        return self

    def close(self) -> None:
        """Stop serving and disconnect all watches."""
        self.url = ""
        self.kubeconfig = None
        self._stack.close()

    def __enter__(self) -> "Kubernetes":
        return self.start()

    def __exit__(self, *_: object) -> None:
        self.close()

    def _open_storage(self, stack: contextlib.ExitStack) -> Storage:
        store = self.store
        if isinstance(store, str):
            store = stack.enter_context(contextlib.closing(KV.connect(store)))
        if isinstance(store, KV):
            return stack.enter_context(contextlib.closing(EtcdStorage(store)))
        if isinstance(store, Cluster | Live):
            return stack.enter_context(living(store))
        known = "a Cluster of KVServers, a Live, KV.connect(...) or the address of an etcd"
        raise TypeError(f"store must be {known}, not {self.store!r}"[:250])

    def __repr__(self) -> str:
        if not self.url:
            return "<Kubernetes API, not serving>"
        command = shell_command("kubectl", "--kubeconfig", self.kubeconfig, "get", "leases", "-w")
        return f"The Kubernetes API is at {self.url}. In a terminal, run:\n{command}"


def _temporary_kubeconfig(stack: contextlib.ExitStack) -> Path:
    folder = tempfile.mkdtemp(prefix="raft-lab-")  # TemporaryDirectory would warn if nobody closes the server
    stack.callback(shutil.rmtree, folder, ignore_errors=True)
    return Path(folder, "kubeconfig")


async def _compact_regularly(storage: Storage, seconds: float) -> None:
    key_version = revision = 0  # what each compaction passes on to the next; the first only learns the revision
    while True:
        await asyncio.sleep(seconds)
        with contextlib.suppress(RaftLabError):  # the store does not answer; try again after the next interval
            key_version, revision = await storage.ask(compact(key_version, revision))


async def _serve(rest: Rest, listening: socket.socket, private: bool) -> tuple[asyncio.Server, web.AppRunner]:
    app = web.Application(client_max_size=MAX_BODY_BYTES)
    app.router.add_route("*", "/{path:.*}", rest.handle)
    runner = web.AppRunner(app, handler_cancellation=True, access_log=None, logger=LOG, shutdown_timeout=0.5)
    await runner.setup()
    assert runner.server is not None
    return await accept(listening, runner.server, private), runner


async def _stop_serving(server: asyncio.Server, runner: web.AppRunner) -> None:
    server.close()
    await runner.cleanup()
    await asyncio.sleep(0)  # connections close their sockets only in the loop's next turn
