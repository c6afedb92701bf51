"""Connect etcd's services to a gRPC server."""

from collections.abc import AsyncIterator, Callable, Mapping
from typing import Any

import grpc
from google.protobuf.message import DecodeError

from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.tools.serve.etcd_api.service import Service, service_name

# What a server in Go says about a message that it cannot parse (grpc-go, server.go and rpc_util.go)
_BAD_REQUEST = "error unmarshalling request"
_BAD_MESSAGE_IN_STREAM = "failed to unmarshal the received message"


class Methods(grpc.GenericRpcHandler):  # type: ignore[misc]  # grpc has no types
    """Tells a gRPC server which function answers each method."""

    def __init__(self, services: Mapping[str, Service]) -> None:
        self._handlers = {
            method.path: _handler(services[service_name(method)], method) for method in wire.METHOD.values()
        }

    def service(self, details: Any) -> Any:
        """Return the handler for a call. gRPC calls this."""
        if details.method in self._handlers:
            return self._handlers[details.method]
        error = self._unknown(details.method)

        async def refuse_call(_: bytes, context: Any) -> None:
            await _abort(context, error)

        return grpc.unary_unary_rpc_method_handler(refuse_call)

    def _unknown(self, path: str) -> EtcdError:
        """Return the error that a server in Go has for a path of the form /SERVICE/METHOD that it does not know."""
        service, _, method = path.removeprefix("/").partition("/")
        if any(known.startswith(f"/{service}/") for known in self._handlers):
            return EtcdError("UNIMPLEMENTED", f"unknown method {method} for service {service}")
        return EtcdError("UNIMPLEMENTED", f"unknown service {service}")


def _handler(service: Service, method: wire.Method) -> Any:
    """Return gRPC's handler for a method. We parse the requests ourselves, to report errors in etcd's words."""
    serialize = wire.message_class(method.response).SerializeToString
    if method.stream_in:  # all such methods of etcd also answer with a stream
        return grpc.stream_stream_rpc_method_handler(_streaming(service, method), response_serializer=serialize)
    if method.stream_out:
        return grpc.unary_stream_rpc_method_handler(_streaming(service, method), response_serializer=serialize)
    return grpc.unary_unary_rpc_method_handler(_unary(service, method), response_serializer=serialize)


def _unary(service: Service, method: wire.Method) -> Callable[..., Any]:
    request_class = wire.message_class(method.request)

    async def answer(data: bytes, context: Any) -> Any:
        try:
            return await service.call(method, _parse(data, request_class, _BAD_REQUEST), context)
        except EtcdError as error:
            await _abort(context, error)

    return answer


def _streaming(service: Service, method: wire.Method) -> Callable[..., Any]:
    request_class = wire.message_class(method.request)

    async def answer(received: Any, context: Any) -> AsyncIterator[Any]:
        try:
            if method.stream_in:
                requests = _parse_each(received, request_class)
            else:
                requests = _parse(received, request_class, _BAD_MESSAGE_IN_STREAM)
            async for message in service.stream(method, requests, context):
                yield message
        except EtcdError as error:
            await _abort(context, error)

    return answer


def _parse(data: bytes, message_class: Any, error_text: str) -> Any:
    try:
        return message_class.FromString(data)
    except DecodeError as error:
        raise EtcdError("INTERNAL", f"grpc: {error_text}: {error}") from None


async def _parse_each(stream: AsyncIterator[bytes], message_class: Any) -> AsyncIterator[Any]:
    async for data in stream:
        yield _parse(data, message_class, _BAD_MESSAGE_IN_STREAM)


async def _abort(context: Any, error: EtcdError) -> None:
    await context.abort(grpc.StatusCode[error.code], error.text)
