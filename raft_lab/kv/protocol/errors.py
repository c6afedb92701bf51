"""etcd's errors, with the messages and codes that its clients know."""

from dataclasses import dataclass

from raft_lab.base.browser import refuse_in_browser
from raft_lab.base.errors import RaftLabError
from raft_lab.base.terminal import pip_install


class MissingLibrary(RaftLabError):
    """A library of the extra `serve` is not installed. The message says how to install them all."""

    def __init__(self, text: str) -> None:
        refuse_in_browser("reach other programs", "Install raft_lab on your machine for this, or open it on Binder.")
        super().__init__(f"{text}: {pip_install('raft_lab[serve]')}")


@dataclass(unsafe_hash=True)
class EtcdError(RaftLabError):
    """An error that etcd returns. The request has changed nothing.

    Errors with the same code and text are equal, because they are replies that all servers compute.

    Attributes:
        code: the name of its gRPC status, such as "NOT_FOUND".
        text: etcd's message.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.kv import KV, EtcdError, KVServer
        >>> try:
        ...     KV(Cluster(3, server=KVServer)).put("worker", "alive", lease=99)
        ... except EtcdError as error:
        ...     print(error.code, error.text)
        NOT_FOUND etcdserver: requested lease not found
    """

    code: str
    text: str

    def __str__(self) -> str:
        return self.text

    def __reduce__(self) -> "tuple[type[EtcdError], tuple[str, str]]":
        return EtcdError, (self.code, self.text)


def server_error(code: str, text: str) -> EtcdError:
    """Return an error with the prefix of etcd's server."""
    return EtcdError(code, f"etcdserver: {text}")


EMPTY_KEY = server_error("INVALID_ARGUMENT", "key is not provided")
KEY_NOT_FOUND = server_error("INVALID_ARGUMENT", "key not found")
VALUE_PROVIDED = server_error("INVALID_ARGUMENT", "value is provided")
LEASE_PROVIDED = server_error("INVALID_ARGUMENT", "lease is provided")
TOO_MANY_OPS = server_error("INVALID_ARGUMENT", "too many operations in txn request")
DUPLICATE_KEY = server_error("INVALID_ARGUMENT", "duplicate key given in txn request")
TOO_LARGE = server_error("INVALID_ARGUMENT", "request is too large")
COMPACTED = server_error("OUT_OF_RANGE", "mvcc: required revision has been compacted")
FUTURE_REVISION = server_error("OUT_OF_RANGE", "mvcc: required revision is a future revision")
TTL_TOO_LARGE = server_error("OUT_OF_RANGE", "too large lease TTL")
LEASE_NOT_FOUND = server_error("NOT_FOUND", "requested lease not found")
LEASE_EXISTS = server_error("FAILED_PRECONDITION", "lease already exists")

NO_LEADER = server_error("UNAVAILABLE", "no leader")
TIMED_OUT = server_error("UNAVAILABLE", "request timed out")
