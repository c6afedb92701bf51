"""A server of a live cluster as a member of an etcd cluster, and the base of the services that it offers."""

import asyncio
import contextlib
import hashlib
from collections import Counter
from collections.abc import AsyncIterator, Callable, Iterator
from dataclasses import is_dataclass
from typing import Any

from raft_lab import Configuration, State
from raft_lab.kv.clients.call import Unknown
from raft_lab.kv.clients.forwarding import PATIENCE
from raft_lab.kv.clients.process import Program, one_request
from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import NO_LEADER, TIMED_OUT, EtcdError, server_error
from raft_lab.kv.protocol.requests import Range, Request
from raft_lab.kv.store.store import Store
from raft_lab.serve.live import Live, Stopped

VERSION = "3.4.31"  # of the etcd that the services imitate. Patroni and others split it into three numbers
CLUSTER_VERSION = "3.4.0"

NEVER_PROPOSED = EtcdError("UNKNOWN", "context deadline exceeded")  # etcd's answer to a write that found no leader
NOT_FOR_LEARNERS = server_error("UNAVAILABLE", "rpc not supported for learner")
STOPPED = server_error("UNAVAILABLE", "server stopped")


def troubled(error: Exception) -> EtcdError:
    """Return the error for clients after the cluster has stopped because of an exception."""
    return EtcdError("INTERNAL", f"raft_lab: an error has paused the cluster: {error}")


def number_of(*parts: object) -> int:
    """Return a 64-bit id that depends only on `parts`, like etcd's ids. It is never 0."""
    text = "/".join(map(str, parts))
    return int.from_bytes(hashlib.blake2b(text.encode(), digest_size=8).digest(), "big") | 1


class Directory:
    """Ids and addresses of the members. All ids are derived from the cluster's name, as in etcd."""

    def __init__(self, live: Live, name: str) -> None:
        self.live = live
        self.name = name
        self.cluster_id = number_of(name)
        self.client_urls: dict[str, str] = {}  # of all members that have started
        # Those that clients have set. The default is `http://NAME:2380`, an address that exists only in the lab.
        self.peer_urls: dict[str, tuple[str, ...]] = {}

    def id_of(self, name: str) -> int:
        return number_of(self.name, name)

    def name_of(self, id: int) -> str | None:
        """Return the name of the member with this id, or None."""
        return next((name for name in self.live.world.servers if self.id_of(name) == id), None)

    def peers_of(self, name: str) -> tuple[str, ...]:
        return self.peer_urls.get(name, (f"http://{name}:2380",))

    def members(self, configuration: Configuration) -> list[Any]:
        """Return all members of a configuration as messages, sorted by id."""
        kind = wire.message_class("Member")
        there = configuration.voters | configuration.learners
        return [
            kind(
                ID=self.id_of(name),
                name=name if name in self.client_urls else "",
                peerURLs=self.peers_of(name),
                clientURLs=[self.client_urls[name]] if name in self.client_urls else [],
                isLearner=name in configuration.learners,
            )
            for name in sorted(there, key=self.id_of)
        ]


class Member:
    """One server, as its clients see it."""

    def __init__(self, directory: Directory, name: str) -> None:
        self.directory = directory
        self.live = directory.live
        self.name = name
        self.id = directory.id_of(name)
        self.started: Counter[wire.Method] = Counter()  # how many calls of each method began,
        self.handled: Counter[tuple[wire.Method, str]] = Counter()  # and ended with which code

    @property
    def state(self) -> State:
        """The server's state, as far as clients may know it."""
        return self.live.world.servers[self.name]

    @property
    def store(self) -> Store:
        """The store that this member has applied."""
        store: Store = self.state.machine.data
        return store

    @property
    def is_learner(self) -> bool:
        return self.name in self.state.configuration.learners

    async def ask(self, request: Request) -> Any:
        """Carry out a client's request. Raise an `EtcdError` if it is refused, or gets no answer in time."""
        return await self.run(one_request(request))

    async def hear_a_quorum(self) -> None:
        """Confirm with a majority that the cluster can answer."""
        await self.ask(Range(b"\0", count_only=True))

    async def run(self, program: Program) -> Any:
        """Run a program whose requests go through this member; see `ask`."""
        try:
            return await self.live.ask(program, self.name)
        except Unknown as error:
            raise (NEVER_PROPOSED if error.why else TIMED_OUT) from None
        except Stopped:
            raise STOPPED from None
        except Exception as error:
            if self.live.trouble is error:
                raise troubled(error) from None
            raise

    def refuse_if_lost(self) -> None:
        """Refuse all requests after the disk has failed. A real etcd would exit."""
        if self.live.lost and self.live.trouble is not None:
            raise troubled(self.live.trouble)

    async def until(self, so: Callable[[], bool], late: EtcdError = TIMED_OUT) -> None:
        """Wait in the cluster's time until a condition holds. If that takes longer than a request may, raise `late`."""
        deadline_us = self.live.cluster.schedule.now_us + PATIENCE.deadline_us
        while not so():
            self.refuse_if_lost()
            if self.live.cluster.schedule.now_us >= deadline_us:
                raise late
            await asyncio.sleep(0.005)


class Service:
    """One of etcd's services for one member, with the protocol's names. Methods return responses or messages."""

    for_learners: tuple[str, ...] = ()  # the methods that learners support

    def __init__(self, member: Member) -> None:
        self.member, self.live, self.directory = member, member.live, member.directory

    async def call(self, method: wire.Method, request: Any, context: Any) -> Any:
        with self._admitted(method, context):
            return self._sent(await getattr(self, method.name)(request))

    async def stream(self, method: wire.Method, came: Any, context: Any) -> AsyncIterator[Any]:
        """Answer a request, or a stream of them, with a stream."""
        with self._admitted(method, context):
            async for answer in getattr(self, method.name)(came, context):
                yield self._sent(answer)

    @contextlib.contextmanager
    def _admitted(self, method: wire.Method, context: Any) -> Iterator[None]:
        """Count a call, and check that this member can serve it now."""
        code = "CANCELED"
        self.member.started[method] += 1
        try:
            self.member.refuse_if_lost()
            if self.member.state.leader_id is None and requires_leader(context):
                raise NO_LEADER
            if self.member.is_learner and method.name not in self.for_learners:
                raise NOT_FOR_LEARNERS
            yield
            code = "OK"
        except EtcdError as error:
            code = error.code
            raise
        finally:
            self.member.handled[method, code] += 1

    def _sent(self, answer: Any) -> Any:
        """Return an answer as a message. If it has a header, add what only the member knows."""
        message = wire.to_message(answer) if is_dataclass(answer) else answer
        if "header" in message.DESCRIPTOR.fields_by_name and message.HasField("header"):
            header = message.header
            header.cluster_id, header.member_id = self.directory.cluster_id, self.member.id
            header.raft_term = self.member.state.current_term
        return message

    def response(self, name: str, revision: int | None = None, **content: Any) -> Any:
        """Return a message whose header names a revision, by default that of the member."""
        revision = self.member.store.revision if revision is None else revision
        return wire.message_class(name)(header={"revision": revision}, **content)

    async def carry_out(self, message: Any) -> Any:
        """Let the cluster carry out a request."""
        return await self.member.ask(wire.to_value(message))


def requires_leader(context: Any) -> bool:
    """Return whether the client wants an error as soon as there is no leader."""
    return any(pair == ("hasleader", "true") for pair in context.invocation_metadata() or ())
