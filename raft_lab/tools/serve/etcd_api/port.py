"""The client port of a member. As in etcd, it answers gRPC and HTTP/1.1.

The first bytes of a connection tell which of the two it is. gRPC's library cannot take over a connection, so it
listens at a Unix socket in a private folder, and we relay the bytes in both directions. Where there can be no such
socket, as on Windows, it listens at a second port on loopback, unless other users must be kept out.
"""

import asyncio
import contextlib
import sys
import weakref
from pathlib import Path
from typing import Any

import grpc
from aiohttp import web

from raft_lab.base.errors import RaftLabError
from raft_lab.kv.store.watch_stream import MAX_MESSAGE_BYTES
from raft_lab.tools.serve.addresses import HERE, listen, local_names, private_folder, written
from raft_lab.tools.serve.admission import accept, is_private
from raft_lab.tools.serve.etcd_api.auth import AuthService
from raft_lab.tools.serve.etcd_api.grpc_api import Methods
from raft_lab.tools.serve.etcd_api.json_api import JsonApi
from raft_lab.tools.serve.etcd_api.keys import KVService, LeaseService
from raft_lab.tools.serve.etcd_api.locks_and_elections import ElectionService, LockService
from raft_lab.tools.serve.etcd_api.maintenance import HealthService, MaintenanceService
from raft_lab.tools.serve.etcd_api.member import Member
from raft_lab.tools.serve.etcd_api.membership import ClusterService
from raft_lab.tools.serve.etcd_api.metrics import Metrics
from raft_lab.tools.serve.etcd_api.service import Service
from raft_lab.tools.serve.etcd_api.watches import WatchService
from raft_lab.tools.serve.http_log import LOG

GRPC_OPTIONS = (
    ("grpc.max_receive_message_length", MAX_MESSAGE_BYTES),
    ("grpc.max_send_message_length", -1),
    ("grpc.http2.max_ping_strikes", 0),  # etcd's clients ping every ten seconds even when they are idle
    ("grpc.keepalive_permit_without_calls", 1),
)
SERVICES: tuple[type[Service], ...] = (
    KVService,
    WatchService,
    LeaseService,
    ClusterService,
    MaintenanceService,
    AuthService,
    LockService,
    ElectionService,
    HealthService,
)
_HTTP_2_BEGINS = b"PRI"  # gRPC uses HTTP/2, and every such connection begins with "PRI * HTTP/2.0"


class PortTaken(RaftLabError):
    """Another program listens on the port."""


class ClientPort:
    """The port of one server. It can be opened again after it was closed.

    Attributes:
        port: its number, once it has been opened.
        connections: the connections of clients, which end when the port is closed.
        grpc_address: the path of the gRPC server's socket, or the number of its port, while this port is open.
        http: the HTTP server, while this port is open.
    """

    def __init__(self, member: Member, host: str, all_users: bool = False) -> None:
        self.member = member
        self.host = host
        self._all_users = all_users
        self._is_private = False
        self.port = 0
        self.is_open = False
        self.connections: weakref.WeakSet[asyncio.BaseTransport] = weakref.WeakSet()
        self.metrics = Metrics(member)
        self._closing = contextlib.ExitStack()

    async def open(self, port: int) -> None:
        """Begin to answer at this port, or raise `PortTaken`."""
        try:
            listening = listen(self.host, port)
        except OSError:
            raise PortTaken(
                f"{written(self.host, port)} is in use by another program, perhaps a real etcd. "
                "Stop it, or choose another port"
            ) from None
        self._is_private = is_private(listening, self._all_users)
        try:
            await self._start_services()
        except BaseException:
            listening.close()
            raise
        server = await accept(listening, lambda: NewConnection(self), self._is_private)
        self._closing.callback(server.close)
        self.port = port
        self.is_open = True

    async def _start_services(self) -> None:
        services = {service.name: service(self.member) for service in SERVICES}
        await self._start_grpc(services)
        await self._start_http(services)

    async def _start_grpc(self, services: dict[str, Service]) -> None:
        self._grpc = grpc.aio.server(options=GRPC_OPTIONS)
        self._grpc.add_generic_rpc_handlers([Methods(services)])
        self.grpc_address = self._bind_grpc()
        await self._grpc.start()

    def _bind_grpc(self) -> Path | int:
        folder = self._folder_for_grpc()
        if folder is None and self._is_private:  # gRPC's own port would admit everyone
            raise RaftLabError(
                "a private server needs a temporary folder: set TMPDIR, or admit others with --all-users"
            )
        if folder is None:
            return int(self._grpc.add_insecure_port(f"{HERE}:0"))
        path = folder / f"{self.member.directory.id_of(self.member.name):x}"  # a server's name could be too long
        self._grpc.add_insecure_port(f"unix://{path}")
        return path

    def _folder_for_grpc(self) -> Path | None:
        if sys.platform != "win32":
            with contextlib.suppress(OSError):  # a container may have no folder to write to
                return Path(self._closing.enter_context(private_folder()))
        return None

    async def _start_http(self, services: dict[str, Service]) -> None:
        json_api = JsonApi(self.metrics, services, local_names(self.host))
        app = web.Application(client_max_size=2 * MAX_MESSAGE_BYTES)  # base64 makes messages longer
        app.router.add_route("*", "/{path:.*}", json_api.answer)
        self.http = web.AppRunner(
            app, handler_cancellation=True, access_log=None, logger=LOG, auto_decompress=False, shutdown_timeout=0.5
        )
        await self.http.setup()

    async def close(self) -> None:
        """Close the port and all connections."""
        if not self.is_open:
            return
        self.is_open = False
        self._closing.close()
        for connection in list(self.connections):
            connection.abort()  # type: ignore[attr-defined]  # asyncio's class for both directions has no name
        await self.http.cleanup()
        await self._grpc.stop(None)


