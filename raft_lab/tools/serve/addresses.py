"""Addresses on which servers listen: which are valid on this machine, who can reach them, and how to write them."""

import errno
import ipaddress
import re
import socket
import tempfile
from urllib.parse import urlsplit

from raft_lab.base.errors import RaftLabError

HERE = "127.0.0.1"
_LOOPBACK_FOR_WILDCARD = {"0.0.0.0": HERE, "::": "::1"}  # noqa: S104  this table opens no port
# A socket's whole path may have only 103 bytes on macOS. It also becomes part of a URL, and of lists with commas.
_FIT_FOR_SOCKETS = re.compile(r"[\w/.-]{1,60}", re.ASCII)


def is_loopback(host: str) -> bool:
    """Return whether only this machine can reach an address."""
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def local_names(host: str) -> frozenset[str] | None:
    """Return the names under which programs reach a server, or None if it does not listen on a loopback address."""
    return frozenset({HERE, "localhost", "::1", host}) if is_loopback(host) else None


def reached_at(host: str) -> str:
    """Return the address at which this machine reaches a server that listens on `host`."""
    return _LOOPBACK_FOR_WILDCARD.get(host, host)


def written(host: str, port: int) -> str:
    """Return address and port as they appear in a URL."""
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def listen(host: str, port: int) -> socket.socket:
    """Return a socket that listens at an address of this machine. The port 0 means any free port.

    Raises:
        OSError: the port is taken, or this user may not use it.
        RaftLabError: the host is not an address of this machine.
    """
    if not host:  # Python would listen on all addresses
        raise RaftLabError("cannot listen on '': name an address of this machine")
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    also_ipv4 = family == socket.AF_INET6 and socket.has_dualstack_ipv6()
    try:
        return socket.create_server((host, port), family=family, backlog=1024, dualstack_ipv6=also_ipv4)
    except (OSError, TypeError) as error:  # TypeError: no host can have this name
        if isinstance(error, OSError) and error.errno in (errno.EADDRINUSE, errno.EACCES):
            reason = str(error.strerror).partition(" (while")[0]  # without the address that Python has added
            raise OSError(f"port {port} on {host} is not available: {reason}; is it in use? Try port=0") from None
        raise RaftLabError(f"cannot listen on {host}: {error}. Is it an address of this machine?") from None


def private_folder() -> tempfile.TemporaryDirectory[str]:
    """Return a new temporary folder that only this user may open, and whose path is fit for Unix sockets."""
    usual = tempfile.gettempdir()
    parent = usual if _FIT_FOR_SOCKETS.fullmatch(usual) else "/tmp"  # noqa: S108  the new folder gets a random name
    return tempfile.TemporaryDirectory(prefix="raft-lab-", dir=parent, ignore_cleanup_errors=True)


def is_from_other_site(host: str, origin: str | None, allowed: frozenset[str] | None) -> bool:
    """Return whether a page of another website made the user's browser send a request.

    Args:
        host: the request's Host header, which has the name that led the browser to this server.
        origin: its Origin header, which names the page. Only browsers send one.
        allowed: the names of this server. None accepts every request.
    """
    if allowed is None:
        return False
    urls = [f"//{host}", origin] if origin else [f"//{host}"]
    try:
        return any(urlsplit(url).hostname not in allowed for url in urls)
    except ValueError:  # not a host name at all
        return True
