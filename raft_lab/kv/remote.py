"""A client's connection to a real etcd over gRPC. It runs the same programs as a simulated cluster."""

import contextlib
import functools
import queue
import threading
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.kv.clients.call import Unknown
from raft_lab.kv.clients.clients import Pause, Program
from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import EtcdError, MissingLibrary
from raft_lab.kv.protocol.requests import LeaseKeepAlive, Request, WatchCreate, only_reads
from raft_lab.sim.errors import ActionRefused

try:
    import grpc
except ImportError:
    raise MissingLibrary("connecting to a real etcd requires grpcio") from None

REFUSED = ("failed to connect", "rpc not supported for learner", "etcdserver: no leader")
"""The messages of members that have certainly not carried out a request. The first is gRPC's, if no server listens.
The code of the second one is UNAVAILABLE before etcd 3.6, and FAILED_PRECONDITION since then."""
IN_DOUBT = ("UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "UNKNOWN")  # the request may have been carried out, or not
ETCD = "etcdserver: "  # the prefix of messages that come from etcd itself
NO_TOKEN = tuple(ETCD + why for why in ("user name is empty", "invalid auth token", "revision of auth store is old"))
"""etcd's answers to a client that needs a new token. Tokens expire when they are not used, or when users change."""
DOWN = "is down"  # the status of a member that does not answer
PAUSE = 0.1  # seconds between two rounds of asking all members
_CHANNEL = {
    "grpc.max_receive_message_length": -1,
    "grpc.keepalive_time_ms": 8_000,  # so that a watch notices within 15 seconds when its member hangs
    "grpc.keepalive_timeout_ms": 5_000,
    "grpc.http2.ping_timeout_ms": 5_000,  # by default, gRPC waits for a minute
    "grpc.http2.max_pings_without_data": 0,  # by default, gRPC soon stops pinging on a quiet connection
    "grpc.initial_reconnect_backoff_ms": 200,
    "grpc.max_reconnect_backoff_ms": 2_000,
}


class RemoteConnection:
    """A connection to the members of an etcd cluster. It stays with one member until that member fails.

    It has the methods of `raft_lab.kv.connection.ClusterConnection`.
    `KV.connect` describes the arguments. `user` is a name and a password, and `files` are `cacert`, `key` and `cert`.
    """

    def __init__(self, addresses: tuple[str, ...], timeout: float, user: tuple[str, str], files: Any) -> None:
        self.addresses = endpoints(addresses)
        if not (isinstance(timeout, int | float) and timeout > 0):
            raise ValueError(f"timeout is a number of seconds above 0, not {timeout!r}")
        self.timeout, self.user = timeout, user
        self.token: tuple[tuple[str, str], ...] = ()  # the metadata with which etcd recognizes the user
        secure = any(files) or "https://" in "".join(addresses)
        trust = grpc.ssl_channel_credentials(*(Path(file).read_bytes() if file else None for file in files))
        connect = functools.partial(grpc.secure_channel, credentials=trust) if secure else grpc.insecure_channel
        self.channels = [connect(address, options=[*_CHANNEL.items()]) for address in self.addresses]
        self.closed = False
        self._begun: list[threading.Event] = []
        self.trouble = ""  # gRPC's latest message about a member that did not answer
        up = [place for place, member in enumerate(self.members()) if member["errors"] != DOWN]
        if not up:
            self.close()
            raise ConnectionError(
                f"no etcd answers at {', '.join(self.addresses)} ({self.trouble}); is one running there, "
                f"with{'' if secure else 'out'} TLS? `etcd` starts one at 127.0.0.1:2379"
            )
        self._place = up[0]  # where the next request goes first

    # Requests

    def ask(self, request: Request) -> Any:
        """Send one request, and return its response. If a member does not answer, ask the next one, until `timeout`.

        A write is sent again only if it was certainly not carried out; if that is in doubt, raise `Unknown`.
        An `EtcdError` means that etcd refused the request, or that nobody answered and nothing was changed.
        """
        self._check_open()
        repeatable = only_reads(request) or isinstance(request, LeaseKeepAlive)
        begun = time.monotonic()
        while True:
            heard, first = [], self._place  # begin with the member that was asked last
            for place in (*range(first, len(self.channels)), *range(first)):
                self._place = place
                try:
                    answer = self.call(self.channels[place], wire.method_of(request), wire.to_message(request))
                    return wire.to_value(answer)
                except grpc.RpcError as error:
                    told = wire.error_of(error)
                was_refused = any(words in told.text for words in REFUSED)
                if told.code not in IN_DOUBT and not (was_refused and len(self.channels) > 1):
                    raise told
                if not repeatable and not was_refused:
                    self._place = (place + 1) % len(self.channels)
                    seconds = min(self.timeout, max(0.1, round(time.monotonic() - begun, 1)))
                    raise Unknown(request, round(seconds * 1e6), "" if _is_late(told) else _reason(told))
                heard.append(told)
            if not repeatable or time.monotonic() - begun > self.timeout:
                raise self._no_answer(*heard)
            time.sleep(PAUSE)

    def _no_answer(self, *heard: EtcdError) -> EtcdError:
        """Return the error for a request that no member served, preferably in etcd's own words."""
        for told in heard:
            if told.text.startswith(ETCD):
                return told
        why = f"within {self.timeout:g} s" if any(map(_is_late, heard)) else f"({_reason(heard[-1])})"
        return EtcdError("UNAVAILABLE", f"no answer {why} from any of {', '.join(self.addresses)}")

    def _check_open(self) -> None:
        if self.closed:
            raise ActionRefused(f"the connection to {self} was closed; KV.connect opens another one")

    def call(self, channel: Any, name: str, message: Any, token_is_new: bool = False) -> Any:
        """Call a method as our user. If etcd wants a new token, get one and call again."""
        is_stream = wire.METHOD[name].stream_in
        given = iter([message]) if is_stream else message
        try:
            answer = wire.callable_of(channel, name)(given, timeout=self.timeout, metadata=self.token)
            return next(answer) if is_stream else answer
        except grpc.RpcError as error:
            if token_is_new or not self.user[0] or error.details() not in NO_TOKEN:
                raise
        who = wire.message_class("AuthenticateRequest")(name=self.user[0], password=self.user[1])
        told = wire.callable_of(channel, "Auth/Authenticate")(who, timeout=self.timeout)
        self.token = (("token", told.token),)
        return self.call(channel, name, message, token_is_new=True)

    # Programs

    def run(self, program: Program, stopped: threading.Event | None = None) -> Any:
        """Run a program to its end, or until `stopped` is set."""
        stopped = stopped or threading.Event()
        told: Any = None
        try:
            while not stopped.is_set():
                wish = program.throw(told) if isinstance(told, Exception) else program.send(told)
                told = self._grant(wish, stopped)
        except StopIteration as end:
            return end.value
        finally:
            program.close()  # also if the wait was interrupted
        return None

    def _grant(self, wish: Any, stopped: threading.Event) -> Any:
        match wish:
            case Pause(us):
                return stopped.wait(us / 1e6) and None
            case WatchCreate():
                return self.watch(wish, None)
            case RemoteWatch():
                return wish.wait_for_more()
        try:
            return self.ask(wish)
        except (EtcdError, Unknown) as error:
            return error

    def begin(self, program: Program) -> threading.Event:
        stopped = threading.Event()
        self._begun.append(stopped)
        threading.Thread(target=self._in_background, args=(program, stopped), daemon=True).start()
        return stopped

    def _in_background(self, program: Program, stopped: threading.Event) -> None:
        try:
            with contextlib.suppress(RaftLabError):  # the program has ended, so the lease that it kept alive expires
                self.run(program, stopped)
        except ValueError:  # gRPC raises this if the channel was closed
            if not self.closed:
                raise

    def stop(self, begun: threading.Event) -> None:
        begun.set()

    def watch(self, request: WatchCreate, member: str | None) -> "RemoteWatch":
        self._check_open()
        return RemoteWatch(self, request, self.addresses.index(member) if member in self.addresses else self._place)

    def follow(self, watch: Any, tell: Callable[[], object]) -> Callable[[], None]:
        watch.listeners.add(tell)
        return lambda: watch.listeners.discard(tell)

    def wait(self, seconds: float) -> None:
        threading.Event().wait(seconds)

    # The members

    def members(self) -> list[dict[str, Any]]:
        self._check_open()
        return [self._status(*pair) for pair in zip(self.addresses, self.channels, strict=True)]

    def _status(self, address: str, channel: Any) -> dict[str, Any]:
        status = wire.message_class("StatusResponse")()
        errors = DOWN
        try:
            status = self.call(channel, "Maintenance/Status", wire.message_class("StatusRequest")())
            errors = ", ".join(status.errors)
        except grpc.RpcError as error:
            told = wire.error_of(error)
            if told.text.startswith(ETCD) and told.code not in IN_DOUBT:  # the member answers, but refuses the user
                raise told from None
            self.trouble = _reason(told)
        return {
            "member": address,
            "is leader": status.leader == status.header.member_id != 0,
            "is learner": status.isLearner,
            "raft term": status.raftTerm,
            "raft index": status.raftIndex,
            "raft applied index": status.raftAppliedIndex,
            "revision": status.header.revision or self.revision(channel) if errors != DOWN else 0,
            "errors": errors,
        }

    def revision(self, channel: Any) -> int:
        """Return a member's revision. Its status does not contain it, but the header of a local read does."""
        probe = wire.message_class("RangeRequest")(key=b"\0", serializable=True, count_only=True)
        try:
            return int(self.call(channel, "KV/Range", probe).header.revision)
        except grpc.RpcError:
            return 0

    def close(self) -> None:
        """Close all connections and stop all background programs."""
        self.closed = True
        for stopped in self._begun:
            stopped.set()
        for channel in self.channels:
            channel.close()

    def __str__(self) -> str:
        return f"etcd at {', '.join(self.addresses)}"


class RemoteWatch(BaseWatch):
    """A watch on a real etcd. When its member fails, it continues at another one without missing a change."""

    def __init__(self, remote: RemoteConnection, request: WatchCreate, place: int) -> None:
        super().__init__(request)
        self._remote = remote
        self._place = place
        self.server = remote.addresses[place]
        self.listeners: set[Callable[[], object]] = set()
        self._call: Any = None
        self._news = threading.Condition()
        self._created = threading.Event()
        self._trouble = EtcdError("DEADLINE_EXCEEDED", "")
        threading.Thread(target=self._listen, daemon=True).start()
        if not self._created.wait(remote.timeout):  # once a member has accepted it, it misses no change
            self.cancel()
            raise remote._no_answer(self._trouble)

    def _listen(self) -> None:
        while not (self.ended or self._remote.closed):
            requests: queue.SimpleQueue[Any] = queue.SimpleQueue()
            try:
                for message in self._connect(requests):
                    with self._news:
                        self.take([wire.to_value(message)])
                        self._news.notify_all()
                    for listener in list(self.listeners):
                        listener()
                    self._created.set()
                    if self.ended:
                        return
            except grpc.RpcError as error:
                if not self._trouble.text.startswith(ETCD):  # etcd's own message says more than gRPC's
                    self._trouble = wire.error_of(error)
                self._place = (self._place + 1) % len(self._remote.channels)
                self.server = self._remote.addresses[self._place]
            except ValueError:  # gRPC raises this if the channel was closed
                return
            finally:
                requests.put(None)
            time.sleep(PAUSE)

    def _connect(self, requests: queue.SimpleQueue[Any]) -> Any:
        wanted = replace(self.request, start_revision=self.next_revision)
        requests.put(wire.message_class("WatchRequest")(create_request=wire.to_message(wanted)))
        channel = self._remote.channels[self._place]
        if self._remote.user[0]:
            self._remote.revision(channel)  # this renews the token; a watch without one would just be canceled
        stream = wire.callable_of(channel, "Watch/Watch")
        self._call = stream(iter(requests.get, None), metadata=(("hasleader", "true"), *self._remote.token))
        if self.ended:  # it was canceled before the call existed
            self._call.cancel()
        return self._call

    def wait_for_more(self) -> tuple[Any, ...]:
        """Wait until there are responses that no program has received, and return them."""
        with self._news:
            self._news.wait_for(lambda: len(self.responses) > self.taken)
            seen = tuple(self.responses[self.taken :])
            self.taken = len(self.responses)
            return seen

    def cancel(self) -> None:
        super().cancel()
        if self._call is not None:
            self._call.cancel()


def endpoints(addresses: tuple[str, ...]) -> tuple[str, ...]:
    """Return host and port of each member. An address may begin with `http(s)://`, and list several with commas."""
    found = []
    for given in addresses:
        if not isinstance(given, str):
            raise TypeError(f'an address is text, such as "127.0.0.1:2379", not {given!r}')
        for address in map(str.strip, given.split(",")):
            bare = address.removeprefix("http://").removeprefix("https://").rstrip("/")
            host, _, port = bare.rpartition(":")
            if not (host and "/" not in host and port.isdecimal() and 0 < int(port) < 2**16):
                raise ValueError(f'{address!r} is no address: it takes host and port, such as "127.0.0.1:2379"')
            found.append(bare)
    return tuple(found)


def _reason(told: EtcdError) -> str:
    """Return the last part of gRPC's message, which is the most helpful: "Connection refused"."""
    return "no answer in time" if _is_late(told) else told.text.rsplit(": ", 1)[-1].strip("]") or told.code


def _is_late(told: EtcdError) -> bool:
    """Return whether the error is about our timeout, and not one of etcd's own.

    The member may notice the timeout first. It then reports UNKNOWN with the message of Go's package `context`.
    """
    if told.text.startswith(ETCD):
        return False
    return told.code == "DEADLINE_EXCEEDED" or told.text == "context deadline exceeded"