class NewConnection(asyncio.Protocol):
    """A connection whose protocol is not known yet."""

    def __init__(self, port: ClientPort) -> None:
        self._port = port
        self._first_bytes = b""

    def connection_made(self, transport: Any) -> None:
        self._client = transport
        self._port.connections.add(transport)

    def data_received(self, data: bytes) -> None:
        """Hand the connection to gRPC or to the HTTP server, as soon as enough bytes have come to decide."""
        self._first_bytes += data
        if not self._first_bytes[:1].isalpha():  # HTTP begins with a word such as GET or PRI
            self._hand_over_to_grpc()  # it refuses other protocols, such as TLS
        elif len(self._first_bytes) < len(_HTTP_2_BEGINS):
            return  # too few bytes to tell the versions of HTTP apart
        elif self._first_bytes.startswith(_HTTP_2_BEGINS):
            self._hand_over_to_grpc()
        else:
            self._hand_over_to_http()

    def _hand_over_to_grpc(self) -> None:
        self._client.pause_reading()
        # The loop keeps only a weak reference to a task, so we must keep one.
        self._connecting = asyncio.get_running_loop().create_task(self._relay_to_grpc())

    def _hand_over_to_http(self) -> None:
        new_handler = self._port.http.server  # calling aiohttp's server creates the protocol for one connection
        assert new_handler is not None
        handler = new_handler()
        self._client.set_protocol(handler)
        handler.connection_made(self._client)
        handler.data_received(self._first_bytes)

    async def _relay_to_grpc(self) -> None:
        """Connect to the gRPC server, and give each of the two connections a `_Relay` to the other one."""
        client = self._client
        loop = asyncio.get_running_loop()
        address = self._port.grpc_address
        try:
            if isinstance(address, Path):
                server, _ = await loop.create_unix_connection(lambda: _Relay(client), str(address))
            else:
                server, _ = await loop.create_connection(lambda: _Relay(client), HERE, address)
        except OSError:  # the port is closing
            client.abort()
            return
        if client.is_closing():
            server.abort()
            return
        server.write(self._first_bytes)
        client.set_protocol(_Relay(server))
        client.resume_reading()


class _Relay(asyncio.Protocol):
    """Sends what arrives on one connection through another one. If this one cannot keep up, the other one waits."""

    def __init__(self, other: Any) -> None:
        self._other = other

    def data_received(self, data: bytes) -> None:
        self._other.write(data)

    def connection_lost(self, _: Exception | None) -> None:
        self._other.close()

    def pause_writing(self) -> None:
        self._other.pause_reading()

    def resume_writing(self) -> None:
        self._other.resume_reading()
