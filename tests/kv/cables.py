"""Relay the traffic between the members of a real etcd, so that a test can cut one of them off."""

import contextlib
import socket
import threading
from urllib.parse import urlsplit


class Cables:
    """A relay in front of each member's port for peers. Use it with `contextlib.closing`.

    Messages flow in both directions of a connection, so a member's own calls must be cut, too. etcd names the caller's
    address in a header of the first request.
    """

    def __init__(self):
        self._listeners = []
        self._connections = []  # each with the addresses of its two members, and its two sockets
        self._cut_off = None

    def lead_to(self, url):
        """Return an address that leads to the peer at `url`."""
        listener = socket.create_server(("127.0.0.1", 0))
        self._listeners.append(listener)
        address = f"http://127.0.0.1:{listener.getsockname()[1]}"
        _in_background(self._accept, listener, address, urlsplit(url).port)
        return address

    def cut_off(self, address):
        """End all connections of the member with this address, and refuse new ones. With None, mend all cables."""
        self._cut_off = address
        for members, sockets in list(self._connections):
            if address in members:
                _end(*sockets)

    def close(self):
        _end(*self._listeners, *(end for _, sockets in self._connections for end in sockets))

    def _accept(self, listener, address, port):
        while True:
            _in_background(self._connect, listener.accept()[0], address, port)

    def _connect(self, caller, address, port):
        with caller, socket.create_connection(("127.0.0.1", port)) as callee:
            request = caller.recv(65536)
            _, _, header = request.decode("latin-1").lower().partition("x-peerurls: ")
            members = {address, *header.split()[:1]}
            self._connections.append((members, (caller, callee)))
            if self._cut_off not in members:
                callee.sendall(request)
                _in_background(_relay, callee, caller)
                _relay(caller, callee)


def _relay(source, target):
    try:
        while data := source.recv(65536):
            target.sendall(data)
    finally:
        _end(source, target)


def _end(*sockets):
    for each in sockets:
        with contextlib.suppress(OSError):
            each.shutdown(socket.SHUT_RDWR)
        each.close()


def _in_background(function, *arguments):
    def run_until_its_socket_ends():
        with contextlib.suppress(OSError):
            function(*arguments)

    threading.Thread(target=run_until_its_socket_ends, daemon=True).start()
