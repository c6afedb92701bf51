"""A client's connection to a real etcd. It runs the same programs as a simulated cluster, in real time."""

import contextlib
import math
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.kv.clients.call import Unknown
from raft_lab.kv.clients.process import Pause, Program, ReadClock, Within
from raft_lab.kv.clients.starters import Turns, noting_turns
from raft_lab.kv.connection import DOWN, status_without_answer
from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.kv.protocol.keys import FIRST_KEY
from raft_lab.kv.protocol.requests import LeaseKeepAlive, Request, WatchCreate, only_reads
from raft_lab.kv.remote import failures
from raft_lab.kv.remote.failures import grpc
from raft_lab.kv.remote.watch import RemoteWatch
from raft_lab.sim.errors import ActionRefused, UnknownName

_CHANNEL_OPTIONS = [
    ("grpc.max_receive_message_length", -1),
    ("grpc.keepalive_time_ms", 8_000),  # so that a watch notices within 15 seconds when its member hangs
    ("grpc.keepalive_timeout_ms", 5_000),
    ("grpc.http2.ping_timeout_ms", 5_000),  # by default, gRPC waits for a minute
    ("grpc.http2.max_pings_without_data", 0),  # by default, gRPC soon stops pinging on a quiet connection
    ("grpc.initial_reconnect_backoff_ms", 200),
    ("grpc.max_reconnect_backoff_ms", 2_000),
]


class Credentials(NamedTuple):
    """How the client and etcd recognize each other. `KV.connect` explains the fields."""

    user: str
    password: str
    cacert: str | Path | None
    cert: str | Path | None
    key: str | Path | None


class Background(threading.Event):
    """A program that runs in a thread. The event is set to stop it, and when it has ended with its `result`."""

    result: Any = None


