"""Start a real etcd for a test. It takes our requests, and its responses are converted to our values."""

import contextlib
import functools
import math
import os
import queue
import signal
import socket
import subprocess
import threading
import time
import urllib.request
from dataclasses import dataclass
from pathlib import Path

import grpc

import needs
from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import EtcdError


@dataclass(frozen=True)
class HashKV:
    """Ask for the checksum of everything up to this revision (0: now)."""

    revision: int = 0


_PORTS_GIVEN = set()


def free_port():
    """Return a free port, and never the same twice: a member that has not started yet leaves its port free."""
    while True:
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", 0))
            port = probe.getsockname()[1]
        if port not in _PORTS_GIVEN:
            _PORTS_GIVEN.add(port)
            return port


class Member:
    """The process of one member."""

    def __init__(self, directory: Path, name: str, client: str, peer: str, cluster: str, *options: str):
        self.endpoint = client.removeprefix("http://")
        self.process = subprocess.Popen(
            [needs.program("etcd"), "--name", name, "--data-dir", str(directory / name),
             "--log-level", "error", "--logger", "zap",
             "--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", peer,
             "--initial-advertise-peer-urls", peer, "--initial-cluster", cluster, *options],
            env={**os.environ, "ETCD_UNSUPPORTED_ARCH": os.uname().machine},
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
        )  # fmt: skip

    def wait_until_ready(self):
        with grpc.insecure_channel(self.endpoint) as channel:
            grpc.channel_ready_future(channel).result(timeout=60)

    def end(self):
        """Ask the process to end, even if it is paused, and wait until it has."""
        if self.process.poll() is None:
            self.process.send_signal(signal.SIGCONT)
            self.process.terminate()
        self.process.wait(timeout=60)

    def kill(self):
        """End the process at once, as a power failure would."""
        self.process.kill()
        self.process.wait(timeout=60)

    def pause(self, paused=True):
        """Freeze the process, or let it continue."""
        self.process.send_signal(signal.SIGSTOP if paused else signal.SIGCONT)
        if paused:  # on a busy machine, its threads may answer one more request before the signal takes effect
            os.waitpid(self.process.pid, os.WUNTRACED)


def local_url():
    return f"http://127.0.0.1:{free_port()}"


@contextlib.contextmanager
def real_cluster(directory: Path, count=3):
    """Start a cluster, and yield its members as soon as all of them accept connections."""
    urls = {f"m{number}": (local_url(), local_url()) for number in range(1, count + 1)}
    cluster = ",".join(f"{name}={peer}" for name, (_, peer) in urls.items())
    members = [Member(directory, name, client, peer, cluster) for name, (client, peer) in urls.items()]
    try:
        for member in members:
            member.wait_until_ready()
        yield members
    finally:
        for member in members:
            member.kill()  # an orderly end would wait for a successor


class Etcd:
    """An etcd that takes our requests. A subclass defines `call`, `open_stream`, `clock_us` and `version`."""

    def ask(self, request):
        """Send a request, and return the response or the error as one of our values."""
        name = "Maintenance/HashKV" if isinstance(request, HashKV) else wire.method_of(request)
        answer = self.call(name, wire.to_message(request))
        return answer if isinstance(answer, EtcdError) else wire.to_value(answer)

    @property
    def loses_compacted_deletions(self):
        """Whether this etcd has the bug of issue 18089."""
        version = tuple(map(int, self.version.split(".")[:3]))
        return version < (3, 4, 34) or (3, 5) <= version < (3, 5, 16)


class RealEtcd(Etcd):
    """An etcd of one member and a channel to it; use it in a `with`."""

    def __init__(self, directory: Path, *options: str):
        peer = local_url()
        self.member = Member(directory, "default", local_url(), peer, f"default={peer}", *options)
        self.endpoint = self.member.endpoint
        self.channel = grpc.insecure_channel(self.endpoint, [("grpc.max_receive_message_length", -1)])
        self.methods = {}

    def __enter__(self):
        grpc.channel_ready_future(self.channel).result(timeout=60)
        return self

    def __exit__(self, *_):
        self.channel.close()
        self.member.end()

    def method(self, name):
        if name not in self.methods:
            self.methods[name] = wire.callable_of(self.channel, name)
        return self.methods[name]

    def call(self, name, message):
        """Send a message to a method, and return etcd's message or an `EtcdError`."""
        try:
            if wire.METHOD[name].stream_in:
                return next(self.method(name)(iter([message])))
            return self.method(name)(message, timeout=60)
        except grpc.RpcError as error:
            return wire.error_of(error)

    def open_stream(self):
        return WatchStream(self)

    def clock_us(self):
        return time.monotonic_ns() // 1000

    @functools.cached_property
    def version(self):
        return self.method("Maintenance/Status")(wire.message_class("StatusRequest")(), timeout=60).version

    def number_size(self):
        """Return the size of this member's request ids as varints. An id is 16 bits of the member's id and 48 more."""
        status = self.method("Maintenance/Status")(wire.message_class("StatusRequest")(), timeout=60)
        prefix = status.header.member_id % 2**16
        return math.ceil((prefix.bit_length() + 48) / 7)

    def lagging(self):
        """Return how many watchers have not caught up."""
        with urllib.request.urlopen(f"http://{self.endpoint}/metrics", timeout=60) as answer:
            for line in answer.read().decode().splitlines():
                if line.startswith("etcd_debugging_mvcc_slow_watcher_total "):
                    return float(line.split()[1])
        raise AssertionError("etcd does not say how many watchers are slow")


class WatchStream:
    """A stream of watchers at a real etcd. `told` has the responses so far, by the watcher's id."""

    def __init__(self, etcd: RealEtcd):
        self.etcd = etcd
        self.told = {}
        self.requests = queue.SimpleQueue()
        self.arrived = threading.Condition()
        self.call = etcd.method("Watch/Watch")(iter(self.requests.get, None))
        self.thread = threading.Thread(target=self._listen, daemon=True)
        self.thread.start()

    def _listen(self):
        with contextlib.suppress(grpc.RpcError):
            for message in self.call:
                with self.arrived:
                    self.receive(message)
                    self.arrived.notify_all()

    def receive(self, message):
        self.told.setdefault(message.watch_id, []).append(wire.to_value(message))

    def send(self, **choice):
        self.requests.put(wire.message_class("WatchRequest")(**choice))

    def wait(self, counts, seconds=20):
        """Wait until each watcher has as many responses as `counts` says, and none lags behind."""

        def enough():
            return all(len(self.told.get(name, ())) >= count for name, count in counts.items())

        with self.arrived:
            if not self.arrived.wait_for(enough, timeout=seconds):
                return
        deadline = time.monotonic() + seconds
        while self.etcd.lagging() and time.monotonic() < deadline:
            time.sleep(0.01)

    def close(self):
        self.requests.put(None)
        self.call.cancel()
        self.thread.join(timeout=20)
