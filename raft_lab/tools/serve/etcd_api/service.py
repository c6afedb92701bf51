"""The base class of etcd's services, such as KV and Lease."""

import contextlib
from collections.abc import AsyncIterator, Iterator
from dataclasses import is_dataclass
from typing import Any, ClassVar

from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import NO_LEADER, EtcdError, server_error
from raft_lab.tools.serve.etcd_api.member import Member

NOT_FOR_LEARNERS = server_error("UNAVAILABLE", "rpc not supported for learner")


class Service:
    """One of etcd's services, for one member.

    A subclass has a method for each call in the protocol, with the same name. It takes the request as a protobuf
    message, and returns a message or one of our response values. A method that answers with a stream also takes gRPC's
    context, and yields its responses. The classes of the messages are made at run time, so their type is `Any`.

    Attributes:
        name: the name of the service in the protocol.
        for_learners: the methods that a learner supports.
    """

    name: ClassVar[str]
    for_learners: ClassVar[tuple[str, ...]] = ()

    def __init__(self, member: Member) -> None:
        self.member = member
        self.live = member.live
        self.directory = member.directory

    async def call(self, method: wire.Method, request: Any, context: Any) -> Any:
        """Answer a request with one message."""
        with self._serving(method, context):
            await self.member.wait_until_rebuilt()
            handler = getattr(self, method.name)
            return self._as_message(await handler(request))

    async def stream(self, method: wire.Method, request_or_stream: Any, context: Any) -> AsyncIterator[Any]:
        """Answer a request, or a stream of requests, with a stream of messages."""
        with self._serving(method, context):
            await self.member.wait_until_rebuilt()
            handler = getattr(self, method.name)
            async for response in handler(request_or_stream, context):
                yield self._as_message(response)

    @contextlib.contextmanager
    def _serving(self, method: wire.Method, context: Any) -> Iterator[None]:
        """Check that this member can serve a call now, and count the call for the metrics."""
        code = "CANCELED"  # this stays if the task is canceled or the stream is closed: neither raises an `Exception`
        self.member.calls_started[method] += 1
        try:
            self.member.refuse_if_disk_failed()
            if self.member.state.leader_id is None and requires_leader(context):
                raise NO_LEADER
            if self.member.is_learner and method.name not in self.for_learners:
                raise NOT_FOR_LEARNERS
            yield
            code = "OK"
        except EtcdError as error:
            code = error.code
            raise
        except Exception:
            code = "UNKNOWN"  # as gRPC reports an unexpected exception to the client
            raise
        finally:
            self.member.calls_ended[method, code] += 1

    def _as_message(self, response: Any) -> Any:
        """Return a response as a message. If it has a header, add what only the member knows."""
        message = wire.to_message(response) if is_dataclass(response) else response
        if "header" in message.DESCRIPTOR.fields_by_name and message.HasField("header"):
            header = message.header
            header.cluster_id = self.directory.cluster_id
            header.member_id = self.member.id
            header.raft_term = self.member.state.current_term
        return message

    def response(self, message_name: str, revision: int | None = None, **fields: Any) -> Any:
        """Return a message whose header names a revision. The default is the member's current revision."""
        if revision is None:
            revision = self.member.store.revision
        return wire.message_class(message_name)(header={"revision": revision}, **fields)


def service_name(method: wire.Method) -> str:
    """Return the name of the service that has a method: "KV" for the path /etcdserverpb.KV/Range."""
    _, package_and_service, _ = method.path.split("/")
    return package_and_service.rpartition(".")[2]


def requires_leader(context: Any) -> bool:
    """Return whether the client wants an error as soon as there is no leader."""
    metadata = context.invocation_metadata() or ()
    return any(pair == ("hasleader", "true") for pair in metadata)
