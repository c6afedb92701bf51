"""Admit the connections of a server's own user and of root. Tell all others why not, in HTTP or in gRPC."""

import asyncio
import socket
from collections.abc import Callable
from typing import Any

from raft_lab.base.peers import can_tell_users, is_from_owner
from raft_lab.tools.serve.addresses import is_loopback

REFUSAL = "this raft-lab server belongs to another user of this machine, who can share it with --all-users"
_PATIENCE_S = 5  # how long a refused connection stays open
_MAX_BYTES = 2**20  # how much it may send

_HTTP_403 = (  # kubectl would not show JSON while it discovers the API
    "HTTP/1.1 403 Forbidden\r\nContent-Type: text/plain\r\nConnection: close\r\n"
    f"Content-Length: {len(REFUSAL) + 1}\r\n\r\n{REFUSAL}\n"
).encode()

# HTTP/2 (RFC 9113). A frame begins with its length (3 bytes), type, flags, and stream (4 bytes).
_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
_FRAME_HEADER_BYTES = 9
_HEADERS = 1
_SETTINGS_AND_ACK = bytes.fromhex("000000 04 00 00000000  000000 04 01 00000000")
_LAST_HEADERS = bytes([_HEADERS, 0b101])  # the flags end the headers and the stream
_PERMISSION_DENIED = b"".join(  # uncompressed fields, each shorter than 127 bytes
    bytes([0, len(name), *name.encode(), len(value), *value.encode()])
    for name, value in [
        (":status", "200"),
        ("content-type", "application/grpc"),
        ("grpc-status", "7"),
        ("grpc-message", REFUSAL),
    ]
)


def is_private(listening: socket.socket, all_users: bool) -> bool:
    """Return whether other users will be refused. An address that other machines can reach is open on purpose."""
    return not all_users and is_loopback(listening.getsockname()[0]) and can_tell_users(listening)


async def accept(listening: socket.socket, handler: Callable[[], asyncio.Protocol], private: bool) -> asyncio.Server:
    """Begin to give each connection to a new `handler`. If the port is `private`, refuse those of other users."""
    return await asyncio.get_running_loop().create_server(
        (lambda: _Gate(handler)) if private else handler, sock=listening
    )


class _Gate(asyncio.Protocol):
    """Chooses the protocol for a connection, before any of its bytes are read."""

    def __init__(self, handler: Callable[[], asyncio.Protocol]) -> None:
        self._handler = handler

    def connection_made(self, transport: Any) -> None:
        protocol = self._handler() if is_from_owner(transport.get_extra_info("socket")) else _Refusal()
        transport.set_protocol(protocol)
        protocol.connection_made(transport)


class _Refusal(asyncio.Protocol):
    """Answers every request with `REFUSAL`. If we only closed the connection, clients would retry until a timeout."""

    def connection_made(self, transport: Any) -> None:
        self._transport = transport
        self._received = bytearray()
        self._next_frame = 0  # where it begins in what was received; 0 until the preface of HTTP/2 has come
        asyncio.get_running_loop().call_later(_PATIENCE_S, transport.abort)

    def data_received(self, data: bytes) -> None:
        if not _PREFACE.startswith(self._received[: len(_PREFACE)]):
            return  # the request in HTTP/1 already has its answer
        self._received += data
        if len(self._received) > _MAX_BYTES:
            self._transport.abort()
        elif self._received.startswith(_PREFACE):
            self._refuse_calls()
        elif not _PREFACE.startswith(self._received):
            self._transport.write(_HTTP_403)

    def _refuse_calls(self) -> None:
        if not self._next_frame:
            self._transport.write(_SETTINGS_AND_ACK)
            self._next_frame = len(_PREFACE)
        while len(self._received) >= self._next_frame + _FRAME_HEADER_BYTES:
            header = self._received[self._next_frame : self._next_frame + _FRAME_HEADER_BYTES]
            length, frame_type, stream = int.from_bytes(header[:3]), header[3], header[5:]
            if frame_type == _HEADERS:  # a call begins
                self._transport.write(len(_PERMISSION_DENIED).to_bytes(3) + _LAST_HEADERS + stream + _PERMISSION_DENIED)
            self._next_frame += _FRAME_HEADER_BYTES + length
