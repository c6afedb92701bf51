"""Tell which user of this machine is at the other end of a TCP connection on loopback. Only Linux can say.

We ask the kernel about that one socket, as `ss` does (see `man 7 sock_diag`). Reading /proc/net/tcp would take longer
with each socket on the machine, and can miss lines while other sockets open and close.
"""

import errno
import os
import socket
import struct
import sys

from raft_lab.base.usage_warnings import warn

_NETLINK_SOCK_DIAG = 4
_SOCK_DIAG_BY_FAMILY = 20  # the type of the request, and of an answer that is not an error
_IS_REQUEST = 1
_LOOPBACK_INTERFACE = 1
_ALL_BITS = 0xFFFF_FFFF  # any state, and any cookie
_HEADER = struct.Struct("=IHH8x")  # nlmsghdr: length, type, flags
_REQUEST = struct.Struct("=BB2xI2s2s16s16sIII")  # inet_diag_req_v2: family, protocol, states, and the socket's id
_ANSWER = struct.Struct("=6x2s56xII")  # inet_diag_msg: the remote port, the user, the inode


def can_tell_users(listening: socket.socket) -> bool:
    """Return whether `is_from_owner` works here. Warn on a Linux that cannot tell, such as WSL 1 or gVisor."""
    if sys.platform != "linux":
        return False
    host, port = listening.getsockname()[:2]
    try:
        can_tell = _user_of(listening.family, (host, port), (host, 0)) is not None
    except OSError as error:  # a lack of descriptors will pass, and must not open the port to all
        can_tell = error.errno in (errno.EMFILE, errno.ENFILE)
    if not can_tell:
        warn("this system cannot tell who connects to a port, so all users of this machine are admitted")
    return can_tell


def is_from_owner(connection: socket.socket) -> bool:
    """Return whether a program of this user, or of root, has opened a connection that we have accepted."""
    try:
        user = _user_of(connection.family, connection.getpeername()[:2], connection.getsockname()[:2])
    except OSError:  # such as when the connection has already ended
        return False
    return sys.platform == "linux" and user in (0, os.geteuid())


def _user_of(family: int, local: tuple[str, int], remote: tuple[str, int]) -> int | None:
    """Return the user who has the socket with these two ends open, or None if the kernel names no one."""
    if sys.platform != "linux":
        return None
    ports = [port.to_bytes(2) for _, port in (local, remote)]
    hosts = [socket.inet_pton(family, host) for host, _ in (local, remote)]
    request = _REQUEST.pack(
        family, socket.IPPROTO_TCP, _ALL_BITS, *ports, *hosts, _LOOPBACK_INTERFACE, _ALL_BITS, _ALL_BITS
    )
    with socket.socket(socket.AF_NETLINK, socket.SOCK_DGRAM, _NETLINK_SOCK_DIAG) as kernel:
        kernel.send(_HEADER.pack(_HEADER.size + len(request), _SOCK_DIAG_BY_FAMILY, _IS_REQUEST) + request)
        answer = kernel.recv(8192, socket.MSG_DONTWAIT)  # the kernel has answered during `send`
    _, answer_type, _ = _HEADER.unpack_from(answer)
    if answer_type != _SOCK_DIAG_BY_FAMILY:
        return None
    remote_port, user, inode = _ANSWER.unpack_from(answer, _HEADER.size)
    # A closed socket has no inode, and seems to belong to root. For one that is gone, a listener may be reported.
    return int(user) if inode and remote_port == ports[1] else None
