"""Serve etcd's API on loopback: `with etcd(cluster) as endpoints:` opens a port for each server.

When a server crashes in the lab, its port and connections close; they open again when it restarts. A server that is
only cut off from the others stays reachable and answers as etcd would. New members get a port, too.
"""

import asyncio
import contextlib
import gc
import random
import sys
import warnings
from collections.abc import Callable, Iterator, Sequence
from typing import Any, Unpack

from raft_lab import Cluster, RaftLabError
from raft_lab.kv.protocol.errors import MissingLibrary
from raft_lab.sim import World
from raft_lab.sim.traits import ServerTraits
from raft_lab.tools.serve.addresses import is_loopback, reached_at, written
from raft_lab.tools.serve.etcd_api.member import Directory, Member
from raft_lab.tools.serve.journal import SNAPSHOT_EVERY, Journal
from raft_lab.tools.serve.live import Live, LiveOptions, living

try:
    from raft_lab.tools.serve.etcd_api.port import ClientPort, PortTaken
except ImportError as missing:
    raise MissingLibrary(f"serving etcd's API requires {missing.name}") from None

# The operating system gives higher ports to outgoing connections, which could then take the port of a crashed server.
RANDOM_PORTS = range(20_000, 32_000)
MAX_PORTS_TO_TRY = 1_000
HIGHEST_PORT = 65_535
MAX_OPEN_FILES = 10_240  # as many as macOS allows
NEW_OBJECTS_PER_COLLECTION = 100_000  # with Python's default of 700, garbage collection took a sixth of a put's time
COLLECTIONS_PER_FULL_ONE = 1_000  # Python's default is 10


class Endpoints(Sequence[str]):
    """The addresses of a served cluster, one for each server, as `serve.etcd` yields them.

    It is a sequence of texts such as "127.0.0.1:2379". `str(endpoints)` joins them for etcdctl's `--endpoints`.

    Attributes:
        live: the running cluster, which you can pause or slow down.
        host: the address at which the servers listen.
        directory: the ids and addresses of the members.
    """

    def __init__(self, live: Live, host: str, first_port: int, name: str, all_users: bool = False) -> None:
        self.live = live
        self.host = host
        self._all_users = all_users
        self.directory = Directory(live, name)
        self._takes_any_port = first_port == 0
        self._unused_numbers = _port_numbers(first_port)
        self._ports: dict[str, ClientPort] = {}
        self._updating = asyncio.Lock()
        self._updates: set[asyncio.Task[None]] = set()
        self._stop_observing: Callable[[], None] = lambda: None

    @property
    def by_server(self) -> dict[str, str]:
        """The address of each server, by its name."""
        return {name: self._address_of(port) for name, port in self._ports.items()}

    def _address_of(self, port: ClientPort) -> str:
        return written(reached_at(self.host), port.port)

    def _url_of(self, port: ClientPort) -> str:
        return f"http://{self._address_of(port)}"

    def __getitem__(self, index: Any) -> Any:
        return list(self.by_server.values())[index]

    def __len__(self) -> int:
        return len(self._ports)

    def __str__(self) -> str:
        return ",".join(self)

    def __repr__(self) -> str:
        return f"<etcd at {self}>"

    # --- Only for the live loop ---

    async def open(self) -> None:
        """Open the ports of all servers, and keep them up to date from now on.

        Raises:
            PortTaken: another program uses one of the ports.
        """
        await self._update_ports()
        self._stop_observing = self.live.follow(self._observe)

    async def close(self) -> None:
        """Close all ports and their connections."""
        self._stop_observing()
        for task in list(self._updates):
            task.cancel()
        for port in self._ports.values():
            await port.close()

    def _observe(self, world: World) -> None:
        for port in self._ports.values():
            port.metrics.update()
        if not self._ports_are_up_to_date(world):
            task = self.live.loop.create_task(self._update_ports())
            self._updates.add(task)  # so that `close` can cancel it
            task.add_done_callback(self._updates.discard)

    def _ports_are_up_to_date(self, world: World) -> bool:
        """Return whether each server that needs a port has one, and exactly those of running servers are open."""
        with_open_port = {name for name, port in self._ports.items() if port.is_open}
        running = self._ports.keys() - world.crashed
        return with_open_port == running and self._ports.keys() == set(_servers_with_ports(world))

    async def _update_ports(self) -> None:
        """Open and close ports after servers have joined, left, crashed or restarted."""
        async with self._updating:
            world = self.live.world
            servers = _servers_with_ports(world)
            await self._remove_ports_except(servers)
            await self._add_missing_ports(servers)
            await self._follow_crashes_and_restarts(world)

    async def _remove_ports_except(self, servers: list[str]) -> None:
        for name in self._ports.keys() - set(servers):
            await self._ports.pop(name).close()
            self.directory.client_urls.pop(name, None)

    async def _add_missing_ports(self, servers: list[str]) -> None:
        for name in servers:
            if name not in self._ports:
                port = await self._open_new_port(name)
                self._ports[name] = port
                self.directory.client_urls[name] = self._url_of(port)

    async def _follow_crashes_and_restarts(self, world: World) -> None:
        """Close the ports of crashed servers. Open those of restarted servers again, with their old numbers."""
        for name, port in list(self._ports.items()):
            if name in world.crashed:
                await port.close()
            elif not port.is_open:
                with contextlib.suppress(RaftLabError):  # another program has taken the port: try again later
                    await port.open(port.port)

    async def _open_new_port(self, name: str) -> ClientPort:
        """Open a port at the next number. If that is taken, try further ones, unless the user has chosen the ports."""
        port = ClientPort(Member(self.directory, name), self.host, self._all_users)
        for number in self._unused_numbers:
            try:
                await port.open(number)
            except PortTaken:
                if not self._takes_any_port:
                    raise
            else:
                return port
        raise PortTaken(f"there is no free port for {name}")


