"""Stand-ins for gRPC's channels to the members of an etcd. They open no socket, and fail exactly as a test says."""

import queue
import threading
from functools import partial

import grpc

from raft_lab.kv.protocol import wire
from raft_lab.kv.server import apply
from raft_lab.kv.store.store import Store

LONG_S = 20
"""How long a test waits for another thread before it fails."""


class Failure(grpc.RpcError):
    """A failed call, which has taken `seconds` on the test's clock."""

    def __init__(self, code, text="", seconds=0):
        self.status, self.text, self.seconds = grpc.StatusCode[code], text, seconds

    def code(self):
        return self.status

    def details(self):
        return self.text

    def __repr__(self):
        return f"{self.status.name} {self.text}"


# These are the words of gRPC and of etcd.
REFUSED = Failure("UNAVAILABLE", "failed to connect to all addresses; last error: connect: Connection refused")
SOCKET_CLOSED = Failure("UNAVAILABLE", "Socket closed")
DEADLINE = Failure("DEADLINE_EXCEEDED", "Deadline Exceeded")
NO_LEADER = Failure("UNAVAILABLE", "etcdserver: no leader")
TIMED_OUT = Failure("UNAVAILABLE", "etcdserver: request timed out")
LEARNER = Failure("FAILED_PRECONDITION", "etcdserver: rpc not supported for learner")
NO_USER = Failure("INVALID_ARGUMENT", "etcdserver: user name is empty")


class Clock:
    """Stands in for the module `time`. Its time passes only in pauses and in failing calls."""

    def __init__(self):
        self.now_s = 100
        self.pauses = []

    def monotonic(self):
        return self.now_s

    def sleep(self, seconds):
        self.pauses.append(seconds)
        self.now_s += seconds
        assert len(self.pauses) < 100, "the client never gives up"


class WatchCall:
    """One stream of a watch. It yields responses, raises errors, and ends at None. When it is empty, it waits."""

    def __init__(self, *items):
        self.items = queue.SimpleQueue()
        self.opened = threading.Event()
        self.is_canceled = False
        self.before_opening = lambda: None
        for item in items:
            self.items.put(item)

    def open(self, requests, metadata):
        self.request = wire.to_value(next(requests).create_request)
        self.later_requests, self.metadata, self.thread = requests, dict(metadata), threading.current_thread()
        self.before_opening()
        self.opened.set()
        return self

    def __iter__(self):
        while (item := self.items.get()) is not None:
            if isinstance(item, Exception):
                raise item
            yield wire.to_message(item)

    def cancel(self):
        self.is_canceled = True
        self.items.put(Failure("CANCELLED", "Locally cancelled by application!"))

    def thread_ends(self):
        """Wait for the thread that listens to this stream, and return whether it has ended."""
        assert self.opened.wait(LONG_S)
        self.thread.join(LONG_S)
        return not self.thread.is_alive()


class Channel:
    """The channel to one member. Each call takes the next of `failures`, and succeeds if that is None or missing."""

    def __init__(self, etcd, address):
        self.etcd, self.address = etcd, address
        self.failures = []
        self.watch_calls = []
        self.status = {"header": {"revision": 1}}
        self.is_closed = False

    def close(self):
        self.is_closed = True

    def unary_unary(self, path, **serializers):
        return partial(self._call, path.rpartition("/")[2])

    def stream_stream(self, path, **serializers):
        if path.endswith("/Watch"):
            return self._watch
        return lambda requests, **options: iter([self.unary_unary(path)(next(requests), **options)])

    def _watch(self, requests, metadata):
        if not self.watch_calls:
            raise ValueError("Cannot invoke RPC on closed channel!")
        return self.watch_calls.pop(0).open(requests, metadata)

    def _call(self, method, message, timeout, metadata=()):
        self.etcd.calls.append((self.address, method))
        self.etcd.details.append((message, timeout, dict(metadata)))
        if self.failures and (failure := self.failures.pop(0)):
            self.etcd.clock.now_s += getattr(failure, "seconds", 0)
            raise failure
        if method == "Status":
            return wire.message_class("StatusResponse")(**self.status)
        if method == "Authenticate":
            return wire.message_class("AuthenticateResponse")(token=f"{message.name}/{message.password}")
        self.etcd.store, response = apply(self.etcd.store, wire.to_value(message))
        return wire.to_message(response)


class MockEtcd(dict):
    """The channels by address. All members share one store.

    Attributes:
        calls: the address and the method of each call.
        details: the message, the timeout and the metadata of each call.
    """

    def __init__(self, monkeypatch):
        self.store, self.clock, self.calls, self.details = Store(), Clock(), [], []
        monkeypatch.setattr(grpc, "insecure_channel", self._open)
        monkeypatch.setattr(grpc, "secure_channel", self._open)
        monkeypatch.setattr(grpc, "ssl_channel_credentials", dict)
        monkeypatch.setattr("raft_lab.kv.remote.connection.time", self.clock)
        monkeypatch.setattr("raft_lab.kv.remote.watch.time", self.clock)

    def __missing__(self, address):
        return self.setdefault(address, Channel(self, address))

    def _open(self, address, tls=None, options=()):
        self[address].tls, self[address].options = tls, dict(options)
        return self[address]

    def asked(self):
        """Return the members that have got a call since the last time, in order."""
        calls, self.calls, self.details = self.calls, [], []
        return [address for address, _ in calls]
