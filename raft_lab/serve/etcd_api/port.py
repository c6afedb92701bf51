"""The client port of a member. As in etcd, it answers gRPC and HTTP/1.1.

The first bytes of a connection tell which of the two it is. gRPC's library only serves ports of its own, so its bytes
are passed on to one on loopback.
"""

import asyncio
import weakref
from typing import Any

import grpc
from aiohttp import web

from raft_lab.base.errors import RaftLabError
from raft_lab.kv.store.watch_stream import LARGEST_MESSAGE
from raft_lab.serve.addresses import HERE, listen, names_of, written
from raft_lab.serve.etcd_api.auth import Auth
from raft_lab.serve.etcd_api.grpc_api import Methods
from raft_lab.serve.etcd_api.json_api import JsonApi
from raft_lab.serve.etcd_api.keys import KV, Lease
from raft_lab.serve.etcd_api.locks_and_elections import Election, Lock
from raft_lab.serve.etcd_api.maintenance import Health, Maintenance
from raft_lab.serve.etcd_api.member import Member, Service
from raft_lab.serve.etcd_api.membership import Cluster
from raft_lab.serve.etcd_api.metrics import Metrics
from raft_lab.serve.etcd_api.watch_service import Watch
from raft_lab.serve.http_log import LOG

OPTIONS = (
    ("grpc.max_receive_message_length", LARGEST_MESSAGE),
    ("grpc.max_send_message_length", -1),
    ("grpc.http2.max_ping_strikes", 0),  # etcd's clients ping every ten seconds even when they are idle
    ("grpc.keepalive_permit_without_calls", 1),
)
SERVICES: tuple[type[Service], ...] = (KV, Watch, Lease, Cluster, Maintenance, Auth, Lock, Election, Health)


class PortTaken(RaftLabError):
    """Another program listens on the port."""


class ClientPort:
    """The port of one server. It can be opened again after it was closed."""

    def __init__(self, member: Member, host: str) -> None:
        self.member = member
        self.host = host
        self.port = 0
        self.is_open = False
        self.connections: weakref.WeakSet[asyncio.BaseTransport] = weakref.WeakSet()
        self.metrics = Metrics(member)

    async def open(self, port: int) -> None:
        """Begin to answer at this port, or raise `PortTaken`."""
        try:
            listening = listen(self.host, port)
        except OSError:
            raise PortTaken(
                f"{written(self.host, port)} is in use by another program, perhaps a real etcd. "
                "Stop it, or choose another port"
            ) from None
        services = {service.__name__: service(self.member) for service in SERVICES}
        self._grpc = grpc.aio.server(options=OPTIONS)
        self._grpc.add_generic_rpc_handlers([Methods(services)])
        self.grpc_port = self._grpc.add_insecure_port(f"{HERE}:0")
        app = web.Application(client_max_size=2 * LARGEST_MESSAGE)
        json_api = JsonApi(self.metrics, services, names_of(self.host))
        app.router.add_route("*", "/{path:.*}", json_api.answer)
        self.http = web.AppRunner(
            app, handler_cancellation=True, access_log=None, logger=LOG, auto_decompress=False, shutdown_timeout=0
        )
        await self._grpc.start()
        await self.http.setup()
        self._server = await asyncio.get_running_loop().create_server(lambda: _Newcomer(self), sock=listening)
        self.port, self.is_open = port, True

    async def close(self) -> None:
        """Close the port and all connections."""
        if not self.is_open:
            return
        self.is_open = False
        self._server.close()
        for connection in list(self.connections):
            connection.abort()  # type: ignore[attr-defined]  # asyncio's class for both directions has no name
        await self.http.cleanup()
        await self._grpc.stop(None)


class _Newcomer(asyncio.Protocol):
    """A connection whose protocol is not known yet."""

    def __init__(self, port: ClientPort) -> None:
        self._port = port
        self._begin = b""

    def connection_made(self, transport: Any) -> None:
        self._transport = transport
        self._port.connections.add(transport)

    def data_received(self, data: bytes) -> None:
        self._begin += data
        if self._begin.startswith(b"PRI") or not self._begin[:1].isalpha():  # HTTP/2, or TLS by mistake
            self._transport.pause_reading()
            self._passing = asyncio.get_running_loop().create_task(self._pass_on())
        elif len(self._begin) >= len(b"PRI"):
            assert self._port.http.server is not None
            handler = self._port.http.server()
            self._transport.set_protocol(handler)
            handler.connection_made(self._transport)
            handler.data_received(self._begin)

    async def _pass_on(self) -> None:
        client, loop = self._transport, asyncio.get_running_loop()
        try:
            server, _ = await loop.create_connection(lambda: _Half(client), HERE, self._port.grpc_port)
        except OSError:  # the port is closing
            client.abort()
            return
        if client.is_closing():
            server.abort()
            return
        server.write(self._begin)
        client.set_protocol(_Half(server))
        client.resume_reading()


class _Half(asyncio.Protocol):
    """One half of a connection that is passed on. What arrives here is sent through the other half."""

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
