"""Addresses on which servers listen: which are valid on this machine, who can reach them, and how to write them."""

import errno
import ipaddress
import socket
from urllib.parse import urlsplit

from raft_lab.base.errors import RaftLabError

HERE = "127.0.0.1"
_EVERYWHERE = {"0.0.0.0": HERE, "::": "::1"}  # noqa: S104  nothing listens there because of this


def is_loopback(host: str) -> bool:
    """Return whether only this machine can reach an address."""
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def names_of(host: str) -> frozenset[str] | None:
    """Return the names under which programs reach a server, or None if it does not listen on a loopback address."""
    return frozenset({HERE, "localhost", "::1", host}) if is_loopback(host) else None


def reached_at(host: str) -> str:
    """Return the address at which this machine reaches a server that listens on `host`."""
    return _EVERYWHERE.get(host, host)


def written(host: str, port: int) -> str:
    """Return address and port as they appear in a URL."""
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def listen(host: str, port: int) -> socket.socket:
    """Return a socket that listens at an address of this machine; port 0 is any. A taken port raises `OSError`."""
    if not host:  # Python would listen on all addresses
        raise RaftLabError("cannot listen on '': name an address of this machine")
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    both = family == socket.AF_INET6 and socket.has_dualstack_ipv6()
    try:
        return socket.create_server((host, port), family=family, backlog=1024, dualstack_ipv6=both)
    except (OSError, TypeError) as error:  # TypeError: no host can have this name
        if not isinstance(error, OSError) or error.errno not in (errno.EADDRINUSE, errno.EACCES):
            raise RaftLabError(f"cannot listen on {host}: {error}. Is it an address of this machine?") from None
        why = str(error.strerror).partition(" (while")[0]  # Python has added the address
        raise OSError(f"port {port} on {host} is not available: {why}; is it in use? Try port=0") from None


def is_from_other_site(host: str, origin: str | None, allowed: frozenset[str] | None) -> bool:
    """Return whether a page of another site sent a request. If `allowed` is None, no site is another one.

    Browsers send an Origin, and the host name that led them to this server.
    """
    try:
        names = {urlsplit(url).hostname for url in (f"//{host}", origin) if url}
    except ValueError:  # not a host name at all
        names = {None}
    return allowed is not None and not names <= allowed