class RemoteConnection:
    """A connection to the members of an etcd cluster. It stays with one member until that member fails.

    It has the same methods as `raft_lab.kv.connection.ClusterConnection`. `KV.connect` describes the arguments.

    Attributes:
        addresses: host and port of each member.
        channels: the gRPC channel to each member, in the same order.
        token: the metadata with which etcd recognizes the user.
    """

    def __init__(self, addresses: tuple[str, ...], timeout_s: float, credentials: Credentials) -> None:
        self.addresses = _hosts_and_ports(addresses)
        if not (isinstance(timeout_s, int | float) and timeout_s > 0):
            raise ValueError(f"timeout is a number of seconds above 0, not {timeout_s!r}")
        self.timeout_s = timeout_s
        self.credentials = credentials
        self.token: tuple[tuple[str, str], ...] = ()
        self.closed = False
        self.turns: Turns = {}
        self._stop_signals: list[threading.Event] = []  # one for each background program
        self._latest_failure = ""  # why a member did not report its status

        has_certificates = any([credentials.cacert, credentials.cert, credentials.key])
        self._uses_tls = has_certificates or any("https://" in address for address in addresses)
        self.channels = self._open_channels()
        self._current = self._first_member_that_answers()  # the index of the member that gets the next request

    def _open_channels(self) -> list[Any]:
        if not self._uses_tls:
            return [grpc.insecure_channel(address, options=_CHANNEL_OPTIONS) for address in self.addresses]
        tls = grpc.ssl_channel_credentials(
            root_certificates=_read_if_given(self.credentials.cacert),
            private_key=_read_if_given(self.credentials.key),
            certificate_chain=_read_if_given(self.credentials.cert),
        )
        return [grpc.secure_channel(address, tls, options=_CHANNEL_OPTIONS) for address in self.addresses]

    def _first_member_that_answers(self) -> int:
        for index, status in enumerate(self.members()):
            if status["errors"] != DOWN:
                return index
        self.close()
        security = "with TLS" if self._uses_tls else "without TLS"
        raise ConnectionError(
            f"no etcd answers at {', '.join(self.addresses)} ({self._latest_failure}); is one running there, "
            f"{security}? `etcd` starts one at 127.0.0.1:2379"
        )

    # Requests

    def ask(self, request: Request) -> Any:
        """Send one request, and return its response. If a member does not serve it, ask the next one.

        Reads and renewals of leases are repeated until the timeout. A write goes to each member at most once, and to
        the next one only if it was certainly not carried out.

        Raises:
            EtcdError: if etcd refused the request, or if no member answered and nothing was changed.
            Unknown: if a write may or may not have been carried out.
        """
        self._check_open()
        if only_reads(request) or isinstance(request, LeaseKeepAlive):
            return self._ask_until_timeout(request)
        return self._ask_for_write(request)

    def _ask_until_timeout(self, request: Request, limit_s: float = math.inf) -> Any:
        """Ask all members in turn, round after round, for at most `limit_s`. The request must be safe to repeat.

        The members share the time that is left, so one that hangs cannot use it all.
        """
        started_s = time.monotonic()
        while True:
            errors: list[EtcdError] = []
            for index in self._members_from_current():
                left_s = limit_s - (time.monotonic() - started_s)
                if errors and left_s <= 0:
                    break
                share_s = left_s / (len(self.channels) - len(errors))
                outcome = self._ask_member(index, request, min(share_s, self.timeout_s))
                if not isinstance(outcome, EtcdError):
                    return outcome
                errors.append(outcome)
            waited_s = time.monotonic() - started_s
            if waited_s > self.timeout_s or waited_s + failures.RETRY_PAUSE_S >= limit_s:
                raise self.no_answer(errors)
            time.sleep(failures.RETRY_PAUSE_S)

    def _ask_for_write(self, request: Request) -> Any:
        """Ask each member at most once, and stop as soon as one may have carried out the request."""
        started_s = time.monotonic()
        errors = []
        for index in self._members_from_current():
            outcome = self._ask_member(index, request, self.timeout_s)
            if not isinstance(outcome, EtcdError):
                return outcome
            may_have_happened = not failures.member_cannot_serve(outcome)
            if may_have_happened:
                self._current = (index + 1) % len(self.channels)  # the next request avoids this member
                raise self._unknown_outcome(request, outcome, time.monotonic() - started_s)
            errors.append(outcome)
        raise self.no_answer(errors)

    def _members_from_current(self) -> list[int]:
        current = self._current
        return [*range(current, len(self.channels)), *range(current)]

    def _ask_member(self, index: int, request: Request, timeout_s: float) -> Any:
        """Switch to a member, and return its response or an `EtcdError`. If the error is final, raise it instead."""
        self._current = index
        method, message = wire.method_of(request), wire.to_message(request)
        try:
            return wire.to_value(self.call(self.channels[index], method, message, timeout_s))
        except grpc.RpcError as grpc_error:
            error = wire.error_of(grpc_error)
        if self._is_final(error):
            raise error
        return error

    def _is_final(self, error: EtcdError) -> bool:
        """Return whether an error is etcd's answer to the request, so that it is useless to ask again."""
        if failures.leaves_outcome_open(error):
            return False
        another_member_may_serve = failures.member_cannot_serve(error) and len(self.channels) > 1
        return not another_member_may_serve

    def _unknown_outcome(self, request: Request, error: EtcdError, waited_s: float) -> Unknown:
        """Return the error for a write without an answer. It shows the wait rounded, from 0.1 s up to the timeout."""
        shown_s = min(self.timeout_s, max(0.1, round(waited_s, 1)))
        why = "" if failures.is_our_timeout(error) else failures.short_reason(error)
        return Unknown(request, round(shown_s * 1e6), why)

    def no_answer(self, errors: list[EtcdError]) -> EtcdError:
        """Return the error for a request that no member served, preferably in etcd's own words."""
        for error in errors:
            if failures.is_from_etcd(error):
                return error
        members = ", ".join(self.addresses)
        if any(map(failures.is_our_timeout, errors)):
            return EtcdError("UNAVAILABLE", f"no answer within {self.timeout_s:g} s from any of {members}")
        return EtcdError("UNAVAILABLE", f"no answer ({failures.short_reason(errors[-1])}) from any of {members}")

    def _check_open(self) -> None:
        if self.closed:
            raise ActionRefused(f"the connection to {self} was closed; KV.connect opens another one")

    def call(self, channel: Any, method: str, message: Any, timeout_s: float | None = None) -> Any:
        """Call a method as our user, and return the response message. If etcd wants a new token, get one and repeat."""
        timeout_s = timeout_s or self.timeout_s
        try:
            return self._call_once(channel, method, message, timeout_s)
        except grpc.RpcError as error:
            if not (self.credentials.user and failures.needs_new_token(wire.error_of(error))):
                raise
        self._log_in(channel)
        return self._call_once(channel, method, message, timeout_s)

    def _call_once(self, channel: Any, method: str, message: Any, timeout_s: float) -> Any:
        call = wire.callable_of(channel, method)
        if wire.METHOD[method].stream_in:  # a stream with one request and one response
            return next(call(iter([message]), timeout=timeout_s, metadata=self.token))
        return call(message, timeout=timeout_s, metadata=self.token)

    def _log_in(self, channel: Any) -> None:
        credentials = self.credentials
        request = wire.message_class("AuthenticateRequest")(name=credentials.user, password=credentials.password)
        response = wire.callable_of(channel, "Auth/Authenticate")(request, timeout=self.timeout_s)
        self.token = (("token", response.token),)

    # Programs

    def run(self, program: Program, stopped: threading.Event | None = None) -> Any:
        """Run a program to its end and return its result. If `stopped` is set earlier, return None."""
        stopped = stopped or threading.Event()
        program = noting_turns(program, self.turns)
        outcome: Any = None
        try:
            while not stopped.is_set():
                instruction = program.throw(outcome) if isinstance(outcome, Exception) else program.send(outcome)
                outcome = self._carry_out(instruction, stopped)
        except StopIteration as end:
            return end.value
        finally:
            program.close()  # also if the wait was interrupted
        return None

    def _carry_out(self, instruction: Any, stopped: threading.Event) -> Any:
        """Do what a program has yielded. Return the value to send back to it, or the error to raise in it."""
        match instruction:
            case Pause(us):
                stopped.wait(us / 1e6)
                return None
            case ReadClock():
                return time.monotonic_ns() // 1000
            case WatchCreate():
                return self.watch(instruction, None)
            case RemoteWatch():
                return instruction.wait_for_more()
        try:
            if isinstance(instruction, Within):
                return self._ask_until_timeout(instruction.request, instruction.us / 1e6)
            return self.ask(instruction)
        except (EtcdError, Unknown) as error:
            return error

    def begin(self, program: Program, earlier: Background | None = None) -> Background:
        """Start a program in a thread, unless the `earlier` one is running. Return a handle for `stop`."""
        if earlier is not None and self.is_running(earlier):
            return earlier
        handle = Background()
        self._stop_signals.append(handle)
        threading.Thread(target=self._run_in_background, args=(program, handle), daemon=True).start()
        return handle

    def _run_in_background(self, program: Program, handle: Background) -> None:
        try:
            with contextlib.suppress(RaftLabError):  # the program has ended, so the lease that it kept alive expires
                handle.result = self.run(program, handle)
        except ValueError:  # gRPC raises this if the channel was closed
            if not self.closed:
                raise
        finally:
            handle.set()

    def stop(self, handle: Background) -> None:
        """End a program that `begin` has started."""
        handle.set()

    def is_running(self, handle: Background) -> bool:
        """Return whether a program that `begin` has started is still running."""
        return not handle.is_set()

    def result_of(self, handle: Background) -> Any:
        """Return the result of a program that `begin` has started. If it was stopped, return None."""
        return handle.result

    def watch(self, request: WatchCreate, member: str | None, needs_leader: bool = False) -> RemoteWatch:
        """Start a watch, at the address `member` first if that is given. `RemoteWatch` explains the rest."""
        self._check_open()
        index = self._current if member is None else self._index_of(member)
        return RemoteWatch(self, request, index, needs_leader)

    def _index_of(self, member: str) -> int:
        """Return the place of an address among ours. It may be written in any way that `KV.connect` accepts."""
        with contextlib.suppress(ValueError):
            return self.addresses.index(_host_and_port(str(member).strip()))
        raise UnknownName(f"this client has no member {member!r}; its members are {', '.join(self.addresses)}")

    def follow(self, watch: Any, listener: Callable[[], object]) -> Callable[[], None]:
        """Call `listener` from the thread of a watch whenever it may have new events. Return a function to end this."""
        watch.listeners.add(listener)
        return lambda: watch.listeners.discard(listener)

    def wait(self, seconds: float) -> None:
        """Let real time pass."""
        threading.Event().wait(seconds)

    # The members

    def members(self) -> list[dict[str, Any]]:
        """Return the status of each member."""
        self._check_open()
        return [self._status(address, channel) for address, channel in zip(self.addresses, self.channels, strict=True)]

    def _status(self, address: str, channel: Any) -> dict[str, Any]:
        try:
            status = self.call(channel, "Maintenance/Status", wire.message_class("StatusRequest")())
        except grpc.RpcError as grpc_error:
            error = wire.error_of(grpc_error)
            if failures.is_from_etcd(error) and not failures.leaves_outcome_open(error):
                raise error from None  # the member answers, but refuses the user
            self._latest_failure = failures.short_reason(error)
            return status_without_answer(address)
        revision = status.header.revision or self.revision(channel)
        return _status_row(address, status, revision, errors=", ".join(status.errors))

    def revision(self, channel: Any) -> int:
        """Return a member's revision from the header of a local read, or 0. Its status may lack the revision."""
        probe = wire.message_class("RangeRequest")(key=FIRST_KEY, serializable=True, count_only=True)
        try:
            return int(self.call(channel, "KV/Range", probe).header.revision)
        except grpc.RpcError:
            return 0

    def close(self) -> None:
        """Close all connections and stop all background programs."""
        self.closed = True
        for stopped in self._stop_signals:
            stopped.set()
        for channel in self.channels:
            channel.close()

    def __str__(self) -> str:
        return f"etcd at {', '.join(self.addresses)}"


