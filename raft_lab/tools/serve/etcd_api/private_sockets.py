"""Serve etcd's API at Unix sockets in a folder. A folder keeps other users out, on macOS as well as on Linux.

The socket of a crashed server stays open, but serves no request. If it refused connections, Go's gRPC would wait longer
after each attempt, up to two minutes. Kubernetes could then stay down for that long after Raft has recovered.
"""

import asyncio
import contextlib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from raft_lab import Cluster
from raft_lab.tools.serve.addresses import HERE
from raft_lab.tools.serve.etcd_api.endpoints import Endpoints, tuned_for_serving
from raft_lab.tools.serve.etcd_api.member import Member
from raft_lab.tools.serve.etcd_api.port import ClientPort, NewConnection
from raft_lab.tools.serve.live import Live, living

_HOLD_S = 10  # gRPC counts an attempt to connect as failed after 20 seconds

# Two frames of HTTP/2. Each has a length, a type, flags, a stream, and then its content.
_SETTINGS = bytes.fromhex("000000 04 00 00000000")  # this completes the handshake
_GO_AWAY = bytes.fromhex("000008 07 00 00000000 00000000 00000000")  # no request was handled, and there is no error


@contextlib.contextmanager
def private_etcd(cluster: Cluster, folder: Path) -> Iterator[Endpoints]:
    """Serve a cluster as `etcd` does, but without any TCP port. The folder must come from `private_folder`."""
    with tuned_for_serving(), living(cluster) as live:
        endpoints = _SocketEndpoints(live, folder)
        try:
            live.call(endpoints.open())
            yield endpoints
        finally:
            live.call(endpoints.close())


class _SocketEndpoints(Endpoints):
    """Addresses such as "unix:///tmp/folder/S1.sock"."""

    def __init__(self, live: Live, folder: Path) -> None:
        super().__init__(live, HERE, 0, "raft-lab")
        self._folder = folder
        self._listening = contextlib.ExitStack()

    def _path_of(self, port: ClientPort) -> Path:
        return self._folder / f"{port.member.name}.sock"

    def _address_of(self, port: ClientPort) -> str:
        return f"unix://{self._path_of(port)}"

    def _url_of(self, port: ClientPort) -> str:
        return self._address_of(port)

    async def _open_new_port(self, name: str) -> ClientPort:
        socket = _ClientSocket(Member(self.directory, name), self._folder)
        await socket.open()
        server = await self.live.loop.create_unix_server(socket.new_connection, self._path_of(socket), backlog=1024)
        self._listening.callback(socket.drop_held_connections)
        self._listening.callback(server.close)
        return socket

    async def close(self) -> None:
        self._listening.close()
        await super().close()


class _ClientSocket(ClientPort):
    """Answers the connections to one server's socket, or holds them while that server is down."""

    def __init__(self, member: Member, folder: Path) -> None:
        super().__init__(member, HERE)
        self._folder = folder
        self._held: set[_HeldConnection] = set()

    def _folder_for_grpc(self) -> Path:
        return self._folder

    async def open(self, port: int = 0) -> None:
        await self._start_services()
        self.is_open = True
        for connection in list(self._held):
            connection.ask_to_reconnect()

    def new_connection(self) -> asyncio.Protocol:
        return NewConnection(self) if self.is_open else _HeldConnection(self._held)

    def drop_held_connections(self) -> None:
        for connection in list(self._held):
            connection.transport.abort()


class _HeldConnection(asyncio.Protocol):
    """A connection to a crashed server. It gets no handshake, so its client sends all requests to other servers."""

    def __init__(self, held: set["_HeldConnection"]) -> None:
        self._held = held

    def connection_made(self, transport: Any) -> None:
        self.transport = transport
        self._held.add(self)
        self._timer = asyncio.get_running_loop().call_later(_HOLD_S, self.ask_to_reconnect)

    def ask_to_reconnect(self) -> None:
        """End the connection in a way that gRPC counts as a success, so that it connects again at once."""
        if not self.transport.is_closing():
            self.transport.write(_SETTINGS + _GO_AWAY)
            self._timer.cancel()
            # If we closed it now, a client that is still writing could miss these frames.
            self._timer = asyncio.get_running_loop().call_later(_HOLD_S, self.transport.abort)

    def connection_lost(self, _: Exception | None) -> None:
        self._timer.cancel()
        self._held.discard(self)
