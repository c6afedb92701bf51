"""Tell what a failed gRPC call means: who refused it, and whether the request may have been carried out."""

from raft_lab.kv.protocol.errors import EtcdError, MissingLibrary

try:
    import grpc as grpc  # the other modules import it from here, so that they all get this explanation
except ImportError:
    raise MissingLibrary("connecting to a real etcd requires grpcio") from None

RETRY_PAUSE_S = 0.1
"""How long a client waits before it tries the members again."""

_ETCD_PREFIX = "etcdserver: "
_INCONCLUSIVE_CODES = ("UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "UNKNOWN")
_CANNOT_SERVE = (
    "failed to connect",  # from gRPC, if no server listens
    "rpc not supported for learner",  # its code is UNAVAILABLE before etcd 3.6, and FAILED_PRECONDITION since then
    "etcdserver: no leader",
)
_TOKEN_PROBLEMS = (
    "etcdserver: user name is empty",
    "etcdserver: invalid auth token",
    "etcdserver: revision of auth store is old",
)


def is_from_etcd(error: EtcdError) -> bool:
    """Return whether etcd itself has sent the error, and not gRPC."""
    return error.text.startswith(_ETCD_PREFIX)


def leaves_outcome_open(error: EtcdError) -> bool:
    """Return whether the error's code leaves open whether the request was carried out."""
    return error.code in _INCONCLUSIVE_CODES


def member_cannot_serve(error: EtcdError) -> bool:
    """Return whether the member has certainly not carried out the request, although another member might."""
    return any(words in error.text for words in _CANNOT_SERVE)


def needs_new_token(error: EtcdError) -> bool:
    """Return whether the user must log in again. Tokens expire when they are not used, or when users change."""
    return error.text in _TOKEN_PROBLEMS


def is_our_timeout(error: EtcdError) -> bool:
    """Return whether the error is about the client's timeout, and not one of etcd's own.

    The member may notice the timeout first. It then reports UNKNOWN with the message of Go's package `context`.
    """
    if is_from_etcd(error):
        return False
    return error.code == "DEADLINE_EXCEEDED" or error.text == "context deadline exceeded"


def short_reason(error: EtcdError) -> str:
    """Return the last part of gRPC's message, which is the most helpful: "Connection refused"."""
    if is_our_timeout(error):
        return "no answer in time"
    last_part = error.text.rsplit(": ", 1)[-1].strip("]")
    return last_part or error.code