def _status_row(address: str, status: Any, revision: int, errors: str) -> dict[str, Any]:
    return {
        "member": address,
        "is leader": status.leader != 0 and status.leader == status.header.member_id,
        "is learner": status.isLearner,
        "raft term": status.raftTerm,
        "raft index": status.raftIndex,
        "raft applied index": status.raftAppliedIndex,
        "revision": revision,
        "errors": errors,
    }


def _read_if_given(file: str | Path | None) -> bytes | None:
    return Path(file).read_bytes() if file else None


def _hosts_and_ports(addresses: tuple[str, ...]) -> tuple[str, ...]:
    """Return host and port of each member. Each text may list several addresses, separated by commas."""
    members: list[str] = []
    for text in addresses:
        if not isinstance(text, str):
            raise TypeError(f'an address is text, such as "127.0.0.1:2379", not {text!r}')
        members += [_host_and_port(address.strip()) for address in text.split(",")]
    return tuple(members)


def _host_and_port(address: str) -> str:
    """Check an address, and return it without `http://` or `https://`."""
    host_and_port = address.removeprefix("http://").removeprefix("https://").rstrip("/")
    host, _, port = host_and_port.rpartition(":")
    is_port = port.isdecimal() and 0 < int(port) < 2**16
    if not host or "/" in host or not is_port:
        raise ValueError(f'{address!r} is no address: it takes host and port, such as "127.0.0.1:2379"')
    return host_and_port