def _port_numbers(first_port: int) -> Iterator[int]:
    """Return the numbers to try: those from `first_port` on, or random ones if it is 0."""
    if first_port == 0:
        return iter(random.sample(RANDOM_PORTS, MAX_PORTS_TO_TRY))
    return iter(range(first_port, HIGHEST_PORT + 1))


def _servers_with_ports(world: World) -> list[str]:
    """Return the servers that run, and the crashed ones that are still members according to the latest log."""
    latest = max(world.servers.values(), key=lambda state: (state.log.last_term, state.log.last_index))
    return [name for name in world.servers if name not in world.crashed or name in latest.configuration.members]


def _allow_many_open_files() -> None:
    """Raise the limit on open files, as far as the system lets us: each gRPC client takes three."""
    if sys.platform != "win32":  # Windows has no such limit
        import resource

        with contextlib.suppress(OSError, ValueError):
            soft_limit, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
            resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft_limit, MAX_OPEN_FILES), hard_limit))


@contextlib.contextmanager
def tuned_for_serving() -> Iterator[None]:
    """Allow many open files, and collect garbage less often.

    A full collection stops all servers for up to a second, and finds hardly anything.
    """
    _allow_many_open_files()
    usual = gc.get_threshold()
    _, middle_threshold, _ = usual
    gc.set_threshold(NEW_OBJECTS_PER_COLLECTION, middle_threshold, COLLECTIONS_PER_FULL_ONE)
    try:
        yield
    finally:
        gc.set_threshold(*usual)


def check_port(port: object) -> None:
    """Raise a `ValueError` unless this is the number of a port, or 0."""
    if isinstance(port, bool) or not isinstance(port, int) or not 0 <= port <= HIGHEST_PORT:
        raise ValueError(f"port must be a number from 1 to {HIGHEST_PORT}, or 0 for any free port, not {port!r}")


def _refuse_a_page(cluster: object) -> None:
    if isinstance(cluster, Cluster) and ServerTraits(cluster.world.behaviour).is_page:
        raise RaftLabError("a journal saves only the engine's fields, but a page chooses its own: leave out `journal`")


@contextlib.contextmanager
def etcd(
    cluster: Cluster | Live,
    *,
    port: int = 0,
    host: str = "127.0.0.1",
    all_users: bool = False,
    name: str = "raft-lab",
    journal: Journal | None = None,
    **options: Unpack[LiveOptions],
) -> Iterator[Endpoints]:
    """Serve a cluster as etcd v3, in real time, for the duration of a `with`.

    etcdctl and etcd's client libraries can then use it, over gRPC or HTTP. Each server has a port of its own, which
    closes while that server is crashed. This needs the packages of `raft_lab[serve]`.

    Args:
        cluster: a cluster of `KVServer`s, or a `Live` that others use, too.
        port: the first server's port; the others get the next numbers. 0 means any free ports.
        host: an address of this machine. Unless it is a loopback address, everyone who can reach it has full access.
        all_users: also admit the other users of this machine. By default, Linux admits only you and root.
        name: the cluster's name, from which its id and the members' ids are derived.
        journal: saves the cluster on a disk. Clients hear only about changes that are saved.
        **options: `speed`, `keep` and `compact_above`, as for `Live`. With a journal, `compact_above` is 10,000 by
            default. They are ignored if the cluster is already live.

    Yields:
        The servers' addresses. `str(endpoints)` fits etcdctl's `--endpoints`, and `endpoints.live` runs the cluster.

    Raises:
        TypeError: `cluster` is not a cluster of `KVServer`s.
        ValueError: `port` or `speed` is out of range.
        PortTaken: another program uses one of the ports.
        RaftLabError: `host` is not an address of this machine, or there is a `journal` for servers from `as_server`.
        MissingLibrary: a package is not installed. The message says how to install it.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.tools import serve
        >>> from raft_lab.kv import KV, KVServer
        >>> cluster = Cluster(3, server=KVServer)
        >>> with serve.etcd(cluster) as endpoints:
        ...     print(list(endpoints.by_server))
        ...     client = KV.connect(*endpoints, timeout=60)
        ...     print(client.put("greeting", "hello").revision)
        ...     client.close()
        ['S1', 'S2', 'S3']
        2
    """
    check_port(port)
    if journal is not None:
        _refuse_a_page(cluster.cluster if isinstance(cluster, Live) else cluster)
        options.setdefault("compact_above", SNAPSHOT_EVERY)
    with tuned_for_serving(), living(cluster, **options) as live:
        endpoints = Endpoints(live, host, port, name, all_users)
        if journal is not None:
            peer_urls = endpoints.directory.peer_urls
            peer_urls.update(journal.peers)
            live.persist = lambda world, now_us: journal.write(world, now_us, peer_urls)
        try:
            live.call(endpoints.open())
            if not is_loopback(host):
                warnings.warn(f"everyone who can reach {host} can read and change this cluster", stacklevel=3)
            yield endpoints
        finally:
            live.call(endpoints.close())
            if journal is not None:
                live.persist = None
